package lives

import (
	"bufio"
	"errors"
	"fmt"
	"net"
	"time"

	"redislab/node/redis/version"
	"redislab/node/resp"
)

// serverHost is where servers run: as processes, or in this one on simulated time.
type serverHost interface {
	// start runs a server until it is killed. It returns an error if the server refuses to start.
	start(s *server) error
	// kill ends a server as kill -9 does.
	kill(s *server)
	dial(s *server) (net.Conn, error)
	// hasEnded returns the last output of a server that has ended by itself; ok is false while the server runs.
	hasEnded(s *server) (why string, ok bool)
	// hasRealServer reports whether there is a real server of a version.
	hasRealServer(v version.Version) bool
	// letTimePass lets pauseDuration pass on simulated time. Elsewhere it does nothing.
	letTimePass()
}

// server is a node of ours or a redis-server. It stays the same when it is started again.
type server struct {
	name        string
	isRealRedis bool
	version     version.Version
	dir         string
	addr        string
	directives  map[string]string // directives
	conn        *conn

	digestsIdleConsumers bool // consumers without pending entries are part of its digest

	hostHandle any // the world's
}

// pauseDuration lets several timers fire, pings go out and keys expire.
const pauseDuration = 5 * time.Second

// waitTimeout limits every wait. Only failures reach it.
const waitTimeout = 40 * time.Second

// pollUntilOK calls check until it returns nil, and returns its last error when that takes too long.
func pollUntilOK(check func() error) error {
	for deadline := time.Now().Add(waitTimeout); ; time.Sleep(2 * time.Millisecond) {
		err := check()
		if err == nil || errors.Is(err, errServerEnded) || time.Now().After(deadline) {
			return err
		}
	}
}

// errServerEnded is the error for a server that has ended but should run.
var errServerEnded = errors.New("ended by itself")

// conn is a connection of a client.
type conn struct {
	net.Conn
	r *bufio.Reader
}

// connect opens a server's connection when it has loaded its data.
func connect(w serverHost, s *server) error {
	s.disconnect()
	return pollUntilOK(func() error {
		if why, ended := w.hasEnded(s); ended {
			return fmt.Errorf("%s %w: %s", s.name, errServerEnded, why)
		}
		c, err := w.dial(s)
		if err != nil {
			return err
		}
		s.conn = &conn{c, bufio.NewReader(c)}
		reply, err := s.conn.do("PING")
		if err == nil {
			err = reply.Err()
		}
		if err != nil {
			s.disconnect()
		}
		return err
	})
}

func (s *server) disconnect() {
	if s.conn != nil {
		_ = s.conn.Close()
		s.conn = nil
	}
}

// do sends one command and returns its reply.
func (c *conn) do(words ...string) (resp.Value, error) {
	if err := c.send([][]string{words}); err != nil {
		return resp.Value{}, err
	}
	return resp.ReadValue(c.r)
}

func (c *conn) send(commands [][]string) error {
	var buf []byte
	for _, words := range commands {
		buf = resp.AppendCommand(buf, words...)
	}
	if err := c.SetDeadline(time.Now().Add(waitTimeout)); err != nil {
		return err
	}
	_, err := c.Write(buf)
	return err
}

// receive reads the given number of replies.
func (c *conn) receive(count int) ([]resp.Value, error) {
	var replies []resp.Value
	for range count {
		v, err := resp.ReadValue(c.r)
		if err != nil {
			return replies, err
		}
		replies = append(replies, v)
	}
	return replies, nil
}
