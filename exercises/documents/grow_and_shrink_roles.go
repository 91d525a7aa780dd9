package documents

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/lab/view"
)

// newMasterRole is the one of the two new nodes that has got furthest towards being a master.
func newMasterRole() kit.Role {
	return clusterkit.Role("new-master", node7, func(_ *kit.Run, l clusterkit.Layout) []string {
		isNew := func(id string) bool { return id == node7 || id == node8 }
		return firstFilled(
			l.Where(func(id string) bool { return isNew(id) && l.Slots(id) > 0 }),
			l.Where(func(id string) bool { return isNew(id) && l.MasterOf(id) == "" }),
		)
	})
}

func newReplicaRole() kit.Role {
	return clusterkit.Role("new-replica", node8, func(r *kit.Run, _ clusterkit.Layout) []string {
		return without([]string{node7, node8}, newMasterRole().In(r))
	})
}

// leaverRole is the master to empty. Once only three masters have slots, it is a node without any.
func leaverRole() kit.Role {
	const name kit.Key[string] = "leaver"
	return clusterkit.Role(string(name), node3, func(r *kit.Run, l clusterkit.Layout) []string {
		if !l.IsCovered() { // a master that was reset isn't one that the learner has emptied
			return nil
		}
		leaver := name.Or(r, node3)
		if len(l.Masters()) > shardCount {
			return append([]string{l.Owner(view.SlotCount - 1)}, l.Masters()...)
		}
		if l.Slots(leaver) == 0 {
			return []string{leaver}
		}
		return firstFilled(without(sixNodes(), l.Members...), without(l.Members, l.Masters()...))
	})
}

// entryRole is the member whose address redis-cli gets. It doesn't have the other role.
func entryRole(other kit.Role) kit.Role {
	return clusterkit.Role("entry", node1, func(r *kit.Run, l clusterkit.Layout) []string {
		return without(l.Where(l.Runs), other.In(r))
	})
}

// slotsLeftRole is a share of the slots that the leaving master has when the step begins.
func slotsLeftRole(name, usual string, share func(left int) int) kit.Role {
	return clusterkit.Fixed(clusterkit.Role(name, usual, func(r *kit.Run, l clusterkit.Layout) []string {
		return []string{strconv.Itoa(share(l.Slots(leaverRole().In(r))))}
	}))
}

// lastSlotsRole is the number of slots that the leaving master still has, between two moves.
func lastSlotsRole() kit.Role {
	return clusterkit.Role("drain-rest-count", "1365", func(r *kit.Run, l clusterkit.Layout) []string {
		left := l.Slots(leaverRole().In(r))
		if left == 0 || len(l.OpenSlots()) > 0 {
			return nil
		}
		return []string{strconv.Itoa(left)}
	})
}

// addedShardRole is the present master of the shard that the learner has added.
func addedShardRole() kit.Role {
	return clusterkit.Role("added-shard", node7, func(r *kit.Run, l clusterkit.Layout) []string {
		added := newMasterRole().In(r)
		master := cmp.Or(l.MasterOf(added), added)
		if l.Slots(master) == 0 {
			return l.Masters()
		}
		return []string{master}
	})
}

// secondReplicaRole is the node to move to a master, or one that is there if the master has two.
func secondReplicaRole(master kit.Role) kit.Role {
	return clusterkit.Role("second-replica", node4, func(r *kit.Run, l clusterkit.Layout) []string {
		replicas := l.Replicas(master.In(r))
		if len(replicas) > 1 {
			return replicas
		}
		return l.SparesFor(master.In(r))
	})
}

// formerMastersRole lists the masters before the manual failover.
func formerMastersRole() kit.Role {
	return clusterkit.Fixed(clusterkit.Role("former-masters", "", func(_ *kit.Run, l clusterkit.Layout) []string {
		return []string{strings.Join(l.Masters(), " ")}
	}))
}

// promotedSince returns the masters that were none before the manual failover.
func promotedSince(r *kit.Run, l clusterkit.Layout) []string {
	return without(l.Masters(), strings.Fields(formerMastersRole().In(r))...)
}

// promotedRole is the replica that gets CLUSTER FAILOVER. It avoids the shard that has just had an election: a replica
// that lost it can't stand again for four times the node timeout.
func promotedRole() kit.Role {
	return clusterkit.Role("promoted", node4, func(r *kit.Run, l clusterkit.Layout) []string {
		all := l.Where(func(id string) bool { return slices.Contains(l.Masters(), l.MasterOf(id)) })
		recent := l.Replicas(l.Owner(view.SlotOf("foo")))
		added := l.Replicas(addedShardRole().In(r))
		return firstFilled(promotedSince(r, l), without(added, recent...), without(all, recent...), all)
	})
}
