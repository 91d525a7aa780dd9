package migrate

import (
	"bytes"
	"net"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// detachFromPoller takes a kept connection out of the runtime's poller. While keys move in one batch after another, the thread that sends a
// batch can then wait for the reply itself; the poller would wake a second thread for each reply.
func (t *targetConn) detachFromPoller() {
	c, ok := t.conn.(*net.TCPConn) // a connection of the system, not of a lab's network, whose links can be cut
	if !ok {
		return
	}
	raw, err := c.SyscallConn()
	if err != nil {
		return
	}
	fd := -1
	_ = raw.Control(func(own uintptr) { // fails only for a closed connection, which stays as it is
		fd, err = unix.FcntlInt(own, unix.F_DUPFD_CLOEXEC, 0)
	})
	if err != nil || fd < 0 {
		return
	}
	c.Close() // the duplicated descriptor keeps the connection open
	t.conn, t.fd = nil, fd
}

// attachToPoller returns the connection to the runtime's poller. It must be called before anything that may take long.
func (t *targetConn) attachToPoller() error {
	if t.conn != nil {
		return nil
	}
	f := os.NewFile(uintptr(t.fd), "migrate")
	t.fd = -1
	defer f.Close()
	conn, err := net.FileConn(f)
	t.conn = conn
	return err
}

// trySend sends what the system accepts at once and returns the rest.
func (t *targetConn) trySend(b []byte) (rest []byte) {
	if t.conn != nil {
		return b
	}
	n, err := unix.Write(t.fd, b)
	if err != nil { // the error will recur when the rest is sent
		return b
	}
	return b[n:]
}

// tryRead reads until the given number of lines has arrived, with a timeout for each read, and reports whether it has. Read
// returns the same bytes again.
func (t *targetConn) tryRead(lines int, most time.Duration) bool {
	if t.conn != nil {
		return false
	}
	for bytes.Count(t.readAhead, []byte{'\n'}) < lines {
		wait := []unix.PollFd{{Fd: int32(t.fd), Events: unix.POLLIN}}
		if ready, err := unix.Poll(wait, int(most.Milliseconds())); err != nil || ready == 0 {
			return false
		}
		n, err := unix.Read(t.fd, t.readBuf[:])
		if err != nil || n <= 0 {
			return false
		}
		t.readAhead = append(t.readAhead, t.readBuf[:n]...)
	}
	return true
}

// close closes the connection.
func (t *targetConn) close() {
	if t.conn != nil {
		t.conn.Close()
		return
	}
	unix.Close(t.fd)
}
