package host

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"
)

// TestSyslog compares with what redis-server sends with `syslog-ident me` and `syslog-facility local3`.
func TestSyslog(t *testing.T) {
	path := filepath.Join(t.TempDir(), "log")
	listen := func() net.PacketConn {
		conn, err := net.ListenPacket("unixgram", path)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { conn.Close() })
		if err := conn.SetDeadline(time.Now().Add(20 * time.Second)); err != nil {
			t.Fatal(err)
		}
		return conn
	}
	read := func(conn net.PacketConn) string {
		buf := make([]byte, 1000)
		size, _, err := conn.ReadFrom(buf)
		if err != nil {
			t.Fatal(err)
		}
		return string(buf[:size])
	}
	l, err := openLog(LogConfig{File: filepath.Join(t.TempDir(), "own"), Syslog: Syslog{Facility: "local3", Ident: "me", Path: path}}, fixedClock{})
	if err != nil {
		t.Fatal(err)
	}
	defer l.close()
	l.Warnf("nobody hears this")
	conn := listen()
	l.Noticef("Running mode=%s, port=%d.", "standalone", 0)
	l.Warnf("Server initialized")
	l.Debugf("Closed")
	for _, want := range []string{"<157>Dec  3 12:00:00 me[%d]: Running mode=standalone, port=0.", "<156>Dec  3 12:00:00 me[%d]: Server initialized", "<159>Dec  3 12:00:00 me[%d]: Closed"} {
		if want, got := fmt.Sprintf(want, os.Getpid()), read(conn); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
	conn.Close()
	os.Remove(path)
	conn = listen()
	l.Noticef("again")
	if got := read(conn); got != fmt.Sprintf("<157>Dec  3 12:00:00 me[%d]: again", os.Getpid()) {
		t.Errorf("a log that was started anew hears %q, want the line \"again\"", got)
	}
}

// fixedClock is a clock that always shows the same time.
type fixedClock struct{ SystemClock }

func (fixedClock) Now() time.Time { return time.Date(2026, 12, 3, 12, 0, 0, 0, time.UTC) }
