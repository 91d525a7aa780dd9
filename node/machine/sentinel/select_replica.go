package sentinel

import (
	"cmp"
	"slices"
	"strings"

	"redislab/node/redis/why"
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
	known := why.Replica{
		SDown: r.sdown, Disconnected: r.link.disconnected, PriorityZero: r.priority == 0, LinkDown: r.masterLinkDownFor,
		SDownFor: max(m.now.Sub(r.sdownSince), 1), // 0 would mean unknown
		PingAge:  m.now.Sub(r.link.lastValidReplyAt), PingLimit: maxMissedPingPeriods * m.timing.PingPeriod,
		InfoAge: m.now.Sub(r.lastInfoAt), InfoLimit: 3 * m.timing.InfoPeriod, NoInfo: r.lastInfoAt.IsZero(),
	}
	if !g.sdown {
		return known.WhyNot(g.downAfter, 0)
	}
	known.InfoLimit = known.PingLimit // INFO is now sent every second
	return known.WhyNot(g.downAfter, m.now.Sub(g.sdownSince))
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
