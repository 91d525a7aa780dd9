package relay

import (
	"context"
	"io"
	"net"
	"sync"
)

// halfCloser is a connection whose writing side can be closed separately.
type halfCloser interface {
	io.ReadWriteCloser
	CloseWrite() error
}

// joinConns passes bytes between two connections until both directions have ended, one is broken, or ctx ends. Then it closes both.
func joinConns(ctx context.Context, a, b halfCloser) {
	end := func() {
		a.Close()
		b.Close()
	}
	defer end()
	defer context.AfterFunc(ctx, end)()
	var back sync.WaitGroup
	back.Go(func() { copyOneDirection(a, b) })
	copyOneDirection(b, a)
	back.Wait()
}

// copyOneDirection copies until the source ends, and then tells the other end. If the other end is gone, it closes both, so that the source
// notices.
func copyOneDirection(to, from halfCloser) {
	if _, err := io.Copy(to, from); err != nil {
		to.Close()
		from.Close()
		return
	}
	_ = to.CloseWrite() // fails if the other end is gone, which the other direction notices
}

// Forward passes each connection that l accepts on to an address, until l is closed. If nobody listens there, it closes the connection.
func Forward(l net.Listener, addr string) error {
	return acceptAndForward(l, func(ctx context.Context) (halfCloser, error) { return dialTCP(ctx, addr) })
}

func dialTCP(ctx context.Context, addr string) (halfCloser, error) {
	c, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
	if err != nil {
		return nil, err
	}
	return c.(*net.TCPConn), nil
}

// acceptAndForward joins each connection that l accepts with one from open. It returns when l is closed and all of them have ended.
func acceptAndForward(l net.Listener, open func(context.Context) (halfCloser, error)) error {
	var work sync.WaitGroup
	defer work.Wait()
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	for {
		c, err := l.Accept()
		if err != nil {
			return err
		}
		work.Go(func() {
			defer c.Close()
			if other, err := open(ctx); err == nil {
				joinConns(ctx, c.(*net.TCPConn), other)
			}
		})
	}
}

// Listening is the line that the relay's program prints as soon as it accepts connections.
const Listening = "listening"
