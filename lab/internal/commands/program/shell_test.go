package program_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/internal/commands/cmdline"
	"redislab/lab/internal/commands/program"
	"redislab/lab/internal/tests/testkit"
	"redislab/node/redis/version"
)

type fakeNode struct {
	program.Node
	id, dir string
	port    int
}

func (n fakeNode) ID() string               { return n.id }
func (n fakeNode) Host() string             { return "127.0.0.1" }
func (n fakeNode) Port() int                { return n.port }
func (n fakeNode) Addr() string             { return fmt.Sprint(n.Host(), ":", n.port) }
func (n fakeNode) HostName() string         { return n.id + ".lab" }
func (n fakeNode) ClusterID() string        { return fmt.Sprint("id", n.port) }
func (n fakeNode) ConfigFile() string       { return filepath.Join(n.dir, n.id, "redis.conf") }
func (n fakeNode) Version() version.Version { return version.Redis72 }
func (n fakeNode) Spec() backend.NodeSpec {
	return backend.NodeSpec{Sentinel: n.id == "s", Cluster: n.id != "s"}
}

// fakeLab has node-1, node-2 and the sentinel s, on the ports 11 to 13 of a network in memory.
type fakeLab struct {
	nodes    []program.Node
	server   *testkit.Server
	recorded string
}

func (l *fakeLab) Nodes() []program.Node        { return l.nodes }
func (l *fakeLab) Refresh(context.Context)      {}
func (l *fakeLab) SyncFiles()                   {}
func (l *fakeLab) RealServer() string           { return "" }
func (l *fakeLab) NoteMembers(string, []string) {}

func (l *fakeLab) EditConfig(id, redirect, text string) error {
	l.recorded = testkit.List(id, redirect, text)
	return nil
}

func (l *fakeLab) StartServer(_ context.Context, id string, options []string, out, _ io.Writer) (int, error) {
	_, err := fmt.Fprint(out, id, options)
	return 0, err
}

func (l *fakeLab) Dial(ctx context.Context, _, addr string, _ bool) (net.Conn, error) {
	if !slices.Contains(lists.Map(l.nodes, program.Node.Addr), addr) {
		return nil, program.ErrForeign
	}
	l.server.Set("ping", addr)
	return l.server.Dial(ctx)
}

func (l *fakeLab) Record(string) func(context.Context, string, bool) {
	return func(_ context.Context, line string, _ bool) { l.recorded = line }
}

func newShell(t *testing.T) (*program.Shell, *fakeLab) {
	dir := t.TempDir()
	l := &fakeLab{server: testkit.NewServer(t, testkit.Replies{"cluster forget id12": 1, "echo 127.0.0.1:12": 2})}
	for i, id := range []string{"node-1", "node-2", "s"} {
		n := fakeNode{id: id, dir: dir, port: 11 + i}
		testkit.Must(t, os.Mkdir(filepath.Join(dir, id), 0o700))
		testkit.Must(t, os.WriteFile(n.ConfigFile(), []byte("# "+id+"\n"), 0o600))
		l.nodes = append(l.nodes, n)
	}
	return program.NewShell(l, dir), l
}

func TestRun(t *testing.T) {
	shell, l := newShell(t)
	terminal := program.Terminal{Home: l.nodes[0], Ask: func() (string, error) { return "", io.EOF }}
	for _, c := range []struct{ line, want, recorded string }{
		{"ls | grep node", "node-1\nnode-2", ""},
		{"ls | grep x | head", "", ""},
		{"ls | head -2 | tail -1", "node-2", ""},
		{"ls | grep x", "error: ls: exit status 1: ", ""},
		{"ls s", "redis.conf", ""},
		{"ls -l", "error: ls takes one folder…", ""},
		{"cat redis.conf s/redis.conf conf/redis-12.conf", "# node-1\n# s\n# node-2", ""},
		{"cat redis-6379.conf", "error: no node has port 6379 in this lab. node-1 has port 11…", ""},
		{"cat ../x", "error: ../x is not in this lab…", ""},
		{"cat x", "error: node-1/x: …", ""},
		{"echo {id:s} {id:tag} >> s/redis.conf", "", "s, >>, id13 {id:tag}\n"},
		{"echo a > x", `error: "x" is not a node's configuration file…`, ""},
		{"redis-check-rdb redis.conf", "error: redis-check-rdb: exit status 1: …RDB ERROR…", ""},
		{"redis-check-aof --fix x", "error: …", "redis-check-aof --fix node-1/x"},
		{"redis-server -v", "Redis server v=7.2…", ""},
		{"redis-server redis.conf --port 11", "node-1[--port 11]", "… node-1/redis.conf --port {port:node-1}"},
		{"redis-server --sentinel redis.conf", "s[--sentinel]", "redis-server s/redis.conf --sentinel"},
		{"redis-server s/redis.conf", "error: …Type: redis-sentinel s/redis.conf", ""},
		{"redis-server redis.conf --replicaof 192.0.2.1 6380", "error: node-1 is not started: …For node-2…", ""},
		{"redis-cli -v", "redis-cli 7.2…", ""},
		{"redis-cli -h s ping", `"127.0.0.1:13"`, "redis-cli -p s -h 127.0.0.1 ping"},
		{"echo ping | redis-cli -p node-2", `"127.0.0.1:12"`, `printf 'ping\n' | redis-cli -p node-2`},
		{"redis-cli cluster forget node-2", "(integer) 1", "redis-cli -p node-1 cluster forget node-2"},
		{"redis-cli echo {host:s}:{port:node-2}", "(integer) 2", "redis-cli -p node-1 echo 127.0.0.1:{port:node-2}"},
		{"redis-cli --cluster check node-2", "error: redis-cli: exit status 1: …127.0.0.1:12…", ""},
		{"redis-cli -p 6380 ping", "error: …For node-2, use 127.0.0.1:12 or its name", "…"},
	} {
		l.recorded = ""
		calls, err := cmdline.Parse(c.line)
		testkit.Must(t, err)
		got, err := shell.Run(t.Context(), calls, terminal)
		if err != nil {
			got = "error: " + err.Error()
		}
		testkit.Match(t, c.line, got, c.want)
		testkit.Match(t, c.line+": recorded", l.recorded, c.recorded)
	}
}

func TestTypedInputIsRecorded(t *testing.T) {
	shell, l := newShell(t)
	answers := bufio.NewReader(strings.NewReader("cluster forget id12\n"))
	ask := func() (string, error) {
		line, _, err := answers.ReadLine()
		return string(line), err
	}
	calls := []cmdline.Call{{Program: "redis-cli"}}
	got := testkit.List(shell.Run(t.Context(), calls, program.Terminal{Home: l.nodes[2], Ask: ask}))
	testkit.Equal(t, "Run", got, "(integer) 1, <nil>")
	testkit.Equal(t, "recorded", l.recorded, `printf 'cluster forget {id:node-2}\n' | redis-cli -p s`)
}

func TestCompletions(t *testing.T) {
	shell, _ := newShell(t)
	for line, want := range map[string]string{
		"redis-cli --cluster ":      "[create check …]",
		"redis-cli --cluster fix ":  "[127.0.0.1:11 127.0.0.1:12 127.0.0.1:13]",
		"redis-cli -":               "[… --cluster-yes …]",
		"redis-cli -p ":             "[11 12 13]",
		"redis-cli no":              "[node-1 node-2]",
		"redis-cli cluster forget ": "[id11 id12 id13]",
		"redis-check-aof -":         "[--fix --truncate-to-timestamp]",
		"redis-server -":            "[--sentinel …]",
		"cat ":                      "[node-1/ node-2/ s/ redis.conf]",
	} {
		testkit.Match(t, line, shell.Completions("s", line), want)
	}
}

func TestEquivalentAndIsFault(t *testing.T) {
	shell, _ := newShell(t)
	for line, want := range map[string]string{
		"heal":                           "heal, false",
		"cat redis.conf":                 ", false",
		"redis-server node-2/redis.conf": "restart node-2, false",
		"redis-cli -p 12 SHUTDOWN":       "stop node-2, true",
		"redis-cli --cluster reshard s":  ", true",
	} {
		testkit.Equal(t, line, testkit.List(shell.Equivalent(line), program.IsFault(line)), want)
	}
}
