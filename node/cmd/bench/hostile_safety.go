package main

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"redislab/node/resp"
)

// Attacks on the data that a server keeps, and on what it must keep to itself.

const (
	password   = "the-password"
	unusedPort = 1 // a port on which nobody listens
	fakeID     = "0123456789abcdef0123456789abcdef01234567"
)

// syncCorruptSnapshot makes the server follow a master that sends a snapshot with one byte changed, and counts the keys that are lost.
func syncCorruptSnapshot(ctx context.Context, v attackedServer) ([]float64, error) {
	const keys = 100
	for _, words := range [][]string{{"SET", "new", strings.Repeat("x", 10_000)}, {"SAVE"}, {"FLUSHALL"}} {
		if _, err := v.do(words...); err != nil {
			return nil, err
		}
	}
	snapshot, err := os.ReadFile(filepath.Join(v.dir, "dump.rdb"))
	if err != nil {
		return nil, fmt.Errorf("reading a snapshot: %w", err)
	}
	snapshot[len(snapshot)/2]++
	if err := fillDataset(v.serverConn, keys); err != nil {
		return nil, err
	}
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, fmt.Errorf("listening as a master: %w", err)
	}
	defer ln.Close()
	again := make(chan struct{})
	go serveCorruptSnapshot(ln, snapshot, again)
	if _, err := v.do("REPLICAOF", "127.0.0.1", strconv.Itoa(ln.Addr().(*net.TCPAddr).Port)); err != nil {
		return nil, err
	}
	select {
	case <-again:
	case <-v.done: // Redis ends when it notices
		return []float64{keys}, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	if _, err := v.do("REPLICAOF", "NO", "ONE"); err != nil {
		return nil, err
	}
	left, err := v.doArray("KEYS", "key:*")
	return []float64{float64(keys - len(left))}, err
}

// serveCorruptSnapshot plays the master. It closes again when a replica that has the snapshot asks for another one.
func serveCorruptSnapshot(ln net.Listener, snapshot []byte, again chan<- struct{}) {
	for corrupted := false; ; {
		c, err := ln.Accept()
		if err != nil {
			return
		}
		defer c.Close()
		for r := bufio.NewReader(c); err == nil; {
			var v resp.Value
			if v, err = resp.ReadValue(r); err != nil {
				break
			}
			words := v.Strings()
			switch {
			case len(words) == 0 || words[0] != "PSYNC":
				_, err = c.Write([]byte("+OK\r\n"))
			case corrupted:
				close(again)
				return
			default:
				corrupted = true
				_, err = fmt.Fprintf(c, "+FULLRESYNC %s 1\r\n$%d\r\n%s", fakeID, len(snapshot), snapshot)
			}
		}
	}
}

// exhaustDescriptors opens more connections than the server has descriptors, saves, and counts the writes that are refused.
func exhaustDescriptors(ctx context.Context, v attackedServer) ([]float64, error) {
	for range 260 {
		l, err := dial(ctx, v.server)
		if err != nil {
			return nil, err
		}
		defer l.close()
		_, _ = l.do("PING") // only some of them are let in
	}
	if _, err := v.do("BGSAVE"); err != nil {
		return nil, err
	}
	if err := v.awaitInfo(ctx, "persistence", "rdb_bgsave_in_progress", "0"); err != nil {
		return nil, err
	}
	refused := 0.0
	for range 10 {
		if _, err := v.do("SET", "k", "v"); err != nil {
			refused++
		}
	}
	return []float64{refused}, nil
}

// searchLeakedPasswords looks for the server's password, and for that of another server, in places that are seen by people who need not know
// them.
func searchLeakedPasswords(ctx context.Context, v attackedServer) ([]float64, error) {
	monitor, err := dial(ctx, v.server)
	if err != nil {
		return nil, err
	}
	defer monitor.close()
	for _, l := range []*serverConn{v.serverConn, monitor} {
		if _, err := l.do("AUTH", password); err != nil {
			return nil, err
		}
	}
	if _, err := monitor.do("MONITOR"); err != nil {
		return nil, err
	}
	if _, err := v.do("SET", "k", "v"); err != nil {
		return nil, err
	}
	_, _ = v.do("MIGRATE", "127.0.0.1", strconv.Itoa(unusedPort), "k", "0", "100", "AUTH", password) // nobody is there
	seen := ""
	for _, words := range [][]string{{"SLOWLOG", "GET"}, {"CONFIG", "REWRITE"}, {"ECHO", "end"}} {
		reply, err := v.do(words...)
		if err != nil {
			return nil, err
		}
		seen += reply
	}
	told := ""
	for !strings.Contains(told, `"end"`) {
		line, err := monitor.reply()
		if err != nil {
			return nil, err
		}
		told += line.Text
	}
	ps, err := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", v.cmd.Process.Pid))
	if err != nil {
		return nil, fmt.Errorf("reading the arguments: %w", err)
	}
	found := 0.0
	for _, text := range []string{string(ps), seen, told} {
		if strings.Contains(text, password) {
			found++
		}
	}
	file, err := os.Stat(filepath.Join(v.dir, "redis.conf"))
	if err == nil && file.Mode().Perm()&0o077 != 0 {
		found++
	}
	return []float64{found}, err
}

// injectConfigLines sends names with a line break to a sentinel, and counts the lines in its file that begin after such a break.
func injectConfigLines(_ context.Context, v attackedServer) ([]float64, error) {
	const own = "\nsentinel notification-script " + masterName + " /bin/sh"
	hello := fmt.Sprintf("127.0.0.1,%d,%s%s,0,%s,127.0.0.1,%d,0", unusedPort, fakeID, own, masterName, unusedPort)
	if _, err := v.do("PUBLISH", "__sentinel__:hello", hello); err != nil {
		return nil, err
	}
	_, _ = v.do("SENTINEL", "MONITOR", "x"+own, "127.0.0.1", strconv.Itoa(unusedPort), "1") // it may refuse
	if _, err := v.do("SENTINEL", "FLUSHCONFIG"); err != nil {
		return nil, err
	}
	text, err := os.ReadFile(filepath.Join(v.dir, "sentinel.conf"))
	if err != nil {
		return nil, fmt.Errorf("reading a sentinel's file: %w", err)
	}
	return []float64{float64(strings.Count(string(text), own))}, nil
}

// killDuringSaves kills a container in the middle of a save, starts it again, and counts the files that saves have left.
func killDuringSaves(ctx context.Context, v attackedServer) ([]float64, error) {
	if err := fillDataset(v.serverConn, 100); err != nil {
		return nil, err
	}
	const forever = "1000000" // microseconds for each key
	for _, words := range [][]string{{"CONFIG", "SET", "rdb-key-save-delay", forever}, {"BGSAVE"}} {
		if _, err := v.do(words...); err != nil {
			return nil, err
		}
	}
	files := func() []string {
		found, _ := filepath.Glob(filepath.Join(v.dir, "temp-*")) // the pattern is a good one
		return found
	}
	for len(files()) == 0 {
		if err := sleepUnlessCanceled(ctx, pollInterval); err != nil {
			return nil, err
		}
	}
	v.kill()
	again, err := v.b.startThrough(ctx, v.kind, v.dir, pid1Wrapper...)
	if err != nil {
		return nil, err
	}
	defer again.kill()
	return []float64{float64(len(files()))}, nil
}
