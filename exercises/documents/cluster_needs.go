package documents

import (
	"context"
	"errors"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab/view"
)

// shardCount is how many masters both documents create.
const shardCount = 3

// healthyCluster returns the needs of a step in which no node fails.
func healthyCluster(more ...clusterkit.Rule) []kit.Need {
	return clusterkit.Needs(clusterkit.Healthy, clusterkit.NoOpenSlots, clusterkit.All(more...))
}

// needCreatable needs nodes that have become three masters with a replica each, or still can.
func needCreatable(ctx context.Context, r *kit.Run, l clusterkit.Layout) error {
	if len(l.Masters()) == 0 && len(l.WhoKnows(node1)) == 1 {
		return nil
	}
	if err := needThreeMasters(ctx, r, l); err != nil {
		return err
	}
	rules := []clusterkit.Rule{needMembers(sixNodes()...), clusterkit.Healthy}
	for _, master := range l.Masters() {
		rules = append(rules, clusterkit.HasReplica(master))
	}
	err := clusterkit.All(rules...)(ctx, r, l)
	if unmet, ok := errors.AsType[*kit.Unmet](err); ok { // redis-cli may still be at work
		return unmet.Lasting(max(unmet.After, expect.GossipWithin))
	}
	return err
}

func needThreeMasters(_ context.Context, _ *kit.Run, l clusterkit.Layout) error {
	count := len(l.Masters())
	unmet := kit.Unmetf("the cluster has %s with slots, but this step needs three", "集群有 %s 个持有槽的主节点，但这一步需要三个",
		kit.Count(count, "master", "masters"))
	switch {
	case count > shardCount:
		return unmet
	case count < shardCount:
		return unmet.Lasting(expect.GossipWithin)
	}
	return nil
}

// needMembers needs nodes to be in the cluster. A node may be the placeholder of a role.
func needMembers(nodes ...string) clusterkit.Rule {
	return func(ctx context.Context, r *kit.Run, l clusterkit.Layout) error {
		for _, id := range nodes {
			if l.Has(r.Expand(id)) {
				continue
			}
			if err := expect.Running(id)(ctx, r); err != nil {
				return err
			}
			return kit.Unmetf("%s is not in the cluster", "%s 不在集群里", id).
				RepairedBy(cli(l.Members[0], "cluster meet {host:"+id+"} {port:"+id+"}"))
		}
		return nil
	}
}

// needNoReplica needs the new master not to have joined as a replica.
func needNoReplica(node kit.Role) clusterkit.Rule {
	return func(_ context.Context, r *kit.Run, l clusterkit.Layout) error {
		master := l.MasterOf(node.In(r))
		if master == "" {
			return nil
		}
		return kit.Unmetf("%s is a replica of %s, so it can't take slots", "%s 是 %s 的从节点，不能接收槽", node, master).
			RepairedBy(program.DelNode(node.In(r), master))
	}
}

// needJoinableAsReplica needs a node to be outside the cluster, or a replica of its master already.
func needJoinableAsReplica(replica, master kit.Role) clusterkit.Rule {
	return func(_ context.Context, r *kit.Run, l clusterkit.Layout) error {
		id := replica.In(r)
		switch {
		case l.Slots(master.In(r)) == 0:
			return kit.Unmetf("%s has no slots any more", "%s 已经没有槽了", master).Lasting(clusterkit.CommandTime)
		case !l.Has(id) || l.MasterOf(id) == master.In(r):
			return nil
		case l.Slots(id) > 0:
			return kit.Unmetf("%s has slots, so it can't become a replica", "%s 持有槽，不能成为从节点", id).
				RepairedBy(program.Reshard(l.Slots(id), id, master.In(r)))
		}
		return kit.Unmetf("%s has joined, but not as a replica of %s", "%s 已加入集群，但不是 %s 的从节点", id, master).
			RepairedBy(program.Replicate(id, master.In(r))).Lasting(clusterkit.CommandTime)
	}
}

// needEmptied needs the node that leaves to have no slots.
func needEmptied(leaver kit.Role) clusterkit.Rule {
	return func(_ context.Context, r *kit.Run, l clusterkit.Layout) error {
		id := leaver.In(r)
		if l.Slots(id) == 0 {
			return nil
		}
		return kit.Unmetf("%s still has slots, so it can't leave", "%s 还持有槽，不能离开", id).
			RepairedBy(program.Reshard(l.Slots(id), id, without(l.Masters(), id)[0]))
	}
}

// slotsAreNotHalfAssigned is a ResumeNeed, since a node refuses the same ADDSLOTS a second time.
func slotsAreNotHalfAssigned(ctx context.Context, r *kit.Run) error {
	assigned := 0
	for _, owner := range r.View(ctx).SlotOwners() {
		for _, slots := range owner.Slots {
			assigned += slots.Last - slots.First + 1
		}
	}
	if assigned == 0 || assigned == view.SlotCount {
		return nil
	}
	return kit.Unmetf("only some of the slots are assigned", "只分配了一部分槽")
}
