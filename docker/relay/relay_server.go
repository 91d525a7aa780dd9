package relay

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"strings"
	"sync"
	"time"
)

// The first line of a connection is a request: one of these words with its arguments.
const (
	requestHold   = "hold"   // the relay runs for as long as this connection is open
	requestListen = "listen" // ADDR: the port is open for as long as this connection is
	requestAccept = "accept" // ADDR: answers with the address of the next client that connects there; the client's bytes follow
	requestDial   = "dial"   // ADDR SOURCE: connects from SOURCE to ADDR; the bytes from there follow the answer
	requestPing   = "ping"   // answers at once
	answerOK      = "ok"
	answerError   = "error " // begins the answer to a request that has failed
)

// idleTimeout is how long a relay runs while nobody holds it.
const idleTimeout = time.Minute

// server is the side of a relay that runs in the other network.
type server struct {
	ctx        context.Context
	cancel     context.CancelCauseFunc
	goroutines sync.WaitGroup

	mu        sync.Mutex
	listeners map[string]net.Listener
}

// errReleased is the cause when a relay ends as it should.
var errReleased = errors.New("nobody holds the relay any more")

// Serve answers requests on l. It returns when the client that holds the relay is gone, for whatever reason, or after a minute in which
// nobody has held the relay.
func Serve(l net.Listener) error {
	ctx, end := context.WithCancelCause(context.Background())
	s := &server{ctx: ctx, cancel: end, listeners: map[string]net.Listener{}}
	idleTimer := time.AfterFunc(idleTimeout, func() { end(errReleased) })
	defer context.AfterFunc(ctx, func() { l.Close() })()
	for {
		c, err := l.Accept()
		if err != nil {
			end(err)
			break
		}
		s.goroutines.Go(func() {
			defer c.Close()
			defer context.AfterFunc(ctx, func() { c.Close() })()
			if err := s.handleRequest(c.(*net.TCPConn), idleTimer); err != nil {
				_, _ = io.WriteString(c, answerError+err.Error()+"\n") // the client may be gone
			}
		})
	}
	s.goroutines.Wait()
	if err := context.Cause(ctx); !errors.Is(err, errReleased) {
		return fmt.Errorf("relay: %w", err)
	}
	return nil
}

func (s *server) handleRequest(c *net.TCPConn, idleTimer *time.Timer) error {
	line, err := readLine(c)
	if err != nil {
		return err
	}
	words := strings.Fields(line)
	switch {
	case len(words) == 1 && words[0] == requestHold:
		if !idleTimer.Stop() { // another client that comes and goes must not end the relay
			return errors.New("the relay is held already")
		}
		defer s.cancel(errReleased)
		return replyOKAndAwaitClose(c)
	case len(words) == 1 && words[0] == requestPing:
		return replyOKAndAwaitClose(c)
	case len(words) == 2 && words[0] == requestListen:
		return s.listen(c, words[1])
	case len(words) == 2 && words[0] == requestAccept:
		return s.accept(c, words[1])
	case len(words) == 3 && words[0] == requestDial:
		return s.dial(c, words[1], words[2])
	}
	return fmt.Errorf("%q is not a request", line)
}

// replyOKAndAwaitClose answers that the request has succeeded, and returns when the other side is gone.
func replyOKAndAwaitClose(c net.Conn) error {
	if _, err := io.WriteString(c, answerOK+"\n"); err != nil {
		return nil
	}
	_, _ = io.Copy(io.Discard, c) // whatever ends it
	return nil
}

func (s *server) listen(c net.Conn, addr string) error {
	// One address of this side, which the system checks: the loopback network, or the container's own address.
	if ap, err := netip.ParseAddrPort(addr); err != nil {
		return err
	} else if ap.Addr().IsUnspecified() {
		return fmt.Errorf("%s is not a loopback address or another address of the relay", addr)
	}
	l, err := net.Listen("tcp", addr)
	if err != nil {
		return err
	}
	s.mu.Lock()
	s.listeners[addr] = l
	s.mu.Unlock()
	defer func() {
		s.mu.Lock()
		if s.listeners[addr] == l {
			delete(s.listeners, addr)
		}
		s.mu.Unlock()
		l.Close()
	}()
	return replyOKAndAwaitClose(c)
}

func (s *server) accept(c *net.TCPConn, addr string) error {
	s.mu.Lock()
	l := s.listeners[addr]
	s.mu.Unlock()
	if l == nil {
		return fmt.Errorf("nobody listens on %s", addr)
	}
	incoming, err := l.Accept()
	if err != nil {
		return err
	}
	defer incoming.Close()
	if _, err := fmt.Fprintln(c, incoming.RemoteAddr()); err != nil {
		return nil
	}
	joinConns(s.ctx, c, incoming.(*net.TCPConn))
	return nil
}

func (s *server) dial(c *net.TCPConn, addr, source string) error {
	if err := requireLoopback(addr); err != nil {
		return err
	}
	from, err := netip.ParseAddr(source)
	if err != nil {
		return err
	}
	d := net.Dialer{LocalAddr: &net.TCPAddr{IP: from.AsSlice()}}
	host, err := d.DialContext(s.ctx, "tcp", addr)
	if err != nil {
		return err
	}
	defer host.Close()
	if _, err := io.WriteString(c, answerOK+"\n"); err != nil {
		return nil
	}
	joinConns(s.ctx, c, host.(*net.TCPConn))
	return nil
}

// requireLoopback returns an error unless an address is on this machine: a relay must not lead anywhere else.
func requireLoopback(addr string) error {
	ap, err := netip.ParseAddrPort(addr)
	if err == nil && !ap.Addr().IsLoopback() {
		err = fmt.Errorf("%s is not a loopback address", addr)
	}
	return err
}

// maxLineLen limits the length of a request or an answer, in bytes.
const maxLineLen = 500

// readLine reads byte by byte, since it must not read what follows the line.
func readLine(r io.Reader) (string, error) {
	var line []byte
	for b := make([]byte, 1); len(line) < maxLineLen; {
		if _, err := io.ReadFull(r, b); err != nil {
			return "", err
		}
		if b[0] == '\n' {
			return string(line), nil
		}
		line = append(line, b[0])
	}
	return "", errors.New("the line is too long")
}
