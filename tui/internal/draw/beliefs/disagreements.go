package beliefs

import (
	"slices"

	"redislab/lab/view"
)

// claim is what one node says about another, apart from whether that node answers.
type claim struct {
	role   view.Role
	master string // the master that it replicates
	slots  int
	epoch  uint64 // only for a master, because a replica has no epoch of its own
}

// sharedClaim is a claim with the nodes that make it.
type sharedClaim struct {
	claim
	claimants []string
}

// dispute is a node about which the others disagree. The most common claim is the first.
type dispute struct {
	subjectNode string
	claims      []sharedClaim
}

// findDisputes lists the disputes in the order of the lab's nodes.
func findDisputes(v view.View) []dispute {
	var out []dispute
	observers := view.ClusterNodes(v)
	for _, about := range v.Nodes {
		var claims []sharedClaim
		for _, n := range observers {
			m := n.Cluster.Member(about.ID)
			if m == nil || m.Health == view.HealthHandshake {
				continue
			}
			c := claimOf(*m)
			i := slices.IndexFunc(claims, func(h sharedClaim) bool { return h.claim == c })
			if i < 0 {
				i = len(claims)
				claims = append(claims, sharedClaim{claim: c})
			}
			claims[i].claimants = append(claims[i].claimants, n.ID)
		}
		if len(claims) > 1 {
			slices.SortStableFunc(claims, func(a, b sharedClaim) int { return len(b.claimants) - len(a.claimants) })
			out = append(out, dispute{about.ID, claims})
		}
	}
	return out
}

func claimOf(m view.Member) claim {
	if m.Role == view.Replica {
		return claim{role: m.Role, master: m.MasterID}
	}
	c := claim{role: m.Role, epoch: m.Epoch}
	for _, r := range m.Slots {
		c.slots += r.Last - r.First + 1
	}
	return c
}

// disagreesWithMajority reports whether by disagrees with most nodes about about.
func disagreesWithMajority(all []dispute, by, about string) bool {
	return slices.ContainsFunc(all, func(d dispute) bool {
		return d.subjectNode == about && slices.ContainsFunc(d.claims[1:], func(h sharedClaim) bool { return slices.Contains(h.claimants, by) })
	})
}
