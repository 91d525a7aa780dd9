package proc_test

import (
	"errors"
	"io"
	"net"
	"syscall"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/proc"
	"redislab/node/redis/version"
	"redislab/node/testkit/recording"
)

func TestPowerOffOfRealServer(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	b, err := proc.RedisAt(recording.RequireServerOf(t, version.Redis70))
	must(err)
	l, ctx := lab.Run(t, lab.Single(), b), t.Context()
	n := l.MustNode("node-1")
	if err := l.Do(ctx, "power-off node-1 torn"); !errors.Is(err, lab.ErrUnsupported) {
		t.Fatalf("torn: %v, want ErrUnsupported", err)
	}
	must(n.Do(ctx, "CONFIG", "SET", "appendonly", "yes").Err())
	if err := l.Do(ctx, "power-off node-1"); !errors.Is(err, lab.ErrUnsupported) {
		t.Fatalf("with appendfsync everysec: %v, want ErrUnsupported", err)
	}
	old, err := net.Dial("tcp", n.Addr())
	must(err)
	defer old.Close()
	must(old.SetDeadline(time.Now().Add(time.Minute)))
	io.WriteString(old, "CONFIG SET appendfsync always\r\n")
	_, err = io.ReadFull(old, make([]byte, len("+OK\r\n")))
	must(err)

	must(l.Do(ctx, "power-off node-1"))
	_, err = net.DialTimeout("tcp", n.Addr(), 50*time.Millisecond)
	if e, ok := errors.AsType[net.Error](err); !ok || !e.Timeout() {
		t.Errorf("connecting: %v, want a timeout", err)
	}
	must(l.Do(ctx, "power-on node-1"))
	if _, err := old.Read(make([]byte, 1)); !errors.Is(err, syscall.ECONNRESET) {
		t.Errorf("reading the old connection: %v, want a reset", err)
	}
	fresh, err := net.DialTimeout("tcp", n.Addr(), time.Minute)
	must(err)
	fresh.Close()
}
