package program

import (
	"bufio"
	"context"
	"net"
	"sync"

	"redislab/node/resp"
)

// Serve imitates a Redis server: it answers each command with the bytes that reply returns. It returns when ctx has ended, or when ln
// and all connections are closed.
func Serve(ctx context.Context, ln net.Listener, reply func(args []string) []byte) {
	stop := context.AfterFunc(ctx, func() { _ = ln.Close() })
	defer stop()
	var open sync.WaitGroup
	defer open.Wait()
	for {
		c, err := ln.Accept()
		if err != nil {
			return
		}
		open.Go(func() { serveConnection(ctx, c, reply) })
	}
}

// serveConnection answers the commands of a connection until it ends.
func serveConnection(ctx context.Context, c net.Conn, reply func(args []string) []byte) {
	stop := context.AfterFunc(ctx, func() { _ = c.Close() })
	defer stop()
	defer c.Close()
	in := bufio.NewReader(c)
	for {
		command, err := resp.ReadValue(in)
		if err != nil || len(command.Items) == 0 {
			return
		}
		if _, err := c.Write(reply(command.Strings())); err != nil {
			return
		}
	}
}
