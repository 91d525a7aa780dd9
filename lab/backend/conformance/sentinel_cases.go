package conformance

import (
	"net"
	"slices"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/view"
)

func sentinelCases() []testCase {
	faults := []backend.Capability{backend.CanFault}
	return []testCase{
		{name: "sentinel/failover-and-return", body: testFailoverAndRejoin, isSlow: true},
		{name: "why-not", body: testWhyNoFailover, isSlow: true},
		{name: "sentinel/cut-class-sentinel", requiredCapabilities: faults, body: testCutSentinelLinks, isSlow: true},
		{name: "sentinel/two-masters", body: testTwoWatchedMasters, isSlow: true},
		{name: "sentinel/state-survives-a-restart", body: testSentinelRestart, isSlow: true},
		{name: "sentinel/started-by-name", body: testSentinelStartMethods, isSlow: true},
		{name: "sentinel/watches-a-server-that-is-no-node", body: testWatchesForeignServer, isSlow: true},
	}
}

// shortSentinelTimeouts returns settings with which sentinels decide after two seconds. With a limit as short as the period of PING, they might consider
// a new master down before they have ever reached it, in Redis too.
func shortSentinelTimeouts() []backend.Directive {
	return []backend.Directive{{Name: "down-after-milliseconds", Value: "2000"}, {Name: "failover-timeout", Value: "10000"}}
}

func testFailoverAndRejoin(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.Sentinel(3, 2, shortSentinelTimeouts()...), b)
	ctx := withTimeout(t, time.Minute)
	old := l.MustNode("node-1")
	o := l.NewObserver()
	c := o.FailoverClient(lab.MyMaster)
	must(t, c.Set(ctx, "k", "before", 0).Err())
	must(t, old.Kill())
	wantError(t, c.Set(ctx, "k", "lost", 0).Err(), "")
	now, err := l.WaitFailover(ctx, lab.MyMaster, old.Addr())
	must(t, err)
	if now == nil || now == old {
		t.Fatalf("the new master is %v, want another node", now)
	}
	await(t, "the client writes to "+now.ID(), func() (any, bool) {
		err := c.Set(withTimeout(t, time.Second), "k", "after", 0).Err()
		return err, err == nil
	})
	wantValue(t, now, "k", "after")
	if seen := o.Seen(); len(seen.Outages) == 0 || o.Unwritable() <= 0 {
		t.Errorf("the client saw no outage: %+v, want one", seen)
	}
	must(t, old.Restart(ctx))
	must(t, l.WaitReady(ctx))
	wantReplicaOf(t, l, old, now)
	checkFailoverEvents(t, l)
}

// checkFailoverEvents checks that the events show the stages of the failover, in causal order.
func checkFailoverEvents(t *testing.T, l *lab.Lab) {
	t.Helper()
	var got []view.Failover
	await(t, "the events tell the failover", func() (any, bool) {
		got = view.Failovers(l.Events(), lab.MyMaster)
		if len(got) != 1 {
			return got, false
		}
		_, back := got[0].First(view.StageDemoted)
		return got[0].Stages, got[0].Done && back
	})
	last := time.Duration(0)
	for _, name := range []string{view.StageFault, view.StageSDown, view.StageODown, view.StageVote, view.StageElected,
		view.StageSelected, view.StagePromoted, view.StageSwitch} {
		s, ok := got[0].First(name)
		if !ok || s.After < last-100*time.Millisecond { // processes' logs are read now and then
			t.Errorf("stage %s: %+v, %v, after %v; want it after the previous stage", name, s, ok, last)
		}
		last = s.After
	}
	if d, ok := got[0].Between(view.StageFault, view.StageSDown); !ok || d < 900*time.Millisecond {
		t.Errorf("s_down after %v, want at least 900ms", d)
	}
}

// awaitSentinelDecision waits for something that sentinels find out. Their time in tilt mode does not count: a sentinel that stood still for two
// seconds, as can happen on a busy machine, decides nothing for the next thirty.
func awaitSentinelDecision(t *testing.T, l *lab.Lab, what string, ok func() (seen any, holds bool)) {
	t.Helper()
	awaitWithRenewedTimeout(t, what, func() bool {
		return slices.ContainsFunc(l.View(t.Context()).Nodes, func(n view.NodeView) bool { return n.Sentinel != nil && n.Sentinel.Tilt })
	}, ok)
}

func testWhyNoFailover(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.Sentinel(3, 1, shortSentinelTimeouts()...), b)
	has := func(rule string) func() (any, bool) {
		return func() (any, bool) {
			why := l.WhyNoFailover(lab.MyMaster)
			return why, slices.ContainsFunc(why["sentinel-1"], func(r view.Reason) bool { return r.Rule == rule })
		}
	}
	awaitSentinelDecision(t, l, "the reason that nothing is down", has(view.RuleNotDown))
	must(t, l.MustNode("sentinel-2").Kill())
	must(t, l.MustNode("sentinel-3").Kill())
	awaitSentinelDecision(t, l, "the reason that a majority is missing", has(view.RuleNoMajority))
	must(t, l.MustNode("node-1").Kill())
	awaitSentinelDecision(t, l, "the reason that nobody agrees", has(view.RuleNotAgreed))
	must(t, l.MustNode("node-2").Kill())
	awaitSentinelDecision(t, l, "the reason that no replica is left", has(view.RuleNoReplica))
	wantEqual(t, "o_down with one of three sentinels", l.View(t.Context()).Nodes[2].Sentinel.Master(lab.MyMaster).ODown, false)
}

// testCutSentinelLinks cuts the links between the sentinels and the master. The master's replicas and clients still reach it.
func testCutSentinelLinks(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.Sentinel(3, 1, shortSentinelTimeouts()...), b)
	m := l.MustNode("node-1")
	must(t, l.Isolate("node-1", view.SentinelLink))
	now, err := l.WaitFailover(withTimeout(t, time.Minute), lab.MyMaster, m.Addr())
	must(t, err)
	wantEqual(t, "the new master", now.ID(), "node-2")
	mustSet(t, m, "k", "v") // it does not know of its end: two masters
	must(t, l.Heal())
	awaitSentinelDecision(t, l, "the old master follows the new one", func() (any, bool) {
		role, err := m.Role(withTimeout(t, waitTimeout))
		return err, role == view.Replica
	})
}

func testTwoWatchedMasters(t *testing.T, b backend.Backend) {
	topology := lab.Topology{Name: "two", Nodes: []backend.NodeSpec{
		{ID: "a"}, {ID: "a-replica", Follows: "a"}, {ID: "b"}, {ID: "b-replica", Follows: "b"},
	}}.WithSentinels(3, backend.Watch{Name: "a", Master: "a", Quorum: 2, Settings: shortSentinelTimeouts()},
		backend.Watch{Name: "b", Master: "b", Quorum: 2, Settings: shortSentinelTimeouts()})
	l := lab.Run(t, topology, b)
	ctx := withTimeout(t, time.Minute)
	must(t, l.MustNode("a").Kill())
	now, err := l.WaitFailover(ctx, "a", l.MustNode("a").Addr())
	must(t, err)
	wantEqual(t, "the new master", now.ID(), "a-replica")
	addr, err := l.Parts().Clients.MasterAddr(ctx, "b")
	must(t, err)
	wantEqual(t, "the address of b", addr, l.MustNode("b").Addr())
}

func testSentinelRestart(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.Sentinel(2, 1, shortSentinelTimeouts()...), b)
	s := l.MustNode("sentinel-1")
	id := func() string {
		v, err := s.Do(withTimeout(t, waitTimeout), "SENTINEL", "MYID").Text()
		must(t, err)
		return v
	}
	before := id()
	must(t, s.Kill())
	must(t, s.Restart(withTimeout(t, waitTimeout)))
	must(t, l.WaitReady(withTimeout(t, time.Minute)))
	wantEqual(t, "the ID after a restart", id(), before)
}

// testSentinelStartMethods checks that both ways to start a sentinel work.
func testSentinelStartMethods(t *testing.T, b backend.Backend) {
	topology := lab.Sentinel(2, 0, shortSentinelTimeouts()...)
	topology.Nodes[2].ByName = true
	l := lab.Run(t, topology, b)
	for _, n := range l.Sentinels() {
		if info, err := n.Info(withTimeout(t, waitTimeout), "server"); err != nil || info["redis_mode"]+info["server_mode"] != "sentinel" { // Valkey has the second
			t.Errorf("%s: mode %q, %v; want sentinel", n.ID(), info["redis_mode"]+info["server_mode"], err)
		}
	}
}

// testWatchesForeignServer makes a sentinel watch a server that belongs to the test.
func testWatchesForeignServer(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.Sentinel(1, 0, shortSentinelTimeouts()...), b)
	ln, err := l.Listen("stranger")
	must(t, err)
	host, port, err := net.SplitHostPort(ln.Addr().String())
	must(t, err)
	asked := make(chan struct{})
	go func() {
		c, err := ln.Accept()
		if err == nil {
			_ = c.Close() // to have been called is enough
		}
		close(asked)
	}()
	must(t, l.MustNode("sentinel-1").Do(withTimeout(t, waitTimeout), "SENTINEL", "MONITOR", "stranger", host, port, 1).Err())
	select {
	case <-asked:
	case <-withTimeout(t, waitTimeout).Done():
		t.Error("the sentinel did not connect")
	}
}
