package netfault

import (
	"bytes"
	"io"
	"sync/atomic"

	"redislab/node/resp"
)

// replyLoser is a proxy's connection to a node that ends between a chosen command and its reply.
type replyLoser struct {
	halfCloser
	loses    func(command string) bool
	commands resp.Reader
	unparsed []byte // the beginning of the next command, which the node has already
	isRaw    bool   // the client sends something else than commands
	isLosing atomic.Bool
}

// Write passes on all bytes up to the end of the chosen command, and drops the rest.
func (c *replyLoser) Write(p []byte) (int, error) {
	if c.isLosing.Load() {
		return len(p), nil
	}
	buf := p
	if len(c.unparsed) > 0 {
		buf = append(c.unparsed, p...)
	}
	end := 0
	for !c.isRaw {
		args, n, err := c.commands.Next(buf[end:])
		if c.isRaw = err != nil; n == 0 {
			break
		}
		if end += n; len(args) > 0 && c.loses(string(bytes.ToLower(args[0]))) {
			c.isLosing.Store(true)
			_, err := c.halfCloser.Write(buf[len(c.unparsed):end])
			return len(p), err
		}
	}
	switch {
	case c.isRaw:
		c.unparsed = nil
	case end == 0 && len(c.unparsed) > 0: // don't copy a large command again with each piece
		c.unparsed = buf
	default:
		c.unparsed = bytes.Clone(buf[end:])
	}
	return c.halfCloser.Write(p)
}

func (c *replyLoser) Read(p []byte) (int, error) {
	n, err := c.halfCloser.Read(p)
	if c.isLosing.Load() {
		return 0, io.EOF
	}
	return n, err
}
