package conformance

import (
	"context"
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/view"
	"redislab/node/redis/event"
	"redislab/node/redis/version"
)

func viewCases() []testCase {
	return []testCase{
		{name: "view/tells-all", body: testViewShowsNodes},
		{name: "view/dead-nodes-do-not-hold-it-up", body: testViewShowsDeadNodes},
		{name: "view/password", body: testViewWithPassword},
		{name: "view/follows-a-new-password", body: testViewFollowsLogins},
		{name: "view/says-why-it-cannot-read", body: testViewNamesRefusals},
		{name: "view/closed-connections-are-no-silence", body: testViewAfterConnectionClosed},
		{name: "role/master-of-the-moment", body: testCurrentMaster},
		{name: "ready/names-what-is-missing", body: testReadyNamesWhatIsMissing},
		{name: "events/in-order", body: testEventsInOrder},
		{name: "events/of-nodes", requiredCapabilities: []backend.Capability{backend.CanEvents}, body: testNodeEvents},
		{name: "events/agree-with-counters", body: testEventsAgreeWithCounters, isSlow: true},
	}
}

func testViewShowsNodes(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.OneToOne(), b)
	m := l.MustNode("node-1")
	for i := range 3 {
		mustSet(t, m, fmt.Sprint("k", i), "v")
	}
	wantAcks(t, m, 1, waitTimeout, 1)
	await(t, "a view of master and replica in step", func() (any, bool) {
		v := l.View(t.Context())
		a, r := v.Nodes[0], v.Nodes[1]
		ok := a.Role == view.Master && a.Replicas == 1 && a.Keys == 4 && a.Offset > 0 && len(a.RunID) == 40 && a.Lag == -1 &&
			r.Role == view.Replica && r.MasterID == "node-1" && r.MasterAddr == m.Addr() && r.LinkStatus == "up" && r.Lag == 0 &&
			r.ReplID == a.ReplID && r.Keys == 4 && r.LastIOSeconds >= 0 && !r.Silent && r.Error == "" &&
			len(v.Links) == 1 && v.Links[0].From == "node-2" && v.Links[0].To == "node-1" && v.Links[0].State == "up"
		return v, ok
	})
}

func testViewShowsDeadNodes(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.OneToMany(3), b)
	must(t, l.MustNode("node-2").Kill())
	must(t, l.MustNode("node-3").Stop(withTimeout(t, waitTimeout)))
	if b.Capabilities().Pause {
		must(t, l.MustNode("node-4").Pause())
	}
	began := time.Now()
	v := l.View(t.Context())
	if took := time.Since(began); took > waitTimeout/2 {
		t.Errorf("the view took %s, want at most %v", took, waitTimeout/2)
	}
	wantEqual(t, "the state of node-2", v.Nodes[1].State, view.StateKilled)
	wantEqual(t, "the state of node-3", v.Nodes[2].State, view.StateStopped)
	if len(v.Links) != 3 || v.Links[0].State != "down" {
		t.Errorf("links: %+v; want len(Links) = 3, Links[0].State = %q", v.Links, "down")
	}
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	wantEqual(t, "nodes in a view with an ended context", len(l.View(ended).Nodes), 4)
}

// testViewAfterConnectionClosed checks that a closed connection does not make a node seem silent: sentinels close the connections of clients when they
// change a node's role.
func testViewAfterConnectionClosed(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.Single(), b)
	n := l.MustNode("node-1")
	if closed, err := n.Do(t.Context(), "CLIENT", "KILL", "TYPE", "normal").Int(); closed == 0 || err != nil {
		t.Fatalf("CLIENT KILL = %d, %v; want at least 1", closed, err)
	}
	if v := l.View(t.Context()).Nodes[0]; v.Silent || v.Error != "" {
		t.Errorf("the node seems silent: %s, want an answer", v.Error)
	}
}

func testViewWithPassword(t *testing.T, b backend.Backend) {
	words := []backend.Directive{{Name: "requirepass", Value: `"my secret"`}, {Name: "masterauth", Value: `"my secret"`}}
	l := lab.Run(t, lab.OneToOne().With(words...), b) // WaitReady looks, too
	mustSet(t, l.MustNode("node-1"), "k", "v")
	if v := l.View(t.Context()); v.Nodes[0].Error != "" || v.Nodes[0].RunID == "" {
		t.Errorf("view: %+v, want a run ID and no error", v.Nodes[0])
	}
}

func testReadyNamesWhatIsMissing(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.OneToMany(2), b)
	for _, p := range l.Parts().Launch.Conditions() {
		if !p.OK || p.Detail != "" {
			t.Errorf("ready, but %+v; want every condition met", p)
		}
	}
	must(t, l.MustNode("node-3").Kill())
	err := l.WaitReady(withTimeout(t, 500*time.Millisecond))
	wantError(t, err, "nodes accept 2/3 (node-3 is killed)")
	wantError(t, err, "replicas in sync 1/2")
	must(t, l.MustNode("node-3").Restart(withTimeout(t, waitTimeout)))
	must(t, l.WaitReady(withTimeout(t, waitTimeout)))
}

func testEventsInOrder(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.Single(), b)
	sub, cancel := l.Parts().Fleet.Subscribe()
	n := l.MustNode("node-1")
	must(t, n.Kill())
	must(t, n.Restart(withTimeout(t, waitTimeout)))
	l.Note("node-1", "lesson.note", "words", map[string]string{"a": "b"})
	var kinds []string
	for _, e := range l.Events() {
		if strings.HasPrefix(e.Kind, "lab.") || strings.HasPrefix(e.Kind, "lesson.") {
			kinds = append(kinds, e.Kind)
		}
	}
	want := []string{view.EventStarted, view.EventKilled, view.EventStarted, "lesson.note"}
	wantEqual(t, "the events", fmt.Sprint(kinds), fmt.Sprint(want))
	last := uint64(0)
	for _, e := range l.Events() {
		if e.Seq <= last || e.At.IsZero() {
			t.Errorf("event %+v after %d, want a higher Seq and a time", e, last)
		}
		last = e.Seq
	}
	cancel()
	cancel()
	heard := 0
	for range sub { // what was buffered, then the end
		heard++
	}
	if heard < 3 {
		t.Errorf("the subscriber heard %d events, want at least 3", heard)
	}
}

func testNodeEvents(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.OneToOne(), b)
	at := map[string]int{}
	await(t, "the master to tell that its replica is online", func() (any, bool) {
		for i, e := range l.Events() {
			if _, seen := at[e.Node+" "+e.Kind]; !seen {
				at[e.Node+" "+e.Kind] = i
			}
		}
		_, got := at["node-1 repl.replica-online"]
		return at, got
	})
	for _, pair := range [][2]string{
		{"node-1 node.ready", "node-2 node.ready"},
		{"node-1 node.ready", "node-1 repl.replica-online"},
		{"node-1 repl.fullsync", "node-1 repl.replica-online"},
	} {
		first, ok1 := at[pair[0]]
		then, ok2 := at[pair[1]]
		if !ok1 || !ok2 || first >= then {
			t.Errorf("want %q before %q, got the order %v", pair[0], pair[1], at)
		}
	}
}

// testEventsAgreeWithCounters counts the events of two full syncs and two partial ones. Valkey uses two connections only on request.
func testEventsAgreeWithCounters(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.OneToMany(2), b)
	master, replica := l.MustNode("node-1"), l.MustNode("node-3")
	wantCounts := func(full, partial, gone int) {
		t.Helper()
		want := map[string]int{event.PSync: full + partial, event.ReplicaGone: gone, event.FullSync: full, event.Continue: partial, event.LinkUp: full + partial}
		await(t, fmt.Sprint("the events ", want), func() (any, bool) {
			got := map[string]int{event.ReplicaGone: 0, event.Continue: 0}
			for _, e := range l.Events() {
				ofMaster := e.Kind == event.PSync || e.Kind == event.ReplicaGone
				if _, counts := want[e.Kind]; counts && ofMaster == (e.Node == master.ID()) {
					got[e.Kind]++
				}
			}
			return got, maps.Equal(got, want)
		})
		must(t, l.WaitReady(withTimeout(t, waitTimeout)))
		must(t, l.CheckEvents(t.Context()))
		stats, err := master.Info(t.Context(), "stats")
		must(t, err)
		wantEqual(t, "sync_full", stats["sync_full"], fmt.Sprint(full))
	}
	wantCounts(2, 0, 0)
	wantAcks(t, master, 2, waitTimeout, 2)
	must(t, master.Do(t.Context(), "CLIENT", "KILL", "TYPE", "replica").Err())
	wantCounts(2, 2, 2)
	if b.Capabilities().RealRedis && l.Version().Offers(version.Valkey80) {
		for _, n := range l.Nodes() {
			must(t, n.Do(t.Context(), "CONFIG", "SET", "dual-channel-replication-enabled", "yes").Err())
		}
	}
	must(t, replica.Do(t.Context(), "REPLICAOF", "NO", "ONE").Err())
	must(t, replica.Do(t.Context(), "REPLICAOF", master.Host(), master.Port()).Err())
	wantCounts(3, 2, 3)
}

func testCurrentMaster(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.Topology{Name: "pair", Nodes: []backend.NodeSpec{{ID: "a"}, {ID: "b", Follows: "a"}}}, b)
	first, second := l.MustNode("a"), l.MustNode("b")
	wantEqual(t, "the first master", l.Master(t).ID(), first.ID())
	wantNoMaster := func(want string) {
		t.Helper()
		_, err := l.Parts().Fleet.FindMaster(t.Context())
		wantError(t, err, want)
	}
	must(t, second.Do(t.Context(), "REPLICAOF", "NO", "ONE").Err())
	wantNoMaster("2 masters now: a, b")
	must(t, first.Do(t.Context(), "REPLICAOF", second.Host(), second.Port()).Err())
	wantEqual(t, "the master after the change", l.Master(t).ID(), second.ID())
	if b.Capabilities().Faults {
		must(t, l.Do(t.Context(), "cut master a"))
		wantEqual(t, "the faults", fmt.Sprint(l.Faults()), "[cut b a]")
		wantError(t, l.Do(t.Context(), "cut master b"), "") // both ends are the same node
		must(t, l.Do(t.Context(), "heal a master"))
		wantEqual(t, "the faults", fmt.Sprint(l.Faults()), "[]")
	}
	must(t, second.Kill())
	wantNoMaster("no master now: a is a replica, b is killed")
}
