package reshape_test

import (
	"fmt"
	"strings"
	"testing"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/inproc"
	"redislab/lab/internal/tests/labtest"
	"redislab/lab/internal/tests/testkit"
	"redislab/node/testkit/testset"
)

const quickCluster = "cluster cluster-node-timeout=2000"

// resizeCase is a script for labtest.Play, and the nodes that it leaves.
type resizeCase struct{ name, topology, script, nodes string }

func resizeCases() []resizeCase {
	const grown = "new-node = node-7; wait-ready 1s; add-node node-7; wait-ready; " +
		"new-node replica-of node-7 = node-8; reshard 100 node-1 node-7; wait 3s; "
	return []resizeCase{
		{"replicas", "one-to-many", "new-node replica-of master = node-4; wait-ready; remove-node node-2; rewind; " +
			"remove-node master ! it is a master; new-node ! only a cluster; " +
			"new-node node-2 replica-of node-1 ! node-5; " +
			"new-node replica-of node-3 ! not a master; new-node a/b replica-of master ! use letters; intact", "1 3 4"},
		{"the only live copy", "one-to-one", "kill node-1; remove-node node-2 ! last copy; " +
			"remove-node node-1 ! last copy; " +
			"new-node replica-of node-1 ! does not answer", "1 2"},
		{"the master came back empty", "one-to-one", "isolate node-2; kill node-1; wipe node-1; restart node-1; " +
			"remove-node node-2 ! last copy; redis-cli -p node-2 save; pause node-2; remove-node node-2 ! last copy; " +
			"kill node-2; remove-node node-2 ! dump.rdb; wipe node-2; remove-node node-2", "1"},
		{"dead and cut-off replicas", "one-to-many:3", "stop node-2; isolate node-3; pause node-4; wait 1s; " +
			"remove-node node-2; remove-node node-3; resume node-4; rewind; wait-ready; intact", "1 4"},
		{"an append-only file", "one-to-one appendonly=yes", "kill node-2; remove-node node-2 ! .aof", "1 2"},
		{"a writable replica", "one-to-one replica-read-only=no", "remove-node node-2 ! writes of its own", "1 2"},
		{"a tree", "tree:1,1", "remove-node node-2 ! node-3 replicates it; remove-node node-3", "1 2"},
		{"the first sentinel", "one-to-one requirepass=x masterauth=x", "new-node sentinel-of master = sentinel-1; " +
			"wait-ready; remove-node sentinel-1; intact", "1 2"},

		{"sentinels", labtest.QuickSentinel, "new-node sentinel-of master = sentinel-4; " +
			"new-node replica-of master; wait-ready; " +
			"remove-node sentinel-1; remove-node node-2; wait-ready; kill node-1; wait-failover; wait 8s; " +
			"remove-node node-1; wait-ready; rewind; wait-ready; kill master; wait-failover; " +
			"checkpoint", "3 s2 s3 s4 4"},
		{"sentinels with faults", labtest.QuickSentinel, "pause sentinel-2; remove-node sentinel-1 ! sentinel-2 is down; " +
			"remove-node node-3 = SENTINEL RESET; remove-node sentinel-2; wait-ready; remove-node sentinel-1; " +
			"remove-node sentinel-3 ! last sentinel; intact", "1 2 s3"},
		{"a replaced master", labtest.QuickSentinel, "isolate node-1; remove-node node-2 ! last copy; " +
			"wait-failover; wait 3s; " +
			"remove-node node-1 ! it is a master; new-node sentinel-of node-1 ! has replaced; " +
			"redis-cli -p node-1 set late 1; stop node-1; remove-node node-1 ! dump.rdb", "1 2 3 s1 s2 s3"},
		{"names and IPs", labtest.QuickSentinel + " names=yes ips=changing orchestrator=yes", "new-node replica-of master; " +
			"new-node sentinel-of master; wait-ready; new-ip node-3; wait 30s; remove-node node-2; " +
			"rewind", "1 3 s1 s2 s3 4 s4"},
		{"the first master goes", labtest.QuickSentinel + " endpoint=master disk=lost rejoin=sentinels requirepass=x",
			"remove-node node-3; kill node-1; wait-failover; wait 3s; remove-node node-1; " +
				"new-node replica-of master; " +
				"wait-ready; wait 11s; kill node-2; wait-failover; restart node-2; restart sentinel-1; wait-ready 1m; intact",
			"2 s1 s2 s3 4"},

		{"a cluster", quickCluster, grown + "kill node-7; remove-node node-7 ! taken over; " +
			"remove-node node-8 ! last copy; " +
			"wait-failover = node-8; remove-node node-7; remove-node node-8; wait-ready; intact", "1 2 3 4 5 6"},
		{"first masters go", quickCluster + " requirepass=x", grown + "remove-node node-1; remove-node node-5; " +
			"wait-ready; rewind; intact; remove-node node-6; remove-node node-2; wait-ready; intact; " +
			"checkpoint", "3 4 7 8"},
		{"a cluster with faults", quickCluster, "pause node-4; kill node-6; isolate node-5; wait 3s; " +
			"new-node replica-of node-3; wait 3s; remove-node node-7 = node-4, node-6 could not be told; " +
			"remove-node node-4 ! last copy; remove-node node-6; remove-node node-2; intact", "1 3 4 5"},
		{"a cut-off master", quickCluster, "isolate node-1; remove-node node-5 ! last copy; " +
			"remove-node node-1 ! can't move; " +
			"wait 8s; remove-node node-1 ! last copy; heal; wait-ready; pause node-2; " +
			"remove-node node-3 ! can't move; " +
			"new-node sentinel-of node-3 ! no sentinels", "1 2 3 4 5 6"},
		{"spares", "cluster:3,0", "new-node; new-node replica-of node-4 ! not in the cluster; " +
			"new-node replica-of node-1; " +
			"rewind; wait-ready; power-off node-4; remove-node node-4; open-slot 5 node-2; " +
			"remove-node node-2 ! still moving", "1 2 3 5"},
	}
}

func shortIDs(l *lab.Lab) string {
	var ids []string
	for _, n := range l.Nodes() {
		ids = append(ids, n.ID())
	}
	return strings.NewReplacer("node-", "", "sentinel-", "s").Replace(strings.Join(ids, " "))
}

func TestLabsGrowShrinkAndReset(t *testing.T) {
	for _, c := range resizeCases() {
		t.Run(c.name, func(t *testing.T) {
			if strings.Contains(c.topology, " ") && c.name != "sentinels" {
				testset.All.Only(t)
			}
			inproc.Bubble(t, func(t *testing.T) {
				l := lab.Run(t, labtest.TopologyOf(t, c.topology), inproc.Sim())
				initial, first := shortIDs(l), l.Topology()
				labtest.DoAll(t, l, "load writes 10", "wait 2s")
				l = labtest.Play(t, l, c.script)
				testkit.Equal(t, "nodes", shortIDs(l), c.nodes)

				labtest.DoAll(t, l, "reset")
				testkit.Equal(t, "nodes after a reset", shortIDs(l), initial)
				for _, s := range first.Nodes {
					seen := l.View(t.Context()).Node(s.ID)
					got := fmt.Sprint(seen.Role, seen.MasterID, seen.Keys)
					testkit.Equal(t, s.ID, got, fmt.Sprint(s.Role(), s.Follows, 0))
				}
				labtest.DoAll(t, l, "new-node replica-of node-1", "wait-ready")
			})
		})
	}
}

func TestResetAfterAddNodeAndRemoveNode(t *testing.T) {
	inproc.Simulate(t, lab.Cluster(3, 0), func(t *testing.T, l *lab.Lab) {
		_, err := l.AddNode(t.Context(), backend.NodeSpec{ID: "node-4", Cluster: true, Follows: "node-2"})
		testkit.Must(t, err)
		testkit.Must(t, l.RemoveNode(t.Context(), "node-1"))
		labtest.DoAll(t, l, "reset")
		testkit.Equal(t, "nodes", shortIDs(l), "1 2 3 4")

		testkit.Must(t, l.RemoveNode(t.Context(), "node-4"))
		labtest.DoAll(t, l, "reset")
		testkit.Equal(t, "nodes", shortIDs(l), "1 2 3")

		testkit.Must(t, l.RemoveNode(t.Context(), "node-1"))
		_, err = l.AddNode(t.Context(), backend.NodeSpec{ID: "node-1", Cluster: true, Alone: true})
		testkit.Must(t, err)
		testkit.Must(t, l.MasterOf(t, "k").Do(t.Context(), "set", "k", "v").Err())
		if err := l.Reset(t.Context()); !strings.Contains(fmt.Sprint(err), "nothing was erased") {
			t.Errorf("Reset = %v, want a refusal", err)
		}
		testkit.Equal(t, "k", l.MasterOf(t, "k").Get("k"), "v")
	})
}

func TestLimitOfNewNodesSurvivesARewind(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		const add = "new-node replica-of node-1"
		l := lab.Run(t, lab.Single(), inproc.Sim())
		labtest.DoAll(t, l, add, add)
		m := labtest.RememberedMoment(t, l)
		testkit.Must(t, l.Close())
		l = lab.Run(t, lab.Topology{}, inproc.Sim(inproc.MaxNewNodes(2)), lab.From(m))
		labtest.Play(t, l, add+" ! added 2 nodes; remove-node node-2; "+add+" = node-4")
	})
}

func TestScenarioRemovesAMasterWhoseFailoverIsLate(t *testing.T) {
	s, err := lab.ParseScenario("topology " + labtest.QuickSentinel + "\n1s kill node-1\n2s remove-node node-1\n")
	testkit.Must(t, err)
	inproc.Simulate(t, labtest.TopologyOf(t, labtest.QuickSentinel), func(t *testing.T, l *lab.Lab) {
		testkit.Must(t, s.Play(t.Context(), l))
		testkit.Equal(t, "nodes", shortIDs(l), "2 3 s1 s2 s3")
	})
}

func TestScenariosExpectThingsOfNewNodes(t *testing.T) {
	const text = "topology sentinel\n1s new-node replica-of master\nexpect master node-%d\n"
	for number, isValid := range map[int]bool{4: true, 5: false} {
		if _, err := lab.ParseScenario(fmt.Sprintf(text, number)); (err == nil) != isValid {
			t.Errorf("node-%d: ParseScenario = %v, want valid = %t", number, err, isValid)
		}
	}
}
