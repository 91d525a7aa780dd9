package relay

import (
	"context"
	"errors"
	"io"
	"net"
	"net/netip"
	"os"
	"strings"
	"testing"
	"time"
)

const testTimeout = 20 * time.Second

// startRelay runs a relay on this machine, which plays the part of both networks. The channel gets what Serve returns.
func startRelay(t *testing.T) (*Way, <-chan error) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- Serve(l) }()
	ctx, cancel := context.WithTimeout(t.Context(), testTimeout)
	defer cancel()
	w, err := tryConnect(ctx, l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { w.Close() })
	return w, ended
}

// freeAddr returns an address where nobody listens.
func freeAddr(t *testing.T) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	return l.Addr().String()
}

// TestBothWays dials into the relay's network, accepts the connection through a listener there, and passes bytes in both directions. The
// relay must end with the way.
func TestBothWays(t *testing.T) {
	w, ended := startRelay(t)
	checkBothDirections(t, w)
	w.Close()
	if err := <-ended; err != nil {
		t.Errorf("the relay ended with %v", err)
	}
}

func checkBothDirections(t *testing.T, w *Way) {
	l, err := w.Listen(freeAddr(t))
	if err != nil {
		t.Fatal(err)
	}
	source := netip.MustParseAddr("127.0.0.1")
	out, err := w.Dial(t.Context(), source, l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer out.Close()
	in, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer in.Close()
	if from := in.RemoteAddr().(*net.TCPAddr).AddrPort(); from.Addr() != source || from.String() == out.LocalAddr().String() {
		t.Errorf("the visitor comes from %v", from)
	}
	if _, err := io.WriteString(out, "there"); err != nil {
		t.Fatal(err)
	}
	if err := out.CloseWrite(); err != nil {
		t.Fatal(err)
	}
	if got, err := io.ReadAll(in); string(got) != "there" || err != nil {
		t.Errorf("there: %q, %v", got, err)
	}
	if _, err := io.WriteString(in, "and back"); err != nil {
		t.Fatal(err)
	}
	in.Close()
	if got, err := io.ReadAll(out); string(got) != "and back" || err != nil {
		t.Errorf("back: %q, %v", got, err)
	}

	waiting := make(chan error, 1)
	go func() { _, err := l.Accept(); waiting <- err }()
	l.Close()
	if err := <-waiting; !errors.Is(err, net.ErrClosed) {
		t.Errorf("accepting on a closed listener: %v", err)
	}
}

// A tunnel must carry connections with their half-closes when the shortcut leads nowhere, and its other end must end with it.
func TestTunnel(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	fromHere, toThere, _ := os.Pipe()
	fromThere, toHere, _ := os.Pipe()
	ended := make(chan error, 2)
	go func() { ended <- Serve(l) }()
	go func() { ended <- ServeTunnel(pipes{fromHere, toHere}, l.Addr().String()) }()
	tunnel, err := OpenTunnel(t.Context(), pipes{fromThere, toThere})
	if err != nil {
		t.Fatal(err)
	}
	idleTimer, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer idleTimer.Close()
	go func() {
		_ = acceptAndForward(idleTimer, func(context.Context) (halfCloser, error) { return nil, io.EOF })
	}()
	w, err := tunnel.Connect(t.Context(), idleTimer.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	checkBothDirections(t, w)
	if err := errors.Join(tunnel.Close(), <-ended, <-ended); err != nil {
		t.Error(err)
	}
	w.Close()
}

type pipes struct{ r, w *os.File }

func (p pipes) Read(b []byte) (int, error)  { return p.r.Read(b) }
func (p pipes) Write(b []byte) (int, error) { return p.w.Write(b) }
func (p pipes) Close() error                { return errors.Join(p.r.Close(), p.w.Close()) }

// TestRefused makes requests that the relay must refuse. The relay must go on afterwards.
func TestRefused(t *testing.T) {
	w, _ := startRelay(t)
	for ask, want := range map[string]string{
		"dial 192.0.2.1:80 127.0.0.1":        "is not a loopback address",
		"dial " + freeAddr(t) + " 127.0.0.1": "refused",
		"dial localhost:1 127.0.0.1":         "ParseAddr",
		"listen 0.0.0.0:0":                   "is not a loopback address",
		"accept 127.0.0.1:1":                 "nobody listens",
		"GET / HTTP/1.1":                     "is not a request",
		"hold":                               "held already",
		"":                                   "is not a request",
		"dial " + strings.Repeat("x", 2<<10): "too long",
	} {
		if c, answer, err := w.dialAndRequest(t.Context(), ask); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.40q: %v, %q, %v; want %q", ask, c, answer, err, want)
		}
	}
	if _, err := w.Listen(freeAddr(t)); err != nil {
		t.Error(err)
	}
}

// A relay that doesn't answer must be reported with the reason why the dial gave up.
func TestDialThatTimesOutSaysSo(t *testing.T) {
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	ctx, expire := context.WithCancelCause(t.Context())
	defer expire(nil)
	go func() {
		c, err := silent.Accept()
		if err != nil {
			return
		}
		defer c.Close()
		_, _ = readLine(c)
		expire(context.DeadlineExceeded)
		_, _ = io.Copy(io.Discard, c) // until the dial has given up
	}()
	w := &Way{addr: silent.Addr().String()}
	_, err = w.Dial(ctx, netip.MustParseAddr("127.0.0.1"), w.addr)
	if timeout, ok := err.(net.Error); !ok || !timeout.Timeout() || !strings.Contains(err.Error(), "timed out") {
		t.Errorf("error = %v, want a net.Error that says that it timed out", err)
	}
}
