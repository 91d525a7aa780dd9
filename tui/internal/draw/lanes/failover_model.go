package lanes

import (
	"cmp"
	"net"
	"slices"
	"strings"
	"time"

	"redislab/lab/view"
	"redislab/lab/view/rule"
	"redislab/tui/internal/ui/i18n"
)

// failoverModel is a failover with what is needed to draw it: the nodes' addresses, the columns, and the two masters.
type failoverModel struct {
	view.Failover
	view                 view.View
	columns              []column
	oldMaster, newMaster string // the old and the new master; "" if unknown
	isLatest             bool   // there is no later failover of the same master
}

// inProgress reports whether a node works on the failover now. Events cannot tell: a candidate that dies reports nothing.
func (s failoverModel) inProgress() bool {
	for _, x := range s.view.Suspects() {
		if s.isLatest && (x.Name == s.Master || x.Node == s.Master) {
			return x.Replacing()
		}
	}
	return false
}

// lastStage returns the latest stage with one of the names; false if there is none.
func (s failoverModel) lastStage(names ...string) (view.Stage, bool) {
	for _, st := range slices.Backward(s.Stages) {
		if slices.Contains(names, st.Name) {
			return st, true
		}
	}
	return view.Stage{}, false
}

func newFailoverModel(f view.Failover, v view.View) failoverModel {
	if i := slices.IndexFunc(v.Nodes, func(n view.NodeView) bool { return n.ID == f.Master }); i >= 0 && v.IsCluster() {
		return newElection(f, v)
	}
	s := failoverModel{Failover: f, view: v, columns: sentinelColumns(), isLatest: true}
	for _, st := range f.Stages {
		switch st.Name {
		case view.StageSDown, view.StageTry: // SENTINEL FAILOVER needs no s_down
			s.oldMaster = s.eventSubject(st.Text)
		case view.StageAbort:
			if !f.Replaced() {
				s.newMaster = ""
			}
		case view.StageSelected:
			s.newMaster = s.eventSubject(st.Text)
		case view.StageSwitch: // "+switch-master mymaster 127.0.0.1 9001 127.0.0.1 9002"
			if words := strings.Fields(st.Text); len(words) == 6 && s.newMaster == "" {
				s.newMaster = s.view.NodeAt(net.JoinHostPort(words[4], words[5]))
			}
		}
	}
	return s
}

// eventSubject returns the node that an event is about: "+sdown master mymaster 127.0.0.1 9001 …".
func (s failoverModel) eventSubject(text string) string {
	words := strings.Fields(text)
	if len(words) < 5 {
		return ""
	}
	return s.view.NodeAt(net.JoinHostPort(words[3], words[4]))
}

// timeouts returns the configured timeouts, from the first sentinel that reports them.
func (s failoverModel) timeouts() (downAfter, timeout time.Duration) {
	for _, n := range s.view.Nodes {
		if w := n.Sentinel.Master(s.Master); w != nil && w.DownAfter > 0 {
			return w.DownAfter, w.Timeout
		}
	}
	return 0, 0
}

// voteCandidate returns the sentinel that a vote is for: "+vote-for-leader <run ID> 4". It returns "" if the run ID is unknown.
func (s failoverModel) voteCandidate(text string) string {
	words := strings.Fields(text)
	if len(words) < 2 {
		return ""
	}
	return s.view.Sentinel(words[1])
}

// writesResumedAt returns when clients could write again after the longest outage.
func (s failoverModel) writesResumedAt() (view.Stage, bool) {
	_, back, lasts, ok := s.Outage()
	return back, ok && !lasts
}

// lane is one row of the table.
type lane struct {
	id    string
	text  string // shown beside the times
	cells []string
}

// lanes returns the rows: the failed node, the sentinels, the replica, the clients.
func (s failoverModel) lanes(lang i18n.Lang) []lane {
	var rows []lane
	row := func(id string) *lane {
		if i := slices.IndexFunc(rows, func(l lane) bool { return l.id == id }); i >= 0 {
			return &rows[i]
		}
		rows = append(rows, lane{id: id, cells: make([]string, len(s.columns))})
		return &rows[len(rows)-1]
	}
	if s.oldMaster != "" {
		row(s.oldMaster)
	}
	for _, n := range s.view.Nodes {
		if n.Sentinel.Master(s.Master) != nil {
			row(n.ID)
		}
	}
	if fault, ok := s.First(view.StageFault); ok {
		id := cmp.Or(fault.Node, s.oldMaster)
		row(id).text = "✗ " + strings.TrimPrefix(describeFault(fault.Text, lang), id+" ")
	}
	for i, c := range s.columns {
		for _, st := range s.Stages {
			if st.Name != c.stage {
				continue
			}
			r := row(c.rowOwner(s, st))
			if r.cells[i] == "" || c.showLastOccurrence {
				r.cells[i] = s.stageTimeCell(st)
			}
		}
	}
	if out, _, _, ok := s.Outage(); ok {
		r := row(out.Node)
		r.text = "✗ " + i18n.LaneWritesFail.In(lang) + " " + formatElapsed(out.After)
		if back, ok := s.writesResumedAt(); ok && back.Node == out.Node {
			r.cells[len(r.cells)-1] = formatElapsed(back.After)
		} else if ok {
			r.cells[len(r.cells)-1] = ""
		}
	}
	return slices.DeleteFunc(rows, func(l lane) bool { return l.id == "" })
}

// describeFault describes a fault, such as "node-1 killed", in the learner's language. A fault on links stays as it was typed, except for the
// sign that stands for all nodes.
func describeFault(text string, lang i18n.Lang) string {
	node, state, _ := strings.Cut(text, " ")
	if text := i18n.NodeStateNames[view.NodeState(state)].In(lang); text != "" {
		return node + " " + text
	}
	if one, all := strings.CutSuffix(text, " "+rule.AnyNode); all {
		return one + " ⇄ " + i18n.TopoAllNodes.In(lang)
	}
	return text
}

// stageTimeCell returns the time of a stage. For a vote it adds the candidate, unless the node voted for itself.
func (s failoverModel) stageTimeCell(st view.Stage) string {
	text := formatElapsed(st.After)
	if st.Name == view.StageVote {
		if to := s.voteCandidate(st.Text); to != "" && to != st.Node {
			text += "→" + trimCommonPrefix(to, st.Node)
		}
	}
	return text
}

// trimCommonPrefix drops the part that a name shares with another: beside "sentinel-1", "sentinel-2" becomes "2".
func trimCommonPrefix(name, beside string) string {
	i := strings.LastIndexByte(name, '-') + 1
	if i > 0 && i < len(name) && strings.HasPrefix(beside, name[:i]) {
		return name[i:]
	}
	return name
}
