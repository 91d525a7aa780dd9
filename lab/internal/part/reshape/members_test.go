package reshape_test

import (
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/inproc"
	"redislab/lab/internal/tests/labtest"
	"redislab/lab/internal/tests/testkit"
	"redislab/lab/proc"
	"redislab/node/testkit/testset"
)

func TestAJobResizesAKeptFolderInEveryRun(t *testing.T) {
	for i, c := range []resizeCase{
		{"add and remove", "one-to-one", "new-node x replica-of master = x; new-node x replica-of master ! in use; " +
			"new-node y replica-of master; wait-ready; remove-node y; remove-node node-2; remove-node node-2 ! node-2", "1 x"},
		{"a cluster", "cluster:3,0", "new-node x = x; add-node x; reshard 5 node-1 x; new-node spare; wait-ready",
			"1 2 3 x spare"},
		{"sentinels", labtest.QuickSentinel, "new-node s sentinel-of master; wait-ready; remove-node sentinel-1", "1 2 3 s2 s3 s"},
	} {
		t.Run(c.name, func(t *testing.T) {
			if i > 0 {
				testset.All.Only(t)
			}
			dir := t.TempDir()
			for range 3 {
				inproc.Bubble(t, func(t *testing.T) {
					l := labtest.Play(t, lab.Run(t, labtest.TopologyOf(t, c.topology), inproc.Sim(), lab.Dir(dir)), c.script)
					testkit.Equal(t, "nodes and notices", shortIDs(l)+labtest.KeptDataNotices(l), c.nodes)
				})
			}
		})
	}
}

func TestAKeptFolderRecordsCommandsButNoMethods(t *testing.T) {
	dir, copied := t.TempDir(), t.TempDir()
	inproc.Bubble(t, func(t *testing.T) {
		l := lab.Run(t, lab.OneToOne(), inproc.Sim(), lab.Dir(dir))
		_, err := l.AddNode(t.Context(), backend.NodeSpec{ID: "x", Follows: "node-1"})
		testkit.Must(t, err)
		testkit.Must(t, l.RemoveNode(t.Context(), "node-2"))
		labtest.DoAll(t, l, "new-node y replica-of node-1", "@node-1 SET k v", "wait-ready")
		testkit.Must(t, l.Parts().Moments.CopyData(t.Context(), copied))
	})
	for _, folder := range []string{dir, copied} {
		inproc.Bubble(t, func(t *testing.T) {
			l := lab.Run(t, lab.OneToOne(), inproc.Sim(), lab.Dir(folder))
			testkit.Match(t, "nodes and notices", shortIDs(l)+": "+labtest.KeptDataNotices(l), "1 2 y: …doesn't start x…")
		})
	}
}

func TestAddNodeAnswersWhenTheNodeCanTakeSlots(t *testing.T) {
	const library = `"#!lua name=shop\nredis.register_function('one', function() return 1 end)"`
	inproc.Simulate(t, lab.Cluster(3, 0), func(t *testing.T, l *lab.Lab) {
		for _, n := range l.Nodes() {
			labtest.DoAll(t, l, "@"+n.ID()+" FUNCTION LOAD "+library)
		}
		_, err := l.AddNode(t.Context(), backend.NodeSpec{ID: "node-4", Cluster: true})
		testkit.Must(t, err)
		labtest.DoAll(t, l, "new-node")
		testkit.Equal(t, "add-node", testkit.List(l.Exec(t.Context(), "add-node node-5")), "OK, <nil>")
		labtest.Play(t, l, "@node-5 CLUSTER INFO = cluster_state:ok; @node-1 CLUSTER INFO = cluster_known_nodes:5; "+
			"@node-4 FCALL one 0 = 1; @node-5 FCALL one 0 = 1; "+
			"del-node node-5; wait 1s; add-node node-5 = 59 s are left; "+
			"new-node; isolate node-6; add-node node-6 = can't take slots yet")
	})
}

func TestAddNodeDoesNotWaitForAPausedClock(t *testing.T) {
	testset.All.Only(t)
	l := lab.Run(t, lab.Cluster(3, 0), inproc.New())
	labtest.DoAll(t, l, "new-node")
	clock, _ := l.ControlClock()
	clock.Pause()
	testkit.Match(t, "add-node", testkit.List(l.Exec(t.Context(), "add-node node-4")), "OK; the clock is paused…<nil>")
	clock.Resume()
	labtest.DoAll(t, l, "wait-ready", "reshard 1 node-1 node-4")
}

func TestARemovedSentinelIsForgottenForEveryMaster(t *testing.T) {
	testset.All.Only(t)
	topology := lab.Topology{Nodes: []backend.NodeSpec{
		{ID: "node-1"}, {ID: "node-2", Follows: "node-1"}, {ID: "node-3"}, {ID: "node-4", Follows: "node-3"},
	}}.WithSentinels(3,
		backend.Watch{Name: "a", Master: "node-1", Quorum: 2}, backend.Watch{Name: "b", Master: "node-3", Quorum: 3})
	inproc.Simulate(t, topology, func(t *testing.T, l *lab.Lab) {
		testkit.Match(t, "answer", testkit.List(l.Exec(t.Context(), "remove-node sentinel-1")), "OK; …quorum of b…<nil>")
		for _, n := range l.Sentinels() {
			for _, w := range l.View(t.Context()).Node(n.ID()).Sentinel.Masters {
				testkit.Equal(t, n.ID()+": the sentinels of "+w.Name, w.Voters, 2)
			}
		}
	})
}

func TestCommandsLogInWithALaterPassword(t *testing.T) {
	for i, c := range []struct{ topology, password string }{
		{"cluster:3,0", "later"},
		{"cluster:3,0 requirepass=first", "later"},
		{"cluster:3,0 requirepass=first", `""`},
	} {
		t.Run(c.topology+" "+c.password, func(t *testing.T) {
			if i > 0 {
				testset.All.Only(t)
			}
			inproc.Simulate(t, labtest.TopologyOf(t, c.topology), func(t *testing.T, l *lab.Lab) {
				labtest.DoAll(t, l, "@node-1 SET k596 v") // slot 0
				for _, n := range l.Nodes() {
					labtest.DoAll(t, l, "@"+n.ID()+" CONFIG SET masterauth "+c.password+" requirepass "+c.password,
						"@"+n.ID()+" ACL SETUSER app on >limited +get", "@"+n.ID()+" CLIENT KILL TYPE normal")
				}
				labtest.Play(t, l, "open-slot 0 node-2; fix-slots; new-node; add-node node-4; reshard 1 node-2 node-4; "+
					"new-node replica-of node-4; wait-ready; @node-5 DBSIZE = 1; remove-node node-5; "+
					"fill-memory node-1; repair node-1")
			})
		})
	}
}

func TestScenarioKeepsAnInterruptedMove(t *testing.T) {
	for _, line := range testset.Variants(1, []string{"reshard 20 node-1 node-2 over 3s", "remove-node node-1"}) {
		inproc.Simulate(t, labtest.TopologyOf(t, "cluster:3,0"), func(t *testing.T, l *lab.Lab) {
			labtest.DoAll(t, l, "delay client node-2 50ms")
			time.AfterFunc(time.Second, func() { _ = l.Do(t.Context(), "kill node-2") })
			if err := l.Do(t.Context(), line); err == nil {
				t.Fatalf("%s has succeeded, want the kill to stop it", line)
			}
			if saved := l.Scenario().String(); !strings.Contains(saved, line+" &\n") {
				t.Errorf("the scenario lacks %q:\n%s", line, saved)
			}
		})
	}
}

func TestRealRedisStartsFromACheckpointAfterARemoval(t *testing.T) {
	testset.All.Only(t)
	testset.Peer(t, "redis-server")
	run := func(topology lab.Topology, opts ...lab.Option) *lab.Lab {
		b, err := proc.Redis()
		testkit.Must(t, err)
		return lab.Run(t, topology, b, opts...)
	}
	l := run(lab.OneToMany(2))
	labtest.DoAll(t, l, "remove-node node-2", "@node-3 CONFIG REWRITE")
	m := labtest.CheckpointMoment(t, l)
	testkit.Must(t, l.Close())
	l = run(lab.Topology{}, lab.From(m))
	testkit.Equal(t, "nodes", shortIDs(l), "1 3")
	labtest.DoAll(t, l, "reset")
	testkit.Equal(t, "nodes after a reset", shortIDs(l), "1 2 3")
}
