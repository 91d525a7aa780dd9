package sentinel

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"redislab/node/why"
)

// maxMissedPingPeriods is how many ping periods may have passed since a replica's last answer if it is to be promoted.
const maxMissedPingPeriods = 5

// bestReplica returns the replica to promote, or nil if none is good enough.
func (m *Machine) bestReplica(g *masterGroup) *instance {
	var best *instance
	for _, r := range g.replicas {
		if m.whyIneligible(r).Code == "" && (best == nil || compareReplicas(r, best) < 0) {
			best = r
		}
	}
	return best
}

// compareReplicas compares two replicas for promotion. The lower priority comes first, then the replica that has read more of the master's stream,
// then the smaller run ID. A replica without a run ID comes last.
func compareReplicas(a, b *instance) int {
	if a.priority != b.priority {
		return cmp.Compare(a.priority, b.priority)
	}
	if a.offset != b.offset {
		return cmp.Compare(b.offset, a.offset)
	}
	if a.runID == "" || b.runID == "" {
		return cmp.Compare(len(b.runID), len(a.runID))
	}
	return strings.Compare(strings.ToLower(a.runID), strings.ToLower(b.runID))
}

// whyIneligible returns why a replica cannot be promoted. The phrase has no code if the replica can be.
func (m *Machine) whyIneligible(r *instance) why.Phrase {
	g := r.group
	infoLimit := 3 * m.timing.InfoPeriod
	linkLimit := 10 * g.downAfter
	if g.sdown { // INFO is then sent every second
		infoLimit = maxMissedPingPeriods * m.timing.PingPeriod
		linkLimit += m.now.Sub(g.sdownSince)
	}
	avail, info := m.now.Sub(r.link.lastValidReplyAt), m.now.Sub(r.lastInfoAt)
	switch {
	case r.sdown:
		return why.Say(why.ReplicaSDownSince, formatSeconds(m.now.Sub(r.sdownSince)))
	case r.link.disconnected:
		return why.Say(why.Disconnected)
	case avail > maxMissedPingPeriods*m.timing.PingPeriod:
		return why.Say(why.PingOld, formatSeconds(avail), formatSeconds(maxMissedPingPeriods*m.timing.PingPeriod))
	case r.priority == 0:
		return why.Say(why.PriorityZero)
	case r.lastInfoAt.IsZero():
		return why.Say(why.NoInfo)
	case info > infoLimit:
		return why.Say(why.InfoOld, formatSeconds(info), formatSeconds(infoLimit))
	case r.masterLinkDownFor > linkLimit:
		return why.Say(why.LinkDown, formatSeconds(r.masterLinkDownFor), formatSeconds(linkLimit))
	}
	return why.Phrase{}
}

// rankedReplicas returns the replicas in the order of promotion. Those that cannot be promoted come last.
func (m *Machine) rankedReplicas(g *masterGroup) []*instance {
	list := slices.Clone(g.replicas)
	slices.SortStableFunc(list, func(a, b *instance) int {
		okA, okB := m.whyIneligible(a).Code == "", m.whyIneligible(b).Code == ""
		if okA != okB {
			if okA {
				return -1
			}
			return 1
		}
		return compareReplicas(a, b)
	})
	return list
}

// formatSeconds formats a duration for people.
func formatSeconds(d time.Duration) string { return fmt.Sprintf("%.1fs", d.Seconds()) }
