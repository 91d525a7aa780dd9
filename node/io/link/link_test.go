package link_test

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"redislab/node/io/host"
	"redislab/node/io/link"
)

// fakeNetwork is a network in which only the address "there" answers.
type fakeNetwork struct{ calls chan net.Conn }

func (p fakeNetwork) Listen(string, string) (net.Listener, error) { return nil, errors.ErrUnsupported }

func (p fakeNetwork) Dial(_ context.Context, _, address string) (net.Conn, error) {
	if address != "there" {
		return nil, errors.New("nobody is there")
	}
	mine, theirs := net.Pipe()
	p.calls <- theirs
	return mine, nil
}

// recordingMachine is a machine that records its inputs.
type recordingMachine []string

func (d *recordingMachine) LinkUp(id int, _ net.Addr)   { *d = append(*d, fmt.Sprint(id, " up")) }
func (d *recordingMachine) Receive(id int, line string) { *d = append(*d, fmt.Sprint(id, " ", line)) }
func (d *recordingMachine) LinkDown(id int, err error) {
	*d = append(*d, fmt.Sprint(id, " down: ", err))
}

// lineParser parses text line by line. An empty line is an error.
func lineParser() link.Parser[string] {
	return func(in []byte) (string, int, error) {
		end := bytes.IndexByte(in, '\n')
		if end == 0 {
			return "", 0, errors.New("empty line")
		}
		return string(in[:max(end, 0)]), end + 1, nil
	}
}

// fakeListener is a listener. A nil connection stands for an error of the system.
type fakeListener chan net.Conn

func (c fakeListener) Accept() (net.Conn, error) {
	switch conn, open := <-c; {
	case !open:
		return nil, net.ErrClosed
	case conn == nil:
		return nil, errors.New("too many open files")
	default:
		return conn, nil
	}
}
func (c fakeListener) Close() error { close(c); return nil }
func (fakeListener) Addr() net.Addr { return &net.TCPAddr{} }

func TestInboundConnections(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		told, door := &recordingMachine{}, make(fakeListener)
		h, err := host.New(host.Config{Log: host.LogConfig{Logger: slog.New(slog.DiscardHandler)}})
		if err != nil {
			t.Fatal(err)
		}
		links, next := link.New(h, told, lineParser), 0
		links.Accept(door, func(conn net.Conn) {
			if next++; next == 2 {
				conn.Close()
				return
			}
			links.Serve(next, conn)
		})
		call := func() net.Conn {
			mine, theirs := net.Pipe()
			door <- theirs
			synctest.Wait()
			return mine
		}
		first, refused := call(), call()
		door <- nil
		third := call()
		if _, err := refused.Read(make([]byte, 1)); err != io.EOF {
			t.Errorf("a connection that is not wanted gives %v", err)
		}
		_, _ = io.WriteString(first, "hello\n")
		synctest.Wait() // connections must not wait for each other
		third.Close()
		synctest.Wait()
		h.Enter()
		if want := []string{"1 hello", "3 down: EOF"}; !slices.Equal(*told, want) {
			t.Errorf("it was told %q, want %q", *told, want)
		}
		links.Send(1, []byte("to you\n"))
		links.Send(1, []byte("and you\n"))
		h.Leave()
		synctest.Wait()
		queued := func(want int) {
			t.Helper()
			synctest.Wait()
			h.Inspect(func() {
				if got, all := links.QueuedBytes(1), links.TotalQueuedBytes(); got != want || all != want {
					t.Errorf("%d bytes are queued, %d on all connections; want %d", got, all, want)
				}
			})
		}
		queued(15) // nobody reads
		r := bufio.NewReader(first)
		for _, want := range []string{"to you\n", "and you\n"} {
			if got, err := r.ReadString('\n'); got != want {
				t.Errorf("%q, %v arrived; want %q", got, err, want)
			}
		}
		queued(0)
		door.Close()
		h.Kill()
	})
}

func TestOutboundConnections(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network, told := fakeNetwork{make(chan net.Conn, 1)}, &recordingMachine{}
		h, err := host.New(host.Config{Net: network, Log: host.LogConfig{Logger: slog.New(slog.DiscardHandler)}})
		if err != nil {
			t.Fatal(err)
		}
		defer h.Kill()
		links := link.New(h, told, lineParser)
		inside := func(fn func()) {
			h.Enter()
			fn()
			h.Leave()
			synctest.Wait()
		}
		hears := func(want ...string) {
			t.Helper()
			synctest.Wait()
			h.Inspect(func() {
				if !slices.Equal(*told, want) {
					t.Errorf("it was told %q, want %q", *told, want)
				}
				*told = nil
			})
		}
		inside(func() { links.Dial(2, "nowhere") })
		inside(func() { links.Dial(1, "there") })
		hears("2 down: nobody is there", "1 up")
		peer := <-network.calls
		inside(func() { links.Send(1, []byte("hel")); links.Send(1, []byte("lo\n")); links.Send(2, []byte("lost\n")) })
		r := bufio.NewReader(peer)
		if got, err := r.ReadString('\n'); got != "hello\n" || err != nil {
			t.Errorf("%q, %v arrived; want %q", got, err, "hello\n")
		}
		_, _ = io.WriteString(peer, "one\ntwo\nth")
		hears("1 one", "1 two")
		_, _ = io.WriteString(peer, "ree\n\n")
		hears("1 three", "1 down: reading a message: empty line")

		inside(func() { links.Dial(3, "there") })
		hears("3 up")
		peer = <-network.calls
		h.Pause()
		_, _ = io.WriteString(peer, "hear me\n")
		time.Sleep(time.Hour)
		hears()
		h.Resume()
		hears("3 hear me")
		inside(func() { links.Close(3) })
		if _, err := peer.Read(make([]byte, 1)); err != io.EOF {
			t.Errorf("a closed connection gives %v, want %v", err, io.EOF)
		}
		hears()
	})
}
