package wiretest

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"redislab/node"
	"redislab/node/internal/part/clusterio"
	"redislab/node/internal/part/core"
	"redislab/node/testkit/freeport"
	"redislab/node/testkit/testset"
)

// clusterArgs are the directives of a cluster node that detects failures quickly.
var clusterArgs = []string{"--cluster-enabled", "yes", "--cluster-node-timeout", "500"}

func TestClusterNodeDoesNotStart(t *testing.T) {
	const id = "bd066a96e8e282a061a03995f72f7425ee1f9fa4"
	const inUse = "Sorry, the cluster configuration file nodes.conf is already used by a different Redis Cluster node. " +
		"Please make sure that different nodes use different cluster configuration files."
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	_, port, _ := net.SplitHostPort(taken.Addr().String())
	for _, c := range []struct {
		name, file string
		args       []string
		want       string
	}{
		{"damaged", "garbage\n", nil, "Unrecoverable error: corrupted cluster config file."},
		{"cut off", id + " :0@0 myself,mas", nil, "Unrecoverable error: corrupted cluster config file."},
		{"port too high", "", []string{"--port", strconv.Itoa(freeport.For(t))}, "Redis port number too high. Cluster communication port is 10,000 port numbers " +
			"higher than your Redis port. Your Redis port number must be 55535 or less."},
		{"port taken", "", []string{"--cluster-port", port}, "Failed listening on port " + port + " (cluster), aborting"},
		{"no folder", "", []string{"--cluster-config-file", "none/x"}, "Can't open none/x in order to acquire a lock: No such file or directory"},
		{"a folder", "", []string{"--cluster-config-file", "."}, "Can't open . in order to acquire a lock: Is a directory"},
		{"the file of another node", "", nil, inUse},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := t.TempDir()
			path := filepath.Join(dir, "nodes.conf")
			if c.want == inUse {
				testNodeIn(t, dir, clusterArgs...)
			} else if err := os.WriteFile(path, []byte(c.file), 0o644); err != nil {
				t.Fatal(err)
			}
			before, _ := os.ReadFile(path)
			args := append([]string{"--bind", "127.0.0.1", "--port", "0", "--dir", dir, "--cluster-enabled", "yes"}, c.args...)
			n, err := node.Start(t.Context(), node.Config{Args: args, AnyPort: c.name != "port too high", Logger: slog.New(slog.DiscardHandler)})
			if err == nil {
				n.Kill()
				t.Fatal("it starts")
			}
			if !strings.HasPrefix(err.Error(), c.want) {
				t.Errorf("got %q, want %q", err, c.want)
			}
			if after, _ := os.ReadFile(path); c.file != "" && string(after) != string(before) {
				t.Errorf("the file was %q, and is %q now", before, after)
			}
		})
	}
}

// The file stays locked when it is rewritten, and is free when the node has ended.
func TestNodesConfIsLocked(t *testing.T) {
	dir := t.TempDir()
	n := testNodeIn(t, dir, clusterArgs...)
	c := testClient(t, n.Addr().String())
	id := c.Do(t.Context(), "cluster", "myid").Val()
	if err := c.Do(t.Context(), "cluster", "addslots", 1, 2, 3).Err(); err != nil {
		t.Fatal(err)
	}
	start := func() (*node.Node, error) {
		args := append([]string{"--bind", "127.0.0.1", "--port", "0", "--dir", dir}, clusterArgs...)
		return node.Start(context.Background(), node.Config{Args: args, AnyPort: true, Logger: slog.New(slog.DiscardHandler)})
	}
	if second, err := start(); err == nil {
		second.Kill()
		t.Fatal("a second node starts with the same file")
	}
	n.Kill()
	again, err := start()
	if err != nil {
		t.Fatal(err)
	}
	defer again.Kill()
	c = testClient(t, again.Addr().String())
	if got := c.Do(t.Context(), "cluster", "myid").Val(); got != id {
		t.Errorf("the node was %v, and is %v after its restart", id, got)
	}
	if got := c.ClusterNodes(t.Context()).Val(); !strings.HasSuffix(got, "connected 1-3\n") {
		t.Errorf("it has lost its slots: %s; want the suffix %q", got, "connected 1-3\n")
	}
	if left, _ := filepath.Glob(filepath.Join(dir, "*.tmp*")); len(left) > 0 {
		t.Errorf("files are left: %v, want none", left)
	}
}

// meetAndAwaitLinks introduces nodes to each other and waits until they are connected.
func meetAndAwaitLinks(t *testing.T, nodes ...*node.Node) {
	t.Helper()
	first := testClient(t, nodes[0].Addr().String())
	var meets [][]any
	for _, n := range nodes[1:] {
		host, port := core.SplitAddr(n.Addr().String())
		busPort := regexp.MustCompile(`@(\d+)\S* myself`).FindStringSubmatch(testClient(t, n.Addr().String()).ClusterNodes(t.Context()).Val())[1]
		meets = append(meets, []any{"cluster", "meet", host, port, busPort})
	}
	for _, n := range nodes {
		c := testClient(t, n.Addr().String())
		eventually(t, "all know each other", func() error {
			text := c.ClusterNodes(t.Context()).Val()
			// As in Redis, a node gives a handshake up after a second, which a busy machine may need. So meet again.
			if strings.Count(text, "\n") < len(nodes) {
				for _, meet := range meets {
					if err := first.Do(t.Context(), meet...).Err(); err != nil {
						return err
					}
				}
			}
			if strings.Count(text, " connected") != len(nodes) || strings.Contains(text, "handshake") {
				return errors.New(text)
			}
			return nil
		})
	}
}

func TestPublishInACluster(t *testing.T) {
	a, b := testNode(t, clusterArgs...), testNode(t, clusterArgs...)
	meetAndAwaitLinks(t, a, b)
	conn := dialRaw(t, b)
	conn.send("SUBSCRIBE news\r\n")
	conn.expect("*3\r\n$9\r\nsubscribe\r\n$4\r\nnews\r\n:1\r\n")
	other := dialRaw(t, a)
	other.send("PUBLISH news hello\r\n")
	other.expect(":0\r\n")
	conn.expect("*3\r\n$7\r\nmessage\r\n$4\r\nnews\r\n$5\r\nhello\r\n")
}

// What the command line and the tools show in cluster mode, and which commands it forbids.
func TestClusterMode(t *testing.T) {
	t.Parallel()
	script := compatCase{hideRules: []hideRule{forCommand("hello", hideInts)}, script: `
		hello 3
		config get cluster-enabled
		replicaof 127.0.0.1 5
		replicaof no one
		slaveof no one
		failover
		failover abort
		info cluster
		debug drop-cluster-packet-filter 1
		debug drop-cluster-packet-filter x
		debug drop-cluster-packet-filter -1
		debug clusterlink kill to aaa
		cluster foo
		cluster addslots
		cluster info
	`}
	n := testNode(t, "--cluster-enabled", "yes")
	if title := n.Settings().ProcTitle("redis-server"); !strings.HasSuffix(title, " [cluster]") {
		t.Errorf("ps shows %q, want the suffix %q", title, " [cluster]")
	}
	got := script.runScript(t, awaitMastersCounted(t, n.Addr().String()))
	sameAnswers(t, got, func() []exchange {
		return script.runScript(t, awaitMastersCounted(t, redisPeer(t, t.TempDir(), "--cluster-enabled", "yes", "--cluster-port", strconv.Itoa(freeport.For(t)))))
	})
}

func TestClusterCommandsWithoutACluster(t *testing.T) {
	t.Parallel()
	script := compatCase{script: `
		cluster info
		cluster help
		cluster foo
		cluster addslots
		debug drop-cluster-packet-filter 1
		debug clusterlink kill all aaa
	`}
	got := script.runScript(t, testNode(t).Addr().String())
	sameAnswers(t, got, func() []exchange { return script.runScript(t, redisPeer(t, t.TempDir())) })
}

// A node starts with data that does not match its nodes.conf. It takes slots that nobody owns, and slots with other owners can be moved
// away. It does not start with keys that a cluster cannot have.
func TestClusterNodeStartsWithData(t *testing.T) {
	t.Parallel()
	const other = "bd066a96e8e282a061a03995f72f7425ee1f9fa4"
	dir := t.TempDir()
	alone := testNodeIn(t, dir)
	conn := dialRaw(t, alone)
	conn.send("MSET foo 1 bar 2\r\nSAVE\r\n") // slots 12182 and 5061
	conn.expect("+OK\r\n+OK\r\n")
	alone.Kill()
	conf := other + expandUnusedPort(" 127.0.0.1:<nobody>@<nobody> master - 0 0 1 connected 5061\n") + strings.Repeat("a", 40) + " :0@0 myself,master - 0 0 0 connected 1\nvars currentEpoch 1 lastVoteEpoch 0\n"
	if err := os.WriteFile(filepath.Join(dir, "nodes.conf"), []byte(conf), 0o644); err != nil {
		t.Fatal(err)
	}
	n := testNodeIn(t, dir, clusterArgs...)
	view := testClient(t, n.Addr().String()).ClusterNodes(t.Context()).Val()
	if want := "connected 1 12182 [5061-<-" + other + "]\n"; !strings.Contains(view, want) {
		t.Errorf("the node sees\n%swant %s", view, want)
	}
	n.Kill()

	alone = testNodeIn(t, dir)
	conn = dialRaw(t, alone)
	conn.send("SELECT 1\r\nSET k v\r\nSAVE\r\n")
	conn.expect("+OK\r\n+OK\r\n+OK\r\n")
	alone.Kill()
	args := append([]string{"--bind", "127.0.0.1", "--port", "0", "--dir", dir}, clusterArgs...)
	n, err := node.Start(t.Context(), node.Config{Args: args, AnyPort: true, Logger: slog.New(slog.DiscardHandler)})
	if err == nil {
		n.Kill()
	}
	if !errors.Is(err, clusterio.ErrKeysOutsideDB0) {
		t.Errorf("with keys in another database: %v; want %v", err, clusterio.ErrKeysOutsideDB0)
	}
}

// A replica that restarts with its RDB file asks only for what it has missed.
func TestClusterReplicaResumes(t *testing.T) {
	testset.All.Only(t)
	t.Parallel()
	for _, kinds := range []string{"oo", "ro"} {
		members := startMembers(t, kinds)
		formCluster(t, members)
		master, replica := members[0], members[1]
		master.do("set", "a", 1)
		await(t, "the replica has the key", func() error {
			if size := replica.do("dbsize"); size != int64(1) {
				return fmt.Errorf("it has %v", size)
			}
			return nil
		})
		replica.do("save")
		replica.kill()
		master.do("set", "b", 2)
		replica.start()
		awaitSameKeys(t, master, replica)
		if stats := info(t, master.c, "stats"); stats["sync_full"] != "1" || stats["sync_partial_ok"] != "1" {
			t.Errorf("%v has sent everything %s times, the rest %s times; want 1 full and 1 partial sync", master, stats["sync_full"], stats["sync_partial_ok"])
		}
	}
}
