package explore_test

import (
	"io"
	"net"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"redislab/lab"
	"redislab/lab/explore"
	"redislab/lab/inproc"
)

// Linux may spread a write over real time, as BBR does. The clock must wait for that, but not for a reader that doesn't read.
func TestProcessTimeWaitsForPacedSockets(t *testing.T) {
	needProcessTime(t)
	const bytesPerSecond = 8 << 20
	paced := net.Dialer{Control: func(_, _ string, c syscall.RawConn) (err error) {
		_ = c.Control(func(fd uintptr) { // the socket is open
			err = unix.SetsockoptInt(int(fd), unix.SOL_SOCKET, unix.SO_MAX_PACING_RATE, bytesPerSecond)
		})
		return err
	}}
	wantSurvival(t, inproc.Search(t, lab.OneToOne(), func(t *testing.T, l *lab.Lab) {
		c := clientWithoutDialer(l)
		defer c.Close()
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		defer listener.Close()
		out, err := paced.Dial("tcp", listener.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		defer out.Close()
		in, err := listener.Accept()
		if err != nil {
			t.Fatal(err)
		}
		defer in.Close()
		go func() { _, _ = out.Write(make([]byte, bytesPerSecond/2)) }() // the reader counts the bytes
		for range 20 {
			c.Incr(t.Context(), "k")
			time.Sleep(roundInterval)
		}
		began := time.Now()
		if n, err := io.CopyN(io.Discard, in, bytesPerSecond/2); err != nil || time.Since(began) > time.Second {
			t.Errorf("got %d bytes and %v after %s, want all within 1s", n, err, time.Since(began))
		}
	}, explore.InProcessTime(), explore.Only(explore.Cut), explore.Seed(1), explore.Schedules(2)))
}
