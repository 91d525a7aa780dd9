package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"time"

	"redislab/node/resp"
)

// serverConn is a connection to a server. The client has only a few lines, so that nothing but the server is measured.
type serverConn struct {
	conn net.Conn
	r    *bufio.Reader
	out  []byte
}

func newServerConn(c net.Conn) *serverConn {
	return &serverConn{conn: c, r: bufio.NewReaderSize(c, 64<<10)}
}

func dial(ctx context.Context, s *server) (*serverConn, error) {
	var d net.Dialer
	c, err := d.DialContext(ctx, "tcp", s.addr())
	if err != nil {
		return nil, fmt.Errorf("connecting to %s: %w", s.kind, err)
	}
	return newServerConn(c), nil
}

// dialAll connects to each of the servers, or to none.
func dialAll(ctx context.Context, servers []*server) (links []*serverConn, err error) {
	for _, s := range servers {
		l, err := dial(ctx, s)
		if err != nil {
			closeAll(links)
			return nil, err
		}
		links = append(links, l)
	}
	return links, nil
}

func closeAll(links []*serverConn) {
	for _, l := range links {
		l.close()
	}
}

func (l *serverConn) close() { _ = l.conn.Close() }

// replyTimeout is the longest wait for a single reply.
const replyTimeout = 2 * time.Minute

func (l *serverConn) send(words ...string) error {
	l.out = resp.AppendCommand(l.out[:0], words...)
	if err := l.conn.SetDeadline(time.Now().Add(replyTimeout)); err != nil {
		return err
	}
	_, err := l.conn.Write(l.out)
	return err
}

// do sends a command and returns its reply, which must not be an array.
func (l *serverConn) do(words ...string) (string, error) {
	v, err := l.roundTrip(words...)
	return v.Raw(), err
}

// doOnce sends a command on a connection of its own.
func (s *server) doOnce(ctx context.Context, words ...string) (string, error) {
	l, err := dial(ctx, s)
	if err != nil {
		return "", err
	}
	defer l.close()
	return l.do(words...)
}

// doArray sends a command whose reply is an array.
func (l *serverConn) doArray(words ...string) ([]string, error) {
	v, err := l.roundTrip(words...)
	if err == nil && v.Kind != resp.Array {
		err = fmt.Errorf("%s: unexpected reply %v", words[0], v)
	}
	return v.Strings(), err
}

// roundTrip sends a command. It returns an error reply as an error.
func (l *serverConn) roundTrip(words ...string) (resp.Value, error) {
	err := l.send(words...)
	v := resp.Value{}
	if err == nil {
		v, err = l.reply()
	}
	if err != nil {
		err = fmt.Errorf("%s: %w", words[0], err)
	}
	return v, err
}

func (l *serverConn) reply() (resp.Value, error) {
	v, err := resp.ReadValue(l.r)
	if err == nil {
		err = v.Err()
	}
	return v, err
}

// pipeline sends count commands without waiting for the replies. It returns an error if one of the replies is an error.
func (l *serverConn) pipeline(count int, command func(i int) []string) error {
	if err := l.conn.SetDeadline(time.Now().Add(replyTimeout)); err != nil {
		return err
	}
	failed := make(chan error, 1)
	go func() {
		w := bufio.NewWriterSize(l.conn, 64<<10)
		var out []byte
		var err error
		for i := 0; i < count && err == nil; i++ {
			out = resp.AppendCommand(out[:0], command(i)...)
			_, err = w.Write(out)
		}
		failed <- errors.Join(err, w.Flush())
	}()
	for range count {
		if _, err := l.reply(); err != nil {
			l.close() // ends the writer
			return errors.Join(err, <-failed)
		}
	}
	return <-failed
}

// info returns a field of INFO.
func (l *serverConn) info(section, field string) (string, error) {
	text, err := l.do("INFO", section)
	if err != nil {
		return "", err
	}
	for line := range strings.Lines(text) {
		if name, value, ok := strings.Cut(strings.TrimSpace(line), ":"); ok && name == field {
			return value, nil
		}
	}
	return "", fmt.Errorf("INFO %s has no %s", section, field)
}

// awaitInfo asks for a field of INFO until it has a value.
func (l *serverConn) awaitInfo(ctx context.Context, section, field, want string) error {
	for {
		got, err := l.info(section, field)
		if err != nil || got == want {
			return err
		}
		if err := sleepUnlessCanceled(ctx, 2*time.Millisecond); err != nil {
			return fmt.Errorf("waiting for %s to become %q, it is %q: %w", field, want, got, err)
		}
	}
}
