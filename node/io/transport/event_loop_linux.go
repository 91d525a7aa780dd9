package transport

import (
	"errors"
	"fmt"
	"net"
	"os"
	"runtime"
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// eventLoop serves TCP connections the way Redis's ae.c does: one goroutine waits in epoll,
// reads what is there, carries out the commands of all ready connections under one
// lock and writes each connection's replies with one call. Compared with a goroutine for
// each connection it saves two scheduler switches for every request.
//
// All system calls but the wait are non-blocking, so they bypass Go's scheduler (RawSyscall). The wait bypasses it too while it only polls.
type eventLoop struct {
	s      *Server
	epfd   int
	wakefd int
	conns  map[int32]*loopConn

	// Guarded by the execution lock:
	holdsLock   bool        // the loop itself holds the lock
	flushQueue  []*loopConn // connections that have output or must be closed
	wakePending bool        // wakefd was written and not read yet

	poller      busyPoller
	scratch     []byte
	lastWrites  []pendingWrite // of the last round, until the clients are told
	moreToWrite bool           // one of them has more to do
}

// loopConn is the transport of one connection of the loop.
type loopConn struct {
	loop            *eventLoop
	c               Client
	fd              int32
	unwritten       []byte // taken but not written, because the socket was full
	unreportedBytes int    // bytes written that the client is not told of yet
	beingWritten    bool   // listed in writes, and belongs to the loop's goroutine
	watchesWritable bool
	mustClose       bool // must be closed, even with output left
	closed          bool
	missingBytes    int // bytes that its client still needs, as returned by Feed
}

// pendingWrite is output to be written. again means that the connection has more to send, or closes, afterwards.
type pendingWrite struct {
	lc    *loopConn
	out   []byte
	again bool
}

func newEventLoop(s *Server) (*eventLoop, error) {
	epfd, err := unix.EpollCreate1(unix.EPOLL_CLOEXEC)
	if err != nil {
		return nil, fmt.Errorf("creating an epoll instance: %w", err)
	}
	wakefd, err := unix.Eventfd(0, unix.EFD_CLOEXEC|unix.EFD_NONBLOCK)
	if err != nil {
		unix.Close(epfd)
		return nil, fmt.Errorf("creating an eventfd: %w", err)
	}
	l := &eventLoop{s: s, epfd: epfd, wakefd: wakefd, conns: map[int32]*loopConn{}, scratch: make([]byte, largeBufferSize)}
	if err := l.epollCtl(unix.EPOLL_CTL_ADD, int32(wakefd), unix.EPOLLIN); err != nil {
		l.closeFDs()
		return nil, err
	}
	return l, nil
}

func (l *eventLoop) epollCtl(op int, fd int32, events uint32) error {
	ev := unix.EpollEvent{Events: events, Fd: fd}
	if err := unix.EpollCtl(l.epfd, op, int(fd), &ev); err != nil {
		return fmt.Errorf("epoll_ctl: %w", err)
	}
	return nil
}

// serve takes over a TCP connection. It returns false if the loop cannot serve it.
func (l *eventLoop) serve(conn net.Conn) bool {
	tcp, ok := conn.(*net.TCPConn)
	if !ok {
		return false
	}
	raw, err := tcp.SyscallConn()
	if err != nil {
		return false
	}
	fd := -1
	if err := raw.Control(func(own uintptr) { fd, err = unix.FcntlInt(own, unix.F_DUPFD_CLOEXEC, 0) }); err != nil || fd < 0 {
		return false
	}
	remote, local := conn.RemoteAddr(), conn.LocalAddr()
	conn.Close() // we use the duplicate; closing the original removes it from the runtime's own poller
	lc := &loopConn{loop: l, fd: int32(fd)}
	h := l.s.host
	if !h.EnterForClient() {
		unix.Close(fd)
		return true
	}
	defer h.Leave()
	client, refusal := l.s.handler.Admit(lc, remote, local)
	if client == nil {
		_, _ = rawWrite(lc.fd, []byte(refusal))
		unix.Close(fd)
		return true
	}
	lc.c = client
	l.conns[lc.fd] = lc
	if l.epollCtl(unix.EPOLL_CTL_ADD, lc.fd, unix.EPOLLIN) != nil {
		l.close(lc)
	}
	return true
}

// Notify implements Conn.
func (lc *loopConn) Notify() {
	l := lc.loop
	if lc.closed {
		return
	}
	l.flushQueue = append(l.flushQueue, lc)
	if !l.holdsLock && !l.wakePending {
		l.wake()
	}
}

// Cut implements Conn.
func (lc *loopConn) Cut() { lc.mustClose = true }

// TLS implements Conn. The loop serves no connections with TLS.
func (lc *loopConn) TLS() bool { return false }

// FD implements Conn.
func (lc *loopConn) FD() int { return int(lc.fd) }

func (l *eventLoop) wake() {
	l.wakePending = true
	one := [8]byte{1}
	_, _ = unix.Write(l.wakefd, one[:])
}

// timeSlice is how long the loop runs before it yields to Go's scheduler. After 10 ms the runtime would try to preempt the goroutine and
// then check every 20 µs whether that worked, which costs a tenth of a busy node's time.
const timeSlice = 8 * time.Millisecond

// run runs the event loop until the node has ended.
func (l *eventLoop) run() {
	h := l.s.host
	events := make([]unix.EpollEvent, 512)
	for yielded := time.Now(); ; {
		if now := time.Now(); now.Sub(yielded) > timeSlice {
			runtime.Gosched()
			yielded = now
		}
		ready := l.wait(events)
		if ready > 0 {
			l.poller.recordRequests(ready, events[0].Fd)
		}
		if !h.EnterEagerly() {
			return
		}
		l.holdsLock = true
		l.reportWrites()
		for i := range ready {
			l.handleEvent(&events[i])
		}
		settled := l.s.OnWritesReported
		h.Leave()
		l.writeAll()
		if settled != nil && h.EnterForClient() {
			l.holdsLock = true
			l.reportWrites()
			settled()
			h.Leave()
			l.writeAll()
		}
		h.DoDelegated()
	}
}

// endBatch collects the clients' output at the end of the loop's own batch, unless the node is frozen or has ended.
func (l *eventLoop) endBatch() {
	if !l.holdsLock {
		return
	}
	if h := l.s.host; !h.Frozen() && !h.Ended() {
		l.collectOutput()
	}
	l.holdsLock = false
}

// writesReported reports whether the clients know of everything that was written. If not, it wakes the loop, which tells them.
func (l *eventLoop) writesReported() bool {
	if !l.holdsLock {
		l.wake()
	}
	return l.holdsLock
}

// wait waits until a connection is ready. When requests follow each other closely, it first polls for a while without giving up the
// processor.
func (l *eventLoop) wait(events []unix.EpollEvent) int {
	if l.moreToWrite {
		return l.pollReady(events) // there is more to write
	}
	ready := 0
	if l.poller.poll(func() bool { ready = l.pollReady(events); return ready > 0 }) {
		return ready
	}
	began, forever := time.Now(), ^uintptr(0)
	r, _, errno := syscall.Syscall6(unix.SYS_EPOLL_PWAIT, uintptr(l.epfd), uintptr(unsafe.Pointer(&events[0])), uintptr(len(events)), forever, 0, 0)
	l.poller.recordSleep(time.Since(began))
	if errno != 0 {
		return 0
	}
	return int(r)
}

// pollReady returns the number of connections that are ready now, without waiting.
func (l *eventLoop) pollReady(events []unix.EpollEvent) int {
	r, _, errno := syscall.RawSyscall6(unix.SYS_EPOLL_PWAIT, uintptr(l.epfd), uintptr(unsafe.Pointer(&events[0])), uintptr(len(events)), 0, 0, 0)
	if errno != 0 {
		return 0
	}
	return int(r)
}

func (l *eventLoop) handleEvent(ev *unix.EpollEvent) {
	if ev.Fd == int32(l.wakefd) {
		var drain [8]byte
		_, _ = unix.Read(l.wakefd, drain[:])
		l.wakePending = false
		return
	}
	lc := l.conns[ev.Fd]
	if lc == nil {
		return
	}
	if ev.Events&unix.EPOLLOUT != 0 {
		l.flushQueue = append(l.flushQueue, lc)
	}
	if ev.Events&(unix.EPOLLIN|unix.EPOLLHUP|unix.EPOLLERR) != 0 {
		l.readFrom(lc)
	}
}

// reportWrites tells the clients what the last round wrote after it released the lock. That must happen before anything else uses the
// clients.
func (l *eventLoop) reportWrites() {
	for i, w := range l.lastWrites {
		l.lastWrites[i] = pendingWrite{}
		if w.lc.unreportedBytes > 0 {
			w.lc.c.Sent(w.lc.unreportedBytes)
		}
		if w.lc.unreportedBytes, w.lc.beingWritten = 0, false; w.again {
			l.flushQueue = append(l.flushQueue, w.lc)
		}
	}
	l.lastWrites, l.moreToWrite = l.lastWrites[:0], false
}

func (l *eventLoop) readFrom(lc *loopConn) {
	room := l.scratch[:min(max(smallBufferSize, lc.missingBytes), len(l.scratch))]
	size, err := rawRead(lc.fd, room)
	switch {
	case err == unix.EAGAIN || err == unix.EINTR:
	case err != nil || size == 0:
		l.close(lc)
	default:
		lc.missingBytes = lc.c.Feed(room[:size])
	}
}

// collectOutput takes the output of all connections that have some. It is written after the lock is released.
func (l *eventLoop) collectOutput() {
	for i, lc := range l.flushQueue {
		l.flushQueue[i] = nil
		if lc.closed || lc.beingWritten {
			continue // busy: it is listed twice
		}
		if lc.mustClose {
			l.close(lc)
			continue
		}
		if len(lc.unwritten) > 0 {
			lc.beingWritten = true
			l.lastWrites = append(l.lastWrites, pendingWrite{lc, nil, true})
			continue
		}
		out, more := lc.c.Take()
		switch {
		case out != nil:
			lc.beingWritten = true
			l.lastWrites = append(l.lastWrites, pendingWrite{lc, out, more})
		case more:
			l.close(lc)
		}
	}
	l.flushQueue = l.flushQueue[:0]
}

func (l *eventLoop) writeAll() {
	for i := range l.lastWrites {
		w := &l.lastWrites[i]
		w.again = !w.lc.closed && l.writeOne(w.lc, w.out) && w.again
		w.out = nil
		l.moreToWrite = l.moreToWrite || w.again
	}
}

// writeOne writes out, or what is left of earlier output, as far as the socket takes it. It reports whether everything was written.
func (l *eventLoop) writeOne(lc *loopConn, out []byte) bool {
	if len(lc.unwritten) > 0 {
		out = lc.unwritten
	}
	sent, err := rawWrite(lc.fd, out)
	if err != nil && err != unix.EAGAIN && err != unix.EINTR {
		sent = len(out) // the peer is gone: reading will report it
		_ = unix.Shutdown(int(lc.fd), unix.SHUT_RDWR)
	}
	lc.unreportedBytes += sent
	if sent < len(out) {
		lc.unwritten = out[sent:]
		l.watchWritable(lc, true)
		return false
	}
	lc.unwritten = nil
	l.watchWritable(lc, false)
	return true
}

// watchWritable chooses whether epoll also reports when the socket takes more output.
func (l *eventLoop) watchWritable(lc *loopConn, on bool) {
	if lc.watchesWritable == on {
		return
	}
	lc.watchesWritable = on
	events := uint32(unix.EPOLLIN)
	if on {
		events |= unix.EPOLLOUT
	}
	_ = l.epollCtl(unix.EPOLL_CTL_MOD, lc.fd, events)
}

func (l *eventLoop) close(lc *loopConn) {
	if lc.closed {
		return
	}
	lc.closed = true
	delete(l.conns, lc.fd)
	lc.c.Gone()
	lc.hangUp()
}

// Detach implements Conn.
func (lc *loopConn) Detach() (*Stream, error) {
	l := lc.loop
	if lc.beingWritten || len(lc.unwritten) > 0 {
		return nil, errors.New("the connection is being written to")
	}
	f := os.NewFile(uintptr(lc.fd), "replica")
	if f == nil {
		return nil, errors.New("the connection has no descriptor")
	}
	defer f.Close()
	_ = l.epollCtl(unix.EPOLL_CTL_DEL, lc.fd, 0)
	delete(l.conns, lc.fd)
	lc.closed = true
	conn, err := net.FileConn(f)
	if err != nil {
		lc.c.Gone()
		return nil, fmt.Errorf("taking the connection out of the event loop: %w", err)
	}
	st := NewStream(l.s.host, conn)
	st.Serve(lc.c)
	return st, nil
}

// shutdown closes everything after the node has ended, when nobody else uses the connections.
func (l *eventLoop) shutdown() {
	for _, lc := range l.conns {
		sendFinalOutput(l.s.host, lc.c, lc.unwritten, func(p []byte) bool { sent, _ := rawWrite(lc.fd, p); return sent == len(p) })
		lc.closed = true
		lc.hangUp()
	}
	clear(l.conns)
	l.closeFDs()
}

func (l *eventLoop) closeFDs() {
	unix.Close(l.epfd)
	unix.Close(l.wakefd)
}

func (lc *loopConn) hangUp() {
	_ = unix.Shutdown(int(lc.fd), unix.SHUT_RDWR)
	unix.Close(int(lc.fd))
}

func rawRead(fd int32, buf []byte) (int, error) {
	r, _, errno := syscall.RawSyscall(unix.SYS_READ, uintptr(fd), uintptr(unsafe.Pointer(&buf[0])), uintptr(len(buf)))
	if errno != 0 {
		return 0, errno
	}
	return int(r), nil
}

func rawWrite(fd int32, buf []byte) (int, error) {
	r, _, errno := syscall.RawSyscall(unix.SYS_WRITE, uintptr(fd), uintptr(unsafe.Pointer(unsafe.SliceData(buf))), uintptr(len(buf)))
	if errno != 0 {
		return 0, errno
	}
	return int(r), nil
}
