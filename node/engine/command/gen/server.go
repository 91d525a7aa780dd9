package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"sort"
	"strconv"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/node/redis/version"
	"redislab/node/testkit/freeport"
)

// server is a redis-server that was started for one run.
type server struct {
	version version.Version
	dir     string
	cmd     *exec.Cmd
	rdb     *redis.Client
	output  bytes.Buffer // complete when ended is closed
	ended   chan struct{}
}

func startServer(ctx context.Context, program string) (*server, error) {
	dir, err := os.MkdirTemp("", "command-gen")
	if err != nil {
		return nil, err
	}
	ports, err := freePorts(2)
	if err != nil {
		return nil, err
	}
	// The default for the cluster port is the port + 10000, which may be above the highest port.
	return launch(ctx, program, dir, ports[0], "--port", ports[0], "--cluster-port", ports[1], "--bind", "127.0.0.1", "--save", "",
		"--dir", dir, "--cluster-enabled", "yes", "--enable-debug-command", "yes", "--enable-module-command", "yes")
}

// launch starts redis-server with dir as its folder and waits until it answers on port.
func launch(ctx context.Context, program, dir, port string, args ...string) (*server, error) {
	addr := net.JoinHostPort("127.0.0.1", port)
	s := &server{dir: dir, rdb: redis.NewClient(&redis.Options{Addr: addr, Protocol: 3, DisableIdentity: true}), ended: make(chan struct{})}
	s.cmd = exec.CommandContext(ctx, program, args...)
	s.cmd.Stdout, s.cmd.Stderr = &s.output, &s.output
	if err := s.cmd.Start(); err != nil {
		return nil, err
	}
	go func() { _ = s.cmd.Wait(); close(s.ended) }()
	if err := s.awaitReady(ctx); err != nil {
		s.close()
		return nil, err
	}
	return s, nil
}

func freePorts(n int) (ports []string, err error) {
	for range n {
		port, err := freeport.Take()
		if err != nil {
			return nil, err
		}
		ports = append(ports, strconv.Itoa(port))
	}
	return ports, nil
}

// awaitReady waits until the server answers and asks for its version.
func (s *server) awaitReady(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	for s.rdb.Ping(ctx).Err() != nil {
		select {
		case <-ctx.Done():
			return errors.New("redis-server does not answer")
		case <-s.ended:
			return fmt.Errorf("redis-server ended: %s", s.output.String())
		case <-time.After(20 * time.Millisecond):
		}
	}
	info, err := s.rdb.Info(ctx, "server").Result()
	if err != nil {
		return err
	}
	s.version, _ = version.Of(info)
	return nil
}

func (s *server) close() {
	_ = s.rdb.Close()
	_ = s.cmd.Process.Kill()
	<-s.ended
	_ = os.RemoveAll(s.dir)
}

// command is one command with its row of COMMAND and its entry of COMMAND DOCS.
type command struct {
	fullName string
	row      []any
	doc      map[any]any
	subs     []*command
}

func (s *server) commands(ctx context.Context) ([]*command, error) {
	rows, err := s.rdb.Do(ctx, "COMMAND").Slice()
	if err != nil {
		return nil, err
	}
	docs, err := s.rdb.Do(ctx, "COMMAND", "DOCS").Result()
	if err != nil {
		return nil, err
	}
	return joinRowsAndDocs(rows, docs.(map[any]any))
}

func joinRowsAndDocs(rows []any, docs map[any]any) ([]*command, error) {
	var list []*command
	for _, r := range rows {
		row := r.([]any)
		c := &command{fullName: row[0].(string), row: row}
		doc, ok := docs[c.fullName].(map[any]any)
		if !ok {
			return nil, fmt.Errorf("%s has no docs", c.fullName)
		}
		c.doc = doc
		if subs := row[9].([]any); len(subs) != 0 {
			var err error
			if c.subs, err = joinRowsAndDocs(subs, doc["subcommands"].(map[any]any)); err != nil {
				return nil, err
			}
		}
		list = append(list, c)
	}
	sort.Slice(list, func(i, j int) bool { return list[i].fullName < list[j].fullName })
	return list, nil
}

// helpWithoutSubs are commands that reply to HELP and have no sub-commands in COMMAND.
var helpWithoutSubs = map[string]bool{"debug": true}

// help returns the HELP replies of all containers.
func (s *server) help(ctx context.Context, commands []*command) (map[string][]string, error) {
	help := map[string][]string{}
	for _, c := range commands {
		if len(c.subs) == 0 && !helpWithoutSubs[c.fullName] {
			continue
		}
		lines, err := s.rdb.Do(ctx, c.fullName, "HELP").StringSlice()
		if err != nil {
			return nil, fmt.Errorf("%s HELP: %w", c.fullName, err)
		}
		help[c.fullName] = lines
	}
	return help, nil
}
