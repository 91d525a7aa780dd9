package launch_test

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/internal/tests/labtest"
	"redislab/lab/internal/tests/testkit"
)

// keptFolderAfter returns a folder that a lab has left after it has set the key hello and run a script.
func keptFolderAfter(t *testing.T, topology, script string) string {
	t.Helper()
	dir := t.TempDir()
	l := lab.Run(t, labtest.TopologyOf(t, topology), inproc.Sim(), lab.Dir(dir))
	labtest.DoAll(t, l, strings.Split("@node-1 SET hello paid; "+script, "; ")...)
	testkit.Must(t, l.Close())
	return dir
}

// timedReopening starts a lab as up does, and returns it with the time that took and the error of its wait.
func timedReopening(t *testing.T, topology, dir string) (*lab.Lab, time.Duration, error) {
	t.Helper()
	began := time.Now()
	l, err := lab.Start(t.Context(), labtest.TopologyOf(t, topology), inproc.Sim(), lab.Dir(dir), lab.HoldFailoversUntilReady())
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, l.Close()) })
	err = l.WaitReady(t.Context())
	return l, time.Since(began), err
}

func TestKeptLabThatServesStartsWithANotice(t *testing.T) {
	for name, c := range map[string]struct {
		first, script, second, notice, repair string
		within                                time.Duration
	}{
		"an open slot": {"cluster:3,0", "open-slot 866 node-2", "cluster:3,0",
			"…open slots 1 (866 from node-1 to node-2)…`fix-slots`…", "fix-slots", 10 * time.Second},
		"del-node": {"cluster:3,1", "del-node node-6", "cluster:3,1",
			"node-6 runs, but isn't in the cluster…", "add-node node-6", 10 * time.Second},
		"a kill after a reshard": {"cluster:3,0", "@node-1 SAVE; reshard 1000 node-1 node-2; kill node-1",
			"cluster:3,0", "…open slots…", "fix-slots", 10 * time.Second},
		"another master": {"cluster:3,0", "wait 1s", "cluster:4,0",
			"node-4 is new in this folder, and has joined its cluster without slots…", "reshard 9 node-3 node-4",
			20 * time.Second},
		"more replicas": {"cluster:3,0", "wait 1s", "cluster:3,1",
			"node-4 is new … as a replica of node-1\n…", "wait 1s", 20 * time.Second},
		"a replica that can't sync": {"one-to-one", "wait 1s", "one-to-one requirepass=right node-2.masteruser=nobody",
			"…replicas in sync 0/1 (node-2 has no link…", "@node-2 CONFIG SET masteruser default", 25 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			inproc.Bubble(t, func(t *testing.T) {
				l, took, err := timedReopening(t, c.second, keptFolderAfter(t, c.first, c.script))
				testkit.Must(t, err)
				testkit.Match(t, "notices", labtest.KeptDataNotices(l), c.notice)
				if took > c.within {
					t.Errorf("the start took %s, want at most %s", took, c.within)
				}
				labtest.DoAll(t, l, c.repair)
				testkit.Must(t, l.WaitReady(t.Context()))
				testkit.Equal(t, "hello", labtest.MasterOfKey(t, l, "hello").Client().Get(t.Context(), "hello").Val(), "paid")
			})
		})
	}
}

func TestKeptLabThatCannotServeFailsWithAdviceThatWorks(t *testing.T) {
	const partial = "cluster:3,0 cluster-require-full-coverage=no"
	for name, c := range map[string]struct{ first, script, second, failure, advised string }{
		"fewer masters": {"cluster:4,0", "wait 1s", "cluster:3,0",
			"…slots 12288-16383 belong to node-4; this topology lacks node-4…", "cluster:4,0"},
		"a slot without a master": {"cluster:3,0",
			"@node-1 CLUSTER DELSLOTS 5; wait 1s; @node-2 CLUSTER DELSLOTS 5; @node-3 CLUSTER DELSLOTS 5", "cluster:3,0",
			"…slots 5 have no master; …add cluster-require-full-coverage=no…", partial},
		"a slot that its master has given up": {"cluster:3,0", "@node-1 CLUSTER DELSLOTS 5", "cluster:3,0",
			"…has made no progress for …add cluster-require-full-coverage=no…", partial},
	} {
		t.Run(name, func(t *testing.T) {
			inproc.Bubble(t, func(t *testing.T) {
				dir := keptFolderAfter(t, c.first, c.script)
				l, took, err := timedReopening(t, c.second, dir)
				testkit.Match(t, "WaitReady", err, c.failure)
				if took > 30*time.Second {
					t.Errorf("the start took %s, want at most 30s", took)
				}
				testkit.Must(t, l.Close())
				l = lab.Run(t, labtest.TopologyOf(t, c.advised), inproc.Sim(), lab.Dir(dir))
				testkit.Equal(t, "hello", l.MustNode("node-1").Client().Get(t.Context(), "hello").Val(), "paid")
			})
		})
	}
}

func TestKeptClusterRefusesASecondMasterOfASlot(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		dir, other := keptFolderAfter(t, "cluster:3,0", "wait 1s"), keptFolderAfter(t, "cluster:4,0", "wait 1s")
		testkit.Must(t, os.Rename(filepath.Join(other, "node-4"), filepath.Join(dir, "node-4")))
		_, _, err := timedReopening(t, "cluster:4,0 cluster-require-full-coverage=no", dir)
		testkit.Match(t, "WaitReady", err, "…the cluster doesn't know node-4, so move each such node's folder away…")
	})
}

// A node ignores all claims to a slot that it imports, so it never learns of that slot's new master.
func TestKeptClusterStartsWithAStaleBeliefAboutASlot(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		dir := t.TempDir()
		l := lab.Run(t, labtest.TopologyOf(t, "cluster:3,0"), inproc.Sim(), lab.Dir(dir))
		second := l.MustNode("node-2").ClusterID()
		both := l.MustNode("node-1").Client().TxPipeline() // a PING of node-3 between the two would correct the belief
		both.Do(t.Context(), "CLUSTER", "SETSLOT", 16383, "NODE", second)
		both.Do(t.Context(), "CLUSTER", "SETSLOT", 16383, "IMPORTING", second)
		_, err := both.Exec(t.Context())
		testkit.Must(t, err)
		testkit.Must(t, l.Close())
		l = lab.Run(t, labtest.TopologyOf(t, "cluster:3,0"), inproc.Sim(), lab.Dir(dir))
		testkit.Match(t, "notices", labtest.KeptDataNotices(l), "…node-1 gives slot 16383 to node-2, others to node-3…")
	})
}

func TestNodeWithoutItsNodesConfKeepsItsPlace(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		dir := keptFolderAfter(t, "cluster:3,0", "reshard 1000 node-1 node-2")
		testkit.Must(t, os.Remove(filepath.Join(dir, "node-2", "nodes.conf")))
		l := lab.Run(t, labtest.TopologyOf(t, "cluster:3,0"), inproc.Sim(), lab.Dir(dir))
		testkit.Equal(t, "notices", labtest.KeptDataNotices(l), "")
		testkit.Equal(t, "hello", l.MustNode("node-2").Client().Get(t.Context(), "hello").Val(), "paid")
	})
}

func TestSlowSyncInAKeptFolderIsProgress(t *testing.T) {
	script := "@node-1 MSET"
	for i := range 50 {
		script += " " + strconv.Itoa(i) + " v"
	}
	for _, delay := range []string{"node-1.rdb-key-save-delay", "node-2.key-load-delay"} {
		t.Run(delay, func(t *testing.T) {
			inproc.Bubble(t, func(t *testing.T) {
				l, took, err := timedReopening(t, "one-to-one "+delay+"=1000000", keptFolderAfter(t, "single", script))
				testkit.Must(t, err)
				testkit.Equal(t, "notices", labtest.KeptDataNotices(l), "")
				if took < 45*time.Second {
					t.Errorf("the start took %s, want the 50s of the sync", took)
				}
				labtest.DoAll(t, l, "@node-1 CONFIG SET rdb-key-save-delay 0")
			})
		})
	}
}
