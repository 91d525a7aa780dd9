package netfault

import (
	"bytes"
	"errors"
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/net/nettest"

	"redislab/lab/base/clock"
	"redislab/lab/internal/tests/testkit"
	"redislab/lab/view/rule"
	"redislab/node/testkit/testset"
)

// delayedConn is a connection whose writes take time on the network, as those of a program in a search do.
type delayedConn struct{ memClientConn }

func (c delayedConn) Write(p []byte) (int, error) { return c.WriteDelayed(p, 100*time.Microsecond) }

func TestConnectionsPassNettest(t *testing.T) {
	testset.All.Only(t)
	for name, c := range map[string]struct {
		network func(clock.Clock, uint64) *Fabric
		from    string
		rules   []string
		delayed bool
	}{
		"memory, client":         {network: NewMemory, from: rule.ClientEnd},
		"memory, node":           {network: NewMemory, from: "r"},
		"memory, delayed writes": {network: NewMemory, from: rule.ClientEnd, delayed: true},
		"memory, slow link":      {network: NewMemory, from: rule.ClientEnd, rules: []string{"delay client m 100us"}},
		"tcp, node":              {network: New, from: "r"},
		"tcp, slow link":         {network: New, from: "r", rules: []string{"delay r m 100us"}},
	} {
		t.Run(name, func(t *testing.T) {
			nettest.TestConn(t, func() (c1, c2 net.Conn, stop func(), err error) {
				p := connect(t, c.network(clock.Wall{}, 1), c.from, "m")
				applyRules(t, p.fabric, c.rules...)
				if c1 = p.dialed; c.delayed {
					c1 = delayedConn{c1.(memClientConn)}
				}
				return c1, p.accepted, func() { p.dialed.Close(); p.accepted.Close() }, nil
			})
		})
	}
}

func TestDelayedWriteReturnsAtOnceAndOutlivesClose(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, began := connect(t, NewMemory(clock.Wall{}, 1), rule.ClientEnd, "m"), time.Now()
		if _, err := p.dialed.(memClientConn).WriteDelayed([]byte("slow "), time.Second); err != nil || time.Since(began) != 0 {
			t.Fatalf("got %v after %s, want no error and no wait", err, time.Since(began))
		}
		send(t, p.dialed, "fast")
		p.dialed.Close()
		if got, err := io.ReadAll(p.accepted); string(got) != "slow fast" || err != nil || time.Since(began) != time.Second {
			t.Errorf("got %q, %v after %s; want %q after 1s", got, err, time.Since(began), "slow fast")
		}
	})
}

func TestCloseWriteLeavesTheOtherDirectionOpen(t *testing.T) {
	onBothNetworks(t, func(t *testing.T, f *Fabric) {
		p := connect(t, f, rule.ClientEnd, "m")
		send(t, p.dialed, "question")
		if err := p.dialed.(halfCloser).CloseWrite(); err != nil {
			t.Fatal(err)
		}
		if got, err := io.ReadAll(p.accepted); string(got) != "question" || err != nil {
			t.Errorf("got %q, %v; want %q", got, err, "question")
		}
		send(t, p.accepted, "answer")
		wantReceived(t, p.dialed, "answer")
	})
}

// A client learns of an orderly close from its next read, which is how libraries tell a stale connection from a failed request.
func TestFirstWriteToAClosedPeerSucceeds(t *testing.T) {
	onBothNetworks(t, func(t *testing.T, f *Fabric) {
		p := connect(t, f, rule.ClientEnd, "m")
		p.accepted.Close()
		if _, err := p.dialed.Read(make([]byte, 1)); err != io.EOF {
			t.Fatalf("read: got %v, want %v", err, io.EOF)
		}
		send(t, p.dialed, "first")
		if _, err := io.WriteString(p.dialed, "second"); f.memory != nil && !errors.Is(err, syscall.EPIPE) { // a kernel's reset may come later
			t.Errorf("second write: got %v, want %v", err, syscall.EPIPE)
		}
	})
}

func TestConcurrentWritesDoNotMix(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const size = 4 * maxBytesInFlight
		p := connect(t, NewMemory(clock.Wall{}, 1), rule.ClientEnd, "m")
		var writers sync.WaitGroup
		defer writers.Wait()
		for letter := range byte(3) {
			writers.Go(func() { _, _ = p.dialed.Write(bytes.Repeat([]byte{letter}, size)) }) // the reader notices an error
		}
		got := make([]byte, 3*size)
		for i := 0; i < len(got); i += 8 << 10 {
			synctest.Wait() // each writer gets a chance to fill the room
			if _, err := io.ReadFull(p.accepted, got[i:i+8<<10]); err != nil {
				t.Fatal(err)
			}
		}
		for i := 0; i < len(got); i += size {
			if n := bytes.Count(got[i:i+size], got[i:i+1]); n != size {
				t.Errorf("at byte %d: got %d bytes of one write, want %d", i, n, size)
			}
		}
	})
}

// The first byte over a slow link takes its reader off the socket. The other readers must follow, or they miss the deadline.
func TestConcurrentReadsAllEndAtTheDeadline(t *testing.T) {
	const readers = 8
	p := connect(t, New(clock.Wall{}, 1), "r", "m")
	applyRules(t, p.fabric, "delay r m 100us")
	results := make(chan error, readers)
	var started sync.WaitGroup
	started.Add(readers)
	for range readers {
		go func() {
			started.Done()
			_, err := p.dialed.Read(make([]byte, 1))
			results <- err
		}()
	}
	started.Wait()
	send(t, p.accepted, "x")
	if err := <-results; err != nil {
		t.Fatal(err)
	}
	if err := p.dialed.SetReadDeadline(time.Unix(1, 0)); err != nil {
		t.Fatal(err)
	}
	defer time.AfterFunc(time.Minute, func() { p.dialed.Close() }).Stop() // ends a read that hangs
	for range readers - 1 {
		if err := <-results; !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("read: got %v, want %v", err, os.ErrDeadlineExceeded)
		}
	}
}

// clockAhead is a lab's clock that has run fast.
type clockAhead struct{ clock.Wall }

func (clockAhead) Now() time.Time { return time.Now().Add(2 * time.Hour) }

func TestServerDeadlinesFollowTheMachinesClock(t *testing.T) {
	for name, network := range map[string]func(clock.Clock, uint64) *Fabric{"memory": NewMemory, "tcp": New} {
		t.Run(name, func(t *testing.T) {
			f := network(clockAhead{}, 1)
			defer f.Close()
			l, err := f.Serve("shop")
			if err != nil {
				t.Fatal(err)
			}
			defer l.Close()
			dialed, err := f.Dial(t.Context(), rule.ClientEnd, l.Addr().String())
			if err != nil {
				t.Fatal(err)
			}
			defer dialed.Close()
			accepted, err := l.Accept()
			if err != nil {
				t.Fatal(err)
			}
			defer accepted.Close()
			if err := accepted.SetDeadline(time.Now().Add(time.Hour)); err != nil {
				t.Fatal(err)
			}
			send(t, dialed, "request")
			wantReceived(t, accepted, "request")
		})
	}
}

func TestCloseEndsTheOwnersWaitingCalls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := connect(t, NewMemory(clock.Wall{}, 1), rule.ClientEnd, "m")
		results := make(chan error, 2)
		go func() {
			_, err := p.dialed.Read(make([]byte, 1))
			results <- err
		}()
		go func() {
			_, err := p.dialed.Write(make([]byte, 2*maxBytesInFlight))
			results <- err
		}()
		synctest.Wait()
		testkit.Must(t, p.dialed.Close())
		testkit.Must(t, p.accepted.Close())
		for range 2 {
			testkit.Equal(t, "outcome", outcomeOf(<-results), "closed")
		}
	})
}

// The calls of a connection that is closed may wake only after its peer has answered with the end of its own stream.
func TestOwnCloseOutranksTheEndOfAFlow(t *testing.T) {
	f := NewMemory(clock.Wall{}, 1)
	q := newFlow(f, f.link(rule.ClientEnd, "m", rule.Client))
	closed := make(chan struct{})
	close(closed)
	q.closeWriter(io.EOF)
	_, err := q.pop(make([]byte, 1), nil, closed)
	testkit.Equal(t, "read", err, os.ErrClosed)
	_, err = q.push([]byte("x"), nil, closed)
	testkit.Equal(t, "write", err, os.ErrClosed)
}
