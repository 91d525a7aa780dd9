package wiretest

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/node/redis/version"
	"redislab/node/testkit/recording"
	"redislab/node/testkit/testset"
)

func TestClusterOfValkey9(t *testing.T) {
	t.Parallel()
	for _, c := range []pairCase{
		{name: "databases", args: []string{"--cluster-databases", "3", "--notify-keyspace-events", "Eg"}, script: clusterDatabasesScript},
		{name: "one database", script: "select 1\nset b 1\nmove b 1\ncopy b {b}2 db 1\nswapdb 0 0\nconfig get databases"},
		{name: "announced", script: announcedScript},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			c.compareWith(t, version.Valkey91, recording.OpenOf(t, version.Valkey91))
		})
	}
}

// "b" is in slot 3300 of the first node, "user1000" in slot 3443.
const clusterDatabasesScript = `
	select 3
	set b zero
	set user1000 0
	select 1
	get b
	get a
	mset b one {b}2 2 {b}3 3
	move {b}2 2
	copy b {b}4 db 2
	swapdb 0 1
	cluster countkeysinslot 3300
	c| cluster getkeysinslot 3300 10
	c| cluster countkeysinslot 3300

	# a slot moves database by database
	A| cluster setslot 3300 importing $1
	cluster setslot 3300 migrating $2
	move b 2
	copy b {b}5 db 2
	copy b b db 1
	migrate 127.0.0.1 $port2 "" 1 5000 keys b {b}3
	get b
	c| get b
	c| multi
	c| select 1
	c| get b
	c| exec
	multi
	get b
	discard
	A| select 1
	A| asking
	A| get b
	cluster setslot 3300 node $2

	# the keys of a lost slot are deleted in all databases
	A| cluster setslot 3300 node $2
	until c| cluster countkeysinslot 3300 ~ 0
	select 2
	dbsize

	set user1000 2
	e| subscribe __keyevent@2__:del
	cluster flushslot 16384
	cluster flushslot 3443 now
	cluster flushslot 3443 sync x
	cluster flushslot 3443 async
	e| < 1
	dbsize
	c| dbsize
	A| select 0
	A| cluster reset
	A| cluster flushslots
`

const announcedScript = `
	A| config set cluster-announce-client-port 7 availability-zone east
	until get a ~ :7
	until cluster slots ~ east
	get a
	cluster slots
	A| cluster delslotsrange 8192 16383
	multi
	cluster delslotsrange 8192 16383
	cluster addslotsrange 8192 16383
	exec
	cluster bumpepoch
	set b 1
	until A| cluster info ~ cluster_slots_ok:16384
	A| cluster replicate $1
	until A| dbsize ~ 1
	A| cluster replicate no one
	A| dbsize
	until A| role ~ master
`

// By default, a cluster has several databases only if cluster-databases says so. It always has Valkey's new options.
func TestClusterDatabasesByDefault(t *testing.T) {
	t.Parallel()
	for count, want := range map[string]string{"1": "ERR SELECT is not allowed in cluster mode", "2": "<nil>"} {
		n := startNodeOfVersion(t, version.All, t.TempDir(), "--cluster-enabled", "yes", "--cluster-databases", count)
		if got := fmt.Sprint(testClient(t, n.Addr().String()).Do(t.Context(), "select", 1).Err()); got != want {
			t.Errorf("SELECT 1 with %s databases: %s, want %s", count, got, want)
		}
		mustDo(t, testClient(t, n.Addr().String()), "cluster", "replicate", "no", "one")
	}
}

// eachKind runs a test on our nodes and on real servers of a version, to show that the real ones pass it too.
func eachKind(t *testing.T, v version.Version, test func(t *testing.T, start func() *clusterMember)) {
	for name, real := range map[string]bool{"ours": false, "real": true} {
		t.Run(v.String()+" "+name, func(t *testing.T) {
			t.Parallel()
			test(t, func() *clusterMember {
				return startMember(t, real, v, "--cluster-node-timeout", generousNodeTimeout, "--cluster-allow-replica-migration", "no", "--logfile", "log")
			})
		})
	}
}

func TestMovedReplicaEndsShardSubscriptions(t *testing.T) {
	testset.All.Only(t)
	t.Parallel()
	for v, want := range map[version.Version]string{version.Redis70: "pong", version.Redis74: "sunsubscribe", version.Redis88: "sunsubscribe",
		version.Valkey80: "sunsubscribe", version.Valkey91: "sunsubscribe"} {
		eachKind(t, v, func(t *testing.T, start func() *clusterMember) {
			first, second, replica := start(), start(), start()
			formShards(t, []*clusterMember{first, second, replica}, 2, first)
			subscriber := dialCompat(t, replica.addr())
			subscriber.step(t, "ssubscribe b", nil)
			replica.do("cluster", "replicate", second.id)
			if got := subscriber.step(t, "ping", nil); !strings.Contains(got, want) {
				t.Errorf("the subscriber gets %q, want %s", got, want)
			}
		})
	}
}

func TestResetReplicaEndsShardSubscriptions(t *testing.T) {
	testset.All.Only(t)
	t.Parallel()
	for _, v := range append(recording.AllLater(), version.Redis70) {
		want := "sunsubscribe"
		if v == version.Redis70 {
			want = "pong"
		}
		eachKind(t, v, func(t *testing.T, start func() *clusterMember) {
			master, replica := start(), start()
			formShards(t, []*clusterMember{master, replica}, 1, master)
			subscriber := dialCompat(t, replica.addr())
			subscriber.step(t, "ssubscribe b", nil)
			replica.do("cluster", "reset")
			if got := subscriber.step(t, "ping", nil); !strings.Contains(got, want) {
				t.Errorf("the subscriber gets %q, want %s", got, want)
			}
		})
	}
}

func TestValkeySortsReplicas(t *testing.T) {
	testset.All.Only(t)
	t.Parallel()
	eachKind(t, version.Valkey80, func(t *testing.T, start func() *clusterMember) {
		members := []*clusterMember{start(), start(), start(), start()}
		slices.SortFunc(members, func(a, b *clusterMember) int { return strings.Compare(b.id, a.id) })
		formShards(t, members, 1, members[0], members[0], members[0])
		members[0].do("set", "b", 1) // CLUSTER SLOTS lists only replicas with an offset
		for _, m := range members {
			var nodes []redis.ClusterNode
			await(t, "all replicas are listed", func() error {
				//nolint:staticcheck // the test is about CLUSTER SLOTS
				if nodes = m.c.ClusterSlots(t.Context()).Val()[0].Nodes; len(nodes) != len(members) {
					return fmt.Errorf("%v lists %v", m, nodes)
				}
				return nil
			})
			if !slices.IsSortedFunc(nodes[1:], func(a, b redis.ClusterNode) int { return strings.Compare(a.ID, b.ID) }) {
				t.Errorf("%v lists %v, want the replicas sorted by ID", m, nodes)
			}
		}
	})
}

// Of two masters with slots, one dies. A third master has no slots, so in Valkey there is no majority for FAIL.
func TestOnlyVotersReportFailures(t *testing.T) {
	testset.All.Only(t)
	t.Parallel()
	for v, want := range map[version.Version]string{version.Redis88: "master,fail ", version.Valkey80: "master,fail? ", version.Valkey91: "master,fail? "} {
		eachKind(t, v, func(t *testing.T, start func() *clusterMember) {
			members := []*clusterMember{start(), start(), start()}
			voter, dead, empty := members[0], members[1], members[2]
			formShards(t, members[:2], 2)
			voter.do("cluster", "meet", "127.0.0.1", empty.port, empty.busPort)
			awaitHealth(t, members)
			dead.kill()
			empty.do("config", "set", "cluster-node-timeout", "500")
			voter.do("config", "set", "cluster-node-timeout", "500")
			empty.awaitText("cluster_state:fail", "cluster", "info")
			voter.awaitText("cluster_state:fail", "cluster", "info")
			await(t, "the voter's report has spread", func() error {
				if !strings.Contains(empty.view(), "master,fail ") && empty.do("cluster", "count-failure-reports", dead.id) != int64(1) {
					return fmt.Errorf("%v sees %s", empty, empty.view())
				}
				return nil
			})
			for _, m := range []*clusterMember{voter, empty} {
				m.awaitText(want+"- ", "cluster", "nodes")
			}
			if got := voter.do("cluster", "count-failure-reports", dead.id); v.IsValkey() && got != int64(0) {
				t.Errorf("the voter has %v reports, want 0", got)
			}
		})
	}
}

// The replica's log has the same steps from the failure to its new role, without a delay.
func TestBestReplicaStartsElectionAtOnce(t *testing.T) {
	testset.All.Only(t)
	t.Parallel()
	eachKind(t, version.Valkey91, func(t *testing.T, start func() *clusterMember) {
		members := []*clusterMember{start(), start(), start(), start()}
		master, replica := members[0], members[3]
		formShards(t, members, 3, master)
		master.do("set", "b", 1)
		awaitSameKeys(t, master, replica)
		killMaster(master, replica, members[:3])
		steps := regexp.MustCompile(`(?s)FAIL message received.*This is the best ranked replica and can initiate the election immediately\.` +
			`.*Start of election delayed for 0 milliseconds \(rank #0, primary rank #0, offset \d+\)\..*Starting a failover election for epoch \d+, node config epoch is \d+` +
			`.*Failover election won.*Setting myself to primary in shard.*Reconfiguring node \w+ \(127.0.0.1:\d+\) as primary for shard`)
		if log := strings.Join(logLinesIn(t, replica.dir), "\n"); !steps.MatchString(log) {
			t.Errorf("the replica logs\n%s\nwant %v", log, steps)
		}
	})
}

func TestBestEffortSaveOfNodesConf(t *testing.T) {
	t.Parallel()
	for behavior, survives := range map[string]bool{"sync": false, "best-effort": true} {
		dir := t.TempDir()
		n := startNodeOfVersion(t, version.Valkey91, dir, "--cluster-enabled", "yes", "--cluster-config-save-behavior", behavior)
		if err := os.RemoveAll(dir); err != nil {
			t.Skip("this system can't remove an open file:", err)
		}
		if err := testClient(t, n.Addr().String()).Do(t.Context(), "cluster", "bumpepoch").Err(); (err == nil) != survives {
			t.Errorf("%s: got %v, want the node to survive: %v", behavior, err, survives)
		}
	}
}

func TestNewReplicaInheritsOpenSlots(t *testing.T) {
	testset.All.Only(t)
	t.Parallel()
	for _, v := range []version.Version{version.Valkey80, version.Valkey91} {
		eachKind(t, v, func(t *testing.T, start func() *clusterMember) {
			master, other := start(), start()
			formShards(t, []*clusterMember{master, other}, 2)
			master.do("cluster", "setslot", 1, "migrating", other.id)
			master.do("cluster", "setslot", 16383, "importing", other.id)
			for _, replica := range []*clusterMember{start(), startMember(t, false, version.All, "--cluster-node-timeout", generousNodeTimeout)} {
				master.do("cluster", "meet", "127.0.0.1", replica.port, replica.busPort)
				replica.awaitText("cluster_state:ok", "cluster", "info")
				replica.do("cluster", "replicate", master.id)
				replica.awaitText("[1->-"+other.id+"] [16383-<-"+other.id+"]", "cluster", "nodes")
			}
		})
	}
}

// Three real servers and three of our nodes form a cluster, in which each master has a replica of the other kind. A real master and one of
// ours are killed and take over again, and slots move both ways, while a client writes.
func TestClusterWithNewestServers(t *testing.T) {
	t.Parallel()
	for _, c := range [][2]version.Version{{version.Redis88, version.Redis88}, {version.Redis88, version.All}, {version.Valkey91, version.Valkey91}, {version.Valkey91, version.All}} {
		t.Run(c[0].String()+" and "+c[1].String(), func(t *testing.T) {
			recording.RequireServerOf(t, c[0])
			t.Parallel()
			failOverAndReshard(t, c[0], c[1])
		})
	}
}

func failOverAndReshard(t *testing.T, real, ours version.Version) {
	calm := []string{"--cluster-node-timeout", generousNodeTimeout, "--logfile", "log"}
	var members []*clusterMember
	for i := range 6 {
		members = append(members, startMember(t, i%2 == 0, []version.Version{real, ours}[i%2], calm...))
	}
	formCluster(t, members)
	client := startTraffic(t, members)
	for place, tag := range []string{"{b}", "{c}"} { // a slot of each of the two masters
		master, replica, other := members[place], members[place+3], members[1-place]
		shard := awaitShard(t, master, replica)
		killMaster(master, replica, members[:3])
		master.start(calm...)
		master.awaitRole(replica)
		awaitHealth(t, members)
		client.awaitAllRewritten()
		master.do("cluster", "failover")
		master.awaitRole(nil)
		replica.awaitRole(master)
		awaitHealth(t, members)
		master.do("set", tag+"string", "v")
		master.do("hset", tag+"hash", "f", "v")
		master.do("xadd", tag+"stream", "1-1", "f", "v")
		master.do("xgroup", "create", tag+"stream", "g", "0")
		moveSlot(t, tag, master, other, members)
		if got := fmt.Sprintln(other.do("get", tag+"string"), other.do("hlen", tag+"hash"), other.do("xlen", tag+"stream")); got != "v 1 1\n" {
			t.Errorf("from %v to %v: %s; want %q", master, other, got, "v 1 1\n")
		}
		client.checkNoWriteLost("a manual failover and a moved slot")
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
