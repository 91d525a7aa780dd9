// Package forward has what the lab's proxies share: [Accept] takes connections, and [Join] passes their bytes on.
package forward

import (
	"context"
	"errors"
	"io"
	"net"
	"sync"
	"time"

	"redislab/lab/base/clock"
)

// acceptBackoff is the pause after a failed accept, as when too many files are open.
const acceptBackoff = 50 * time.Millisecond

// Accept calls serve for each connection in turn, so serve must not block. It returns when l is closed, or fails after ctx has ended.
func Accept(ctx context.Context, c clock.Clock, l net.Listener, serve func(net.Conn)) {
	for {
		conn, err := l.Accept()
		if err == nil {
			serve(conn)
		} else if errors.Is(err, net.ErrClosed) || c.Sleep(ctx, acceptBackoff) != nil {
			return
		}
	}
}

// Join passes bytes in both directions until the server's side has ended. It closes client; the caller closes server.
func Join(client, server net.Conn) {
	var requests sync.WaitGroup
	requests.Go(func() {
		_, err := io.Copy(server, client)
		if half, ok := server.(interface{ CloseWrite() error }); ok && err == nil {
			_ = half.CloseWrite() // fails when the server is gone, which the other direction notices
			return
		}
		_ = server.Close() // the client is gone, and the server must learn of it
	})
	_, _ = io.Copy(client, server) // ends when either is gone
	_ = client.Close()
	requests.Wait()
}
