package conformance

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/view"
)

func faultCases() []testCase {
	faults := []backend.Capability{backend.CanFault}
	return []testCase{
		{name: "fault/lose-reply", requiredCapabilities: []backend.Capability{backend.CanLoseReply}, body: testLostReply},
		{name: "fault/cut-and-heal", requiredCapabilities: faults, body: testCutAndHeal},
		{name: "fault/cut-class-client", requiredCapabilities: faults, body: testCutClient},
		{name: "fault/isolate-leaves-both-sides-alive", requiredCapabilities: faults, body: testIsolate},
		{name: "fault/partition", requiredCapabilities: faults, body: testPartition},
		{name: "fault/outlives-a-restart", requiredCapabilities: faults, body: testFaultOutlivesRestart},
		{name: "fault/reconnect-over-a-cut-link", requiredCapabilities: faults, body: testCutBeforeConnect},
		{name: "fault/one-way", requiredCapabilities: []backend.Capability{backend.CanFault, backend.CanOneWay}, body: testOneWayCut},
		{name: "fault/delay", requiredCapabilities: []backend.Capability{backend.CanFault, backend.CanDelay}, body: testLinkDelay},
		{name: "fault/drop", requiredCapabilities: []backend.Capability{backend.CanFault, backend.CanDelay}, body: testPacketDrop},
		{name: "fault/record", requiredCapabilities: append(faults, backend.CanOneWay, backend.CanDelay), body: testRecord},
		{name: "fault/bad-words", requiredCapabilities: faults, body: testInvalidFaults},
		{name: "fault/unsupported-is-said", body: testUnsupportedFaults},
		{name: "fault/new-ip-with-shared-ips", requiredCapabilities: []backend.Capability{backend.CanChangeIP}, body: testNewIPWithSharedIPs, isSlow: true},
		{name: "fault/new-ip-in-a-secured-cluster", requiredCapabilities: []backend.Capability{backend.CanChangeIP, backend.CanCluster}, body: testNewIPInASecuredCluster, isSlow: true},
	}
}

// quietPeriod is how long a test waits for something that must not happen. It only decides how well a broken backend is caught, not whether a
// good one passes.
const quietPeriod = 150 * time.Millisecond

func testCutAndHeal(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.OneToMany(2), b)
	m, r := l.MustNode("node-1"), l.MustNode("node-2")
	must(t, l.Cut("node-1", "node-2"))
	wantEqual(t, "the faults", fmt.Sprint(l.Faults()), "[cut node-1 node-2]")
	wantAcks(t, m, 1, waitTimeout, 1)
	mustSet(t, m, "k", "v")
	wantAcks(t, m, 2, quietPeriod, 1)
	wantValue(t, r, "k", "(redis: nil)") // and it answers its clients
	marked := slices.ContainsFunc(l.View(t.Context()).Links, func(k view.LinkView) bool { return k.From == "node-2" && len(k.Faults) == 1 })
	wantEqual(t, "the view shows the cut", marked, true)
	must(t, l.Heal())
	wantAcks(t, m, 2, waitTimeout, 2)
	wantValue(t, r, "k", "v")
}

func testCutClient(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.OneToOne(), b)
	m := l.MustNode("node-1")
	east := l.NamedClient("client-east", m)
	must(t, east.Ping(withTimeout(t, waitTimeout)).Err())
	must(t, l.Cut("client-east", "node-1"))
	wantErrorKind(t, east.Ping(withTimeout(t, quietPeriod)).Err(), "timeout")
	mustSet(t, m, "k", "v") // another client
	must(t, l.Cut(lab.ClientEnd, "node-1"))
	wantErrorKind(t, m.Do(withTimeout(t, quietPeriod), "PING").Err(), "timeout")
	await(t, "the lab to see it all the same", func() (any, bool) {
		v := l.View(t.Context())
		return v, !v.Nodes[0].Silent && v.Nodes[0].Keys == 1 && v.Nodes[1].Keys == 1
	})
	must(t, l.Heal())
	must(t, east.Ping(withTimeout(t, waitTimeout)).Err())
	must(t, m.Do(withTimeout(t, waitTimeout), "PING").Err())
}

func testIsolate(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.OneToMany(2), b)
	m := l.MustNode("node-1")
	must(t, l.Isolate("node-1"))
	mustSet(t, m, "k", "v") // clients still reach it
	wantAcks(t, m, 1, quietPeriod, 0)
	for _, n := range l.Nodes()[1:] {
		wantValue(t, n, "k", "(redis: nil)")
	}
	must(t, l.Heal())
	wantAcks(t, m, 2, waitTimeout, 2)
}

func testPartition(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.OneToMany(3), b)
	m := l.MustNode("node-1")
	must(t, l.Partition([]string{"node-1", "node-2"}, []string{"node-3", "node-4"}))
	wantEqual(t, "the number of faults", len(l.Faults()), 4)
	wantAcks(t, m, 1, waitTimeout, 1)
	wantAcks(t, m, 3, quietPeriod, 1)
	must(t, l.HealLink("node-3", "node-1"))
	wantAcks(t, m, 2, waitTimeout, 2)
	must(t, l.Do(t.Context(), "heal"))
	wantAcks(t, m, 3, waitTimeout, 3)
}

func testFaultOutlivesRestart(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.OneToOne(), b)
	m, r := l.MustNode("node-1"), l.MustNode("node-2")
	must(t, l.Do(t.Context(), "cut node-1 node-2 replication"))
	must(t, r.Restart(withTimeout(t, waitTimeout)))
	wantAcks(t, m, 1, quietPeriod, 0)
	info, err := r.Info(withTimeout(t, waitTimeout), "replication")
	must(t, err)
	wantEqual(t, "master_link_status", info["master_link_status"], "down")
	must(t, l.Heal())
	must(t, l.WaitReady(withTimeout(t, 2*waitTimeout)))
}

func testCutBeforeConnect(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.Single(), b)
	must(t, l.Cut("*", "node-1"))
	r, err := l.AddNode(withTimeout(t, waitTimeout), backend.NodeSpec{ID: "late", Follows: "node-1"})
	must(t, err)
	mustSet(t, l.MustNode("node-1"), "k", "v")
	wantValue(t, r, "k", "(redis: nil)")
	must(t, l.Heal())
	await(t, "the replica to sync", func() (any, bool) { v := mustGet(t, r, "k"); return v, v == "v" })
}

func testOneWayCut(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.OneToOne(), b)
	m, r := l.MustNode("node-1"), l.MustNode("node-2")
	wantAcks(t, m, 1, waitTimeout, 1)                                    // a diskless sync streams only after the first acknowledgement
	must(t, l.Parts().Faults.CutOneWay(t.Context(), "node-2", "node-1")) // acknowledgements get lost, data does not
	mustSet(t, m, "k", "v")
	await(t, "the write to reach the replica", func() (any, bool) { v := mustGet(t, r, "k"); return v, v == "v" })
	wantAcks(t, m, 1, quietPeriod, 0)
	must(t, l.Heal())
	must(t, l.Parts().Faults.CutOneWay(t.Context(), "node-1", "node-2"))
	mustSet(t, m, "k", "w")
	wantAcks(t, m, 1, quietPeriod, 0)
	wantValue(t, r, "k", "v")
	must(t, l.Heal())
	wantAcks(t, m, 1, waitTimeout, 1)
}

func testLinkDelay(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.OneToOne(), b)
	m := l.MustNode("node-1")
	must(t, l.Delay("node-1", "node-2", quietPeriod))
	began := time.Now()
	wantAcks(t, m, 1, waitTimeout, 1)
	if took := time.Since(began); took < 2*quietPeriod { // there and back
		t.Errorf("acknowledged after %s, with a delay of %s each way; want at least %v", took, quietPeriod, 2*quietPeriod)
	}
	must(t, l.Heal())
}

func testPacketDrop(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.OneToOne(), b)
	m := l.MustNode("node-1")
	must(t, l.Drop("node-1", "node-2", 1))
	wantAcks(t, m, 1, quietPeriod, 0)
	must(t, l.Drop("node-1", "node-2", 0.1)) // replaces the first
	wantAcks(t, m, 1, waitTimeout, 1)
}

func testInvalidFaults(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.OneToOne(), b)
	for _, err := range []error{
		l.Cut("node-1", "nobody"),
		l.Cut("node-1", "node-1"),
		l.Cut("node-1", "node-2", "fast"),
		l.Delay("node-1", "node-2", -1),
		l.Drop("node-1", "node-2", 2),
		l.Isolate(""),
		l.Partition([]string{"node-1"}),
		l.Partition([]string{"node-1"}, []string{"node-1"}),
		l.Partition([]string{"node-1"}, []string{"nobody"}),
		l.Do(t.Context(), "break everything"),
	} {
		wantError(t, err, "")
	}
	wantEqual(t, "the faults", fmt.Sprint(l.Faults()), "[]")
}

func testUnsupportedFaults(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.OneToOne(), b)
	has := b.Capabilities()
	for _, c := range []struct {
		has bool
		err error
	}{
		{has.Faults, l.Cut("node-1", "node-2")},
		{has.OneWay, l.Parts().Faults.CutOneWay(t.Context(), "node-1", "node-2")},
		{has.Delay, l.Delay("node-1", "node-2", time.Millisecond)},
		{has.Faults, l.Heal()},
		{has.Pause, l.MustNode("node-1").Pause()},
	} {
		if c.has != (c.err == nil) || c.err != nil && !errors.Is(c.err, lab.ErrUnsupported) {
			t.Errorf("capability %t, error %v; want ErrUnsupported exactly if the capability is missing", c.has, c.err)
		}
	}
	if has.Pause {
		must(t, l.MustNode("node-1").Resume())
	}
	_, ok := l.ControlClock()
	wantEqual(t, "the clock can be controlled", ok, has.ClockControl)
}

func testLostReply(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.Single(), b)
	ctx, n := withTimeout(t, waitTimeout), l.MustNode("node-1")
	for i, line := range []string{"lose-reply node-1 incr", "lose-reply node-1"} {
		must(t, l.Do(ctx, line))
		must(t, n.Do(ctx, "ECHO", "no key").Err())
		if err := n.Do(ctx, "INCR", "n").Err(); err == nil {
			t.Errorf("%s: INCR was answered, want a broken connection", line)
		}
		if got, err := n.Do(ctx, "INCR", "n").Int(); got != 2*i+2 {
			t.Errorf("%s: the next INCR = %d, %v; want %d, since the first has run", line, got, err, 2*i+2)
		}
	}
}
