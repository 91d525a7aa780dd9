package evidence

import (
	"slices"
	"time"

	"redislab/lab/view"
)

// state is what the evidence shows. The readers and the reducer make it. Rules and pictures only read it, which a test checks.
type state struct {
	Report // without findings, verdict and summary

	sources    []*source
	sentinels  []*Node
	snapshots  []*source // of a cluster, the most recent first
	unanswered []Quote   // as in Input
	errors     []*seenError
	refused    []refusedLine
	unknown    []*warningGroup // behind Report.Warnings
	managed    Quote           // the line that shows a managed service
	service    string          // that service's name

	present *present // nil without fresh replies, and in the present's own state
	circumstances

	zoneMin, zoneMax time.Duration // how far the timeline may be ahead of UTC
	unaligned        []*Node       // whose logs have no event in common with the others
	oldReplies       []string      // the files whose replies are older than lastChange
	lastChange       *Entry        // of a master
	overflow         *Entry        // the first line about a master that its sentinel had no room for

	downAfters map[string]time.Duration // the longest down-after-milliseconds, by the master's name
	promotions []promotion
	outcomes   map[string]Outcome // of the latest failover of each node, by its name
	blockers   map[*Entry]blocker // why a sentinel's suspicion or attempt, which the entry reports, led to nothing
}

// circumstances is what the caller knows beside the evidence, as in Input.
type circumstances struct {
	isPractice   bool
	today        time.Time
	observations []Observation
}

// event returns the entry at an index of the timeline as an event, whose Seq is that index plus one.
func (st *state) event(i int) view.Event {
	e := st.Timeline[i]
	return view.Event{Seq: uint64(i + 1), At: e.At, Node: e.Node, Kind: e.Kind, Fields: e.fields, Text: e.Quote.Text}
}

// entryOf returns the entry behind a stage.
func (st *state) entryOf(s view.Stage) *Entry { return st.Timeline[s.Seq-1] }

// between returns the entries from one time to another, both included.
func (st *state) between(from, to time.Time) []*Entry {
	index := func(t time.Time) int {
		i, _ := slices.BinarySearchFunc(st.Timeline, t, func(e *Entry, t time.Time) int { return e.At.Compare(t) })
		return i
	}
	first := index(from)
	return st.Timeline[first:max(first, index(to.Add(1)))]
}

// nameOf returns the name of the node with an ID or an address.
func (st *state) nameOf(key string) string {
	if n := st.byKey[key]; n != nil {
		return n.Name
	}
	return key
}

// titleOf returns what sentences call the node with an ID or an address.
func (st *state) titleOf(key string) string { return st.Title(st.nameOf(key)) }

// members returns the nodes that still belong to the deployment.
func (st *state) members() []*Node {
	return slices.DeleteFunc(slices.Clone(st.Nodes), func(n *Node) bool { return n.now().isForgotten })
}

// masters returns the nodes that should take writes at the end.
func (st *state) masters() (masters []*Node) {
	members, isFollowed := st.members(), map[*Node]bool{}
	for _, n := range members {
		isFollowed[n.now().master] = true
	}
	for _, n := range members {
		if s := n.now(); s.role == view.Master && (len(n.Slots) > 0 || len(st.snapshots) == 0) || s.hasNoRole() && isFollowed[n] {
			masters = append(masters, n)
		}
	}
	masters = slices.DeleteFunc(masters, func(n *Node) bool { // sentinels send clients to another master
		return !st.isNamedMaster(n) && slices.ContainsFunc(n.sentinels, func(w *watch) bool { return w.isCollected() && w.master.now().role == view.Master })
	})
	if slices.ContainsFunc(members, func(n *Node) bool { return len(n.sources) == 0 && (n.Role == view.Master || n.part == partOld) }) {
		// A source without an address is probably that node's, and a log doesn't show that its server was killed.
		masters = slices.DeleteFunc(masters, func(n *Node) bool { return len(n.Addrs)+len(n.IDs) == 0 && n.part != partNew })
	}
	return masters
}

// mayBeMaster is false for a node that isn't a master, and for one without a role if the masters have answered.
func (st *state) mayBeMaster(n *Node) bool {
	masters := st.masters()
	areKnown := len(masters) > 0 && !slices.ContainsFunc(masters, func(o *Node) bool { return o.now().reply == nil || o.now().isGone() })
	return !n.isSentinel && !n.now().isForgotten && n.Role != view.Replica && n.part != partOld && (!areKnown || slices.Contains(masters, n))
}

// replicasOf returns the members that replicate a node.
func (st *state) replicasOf(master *Node) []*Node {
	return slices.DeleteFunc(slices.Clone(master.replicas), func(n *Node) bool { return n.now().isForgotten })
}

// replies returns the last INFO of each server that has one.
func (st *state) replies() (all []serverReply) {
	for _, n := range st.Nodes {
		if s := n.reply(); s.source != nil && !n.isSentinel {
			all = append(all, s)
		}
	}
	return all
}

// watches returns what the sentinels among the members believe, grouped by the master's name.
func (st *state) watches() (groups [][]*watch) {
	index := map[string]int{}
	for _, n := range st.members() {
		for _, w := range n.sortedWatches() {
			if _, ok := index[w.name]; !ok {
				index[w.name], groups = len(groups), append(groups, nil)
			}
			groups[index[w.name]] = append(groups[index[w.name]], w)
		}
	}
	return groups
}

// configs returns the configuration files of the members.
func (st *state) configs() []*source {
	return slices.DeleteFunc(slices.Clone(st.sources), func(s *source) bool { return s.kind != configSource || s.node.IsRetired })
}

// isCollected reports whether the evidence has replies from collect.
func (st *state) isCollected() bool {
	return slices.ContainsFunc(st.sources, func(s *source) bool { return s.isCollected })
}
