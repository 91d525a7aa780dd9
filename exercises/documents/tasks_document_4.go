package documents

import (
	"context"
	"fmt"
	"slices"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/program"
	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/message"
	"redislab/lab/view"
)

func tasks4() taskTable {
	return taskTable{
		ReplicaMessagesID:  {heartbeatTask()},
		SentinelMessagesID: {chosenReplicaTask()},
		ClusterMessagesID:  unreadableKeyTask(),
	}
}

// heartbeatTask: the master counts the replicas whose heartbeats arrive, and refuses writes without two.
func heartbeatTask() kit.Step {
	require := func(count string) kit.Cmd { return kit.At(node2, "config set min-replicas-to-write "+count) }
	write, start, join := kit.At(node2, "set city oslo"), program.Server(node1), kit.At(node1, slaveOf(node2))
	inFile := program.Append("node-1/redis.conf", slaveOf(node2))
	return safeEnd{}.of(kit.Step{
		Name:     "task",
		Needs:    []kit.Need{expect.NoFaults, expect.Running(node2, node3), needOneMaster(node2, 0)},
		Do:       ifRunning(node1, func(ctx context.Context, r *kit.Run) error { return r.Lab.Do(ctx, "stop "+node1) }),
		Commands: []kit.Cmd{require("2"), write, inFile, start},
		Look:     []kit.Cmd{infoLines(node2, "replication", "slave")},
		Messages: []kit.Messages{kit.See(message.Ack).From(node1).First(1)},
		Checks: []kit.Check{
			expect.Both(expect.Config(node2, "min-replicas-to-write", "2"), expectTimelyLagLimit(node2)).
				Named("node-2 needs two replicas for a write", "node-2 要有两个从节点才接受写入"),
			expect.Refused(node2, "NOREPLICAS").Named("node-2 has refused a write for that reason", "node-2 因此拒绝过一次写入"),
			expect.Both(expect.Follows(node1, node2), allOf(expectLastingLink(node1, node2), expectRolesSaved(node2, node1))).
				Named("node-1 replicates node-2, and would after a restart", "node-1 复制 node-2，重启后也是如此"),
			expect.Info(node2, "replication", "min_slaves_good_slaves", "2").In(expect.SyncWithin).
				Named("node-2 has enough replicas to take writes again", "node-2 的从节点够了，又能接受写入"),
		},
		OtherRoutes: []kit.Route{{Name: "replica-first", Commands: []kit.Cmd{
			start, join, kit.At(node1, "config rewrite"), require("2"), kit.AtLab("stop " + node3), waitForSync(), write,
			program.Server(node3),
		}}},
		Pitfalls: []kit.Pitfall{
			{Name: "not-saved", Commands: []kit.Cmd{require("2"), write, start, join}},
			{Name: "never-refused", Commands: []kit.Cmd{inFile, start, waitForSync(), require("2"), write}},
			{Name: "lowered", Commands: []kit.Cmd{require("2"), write, inFile, start, require("1")}},
			{Name: "lag-of-days", Commands: []kit.Cmd{
				require("2"), write, inFile, start, kit.At(node2, "config set min-replicas-max-lag 1000000"),
			}},
			{Name: "other-host-in-file", Commands: []kit.Cmd{
				require("2"), write, start, join, program.Append("node-1/redis.conf", "slaveof 192.0.2.1 {port:node-2}"),
			}},
			{Name: "password-in-file", Commands: []kit.Cmd{
				require("2"), write, inFile, start, program.Append("node-1/redis.conf", "masterauth secret"),
			}},
			{Name: "switched-off", Commands: []kit.Cmd{
				require("2"), write, inFile, start, kit.At(node2, "config set min-replicas-max-lag 0"),
			}},
		},
	})
}

// chosenReplicaTask: the learner makes the sentinels promote the replica that would lose a tie.
func chosenReplicaTask() kit.Step {
	master := taskRole("doomed-master", node2, leadingNodes)
	favourite := taskRole("favourite", node1, func(ctx context.Context, r *kit.Run) ([]string, error) {
		return withSmallerRunID(ctx, r, without(threeNodes(), master.In(r)))
	})
	wanted := thirdNodeRole("wanted", node3, master, favourite)
	old, loser, winner := master.String(), favourite.String(), wanted.String()
	kill, failover := kit.AtLab("kill "+old), kit.AtLab("wait 60s")
	prefer := func(priority string) kit.Cmd { return kit.At(winner, "config set "+replicaPriority+" "+priority) }
	return safeEnd{victim: master}.of(kit.Step{
		Name:  "task",
		Roles: []kit.Role{master, favourite, wanted},
		Needs: append(watchedGroupNeeds(master), expect.NoFaults, expect.Running(threeSentinels()...)),
		Do: expect.Sequence(shortenDownAfter, shortenFailovers,
			storePriority(favourite, usualPriority), storePriority(wanted, usualPriority),
			expect.Await(expect.Follows(loser, old)), expect.Await(expect.Follows(winner, old)),
			awaitKnownPriority(favourite, usualPriority), awaitKnownPriority(wanted, usualPriority)),
		Commands: []kit.Cmd{kit.AtLab("cut " + old + " " + loser), kit.At(old, "set city oslo"), kit.AtLab("wait 1s"), kill},
		Look:     []kit.Cmd{infoLines(old, "replication", "offset")},
		Messages: []kit.Messages{kit.See(message.Promote).First(1)},
		Checks: []kit.Check{
			expect.Down(old),
			expectPromotedInPlaceOf(master, wanted),
			expect.Follows(loser, winner).In(failoverWithin),
			ruleKeepPriorities(wanted, favourite), ruleKeepRunning(wanted, favourite),
		},
		OtherRoutes: []kit.Route{{Name: "slow-link", Commands: []kit.Cmd{
			kit.AtLab("delay " + old + " " + loser + " 50s"), kit.At(old, "incr visits"), kit.AtLab("wait 1s"), kill,
			failover, kit.AtLab("heal"),
		}}},
		Pitfalls: []kit.Pitfall{
			{Name: "only-kill", Commands: []kit.Cmd{kill}},
			{Name: "priority", Commands: []kit.Cmd{prefer("1"), kill}},
			{Name: "priority-undone", Commands: []kit.Cmd{prefer("1"), kill, failover, prefer(usualPriority)}},
			{Name: "second-failover", Commands: []kit.Cmd{kill, failover, kit.At(sentinel1, "sentinel failover mymaster")}},
			{Name: "rival-stopped", Commands: []kit.Cmd{kit.AtLab("stop " + loser), kill, failover, program.Server(loser)}},
		},
	})
}

// withSmallerRunID returns the replica that a sentinel prefers if priorities and offsets are equal.
func withSmallerRunID(ctx context.Context, r *kit.Run, replicas []string) ([]string, error) {
	var best, smallest string
	for _, id := range replicas {
		runID, err := expect.Field(ctx, r, id, "server", "run_id")
		if err != nil {
			return nil, err
		}
		if best == "" || runID < smallest {
			best, smallest = id, runID
		}
	}
	return []string{best}, nil
}

// expectPromotedInPlaceOf expects the sentinels to have replaced a master with one replica, and with no other before.
// Only that replica has the old master's replication ID as its second. Only a failover gives a config-epoch.
func expectPromotedInPlaceOf(old, successor kit.Role) kit.Check {
	const oldHistory kit.Key[string] = "old-history"
	name := kit.Textf("the sentinels have promoted %s in its place", "哨兵提升了 %s 来接替它", successor.String())
	c := aboutNamedMaster(name.En, name.Zh, func(named string) kit.Check {
		return kit.Check{Probe: func(ctx context.Context, r *kit.Run) (string, error) {
			if named == old.In(r) {
				return "", r.Errorf("they still name %s", "它们给出的仍是 %s", named)
			}
			fields, err := expect.SentinelMaster(ctx, r, sentinel1, lab.MyMaster)
			if err != nil {
				return "", err
			}
			history, err := expect.Field(ctx, r, named, "replication", "master_replid2")
			if err != nil {
				return "", err
			}
			isFirstChoice := named == successor.In(r) && history == oldHistory.Or(r, "")
			if !isFirstChoice || fields["config-epoch"] == "0" {
				return "", r.Errorf("they didn't choose %s. Press /r to try again", "它们没有选中 %s。按 /r 再试一次", successor.In(r))
			}
			return expect.Role(named, "master").Probe(ctx, r)
		}}
	})
	c.Begin = func(ctx context.Context, r *kit.Run) error {
		id, _, err := replkit.ReplIDAndOffset(ctx, r, old.In(r))
		oldHistory.Set(r, id)
		return err
	}
	return c
}

// The key of the cluster's diagnosis is in a slot of node-4.
const unreadableKey, unreadableValue = "order", "1042-paid"

// unreadableKeyTask: a cluster client no longer gets a key's value.
func unreadableKeyTask() []kit.Step {
	isReadable := expectValueOnOwner(unreadableKey, unreadableValue).In(clusterkit.ElectionTimeout).
		Named("a client gets the old value of order", "客户端能读到 order 原来的值")
	prepare := []kit.Cmd{kit.At(node4, setMarked(unreadableKey, unreadableValue))}
	var mayStand []kit.Check
	for _, id := range []string{node3, node4, node5} { // the lesson has held the elections back
		prepare = append(prepare, holdElections(id, "no")...)
		mayStand = append(mayStand, expectDefault(id, noFailover, "no"))
	}
	mayStand = append(mayStand, onRunning(fiveNodes(), rejoinsAfterRestart), onRunning(fiveNodes(), expectTimelyElection))
	return diagnosis(
		safeEnd{isDiagnosis: true, looseKey: unreadableKey}.of(kit.Step{
			Needs: healthyCluster(needMembers(fiveNodes()...), needInCharge(node1, node2, node4),
				needReplicasOf(node4, node3, node5), needUnreadableKeyOnFourth),
			Do:   expect.Sequence(kit.Lines(prepare...), awaitReplicasInSync),
			Look: []kit.Cmd{clusterCLI(node1, "get order")},
			Checks: []kit.Check{
				isReadable, expectAllSlotsSettled(), expectLastingRepair(isReadable, mayStand...),
				ruleKeepMarked(unreadableKey),
			},
		}),
		unreadableKeyFaults()...,
	)
}

func holdElections(node, yesOrNo string) []kit.Cmd {
	return lasting(node, "config set "+noFailover+" "+yesOrNo)
}

func unreadableKeyFaults() []fault {
	slot := fmt.Sprint(view.SlotOf(unreadableKey))
	setSlot := func(node, state string) kit.Cmd { return kit.At(node, "cluster setslot "+slot+" "+state) }
	holdBoth := slices.Concat(holdElections(node3, "yes"), holdElections(node5, "yes"))
	allowBoth := slices.Concat(holdElections(node5, "no"), holdElections(node3, "no"))
	force, start := kit.At(node3, "cluster failover force"), program.Server(node4)
	ignoreGaps := func(node string) kit.Cmd { return kit.At(node, "config set cluster-require-full-coverage no") }
	isDown := func(node string) kit.Check {
		return expect.Fails(node, "CLUSTERDOWN", "GET", unreadableKey).In(expect.GossipWithin)
	}
	return []fault{
		{
			name:    "slot-dropped",
			breaks:  []kit.Cmd{kit.At(node4, "cluster delslots "+slot)},
			symptom: isDown(node4),
			clue:    clue{node4, "get order", `not served`},
			cure:    expectSlotAssigned(view.SlotOf(unreadableKey)),
			repair:  []kit.Cmd{kit.At(node4, "cluster keyslot order"), kit.At(node4, "cluster addslots "+slot)},
			others:  []kit.Route{{Name: "fix", Commands: []kit.Cmd{program.Answering("yes", program.Fix(node4))}}},
			pitfalls: []kit.Pitfall{
				{Name: "other-node", Commands: []kit.Cmd{kit.At(node1, "cluster addslots "+slot)}},
				{Name: "ignore-gaps", Commands: []kit.Cmd{ignoreGaps(node4)}},
			},
		},
		{
			name: "move-abandoned",
			breaks: []kit.Cmd{
				setSlot(node1, "importing {id:node-4}"), setSlot(node4, "migrating {id:node-1}"),
				kit.At(node4, "migrate {host:node-1} {port:node-1} order 0 5000"), setSlot(node4, "stable"),
			},
			symptom: expect.NoKey(node4, unreadableKey),
			clue:    clue{node1, "cluster nodes", `-<-`},
			cure:    expectSlotClosed(view.SlotOf(unreadableKey)),
			repair:  []kit.Cmd{setSlot(node1, "node {id:node-1}"), setSlot(node4, "node {id:node-1}")},
			others:  []kit.Route{{Name: "fix", Commands: []kit.Cmd{program.Fix(node1)}}},
			pitfalls: []kit.Pitfall{
				{Name: "only-unmark", Commands: []kit.Cmd{setSlot(node1, "stable")}},
				{Name: "write-anew", Commands: []kit.Cmd{setSlot(node1, "stable"), kit.At(node4, "set order 1")}},
				{Name: "typed-again-with-ttl", Commands: []kit.Cmd{
					setSlot(node1, "stable"), kit.At(node4, "set order "+unreadableValue+" ex 1000"),
				}},
				{Name: "typed-again-with-mark", Commands: []kit.Cmd{
					setSlot(node1, "stable"), kit.At(node4, setMarked(unreadableKey, unreadableValue)),
				}},
			},
		},
		{
			name:    "nobody-stands",
			breaks:  append(holdBoth, kit.AtLab("stop "+node4)),
			symptom: isDown(node1),
			clue:    clue{node3, "cluster nodes", `myself.*nofailover`},
			cure:    onRunning([]string{node3, node5, node4}, showingSetting(noFailover)),
			repair:  append([]kit.Cmd{kit.At(node1, "cluster nodes")}, allowBoth...),
			others: []kit.Route{
				{Name: "forced", Commands: append([]kit.Cmd{force}, allowBoth...)},
				{Name: "old-master", Commands: append([]kit.Cmd{start}, allowBoth...)},
			},
			pitfalls: []kit.Pitfall{
				{Name: "on-a-master", Commands: holdElections(node1, "no")},
				{Name: "only-forced", Commands: []kit.Cmd{force}},
				{Name: "only-the-old-master", Commands: []kit.Cmd{start}},
				{Name: "one-replica", Commands: holdElections(node5, "no")},
				{Name: "unsaved", Commands: []kit.Cmd{allowBoth[0], allowBoth[2]}},
				{Name: "timeout-of-days", Commands: slices.Concat([]kit.Cmd{start}, allowBoth,
					lasting(node3, "config set cluster-node-timeout 1000000000"))},
				{Name: "ignore-gaps", Commands: []kit.Cmd{ignoreGaps(node1), ignoreGaps(node2)}},
			},
		},
	}
}

func expectSlotAssigned(slot int) kit.Check {
	return clusterkit.AboutOwner(slot, "", "", func(ctx context.Context, r *kit.Run, owner string) (string, error) {
		expect.CiteSlotOwner(ctx, r, slot, owner)
		return owner, expect.ErrorIf(r, owner == "", "not all slots are in order", "还有槽不正常")
	})
}

func needUnreadableKeyOnFourth(_ context.Context, _ *kit.Run, l clusterkit.Layout) error {
	slot := view.SlotOf(unreadableKey)
	if l.Owner(slot) == node4 {
		return nil
	}
	return kit.Unmetf("this task needs slot %d on node-4", "这个任务需要槽 %d 在 node-4 上", slot).
		RepairedBy(moveSlot(slot, node4)...)
}

// expectAllSlotsSettled expects every running node to serve, and no slot to be moving. A failure doesn't say which.
func expectAllSlotsSettled() kit.Check {
	return clusterkit.AboutLayout("all slots are served, and none is moving", "所有槽都可用，且都不在迁移中",
		func(ctx context.Context, r *kit.Run, l clusterkit.Layout) (seen string, err error) {
			unsettled := r.Errorf("not all slots are in order", "还有槽不正常")
			hasDeadMaster := slices.ContainsFunc(l.Masters(), func(id string) bool { return !l.Runs(id) })
			if hasDeadMaster || len(l.OpenSlots()) > 0 {
				return "", unsettled
			}
			for _, id := range l.Where(l.Runs) {
				if seen, err = servesAllSlots(id).Probe(ctx, r); err != nil {
					return "", unsettled
				}
			}
			return seen, nil
		})
}
