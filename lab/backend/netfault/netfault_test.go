package netfault

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"redislab/lab/base/clock"
	"redislab/lab/view/rule"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// connPair is a connection from one end to a node, over a network under test.
type connPair struct {
	fabric   *Fabric
	dialed   net.Conn // who dialled
	accepted net.Conn // who accepted
	listener net.Listener
}

func connect(t *testing.T, f *Fabric, from, to string) connPair {
	t.Helper()
	addr, err := f.Reserve(to, 0)
	if err != nil {
		t.Fatal(err)
	}
	l, err := f.Node(to).Listen("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	type result struct {
		c   net.Conn
		err error
	}
	accepted := make(chan result, 1)
	go func() {
		c, err := l.Accept()
		accepted <- result{c, err}
	}()
	near, err := f.dial(t.Context(), from, "tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	far := <-accepted
	if far.err != nil {
		t.Fatal(far.err)
	}
	p := connPair{f, near, far.c, l}
	t.Cleanup(func() {
		p.dialed.Close()
		p.accepted.Close()
		p.listener.Close()
		f.Close()
	})
	return p
}

func applyRules(t *testing.T, f *Fabric, rules ...string) {
	t.Helper()
	for _, text := range rules {
		r, err := rule.ParseRule(text)
		if err != nil {
			t.Fatal(err)
		}
		if err := f.Apply(r); err != nil {
			t.Fatal(err)
		}
	}
}

func send(t *testing.T, c net.Conn, text string) {
	t.Helper()
	if _, err := io.WriteString(c, text); err != nil {
		t.Fatalf("writing %q: %v", text, err)
	}
}

func wantReceived(t *testing.T, c net.Conn, want string) {
	t.Helper()
	buf := make([]byte, len(want))
	if _, err := io.ReadFull(c, buf); err != nil || string(buf) != want {
		t.Fatalf("read %q, %v; want %q", buf, err, want)
	}
}

// wantSilence checks that nothing can be read for a while.
func wantSilence(t *testing.T, c net.Conn, d time.Duration) {
	t.Helper()
	if err := c.SetReadDeadline(time.Now().Add(d)); err != nil {
		t.Fatal(err)
	}
	n, err := c.Read(make([]byte, 10))
	var timeout net.Error
	if n != 0 || !errors.As(err, &timeout) || !timeout.Timeout() || !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Fatalf("read %d bytes, %v; want a timeout", n, err)
	}
	if err := c.SetReadDeadline(time.Time{}); err != nil {
		t.Fatal(err)
	}
}

// onBothNetworks runs a test on both kinds of network: in memory with simulated time, and on loopback TCP.
func onBothNetworks(t *testing.T, body func(t *testing.T, f *Fabric)) {
	t.Helper()
	t.Run("memory", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) { body(t, NewMemory(clock.Wall{}, 1)) })
	})
	t.Run("tcp", func(t *testing.T) { body(t, New(clock.Wall{}, 1)) })
}

func TestBytesPassBothWays(t *testing.T) {
	for _, from := range []string{"r", rule.ClientEnd, LabEnd} {
		t.Run(from, func(t *testing.T) {
			onBothNetworks(t, func(t *testing.T, f *Fabric) {
				p := connect(t, f, from, "m")
				send(t, p.dialed, "ping")
				wantReceived(t, p.accepted, "ping")
				send(t, p.accepted, "pong")
				wantReceived(t, p.dialed, "pong")
				if p.dialed.LocalAddr().String() != p.accepted.RemoteAddr().String() {
					t.Errorf("ends disagree: %v, %v; want the same address", p.dialed.LocalAddr(), p.accepted.RemoteAddr())
				}
			})
		})
	}
}

func TestCutHoldsBytesAndHealReleasesThem(t *testing.T) {
	for _, from := range []string{"r", rule.ClientEnd} {
		t.Run(from, func(t *testing.T) {
			onBothNetworks(t, func(t *testing.T, f *Fabric) {
				p := connect(t, f, from, "m")
				applyRules(t, f, "cut m "+from)
				send(t, p.dialed, "up")
				send(t, p.accepted, "down")
				wantSilence(t, p.accepted, 30*time.Millisecond)
				wantSilence(t, p.dialed, 30*time.Millisecond)
				f.Heal()
				wantReceived(t, p.accepted, "up")
				wantReceived(t, p.dialed, "down")
			})
		})
	}
}

func TestCutOneWay(t *testing.T) {
	onBothNetworks(t, func(t *testing.T, f *Fabric) {
		p := connect(t, f, "r", "m")
		applyRules(t, f, "cut-one-way m r")
		send(t, p.dialed, "up")
		wantReceived(t, p.accepted, "up")
		send(t, p.accepted, "down")
		wantSilence(t, p.dialed, 30*time.Millisecond)
		f.HealLink("r", "m")
		wantReceived(t, p.dialed, "down")
	})
}

func TestCutOfAClassLeavesTheOthers(t *testing.T) {
	onBothNetworks(t, func(t *testing.T, f *Fabric) {
		p := connect(t, f, "r", "m")
		applyRules(t, f, "cut m r bus", "cut m * client", "cut m client replication")
		send(t, p.dialed, "up")
		wantReceived(t, p.accepted, "up")
		applyRules(t, f, "cut * m replication")
		send(t, p.dialed, "more")
		wantSilence(t, p.accepted, 30*time.Millisecond)
	})
}

func TestLabIsNeverCut(t *testing.T) {
	onBothNetworks(t, func(t *testing.T, f *Fabric) {
		applyRules(t, f, "cut m *", "cut m client")
		p := connect(t, f, LabEnd, "m")
		send(t, p.dialed, "up")
		wantReceived(t, p.accepted, "up")
	})
}

func TestNamedClientsAreDistinguished(t *testing.T) {
	onBothNetworks(t, func(t *testing.T, f *Fabric) {
		p := connect(t, f, "client-east", "m")
		applyRules(t, f, "cut client-west m")
		send(t, p.dialed, "up")
		wantReceived(t, p.accepted, "up")
		applyRules(t, f, "cut client-east m")
		send(t, p.dialed, "up")
		wantSilence(t, p.accepted, 30*time.Millisecond)
		f.Heal()
		applyRules(t, f, "cut client m")
		send(t, p.accepted, "down")
		wantSilence(t, p.dialed, 30*time.Millisecond)
	})
}

func TestDelayAddsUpOnceAndKeepsOrder(t *testing.T) {
	onBothNetworks(t, func(t *testing.T, f *Fabric) {
		p := connect(t, f, "r", "m")
		applyRules(t, f, "delay m r 40ms")
		began := time.Now()
		for i := range 100 {
			send(t, p.dialed, fmt.Sprintf("%3d", i))
		}
		for i := range 100 {
			wantReceived(t, p.accepted, fmt.Sprintf("%3d", i))
		}
		if took := time.Since(began); took < 40*time.Millisecond {
			t.Errorf("took %s, which is less than the delay; want at least 40ms", took)
		}
		f.Heal()
		send(t, p.dialed, "now")
		wantReceived(t, p.accepted, "now")
	})
}

func TestDelayIsExactInSimulatedTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := NewMemory(clock.Wall{}, 1)
		p := connect(t, f, "r", "m")
		applyRules(t, f, "delay m r 200ms")
		began := time.Now()
		send(t, p.dialed, "a")
		time.Sleep(50 * time.Millisecond)
		send(t, p.dialed, "b")
		wantReceived(t, p.accepted, "a")
		if took := time.Since(began); took != 200*time.Millisecond {
			t.Errorf("first byte after %s, want 200ms", took)
		}
		wantReceived(t, p.accepted, "b")
		if took := time.Since(began); took != 250*time.Millisecond {
			t.Errorf("second byte after %s, want 250ms", took)
		}
		send(t, p.dialed, "c")
		f.Heal() // a link that becomes faster delivers what is under way
		healed := time.Now()
		wantReceived(t, p.accepted, "c")
		if took := time.Since(healed); took != 0 {
			t.Errorf("after healing it took %s, want 0", took)
		}
	})
}

// What is written after a link has changed does not wait for earlier bytes that were timed for the link as it was. Nobody reads
// in the meantime.
func TestOldDelayEndsWhenLinkChanges(t *testing.T) {
	for _, old := range []string{"delay m r 1h", "drop m r 1"} {
		synctest.Test(t, func(t *testing.T) {
			f := NewMemory(clock.Wall{}, 1)
			p := connect(t, f, "r", "m")
			applyRules(t, f, old)
			send(t, p.dialed, "before ")
			f.Heal()
			applyRules(t, f, "delay m r 1s")
			began := time.Now()
			send(t, p.dialed, "after")
			wantReceived(t, p.accepted, "before after")
			if took := time.Since(began); took != time.Second {
				t.Errorf("%s, and then a second: it took %v; want 1s", old, took)
			}
		})
	}
}

func TestDropStallsAndGivesUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := NewMemory(clock.Wall{}, 7)
		p := connect(t, f, "r", "m")
		applyRules(t, f, "drop m r 0.5")
		began := time.Now()
		for range 20 {
			send(t, p.dialed, "x")
			wantReceived(t, p.accepted, "x")
		}
		took := time.Since(began)
		if took < minResendDelay || took%minResendDelay != 0 {
			t.Errorf("20 packets took %s: want some resends of %s", took, minResendDelay)
		}
		applyRules(t, f, "drop m r 1")
		send(t, p.dialed, "y")
		began = time.Now()
		_, err := p.accepted.Read(make([]byte, 1))
		if !errors.Is(err, syscall.ETIMEDOUT) {
			t.Errorf("read error %v, want %v", err, syscall.ETIMEDOUT)
		}
		if took := time.Since(began); took < 10*time.Minute || took > 20*time.Minute {
			t.Errorf("gave up after %s; Linux does after about 15 minutes, want 10m to 20m", took)
		}
	})
}

func TestDialOverCutLinkHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := NewMemory(clock.Wall{}, 1)
		p := connect(t, f, "r", "m")
		for _, rule := range []string{"cut m r", "cut-one-way m r", "cut-one-way r m"} {
			applyRules(t, f, rule)
			ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
			began := time.Now()
			_, err := f.Node("r").Dial(ctx, "tcp", p.listener.Addr().String())
			cancel()
			var op *net.OpError
			if !errors.As(err, &op) || op.Op != "dial" || !op.Timeout() || time.Since(began) != 3*time.Second {
				t.Errorf("%s: after %s: %v, want a dial timeout after 3s", rule, time.Since(began), err)
			}
			f.Heal()
		}
		applyRules(t, f, "cut m r")
		began := time.Now()
		_, err := f.Node("r").Dial(t.Context(), "tcp", p.listener.Addr().String())
		if !errors.Is(err, syscall.ETIMEDOUT) || time.Since(began) != dialTimeout {
			t.Errorf("after %s: %v; want %v, elapsed = %v", time.Since(began), err, syscall.ETIMEDOUT, dialTimeout)
		}
		go func() {
			time.Sleep(time.Second)
			f.Heal()
		}()
		began = time.Now()
		c, err := f.Node("r").Dial(t.Context(), "tcp", p.listener.Addr().String())
		if err != nil || time.Since(began) != time.Second {
			t.Fatalf("after %s: %v; want 1s, no error", time.Since(began), err)
		}
		c.Close()
	})
}

// A dial that waits, because a link is cut or only slow, ends when the network is closed.
func TestCloseEndsWaitingDials(t *testing.T) {
	for _, rule := range []string{"cut m r", "delay m r 1h"} {
		synctest.Test(t, func(t *testing.T) {
			f := NewMemory(clock.Wall{}, 1)
			p := connect(t, f, "r", "m")
			applyRules(t, f, rule)
			failed := make(chan error)
			go func() {
				_, err := f.Node("r").Dial(context.Background(), "tcp", p.listener.Addr().String())
				failed <- err
			}()
			synctest.Wait()
			began := time.Now()
			if err := f.Close(); err != nil {
				t.Fatal(err)
			}
			if err := <-failed; err == nil || time.Since(began) != 0 {
				t.Errorf("%s: after %s: %v; want an error, elapsed = 0", rule, time.Since(began), err)
			}
		})
	}
}

func TestDialErrors(t *testing.T) {
	onBothNetworks(t, func(t *testing.T, f *Fabric) {
		defer f.Close()
		unused, err := f.UnusedAddr("a")
		if again, _ := f.UnusedAddr("a"); err != nil || again != unused {
			t.Fatalf("UnusedAddr = %q, %v, and then %q; want the same address twice", unused, err, again)
		}
		if other, _ := f.UnusedAddr("b"); other == unused {
			t.Errorf("two names have the address %s, want one each", other)
		}
		for _, c := range []struct {
			addr string
			want error
		}{
			{unused, syscall.ECONNREFUSED},
			{"192.0.2.1:6379", syscall.ENETUNREACH},
			{"[2001:db8::1]:6379", syscall.ENETUNREACH},
		} {
			_, err := f.Node("r").Dial(t.Context(), "tcp", c.addr)
			var op *net.OpError
			if !errors.Is(err, c.want) || !errors.As(err, &op) || op.Op != "dial" {
				t.Errorf("%s: %v, want a dial error that wraps %v", c.addr, err, c.want)
			}
		}
		for _, addr := range []string{"example.com:6379", "nonsense", "127.0.0.1:99999"} {
			if _, err := f.Node("r").Dial(t.Context(), "tcp", addr); err == nil {
				t.Errorf("%s: no error, want an error", addr)
			}
		}
		if _, err := f.Node("r").Listen("tcp", "192.0.2.1:0"); !errors.Is(err, syscall.ENETUNREACH) {
			t.Errorf("listening elsewhere: %v, want %v", err, syscall.ENETUNREACH)
		}
	})
}

func TestCloseIsSeenUnlessCut(t *testing.T) {
	for _, from := range []string{"r", rule.ClientEnd} {
		t.Run(from, func(t *testing.T) {
			onBothNetworks(t, func(t *testing.T, f *Fabric) {
				p := connect(t, f, from, "m")
				applyRules(t, f, "cut m "+from)
				send(t, p.accepted, "last words")
				if err := p.accepted.Close(); err != nil {
					t.Fatal(err)
				}
				wantSilence(t, p.dialed, 30*time.Millisecond)
				f.Heal()
				wantReceived(t, p.dialed, "last words")
				if n, err := p.dialed.Read(make([]byte, 1)); n != 0 || err != io.EOF {
					t.Errorf("after the close: %d, %v; want n = 0, err = %v", n, err, io.EOF)
				}
			})
		})
	}
}

func TestCloseEndsWaitingCalls(t *testing.T) {
	onBothNetworks(t, func(t *testing.T, f *Fabric) {
		p := connect(t, f, "r", "m")
		applyRules(t, f, "cut m r")
		errs := make(chan error, 2)
		go func() {
			_, err := p.dialed.Read(make([]byte, 1))
			errs <- err
		}()
		go func() {
			_, err := p.listener.Accept()
			errs <- err
		}()
		if err := p.dialed.Close(); err != nil {
			t.Fatal(err)
		}
		if err := p.listener.Close(); err != nil {
			t.Fatal(err)
		}
		for range 2 {
			if err := <-errs; !errors.Is(err, net.ErrClosed) {
				t.Errorf("got %v, want %v", err, net.ErrClosed)
			}
		}
		if _, err := p.dialed.Write([]byte("x")); !errors.Is(err, net.ErrClosed) {
			t.Errorf("write after close: %v, want %v", err, net.ErrClosed)
		}
		if err := p.dialed.Close(); !errors.Is(err, net.ErrClosed) {
			t.Errorf("second close: %v, want %v", err, net.ErrClosed)
		}
	})
}

func TestWriterWaitsWhenTooMuchIsUnderWay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := NewMemory(clock.Wall{}, 1)
		p := connect(t, f, "r", "m")
		applyRules(t, f, "cut m r")
		big := make([]byte, maxBytesInFlight+1000)
		if err := p.dialed.SetWriteDeadline(time.Now().Add(time.Minute)); err != nil {
			t.Fatal(err)
		}
		n, err := p.dialed.Write(big)
		if n != maxBytesInFlight || !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("wrote %d, %v; want n = %v, %v", n, err, maxBytesInFlight, os.ErrDeadlineExceeded)
		}
		if err := p.dialed.SetWriteDeadline(time.Time{}); err != nil {
			t.Fatal(err)
		}
		go func() {
			time.Sleep(time.Minute)
			f.Heal()
			_, _ = io.CopyN(io.Discard, p.accepted, int64(2*maxBytesInFlight))
		}()
		if n, err := p.dialed.Write(big[:maxBytesInFlight]); n != maxBytesInFlight || err != nil {
			t.Errorf("wrote %d, %v; want %v, no error", n, err, maxBytesInFlight)
		}
	})
}

func TestPortsAreFixedOrFree(t *testing.T) {
	onBothNetworks(t, func(t *testing.T, f *Fabric) {
		defer f.Close()
		addr, err := f.Reserve("m", 0)
		if err != nil {
			t.Fatal(err)
		}
		var port int
		if _, err := fmt.Sscanf(addr, "127.0.0.1:%d", &port); err != nil {
			t.Fatal(err)
		}
		if _, err := f.Reserve("r", port); !errors.Is(err, syscall.EADDRINUSE) {
			t.Errorf("a port twice: %v, want %v", err, syscall.EADDRINUSE)
		}
		for range 3 { // lives of one node
			l, err := f.Node("m").Listen("tcp", addr)
			if err != nil {
				t.Fatal(err)
			}
			if l.Addr().String() != addr {
				t.Errorf("listens on %s, not %s", l.Addr(), addr)
			}
			l.Close()
		}
	})
}

// startProxy starts a proxy for the node m, which listens at inner.
func startProxy(t *testing.T, f *Fabric) (p *Proxy, inner net.Listener, public string) {
	t.Helper()
	inner, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	if public, err = f.Reserve("m", 0); err != nil {
		t.Fatal(err)
	}
	if p, err = f.ForwardLosingReplies("m", public, inner.Addr().String(), nil); err != nil {
		t.Fatal(err)
	}
	return p, inner, public
}

func TestProxy(t *testing.T) {
	f := New(clock.Wall{}, 1)
	p, inner, public := startProxy(t, f)
	client, err := f.Dial(t.Context(), "client-east", public)
	if err != nil {
		t.Fatal(err)
	}
	node, err := inner.Accept()
	if err != nil {
		t.Fatal(err)
	}
	send(t, client, "ping")
	wantReceived(t, node, "ping")
	applyRules(t, f, "cut client-east m")
	send(t, client, "again")
	wantSilence(t, node, 30*time.Millisecond)
	send(t, node, "hello")
	wantSilence(t, client, 30*time.Millisecond)
	f.Heal()
	wantReceived(t, node, "again")
	wantReceived(t, client, "hello")
	node.Close()
	if _, err := client.Read(make([]byte, 1)); err != io.EOF {
		t.Errorf("the node's end: %v, want %v", err, io.EOF)
	}
	client.Close()
	inner.Close()
	if err := p.Close(); err != nil {
		t.Error(err)
	}
	if _, err := f.Dial(t.Context(), rule.ClientEnd, public); !errors.Is(err, syscall.ECONNREFUSED) {
		t.Errorf("dialling a closed proxy: %v, want %v", err, syscall.ECONNREFUSED)
	}
	f.Close()
}

func TestDeadlinesFollowTheLabsClock(t *testing.T) {
	c := clock.NewControlled()
	c.Pause()
	p := connect(t, New(c, 1), "r", "m")
	if err := p.dialed.SetReadDeadline(c.Now().Add(10 * time.Second)); err != nil {
		t.Fatal(err)
	}
	done := make(chan error, 1)
	go func() {
		_, err := p.dialed.Read(make([]byte, 1))
		done <- err
	}()
	go c.Step(11 * time.Second)
	if err := <-done; !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Errorf("got %v, want %v", err, os.ErrDeadlineExceeded)
	}
	// The step continues in the background; let it end before the leak check.
	c.Step(time.Millisecond)
	if !strings.Contains(fmt.Sprint(p.dialed.LocalAddr()), "127.0.0.1") {
		t.Errorf("local address %v, want one on 127.0.0.1", p.dialed.LocalAddr())
	}
}
