package documents

import (
	"context"
	"slices"
	"strconv"
	"time"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/view"
)

// RetireID is the ID of the lesson that ends the second document.
const RetireID = ChapterID + "/retire-a-master"

// The master that retires has few slots, since redis-cli moves them one by one. They include the slot of a shard mark.
const (
	retiringSlots = 1000
	keysToKeep    = 300
)

// retireLesson: the learner starts two spare nodes beside a running cluster. The task is what the lab is for.
func retireLesson() kit.Exercise {
	retiring := retiringRole()
	spare := startSparesStep()
	spare.Roles = []kit.Role{retiring}
	spare.Look = []kit.Cmd{cli(retiring.String(), "cluster nodes | grep myself")}
	return clusterkit.LessonWithoutFailures(kit.Exercise{
		ID: RetireID, ExtraTime: 3 * time.Minute, Topology: clusterWithSmallMaster, Steps: []kit.Step{spare},
	})
}

func clusterWithSmallMaster() lab.Topology {
	const rest = view.SlotCount - retiringSlots
	t := lab.Cluster(shardCount, 1, lab.Set(clusterkit.NodeTimeoutDirective, clusterkit.DefaultNodeTimeoutMs))
	t.Nodes[0].Slots = []view.Slots{{First: 0, Last: rest/2 - 1}}
	t.Nodes[1].Slots = []view.Slots{{First: rest / 2, Last: rest - 1}}
	t.Nodes[2].Slots = []view.Slots{{First: rest, Last: view.SlotCount - 1}}
	return t
}

func retiringRole() kit.Role { return clusterkit.OwnerRole("retiring", node3, view.SlotCount-1) }

// retireTask: a new shard joins, and a master leaves.
func retireTask() kit.Step {
	retiring := retiringRole()
	entry := clusterkit.OtherMasterRole("entry", node1, retiring)
	itsReplica := clusterkit.ReplicaRole("retiring-replica", node6, retiring)
	slots := clusterkit.Role("retiring-slots", strconv.Itoa(retiringSlots),
		func(r *kit.Run, l clusterkit.Layout) []string { return []string{strconv.Itoa(l.Slots(retiring.In(r)))} })
	lines := retireLines{old: retiring.String(), via: entry.String(), slots: slots.String()}
	hasLeft := expect.OfRole(retiring, expectForgotten)
	return safeEnd{mayLeave: []kit.Role{retiring, itsReplica}}.of(kit.Step{
		Name:  "task",
		Roles: []kit.Role{retiring, itsReplica, entry, slots},
		Needs: append(healthyCluster(needMembers(sixNodes()...), needOutsiders(node7, node8), needThreeMasters),
			expect.Running(node7, node8)),
		Do:          expect.Sequence(addKeys(keysToKeep), writeShardMarks(lines.via), awaitReplicasInSync, saveClusterKeys),
		Commands:    slices.Concat(lines.addShard(node7, node8), lines.drainTo(node7), lines.remove()),
		OtherRoutes: lines.otherRoutes(),
		Pitfalls:    lines.pitfalls(),
		Checks: []kit.Check{
			expectNewShard(slots), hasLeft.In(expect.GossipWithin), expectClusterSettled(), expectClusterKeysKept(),
			ruleLoseNoKey(),
		},
	})
}

// retireLines makes the lines of the task's routes from the placeholders of its roles.
type retireLines struct{ old, via, slots string }

func (l retireLines) addShard(master, replica string) []kit.Cmd {
	return slices.Concat(l.addMaster(master), l.addReplica(replica, master))
}

func (l retireLines) addMaster(node string) []kit.Cmd {
	return []kit.Cmd{program.AddNode(node, l.via), waitForSync()}
}

func (l retireLines) addReplica(node, master string) []kit.Cmd {
	return []kit.Cmd{program.AddReplica(node, l.via, master), waitForSync()}
}

func (l retireLines) drainTo(taker string) []kit.Cmd {
	return []kit.Cmd{program.ReshardVia(l.via, l.slots, l.old, taker), waitForSync()}
}

func (l retireLines) remove() []kit.Cmd { return []kit.Cmd{program.DelNode(l.old, l.via)} }

func (l retireLines) otherRoutes() []kit.Route {
	handOver := []kit.Cmd{cli(node7, "cluster failover"), waitForSync()}
	fromAnother := []kit.Cmd{program.ReshardVia(l.via, l.slots, l.via, node8), waitForSync()}
	return []kit.Route{
		{Name: "fail-over", Commands: slices.Concat(
			l.addReplica(node7, l.old), handOver, l.addReplica(node8, node7), l.remove())},
		{Name: "shrink-first", Commands: slices.Concat(
			l.drainTo(l.via), l.remove(), l.addMaster(node8), fromAnother, l.addReplica(node7, node8))},
	}
}

func (l retireLines) pitfalls() []kit.Pitfall {
	shard, drain := l.addShard(node7, node8), l.drainTo(node7)
	flush := []kit.Cmd{cli(l.old, "flushall")}
	oneSlot := []kit.Cmd{program.ReshardVia(l.via, "1", l.via, node7), waitForSync()}
	fromAnother := []kit.Cmd{program.ReshardVia(l.via, l.slots, l.via, node7), waitForSync()}
	handOver := []kit.Cmd{cli("{val:retiring-replica}", "cluster failover"), waitForSync()}
	thenUnsafe := func(name string, lines ...kit.Cmd) kit.Pitfall {
		return kit.Pitfall{Name: name, Commands: slices.Concat(shard, drain, l.remove(), lines)}
	}
	return []kit.Pitfall{
		{Name: "one-slot", Commands: slices.Concat(shard, oneSlot, l.drainTo(l.via), l.remove())},
		{Name: "old-slots-without-replica", Commands: slices.Concat(shard, fromAnother, handOver, l.remove())},
		thenUnsafe("another-replica-removed", program.DelNode(node5, l.via)),
		thenUnsafe("replica-never-stands", cli(node8, "config set "+noFailover+" yes")),
		{Name: "no-replica", Commands: slices.Concat(l.addMaster(node7), drain, l.remove())},
		{Name: "replica-of-another", Commands: slices.Concat(
			l.addMaster(node7), drain, l.addReplica(node8, l.via), l.remove())},
		{Name: "no-slots", Commands: slices.Concat(shard, l.drainTo(l.via), l.remove())},
		{Name: "only-drained", Commands: slices.Concat(shard, drain)},
		{Name: "only-killed", Commands: slices.Concat(shard, drain, []kit.Cmd{kit.AtLab("kill " + l.old)})},
		{Name: "flushed", Commands: slices.Concat(shard, flush, drain, l.remove())},
	}
}

// needOutsiders needs nodes that haven't joined, or else a part of the task would be done before it begins.
func needOutsiders(nodes ...string) clusterkit.Rule {
	return func(_ context.Context, _ *kit.Run, l clusterkit.Layout) error {
		i := slices.IndexFunc(nodes, l.Has)
		if i < 0 {
			return nil
		}
		unmet := kit.Unmetf("%s has joined the cluster before the task", "%s 在任务开始前就加入了集群", nodes[i])
		if l.Slots(nodes[i]) > 0 {
			return unmet
		}
		return unmet.RepairedBy(program.DelNode(nodes[i], l.Masters()[0]))
	}
}

// expectNewShard accepts either of the new nodes as the master. share is the number of slots that it has to take.
func expectNewShard(share kit.Role) kit.Check {
	judge := func(ctx context.Context, r *kit.Run, l clusterkit.Layout) (string, error) {
		master, replica := node7, node8
		if l.Slots(master) == 0 {
			master, replica = replica, master
		}
		if l.Slots(master) == 0 {
			return "", r.Errorf("neither of them has slots", "它们都没有槽")
		}
		if l.MasterOf(replica) != master {
			return "", r.Errorf("%s has slots, but %s isn't its replica", "%s 持有槽，但 %s 不是它的从节点", master, replica)
		}
		if want, _ := strconv.Atoi(share.In(r)); l.Slots(master) < want { // the role is a number
			return "", r.Errorf("%s has only %s", "%s 只有 %s 个槽", master, kit.Count(l.Slots(master), "slot", "slots"))
		}
		return expect.Follows(replica, master).Probe(ctx, r)
	}
	name := kit.Textf("one new node has at least %s slots, and the other is its replica",
		"一个新节点至少持有 %s 个槽，另一个是它的从节点", share.String())
	return clusterkit.AboutLayout(name.En, name.Zh, judge)
}

// expectClusterSettled asks a member that the cluster has now, since the learner may remove any of them.
func expectClusterSettled() kit.Check {
	judge := func(ctx context.Context, r *kit.Run, l clusterkit.Layout) (string, error) {
		masters := l.Masters()
		if down := without(masters, l.Where(l.Runs)...); len(down) > 0 {
			return "", r.Errorf("%s has slots, but is down", "%s 持有槽，但已宕机", down[0])
		}
		if len(masters) == 0 {
			return "", r.Errorf("no node has slots", "没有节点持有槽")
		}
		return expectMoveEnded(masters[0]).Probe(ctx, r)
	}
	return clusterkit.AboutLayout("every slot has a master, and none is half moved", "每个槽都有主节点，没有迁移到一半的槽", judge)
}
