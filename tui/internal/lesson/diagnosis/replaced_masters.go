package diagnosis

import (
	"slices"

	"redislab/lab/view"
	"redislab/lab/view/rule"
	"redislab/node/redis/event"
)

// cutOffMasters says for each node whether a partition was the reason when it was last considered down as a master.
func cutOffMasters(events []view.Event, v view.View) map[string]bool {
	cutOff := map[string]bool{}
	for _, e := range events {
		condition := view.Condition(e.Fields["condition"])
		switch {
		case e.Kind == view.EventStarted:
			cutOff[e.Node] = false
		case condition == "":
		case e.Fields["name"] == event.SDown:
			cutOff[v.NodeAt(e.Fields["addr"])] = condition == view.ConditionCutOff
		case e.Kind == event.ClusterFail:
			cutOff[e.Fields["node"]] = condition == view.ConditionCutOff
		}
	}
	return cutOff
}

// isCut reports whether some link of a node carries nothing at all.
func isCut(v view.View, id string) bool {
	return slices.ContainsFunc(v.Faults, func(f view.Fault) bool {
		ends := []string{f.From, f.To}
		return f.Kind == rule.Cut && (slices.Contains(ends, id) || slices.Contains(ends, rule.AnyNode))
	})
}

// noteFaults tells a slow network from a partition, which the events don't do.
func (h *nodeHistory) noteFaults(v view.View, id string) {
	faults := slices.DeleteFunc(slices.Clone(v.Faults), func(f view.Fault) bool { return f.From != id && f.To != id })
	if len(faults) > 0 {
		h.wasOnlySlow = !isCut(v, id)
	}
}

// promotedInPlaceOf returns the node that somebody has promoted in place of a master that doesn't answer, or "".
// h is the history of that master.
func (h *nodeHistory) promotedInPlaceOf(v view.View, old view.NodeView) string {
	hasFailover := old.ClusterMode || len(v.Watched()) > 0
	if old.Answers() || h.role != view.Master || hasFailover {
		return ""
	}
	return successorOf(v, h.replID)
}

// replacedMaster returns a node that answers as a master although it has a successor, or "".
func replacedMaster(v view.View) string {
	for _, n := range v.Nodes {
		if n.Answers() && n.Role == view.Master && successorOf(v, n.ReplID) != "" {
			return n.ID
		}
	}
	return ""
}

// successorOf returns the running master that has continued a replication history, or "".
func successorOf(v view.View, replID string) string {
	for _, n := range v.Nodes {
		continues := replID != "" && n.OldReplID == replID
		if continues && n.Role == view.Master && n.Answers() {
			return n.ID
		}
	}
	return ""
}
