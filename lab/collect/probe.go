package collect

import (
	"errors"
	"io"
	"regexp"

	"redislab/lab/say"
	"redislab/node/resp"
)

// ErrNotRedis is the error of a Poller whose probe got an answer in another protocol. See Options.ProbesFirst.
var ErrNotRedis = say.Errorf("its answer is not that of Redis", "它的回应不是 Redis 的协议")

// probeErrorPattern matches the errors for PING of a server that may still accept a login and INFO.
var probeErrorPattern = regexp.MustCompile(
	`^(NOAUTH|NOPERM|MISCONF|LOADING|MASTERDOWN|BUSY|ERR unknown command .(?i:ping))\b`)

// probe fails the connection unless the other side answers as Redis does. The rules expect a PING before a login, since
// replicas send one too. Inline, it is too short for a cluster bus to log it as a bad message.
func (c *conn) probe() (isRedis bool) {
	_, c.err = io.WriteString(c.socket, "PING\r\n")
	reply := c.read()
	switch {
	case errors.Is(c.err, resp.ErrProtocol):
		c.err = ErrNotRedis
	case c.err != nil, reply.Text == "PONG", probeErrorPattern.MatchString(reply.Text):
	case refusalPattern.MatchString(reply.Text):
		c.err = c.explainRefusal(reply)
		return true
	default:
		c.err = ErrNotRedis
	}
	return c.err == nil
}

// HasMetRedis reports whether a probe has got a reply of Redis, even if that was an error.
func (p *Poller) HasMetRedis() bool { return p.hasMetRedis.Load() }
