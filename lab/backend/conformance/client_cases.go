package conformance

import (
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/backend/netfault"
	"redislab/node/redis/version"
)

func clientCases() []testCase {
	return []testCase{
		{name: "ledger/finds-what-a-kill-lost", body: testLedgerFindsLostWrites},
		{name: "ledger/finds-stale-reads", requiredCapabilities: []backend.Capability{backend.CanFault}, body: testLedgerFindsStaleReads},
		{name: "observer/tells-what-a-client-saw", body: testObserverRecords},
		{name: "remote-client/is-a-stranger", requiredCapabilities: []backend.Capability{backend.CanHosts}, body: testRemoteClientAddress},
		{name: "connections/of-clients", requiredCapabilities: []backend.Capability{backend.CanFault}, body: testConnections},
	}
}

func testConnections(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.OneToOne(), b)
	n, ctx := l.MustNode("node-1"), withTimeout(t, waitTimeout)
	must(t, n.Do(ctx, "SET", "a", 1).Err())
	dial := (&net.Dialer{}).DialContext // as a client that knows nothing of the lab
	if b.Capabilities().OwnPorts {
		dial = l.Dialer(lab.ClientEnd)
	}
	kept, closed := n.Client(func(o *redis.Options) { o.Dialer = dial }), n.Client(func(*redis.Options) {})
	must(t, kept.Ping(ctx).Err())
	must(t, closed.Ping(ctx).Err())
	must(t, closed.Close())
	if open, total := n.Connections(); open != 1 || total != 2 {
		t.Errorf("Connections() = %d, %d; want 1, 2", open, total)
	}
	if open, total := l.MustNode("node-2").Connections(); open != 0 || total != 0 {
		t.Errorf("the replica's Connections() = %d, %d; want 0, 0", open, total)
	}
}

func testLedgerFindsLostWrites(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.Single(), b)
	n, g, ctx := l.MustNode("node-1"), l.Ledger(), withTimeout(t, waitTimeout)
	for range 3 {
		_, err := g.Write(ctx, n.Client(), "saved")
		must(t, err)
	}
	must(t, n.Client().WithTimeout(waitTimeout).Save(ctx).Err())
	for range 2 {
		_, err := g.Push(ctx, n.Client(), "list")
		must(t, err)
	}
	must(t, g.Verify(ctx, n.Client()))
	if r := g.Report(); r.Acknowledged != 5 || r.Lost != 0 {
		t.Errorf("before the kill: %+v; want Acknowledged = 5, Lost = 0", r)
	}
	must(t, n.Kill())
	_, err := g.Write(ctx, n.Client(), "saved")
	wantError(t, err, "")
	must(t, n.Restart(ctx))
	must(t, l.WaitReady(ctx))
	must(t, g.Verify(ctx, n.Client()))
	if r := g.Report(); r.Written != 6 || r.Acknowledged != 5 || r.Unknown != 1 || r.Lost != 2 || r.Duplicated != 0 {
		t.Errorf("after the kill: %+v; want Written = 6, Acknowledged = 5, Unknown = 1, Lost = 2, Duplicated = 0", r)
	}
}

func testLedgerFindsStaleReads(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.OneToOne(), b)
	m, r, g, ctx := l.MustNode("node-1"), l.MustNode("node-2"), l.Ledger(), withTimeout(t, waitTimeout)
	_, err := g.Write(ctx, m.Client(), "k")
	must(t, err)
	wantAcks(t, m, 1, waitTimeout, 1)
	_, err = g.Read(ctx, r.Client(), "k")
	must(t, err)
	wantEqual(t, "stale reads while in sync", g.Report().Stale, 0)
	must(t, l.Cut("node-1", "node-2"))
	_, err = g.Write(ctx, m.Client(), "k")
	must(t, err)
	seen, err := g.Read(ctx, r.Client(), "k")
	must(t, err)
	wantEqual(t, "stale reads over a cut link", g.Report().Stale, 1)
	wantEqual(t, "the stamp that was read", seen, 1)
}

func testObserverRecords(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.OneToOne(), b)
	m, ctx := l.MustNode("node-1"), withTimeout(t, waitTimeout)
	o := l.NewObserver()
	reads := o.Client(l.MustNode("node-2"))
	_ = reads.Get(ctx, "none").Err() // no error, but no value
	_ = reads.LPush(ctx, "k", 1).Err()
	writes := o.Client(m)
	must(t, writes.Set(ctx, "k", 1, 0).Err())
	must(t, m.Kill())
	for range 2 {
		wantError(t, writes.Set(ctx, "k", 2, 0).Err(), "")
	}
	must(t, l.Clock().Sleep(ctx, time.Millisecond)) // simulated time stands still otherwise
	if len(o.Seen().Outages) != 2 || o.Unwritable() <= 0 {
		t.Errorf("outages: %+v, want 2 outages with a length", o.Seen().Outages)
	}
	must(t, m.Restart(ctx))
	await(t, "a write", func() (any, bool) { err := writes.Set(ctx, "k", 3, 0).Err(); return err, err == nil })
	s := o.Seen()
	if s.Errors["READONLY"] != 1 || s.Errors["refused"]+s.Errors["closed"] < 2 || s.Failed < 3 || s.Commands < 6 || len(s.Dials) < 3 {
		t.Errorf("seen: %+v; want 1 READONLY, at least 2 lost connections, 3 failures, 6 commands and 3 dials", s)
	}
	last := s.Outages[len(s.Outages)-1]
	if last.To.IsZero() || last.Failed < 2 || last.First == "" {
		t.Errorf("outages: %+v; want the last one ended, with at least 2 failures and its first error", s.Outages)
	}
}

func testRemoteClientAddress(t *testing.T, b backend.Backend) {
	topology, c := lab.Single(), b.Capabilities()
	if !c.RealRedis {
		topology = topology.With(lab.Speaks("7.0"))
	}
	l := lab.Run(t, topology, b)
	n, ctx := l.MustNode("node-1"), withTimeout(t, waitTimeout)
	expect := func(want string) {
		t.Helper()
		c, err := l.Dialer(netfault.RemoteEnd)(ctx, "tcp", n.Addr())
		must(t, err)
		defer c.Close()
		// A refused client may be cut off before it has written.
		_, _ = io.WriteString(c, "CLIENT INFO\r\nQUIT\r\n")
		if got, _ := io.ReadAll(c); !strings.Contains(string(got), want) { // its end may be a reset
			t.Errorf("a remote client hears %q, want %q", got, want)
		}
	}
	if l.Version() == version.Redis70 { // 6.2 is not protected if it has a bind line, and 7.2 treats all loopback addresses as local
		expect("-DENIED")
	}
	must(t, n.Do(ctx, "CONFIG", "SET", "protected-mode", "no").Err())
	expect(" addr=127.0.0.2:")
}
