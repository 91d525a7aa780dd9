package inproc_test

import (
	"errors"
	"io"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"redislab/lab"
)

// pushEntries appends n entries to a list on node-1, and returns its length.
func pushEntries(t *testing.T, l *lab.Lab, n int) (length int64) {
	t.Helper()
	for range n {
		var err error
		if length, err = l.MustNode("node-1").Client().RPush(t.Context(), "list", "entry").Result(); err != nil {
			t.Fatal(err)
		}
	}
	return length
}

func TestPowerOffLosesWhatWasNotSynced(t *testing.T) {
	for _, c := range []struct {
		fsync, fault string
		min, max     int64 // of 100 old and 100 new entries
	}{
		{"everysec", "power-off node-1", 100, 199},
		{"everysec", "kill node-1", 200, 200},
		{"always", "power-off node-1", 200, 200},
		{"always", "power-off node-1 torn", 200, 200},
		{"no", "power-off node-1 torn", 0, 0},
		{"no", "wait 30s; power-off node-1 torn", 200, 200},
	} {
		t.Run(c.fsync+" "+c.fault, func(t *testing.T) {
			simulateText(t, "single appendonly=yes appendfsync="+c.fsync, func(t *testing.T, l *lab.Lab) {
				pushEntries(t, l, 100)
				mustDo(t, l, "wait 1.5s")
				pushEntries(t, l, 100)
				mustDo(t, l, append(strings.Split(c.fault, "; "), "repair node-1")...)
				if left := pushEntries(t, l, 1) - 1; left < c.min || left > c.max {
					t.Errorf("%d entries are left, want %d to %d", left, c.min, c.max)
				}
			})
		})
	}
}

func TestTornFileNeedsFix(t *testing.T) {
	simulateText(t, "single appendonly=yes", func(t *testing.T, l *lab.Lab) {
		pushEntries(t, l, 3)
		mustDo(t, l, "wait 1.5s")
		pushEntries(t, l, 3)
		mustDo(t, l, "power-off node-1 torn", "power-on node-1")
		if n := l.MustNode("node-1"); n.State() == lab.StateUp || n.Part().IsPoweredOff() || !logContains("node-1", "Bad file format")(l) {
			t.Fatalf("node-1 is %s, want that it has power and refuses its file; its log:\n%s", n.State(), strings.Join(n.Logs(), "\n"))
		}
		for _, c := range [][2]string{{"check-aof node-1", "is not valid"}, {"check-aof node-1 --fix", "Successfully truncated"}} {
			if answer, err := l.Exec(t.Context(), c[0]); err != nil || !strings.Contains(answer, c[1]) {
				t.Errorf("%s = %q, %v; want %q", c[0], answer, err, c[1])
			}
		}
		mustDo(t, l, "power-on node-1")
		if left := pushEntries(t, l, 1) - 1; left < 3 || left > 4 { // the first of the later writes may cause a sync
			t.Errorf("%d entries are left, want the 3 old ones", left)
		}
	})
}

func TestNodeWithoutPowerIsSilent(t *testing.T) {
	simulateText(t, "one-to-one", func(t *testing.T, l *lab.Lab) {
		conn, err := l.Dialer(lab.ClientEnd)(t.Context(), "tcp", l.MustNode("node-1").Addr())
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		mustDo(t, l, "cut-one-way node-1 client")
		if _, err := io.WriteString(conn, "PING\r\n"); err != nil {
			t.Fatal(err)
		}
		mustDo(t, l, "wait 1s", "power-off node-1", "heal")
		_ = conn.SetReadDeadline(time.Now().Add(30 * time.Second))
		if _, err := conn.Read(make([]byte, 1)); !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("reading without power: %v, want a timeout", err)
		}
		if link := l.View(t.Context()).Node("node-2").LinkStatus; link != "up" {
			t.Errorf("the replica's link is %s, want that it has not noticed", link)
		}
		mustDo(t, l, "restart node-1")
		_ = conn.SetReadDeadline(time.Now().Add(time.Second))
		if _, err := conn.Read(make([]byte, 1)); !errors.Is(err, syscall.ECONNRESET) {
			t.Errorf("reading after the restart: %v, want a reset instead of the reply", err)
		}
		mustDo(t, l, "wait-ready 10s")
	})
}
