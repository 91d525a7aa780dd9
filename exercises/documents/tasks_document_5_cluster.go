package documents

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab/view"
)

// assembleTask: the learner finds a key's slot and its master, and moves that one slot.
func assembleTask() kit.Step {
	const key, value = "key:test:1", "order-4711"
	slot := view.SlotOf(key)
	sourceRole := clusterkit.OwnerRole("move-source", node1, slot)
	targetRole := clusterkit.OtherMasterRole("move-target", node2, sourceRole)
	source, target := sourceRole.String(), targetRole.String()
	setSlot := func(node, state, other string) kit.Cmd {
		return cli(node, fmt.Sprintf("cluster setslot %d %s {id:%s}", slot, state, other))
	}
	open := []kit.Cmd{setSlot(target, "importing", source), setSlot(source, "migrating", target)}
	migrate := []kit.Cmd{cli(source, "migrate {host:"+target+"} {port:"+target+"} "+key+" 0 5000")}
	finish := []kit.Cmd{setSlot(target, "node", target), setSlot(source, "node", target)}
	handedOver := expect.OfRole(targetRole, func(id string) kit.Check { return expectHandedOver(id, slot) })
	return safeEnd{}.of(kit.Step{
		Name:     "task",
		Roles:    []kit.Role{sourceRole, targetRole},
		Needs:    healthyCluster(),
		Do:       kit.Lines(kit.At(source, setMarked(key, value))),
		Commands: slices.Concat([]kit.Cmd{cli(source, "cluster keyslot "+key)}, open, migrate, finish),
		Checks: []kit.Check{
			handedOver.In(expect.GossipWithin).
				Named("the slot of "+key+" has finished moving to "+target, key+" 所在的槽已迁移到 "+target),
			expect.Get(target, key, value),
			expectOnlySlotMoved(slot),
			ruleKeepMarked(key),
		},
		OtherRoutes: []kit.Route{{Name: "fix", Commands: slices.Concat(open, []kit.Cmd{program.Fix(source)})}},
		Pitfalls: []kit.Pitfall{
			{Name: "left-open", Commands: slices.Concat(open, migrate)},
			{Name: "without-the-key", Commands: slices.Concat(open, finish)},
			{Name: "typed-again", Commands: slices.Concat(open, finish, []kit.Cmd{cli(target, "set "+key+" "+value)})},
			{Name: "typed-again-with-mark", Commands: slices.Concat(open, finish,
				[]kit.Cmd{cli(target, setMarked(key, value))})},
			{Name: "one-slot-too-many", Commands: slices.Concat(open, migrate, finish,
				[]kit.Cmd{waitForSync(), program.Reshard(1, source, target)})},
		},
	})
}

// expectOnlySlotMoved expects all other slots to have the masters that they had when the task began.
func expectOnlySlotMoved(moved int) kit.Check {
	const before kit.Key[string] = "other-slots-before"
	otherSlots := func(l clusterkit.Layout) string {
		var starts []string
		last := ""
		for slot := range view.SlotCount {
			owner := l.Owner(slot)
			if slot != moved && owner != last {
				starts, last = append(starts, fmt.Sprint(slot, ":", owner)), owner
			}
		}
		return strings.Join(starts, " ")
	}
	check := clusterkit.ExpectGroup("no other slot has moved, or is moving", "其他槽都没有移动，也不在迁移中",
		func(r *kit.Run, l clusterkit.Layout) ([]string, error) {
			for _, slot := range l.OpenSlots() {
				if slot != moved {
					return nil, r.Errorf("slot %d is marked as moving", "槽 %d 被标记为迁移中", slot)
				}
			}
			hasChanged := otherSlots(l) != before.Or(r, "")
			return l.Masters(), expect.ErrorIf(r, hasChanged, "another slot has a new master", "还有别的槽换了主节点")
		})
	check.Begin = func(ctx context.Context, r *kit.Run) error {
		l, err := clusterkit.ReadLayout(ctx, r)
		before.Set(r, otherSlots(l))
		return err
	}
	return check
}

// operateTask: two of three masters are gone for good, so no election is possible.
func operateTask() kit.Step {
	hotSlot, lastSlot := view.SlotOf("hot"), view.SlotCount-1
	survivor := clusterkit.OwnerRole("last-master", node5, view.SlotOf("hello"))
	first := clusterkit.OwnerRole("first-lost", node6, hotSlot)
	second := clusterkit.OwnerRole("second-lost", node4, lastSlot)
	replicaOf := func(master kit.Role, usual string) kit.Role {
		return clusterkit.ReplicaRole(master.Name+"-replica", usual, master)
	}
	firstReplica, secondReplica, spare := replicaOf(first, node2), replicaOf(second, node3), replicaOf(survivor, node7)
	failover := func(replica kit.Role, how string) kit.Cmd { return cli(replica.String(), "cluster failover "+how) }
	takeOver := []kit.Cmd{failover(firstReplica, "takeover"), waitForSync()}
	protect := program.Replicate(spare.String(), firstReplica.String())
	return safeEnd{}.of(kit.Step{
		Name:     "task",
		Roles:    []kit.Role{survivor, first, second, firstReplica, secondReplica, spare},
		Needs:    clusterkit.Needs(needTwoMastersLost(survivor, first, second)),
		Commands: append(slices.Clip(takeOver), protect),
		Checks: []kit.Check{
			expect.Both(
				expect.Both(expectShardTakenOver(hotSlot, firstReplica), expectShardTakenOver(lastSlot, secondReplica)),
				onRunning(append(sixNodes(), node7), isOnline).In(clusterkit.ElectionTimeout),
			).Named("their replicas have taken over, and the cluster is up", "它们的从节点已接管，集群恢复可用"),
			expectShardHasReplica("{hot}a"), expectShardHasReplica("hello"), ruleStayDown(first, second),
		},
		OtherRoutes: []kit.Route{{Name: "other-shard-first", Commands: []kit.Cmd{
			failover(secondReplica, "takeover"), kit.AtLab("wait 30s"), protect,
		}}},
		Pitfalls: []kit.Pitfall{
			{Name: "force", Commands: []kit.Cmd{failover(firstReplica, "force"), failover(secondReplica, "force")}},
			{Name: "no-replica", Commands: takeOver},
			{Name: "start-a-master", Commands: []kit.Cmd{
				program.Server(second.String()), kit.AtLab("wait 30s"), protect,
			}},
			{Name: "start-undone", Commands: []kit.Cmd{
				program.Server(second.String()), kit.AtLab("wait 30s"), protect, kit.AtLab("kill " + second.String()),
			}},
			{Name: "replicate-wrong-master", Commands: []kit.Cmd{
				failover(firstReplica, "takeover"), failover(secondReplica, "takeover"), waitForSync(),
				program.Replicate(spare.String(), secondReplica.String()),
			}},
		},
	})
}

// needTwoMastersLost needs two dead masters with one replica each, and a third master with two.
func needTwoMastersLost(survivor, first, second kit.Role) clusterkit.Rule {
	return func(ctx context.Context, r *kit.Run, l clusterkit.Layout) error {
		lost, master := []string{first.In(r), second.In(r)}, survivor.In(r)
		if err := expect.Running(without(append(sixNodes(), node7), lost...)...)(ctx, r); err != nil {
			return err
		}
		if err := clusterkit.All(clusterkit.HasReplica(lost[0]), clusterkit.HasReplica(lost[1]))(ctx, r, l); err != nil {
			return err
		}
		spares := l.SparesFor(master)
		if len(l.Replicas(master)) < 2 && len(spares) > 0 {
			return kit.Unmetf("this task needs %s to have two replicas", "这个任务需要 %s 有两个从节点", master).
				RepairedBy(program.Replicate(spares[0], master)).Lasting(clusterkit.CommandTime)
		}
		running := runningOf(r, lost...)
		if len(running) == 0 {
			return nil
		}
		return kit.Unmetf("this task needs the masters %s and %s to be down", "这个任务需要主节点 %s 和 %s 处于宕机状态",
			lost[0], lost[1]).RepairedBy(kit.AtLab("kill " + strings.Join(running, " ")))
	}
}

// expectShardTakenOver expects a slot to belong to a former replica, since no other node has its keys.
func expectShardTakenOver(slot int, replica kit.Role) kit.Check {
	hasSlot := func(id string) kit.Check { return expect.HasSlot(id, slot) }
	return expect.OfRole(replica, hasSlot).In(clusterkit.ElectionTimeout)
}

func expectShardHasReplica(key string) kit.Check {
	return clusterkit.AboutLayout("the master of "+key+" runs, and has a replica", key+" 的主节点在运行，且有从节点",
		func(ctx context.Context, r *kit.Run, l clusterkit.Layout) (string, error) {
			master := l.Owner(view.SlotOf(key))
			if !l.Runs(master) {
				return "", r.Errorf("its master is down", "它的主节点已宕机")
			}
			replicas := l.Replicas(master)
			if len(replicas) == 0 {
				return "", r.Errorf("its master has no replica", "它的主节点没有从节点")
			}
			seen, err := expect.Follows(replicas[0], master).Probe(ctx, r)
			r.CiteFrom(ctx, replicas[0], "role:slave", r.Say("%s has the slot of %s", "%[2]s 的槽在 %[1]s 上", master, key))
			return seen, err
		})
}
