package wiretest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"redislab/node/redis/slot"
	"redislab/node/redis/version"
	"redislab/node/resp"
	"redislab/node/testkit/recording"
	"redislab/node/testkit/testset"
)

func TestClusterCompatLater(t *testing.T) {
	t.Parallel()
	for _, v := range recording.AllLater() {
		for _, c := range []pairCase{{name: "later", script: laterVersionsScript}, {name: "usage", script: slotUsageScript}} {
			if c.name == "usage" && !v.IsValkey() {
				continue
			}
			t.Run(c.name+"@"+v.String(), func(t *testing.T) {
				t.Parallel()
				c.compareWith(t, v, recording.OpenOf(t, v))
			})
		}
	}
}

const laterVersionsScript = `
	mset b 1 {b}2 2
	d| watch b
	A| cluster setslot 3300 importing $1
	A| cluster setslot 3300 node $2
	until cluster countkeysinslot 3300 ~ 0
	d| multi
	d| exec
	config get databases
	copy user1000 {user1000}2 db 1
	multi
	set user1000 1
	set c 1
	get a
	exec
	cluster setslot 3443 migrating $2
	multi
	spublish user1000 hello
	exec
	e| ssubscribe user1000
	e| sunsubscribe user1000
	cluster forget $2
	cluster forget $2
`

const slotUsageScript = `
	set b 1
	cluster slot-stats slotsrange 3300 3300
	config set cluster-slot-stats-enabled yes
	set b 0123456789
	get b
	lpush b x
	get a
	cluster slot-stats slotsrange 3300 3300
	e| ssubscribe {b}x
	spublish {b}x hello
	e| < 1
	cluster slot-stats slotsrange 3300 3300
	mset user1000 1 {user1000}2 2
	cluster slot-stats orderby network-bytes-in limit 3
	cluster slot-stats orderby key-count limit 2
	config resetstat
	cluster slot-stats slotsrange 3300 3300
	get b
	cluster delslots 3300
	cluster addslots 3300
	cluster slot-stats slotsrange 3300 3300
	config set cluster-announce-client-ipv4 127.0.0.9 cluster-announce-client-ipv6 ::9
	until A| get b ~ 127.0.0.9
	A| get b
`

// hideTimes hides cpu-usec in the reply of CLUSTER SLOT-STATS.
func hideTimes(_ []string, r *reply) {
	for _, entry := range r.items {
		if figures := entry.items[1].items; len(figures) > 3 {
			figures[3].text = "0"
		}
	}
}

// usageOf returns cpu-usec, network-bytes-in and network-bytes-out of the slot of a key.
func (m *clusterMember) usageOf(key string) (usec, in, out int64) {
	at := slot.Of([]byte(key))
	figures := m.do("cluster", "slot-stats", "slotsrange", at, at).([]any)[0].([]any)[1]
	if list, ok := figures.([]any); ok {
		return list[3].(int64), list[5].(int64), list[7].(int64)
	}
	named := figures.(map[any]any)
	return named["cpu-usec"].(int64), named["network-bytes-in"].(int64), named["network-bytes-out"].(int64)
}

// awaitText waits until the reply to a command contains a text.
func (m *clusterMember) awaitText(text string, words ...any) {
	m.t.Helper()
	await(m.t, fmt.Sprint(words, " says ", text), func() error {
		if reply := fmt.Sprint(m.c.Do(m.t.Context(), words...).Result()); !strings.Contains(reply, text) {
			return fmt.Errorf("%v says %s", m, reply)
		}
		return nil
	})
}

// Each byte counts once. Valkey 8.0.1 counts the replies inside a transaction or script twice, and of a script without flags nothing else.
func TestSlotUsageOfScriptsAndTransactions(t *testing.T) {
	testset.All.Only(t)
	t.Parallel()
	m := startMember(t, false, version.All, "--cluster-slot-stats-enabled", "yes")
	m.do("cluster", "addslotsrange", 0, slot.Count-1)
	m.awaitText("cluster_state:ok", "cluster", "info")
	tx := m.c.TxPipeline()
	tx.Set(t.Context(), "b", 1, 0)
	if _, err := tx.Exec(t.Context()); err != nil {
		t.Fatal(err)
	}
	if _, in, out := m.usageOf("b"); in != 15+27+14 || out != int64(len("*1\r\n+OK\r\n")) {
		t.Errorf("a transaction: %d bytes in, %d out; want %d in and 9 out", in, out, 15+27+14)
	}
	const script = "for i = 1, 1000 do redis.call('get', KEYS[1]) end return 1"
	m.do("eval", script, 1, "a")
	if usec, in, out := m.usageOf("a"); usec == 0 || in != int64(len(resp.AppendCommand(nil, "eval", script, "1", "a"))) || out != int64(len(":1\r\n")) {
		t.Errorf("a script: %d µs, %d bytes in, %d out; want some time, the command's length in and 4 out", usec, in, out)
	}
}

// A master that speaks Valkey carries out CLUSTER SETSLOT after its replicas. The real one needs a real replica to do so.
func TestSetSlotIsReplicated(t *testing.T) {
	testset.All.Only(t)
	t.Parallel()
	for name, real := range map[string]bool{"ours": false, "real": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			args := []string{"--cluster-node-timeout", generousNodeTimeout, "--cluster-slot-stats-enabled", "yes", "--cluster-allow-replica-migration", "no"}
			master, target := startMember(t, real, version.Valkey80, args...), startMember(t, false, version.Valkey80, args...)
			replica, ours := startMember(t, real, version.Valkey80, args...), startMember(t, false, version.All, args...)
			members := []*clusterMember{master, target, replica, ours}
			formShards(t, members, 2, master, master)
			master.do("set", "b", 1)
			master.awaitText("2", "wait", 2, 100)
			const set, ok = 27, 5
			if _, in, out := master.usageOf("b"); in != set || out != ok+2*set {
				t.Errorf("%d bytes in, %d out; want %d and %d", in, out, set, ok+2*set)
			}
			master.do("cluster", "setslot", 3300, "migrating", target.id, "timeout", 0)
			for _, m := range []*clusterMember{master, replica, ours} {
				m.awaitText("[3300->-"+target.id+"]", "cluster", "nodes")
			}
			for _, m := range members[2:] {
				await(t, "the replica is in the shard and reads light headers", func() error {
					master.do("spublish", "b", "hello")
					if info := m.do("cluster", "info").(string); !strings.Contains(info, "publishshard_received") {
						return fmt.Errorf("%v says %s", m, info)
					}
					return nil
				})
			}
			target.do("publish", "c", "to the real one too")
			master.awaitText("publish_received:1", "cluster", "info")
			if !real {
				checkSetSlotTimeout(t, master, replica, target)
			}
		})
	}
}

// checkSetSlotTimeout keeps a replica from acknowledging.
func checkSetSlotTimeout(t *testing.T, master, replica, target *clusterMember) {
	replica.node.Pause()
	defer replica.node.Resume()
	err := master.c.Do(t.Context(), "cluster", "setslot", 1, "migrating", target.id, "timeout", 20).Err()
	if nodes := master.do("cluster", "nodes").(string); err == nil || !strings.HasPrefix(err.Error(), "NOREPLICAS") || strings.Contains(nodes, "[1->") {
		t.Errorf("%v\n%s\nwant NOREPLICAS and slot 1 not migrating", err, nodes)
	}
}

// moveSlot moves the slot of a key with all its keys.
func moveSlot(t testing.TB, key string, from, to *clusterMember, members []*clusterMember) {
	t.Helper()
	at := slot.Of([]byte(key))
	to.do("cluster", "setslot", at, "importing", from.id)
	from.do("cluster", "setslot", at, "migrating", to.id)
	for _, name := range from.do("cluster", "getkeysinslot", at, 1000).([]any) {
		from.do("migrate", "127.0.0.1", to.port, name, 0, testTimeout.Milliseconds())
	}
	to.do("cluster", "setslot", at, "node", to.id)
	from.do("cluster", "setslot", at, "node", to.id)
	awaitHealth(t, members)
}

// Redis 7.0, Redis 7.4 and Valkey 8.0 are masters, and each has one of our nodes as its replica. In turn, each master is killed and comes
// back as the replica of our node, which gives a slot to the next real master and takes one from it. Then the real one takes over again.
//
// No server reads a newer format than its own, in a full sync or from MIGRATE: 7.0 has 10, Valkey 8.0 has 11, and 7.4 has 12. So the real
// ones can replicate and move keys only in that order. Our node reads all three and writes 10, also when it passes a moved key on to
// its replica.
func TestClusterOfAllVersions(t *testing.T) {
	t.Parallel()
	kinds := []version.Version{version.Redis70, version.Redis74, version.Valkey80}
	for _, v := range kinds {
		recording.RequireServerOf(t, v)
	}
	calm := []string{"--cluster-node-timeout", generousNodeTimeout, "--logfile", "log"}
	var members []*clusterMember
	for _, v := range kinds {
		members = append(members, startMember(t, true, v, calm...))
	}
	for range kinds {
		members = append(members, startMember(t, false, version.All, calm...))
	}
	formCluster(t, members)
	client := startTraffic(t, members)
	tags := [][2]string{{"{b}", "{user1000}"}, {"{c}", "{g}"}, {"{a}", "{d}"}} // two slots of each master
	for place := range kinds {
		master, replica, next := members[place], members[place+3], (place+1)%3
		shard := awaitShard(t, master, replica)
		killMaster(master, replica, members[:3])
		master.start(calm...)
		master.awaitRole(replica)
		awaitHealth(t, members)
		client.awaitAllRewritten()
		for tag, way := range map[string][2]*clusterMember{tags[place][0]: {replica, members[next]}, tags[next][1]: {members[next], replica}} {
			way[0].do("set", tag+"string", "v")
			way[0].do("sadd", tag+"set", "x", "y")
			way[0].do("xadd", tag+"stream", "1-1", "f", "v")
			moveSlot(t, tag, way[0], way[1], members)
			if got := fmt.Sprintln(way[1].do("get", tag+"string"), way[1].do("scard", tag+"set"), way[1].do("xlen", tag+"stream")); got != "v 2 1\n" {
				t.Errorf("from %v to %v: %s; want %q", way[0], way[1], got, "v 2 1\n")
			}
		}
		master.do("cluster", "failover")
		master.awaitRole(nil)
		replica.awaitRole(master)
		awaitHealth(t, members)
		client.checkNoWriteLost("moved slots and a manual failover")
		if now := awaitShard(t, master, replica); now != shard {
			t.Errorf("the shard of %v was %v and is %v", master, shard, now)
		}
	}
	client.stop()
	for i, m := range members[:3] {
		awaitSameKeys(t, m, members[3+i])
	}
	checkNoPacketWarnings(t, members)
}

// awaitShard waits until a replica is in its master's shard, and returns the ID.
func awaitShard(t testing.TB, master, replica *clusterMember) any {
	t.Helper()
	if master.speaks != version.Redis70 {
		replica.awaitText(master.do("cluster", "myshardid").(string), "cluster", "myshardid")
	}
	return replica.do("cluster", "myshardid")
}

// checkNoPacketWarnings fails the test if a real server has logged anything about the packets that it got.
func checkNoPacketWarnings(t testing.TB, members []*clusterMember) {
	t.Helper()
	for _, m := range members {
		log, _ := os.ReadFile(filepath.Join(m.dir, "log"))
		for line := range strings.Lines(string(log)) {
			fromRedis74 := m.speaks == version.Redis70 && strings.Contains(line, "extension type 3")
			if strings.Contains(line, "# Received") && !strings.Contains(line, "replication offset") && !fromRedis74 || strings.Contains(line, "Bad message") {
				t.Fatalf("%v: %s; want no complaint about a packet", m, line)
			}
		}
	}
}

// Our nodes tell each other names, shards and forgotten nodes, but not Redis 7.0, which would warn of each.
func TestRedis70GetsNoExtensions(t *testing.T) {
	t.Parallel()
	args := []string{"--cluster-node-timeout", generousNodeTimeout, "--cluster-announce-hostname", "host", "--logfile", "log"}
	old := startMember(t, true, version.Redis70, args...)
	args = append(args, "--cluster-announce-human-nodename", "name", "--cluster-ping-interval", "100")
	master, replica, gone := startMember(t, false, version.All, args...), startMember(t, false, version.All, args...), startMember(t, false, version.All, args...)
	formShards(t, []*clusterMember{old, master, replica, gone}, 2, master, old)
	awaitShard(t, master, replica)
	gone.kill()
	master.do("cluster", "forget", gone.id)
	replica.awaitText("cluster_known_nodes:3", "cluster", "info")
	old.awaitText("cluster_known_nodes:4", "cluster", "info")
	if log, err := os.ReadFile(filepath.Join(old.dir, "log")); err != nil || strings.Contains(string(log), "extension") {
		t.Errorf("%v\n%s\nwant a log that mentions no extension", err, log)
	}
}
