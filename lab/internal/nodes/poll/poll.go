// Package poll asks nodes for their state, and keeps the last answer of each for a lab's views.
package poll

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"sync"
	"time"

	"redislab/lab/backend"
	"redislab/lab/internal/nodes/adminconn"
	"redislab/lab/internal/nodes/eventlog"
	"redislab/lab/internal/runtime/lifetime"
	"redislab/lab/say"
	"redislab/lab/view"
)

// Timeout is how long one poll of a node may take on a machine that keeps up.
const Timeout = 250 * time.Millisecond

// ErrNoCluster is the error for asking about a cluster where there is none.
var ErrNoCluster = say.Errorf("the lab has no nodes in cluster mode", "实验环境中没有集群模式的节点")

// Node is a node that can be polled. Values for the same node must be equal.
type Node interface {
	Spec() backend.NodeSpec
	State() view.NodeState
	Instance() backend.Instance
	ReaderConn() *adminconn.Conn   // a new one
	NameMembers(*view.ClusterView) // puts the lab's IDs into the node's answer
}

// Poller keeps the last answer of each node.
type Poller struct {
	life      *lifetime.Scope
	events    *eventlog.Stream
	idsByAddr func() map[string]string

	mu      sync.Mutex
	nodes   map[Node]*nodePollState // nil after Close
	islands view.IslandCounter

	transcripts map[Node]Transcript // nil unless Transcribe waits for them
}

// New returns a poller without answers.
func New(life *lifetime.Scope, events *eventlog.Stream, idsByAddr func() map[string]string) *Poller {
	return &Poller{life: life, events: events, idsByAddr: idsByAddr, nodes: map[Node]*nodePollState{}}
}

// Answer is what a node has said last.
type Answer struct {
	Info     map[string]string
	Sentinel *view.SentinelView // of a sentinel
	Cluster  *view.ClusterView  // of a node in cluster mode
	Err      error              // of the last poll
	IsSilent bool               // the last poll has failed, so the answer is an older one
	Refusal  view.Refusal       // why it has failed; "" if no reply came
}

// Last returns a node's last answer; the zero value if there is none.
func (p *Poller) Last(n Node) Answer {
	p.mu.Lock()
	defer p.mu.Unlock()
	return cmp.Or(p.nodes[n], &nodePollState{}).Answer
}

// Islands returns the sides of the partition in v, with the writes that they have taken since it began.
func (p *Poller) Islands(v view.View) []view.Island {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.islands.Update(v)
}

type nodePollState struct {
	conn     *adminconn.Conn
	inFlight chan struct{} // closed when the poll in flight ends, or nil if there is none
	Answer

	transcriber transcriber // for the poll in flight
}

// Reset forgets a node's connection and answers, because the node has ended or started again.
func (p *Poller) Reset(n Node) {
	p.mu.Lock()
	status := p.nodes[n]
	delete(p.nodes, n)
	p.mu.Unlock()
	if status != nil {
		// The poll in flight, if any, ends by itself and closes the connection then.
		status.conn.Close()
	}
}

// Close closes the connections. Later polls do nothing.
func (p *Poller) Close() {
	p.mu.Lock()
	looks := p.nodes
	p.nodes = nil
	p.mu.Unlock()
	for _, status := range looks {
		status.conn.Close()
	}
}

// Poll asks the nodes that are up, and waits at most for limit, or longer on an overloaded machine. It waits for nodes that were silent before
// only if waitForSilent is set.
func (p *Poller) Poll(ctx context.Context, nodes []Node, limit time.Duration, waitForSilent bool) {
	ctx, cancel := context.WithTimeout(ctx, p.life.Overload.Extend(limit))
	defer cancel()
	var waits []<-chan struct{}
	for _, n := range nodes {
		if n.State() != view.StateUp {
			continue
		}
		if done, silent := p.startPoll(n); done != nil && (waitForSilent || !silent) {
			waits = append(waits, done)
		}
	}
	for _, done := range waits {
		select {
		case <-done:
		case <-ctx.Done():
			return
		}
	}
}

// startPoll starts asking a node, unless that is already under way. done is closed when the answer is there. wasSilent reports whether the
// node failed to answer the last time.
func (p *Poller) startPoll(n Node) (done <-chan struct{}, wasSilent bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.nodes == nil {
		return nil, true
	}
	status := p.nodes[n]
	if status == nil {
		status = &nodePollState{conn: n.ReaderConn()}
		p.nodes[n] = status
	}
	if status.inFlight == nil {
		status.inFlight = make(chan struct{})
		p.life.Go(func() { p.pollNode(n, status) })
	}
	return status.inFlight, status.IsSilent
}

func (p *Poller) pollNode(n Node, status *nodePollState) {
	ctx, cancel := context.WithTimeout(p.life.Context(), p.life.Overload.Extend(Timeout))
	defer cancel()
	var sentinel *view.SentinelView
	var cluster *view.ClusterView
	sections := []string{"server", "replication", "keyspace", "persistence"}
	if n.Spec().Sentinel {
		sections = []string{"server", "sentinel"}
	}
	info, err := status.conn.Info(ctx, sections...)
	p.transcribe(ctx, n, status, err)
	if err == nil && n.Spec().Sentinel {
		sentinel, err = p.fetchSentinelView(ctx, n, status.conn, info)
	}
	hasAnswered := err == nil
	if hasAnswered && n.Spec().Cluster {
		cluster, err = p.fetchClusterView(ctx, n, status.conn, info)
		// A node that only refuses CLUSTER, as it does while it loads, has still told its role and its progress.
		hasAnswered = cluster != nil || refusalIn(err) != "" || errors.Is(err, errLoading) || errors.Is(err, ErrNoCluster)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if hasAnswered {
		status.Answer = Answer{Info: info, Sentinel: sentinel, Cluster: cluster, Err: err}
	} else {
		status.Err, status.IsSilent, status.Refusal = err, true, refusalIn(err)
	}
	close(status.inFlight)
	status.inFlight = nil
}

// refusalIn returns the refusal that has caused an error, or "".
func refusalIn(err error) view.Refusal {
	var refused adminconn.RefusedError
	if errors.As(err, &refused) {
		return view.RefusalOf(refused.Error())
	}
	return ""
}

// fetchSentinelView returns what a sentinel knows. A sentinel that runs in this process shows its whole state. Other sentinels are asked with
// commands, and their events supply what commands don't return.
func (p *Poller) fetchSentinelView(ctx context.Context, n Node, a *adminconn.Conn, info map[string]string) (*view.SentinelView, error) {
	var v view.SentinelView
	if s, ok := n.Instance().(backend.SentinelInstance); ok {
		if v, ok = s.SentinelView(); !ok {
			return nil, say.Errorf("it is not a sentinel", "它不是哨兵")
		}
	} else {
		var err error
		if v, err = a.SentinelView(ctx); err != nil {
			return nil, err
		}
		v.Explain(n.Spec().ID, info, p.events.Events(), p.life.Clock().Now())
	}
	v.NameNodes(n.Spec().ID, p.idsByAddr())
	return &v, nil
}

// errLoading is the error for a node that refuses commands because it is still loading its data.
var errLoading = say.Errorf("it is loading its data", "它正在加载数据")

// fetchClusterView returns what a node of the cluster believes. A node that runs in this process shows its whole state. Other nodes are asked
// with commands, and their events supply what commands don't return.
func (p *Poller) fetchClusterView(ctx context.Context, n Node, a *adminconn.Conn, info map[string]string) (*view.ClusterView, error) {
	if c, ok := n.Instance().(backend.ClusterInstance); ok {
		if info["loading"] == "1" {
			return nil, errLoading
		}
		v, ok := c.ClusterView()
		if !ok {
			return nil, ErrNoCluster
		}
		for i := range v.Members {
			v.Members[i].ReadFlags()
		}
		n.NameMembers(&v)
		return &v, nil
	}
	replies, err := a.Do(ctx, []string{"CLUSTER", "INFO"}, []string{"CLUSTER", "NODES"})
	if err != nil {
		return nil, err
	}
	if err := adminconn.FirstRefusal(replies); err != nil {
		return nil, say.Errorf("asking for the cluster: %w", "查询集群：%w", err)
	}
	v := view.ParseCluster(replies[0].Text, replies[1].Text)
	n.NameMembers(v)
	return v, p.addElectionBlockers(ctx, n, a, v, info)
}

// addElectionBlockers asks a node for its settings and failure reports, and adds to v why masters that don't answer have not been replaced.
func (p *Poller) addElectionBlockers(ctx context.Context, n Node, a *adminconn.Conn, v *view.ClusterView, info map[string]string) error {
	overdue := v.Overdue(p.life.Clock().Now())
	if len(overdue) == 0 {
		return nil
	}
	commands := [][]string{{"CONFIG", "GET", "cluster-*"}, {"CONFIG", "GET", "repl-ping-replica-period"}}
	for _, m := range overdue {
		commands = append(commands, []string{"CLUSTER", "COUNT-FAILURE-REPORTS", m.ID})
	}
	replies, err := a.Do(ctx, commands...)
	if err != nil {
		return err
	}
	config := map[string]string{}
	maps.Copy(config, replies[0].Fields())
	maps.Copy(config, replies[1].Fields())
	rules := v.ElectionRules(n.Spec().ID, info, config, p.events.Events(), p.life.Clock().Now())
	for i, m := range overdue {
		if m.Health == view.HealthOK && config["cluster-node-timeout"] == "" {
			continue // the node refuses CONFIG, so there is nothing to count down to
		}
		reports := int(replies[2+i].Int) // an error reply counts as none
		m.Why = rules.Blockers(m, reports)
	}
	return nil
}
