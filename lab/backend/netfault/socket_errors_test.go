package netfault

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"runtime"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"redislab/lab/base/clock"
	"redislab/lab/internal/sockets/socket"
	"redislab/lab/view/rule"
)

// describeError returns all that a client can learn from an error, except for addresses.
func describeError(err error) string {
	if err == nil {
		return "nil"
	}
	text := fmt.Sprintf("%T", err)
	if op, ok := err.(*net.OpError); ok {
		text += fmt.Sprintf(" %s %s %q timeout=%t temporary=%t", op.Op, op.Net, op.Err, op.Timeout(), op.Temporary())
	}
	for _, target := range []error{
		io.EOF, net.ErrClosed, os.ErrDeadlineExceeded, context.DeadlineExceeded, context.Canceled,
		syscall.ECONNREFUSED, syscall.ECONNRESET, syscall.EPIPE, syscall.ETIMEDOUT,
	} {
		if errors.Is(err, target) {
			text += ", is " + target.Error()
		}
	}
	return text
}

// wire is a client's connection to a server, with the means to make another.
type wire struct {
	client, server net.Conn
	listener       net.Listener
	dial           func(context.Context) (net.Conn, error)
}

func kernelWire(t *testing.T) wire {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	w := wire{listener: l, dial: func(ctx context.Context) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "tcp", l.Addr().String())
	}}
	if w.client, err = w.dial(t.Context()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = w.client.Close() })
	if w.server, err = l.Accept(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = w.server.Close() })
	return w
}

func memoryWire(t *testing.T) wire {
	p := connect(t, NewMemory(clock.Wall{}, 1), rule.ClientEnd, "m")
	return wire{p.dialed, p.accepted, p.listener, func(ctx context.Context) (net.Conn, error) {
		return p.fabric.Dial(ctx, rule.ClientEnd, p.listener.Addr().String())
	}}
}

func (w wire) read() error {
	_, err := w.client.Read(make([]byte, 1))
	return err
}

func (w wire) write() error {
	_, err := io.WriteString(w.client, "xy")
	return err
}

// writeUntilError waits for a reset, which a kernel may deliver late.
func (w wire) writeUntilError() (err error) {
	for err == nil {
		err = w.write()
	}
	return err
}

// closeUnread makes the server close with bytes that it hasn't read.
func (w wire) closeUnread(t *testing.T) {
	send(t, w.client, "xy")
	wantReceived(t, w.server, "x")
	_ = w.server.Close()
}

func TestErrorsAreThoseOfRealSockets(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("the network in memory follows Linux")
	}
	for name, play := range map[string]func(*testing.T, wire) []error{
		"canceled dial": func(t *testing.T, w wire) []error {
			ctx, cancel := context.WithCancel(t.Context())
			cancel()
			_, err := w.dial(ctx)
			return []error{err}
		},
		"deadline": func(_ *testing.T, w wire) []error {
			return []error{w.client.SetDeadline(time.Unix(1, 0)), w.read(), w.write()}
		},
		"closed here": func(_ *testing.T, w wire) []error {
			return []error{w.client.Close(), w.read(), w.write(), w.client.SetDeadline(time.Time{}), w.client.Close()}
		},
		"closed there": func(_ *testing.T, w wire) []error {
			return []error{w.server.Close(), w.read(), w.write(), w.writeUntilError(), w.read()}
		},
		"reset, then read": func(t *testing.T, w wire) []error {
			w.closeUnread(t)
			return []error{w.read(), w.read(), w.write()}
		},
		"reset, then write": func(t *testing.T, w wire) []error {
			w.closeUnread(t)
			return []error{w.writeUntilError(), w.write(), w.read()}
		},
	} {
		t.Run(name, func(t *testing.T) {
			inMemory := play(t, memoryWire(t))
			for i, err := range play(t, kernelWire(t)) {
				if got, want := describeError(inMemory[i]), describeError(err); got != want {
					t.Errorf("step %d:\n got %s\nwant %s", i+1, got, want)
				}
			}
		})
	}
}

func TestDialTimeoutMatchesBothDeadlineErrors(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := connect(t, NewMemory(clock.Wall{}, 1), rule.ClientEnd, "m")
		p.fabric.PowerOff("m")
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		_, err := p.fabric.Dial(ctx, rule.ClientEnd, p.listener.Addr().String())
		const want = `*net.OpError dial tcp "i/o timeout" timeout=true temporary=true, ` +
			"is i/o timeout, is context deadline exceeded"
		if got := describeError(err); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	})
}

func TestKeepAliveNoticesAPowerLoss(t *testing.T) {
	options := socket.Options{KeepAlive: net.KeepAliveConfig{
		Enable: true, Idle: 30 * time.Second, Interval: 5 * time.Second, Count: 3,
	}}
	for request, want := range map[string]time.Duration{"": 35 * time.Second, "PING": unackedTimeout} {
		synctest.Test(t, func(t *testing.T) {
			p := connect(t, NewMemory(clock.Wall{}, 1), rule.ClientEnd, "m")
			c, err := p.fabric.Dial(socket.With(t.Context(), options), rule.ClientEnd, p.listener.Addr().String())
			if err != nil {
				t.Fatal(err)
			}
			defer func() { _ = c.Close() }()
			send(t, c, "BLPOP")
			time.Sleep(70 * time.Second) // two probes get an answer
			p.fabric.PowerOff("m")
			began := time.Now()
			send(t, c, request)
			_, err = c.Read(make([]byte, 1))
			if !errors.Is(err, syscall.ETIMEDOUT) || time.Since(began) != want {
				t.Errorf("after %q: got %v after %s, want %v after %s", request, err, time.Since(began), syscall.ETIMEDOUT, want)
			}
		})
	}
}
