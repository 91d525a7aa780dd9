package conformance

import (
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/view"
)

func lifecycleCases() []testCase {
	return []testCase{
		{name: "start/all-accept", body: testStartedNodesAccept},
		{name: "start/fixed-ports", body: testStartOnFixedPorts},
		{name: "start/own-files", body: testNodesHaveOwnFiles},
		{name: "start/bad-directive", body: testStartWithBadDirective},
		{name: "start/bad-topology", body: testStartWithBadTopology},
		{name: "start/add-node", body: testAddNode},
		{name: "start/nodes-come-and-go", body: testNodesComeAndGo, isSlow: true},
		{name: "life/kill-loses-what-was-not-saved", body: testKillLosesUnsaved},
		{name: "life/stop-saves", body: testStopSaves},
		{name: "life/restart-same-identity", body: testIdentityAfterRestart},
		{name: "life/replica-catches-up", body: testReplicaCatchesUp},
		{name: "life/ready-means-caught-up", requiredCapabilities: []backend.Capability{backend.CanDelay}, body: testReadyMeansCaughtUp},
		{name: "life/shutdown-is-noticed", body: testShutdownNoticed},
		{name: "life/dead-node-refuses", body: testDeadNodeRefuses},
		{name: "life/kept-folder", body: testReusedDir},
		{name: "life/reset", body: testReset},
		{name: "pause/silent-then-goes-on", requiredCapabilities: []backend.Capability{backend.CanPause}, body: testPausedNodeIsSilent},
	}
}

func testStartedNodesAccept(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.Tree(2, 1), b)
	if n := len(l.Nodes()); n != 5 {
		t.Fatalf("%d nodes, want 5", n)
	}
	addrs := map[string]bool{}
	for _, n := range l.Nodes() {
		if pong, err := n.Do(withTimeout(t, waitTimeout), "PING").Text(); pong != "PONG" || err != nil {
			t.Errorf("%s: PING: %q, %v; want %q, no error", n.ID(), pong, err, "PONG")
		}
		role, err := n.Role(withTimeout(t, waitTimeout))
		if role != n.Spec().Role() || err != nil {
			t.Errorf("%s is %q, %v; want %v, no error", n.ID(), role, err, n.Spec().Role())
		}
		if n.Host() != "127.0.0.1" || addrs[n.Addr()] || n.Part().PID() <= 0 || n.State() != view.StateUp {
			t.Errorf("%s: %s, process %d, %s; want a running node with its own port on 127.0.0.1", n.ID(), n.Addr(), n.Part().PID(), n.State())
		}
		addrs[n.Addr()] = true
	}
}

func testStartOnFixedPorts(t *testing.T, b backend.Backend) {
	base := freePortPair(t)
	l := lab.Run(t, lab.OneToOne().WithPorts(base), b)
	for i, n := range l.Nodes() {
		wantEqual(t, "the port of "+n.ID(), n.Port(), base+i)
		got, err := n.Do(withTimeout(t, waitTimeout), "CONFIG", "GET", "port").Result()
		if err != nil || !strings.Contains(fmt.Sprint(got), fmt.Sprint(base+i)) {
			t.Errorf("%s: CONFIG GET port: %v, %v; want %d", n.ID(), got, err, base+i)
		}
	}
	again, err := lab.Start(withTimeout(t, waitTimeout), lab.Topology{Nodes: []backend.NodeSpec{{ID: "a", Port: base + 5}, {ID: "b", Port: base + 5}}}, nopCloseBackend{b})
	if err == nil {
		_ = again.Close()
		t.Error("two nodes on one port: no error")
	}
}

// freePortPair returns a port that is free together with the next one. Each process starts its search at another place, so that test
// programs don't want the same ports.
func freePortPair(t *testing.T) int {
	t.Helper()
	const first, many = 30_000, 2700 // between the lab's own choice and that of dialling sockets
	for i := range many / 2 {
		base := first + (2*os.Getpid()+2*i)%many
		free := true
		for port := base; port < base+2; port++ {
			l, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(port)))
			free = free && err == nil && l.Close() == nil
		}
		if free {
			return base
		}
	}
	t.Fatal("no free ports")
	return 0
}

// nopCloseBackend is a backend that stays open when a lab closes it, since another lab still needs it.
type nopCloseBackend struct{ backend.Backend }

func (nopCloseBackend) Close() error { return nil }

func testNodesHaveOwnFiles(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.OneToOne(), b)
	for _, n := range l.Nodes() {
		for name, want := range map[string]string{"dir": n.Dir(), "logfile": filepath.Base(n.Part().LogFile())} {
			got, err := n.Do(withTimeout(t, waitTimeout), "CONFIG", "GET", name).Result()
			if err != nil || !strings.Contains(fmt.Sprint(got), want) {
				t.Errorf("%s: CONFIG GET %s: %v, %v; want %q", n.ID(), name, got, err, want)
			}
		}
		must(t, n.Do(withTimeout(t, waitTimeout), "SAVE").Err())
		_, err := os.Stat(filepath.Join(n.Dir(), "dump.rdb"))
		must(t, err)
		if len(n.Logs()) == 0 {
			t.Errorf("%s has no log", n.ID())
		}
	}
}

func testStartWithBadDirective(t *testing.T, b backend.Backend) {
	l, err := lab.Start(withTimeout(t, waitTimeout), lab.OneToOne().WithNode("node-2", lab.Set("no-such-word", "1")), b)
	if err == nil {
		_ = l.Close()
		t.Fatal("Start with an unknown directive succeeded, want an error")
	}
	for _, want := range []string{"node-2", "no-such-word"} {
		wantError(t, err, want)
	}
}

func testStartWithBadTopology(t *testing.T, b backend.Backend) {
	defer b.Close()
	for _, topology := range []lab.Topology{
		{},
		{Nodes: []backend.NodeSpec{{ID: "a"}, {ID: "a"}}},
		{Nodes: []backend.NodeSpec{{ID: "a", Follows: "b"}, {ID: "b", Follows: "a"}}},
		lab.Single().WithNode("nobody", lab.Set("save", `""`)),
	} {
		if l, err := lab.Start(withTimeout(t, waitTimeout), topology, nopCloseBackend{b}); err == nil {
			_ = l.Close()
			t.Errorf("%+v starts, want an error", topology)
		}
	}
}

func testAddNode(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.OneToOne(), b)
	n, err := l.AddNode(withTimeout(t, waitTimeout), backend.NodeSpec{ID: "late", Follows: "node-1"})
	must(t, err)
	must(t, l.WaitReady(withTimeout(t, waitTimeout)))
	mustSet(t, l.MustNode("node-1"), "k", "v")
	await(t, "the new replica to have the key", func() (any, bool) { v := mustGet(t, n, "k"); return v, v == "v" })
	_, err = l.AddNode(withTimeout(t, waitTimeout), backend.NodeSpec{ID: "late"})
	wantError(t, err, "")
	wantEqual(t, "nodes in the lab", len(l.Nodes()), 3)
	wantEqual(t, "nodes in the topology", len(l.Topology().Nodes), 3)
}

func testKillLosesUnsaved(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.Single(), b)
	n := l.MustNode("node-1")
	mustSet(t, n, "saved", "1")
	must(t, n.Do(withTimeout(t, waitTimeout), "SAVE").Err())
	mustSet(t, n, "unsaved", "1")
	must(t, n.Kill())
	wantEqual(t, "the state", n.State(), view.StateKilled)
	wantEqual(t, "the PID", n.Part().PID(), 0)
	wantError(t, n.Kill(), "")
	must(t, n.Restart(withTimeout(t, waitTimeout)))
	wantValue(t, n, "saved", "1")
	wantValue(t, n, "unsaved", "(redis: nil)")
}

func testStopSaves(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.Single().With(lab.Set("save", "3600 1")), b)
	n := l.MustNode("node-1")
	mustSet(t, n, "k", "v")
	must(t, n.Stop(withTimeout(t, waitTimeout)))
	wantEqual(t, "the state", n.State(), view.StateStopped)
	must(t, n.Restart(withTimeout(t, waitTimeout)))
	wantValue(t, n, "k", "v")
}

func testIdentityAfterRestart(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.Single(), b)
	n := l.MustNode("node-1")
	addr := n.Addr()
	before, err := n.Info(withTimeout(t, waitTimeout), "server")
	must(t, err)
	must(t, n.Restart(withTimeout(t, waitTimeout))) // stops it first
	after, err := n.Info(withTimeout(t, waitTimeout), "server")
	must(t, err)
	wantEqual(t, "the address", n.Addr(), addr)
	wantEqual(t, "tcp_port", after["tcp_port"], before["tcp_port"])
	if before["run_id"] == after["run_id"] || after["run_id"] == "" {
		t.Errorf("the run ID stays %q, want a new one", after["run_id"])
	}
}

func testReplicaCatchesUp(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.OneToMany(2), b)
	m, r := l.MustNode("node-1"), l.MustNode("node-3")
	must(t, r.Kill())
	mustSet(t, m, "k", "v")
	must(t, r.Restart(withTimeout(t, waitTimeout)))
	must(t, l.WaitReady(withTimeout(t, waitTimeout)))
	wantValue(t, r, "k", "v")
}

// testReadyMeansCaughtUp checks that what was written before WaitReady can be read after it, however slow the replication link is.
func testReadyMeansCaughtUp(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.Tree(1, 1), b)
	must(t, l.Delay("node-1", "node-2", 300*time.Millisecond, view.ReplicationLink))
	mustSet(t, l.MustNode("node-1"), "k", "v")
	must(t, l.WaitReady(withTimeout(t, waitTimeout)))
	for _, id := range []string{"node-2", "node-3"} {
		wantValue(t, l.MustNode(id), "k", "v")
	}
	must(t, l.Cut("node-1", "node-2", view.ReplicationLink))
	mustSet(t, l.MustNode("node-1"), "k", "w")
	wantError(t, l.WaitReady(withTimeout(t, time.Second)), "bytes behind node-1")
}

func testShutdownNoticed(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.Single(), b)
	n := l.MustNode("node-1")
	events, cancel := l.Parts().Fleet.Subscribe()
	defer cancel()
	_ = n.Do(withTimeout(t, waitTimeout), "SHUTDOWN", "NOSAVE").Err() // the connection ends
	await(t, "the node's end", func() (any, bool) { return n.State(), n.State() == view.StateStopped })
	ctx := withTimeout(t, waitTimeout)
	for {
		select {
		case e := <-events:
			if e.Kind == view.EventExited && e.Node == "node-1" {
				must(t, n.Restart(withTimeout(t, waitTimeout)))
				return
			}
		case <-ctx.Done():
			t.Fatal("timed out, want an event for the node's exit")
		}
	}
}

func testDeadNodeRefuses(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.Single(), b)
	n := l.MustNode("node-1")
	must(t, n.Kill())
	err := n.Do(withTimeout(t, waitTimeout), "PING").Err()
	var op *net.OpError
	if !errors.As(err, &op) || op.Op != "dial" || lab.ErrorKind(err) != "refused" {
		t.Errorf("PING to a dead node: %v, want a refused dial", err)
	}
}

func testReusedDir(t *testing.T, b backend.Backend) {
	dir := t.TempDir()
	l, err := lab.Start(withTimeout(t, waitTimeout), lab.Single(), nopCloseBackend{b}, lab.Dir(dir))
	must(t, err)
	mustSet(t, l.MustNode("node-1"), "k", "v")
	must(t, l.MustNode("node-1").Do(withTimeout(t, waitTimeout), "SAVE").Err())
	must(t, l.Close())
	again, err := lab.Start(withTimeout(t, waitTimeout), lab.Single(), b, lab.Dir(dir))
	must(t, err)
	wantValue(t, again.MustNode("node-1"), "k", "v")
	must(t, again.Close())
	_, err = os.Stat(filepath.Join(dir, "node-1", "dump.rdb"))
	must(t, err)
}

func testPausedNodeIsSilent(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.OneToOne(), b)
	n := l.MustNode("node-2")
	must(t, n.Pause())
	must(t, n.Pause()) // it is
	wantEqual(t, "the state", n.State(), view.StatePaused)
	wantErrorKind(t, n.Do(withTimeout(t, waitTimeout/100), "PING").Err(), "timeout")
	mustSet(t, l.MustNode("node-1"), "k", "v")
	v := l.View(t.Context())
	wantEqual(t, "the state in the view", v.Nodes[1].State, view.StatePaused)
	must(t, n.Resume())
	await(t, "the replica to go on", func() (any, bool) { v := mustGet(t, n, "k"); return v, v == "v" })
	must(t, n.Pause())
	must(t, n.Stop(withTimeout(t, waitTimeout))) // resumes it first
}

func testReset(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.OneToOne().With(lab.Set("appendonly", "yes")), b)
	ctx := withTimeout(t, waitTimeout)
	master, replica := l.MustNode("node-1"), l.MustNode("node-2")
	mustSet(t, master, "k", "v")
	must(t, replica.Do(ctx, "REPLICAOF", "NO", "ONE").Err())
	must(t, replica.Do(ctx, "CONFIG", "REWRITE").Err())
	must(t, master.Stop(ctx))
	must(t, l.Reset(ctx))
	for _, n := range l.Nodes() {
		if role, err := n.Role(ctx); role != n.Spec().Role() || n.Exists("k") {
			t.Errorf("%s is %q (%v) with the keys %v; want %q without keys", n.ID(), role, err, n.Keys(), n.Spec().Role())
		}
	}
}
