package inproc_test

import (
	"context"
	"errors"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/node/testkit/testset"
)

// outsideListener listens on this machine, outside of the lab.
type outsideListener struct {
	*net.TCPListener
	host, port string
}

func newOutsideListener(t *testing.T) outsideListener {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	host, port, _ := net.SplitHostPort(l.Addr().String())
	return outsideListener{l.(*net.TCPListener), host, port}
}

// acceptsBefore reports whether anybody connects before the given time.
func (o outsideListener) acceptsBefore(t *testing.T, by time.Time) bool {
	t.Helper()
	if err := o.SetDeadline(by); err != nil {
		t.Fatal(err)
	}
	c, err := o.Accept()
	if err == nil {
		_ = c.Close()
	}
	return err == nil
}

// No command makes a node that is kept apart connect to this machine, even if the address is right.
func TestIsolatedNodeCannotDialOut(t *testing.T) {
	topology := lab.Cluster(1, 0, lab.Set("cluster-node-timeout", "100"))
	cases := map[string]struct {
		topology lab.Topology
		node     string
		command  []any               // HOST and PORT stand for the outsider's
		tried    func(*lab.Lab) bool // nil when the answer says that it was
	}{
		"replicaof": {lab.Single(), "node-1", []any{"REPLICAOF", "HOST", "PORT"}, logContains("node-1", "Connection refused")},
		"migrate":   {lab.Single(), "node-1", []any{"MIGRATE", "HOST", "PORT", "k", 0, 1000}, nil},
		"script":    {lab.Single(), "node-1", []any{"EVAL", "return redis.call('MIGRATE', 'HOST', 'PORT', 'k', 0, 1000)", 0}, nil},
		"monitor": {lab.Sentinel(1, 0), "sentinel-1", []any{"SENTINEL", "MONITOR", "out", "HOST", "PORT", 1}, func(l *lab.Lab) bool {
			v, err := l.MustNode("sentinel-1").Do(context.Background(), "SENTINEL", "MASTERS").Result()
			return err == nil && strings.Contains(strings.ToLower(flatten(v)), "disconnected")
		}},
		"meet": {topology, "node-1", []any{"CLUSTER", "MEET", "HOST", "PORT", "PORT"}, func(l *lab.Lab) bool {
			text, err := l.MustNode("node-1").Do(context.Background(), "CLUSTER", "NODES").Text()
			return err == nil && !strings.Contains(text, "handshake") // it has given up
		}},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			o := newOutsideListener(t)
			l := lab.Run(t, c.topology, inproc.New(inproc.Apart(32<<20)))
			n := l.MustNode(c.node)
			_ = n.Do(t.Context(), "SET", "k", "v").Err() // a sentinel has no keys
			words := make([]any, len(c.command))
			for i, w := range c.command {
				if text, ok := w.(string); ok {
					w = strings.NewReplacer("HOST", o.host, "PORT", o.port).Replace(text)
				}
				words[i] = w
			}
			err := n.Do(t.Context(), words...).Err()
			if c.tried == nil && err == nil {
				t.Errorf("%v is carried out, want an error", words)
			}
			for c.tried != nil && !c.tried(l) {
				if t.Context().Err() != nil || o.acceptsBefore(t, time.Now().Add(5*time.Millisecond)) {
					t.Fatal("an isolated node connected to the outside")
				}
			}
			if o.acceptsBefore(t, time.Now()) {
				t.Error("an isolated node connected to the outside")
			}
		})
	}
	t.Run("others do", func(t *testing.T) { // or this test proves nothing
		o := newOutsideListener(t)
		l := inproc.Run(t, lab.Single())
		if err := l.MustNode("node-1").Do(t.Context(), "REPLICAOF", o.host, o.port).Err(); err != nil || !o.acceptsBefore(t, time.Now().Add(time.Minute)) {
			t.Errorf("a node that is not kept apart does not connect either: %v", err)
		}
	})
}

func logContains(node, text string) func(*lab.Lab) bool {
	return func(l *lab.Lab) bool { return strings.Contains(strings.Join(l.MustNode(node).Logs(), "\n"), text) }
}

func flatten(v any) string {
	var b strings.Builder
	var walk func(any)
	walk = func(v any) {
		switch v := v.(type) {
		case []any:
			for _, e := range v {
				walk(e)
			}
		case map[any]any:
			for k, e := range v {
				walk(k)
				walk(e)
			}
		case string:
			b.WriteString(v + " ")
		}
	}
	walk(v)
	return b.String()
}

// Nobody outside can reach a node that is kept apart.
func TestIsolatedNodeCannotBeReached(t *testing.T) {
	l := lab.Run(t, lab.Single(), inproc.New(inproc.Apart(32<<20)))
	addr := l.MustNode("node-1").Addr()
	if c, err := net.DialTimeout("tcp", addr, time.Second); err == nil {
		_ = c.Close()
		t.Errorf("somebody listens on %s, want nobody", addr)
	}
}

// Nodes that are kept apart touch no files but their own, even if their owner has allowed them everything.
func TestIsolatedNodeStaysInItsFolder(t *testing.T) {
	allowed := []lab.Directive{lab.Set("enable-protected-configs", "yes"), lab.Set("enable-debug-command", "yes")}
	l := lab.Run(t, lab.Single().With(allowed...), inproc.New(inproc.Apart(32<<20)))
	n, outside := l.MustNode("node-1"), t.TempDir()
	if err := os.WriteFile(filepath.Join(outside, "cert.pem"), []byte("secret"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range [][]any{
		{"CONFIG", "SET", "dir", outside}, {"CONFIG", "SET", "dir", ".."}, {"CONFIG", "SET", "dir", "/"},
		{"CONFIG", "SET", "dbfilename", "../x.rdb"}, {"CONFIG", "SET", "tls-ca-cert-file", filepath.Join(outside, "cert.pem")},
		{"CONFIG", "SET", "tls-ca-cert-dir", outside}, {"CONFIG", "SET", "logfile", filepath.Join(outside, "log")}, {"CONFIG", "SET", "oom-score-adj", "absolute"},
		{"CONFIG", "SET", "maxclients", 1000000}, {"CONFIG", "SET", "repl-backlog-size", "1gb"},
	} {
		if err := n.Do(t.Context(), c...).Err(); err == nil || !strings.HasPrefix(err.Error(), "ERR CONFIG SET failed") {
			t.Errorf("%v: %v, want an error starting with %q", c, err, "ERR CONFIG SET failed")
		}
	}
	for _, c := range [][]any{{"CONFIG", "SET", "dbfilename", "mine.rdb"}, {"SET", "k", "v"}, {"SAVE"}} {
		if err := n.Do(t.Context(), c...).Err(); err != nil {
			t.Errorf("%v: %v", c, err)
		}
	}
	if _, err := os.Stat(filepath.Join(n.Dir(), "mine.rdb")); err != nil {
		t.Error(err)
	}
	if files, err := os.ReadDir(outside); err != nil || len(files) != 1 {
		t.Errorf("got %v, %v; want only the one file", files, err)
	}

	// What a client has written into the node's configuration file has no effect either.
	if err := os.WriteFile(n.ConfigFile(), []byte("port 7000\ndir "+outside+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(n.Restart(t.Context())); err == nil || !strings.Contains(err.Error(), "can't set protected config") {
		t.Errorf("a node in a folder of others: %v, want an error containing %q", err, "can't set protected config")
	}
}

// A node that is kept apart uses no more memory and disk than it may, whatever clients ask for.
func TestIsolatedNodeLimits(t *testing.T) {
	testset.All.Only(t)
	l := lab.Run(t, lab.Single().With(lab.Set("enable-debug-command", "yes")), inproc.New(inproc.Apart(16<<20)))
	c := l.MustNode("node-1").Client(func(o *redis.Options) { o.ReadTimeout = time.Minute }) // the race detector is slow
	for _, x := range []struct{ want, command string }{
		{"string exceeds maximum allowed size", "SETRANGE k 500000000 x"},
		{"bit offset is not an integer or out of range", "SETBIT k 4000000000 1"},
		{"OOM", "DEBUG POPULATE 1 k 9223372036854775807"},
		{"OOM", "DEBUG POPULATE 1000000000"},
		{"OOM", "SET k " + strings.Repeat("v", 1<<20)}, // buffers of clients may have gone meanwhile
		{"", "FLUSHALL"},
		{"", "SETRANGE k 1000000 x"},
		{"", "CONFIG SET client-output-buffer-limit normal~0~0~0"},
		{"EOF", "MGET" + strings.Repeat(" k", 100)},
		{"the reply is longer than this node allows", "EVAL local~t={}~for~i=1,100~do~t[i]='k'~end~return~redis.call('MGET',unpack(t)) 0"},
		{"OOM", "EVAL for~i=1,1000000~do~redis.call('SET',i,string.rep('x',10000))~end 0"},
		{"", "FLUSHALL"},
		{"", "CONFIG SET appendonly yes auto-aof-rewrite-percentage 0"},
		{"", "SET k v"},
	} {
		var words []any // with blanks as ~
		for _, w := range strings.Fields(x.command) {
			words = append(words, strings.ReplaceAll(w, "~", " "))
		}
		if err := c.Do(t.Context(), words...).Err(); (err == nil) != (x.want == "") || err != nil && !strings.Contains(err.Error(), x.want) {
			t.Errorf("%s: %v, want %q", x.command, err, x.want)
		}
	}
	for range 200 { // of a megabyte each
		if err := c.Do(t.Context(), "SET", "k", strings.Repeat("x", 1<<20)).Err(); err != nil {
			if !strings.Contains(err.Error(), "No space left on device") {
				t.Errorf("got %v, want an error containing %q", err, "No space left on device")
			}
			return
		}
	}
	t.Error("the append-only file has no end")
}

// What a transaction has written counts against the limit for its next command.
func TestIsolatedTransactionLimit(t *testing.T) {
	l := lab.Run(t, lab.Single(), inproc.New(inproc.Apart(16<<20)))
	_, err := l.MustNode("node-1").Client().TxPipelined(t.Context(), func(p redis.Pipeliner) error {
		for i := range 40 {
			p.SetRange(t.Context(), strings.Repeat("k", i+1), 1_000_000, "x")
		}
		return nil
	})
	if err == nil || !strings.HasPrefix(err.Error(), "OOM") {
		t.Errorf("40 megabytes in a node that may have 16: %v, want an error starting with %q", err, "OOM")
	}
}

// A sentinel that is kept apart runs no program, even if its owner has allowed it.
func TestIsolatedNodeRunsNoPrograms(t *testing.T) {
	topology := lab.Sentinel(1, 0).WithNode("sentinel-1", lab.Set("sentinel", "deny-scripts-reconfig no"))
	l := lab.Run(t, topology, inproc.New(inproc.Apart(16<<20)))
	mark := filepath.Join(l.MustNode("sentinel-1").Dir(), "ran")
	script := filepath.Join(l.MustNode("sentinel-1").Dir(), "notify.sh")
	if err := os.WriteFile(script, []byte("#!/bin/sh\ntouch "+mark+"\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	s := l.MustNode("sentinel-1")
	for _, c := range [][]any{{"SENTINEL", "SET", lab.MyMaster, "notification-script", script}, {"SENTINEL", "SET", lab.MyMaster, "quorum", 1}} {
		if err := s.Do(t.Context(), c...).Err(); err != nil {
			t.Fatal(err)
		}
	}
	if err := l.MustNode("node-1").Kill(); err != nil {
		t.Fatal(err)
	}
	if err := s.Do(t.Context(), "SENTINEL", "FAILOVER", lab.MyMaster).Err(); err == nil {
		t.Error("a failover without a replica")
	}
	for refused := logContains("sentinel-1", "No program is run here"); !refused(l); {
		if _, err := os.Stat(mark); err == nil || t.Context().Err() != nil {
			t.Fatal("an isolated node ran a program")
		}
		<-time.After(5 * time.Millisecond)
	}
}

// A script that takes long waits for its turn and can be killed in the meantime. Quick scripts need no turn.
func TestIsolatedScriptsShareSlots(t *testing.T) {
	turns := make(chan struct{}, 1)
	turns <- struct{}{} // somebody else has the only one
	l := lab.Run(t, lab.Single().With(lab.Set("busy-reply-threshold", "10")), inproc.New(inproc.Apart(16<<20), inproc.Turns(turns)))
	n := l.MustNode("node-1")
	if err := n.Do(t.Context(), "EVAL", "return 1", 0).Err(); err != nil {
		t.Error(err)
	}
	ended := make(chan error, 1)
	go func() {
		c := n.Client(func(o *redis.Options) { o.ReadTimeout = time.Minute })
		ended <- c.Do(t.Context(), "EVAL", "while true do end", 0).Err()
	}()
	for n.Do(t.Context(), "SCRIPT", "KILL").Err() != nil && t.Context().Err() == nil { // until it runs and lets others in
		<-time.After(5 * time.Millisecond)
	}
	if err := <-ended; err == nil || !strings.Contains(err.Error(), "killed by user") {
		t.Errorf("got %v, want an error containing %q", err, "killed by user")
	}
	<-turns
	if err := n.Do(t.Context(), "EVAL", "local t = redis.call('TIME') for i = 1, 5e5 do end return 1", 0).Err(); err != nil {
		t.Error(err)
	}
	if len(turns) > 0 {
		t.Error("a turn is not given back")
	}
}
