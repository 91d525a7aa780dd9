package lab

import (
	"context"
	"net"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"redislab/lab/netfault"
)

// View is a picture of the lab: what the lab knows, and what the nodes said last.
type View struct {
	At     time.Time  `json:"at"`            // on the lab's clock
	Seq    uint64     `json:"seq,omitempty"` // of the last event that it reflects, see [View.Reflected]
	Nodes  []NodeView `json:"nodes"`
	Links  []LinkView `json:"links"`
	Faults []Fault    `json:"faults,omitempty"` // in force

	Redirects []Redirect `json:"redirects,omitempty"` // of the last seconds, the latest first
	Islands   []Island   `json:"islands,omitempty"`   // the parts of a split network; none when it is whole
	Votes     []Vote     `json:"votes,omitempty"`     // of the last seconds, the oldest first

	Clients []ClientView `json:"clients,omitempty"` // observed clients that are active
	Loads   []LoadStatus `json:"loads,omitempty"`   // the programs that Lab.Load started
}

// NodeView shows one node in a View. What the node says about itself is as of its last answer.
type NodeView struct {
	ID             string    `json:"id"`
	Addr           string    `json:"addr"`
	Host           string    `json:"host,omitempty"` // the label from NodeSpec
	PID            int       `json:"pid,omitempty"`
	State          NodeState `json:"state"`
	Role           Role      `json:"role"`                // according to the node; before its first answer, according to the topology
	MasterID       string    `json:"master_id,omitempty"` // the node that it says it follows; "" when that is not one of the lab's nodes
	MasterAddr     string    `json:"master_addr,omitempty"`
	LinkStatus     string    `json:"link_status,omitempty"` // "up", "down"; "" on a master
	Offset         int64     `json:"offset"`                // of the replication stream
	Lag            int64     `json:"lag"`                   // bytes behind its master; -1 when not known
	Replicas       int       `json:"replicas"`              // connected to it
	RunID          string    `json:"run_id,omitempty"`
	ReplID         string    `json:"repl_id,omitempty"`
	OldReplID      string    `json:"old_repl_id,omitempty"`    // the ID of the replication history that it continues, if it was promoted
	OldReplIDTo    int64     `json:"old_repl_id_to,omitempty"` // the first offset that no longer belongs to that history
	Backlog        Backlog   `json:"backlog,omitzero"`
	Keys           int64     `json:"keys"`            // in all its databases
	LastIOSeconds  int64     `json:"last_io_seconds"` // since it heard from its master; -1 when the link is down
	SyncInProgress bool      `json:"sync_in_progress"`
	Changes        int64     `json:"changes"` // changes to its data since the last save
	Silent         bool      `json:"silent"`  // it lives but did not answer in time
	Error          string    `json:"error,omitempty"`

	Sentinel *SentinelView `json:"sentinel,omitempty"` // what a sentinel knew when it last answered
	Cluster  *ClusterView  `json:"cluster,omitempty"`  // what a node of a cluster believed then

	isMember bool // it is in cluster mode
}

// LinkView is a replication link: From follows To.
type LinkView struct {
	From   string  `json:"from"`
	To     string  `json:"to"`
	Class  Class   `json:"class"`
	State  string  `json:"state"`            // "up", "syncing", "down"
	Faults []Fault `json:"faults,omitempty"` // faults in force on the link, in either direction
}

const (
	viewPatience = 150 * time.Millisecond // how long View waits for nodes at most
	viewTries    = 3                      // how often View asks the nodes at most, if events keep coming
	infoPatience = 250 * time.Millisecond // how long one look at a node may take
)

// watcher keeps the last answer of each node.
type watcher struct {
	mu     sync.Mutex
	looks  map[*Node]*look
	closed bool
	split  split
	viewed atomic.Bool // somebody has called View
}

type look struct {
	admin  *admin
	busy   chan struct{} // closed when the look in flight ends; nil when there is none
	info   map[string]string
	knows  *SentinelView // of a sentinel
	member *ClusterView  // of a node in cluster mode
	err    error
	silent bool
}

// reset forgets a node's connection and answers, because the node has ended or started again.
func (w *watcher) reset(n *Node) {
	w.mu.Lock()
	k := w.looks[n]
	delete(w.looks, n)
	w.mu.Unlock()
	if k != nil {
		// The look in flight, if any, ends by itself and closes the connection then.
		k.admin.abandon()
	}
}

func (w *watcher) close() {
	w.mu.Lock()
	looks := w.looks
	w.looks, w.closed = nil, true
	w.mu.Unlock()
	for _, k := range looks {
		k.admin.abandon()
	}
}

// look starts asking a node, unless that is already under way. done is closed when the answer is there. wasSilent reports whether the
// node failed to answer the last time.
func (l *Lab) look(n *Node) (done <-chan struct{}, wasSilent bool) {
	w := &l.watch
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.closed {
		return nil, true
	}
	if w.looks == nil {
		w.looks = map[*Node]*look{}
	}
	k := w.looks[n]
	if k == nil {
		k = &look{admin: l.admin(n)}
		w.looks[n] = k
	}
	if k.busy == nil {
		k.busy = make(chan struct{})
		l.work.Go(func() { l.ask(n, k) })
	}
	return k.busy, k.silent
}

func (l *Lab) ask(n *Node, k *look) {
	ctx, cancel := context.WithTimeout(l.life, infoPatience)
	defer cancel()
	var knows *SentinelView
	var member *ClusterView
	sections := []string{"server", "replication", "keyspace", "persistence"}
	if n.spec.Sentinel {
		sections = []string{"server", "sentinel"}
	}
	info, err := k.admin.info(ctx, sections...)
	if err == nil && n.spec.Sentinel {
		knows, err = l.askSentinel(ctx, n, k.admin, info)
	}
	if err == nil && n.spec.Cluster {
		member, err = l.askCluster(ctx, n, k.admin, info)
	}
	w := &l.watch
	w.mu.Lock()
	defer w.mu.Unlock()
	k.err, k.silent = err, err != nil && len(info) == 0
	if len(info) > 0 {
		k.info = info
	}
	if knows != nil {
		k.knows = knows
	}
	if member != nil {
		k.member = member
	}
	close(k.busy)
	k.busy = nil
}

// View returns the picture as it is now. It asks the nodes that live and waits briefly for their answers. For a node that stays silent,
// it shows what the node said last. No fault affects it.
func (l *Lab) View(ctx context.Context) View {
	ctx, cancel := context.WithTimeout(ctx, viewPatience)
	defer cancel()
	l.watch.viewed.Store(true)
	for tries := 1; ; tries++ { // after an event, the answers that came before it are out of date
		seq := l.events.last()
		l.refresh(ctx, viewPatience, false)
		if l.events.last() == seq || tries == viewTries || ctx.Err() != nil {
			return l.picture()
		}
	}
}

// Reflected returns the events that had happened when the View was taken. Together they show the same moment. For a View that does not come
// from a lab, it returns all events.
func (v View) Reflected(events []Event) []Event {
	n := len(events)
	for v.Seq > 0 && n > 0 && events[n-1].Seq > v.Seq {
		n--
	}
	return events[:n:n]
}

// refresh asks all living nodes and waits for their answers, at most for the given time. It waits for nodes that were silent before only
// if patient is set.
func (l *Lab) refresh(ctx context.Context, limit time.Duration, patient bool) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	var waits []<-chan struct{}
	for _, n := range l.Nodes() {
		if n.State() != StateUp {
			continue
		}
		if done, silent := l.look(n); done != nil && (patient || !silent) {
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

func (l *Lab) picture() View {
	v := View{Seq: l.events.last(), At: l.Clock().Now(), Faults: l.Faults()}
	nodes := l.Nodes()
	byAddr := map[string]string{}
	for _, n := range nodes {
		byAddr[n.Addr()] = n.spec.ID
	}
	for _, n := range nodes {
		v.Nodes = append(v.Nodes, l.nodeView(n, byAddr))
	}
	v.Redirects, v.Clients, v.Loads = l.redirected.lately(v.At, byAddr), l.clientViews(v.At, byAddr), l.loadStatus(v.At)
	v.Votes = v.votes(v.Reflected(l.Events()))
	l.watch.mu.Lock()
	v.Islands = l.watch.split.look(v)
	l.watch.mu.Unlock()
	offsets := offsetsOf(v)
	for i := range v.Nodes {
		n := &v.Nodes[i]
		n.Lag = -1
		if n.MasterID == "" {
			continue
		}
		if master, ok := offsets[n.MasterID]; ok && n.LinkStatus == "up" && !n.SyncInProgress {
			n.Lag = max(0, master-n.Offset)
		}
		v.Links = append(v.Links, linkView(n, v.Faults))
	}
	return v
}

func linkView(n *NodeView, rules []Fault) LinkView {
	k := LinkView{From: n.ID, To: n.MasterID, Class: ReplicationLink, State: "down"}
	switch {
	case n.State == StateStopped || n.State == StateKilled:
	case n.LinkStatus == "up":
		k.State = "up"
	case n.SyncInProgress:
		k.State = "syncing"
	}
	for _, r := range rules {
		if r.Touches(n.ID, n.MasterID, netfault.Replication) || r.Touches(n.MasterID, n.ID, netfault.Replication) {
			k.Faults = append(k.Faults, r)
		}
	}
	return k
}

func (l *Lab) nodeView(n *Node, byAddr map[string]string) NodeView {
	v := NodeView{
		ID: n.spec.ID, Addr: n.Addr(), Host: n.spec.Host, PID: n.PID(), State: n.State(),
		Role: n.spec.Role(), MasterID: n.spec.Follows, LastIOSeconds: -1, isMember: n.spec.Cluster,
	}
	l.watch.mu.Lock()
	k := l.watch.looks[n]
	var info map[string]string
	if k != nil {
		info = k.info
		v.Sentinel, v.Cluster = k.knows, k.member
		v.Silent = k.silent && v.State == StateUp
		if k.err != nil {
			v.Error = k.err.Error()
		}
	}
	l.watch.mu.Unlock()
	if info != nil && n.spec.Sentinel {
		v.RunID = info["run_id"]
	} else if info != nil {
		v.fill(info, byAddr)
	}
	if me := v.Cluster.Me(); me != nil && me.Role == Replica && v.Role == Master {
		v.Role, v.MasterID, v.LinkStatus = Replica, me.MasterID, "down" // it has not begun to follow yet
	}
	return v
}

func (v *NodeView) fill(info, byAddr map[string]string) {
	v.Role = roleOf(info["role"])
	v.RunID, v.ReplID = info["run_id"], info["master_replid"]
	v.OldReplID, v.OldReplIDTo = info["master_replid2"], number(info, "second_repl_offset", 0)
	v.Backlog = Backlog{
		First: number(info, "repl_backlog_first_byte_offset", 0), Length: number(info, "repl_backlog_histlen", 0), Size: number(info, "repl_backlog_size", 0),
	}
	v.Changes = number(info, "rdb_changes_since_last_save", 0)
	v.Replicas = int(number(info, "connected_slaves", 0))
	v.Offset = number(info, "master_repl_offset", 0)
	v.MasterID = ""
	if v.Role == Replica {
		v.Offset = number(info, "slave_repl_offset", 0)
		v.MasterAddr = net.JoinHostPort(info["master_host"], info["master_port"])
		v.MasterID = byAddr[strings.Replace(v.MasterAddr, "localhost:", "127.0.0.1:", 1)]
		v.LinkStatus = info["master_link_status"]
		v.LastIOSeconds = number(info, "master_last_io_seconds_ago", -1)
		v.SyncInProgress = info["master_sync_in_progress"] == "1"
	}
	for name, value := range info {
		if !strings.HasPrefix(name, "db") {
			continue
		}
		for part := range strings.SplitSeq(value, ",") {
			if count, ok := strings.CutPrefix(part, "keys="); ok {
				if k, err := strconv.ParseInt(count, 10, 64); err == nil {
					v.Keys += k
				}
			}
		}
	}
}

func number(info map[string]string, name string, otherwise int64) int64 {
	if n, err := strconv.ParseInt(info[name], 10, 64); err == nil {
		return n
	}
	return otherwise
}
