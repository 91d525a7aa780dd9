package conformance

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/view"
	"redislab/node/resp"
)

func clusterCases() []testCase {
	mode := []backend.Capability{backend.CanCluster}
	faults := []backend.Capability{backend.CanCluster, backend.CanFault}
	return []testCase{
		{name: "cluster/failover-and-return", requiredCapabilities: mode, body: testClusterFailover, isSlow: true},
		{name: "cluster/created-by-hand", requiredCapabilities: mode, body: testClusterCreate, isSlow: true},
		{name: "cluster/slots-move-under-load", requiredCapabilities: mode, body: testClusterReshard, isSlow: true},
		{name: "cluster/half-migrated-slot", requiredCapabilities: mode, body: testClusterOpenSlot, isSlow: true},
		{name: "cluster/manual-failover", requiredCapabilities: mode, body: testClusterManualFailover, isSlow: true},
		{name: "cluster/grows-and-shrinks", requiredCapabilities: mode, body: testClusterAddNodes, isSlow: true},
		{name: "cluster/why-not", requiredCapabilities: mode, body: testWhyNoElection, isSlow: true},
		{name: "cluster/kept-folder", requiredCapabilities: mode, body: testClusterInReusedDir, isSlow: true},
		{name: "cluster/partition-with-a-minority", requiredCapabilities: faults, body: testClusterPartition, isSlow: true},
		{name: "cluster/cut-class-bus", requiredCapabilities: faults, body: testClusterBusCut, isSlow: true},
		{name: "cluster/recorded-bus", requiredCapabilities: []backend.Capability{backend.CanCluster, backend.CanRecord}, body: testBusRecorder, isSlow: true},
	}
}

// shortTimeoutCluster returns three masters with a replica each. They consider a silent node down after two seconds.
func shortTimeoutCluster() lab.Topology { return clusterWithNodeTimeout("2000") }

// longTimeoutCluster is for tests that allow no error. Its timeout is longer, so that no node is considered down because a busy machine stood
// still.
func longTimeoutCluster() lab.Topology { return clusterWithNodeTimeout("5000") }

func clusterWithNodeTimeout(timeout string) lab.Topology {
	return lab.Cluster(3, 1, lab.Set("cluster-node-timeout", timeout))
}

func testClusterFailover(t *testing.T, b backend.Backend) {
	l := lab.Run(t, shortTimeoutCluster(), b)
	ctx, g, o := withTimeout(t, time.Minute), l.Ledger(), l.NewObserver()
	c := o.ClusterClient()
	keys := []string{view.KeyIn(0), view.KeyIn(8000), view.KeyIn(16383)} // one of each master
	for _, k := range keys {
		_, err := g.Write(ctx, c, k)
		must(t, err)
	}
	old := l.MasterOf(t, keys[0])
	wantEqual(t, "the master of slot 0", old.ID(), "node-1")
	wantEqual(t, "its replica", l.ReplicaOf(t, keys[0]).ID(), "node-5")
	await(t, "the replica has the write", func() (any, bool) {
		v := l.View(ctx)
		return v, v.Nodes[4].Offset == v.Nodes[0].Offset && v.Nodes[0].Offset > 0
	})
	must(t, old.Kill())
	_, err := g.Write(withTimeout(t, time.Second), c, keys[0])
	wantError(t, err, "")
	now, err := l.WaitMasterOf(ctx, keys[0], old)
	must(t, err)
	wantEqual(t, "the new master", now.ID(), "node-5")
	await(t, "the client writes to "+now.ID(), func() (any, bool) {
		_, err := g.Write(withTimeout(t, time.Second), c, keys[0])
		return err, err == nil
	})
	must(t, old.Restart(ctx))
	must(t, l.WaitReady(ctx))
	wantReplicaOf(t, l, old, now)
	checkElectionEvents(t, l)
	must(t, g.Verify(ctx, c))
	if r, seen := g.Report(), o.Seen(); r.Lost != 0 || len(seen.Outages) != 1 || seen.Outages[0].Shard != "node-1" || seen.Refreshes == 0 {
		t.Errorf("got %+v; %+v; want no lost write, one outage of node-1 and a refresh", r, seen)
	}
}

// checkElectionEvents checks that the events show a single successful election, with its stages. On a busy machine, there may be earlier
// suspicions that came to nothing.
func checkElectionEvents(t *testing.T, l *lab.Lab) {
	t.Helper()
	var got []view.Failover
	await(t, "the events tell the election", func() (any, bool) {
		got = slices.DeleteFunc(view.Elections(l.Events()), func(f view.Failover) bool { return !f.Done })
		if len(got) != 1 {
			return got, false
		}
		_, back := got[0].First(view.StageDemoted)
		return got[0].Stages, back
	})
	for _, name := range []string{view.StageFault, view.StageOutage, view.StagePFail, view.StageFail, view.StageDelay, view.StageTry, view.StageVote,
		view.StageElected, view.StageWrites} {
		if _, ok := got[0].First(name); !ok {
			t.Errorf("no stage %s in %+v", name, got[0].Stages)
		}
	}
	if d, ok := got[0].Between(view.StageFault, view.StageFail); !ok || d < 1900*time.Millisecond || got[0].Master != "node-1" {
		t.Errorf("%s was down after %v; want node-1, after at least 1.9s", got[0].Master, d)
	}
}

func testWhyNoElection(t *testing.T, b backend.Backend) {
	l := lab.Run(t, shortTimeoutCluster(), b)
	has := func(master, rule string) func() (any, bool) {
		return func() (any, bool) {
			why := l.WhyNoElection(master)
			return why, slices.ContainsFunc(why["node-3"], func(r view.Reason) bool { return r.Rule == rule })
		}
	}
	await(t, "the reason that the master answers", has("node-1", view.RuleNotDown))
	must(t, l.MustNode("node-5").Kill())
	must(t, l.MustNode("node-1").Kill())
	await(t, "the reason that no replica is left", has("node-1", view.RuleNoReplica))
	wantError(t, l.RemoveNode(t.Context(), "node-1"), "it is killed and still has slots [0-5460]")
	must(t, l.MustNode("node-2").Kill())
	await(t, "the reason that a majority of masters is missing", has("node-2", view.RuleNoMajority))
	await(t, "a wait for a new master that ends with the reason", func() (any, bool) {
		_, err := l.WaitMasterOf(withTimeout(t, time.Second), view.KeyIn(0), l.MustNode("node-1"))
		return err, err != nil && strings.Contains(err.Error(), "is killed (node-3: ")
	})
}

func testClusterCreate(t *testing.T, b backend.Backend) {
	l := lab.Run(t, longTimeoutCluster().Unassembled(), b)
	if v := l.View(t.Context()); len(v.Nodes[0].Cluster.Members) != 1 || len(v.SlotMap()) != 1 || v.SlotMap()[0].Node != "" {
		t.Errorf("before it is created: %+v, want one member and no owner of slots", v.Nodes[0].Cluster)
	}
	must(t, l.Do(withTimeout(t, time.Minute), "create"))
	wantError(t, l.Do(t.Context(), "create"), "is not empty")
	if m := l.View(t.Context()).SlotMap(); len(m) != 3 || m[0].Last != 5460 || m[1].Last != 10922 || m[0].Agree != 6 {
		t.Errorf("slots: %+v; want len(m) = 3, m[0].Last = 5460, m[1].Last = 10922, m[0].Agree = 6", m)
	}
	for _, n := range []string{"0", "5461", "10923"} {
		_, err := l.Parts().Fleet.FindNode(t.Context(), "slot:"+n)
		must(t, err)
	}
}

// startLoad writes and reads stamps in 256 slots until it is stopped. The test fails at the first error.
func startLoad(t *testing.T, l *lab.Lab, o *lab.Observer) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	var work sync.WaitGroup
	c, g := o.ClusterClient(), l.Ledger()
	must(t, c.Ping(ctx).Err()) // connect once before others share the client
	work.Go(func() {
		for i := 0; ctx.Err() == nil; i++ {
			key := view.KeyIn(i * 97 % 256)
			_, err := g.Write(context.WithoutCancel(ctx), c, key)
			if err == nil {
				_, err = g.Read(context.WithoutCancel(ctx), c, key)
			}
			// As in Redis, a node may hear that a master was demoted before it hears of the new one.
			if err != nil && !strings.Contains(err.Error(), "Hash slot not served") {
				t.Errorf("under load: %v, want no error", err)
				return
			}
			_ = l.Clock().Sleep(ctx, 3*time.Millisecond) // ends early when the load does
		}
	})
	return func() {
		cancel()
		work.Wait()
	}
}

func testClusterReshard(t *testing.T, b backend.Backend) {
	l := lab.Run(t, longTimeoutCluster(), b)
	ctx, o := withTimeout(t, time.Minute), l.NewObserver()
	c := l.ClusterClient()
	for i := range 100 {
		must(t, c.Set(ctx, fmt.Sprintf("%s%d", view.KeyIn(i), i), i, 0).Err())
	}
	stop := startLoad(t, l, o)
	defer stop()
	var steps []lab.Moved
	step := func(m lab.Moved) {
		steps = append(steps, m)
		_ = l.Clock().Sleep(ctx, 5*time.Millisecond) // in simulated time all would move between two writes
	}
	moved, err := l.MoveSlots(ctx, lab.Move{To: "node-2", From: "node-1", Count: 100, Progress: step})
	must(t, err)
	if moved.Slots != 100 || moved.Keys < 100 || len(steps) < 2 || steps[len(steps)-1] != moved {
		t.Errorf("moved %+v in %+v; want 100 slots and at least 100 keys, in several steps", moved, steps)
	}
	ended, cancel := context.WithCancel(ctx)
	moved, err = l.MoveSlots(ended, lab.Move{To: "node-3", Slots: []view.Slots{{First: 0, Last: 99}}, Progress: func(lab.Moved) { cancel() }})
	if err == nil || moved.Slots == 0 || moved.Slots == 100 {
		t.Errorf("cancelled after %+v: %v, want an error after some of the slots", moved, err)
	}
	must(t, l.WaitReady(ctx)) // no slot is open
	stop()
	must(t, l.Ledger().Verify(ctx, c))
	if r := l.Ledger().Report(); r.Lost != 0 || r.Stale != 0 || r.Acknowledged == 0 {
		t.Errorf("under load: %+v; want acknowledged writes, none lost or stale", r)
	}
	seen, retried := o.Seen(), 0
	if seen.Redirects == 0 || len(seen.Outages) != 0 {
		t.Errorf("the client saw %+v, want redirects and no outage", seen)
	}
	if !b.Capabilities().Has(backend.CanSim) { // on a busy machine a reply or the news of a slot's owner may come late
		retried = seen.Errors["timeout"] + seen.Errors["CLUSTERDOWN"]
	}
	for _, c := range l.View(ctx).Clients {
		if c.Failed > retried { // redirections were followed
			t.Errorf("the picture shows %+v after the errors %v, want at most %d failures", c, seen.Errors, retried)
		}
	}
	wantEqual(t, "the master of slot 0", l.MasterOf(t, view.KeyIn(0)).ID(), "node-3")
}

func testClusterOpenSlot(t *testing.T, b backend.Backend) {
	l := lab.Run(t, longTimeoutCluster(), b)
	ctx, tag := withTimeout(t, time.Minute), view.KeyIn(7)
	from, to := l.MustNode("node-1"), l.MustNode("node-2")
	for i := range 4 {
		mustSet(t, from, fmt.Sprint(tag, i), "v")
	}
	m, err := l.OpenSlot(ctx, 7, to.ID())
	must(t, err)
	moved, err := m.Keys(ctx, 2)
	must(t, err)
	kinds := map[string]int{}
	for i := range 4 {
		kinds[lab.ErrorKind(from.Do(ctx, "GET", fmt.Sprint(tag, i)).Err())]++
	}
	if moved != 2 || kinds["ASK"] != 2 || kinds[""] != 2 {
		t.Errorf("%d moved; the source answers %v; want 2 moved, 2 ASK and 2 values", moved, kinds)
	}
	wantErrorKind(t, from.Do(ctx, "MGET", tag+"0", tag+"1", tag+"2", tag+"3").Err(), "TRYAGAIN")
	await(t, "the view shows the open slot on both sides", func() (any, bool) {
		v := l.View(ctx)
		a, z := v.Nodes[0].Cluster.Open, v.Nodes[1].Cluster.Open
		want := view.OpenSlot{Slot: 7, From: "node-1", To: "node-2"}
		return v.Nodes, len(a) == 1 && len(z) == 1 && a[0] == want && z[0] == want
	})
	checkProbesNotCounted(t, l, from, tag)
	must(t, l.Do(ctx, "move-keys 7 1"))
	left, err := from.Client().ClusterCountKeysInSlot(ctx, 7).Result()
	must(t, err)
	wantEqual(t, "keys left at the source", left, 1)
	wantError(t, l.Do(ctx, "close-slot 7 node-3"), "")
	must(t, l.Do(ctx, "close-slot 7 node-1"))
	wantError(t, l.Do(ctx, "move-keys 7 1"), "")
	must(t, l.WaitReady(ctx))
	for i := range 4 {
		wantValue(t, from, fmt.Sprint(tag, i), "v")
	}
}

// checkProbesNotCounted checks that the counts that lessons look at include what clients send, but not what Probe sends.
func checkProbesNotCounted(t *testing.T, l *lab.Lab, n *lab.Node, tag string) {
	t.Helper()
	ctx := withTimeout(t, time.Minute)
	counts := func() [3]int64 {
		asks, err := l.Parts().Clients.Errors(ctx, n.Part(), "ASK")
		must(t, err)
		gets, err := n.Calls(ctx, "get")
		must(t, err)
		looks, err := n.Calls(ctx, "cluster|keyslot")
		must(t, err)
		return [3]int64{asks, gets, looks}
	}
	before := counts()
	var gets [][]string
	for i := range 4 {
		gets = append(gets, []string{"GET", fmt.Sprint(tag, i)})
	}
	replies, err := n.Part().Probe(ctx, append(gets, []string{"CLUSTER", "KEYSLOT", tag})...)
	must(t, err)
	asks := len(slices.DeleteFunc(slices.Clone(replies[:4]), func(r resp.Value) bool { return r.Err() == nil }))
	if asks != 2 || replies[4].Int != 7 {
		t.Errorf("the probe saw %v; want 2 errors, and slot 7", replies)
	}
	wantEqual(t, "the counts after a probe", counts(), before)
	must(t, n.Do(ctx, "CLUSTER", "KEYSLOT", tag).Err())
	wantEqual(t, "calls of CLUSTER KEYSLOT", counts()[2], before[2]+1)
}

func testClusterManualFailover(t *testing.T, b backend.Backend) {
	l := lab.Run(t, longTimeoutCluster(), b)
	ctx, o, key := withTimeout(t, time.Minute), l.NewObserver(), view.KeyIn(0)
	stop := startLoad(t, l, o)
	defer stop()
	old, replica := l.MasterOf(t, key), l.ReplicaOf(t, key)
	must(t, replica.Do(ctx, "CLUSTER", "FAILOVER").Err())
	now, err := l.WaitMasterOf(ctx, key, old)
	must(t, err)
	wantEqual(t, "the new master", now.ID(), replica.ID())
	must(t, l.WaitReady(ctx))
	stop()
	must(t, l.Ledger().Verify(ctx, l.ClusterClient()))
	if r := l.Ledger().Report(); r.Lost != 0 || r.Acknowledged == 0 {
		t.Errorf("under load: %+v; want acknowledged writes, none lost", r)
	}
}

func testClusterAddNodes(t *testing.T, b backend.Backend) {
	l := lab.Run(t, longTimeoutCluster(), b)
	ctx := withTimeout(t, time.Minute)
	n, err := l.AddNode(ctx, backend.NodeSpec{ID: "node-7", Cluster: true})
	must(t, err)
	_, err = l.MoveSlots(ctx, lab.Move{To: "node-7", Slots: []view.Slots{{First: 50, Last: 50}, {First: 6000, Last: 6000}}})
	must(t, err)
	must(t, l.WaitReady(ctx))
	key := view.KeyIn(50)
	mustSet(t, n, key, "v")
	addSlowLoadingReplica(t, l, "node-8", n, key)
	must(t, l.WaitReady(ctx))
	wantEqual(t, "the replica of node-7", l.ReplicaOf(t, key).ID(), "node-8")
	must(t, l.RemoveNode(ctx, "node-7"))
	must(t, l.WaitReady(ctx))
	wantValue(t, l.MasterOf(t, key), key, "v")
	if v := l.View(ctx); len(v.Nodes) != 7 || len(v.Nodes[0].Cluster.Members) != 7 {
		t.Errorf("after node-7 has left: %+v, want 7 nodes that know each other", v)
	}
	for _, e := range l.Events() { // three masters could have its two slots
		if e.Kind == view.EventMoved && e.Fields["slots"] == "0" {
			t.Errorf("got the event %q, want none for a move of no slots", e.Text)
		}
	}
}

// addSlowLoadingReplica adds a replica that takes a while to load its master's keys, and refuses commands in the meantime.
func addSlowLoadingReplica(t *testing.T, l *lab.Lab, id string, master *lab.Node, tag string) {
	t.Helper()
	ctx := withTimeout(t, time.Minute)
	for i := range 100 {
		mustSet(t, master, fmt.Sprint(tag, i), "v")
	}
	n, err := l.AddNode(ctx, backend.NodeSpec{ID: id, Cluster: true, Directives: []backend.Directive{
		{Name: "key-load-delay", Value: "5000"}, // µs
		{Name: "loading-process-events-interval-bytes", Value: "1024"},
	}})
	must(t, err)
	must(t, n.Do(ctx, "CLUSTER", "REPLICATE", master.ClusterID()).Err())
	await(t, id+" is loading", func() (any, bool) {
		err := n.Do(ctx, "DBSIZE").Err()
		return err, lab.ErrorKind(err) == "LOADING"
	})
	must(t, l.Parts().Reshape.Replicate(ctx, n.Part(), master.Part()))
}

// testClusterInReusedDir starts a cluster again in its old folder, on other ports.
func testClusterInReusedDir(t *testing.T, b backend.Backend) {
	dir, ctx, key := t.TempDir(), withTimeout(t, time.Minute), view.KeyIn(0)
	l := lab.Run(t, longTimeoutCluster(), nopCloseBackend{b}, lab.Dir(dir))
	_, err := l.MoveSlots(ctx, lab.Move{To: "node-2", From: "node-1", Count: 1})
	must(t, err)
	must(t, l.WaitReady(ctx))
	must(t, l.Close())
	l = lab.Run(t, longTimeoutCluster(), b, lab.Dir(dir))
	wantEqual(t, "the master of slot 0", l.MasterOf(t, key).ID(), "node-2")
}

func testClusterPartition(t *testing.T, b backend.Backend) {
	l := lab.Run(t, shortTimeoutCluster(), b)
	ctx, key := withTimeout(t, time.Minute), view.KeyIn(0)
	old := l.MasterOf(t, key)
	must(t, l.Partition([]string{"node-1", "node-4"}, []string{"node-2", "node-3", "node-5", "node-6"}))
	now, err := l.WaitMasterOf(ctx, key, old)
	must(t, err)
	wantEqual(t, "the new master", now.ID(), "node-5")
	await(t, "the minority refuses writes", func() (any, bool) {
		err := old.Do(withTimeout(t, waitTimeout), "SET", key, "v").Err()
		return err, lab.ErrorKind(err) == "CLUSTERDOWN"
	})
	mustSet(t, now, key, "v")
	must(t, l.Heal())
	must(t, l.WaitReady(ctx))
	if role, err := old.Role(ctx); role != view.Replica || err != nil {
		t.Errorf("the minority's master is %s after healing, %v; want %v, no error", role, err, view.Replica)
	}
}

// testClusterBusCut cuts a master off from the bus only. Its replica still gets its data, and then replaces it.
func testClusterBusCut(t *testing.T, b backend.Backend) {
	l := lab.Run(t, shortTimeoutCluster(), b)
	ctx, key := withTimeout(t, time.Minute), view.KeyIn(0)
	old := l.MasterOf(t, key)
	must(t, l.Parts().Faults.CutOneWay(t.Context(), "node-1", "*", view.BusLink))
	must(t, old.Do(ctx, "SET", key, "v").Err()) // it has not noticed the cut yet
	now, err := l.WaitMasterOf(ctx, key, old)
	must(t, err)
	wantValue(t, now, key, "v")
	must(t, l.Heal())
	must(t, l.WaitReady(ctx))
}

// testBusRecorder checks that the recorder shows what nodes tell each other about a PUBLISH and about a dead node.
func testBusRecorder(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.Cluster(3, 0, lab.Set("cluster-node-timeout", "1000")), b)
	rec, err := l.RecordBus()
	must(t, err)
	expect := func(what string) {
		t.Helper()
		await(t, what, func() (any, bool) {
			var all []string
			for _, p := range rec.Packets() {
				text := p.From + "→" + p.To + " " + p.Type.String()
				for _, s := range p.Sections()[2:] {
					if s.Name != "shard" && s.Name != "internal-secret" {
						text += " " + s.Text
					}
				}
				all = append(all, text)
			}
			return all, slices.Contains(all, what)
		})
	}
	must(t, l.MustNode("node-1").Do(t.Context(), "PUBLISH", "news", "hello").Err())
	expect("node-1→node-2 publish news hello")
	expect("node-1→node-3 publish news hello")
	expect("node-2→node-1 pong node-3 master")
	must(t, l.MustNode("node-3").Kill())
	expect("node-1→node-2 ping node-3 master,fail")
	rec.Stop()
	before := len(rec.Packets())
	must(t, l.MustNode("node-1").Do(t.Context(), "PUBLISH", "news", "unheard").Err())
	wantEqual(t, "packets recorded after Stop", len(rec.Packets())-before, 0)
}
