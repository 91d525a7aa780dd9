package documents

import (
	"context"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
)

// watchedMasterRole is the present master of the three nodes that sentinels watch.
func watchedMasterRole() kit.Role {
	return kit.Role{Name: "master", Default: node1, Candidates: leadingNodes, Follows: true}
}

// watchedVictimRole is the master, for the learner to kill. Once it is down, it keeps the role.
func watchedVictimRole(master kit.Role) kit.Role {
	victim := kit.Role{Name: "victim", Default: node1, Follows: true}
	victim.Candidates = func(_ context.Context, r *kit.Run) ([]string, error) {
		if !isRunning(r, victim.In(r)) {
			return []string{victim.In(r)}, nil
		}
		return []string{master.In(r)}, nil
	}
	return victim
}

// returningVictimRole is the victim in the steps after its failover.
func returningVictimRole(master kit.Role) kit.Role {
	candidates := func(_ context.Context, r *kit.Run) ([]string, error) {
		others := without(threeNodes(), master.In(r))
		return firstFilled(without(others, runningOf(r, others...)...), others), nil
	}
	return kit.Role{Name: "victim", Default: node1, Candidates: candidates}
}

// watchedGroupNeeds needs a master with two replicas, which each running sentinel monitors.
func watchedGroupNeeds(master kit.Role) []kit.Need {
	return []kit.Need{
		needStartableSentinels,
		expect.Running(threeNodes()...),
		needMonitoring(master),
		needOneMaster(master.String(), reconfigureTime),
	}
}

// watchedFailoverNeeds needs sentinels that can replace the victim, or have done so.
func watchedFailoverNeeds(master, victim kit.Role) []kit.Need {
	return []kit.Need{
		needStartableSentinels,
		expect.Running(threeSentinels()...),
		needOthersRunning(victim.String()),
		needMonitoring(master),
		needPromotableReplica(master),
	}
}
