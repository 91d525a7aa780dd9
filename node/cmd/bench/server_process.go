package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"redislab/node/testkit/freeport"
)

// serverKind distinguishes our node from real servers.
type serverKind int

const (
	ours serverKind = iota
	redis
	controlRedis // the second one, for the A/A ratio
)

func (k serverKind) String() string {
	return [...]string{"the node", "redis-server", "the second redis-server"}[k]
}

// server is a running server process.
type server struct {
	kind   serverKind
	port   int
	dir    string
	cmd    *exec.Cmd
	stderr bytes.Buffer // standard error output; valid after done
	done   chan struct{}
}

func (s *server) addr() string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(s.port)) }

// start starts a server in a new directory, and returns when it answers.
func (b *bench) start(ctx context.Context, k serverKind, directives ...string) (*server, error) {
	dir, err := os.MkdirTemp(b.dir, "server-")
	if err != nil {
		return nil, fmt.Errorf("making a server's folder: %w", err)
	}
	return b.startIn(ctx, k, dir, directives...)
}

func (b *bench) startIn(ctx context.Context, k serverKind, dir string, directives ...string) (*server, error) {
	port, err := freeport.Take()
	if err != nil {
		return nil, err
	}
	return b.launch(ctx, k, dir, port, serverArgs(dir, port, directives...)...)
}

func serverArgs(dir string, port int, directives ...string) []string {
	return append([]string{
		"--port", strconv.Itoa(port), "--bind", "127.0.0.1", "--dir", dir, "--save", "", "--logfile",
		filepath.Join(dir, "log"), "--repl-diskless-sync-delay", "0",
	}, directives...)
}

// launch starts the program of a kind, and returns when it answers.
func (b *bench) launch(ctx context.Context, k serverKind, dir string, port int, args ...string) (*server, error) {
	return b.run(ctx, k, dir, port, exec.Command(b.binaryFor(k), args...))
}

func (b *bench) binaryFor(k serverKind) string {
	if k == ours {
		return b.nodeBin
	}
	return b.redisBin
}

func (b *bench) run(ctx context.Context, k serverKind, dir string, port int, cmd *exec.Cmd) (*server, error) {
	s := &server{kind: k, port: port, dir: dir, cmd: cmd, done: make(chan struct{})}
	s.cmd.Stderr = &s.stderr
	if err := s.cmd.Start(); err != nil {
		return nil, fmt.Errorf("starting %s: %w", k, err)
	}
	b.servers = append(b.servers, s)
	go func() {
		_ = s.cmd.Wait() // a server is killed in the end: its status says nothing
		close(s.done)
	}()
	return s, s.awaitPong(ctx)
}

// startPollInterval is short compared with the start of a server, and long enough to leave the processor to it. A server that is loading its data
// is asked less often. Otherwise the time that it spends on answers would be measured too.
const (
	startPollInterval   = 200 * time.Microsecond
	loadingPollInterval = 5 * time.Millisecond
)

// awaitPong returns when the server has loaded its data and answered PING.
func (s *server) awaitPong(ctx context.Context) error {
	var d net.Dialer
	for {
		pause := startPollInterval
		c, err := d.DialContext(ctx, "tcp", s.addr())
		if err == nil {
			link := newServerConn(c)
			_, err = link.do("PING")
			link.close()
			if err == nil || strings.Contains(err.Error(), "NOAUTH") {
				return nil
			}
			if strings.Contains(err.Error(), "LOADING") {
				pause = loadingPollInterval
			}
		}
		select {
		case <-s.done:
			text, _ := os.ReadFile(filepath.Join(s.dir, "log"))
			return fmt.Errorf("%s ended at once:\n%s%s", s.kind, s.stderr.Bytes(), text)
		case <-ctx.Done():
			return fmt.Errorf("%s does not answer: %w", s.kind, errors.Join(ctx.Err(), err))
		case <-time.After(pause):
		}
	}
}

// kill kills the process, and returns when it has ended.
func (s *server) kill() {
	_ = s.cmd.Process.Kill() // it may have ended already
	<-s.done
}

// startWithControls starts one node between two redis-servers, in the order of an even round.
func (b *bench) startWithControls(ctx context.Context, directives ...string) ([]*server, error) {
	var all []*server
	for _, k := range []serverKind{redis, ours, controlRedis} {
		s, err := b.start(ctx, k, directives...)
		if err != nil {
			return nil, err
		}
		all = append(all, s)
	}
	return all, nil
}

func killAll(servers []*server) {
	for _, s := range servers {
		s.kill()
	}
}
