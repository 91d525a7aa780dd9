package wiretest

import (
	"context"
	"fmt"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/node/testkit/freeport"
	"redislab/node/testkit/recording"
	"redislab/node/testkit/testcert"
	"redislab/node/testkit/testset"
)

// tlsReplicationFixture are servers that replicate by TLS, each with a port of its own for it. Clients come in without.
type tlsReplicationFixture struct {
	ca *testcert.Authority
	t  *testing.T
}

// args returns the directives of a server whose port for TLS is the second result.
func (l tlsReplicationFixture) args(name string, more ...string) ([]string, int) {
	port := freeport.For(l.t)
	return append(append(tlsArgs(l.ca, l.ca.Issue(name), port), "--tls-replication", "yes"), more...), port
}

// TestReplicationWithTLS has a real server on one side of the link, then on the other, then on neither.
func TestReplicationWithTLS(t *testing.T) {
	t.Parallel()
	ours := func(t *testing.T, args []string) string { return testNode(t, args...).Addr().String() }
	real := func(t *testing.T, args []string) string { return redisPeer(t, t.TempDir(), args...) }
	for _, c := range []struct {
		name            string
		master, replica func(*testing.T, []string) string
		diskless        string
	}{{"ours of a real one", real, ours, "yes"}, {"a real one of ours", ours, real, "yes"}, {"ours of ours", ours, ours, "yes"},
		{"ours of a real one by disk", real, ours, "no"}, {"a real one of ours by disk", ours, real, "no"}} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			ctx, l := context.Background(), tlsReplicationFixture{testcert.New(t), t}
			args, port := l.args("master", "--repl-diskless-sync", c.diskless)
			first := c.master(t, args)
			args, _ = l.args("replica")
			second := c.replica(t, args)
			master, replica := testClient(t, first), testClient(t, second)
			fillAllTypes(t, master)
			if err := replica.Do(ctx, "replicaof", "127.0.0.1", port).Err(); err != nil {
				t.Fatal(err)
			}
			awaitInSync(t, master, replica)
			checkSameData(t, first, second)
			syncs := info(t, master, "stats")["sync_full"]
			dropLinks(t, master)
			if err := master.Set(ctx, "after", strings.Repeat("x", 1<<17), 0).Err(); err != nil {
				t.Fatal(err)
			}
			awaitInSync(t, master, replica)
			checkSameData(t, first, second)
			if got := info(t, master, "stats")["sync_full"]; got != syncs {
				t.Errorf("%s full syncs, had %s: the replica has not gone on from where it was", got, syncs)
			}
		})
	}
}

// dropLinks has a master close the connections of its replicas.
func dropLinks(t *testing.T, master *redis.Client) {
	t.Helper()
	if err := master.Do(context.Background(), "client", "kill", "type", "replica").Err(); err != nil {
		t.Fatal(err)
	}
}

// TestRedisCLIWithTLS speaks to a node as people do.
func TestRedisCLIWithTLS(t *testing.T) {
	t.Parallel()
	recording.RequireServer(t)
	cli := testset.Peer(t, "redis-cli")
	ca, port := testcert.New(t), freeport.For(t)
	testNode(t, tlsArgs(ca, ca.IssueRSA("server", 2048), port)...)
	client := ca.Issue("client")
	for _, c := range []struct{ args, say, want string }{
		{"", "set k v\nget k\n", "OK\nv\n"},
		{"--tls-ciphers ECDHE-RSA-AES128-GCM-SHA256 --tls-ciphersuites TLS_CHACHA20_POLY1305_SHA256", "get k\n", "v\n"},
		{"-3", "hello 3\nquit\n", "server"},
	} {
		ctx, cancel := context.WithTimeout(context.Background(), testTimeout)
		defer cancel()
		words := append([]string{"-p", strconv.Itoa(port), "--tls", "--cacert", ca.File, "--cert", client.Cert, "--key", client.Key}, strings.Fields(c.args)...)
		cmd := exec.CommandContext(ctx, cli, words...)
		cmd.Stdin = strings.NewReader(c.say)
		out, err := cmd.CombinedOutput()
		if err != nil || !strings.HasPrefix(string(out), c.want) {
			t.Errorf("%s: got %q, %v; want the prefix %q", c.say, out, err, c.want)
		}
	}
}

// TestClusterWithTLS has real servers and ours on one bus. All of them tell a client the ports of its own kind.
func TestClusterWithTLS(t *testing.T) {
	t.Parallel()
	ca := testcert.New(t)
	var members []*clusterMember
	tlsPorts := map[string]int{}
	for _, kind := range []string{"o", "r", "r", "o"} {
		port := freeport.For(t)
		m := startMembers(t, kind, append(tlsArgs(ca, ca.Issue("node"), port), "--tls-cluster", "yes", "--tls-replication", "yes")...)[0]
		members, tlsPorts[m.id] = append(members, m), port
	}
	for i, m := range members[:2] {
		m.do("cluster", "addslotsrange", i*8192, i*8192+8191)
		m.do("cluster", "set-config-epoch", i+1)
	}
	for _, m := range members[1:] {
		members[0].do("cluster", "meet", "127.0.0.1", tlsPorts[m.id], m.busPort)
	}
	for i, m := range members[2:] {
		await(t, "the replica knows its master", func() error { return m.c.Do(t.Context(), "cluster", "replicate", members[i].id).Err() })
	}
	awaitHealth(t, members)
	conf := ca.Issue("client").Config()
	secured := func(m *clusterMember) *redis.Client { return testTLSClient(t, loopbackAddr(tlsPorts[m.id]), conf) }
	for _, m := range members {
		for id, port := range tlsPorts {
			plain := members[slices.IndexFunc(members, func(m *clusterMember) bool { return m.id == id })].port
			for c, want := range map[*redis.Client]int{m.c: plain, secured(m): port} {
				if nodes := c.ClusterNodes(t.Context()).Val(); !strings.Contains(nodes, fmt.Sprintf("%s 127.0.0.1:%d@", id, want)) {
					t.Errorf("%v: CLUSTER NODES has not %s at port %d:\n%s", m, id, want, nodes)
				}
			}
		}
	}
	for _, way := range []func(*clusterMember) *redis.Client{func(m *clusterMember) *redis.Client { return m.c }, secured} {
		for _, words := range [][]any{{"cluster", "slots"}, {"get", "a"}, {"get", "b"}} {
			mine, other := way(members[0]), way(members[1])
			if words[1] != "slots" { // each asks the one that has not got the key
				mine, other = way(members[3]), way(members[2])
			}
			a, aErr := mine.Do(t.Context(), words...).Result()
			b, bErr := other.Do(t.Context(), words...).Result()
			if fmt.Sprint(a, aErr) != fmt.Sprint(b, bErr) {
				t.Errorf("%v: %v, %v; a real server says %v, %v", words, a, aErr, b, bErr)
			}
		}
	}
	client := redis.NewClusterClient(&redis.ClusterOptions{Addrs: []string{loopbackAddr(tlsPorts[members[0].id])}, TLSConfig: conf, ReadTimeout: testTimeout})
	defer client.Close()
	for i := range 100 {
		if err := client.Set(t.Context(), strconv.Itoa(i), i, 0).Err(); err != nil {
			t.Fatal(err)
		}
	}
	migrateWithTLS(t, members[0], members[1], tlsPorts)
	migrateWithTLS(t, members[1], members[0], tlsPorts)
}

// migrateWithTLS moves the first key that a master has to another one.
func migrateWithTLS(t *testing.T, from, to *clusterMember, tlsPorts map[string]int) {
	t.Helper()
	key := from.do("randomkey").(string)
	at := from.do("cluster", "keyslot", key)
	to.do("cluster", "setslot", at, "importing", from.id)
	from.do("cluster", "setslot", at, "migrating", to.id)
	if got := from.do("migrate", "127.0.0.1", tlsPorts[to.id], key, 0, 5000); got != "OK" {
		t.Errorf("MIGRATE from %v: got %v, want %q", from, got, "OK")
	}
	for _, m := range []*clusterMember{to, from} {
		m.do("cluster", "setslot", at, "node", to.id)
	}
	if got := to.do("exists", key); got != int64(1) {
		t.Errorf("%v does not have %s", to, key)
	}
}

// TestSentinelsWithTLS kills a master that sentinels of both kinds know by its port for TLS.
func TestSentinelsWithTLS(t *testing.T) {
	t.Parallel()
	l := tlsReplicationFixture{testcert.New(t), t}
	var plain, secured []string
	for _, start := range []func([]string) string{
		func(args []string) string { return testNode(t, args...).Addr().String() },
		func(args []string) string { return redisPeer(t, t.TempDir(), args...) },
		func(args []string) string { return testNode(t, args...).Addr().String() },
	} {
		args, port := l.args("server")
		if len(secured) > 0 {
			_, master := hostPort(t, secured[0])
			args = append(args, "--replicaof", "127.0.0.1", master)
		}
		plain, secured = append(plain, start(args)), append(secured, loopbackAddr(port))
	}
	for _, addr := range plain[1:] {
		awaitInSync(t, testClient(t, plain[0]), testClient(t, addr))
	}
	var ws []testSentinel
	for _, kind := range "oro" {
		args, _ := l.args("sentinel")
		var lines []string
		for i := 0; i < len(args); i += 2 {
			lines = append(lines, strings.TrimPrefix(args[i], "--")+" "+args[i+1])
		}
		ws = append(ws, startSentinel(t, kind, secured[0], 2, lines...))
	}
	awaitSentinels(t, ws)
	stopServer(t, plain[0])
	promoted := awaitSentinelAgreement(t, ws)
	at := slices.Index(secured, promoted)
	if at < 1 {
		t.Fatalf("the sentinels' master is %s, servers are %s; want one of the replicas", promoted, secured)
	}
	_, port := hostPort(t, promoted)
	other := testClient(t, plain[3-at])
	await(t, "the other replica follows", func() error {
		if r, err := replicationInfo(other); err != nil || r["master_port"] != port || r["master_link_status"] != "up" {
			return fmt.Errorf("it follows %s, link %s, %v", r["master_port"], r["master_link_status"], err)
		}
		return nil
	})
}
