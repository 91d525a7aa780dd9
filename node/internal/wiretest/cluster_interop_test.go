package wiretest

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"redislab/node/testkit/recording"
	"redislab/node/testkit/testset"
)

// generousNodeTimeout is a node timeout at which a busy machine causes no failover.
const generousNodeTimeout = "10000"

// killMaster kills a master and waits until its replica has taken over. Only the other masters are impatient meanwhile: together they can
// declare the dead one failed, but not each other.
func killMaster(master, replica *clusterMember, masters []*clusterMember) {
	setTimeout := func(ms string) {
		for _, m := range masters {
			if m != master {
				m.do("config", "set", "cluster-node-timeout", ms)
			}
		}
	}
	master.kill()
	setTimeout("500")
	replica.awaitRole(nil)
	setTimeout(generousNodeTimeout)
}

// Three real nodes and three of ours form one cluster, in which each master has a replica of the other kind. A client writes and reads
// while masters are killed and come back, hand over, and give slots to each other.
func TestMixedCluster(t *testing.T) {
	t.Parallel()
	calm := []string{"--cluster-node-timeout", generousNodeTimeout}
	members := startMembers(t, "rororo", calm...)
	formCluster(t, members)
	client := startTraffic(t, members)
	for place := range 3 { // a real master with our replica, the reverse, and the first combination again
		master, replica := members[place], members[place+3]
		killMaster(master, replica, members[:3])
		master.start(calm...)
		master.awaitRole(replica)
		awaitHealth(t, members)
		client.awaitAllRewritten()
		master.do("cluster", "failover")
		master.awaitRole(nil)
		replica.awaitRole(master)
		awaitHealth(t, members)
		client.checkNoWriteLost("a manual failover")
	}
	// Slots that have just moved do not go to a real node again: 7.0.15 sometimes loses the last one then, even between real nodes.
	reshard(t, members[1], members[2], 20)
	awaitHealth(t, members)
	reshard(t, members[0], members[1], 20)
	awaitHealth(t, members)
	client.checkNoWriteLost("resharding")
	for _, replica := range members[3:] {
		replica.kill()
		client.checkNoWriteLost("the end of a replica")
		replica.start(calm...)
	}
	awaitHealth(t, members)
	client.stop()
	for i, m := range members[:3] {
		awaitSameKeys(t, m, members[3+i])
	}
}

// awaitSameKeys waits until a replica has its master's data.
func awaitSameKeys(t testing.TB, master, replica *clusterMember) {
	t.Helper()
	await(t, "the replica has the same keys", func() error {
		if want, got := master.do("debug", "digest"), replica.do("debug", "digest"); want != got {
			return fmt.Errorf("%v has %v, %v has %v", master, want, replica, got)
		}
		return nil
	})
}

// Each subcommand of redis-cli --cluster works on our nodes while a client keeps writing and reading.
func TestClusterTool(t *testing.T) {
	t.Parallel()
	recording.RequireServer(t)
	for _, program := range []string{"redis-cli", "redis-benchmark"} {
		testset.Peer(t, program)
	}
	members := startMembers(t, "oooooooo", "--cluster-node-timeout", generousNodeTimeout)
	six, extra := members[:6], members[6:]
	addr := six[0].addr()
	create := []string{"create", "--cluster-replicas", "1", "--cluster-yes"}
	for _, m := range six {
		create = append(create, m.addr())
	}
	runClusterCLI(t, "[OK] All 16384 slots covered.", create...)
	awaitHealth(t, six)
	client := startTraffic(t, six)

	runClusterCLI(t, "[OK] All 16384 slots covered.", "check", addr)
	runClusterCLI(t, "keys in 3 masters", "info", addr)
	reshard(t, six[0], six[1], 100)
	awaitHealth(t, six)
	runClusterCLI(t, "Rebalancing across 3 nodes", "rebalance", addr, "--cluster-threshold", "1")
	awaitHealth(t, six)
	six[0].do("cluster", "setslot", 100, "migrating", six[1].id)
	runClusterCLI(t, "[OK] All 16384 slots covered.", "fix", addr)
	awaitHealth(t, six)
	runClusterCLI(t, "[OK] New node added correctly", "add-node", extra[0].addr(), addr)
	awaitHealth(t, members[:7])
	runClusterCLI(t, "[OK] New node added correctly", "add-node", extra[1].addr(), addr, "--cluster-slave", "--cluster-master-id", six[0].id)
	awaitHealth(t, members)
	for _, m := range extra {
		runClusterCLI(t, "CLUSTER RESET SOFT", "del-node", addr, m.id)
	}
	awaitHealth(t, six)
	runClusterCLI(t, six[5].addr()+": PONG", "call", addr, "ping")
	runClusterCLI(t, "6 OK, 0 ERR", "set-timeout", addr, "20000")
	client.checkNoWriteLost("redis-cli --cluster")

	folder := t.TempDir()
	runClusterCLI(t, "Backup created", "backup", addr, folder)
	if files, _ := filepath.Glob(filepath.Join(folder, "*.rdb")); len(files) != 3 {
		t.Errorf("the backup has %v, want 3 files", files)
	}
	other := testNode(t)
	if err := testClient(t, other.Addr().String()).MSet(t.Context(), "a", 1, "b", 2, "c", 3).Err(); err != nil {
		t.Fatal(err)
	}
	runClusterCLI(t, "Migrating", "import", addr, "--cluster-from", other.Addr().String(), "--cluster-copy")
	if got := client.c.Get(t.Context(), "c").Val(); got != "3" {
		t.Errorf("an imported key has %q, want %q", got, "3")
	}
	ctx, cancel := context.WithTimeout(t.Context(), testTimeout)
	defer cancel()
	out, err := exec.CommandContext(ctx,
		"redis-benchmark",
		"--cluster",
		"-p",
		strconv.Itoa(six[0].port),
		"-n",
		"300",
		"-c",
		"6",
		"-t",
		"set,get",
		"-q",
	).CombinedOutput()
	if err != nil || strings.Count(string(out), "requests per second") < 2 {
		t.Errorf("redis-benchmark --cluster: %v\n%s", err, out)
	}
	client.checkNoWriteLost("the rest")
}
