package relay

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"sync"
)

// Way leads into the network of a relay. The relay ends when the Way is closed, or when this process ends, however that happens.
type Way struct {
	addr          string
	keepAliveConn net.Conn
}

// tryConnect makes one attempt to reach a relay.
func tryConnect(ctx context.Context, addr string) (*Way, error) {
	w := &Way{addr: addr}
	c, answer, err := w.dialAndRequest(ctx, requestHold)
	if err != nil {
		return nil, err
	}
	if answer != answerOK {
		c.Close()
		return nil, fmt.Errorf("%s is not a relay", addr)
	}
	w.keepAliveConn = c
	return w, nil
}

// Close releases the relay. That ends the relay and all connections that it carries.
func (w *Way) Close() error { return w.keepAliveConn.Close() }

// dialAndRequest opens a connection for one request. It returns the connection and the relay's answer.
func (w *Way) dialAndRequest(ctx context.Context, words ...string) (*net.TCPConn, string, error) {
	var d net.Dialer
	conn, err := d.DialContext(ctx, "tcp", w.addr)
	if err != nil {
		return nil, "", err
	}
	stop := context.AfterFunc(ctx, func() { conn.Close() })
	answer, err := sendRequest(conn, words)
	if !stop() { // err only says that the connection was closed
		err = context.Cause(ctx)
		if errors.Is(err, context.DeadlineExceeded) {
			err = &net.OpError{Op: "dial", Net: "tcp", Addr: conn.RemoteAddr(), Err: timeoutError{}}
		}
	}
	if err != nil {
		conn.Close()
		return nil, "", err
	}
	return conn.(*net.TCPConn), answer, nil
}

// timeoutError is context.DeadlineExceeded in plain words.
type timeoutError struct{}

func (timeoutError) Error() string { return "timed out waiting for the relay" }
func (timeoutError) Timeout() bool { return true }
func (timeoutError) Unwrap() error { return context.DeadlineExceeded }

func sendRequest(conn net.Conn, words []string) (string, error) {
	if _, err := fmt.Fprintln(conn, strings.Join(words, " ")); err != nil {
		return "", err
	}
	answer, err := readLine(conn)
	if problem, found := strings.CutPrefix(answer, answerError); found {
		return "", errors.New(problem)
	}
	return answer, err
}

// Ping makes one round trip to the relay.
func (w *Way) Ping(ctx context.Context) error {
	conn, _, err := w.dialAndRequest(ctx, requestPing)
	if err != nil {
		return err
	}
	return conn.Close()
}

// Dial connects to an address in the relay's network. The connection comes from source, another address there.
func (w *Way) Dial(ctx context.Context, source netip.Addr, addr string) (*net.TCPConn, error) {
	conn, _, err := w.dialAndRequest(ctx, requestDial, addr, source.String())
	return conn, err
}

// Listen opens a port in the relay's network. Its Accept returns connections of type [Visitor].
func (w *Way) Listen(addr string) (net.Listener, error) {
	ctx, stop := context.WithCancel(context.Background())
	open, _, err := w.dialAndRequest(ctx, requestListen, addr)
	if err != nil {
		stop()
		return nil, fmt.Errorf("listening on %s: %w", addr, err)
	}
	at, err := netip.ParseAddrPort(addr)
	return &listener{way: w, addr: net.TCPAddrFromAddrPort(at), keepAliveConn: open, ctx: ctx, stop: stop}, err
}

type listener struct {
	way           *Way
	addr          net.Addr
	keepAliveConn net.Conn
	ctx           context.Context
	stop          context.CancelFunc
	once          sync.Once
}

func (l *listener) Addr() net.Addr { return l.addr }

func (l *listener) Accept() (net.Conn, error) {
	conn, from, err := l.way.dialAndRequest(l.ctx, requestAccept, l.addr.String())
	if l.ctx.Err() != nil {
		return nil, net.ErrClosed
	}
	if err != nil {
		return nil, fmt.Errorf("accepting on %s: %w", l.addr, err)
	}
	remote, err := netip.ParseAddrPort(from)
	if err != nil {
		conn.Close()
		return nil, fmt.Errorf("accepting on %s: %w", l.addr, err)
	}
	return Visitor{TCPConn: conn, From: net.TCPAddrFromAddrPort(remote)}, nil
}

func (l *listener) Close() error {
	err := net.ErrClosed
	l.once.Do(func() {
		l.stop()
		err = l.keepAliveConn.Close()
	})
	return err
}

// Visitor is a connection that a client in the relay's network has made to a port of [Way.Listen].
type Visitor struct {
	*net.TCPConn          // to the relay
	From         net.Addr // the client's address in the relay's network
}

// RemoteAddr returns the client's address in the relay's network.
func (v Visitor) RemoteAddr() net.Addr { return v.From }

// Socket returns the connection to the relay.
func (v Visitor) Socket() *net.TCPConn { return v.TCPConn }
