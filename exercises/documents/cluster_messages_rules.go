package documents

import (
	"context"
	"fmt"
	"slices"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab/view"
)

// plannedCluster returns the needs of a step in which the first three of five nodes serve the slots.
func plannedCluster(more ...clusterkit.Rule) []kit.Need {
	return clusterkit.Needs(clusterkit.Healthy, needMembers(fiveNodes()...), needPlannedMasters, clusterkit.All(more...))
}

// needPlannedMasters needs the first three nodes to be masters, and no other node to have slots.
func needPlannedMasters(_ context.Context, _ *kit.Run, l clusterkit.Layout) error {
	for _, id := range clusterkit.Masters() {
		master := l.MasterOf(id)
		if master == "" {
			continue
		}
		unmet := kit.Unmetf("%s should be a master, but is a replica", "%s 应该是主节点，却是从节点", id)
		if l.Slots(master) == 0 || slices.Contains(clusterkit.Masters(), master) {
			return unmet.Lasting(clusterkit.CommandTime)
		}
		return unmet.RepairedBy(cli(id, "cluster failover")).Lasting(clusterkit.CommandTime)
	}
	others := without(l.Masters(), clusterkit.Masters()...)
	if len(others) == 0 {
		return nil
	}
	return kit.Unmetf("%s has slots, so it can't become a replica", "%s 持有槽，不能成为从节点", others[0]).
		Lasting(clusterkit.CommandTime)
}

func needBorderSlotAtSource(_ context.Context, _ *kit.Run, l clusterkit.Layout) error {
	owner := l.Owner(borderSlot)
	if owner == node3 {
		return nil
	}
	return kit.Unmetf("slot %d is on %s, but this step needs it on node-3", "槽 %d 在 %s 上，但这一步需要它在 node-3 上",
		borderSlot, owner).RepairedBy(moveSlot(borderSlot, node3)...)
}

// moveSlot returns the lab's commands that move a slot with few keys to another master.
func moveSlot(slot int, to string) []kit.Cmd {
	return []kit.Cmd{
		kit.AtLab(fmt.Sprintf("open-slot %d %s", slot, to)),
		kit.AtLab(fmt.Sprintf("move-keys %d 100", slot)),
		kit.AtLab(fmt.Sprintf("close-slot %d %s", slot, to)),
	}
}

// needBorderKey needs the key at either end of its move.
func needBorderKey(ctx context.Context, r *kit.Run, _ clusterkit.Layout) error {
	gone := kit.Unmetf("your key %s is gone", "你的键 %s 不见了", borderKey).
		RepairedBy(clusterCLI(node3, "set "+borderKey+" king"))
	if _, err := clusterkit.KeyOn(node3, borderKey).Probe(ctx, r); err == nil {
		return nil
	}
	return expect.Needed(clusterkit.KeyOn(node2, borderKey), gone)(ctx, r)
}

// needBorderSlotHalfMoved needs node-2 to have the key, and to import or own its slot.
func needBorderSlotHalfMoved(ctx context.Context, r *kit.Run, l clusterkit.Layout) error {
	unmet := kit.Unmetf("slot %d isn't on its way to node-2 any more", "槽 %d 已不在迁往 node-2 的途中", borderSlot).
		RepairedBy(halfMoveBorderSlot()...)
	if !l.HasOpen(node2, borderSlot) && l.Owner(borderSlot) != node2 {
		return unmet.Lasting(clusterkit.CommandTime)
	}
	return expect.Needed(clusterkit.KeyOn(node2, borderKey), unmet)(ctx, r)
}

// thirdShardNeeds returns the needs of a step in which node-3 may be down.
func thirdShardNeeds() []kit.Need {
	running := []kit.Need{expect.Running(without(fiveNodes(), node3)...)}
	return append(running, clusterkit.Needs(needMembers(fiveNodes()...), needThirdShard)...)
}

// needThirdShard needs node-3 or node-4 to have the last slots, with the nodes after it as replicas.
func needThirdShard(_ context.Context, _ *kit.Run, l clusterkit.Layout) error {
	master := l.Owner(view.SlotOf("foo"))
	if master != node3 && master != node4 {
		return kit.Unmetf("neither node-3 nor node-4 has the slot of foo", "foo 的槽既不在 node-3 上，也不在 node-4 上").
			Lasting(clusterkit.CommandTime)
	}
	for _, id := range without([]string{node4, node5}, master) {
		if l.MasterOf(id) != master {
			return kit.Unmetf("%s isn't a replica of %s", "%s 不是 %s 的从节点", id, master).
				RepairedBy(program.Replicate(id, master)).Lasting(clusterkit.CommandTime)
		}
	}
	return nil
}

func needThirdMasterDown(_ context.Context, r *kit.Run) error {
	if !isRunning(r, node3) {
		return nil
	}
	return kit.Unmetf("node-3 is running again, so nobody would replace it", "node-3 又在运行了，不会有节点接替它").
		RepairedBy(kit.AtLab("kill " + node3))
}

func needFourthNodeElected(_ context.Context, _ *kit.Run, l clusterkit.Layout) error {
	if l.Slots(node4) > 0 {
		return nil
	}
	return kit.Unmetf("node-4 should be a master, but has no slots", "node-4 应该是主节点，却没有槽").
		RepairedBy(cli(node4, "cluster failover force")).Lasting(clusterkit.CommandTime)
}
