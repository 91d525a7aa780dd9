package transport

import "golang.org/x/sys/unix"

// poll runs a round of the loop within a round, for a long command. It keeps the outer round's read buffer intact.
func (l *eventLoop) poll(own Client, settle func()) {
	if !l.holdsLock {
		return
	}
	var events [64]unix.EpollEvent
	ready, err := unix.EpollWait(l.epfd, events[:], 0)
	if err != nil {
		return
	}
	outer := l.scratch
	l.scratch = make([]byte, smallBufferSize)
	for i := range events[:ready] {
		if lc := l.conns[events[i].Fd]; lc == nil || lc.c != own {
			l.handleEvent(&events[i])
		}
	}
	l.scratch = outer
	settle()
	if l.s.host.Ended() {
		return
	}
	l.collectOutput()
	l.writeAll()
	l.reportWrites()
}

// whileUnlocked calls f, which lets others enter. inside is false meanwhile, so that they are not mistaken for the loop.
func (l *eventLoop) whileUnlocked(f func()) {
	inside := l.holdsLock
	l.holdsLock = false
	f()
	l.holdsLock = inside
}
