package slotproxy

import (
	"bufio"
	"bytes"
	"context"
	"io"
	"net"
	"slices"
	"strings"

	"redislab/lab/say"
	"redislab/node/client/dialog"
	"redislab/node/resp"
)

// statefulCommands change a connection, but a client's next command may go to another node.
const statefulCommands = "asking auth client hello monitor multi psubscribe psync punsubscribe quit readonly " +
	"replconf reset ssubscribe subscribe sunsubscribe sync unsubscribe watch"

const maxRedirects = 5

// session serves one client. Its connections close when the context of its calls ends.
type session struct {
	proxy *Proxy
	conns map[string]net.Conn // by the node's address
}

func (s session) reply(ctx context.Context, words []string) []byte {
	raw, err := s.route(ctx, words)
	if err != nil {
		w := resp.Writer{Proto: 2}
		w.Error("ERR proxy: " + err.Error())
		return w.Buf
	}
	return raw
}

// route returns a node's reply unchanged. It takes the first argument for the key, and a redirect corrects that.
func (s session) route(ctx context.Context, words []string) ([]byte, error) {
	if slices.Contains(strings.Fields(statefulCommands), strings.ToLower(words[0])) {
		return nil, say.Errorf("unsupported command", "不支持的命令")
	}
	master, err := s.proxy.cluster.MasterForKey(ctx, words[min(1, len(words)-1)])
	if err != nil {
		return nil, err
	}
	addr := master.Options().Addr
	for range maxRedirects {
		raw, err := s.send(ctx, addr, words...)
		if err != nil {
			s.proxy.cluster.ReloadState(ctx)
			return nil, err
		}
		reply, _, _ := resp.Parse(raw) // send has parsed it before
		redirect, isRedirect := dialog.ReadRedirect(reply, addr)
		if !isRedirect {
			s.proxy.record(words[0], addr, raw)
			return raw, nil
		}
		addr = redirect.To
		if !redirect.Ask {
			s.proxy.cluster.ReloadState(ctx)
			continue
		}
		if _, err := s.send(ctx, addr, "ASKING"); err != nil {
			return nil, err
		}
	}
	return nil, say.Errorf("too many redirects", "重定向次数过多")
}

func (s session) send(ctx context.Context, addr string, words ...string) ([]byte, error) {
	c, err := s.connect(ctx, addr)
	if err != nil {
		return nil, err
	}
	w := resp.Writer{Proto: 2}
	w.Array(len(words))
	for _, word := range words {
		w.BulkString(word)
	}
	var raw bytes.Buffer
	if _, err = c.Write(w.Buf); err == nil { // a node sends nothing but this reply
		_, err = resp.ReadValue(bufio.NewReader(io.TeeReader(c, &raw)))
	}
	if err != nil {
		_ = c.Close() // it is broken already
		delete(s.conns, addr)
	}
	return raw.Bytes(), err
}

func (s session) connect(ctx context.Context, addr string) (net.Conn, error) {
	if c, ok := s.conns[addr]; ok {
		return c, nil
	}
	if s.proxy.nodeAt(addr) == "" { // a script can make up a redirect
		return nil, say.Errorf("not a node of this lab", "不是这个实验环境的节点")
	}
	c, err := s.proxy.cluster.Options().Dialer(ctx, "tcp", addr)
	if err != nil {
		return nil, err
	}
	context.AfterFunc(ctx, func() { _ = c.Close() })
	s.conns[addr] = c
	return c, nil
}
