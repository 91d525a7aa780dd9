package link

import (
	"bytes"
	"cmp"
	"sync"

	"redislab/node/io/host"
)

// readLoop reads many connections with one goroutine and one buffer, in the order in which bytes arrive. A cluster of 200 nodes in one
// process has 80,000 ends of connections: with a stack and a buffer each, they would take more than a gigabyte.
type readLoop[ID comparable, M any] struct {
	wake chan struct{} // ready is not empty

	mu    sync.Mutex
	ready []*link[ID, M]
}

// joinReadLoop has the read loop read the connection, and reports whether the connection allows that. It is called inside.
func (l *link[ID, M]) joinReadLoop() bool {
	s := l.links
	reader, ok := l.conn.(host.NotifyingReader)
	if !ok {
		return false
	}
	if s.readLoop == nil {
		s.readLoop = &readLoop[ID, M]{wake: make(chan struct{}, 1)}
		s.host.Go(func() { s.readLoop.run(s) })
	}
	if l.shared = reader; !reader.NotifyReadable(l.markReady) {
		l.shared = nil
		return false
	}
	l.markReady() // bytes may have arrived already
	return true
}

// markReady queues the link for the read loop. It may be called from anywhere.
func (l *link[ID, M]) markReady() {
	r := l.links.readLoop
	r.mu.Lock()
	defer r.mu.Unlock()
	if l.isReady {
		return
	}
	l.isReady, r.ready = true, append(r.ready, l)
	select {
	case r.wake <- struct{}{}:
	default: // the loop is told already
	}
}

// takeReady empties the queue and returns its links. The queue then uses the room of spare.
func (r *readLoop[ID, M]) takeReady(spare []*link[ID, M]) []*link[ID, M] {
	r.mu.Lock()
	defer r.mu.Unlock()
	ready := r.ready
	r.ready = spare[:0]
	for _, l := range ready {
		l.isReady = false
	}
	return ready
}

// run reads until the node ends, and then closes the connections.
func (r *readLoop[ID, M]) run(s *Links[ID, M]) {
	defer s.host.Inspect(func() {
		for _, l := range s.byID {
			l.close()
		}
	})
	defer s.host.RecoverPanic() // first, because it releases the lock
	var ready []*link[ID, M]
	var buf []byte
	for {
		select {
		case <-s.host.Context().Done():
			return
		case <-r.wake:
		}
		ready = r.takeReady(ready)
		for _, l := range ready {
			if buf = l.readArrived(buf); cap(buf) > maxRetainedBuffer {
				buf = nil
			}
		}
		clear(ready)
	}
}

// readArrived passes the messages that have arrived to the machine. It uses the room of buf, and returns a buffer for the next call.
func (l *link[ID, M]) readArrived(buf []byte) []byte {
	var in []byte
	var endErr error
	if l.unparsed == nil {
		in, endErr = l.shared.AppendArrived(buf[:0])
		buf = in
	} else {
		in, endErr = l.shared.AppendArrived(l.unparsed)
	}
	rest, err := l.deliver(in)
	switch {
	case err != nil || endErr != nil:
		l.unparsed = nil
		l.reportClosed(cmp.Or(err, endErr))
	case len(rest) == 0:
		l.unparsed = nil
	case l.unparsed != nil && len(rest) == len(in): // don't copy a large message again with each piece
		l.unparsed = in
	default:
		l.unparsed = bytes.Clone(rest)
	}
	return buf
}
