package cluster

import (
	"context"
	"slices"
	"strings"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab/view"
)

const tourLastMovedSlot = clusterkit.FirstSlot2 + tourMovedSlotCount - 1

// isSlotOpenedVal is set when the lab begins to move the tour's slot.
const isSlotOpenedVal kit.Key[bool] = "slot-opened"

func tourVictim() kit.Role { return clusterkit.VictimRole(node3, clusterkit.FirstSlot3) }

// tourSuccessor is the victim's replica, and then the master that has replaced the victim.
func tourSuccessor() kit.Role {
	return clusterkit.Role("successor", node4, func(r *kit.Run, l clusterkit.Layout) []string {
		owner := l.Owner(clusterkit.FirstSlot3)
		if owner == tourVictim().In(r) {
			return l.Replicas(owner)
		}
		return []string{owner}
	})
}

// tourVoters lists the other masters, as long as the victim is one too.
func tourVoters() kit.Role {
	return clusterkit.Role("voters", node1+" "+node2, func(r *kit.Run, l clusterkit.Layout) []string {
		victim := tourVictim().In(r)
		others := slices.DeleteFunc(l.Masters(), func(id string) bool { return id == victim })
		if l.Slots(victim) == 0 || len(others) < 2 {
			return nil
		}
		return []string{strings.Join(others, " ")}
	})
}

func tourSource() kit.Role { return clusterkit.OwnerRole("source", node2, clusterkit.FirstSlot2) }

func tourTarget() kit.Role { return clusterkit.OtherMasterRole("target", node1, tourSource()) }

func needOwnerOf(node kit.Role, key string) clusterkit.Rule {
	return func(_ context.Context, r *kit.Run, l clusterkit.Layout) error {
		if l.Owner(view.SlotOf(key)) == node.In(r) {
			return nil
		}
		return kit.Unmetf("%s no longer has the slot of %s", "%s 不再负责 %s 所在的槽", node, key).Lasting(clusterkit.CommandTime)
	}
}

// needWatchedElection needs the victim to die while the program writes, and to be replaced by a vote.
func needWatchedElection(ctx context.Context, r *kit.Run, l clusterkit.Layout) error {
	victim := tourVictim().In(r)
	if _, err := expect.Program.Get(r); err != nil {
		return expect.Running(victim)(ctx, r)
	}
	if l.Slots(victim) > 0 {
		return nil
	}
	unseen := kit.Unmetf("%s was replaced, but not by the usual election", "%s 已被接替，但不是通过通常的选举", victim)
	return expect.Needed(expectTourVotes(), unseen.Lasting(expect.GossipWithin))(ctx, r)
}

func needVictimInItsShard(_ context.Context, r *kit.Run, l clusterkit.Layout) error {
	victim, successor := tourVictim().In(r), tourSuccessor().In(r)
	master := l.MasterOf(victim)
	if master == "" || master == successor {
		return nil
	}
	return kit.Unmetf("%s replicates %s, not its successor", "%s 复制的是 %s，而不是它的接替者", victim, master).
		RepairedBy(program.Replicate(victim, successor)).Lasting(clusterkit.CommandTime)
}

// needHalfMovedSlot needs both masters to keep the slot open, once the lab has opened it.
func needHalfMovedSlot(_ context.Context, r *kit.Run, l clusterkit.Layout) error {
	isOpen := func(node kit.Role) bool { return l.HasOpen(node.In(r), clusterkit.FirstSlot2) }
	if !isSlotOpenedVal.Or(r, false) || isOpen(tourSource()) && isOpen(tourTarget()) {
		return nil
	}
	return kit.Unmetf("slot %d is no longer half moved", "槽 %d 已不再处于迁移到一半的状态", clusterkit.FirstSlot2)
}

// needMigratedKey needs a value for the learner to read, once the lab has moved the key.
func needMigratedKey(ctx context.Context, r *kit.Run, _ clusterkit.Layout) error {
	if !isSlotOpenedVal.Or(r, false) {
		return nil
	}
	target := tourTarget().In(r)
	isGone := kit.Unmetf("the key %s is gone from %s", "%[2]s 上的键 %[1]s 不见了", migratedCartKey, target).
		RepairedBy(kit.At(target, "ASKING"), kit.At(target, "SET "+migratedCartKey+" 2")).Lasting(clusterkit.CommandTime)
	return expect.Needed(clusterkit.KeyOn(target, migratedCartKey), isGone)(ctx, r)
}

func needMovableSlots(_ context.Context, r *kit.Run, l clusterkit.Layout) error {
	source, target, owner := tourSource().In(r), tourTarget().In(r), l.Owner(tourLastMovedSlot)
	canMove := owner == source && l.Slots(source) >= tourMovedSlotCount && l.Slots(target) > 0
	if canMove || owner == target {
		return nil
	}
	return kit.Unmetf("%s can't give 3000 of its %d slots to %s", "%s 有 %d 个槽，无法再把 3000 个迁到 %s",
		source, l.Slots(source), target).Lasting(clusterkit.CommandTime)
}

// needAllWrites needs the step's check to have missed none of the program's writes, since nothing brings them back.
func needAllWrites(_ context.Context, r *kit.Run, _ clusterkit.Layout) error {
	now := r.Lab.Ledger().Report()
	if now.Lost <= clusterkit.IgnoredWritesVal.Or(r, now).Lost {
		return nil
	}
	return kit.Unmetf("some of the program's writes are gone", "程序的部分写入已经丢失").Lasting(clusterkit.CommandTime)
}
