package inproc_test

import (
	"errors"
	"io"
	"syscall"
	"testing"

	"redislab/lab"
	"redislab/lab/internal/tests/testkit"
)

func TestResetOfAnIdleConnectionIsASoftenedFault(t *testing.T) {
	for _, c := range []struct{ name, request, want string }{
		{"idle", "", "[early-reset]"},
		{"with a request under way", "PING\r\n", "[]"},
	} {
		t.Run(c.name, func(t *testing.T) {
			simulateText(t, "single", func(t *testing.T, l *lab.Lab) {
				conn, err := l.Parts().Clients.Dial(t.Context(), lab.ClientEnd, l.Master(t).Addr())
				testkit.Must(t, err)
				mustDo(t, l, "wait 1s", "power-off node-1")
				_, err = io.WriteString(conn, c.request)
				testkit.Must(t, err)
				mustDo(t, l, "power-on node-1")
				if _, err := conn.Read(make([]byte, 1)); !errors.Is(err, syscall.ECONNRESET) {
					t.Errorf("read: %v, want a reset", err)
				}
				testkit.Match(t, "softenings", l.Softenings(), c.want)
				testkit.Must(t, conn.Close())
			})
		})
	}
}
