package forward_test

import (
	"bufio"
	"errors"
	"io"
	"net"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"redislab/lab/base/clock"
	"redislab/lab/internal/sockets/forward"
	"redislab/lab/internal/tests/testkit"
)

// listener returns its errors in turn. nil stands for a connection.
type listener struct {
	net.Listener
	results []error
}

func (l *listener) Accept() (net.Conn, error) {
	err := l.results[0]
	l.results = l.results[1:]
	return nil, err
}

func TestAcceptPausesAfterAFailure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		var served []time.Duration
		l := &listener{results: []error{nil, syscall.EMFILE, nil, net.ErrClosed}}
		forward.Accept(t.Context(), clock.Wall{}, l, func(net.Conn) { served = append(served, time.Since(start)) })
		testkit.Match(t, "served after", served, "[0s 50ms]")
	})
}

// finishedClient has sent its request and closed its writing side.
type finishedClient struct {
	net.Conn
	request io.Reader
}

func (c finishedClient) Read(p []byte) (int, error) { return c.request.Read(p) }

type halfCloser struct{ net.Conn }

func (c halfCloser) CloseWrite() error {
	_, err := io.WriteString(c, " FIN\n")
	return err
}

func TestJoinDeliversRepliesAfterAHalfClose(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client, front := net.Pipe()
		back, node := net.Pipe()
		go forward.Join(finishedClient{front, strings.NewReader("PING")}, halfCloser{back})
		request, _ := bufio.NewReader(node).ReadString('\n')
		testkit.Equal(t, "request", request, "PING FIN\n")
		_, err := io.WriteString(node, "PONG")
		testkit.Must(t, errors.Join(err, node.Close()))
		reply, _ := io.ReadAll(client)
		testkit.Equal(t, "reply", string(reply), "PONG")
	})
}
