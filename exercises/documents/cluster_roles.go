package documents

import (
	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
)

// returningMemberRole is the victim of the step before. If the run doesn't know it, it is a member that is down.
func returningMemberRole() kit.Role {
	return clusterkit.Fixed(clusterkit.Role("victim", node1, func(_ *kit.Run, l clusterkit.Layout) []string {
		return firstFilled(without(l.Members, l.Where(l.Runs)...), l.Members)
	}))
}

// doomedMemberRole is a member for the learner to kill. Once it is down, it keeps the role.
func doomedMemberRole(name, usual string, candidates func(*kit.Run, clusterkit.Layout) []string) kit.Role {
	return clusterkit.Role(name, usual, func(r *kit.Run, l clusterkit.Layout) []string {
		id := kit.Key[string](name).Or(r, "")
		if l.Has(id) && !l.Runs(id) {
			return []string{id}
		}
		return candidates(r, l)
	})
}
