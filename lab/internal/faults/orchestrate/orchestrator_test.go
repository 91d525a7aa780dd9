package orchestrate_test

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"redislab/lab/backend"
	"redislab/lab/base/clock"
	"redislab/lab/base/lists"
	"redislab/lab/internal/faults/orchestrate"
	"redislab/lab/internal/nodes/topology"
	"redislab/lab/internal/runtime/lifetime"
	"redislab/lab/internal/tests/testkit"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/resp"
)

// fakeLab logs what its orchestrator does, with the second in which it happens.
type fakeLab struct {
	*orchestrate.Orchestrator
	nodes []orchestrate.Node
	began time.Time

	mu  sync.Mutex
	log []string
}

func (l *fakeLab) Clock() clock.Clock { return clock.Wall{} }
func (l *fakeLab) Capabilities() backend.Capabilities {
	return backend.Capabilities{SimulatedTime: true}
}

func (l *fakeLab) note(what string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.log = append(l.log, fmt.Sprint(time.Since(l.began).Truncate(time.Second), " ", what))
}

type fakeNode struct {
	lab                *fakeLab
	spec               backend.NodeSpec
	life, state        atomic.Int64
	isMaster, isFrozen atomic.Bool
}

func (n *fakeNode) ID() string             { return n.spec.ID }
func (n *fakeNode) Spec() backend.NodeSpec { return n.spec }
func (n *fakeNode) IsRunning() bool        { return n.state.Load() == int64(orchestrate.Running) }

func (n *fakeNode) ProcessState() (int, orchestrate.State) {
	return int(n.life.Load()), orchestrate.State(n.state.Load())
}

func (n *fakeNode) enter(state orchestrate.State, verb string) {
	n.state.Store(int64(state))
	n.lab.note(verb + " " + n.ID())
}

func (n *fakeNode) KillUnresponsive(context.Context, int, error) { n.enter(orchestrate.Dead, "kill") }

func (n *fakeNode) RestartAfterLife(context.Context, int) {
	n.life.Add(1)
	n.enter(orchestrate.Running, "start")
}

func (n *fakeNode) StopWithin(_, _ context.Context) (int, bool) {
	n.enter(orchestrate.Stopped, "stop")
	return 0, true
}

func (n *fakeNode) SendProbe(_ context.Context, commands ...[]string) ([]resp.Value, error) {
	if n.isFrozen.Load() {
		return nil, io.EOF
	}
	for _, words := range commands {
		if words[0] != "INFO" {
			n.lab.note(words[0] + " at " + n.ID())
		}
		if words[0] == "FAILOVER" {
			time.AfterFunc(1500*time.Millisecond, func() { n.lab.nodes[0].(*fakeNode).isMaster.Store(false) })
		}
	}
	if n.isMaster.Load() {
		return []resp.Value{{Text: "role:master"}}, nil
	}
	return []resp.Value{{Text: "role:slave"}}, nil
}

func (n *fakeNode) PendingFailover(context.Context, []orchestrate.Node) (orchestrate.Node, []string) {
	if !n.isMaster.Load() {
		return nil, nil
	}
	isUsable := func(o orchestrate.Node) bool { return o.Spec().Sentinel && o.IsRunning() }
	return lists.First(n.lab.nodes, isUsable), []string{"FAILOVER"}
}

// startLab returns a lab and its first node, the master.
func startLab(t *testing.T, text string) (*fakeLab, *fakeNode) {
	plan, err := topology.Parse(text)
	testkit.Must(t, err)
	l := &fakeLab{began: time.Now()}
	for _, s := range plan.Nodes {
		l.nodes = append(l.nodes, &fakeNode{lab: l, spec: s})
	}
	master := l.nodes[0].(*fakeNode)
	master.isMaster.Store(true)
	publish := func(_, _ string, text say.Text, fields map[string]string) {
		if fields["step"] != "begin" && fields["step"] != "replace" {
			l.note(strings.TrimPrefix(text.En, "the rolling update "))
		}
	}
	nodes := func() []orchestrate.Node { return slices.Clone(l.nodes) }
	l.Orchestrator = orchestrate.New(nodes, lifetime.New(t.Context(), l), publish)
	l.Start(orchestrate.Rollout{})
	return l, master
}

func (l *fakeLab) logAfter(d time.Duration) string {
	time.Sleep(d)
	l.Stop()
	return strings.Join(l.log, ", ")
}

func TestRolloutOrderAndHooks(t *testing.T) {
	const pair = "\nnode a1 master\nnode a2 replica-of=a1"
	const pod = "node m master pod=p\nnode s sentinel pod=p\nnode other sentinel\nnode m prestop="
	const asks = "0s m asks for a failover before it stops, "
	const replaced = "2s stop s, 2s stop m, 4s start m, 4s start s, 5s is finished"
	for _, c := range []struct{ topology, want string }{
		{pair, "0s stop a2, 2s start a2, 3s stop a1, 5s start a1, 6s is finished"},
		{pair + "\nnode a1 orchestrator=kubernetes pod=p9", "0s stop a1, 2s start a1, 3s stop a2, …"},
		{pod + "failover", asks + "0s CLIENT at m, 0s FAILOVER at s, " + replaced},
		{pod + "request\nnode s prestop=wait", asks + "0s FAILOVER at s, " + replaced},
		{pod + "request", "0s stop s, " + asks + "0s the hook of m fails…stop m, 17s FAILOVER at other, 27s start m…"},
	} {
		synctest.Test(t, func(t *testing.T) {
			l, _ := startLab(t, c.topology)
			testkit.Must(t, l.BeginRollout(l.nodes[:2], ""))
			testkit.Match(t, c.topology, l.logAfter(time.Minute), c.want)
		})
	}
}

func TestUnreadyNodeLosesItsNameAndHoldsUpARollout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, n := startLab(t, "node a master orchestrator=kubernetes names=yes")
		n.isFrozen.Store(true)
		testkit.Must(t, l.BeginRollout(l.nodes, ""))
		time.Sleep(2 * time.Second)
		testkit.Equal(t, "HasRecord after two probes", l.HasRecord(n, ""), true)
		time.Sleep(time.Second)
		testkit.Equal(t, "HasRecord after three probes", l.HasRecord(n, ""), false)
		testkit.Equal(t, "HasRecord for itself", l.HasRecord(n, "a"), true)
		testkit.Equal(t, "unmet condition", l.Predicates()[0].Detail, "a fails PING: EOF")
		testkit.Equal(t, "log", l.logAfter(0), "0s waits: a fails PING: EOF, 3s is cancelled")
		testkit.Match(t, "BeginRollout after Stop", l.BeginRollout(l.nodes, ""), "the lab is closed…")
	})
}

func TestLivenessProbeKillsAFrozenNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, n := startLab(t, "node a master orchestrator=yes liveness=2s")
		time.Sleep(5 * time.Second)
		n.isFrozen.Store(true)
		testkit.Match(t, "log", l.logAfter(8*time.Second), "7s kill a, 7s the orchestrator will restart a in 2s, "+
			"9s start a, 12s kill a, 12s … in 4s (back-off: it has died 2 times)")
	})
}

func TestSyncedProbe(t *testing.T) {
	for info, want := range map[string]string{
		"master_link_status:up":   "",
		"master_link_status:down": "a hasn't synced with its master",
		"cluster_state:fail":      "a considers the cluster down",
	} {
		r := orchestrate.Report{ID: "a", Running: true, Readiness: orchestrate.Synced, Info: view.ParseInfo(info)}
		testkit.Equal(t, info, r.WhyNotReady().En, want)
	}
}
