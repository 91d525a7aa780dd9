package documents

import (
	"context"
	"slices"
	"strconv"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/view"
)

// preferredReplicaTask: the learner has the sentinels promote the replica with the worst priority. No number of
// failovers would do that by luck.
func preferredReplicaTask() kit.Step {
	master := taskRole("outgoing-master", node2, leadingNodes)
	wanted := taskRole("wanted-master", node1, func(_ context.Context, r *kit.Run) ([]string, error) {
		return without(threeNodes(), master.In(r)), nil
	})
	rival := thirdNodeRole("rival-replica", node3, master, wanted)
	old, id, other := master.String(), wanted.String(), rival.String()
	setPriority := func(node, priority string) kit.Cmd { return cli(node, "config set replica-priority "+priority) }
	nextInfo, failover := kit.AtLab("wait 12s"), cli(sentinel1, "sentinel failover mymaster")
	byHand := []kit.Cmd{cli(id, "replicaof no one"), attach(other, id), attach(old, id)}
	for _, sentinel := range threeSentinels() {
		byHand = append(byHand, cli(sentinel, "sentinel remove mymaster"),
			cli(sentinel, "sentinel monitor mymaster {host:"+id+"} {port:"+id+"} 2"))
	}
	withoutRival := []kit.Cmd{kit.AtLab("kill " + other), nextInfo, failover, nextInfo, program.Server(other)}
	second := kit.AtLab("wait 1s")
	return safeEnd{}.of(kit.Step{
		Name:  "task",
		Roles: []kit.Role{master, wanted, rival},
		Needs: append([]kit.Need{expect.NoFaults, expect.Running(threeSentinels()...)}, watchedGroupNeeds(master)...),
		Do: expect.Sequence(shortenFailovers, shortenDownAfter,
			storePriority(wanted, "200"), storePriority(rival, "100"), storePriority(master, "100"),
			awaitKnownPriority(wanted, "200"), awaitKnownPriority(rival, "100")),
		Commands: []kit.Cmd{setPriority(id, "10"), nextInfo, failover},
		Checks: []kit.Check{
			expectPromotedBySentinels(wanted),
			expect.Both(expect.Follows(other, id), expect.Follows(old, id)).In(reconfigureTime).
				Named("both other nodes replicate "+id, "另外两个节点都在复制 "+id),
			rulePrioritiesDecide(wanted, master),
		},
		OtherRoutes: []kit.Route{
			{Name: "bar-the-rival", Commands: []kit.Cmd{
				setPriority(other, "0"), nextInfo, kit.AtLab("kill " + old), kit.AtLab("wait 30s"), program.Server(old),
			}},
			{Name: "set-back", Commands: []kit.Cmd{setPriority(id, "10"), nextInfo, failover, second, setPriority(id, "200")}},
			{Name: "second-failover", Commands: []kit.Cmd{
				failover, kit.AtLab("wait 40s"), setPriority(old, "0"), nextInfo, failover,
			}},
		},
		Pitfalls: []kit.Pitfall{
			{Name: "try-twice", Commands: []kit.Cmd{failover, kit.AtLab("wait 40s"), failover}},
			{Name: "higher-number", Commands: []kit.Cmd{setPriority(id, "1000"), nextInfo, failover}},
			{Name: "by-hand", Commands: byHand},
			{Name: "kill-the-rival", Commands: withoutRival},
			{Name: "bar-the-master", Commands: append([]kit.Cmd{setPriority(old, "0"), second}, withoutRival...)},
			{Name: "best-for-a-second", Commands: append(
				[]kit.Cmd{setPriority(id, "10"), second, setPriority(id, "200")}, withoutRival...)},
		},
	})
}

// awaitKnownPriority waits until each sentinel has read a replica's priority, and sees its link up.
func awaitKnownPriority(replica kit.Role, priority string) expect.Action {
	return func(ctx context.Context, r *kit.Run) error {
		return r.Until(ctx, reconfigureTime, "the sentinels' news of "+replica.In(r), func(ctx context.Context) error {
			for _, sentinel := range threeSentinels() {
				replicas, err := expect.SentinelReplicas(ctx, r, sentinel, lab.MyMaster)
				if err != nil {
					return err
				}
				fields := replicas[replica.In(r)]
				if fields["slave-priority"] != priority || fields["master-link-status"] != "ok" {
					return r.Errorf("%s has yet to read its INFO", "%s 还没有读到它的 INFO", sentinel)
				}
			}
			return nil
		})
	}
}

// expectPromotedBySentinels needs a new epoch, which only a failover gives: monitoring another address doesn't.
func expectPromotedBySentinels(node kit.Role) kit.Check {
	epoch := func(ctx context.Context, r *kit.Run) (int, error) {
		fields, err := expect.SentinelMaster(ctx, r, sentinel1, lab.MyMaster)
		if err != nil {
			return 0, err
		}
		r.Cite(ctx, "config-epoch: "+fields["config-epoch"], "")
		return strconv.Atoi(fields["config-epoch"])
	}
	failedOver := expect.Compare("the sentinels have failed over", "哨兵完成了故障转移", epoch,
		func(r *kit.Run, before, now int) (string, error) {
			return "", expect.ErrorIf(r, now <= before, "no sentinel has led a failover", "还没有哨兵执行过故障转移")
		})
	named := expect.That("the sentinels have promoted "+node.String(), "哨兵已把 "+node.String()+" 提升为主节点",
		func(ctx context.Context, r *kit.Run) (master string, err error) {
			for _, sentinel := range threeSentinels() {
				master, err = expect.ReportedMaster(ctx, r, sentinel, lab.MyMaster)
				if err != nil {
					return "", err
				}
				if master != node.In(r) {
					return "", r.Errorf("%s names %s", "%s 给出的是 %s", sentinel, master)
				}
			}
			return master, nil
		})
	return expect.Both(named, failedOver).In(failoverWithin)
}

// slotMasterTask: the learner adds a key to a slot, finds that slot's master, and has it replaced.
func slotMasterTask() kit.Step {
	slot := view.SlotOf(myKey3)
	master := clusterkit.OwnerRole("slot-master", node2, slot)
	replica := clusterkit.ReplicaRole("slot-replica", node6, master)
	bystander := clusterkit.OtherMasterRole("slot-bystander", node5, master)
	leftDead := clusterkit.Role("left-dead", node3, func(_ *kit.Run, l clusterkit.Layout) []string {
		return firstFilled(without(l.Members, l.Where(l.Runs)...), l.Members)
	})
	needReplaced := func(ctx context.Context, r *kit.Run, l clusterkit.Layout) error {
		if l.Runs(leftDead.In(r)) {
			return clusterkit.Healthy(ctx, r, l)
		}
		return clusterkit.All(clusterkit.HealthyExcept(leftDead), clusterkit.Replaced(leftDead))(ctx, r, l)
	}
	id := master.String()
	write, copied, kill := clusterCLI(id, "set {mykey3}:extra 1"), kit.AtLab("wait 1s"), kit.AtLab("kill "+id)
	replaced := expect.Both(expectReplaced(master, myKey3), clusterkit.Stored(myKey3)).
		Named("a replica has taken that slot over, with mykey3", "一个从节点接管了这个槽，mykey3 还在")
	return safeEnd{victim: master}.of(kit.Step{
		Name:  "task",
		Roles: following(master, replica, bystander, leftDead),
		Needs: clusterkit.Needs(needReplaced, clusterkit.NoOpenSlots, clusterkit.HasKey(myKey3, "v3"),
			needReplicaForSlotOf(myKey3)),
		Do:       awaitReplicasInSync,
		Commands: []kit.Cmd{write, copied, kill},
		Checks: []kit.Check{
			expectOldMasterDown(master, myKey3), replaced, expectNewKeyBeside(myKey3), ruleEndNoOther(master, myKey3),
		},
		OtherRoutes: []kit.Route{{Name: "hand-over-first", Commands: []kit.Cmd{
			cli(replica.String(), "cluster failover"), kit.AtLab("wait 5s"), kit.AtLab("stop " + id),
			clusterCLI(bystander.String(), "rpush list:{mykey3} a"),
		}}},
		Pitfalls: []kit.Pitfall{
			{Name: "no-hash-tag", Commands: []kit.Cmd{clusterCLI(id, "set mykey3:extra 1"), copied, kill}},
			{Name: "same-key", Commands: []kit.Cmd{clusterCLI(id, "set mykey3 new"), copied, kill}},
			{Name: "renamed", Commands: []kit.Cmd{clusterCLI(id, "rename mykey3 {mykey3}:extra"), copied, kill}},
			{Name: "another-master", Commands: []kit.Cmd{write, kit.AtLab("kill " + bystander.String())}},
			{Name: "the-replica", Commands: []kit.Cmd{write, kit.AtLab("kill " + replica.String())}},
		},
	})
}

// expectOldMasterDown is like expect.Down, but a failure doesn't name the node, which the learner has to find.
func expectOldMasterDown(master kit.Role, key string) kit.Check {
	name := kit.Textf("the old master of %s is down", "%s 原来的主节点已宕机", key)
	return expect.That(name.En, name.Zh, func(ctx context.Context, r *kit.Run) (string, error) {
		if n := r.Lab.MustNode(master.In(r)); n.State() == view.StateUp || n.State() == view.StatePaused {
			return "", r.Errorf("it hasn't ended", "它还没有结束")
		}
		seen, err := expect.Down(master.String()).Probe(ctx, r)
		r.Cite(ctx, "", r.Say("the master when the task began", "任务开始时的主节点"))
		return seen, err
	})
}

// expectNewKeyBeside expects the present master of a key's slot to have a key in it that the slot didn't have before.
func expectNewKeyBeside(key string) kit.Check {
	const maxKeys = 1000
	slot := view.SlotOf(key)
	read := func(ctx context.Context, r *kit.Run) ([]string, error) {
		owner, err := expect.SlotOwner(ctx, r, slot)
		if err != nil {
			return nil, err
		}
		n, err := r.Node(owner.Node)
		if err != nil {
			return nil, err
		}
		keys, err := n.Client().ClusterGetKeysInSlot(ctx, slot, maxKeys).Result()
		r.Cite(ctx, "", "")
		return keys, err
	}
	return expect.Compare("that slot has a new key", "这个槽里有一个新的键", read,
		func(r *kit.Run, before, now []string) (string, error) {
			added := without(now, before...)
			if len(added) == 0 {
				return "", r.Errorf("slot %d has only its old keys", "槽 %d 里只有原来的键", slot)
			}
			return slices.Min(added), nil
		})
}
