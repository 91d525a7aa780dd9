package sentinel

import (
	"context"
	"strings"

	"redislab/exercises/internal/program"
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
		program.Serve(ctx, ln, func(args []string) []byte {
			if strings.EqualFold(strings.Join(args, " "), "SCRIPT KILL") {
				sentScriptKillVal.Set(r, id)
			}
			return fakeReply(args, reply)
		})
	})
	return ln.Addr().String(), nil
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
