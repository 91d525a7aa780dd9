package documents

import (
	"context"
	"slices"
	"time"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

// How many slots the three masters get when the cluster is created.
const slotsOfNode1, slotsOfNode2, slotsOfNode3 = 5461, 5462, 5461

// How many slots the document moves: from node-1 to the new master, and then all those of node-3 in three parts.
const slotsToGrow, largePart, smallPart = 1000, 2731, 1365

// resizeLesson: one cluster is created, checked, written to, grown, shrunk and failed over.
func resizeLesson() kit.Exercise {
	ex := clusterkit.LessonWithoutFailures(kit.Exercise{ // its node timeout is the document's on every backend
		ID:        ResizeID,
		ExtraTime: 10 * time.Minute, // redis-cli moves 6461 slots one by one, and each node syncs its file for each
		Topology: func() lab.Topology {
			timeout := lab.Set(clusterkit.NodeTimeoutDirective, clusterkit.DefaultNodeTimeoutMs)
			// Otherwise node-7 lends a replica while node-1 is dead, and the last steps need both.
			barrier := lab.Set(clusterkit.MigrationBarrierDirective, "2")
			return lab.Cluster(6, 0, lab.Set("appendonly", "yes"), timeout, barrier).Unassembled()
		},
		Steps: slices.Concat(setUpSteps(), keySteps(), growSteps(), shrinkSteps(), failoverSteps()),
	})
	ex.Begin = program.Unstarted("cluster-enabled", sixNodes()...)
	return ex
}

func setUpSteps() []kit.Step {
	return []kit.Step{
		startSixNodesStep(),
		createStep(),
		{
			Name:   "plan",
			Answer: expect.Answer("equal", expect.If(expect.SlotCount(node2, slotsOfNode2), "one-more")),
			Look:   []kit.Cmd{cli(node1, "cluster nodes | grep master")},
			Checks: []kit.Check{
				expect.SlotCount(node1, slotsOfNode1), expect.SlotCount(node2, slotsOfNode2),
				expect.SlotCount(node3, slotsOfNode3),
			},
		},
		{
			Name:   "check",
			Look:   []kit.Cmd{program.Check(node1)},
			Checks: []kit.Check{program.CheckPasses(node1), expect.ClusterInfo(node1, "cluster_slots_ok", "16384")},
		},
		{
			Name:   "info",
			Answer: expect.Answer("six", expect.If(expect.ClusterInfo(node1, "cluster_size", "3"), "three")),
			Look:   []kit.Cmd{cli(node1, "cluster nodes"), cli(node1, "cluster info")},
			Checks: []kit.Check{
				expect.ClusterInfo(node1, "cluster_known_nodes", "6"), expect.ClusterInfo(node1, "cluster_size", "3"),
			},
		},
	}
}

func keySteps() []kit.Step {
	return []kit.Step{
		{
			Name:     "moved",
			Answer:   expect.Answer("forwards", expect.If(expect.Moved(node1, node3, "GET", "foo"), "redirects")),
			Commands: []kit.Cmd{cli(node1, "set foo bar"), cli(node3, "set foo bar")},
			Checks:   []kit.Check{expect.Refused(node1, "MOVED"), expect.Get(node3, "foo", "bar")},
		},
		{
			Name:     "follow",
			Commands: []kit.Cmd{clusterCLI(node3, "set hello world")},
			Look:     []kit.Cmd{clusterCLI(node1, "get foo")},
			Checks:   []kit.Check{expect.Get(node1, "hello", "world")},
		},
	}
}

func growSteps() []kit.Step {
	addReplica := program.AddNode(node8, node1).Line + " --cluster-slave --cluster-master-id {id:node-7}"
	return []kit.Step{
		{
			Name:     "spare",
			Do:       prepareTwoMoreNodes,
			Commands: []kit.Cmd{program.Server(node7), program.Server(node8)},
			Checks: []kit.Check{
				expect.ClusterInfo(node7, "cluster_known_nodes", "1"), expect.ClusterInfo(node8, "cluster_known_nodes", "1"),
			},
		},
		{
			Name:     "join",
			Answer:   expect.Answer("share", expect.If(expect.SlotCount(node7, 0), "none")),
			Commands: []kit.Cmd{program.AddNode(node7, node1)},
			Checks:   []kit.Check{clusterkit.KnownToOthers(node7, true), program.CheckPasses(node7)},
		},
		{
			Name:     "reshard",
			Commands: []kit.Cmd{reshard(slotsToGrow, node1, node7)},
			Look:     []kit.Cmd{clusterCLI(node1, "get hello")},
			Checks: []kit.Check{
				expect.SlotCount(node7, slotsToGrow), expect.Get(node7, "hello", "world"), program.CheckPasses(node1),
			},
		},
		{
			Name:     "replica",
			Commands: []kit.Cmd{kit.AtLab(addReplica)},
			Look:     []kit.Cmd{cli(node7, "cluster nodes | grep myself")},
			Checks:   []kit.Check{expect.Follows(node8, node7), program.CheckPasses(node1)},
		},
	}
}

func shrinkSteps() []kit.Step {
	const afterGrowing = slotsOfNode1 - slotsToGrow
	return []kit.Step{
		{
			Name:     "drain",
			Commands: []kit.Cmd{reshard(largePart, node3, node1)},
			Look:     []kit.Cmd{clusterCLI(node3, "get foo")},
			Checks: []kit.Check{
				expect.SlotCount(node1, afterGrowing+largePart), expect.Get(node1, "foo", "bar"), program.CheckPasses(node1),
			},
		},
		{
			Name:     "drain-more",
			Commands: []kit.Cmd{reshard(smallPart, node3, node7)},
			Checks:   []kit.Check{expect.SlotCount(node7, slotsToGrow+smallPart), program.CheckPasses(node1)},
		},
		{
			Name:     "drain-rest",
			Answer:   expect.Answer("master", expect.If(expect.Role(node3, "slave"), "replica")),
			Commands: []kit.Cmd{reshard(smallPart, node3, node2)},
			Look:     []kit.Cmd{program.Check(node1)},
			Checks: []kit.Check{
				expect.SlotCount(node2, slotsOfNode2+smallPart), expect.Follows(node3, node2), program.CheckPasses(node1),
			},
		},
		{
			Name:     "leave",
			Answer:   expect.Answer("stops", expect.If(expect.Up(node3), "runs")),
			Commands: []kit.Cmd{program.DelNode(node3, node1)},
			Checks:   []kit.Check{clusterkit.KnownToOthers(node3, false)},
		},
		{
			Name:     "orphan",
			Commands: []kit.Cmd{cli(node4, "cluster replicate {id:node-7}")},
			Look:     []kit.Cmd{cli(node4, "info replication")},
			Checks:   []kit.Check{expect.Follows(node4, node7), expect.KnowsMaster(node2, node4, node7)},
		},
	}
}

func failoverSteps() []kit.Step {
	return []kit.Step{
		{
			Name:     "detect",
			Do:       awaitReplicasInSync,
			Commands: []kit.Cmd{kit.AtLab("kill " + node1)},
			Look:     []kit.Cmd{cli(node2, "cluster nodes | grep master")},
			Checks:   []kit.Check{expect.Considers(node2, node1, lab.HealthFail).In(clusterkit.ElectionTimeout)},
		},
		{
			Name:     "recover",
			Answer:   expect.Answer("master", expect.If(expect.LinkUp(node1), "replica")),
			Do:       expect.Await(expectReplaced(node1, "foo")),
			Commands: []kit.Cmd{program.Server(node1)},
			Look:     []kit.Cmd{cli(node1, "cluster nodes")},
			Checks:   []kit.Check{expect.LinkUp(node1), expectReplaced(node1, "foo")},
		},
		{
			Name:     "manual",
			Do:       expect.Sequence(awaitReplicasInSync, expect.Await(program.CheckPasses(node4))),
			Commands: []kit.Cmd{cli(node4, "cluster failover")},
			Look:     []kit.Cmd{cli(node4, "info replication")},
			Checks: []kit.Check{
				clusterkit.SlotTakenOver(lab.SlotOf("hello"), node4), expect.Follows(node7, node4), expect.Follows(node8, node4),
				program.CheckPasses(node1), // a node that has heard only from the old master knows no owner of the slots
			},
		},
		{
			Name:     "read",
			Commands: []kit.Cmd{clusterCLI(node1, "get hello")},
			Look:     []kit.Cmd{clusterCLI(node1, "get foo")},
			Checks:   []kit.Check{expect.Called(node4, "get", 1), expectStored("hello", "world"), expectStored("foo", "bar")},
		},
	}
}

// reshard is like program.Reshard, but always enters the cluster through node-1, as the document does.
func reshard(slots int, from, to string) kit.Cmd { return program.ReshardVia(node1, slots, from, to) }

// prepareTwoMoreNodes writes the folders of node-7 and node-8, for the learner to start.
func prepareTwoMoreNodes(ctx context.Context, r *kit.Run) error {
	if r.Lab.Node(node8) != nil { // the learner has come back to this step
		return nil
	}
	// Leaving must not stop this halfway: later, a node that the lab has left running would look like the learner's.
	ctx = context.WithoutCancel(ctx)
	if r.Lab.Node(node7) == nil {
		return expect.Sequence(clusterkit.StartUnjoined(node7, node8), program.Unstarted("", node7, node8))(ctx, r)
	}
	// An earlier attempt has failed at node-8.
	if err := r.Lab.MustNode(node7).Repair(ctx); err != nil {
		return err
	}
	return expect.Sequence(clusterkit.StartUnjoined(node8), program.Unstarted("", node7, node8))(ctx, r)
}
