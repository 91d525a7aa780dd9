package netfault

import (
	"context"
	"errors"
	"io"
	"net"
	"syscall"
	"testing"
	"time"

	"redislab/lab/base/clock"
	"redislab/lab/internal/sockets/socket"
	"redislab/lab/view/rule"
)

// connectByShortcut connects a client to the node m, in memory, on a fabric of loopback TCP.
func connectByShortcut(ctx context.Context, t *testing.T) connPair {
	t.Helper()
	f := New(clock.Wall{}, 1)
	t.Cleanup(func() { _ = f.Close() })
	addr, err := f.Reserve("m", 0)
	if err != nil {
		t.Fatal(err)
	}
	shortcut := f.NewShortcut()
	p := connPair{fabric: f}
	if p.listener, err = shortcut.As("m").Listen("tcp", addr); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = p.listener.Close() })
	if p.dialed, err = shortcut.As(rule.ClientEnd).Dial(ctx, "tcp", addr); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = p.dialed.Close() })
	if p.accepted, err = p.listener.Accept(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = p.accepted.Close() })
	return p
}

func TestShortcutCarriesBytesAndTheEnd(t *testing.T) {
	p := connectByShortcut(t.Context(), t)
	send(t, p.accepted, "bye")
	if err := p.accepted.Close(); err != nil {
		t.Fatal(err)
	}
	if got, err := io.ReadAll(p.dialed); string(got) != "bye" || err != nil {
		t.Errorf("got %q, %v; want %q", got, err, "bye")
	}
}

func TestKeepAliveNoticesAPowerLossThroughAShortcut(t *testing.T) {
	probes := net.KeepAliveConfig{Enable: true, Idle: time.Millisecond, Interval: time.Millisecond, Count: 1}
	p := connectByShortcut(socket.With(t.Context(), socket.Options{KeepAlive: probes}), t)
	p.fabric.PowerOff("m")
	if _, err := p.dialed.Read(make([]byte, 1)); !errors.Is(err, syscall.ETIMEDOUT) {
		t.Errorf("got %v, want %v", err, syscall.ETIMEDOUT)
	}
}
