package sentinel

import (
	"bufio"
	"context"
	"net"
	"strings"
	"sync"

	"redislab/exercises/kit"
	"redislab/node/resp"
)

// sentScriptKillVal is the last server that was sent SCRIPT KILL.
const sentScriptKillVal kit.Key[string] = "sent-script-kill"

// startFakeServer starts a server that imitates Redis and returns its address. It answers a sentinel's commands and always gives the same reply to
// PING: reply, as on the wire, or none if it is empty. It runs until the lesson is left.
func startFakeServer(r *kit.Run, id, reply string) (addr string, err error) {
	ln, err := r.Lab.Listen(id)
	if err != nil {
		return "", err
	}
	r.Background(func(ctx context.Context) {
		stop := context.AfterFunc(ctx, func() { _ = ln.Close() })
		defer stop()
		var open sync.WaitGroup
		defer open.Wait()
		for {
			c, err := ln.Accept()
			if err != nil {
				return
			}
			open.Go(func() {
				serveFakeConnection(ctx, c, func(args []string) []byte {
					if strings.EqualFold(strings.Join(args, " "), "SCRIPT KILL") {
						sentScriptKillVal.Set(r, id)
					}
					return fakeReply(args, reply)
				})
			})
		}
	})
	return ln.Addr().String(), nil
}

// serveFakeConnection answers the commands of a connection until it ends.
func serveFakeConnection(ctx context.Context, c net.Conn, answer func(args []string) []byte) {
	stop := context.AfterFunc(ctx, func() { _ = c.Close() })
	defer stop()
	defer c.Close()
	in := bufio.NewReader(c)
	for {
		command, err := resp.ReadValue(in)
		if err != nil || len(command.Items) == 0 {
			return
		}
		if _, err := c.Write(answer(command.Strings())); err != nil {
			return
		}
	}
}

// fakeReply returns what a sentinel needs in order to accept the server as a master, and the fixed reply
// to PING.
func fakeReply(args []string, ping string) []byte {
	w := resp.Writer{Proto: 2}
	switch strings.ToUpper(args[0]) {
	case "PING":
		w.RawString(ping)
	case "INFO":
		w.BulkString("run_id:" + strings.Repeat("f", 40) + "\r\nrole:master\r\n")
	case "SUBSCRIBE":
		w.Array(3)
		w.BulkString("subscribe")
		w.BulkString(args[1])
		w.Int(1)
	case "PUBLISH":
		w.Int(1)
	default:
		w.OK()
	}
	return w.Buf
}
