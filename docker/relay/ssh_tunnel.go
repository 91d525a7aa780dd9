package relay

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"time"

	"golang.org/x/crypto/ssh"
)

// Tunnel carries many connections to a relay over one stream, such as the standard input and output of its container. The engine's API
// offers that stream wherever the engine is, and also where no port of a container can be reached.
//
// The protocol is SSH, only for its channels. Neither side checks who the other one is: nobody else has the stream.
type Tunnel struct {
	conn          ssh.Conn
	localListener net.Listener // on this machine: what connects here comes out at the relay
	goroutines    sync.WaitGroup
}

// sshChannelType is the name of the tunnel's SSH channels.
const sshChannelType = "relay"

// ServeTunnel is the relay's end of a tunnel. It leads every connection to addr, and returns when the stream has ended.
func ServeTunnel(s io.ReadWriteCloser, addr string) error {
	_, key, err := ed25519.GenerateKey(nil)
	if err != nil {
		return err
	}
	signer, err := ssh.NewSignerFromKey(key)
	if err != nil {
		return err
	}
	config := &ssh.ServerConfig{NoClientAuth: true}
	config.AddHostKey(signer)
	_, channels, requests, err := ssh.NewServerConn(streamConn{ReadWriteCloser: s}, config)
	if err != nil {
		return fmt.Errorf("tunnel: %w", err)
	}
	var work sync.WaitGroup
	defer work.Wait()
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	work.Go(func() { ssh.DiscardRequests(requests) })
	for asked := range channels {
		work.Go(func() {
			c, requests, err := asked.Accept()
			if err != nil {
				return
			}
			defer c.Close()
			work.Go(func() { ssh.DiscardRequests(requests) })
			if relay, err := dialTCP(ctx, addr); err == nil {
				joinConns(ctx, c, relay)
			}
		})
	}
	return nil
}

// OpenTunnel returns when [ServeTunnel] answers at the other end of the stream. The stream belongs to the tunnel, also after an error.
func OpenTunnel(ctx context.Context, s io.ReadWriteCloser) (*Tunnel, error) {
	defer context.AfterFunc(ctx, func() { s.Close() })()
	conn, _, _, err := ssh.NewClientConn(streamConn{ReadWriteCloser: s}, "", &ssh.ClientConfig{HostKeyCallback: ssh.InsecureIgnoreHostKey()})
	if err != nil {
		return nil, fmt.Errorf("tunnel: %w", errors.Join(err, ctx.Err()))
	}
	localListener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		conn.Close()
		return nil, fmt.Errorf("tunnel: %w", err)
	}
	t := &Tunnel{conn: conn, localListener: localListener}
	t.goroutines.Go(func() { _ = acceptAndForward(localListener, t.openChannel) }) // ends with Close
	return t, nil
}

func (t *Tunnel) openChannel(context.Context) (halfCloser, error) {
	c, requests, err := t.conn.OpenChannel(sshChannelType, nil)
	if err != nil {
		return nil, err
	}
	t.goroutines.Go(func() { ssh.DiscardRequests(requests) })
	return c, nil
}

// directDialTimeout is how long a relay that is known to listen may take to answer at its published port.
const directDialTimeout = 5 * time.Second

// Connect reaches the relay, and keeps it running until the Way is closed. If shortcut is not empty, it is an address
// that may lead to the relay without the tunnel, which is faster. Connect tries it once.
func (t *Tunnel) Connect(ctx context.Context, shortcut string) (*Way, error) {
	if shortcut != "" {
		soon, cancel := context.WithTimeout(ctx, directDialTimeout)
		defer cancel()
		if w, err := tryConnect(soon, shortcut); err == nil {
			return w, nil
		}
	}
	return tryConnect(ctx, t.localListener.Addr().String())
}

// Close ends the tunnel and all connections in it.
func (t *Tunnel) Close() error {
	_ = t.conn.Close() // the other side may have closed it first
	err := t.localListener.Close()
	t.goroutines.Wait()
	return err
}

// streamConn makes a net.Conn of a stream, as package ssh needs it. That package sets no deadlines.
type streamConn struct{ io.ReadWriteCloser }

func (streamConn) LocalAddr() net.Addr              { return &net.UnixAddr{} }
func (streamConn) RemoteAddr() net.Addr             { return &net.UnixAddr{} }
func (streamConn) SetDeadline(time.Time) error      { return errors.ErrUnsupported }
func (streamConn) SetReadDeadline(time.Time) error  { return errors.ErrUnsupported }
func (streamConn) SetWriteDeadline(time.Time) error { return errors.ErrUnsupported }
