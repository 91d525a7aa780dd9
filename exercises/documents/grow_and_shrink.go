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
	"redislab/lab/message"
	"redislab/lab/view"
	"redislab/node/redis/version"
)

// slotsToGrow is how many slots the document gives to the new master.
const slotsToGrow = "1000"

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
		Steps: slices.Concat(setUpSteps(), keySteps(), growSteps(), drainSteps(), leaveSteps(), failoverSteps()),
	})
	ex.Begin = program.Unstarted("cluster-enabled", sixNodes()...)
	return ex
}

func setUpSteps() []kit.Step {
	asCreated := healthyCluster(needMembers(sixNodes()...), needThreeMasters)
	isSound := expect.Provided(program.CheckPasses(node1), triedBefore("check", tryCheckOnBrokenSlot))
	return []kit.Step{
		startSixNodesStep(),
		createStep(),
		{
			Name:    "plan",
			Needs:   asCreated,
			Allowed: kit.Allow("one-more"),
			Answer:  expect.AnswerWhen("equal", "one-more", areSlotsEven),
			Look:    []kit.Cmd{cli(node1, "cluster nodes | grep master")},
			Checks: []kit.Check{
				expect.Provided(expectThreeMasters(), expectPlannedRanges()).
					Named("three masters share all the slots, as redis-cli plans them", "三个主节点按 redis-cli 的规划分担全部槽"),
			},
		},
		{
			Name:  "check",
			Needs: asCreated,
			Look:  []kit.Cmd{kit.AtLab(program.Check(node1).Line + " | grep -E 'OK|ERR|WARN'")},
			Checks: []kit.Check{
				remarking(isSound, "it finds a broken slot", "有问题的槽它能发现"),
				expect.ClusterInfo(node1, "cluster_slots_ok", "16384"),
			},
		},
		{
			Name:    "info",
			Needs:   asCreated,
			Allowed: kit.Allow("three"),
			Answer:  expect.Answer("six", expect.If(expect.ClusterInfo(node1, "cluster_size", "3"), "three")),
			Look: []kit.Cmd{
				cli(node1, "cluster nodes | grep myself"), cli(node1, "cluster info | grep -E 'state|known|size'"),
			},
			Checks: []kit.Check{
				expect.ClusterInfo(node1, "cluster_known_nodes", "6"), expect.ClusterInfo(node1, "cluster_size", "3"),
			},
		},
	}
}

func keySteps() []kit.Step {
	foo := clusterkit.OwnerRole("foo-master", node3, view.SlotOf("foo"))
	notFoo := clusterkit.OtherMasterRole("not-foo-master", node1, foo)
	hello := clusterkit.OwnerRole("hello-master", node1, view.SlotOf("hello"))
	notHello := clusterkit.OtherMasterRole("not-hello-master", node3, hello)
	redirects := expect.Moved(notFoo.String(), foo.String(), "GET", "foo")
	return []kit.Step{
		{
			Name:     "moved",
			Roles:    []kit.Role{foo, notFoo},
			Needs:    healthyCluster(),
			Allowed:  kit.Allow("redirects"),
			Answer:   expect.Answer("forwards", expect.If(redirects, "redirects")),
			Commands: []kit.Cmd{cli(notFoo.String(), "set foo bar"), cli(foo.String(), "set foo bar")},
			Checks:   []kit.Check{expectRedirected(notFoo, foo, "foo"), clusterkit.Stored("foo")},
		},
		{
			Name:     "follow",
			Roles:    []kit.Role{hello, notHello},
			Needs:    healthyCluster(clusterkit.HasKey("foo", "bar")),
			Commands: []kit.Cmd{clusterCLI(notHello.String(), "set hello world")},
			Look:     []kit.Cmd{clusterCLI(hello.String(), "get foo")},
			Checks:   []kit.Check{expect.Provided(clusterkit.Stored("hello"), expectSlotByCRC("hello"))},
		},
	}
}

func needBothKeys(ctx context.Context, r *kit.Run, l clusterkit.Layout) error {
	return clusterkit.All(clusterkit.HasKey("foo", "bar"), clusterkit.HasKey("hello", "world"))(ctx, r, l)
}

func startSparesStep() kit.Step {
	return kit.Step{
		Name:     "spare",
		Needs:    []kit.Need{expect.NoFaults, expect.Running(sixNodes()...), clusterkit.InClusterMode},
		Do:       prepareTwoMoreNodes,
		Commands: []kit.Cmd{program.Server(node7), program.Server(node8)},
		Checks:   []kit.Check{inClusterMode(node7), inClusterMode(node8)},
	}
}

func growSteps() []kit.Step {
	master, replica := newMasterRole(), newReplicaRole()
	entry, giver := entryRole(master), clusterkit.OtherMasterRole("giver", node1, master)
	added, via := master.String(), entry.String()
	hasJoined := expect.Provided(expectKnownToAll(master), expectSizeOfMasters(via),
		triedBefore("join", tryAddingMember(via)))
	hasSlots := expect.Provided(expectSomeSlots(master), triedBefore("reshard", tryPlanningReshard(giver, master)))
	follows := expect.Provided(expect.Follows(replica.String(), added), triedBefore("replica", tryUnknownMasterID(via)))
	return []kit.Step{
		startSparesStep(),
		{
			Name:     "join",
			Roles:    []kit.Role{master, entry},
			Needs:    append(healthyCluster(needBothKeys, needNoReplica(master)), expect.Running(added)),
			Do:       expect.Sequence(addKeys(clusterkit.FillKeyCount), noteMembership(master)),
			Allowed:  kit.Allow("none"),
			Answer:   answerSlotsOfNewcomer(master),
			Commands: []kit.Cmd{program.AddNode(added, via)},
			Messages: []kit.Messages{kit.See(message.Meet).Of(added).First(1)},
			Checks:   []kit.Check{hasJoined, program.CheckPasses(added)},
		},
		{
			Name:     "reshard",
			Roles:    []kit.Role{master, entry, giver},
			Needs:    healthyCluster(needBothKeys, needMembers(added), needNoReplica(master)),
			Commands: []kit.Cmd{program.ReshardVia(via, slotsToGrow, giver.String(), added)},
			Look:     []kit.Cmd{clusterCLI(via, "get hello")},
			Checks:   []kit.Check{hasSlots, expectNoKeyLost("hello"), expectMoveEnded(via)},
		},
		{
			Name:  "replica",
			Roles: []kit.Role{master, replica, entry},
			Needs: append(healthyCluster(needBothKeys, needJoinableAsReplica(replica, master)),
				expect.Running(replica.String())),
			Commands: []kit.Cmd{program.AddReplica(replica.String(), via, added)},
			Look:     []kit.Cmd{cli(added, "cluster nodes | grep myself")},
			Checks:   []kit.Check{follows, expectKnownToAll(replica), program.CheckPasses(via)},
		},
	}
}

// drainSteps empty a master in three parts. Two halvings of 5461 slots give the document's numbers.
func drainSteps() []kit.Step {
	leaver := leaverRole()
	entry := entryRole(leaver)
	via := entry.String()
	drain := func(name, usualTaker string, count kit.Role, goal kit.Check) kit.Step {
		taker := clusterkit.OtherMasterRole(name+"-to", usualTaker, leaver)
		return kit.Step{
			Name:     name,
			Roles:    []kit.Role{leaver, entry, taker, count},
			Needs:    healthyCluster(needBothKeys),
			Commands: []kit.Cmd{program.ReshardVia(via, count.String(), leaver.String(), taker.String())},
			Checks:   []kit.Check{goal, expectNoKeyLost("foo"), expectMoveEnded(via)},
		}
	}
	drainHalf := func(name, usualTaker, usualBefore, usualHalf string) kit.Step {
		before := slotsLeftRole(name+"-before", usualBefore, func(left int) int { return left })
		half := slotsLeftRole(name+"-count", usualHalf, func(left int) int { return max(1, (left+1)/2) })
		step := drain(name, usualTaker, half, expectFewerSlots(leaver, before))
		step.Roles = append(step.Roles, before)
		return step
	}
	first := drainHalf("drain", node1, "5461", "2731")
	first.Checks[0] = expect.Provided(first.Checks[0], triedBefore("drain", tryRemovingMaster(leaver, entry)))
	first.Look = []kit.Cmd{clusterCLI(leaver.String(), "get foo")}
	last := drain("drain-rest", node2, lastSlotsRole(), expect.Provided(expectNoSlots(leaver), expectFollowsTaker(leaver)))
	last.Allowed = kit.Allow("master").Since(version.Redis70, "replica")
	last.Answer = expect.AnswerWhen("master", "replica", isMemberAndMaster(leaver))
	last.Look = []kit.Cmd{program.Check(via)}
	return []kit.Step{first, drainHalf("drain-more", node7, "2730", "1365"), last}
}

func leaveSteps() []kit.Step {
	leaver, master := leaverRole(), addedShardRole()
	entry, replica := entryRole(leaver), secondReplicaRole(master)
	return []kit.Step{
		{
			Name:     "leave",
			Roles:    []kit.Role{leaver, entry},
			Needs:    append(healthyCluster(needBothKeys, needEmptied(leaver)), expect.Running(leaver.String())),
			Allowed:  kit.Allow("runs"),
			Answer:   expect.Answer("stops", expect.If(expect.Up(leaver.String()), "runs")),
			Commands: []kit.Cmd{program.DelNode(leaver.String(), entry.String()), cli(leaver.String(), "ping")},
			Checks:   []kit.Check{expectLeft(leaver)},
		},
		{
			Name:     "orphan",
			Roles:    []kit.Role{master, replica},
			Needs:    healthyCluster(needBothKeys),
			Commands: []kit.Cmd{program.Replicate(replica.String(), master.String())},
			Look:     []kit.Cmd{cli(replica.String(), "info replication")},
			Checks:   []kit.Check{expectTwoReplicas(master), expect.Follows(replica.String(), master.String())},
		},
	}
}

func failoverSteps() []kit.Step {
	victim := clusterkit.VictimRole(node1, view.SlotOf("foo"))
	observer, promoted := clusterkit.OtherMasterRole("observer", node2, victim), promotedRole()
	entry := entryRole(promoted)
	dead, via := victim.String(), entry.String()
	hello, foo := clusterkit.Read("hello-read", "", "hello"), clusterkit.Read("foo-read", "", "foo")
	isReplaced := expect.Provided(expectReplaced(victim, "foo"), triedBefore("barrier", tryLeavingMasterAlone))
	hasSwapped := expect.Provided(expectSwappedRoles(), triedBefore("manual", tryFailoverOfLaggard(promoted)))
	return []kit.Step{
		{
			Name:     "detect",
			Roles:    []kit.Role{victim, observer},
			Needs:    clusterkit.Needs(clusterkit.HealthyExcept(victim), needBothKeys),
			Do:       awaitReplicasInSync,
			Commands: []kit.Cmd{kit.AtLab("kill " + dead)},
			Look:     []kit.Cmd{cli(observer.String(), "cluster nodes | grep master")},
			Messages: suspicionsAndFail(),
			Checks: []kit.Check{
				expect.Down(dead), expectDeclaredFailed(observer.String(), victim, stoppedTheCluster),
			},
		},
		{
			Name:     "recover",
			Roles:    []kit.Role{returningMemberRole()},
			Needs:    clusterkit.Needs(clusterkit.HealthyExcept(victim), clusterkit.Replaced(victim), needBothKeys),
			Allowed:  kit.Allow("replica"),
			Answer:   expect.Answer("master", expect.If(expect.LinkUp(dead), "replica")),
			Commands: []kit.Cmd{program.Server(dead)},
			Look:     []kit.Cmd{cli(dead, "cluster nodes")},
			Checks:   []kit.Check{expectFollowsSuccessor(victim), isReplaced},
		},
		{
			Name:     "manual",
			Roles:    []kit.Role{formerMastersRole(), addedShardRole(), promoted, entry},
			Needs:    healthyCluster(needBothKeys),
			Do:       expect.Sequence(awaitReplicasInSync, expect.Await(program.CheckPasses(promoted.String()))),
			Commands: []kit.Cmd{cli(promoted.String(), "cluster failover")},
			Look:     []kit.Cmd{cli(promoted.String(), "info replication")},
			Messages: []kit.Messages{kit.See(message.ManualFailover, message.VoteRequest, message.Vote)},
			Checks: []kit.Check{
				remarking(hasSwapped, "no write is lost", "不丢失写入"),
				program.CheckPasses(via), // a node that has heard only from the old master knows no owner of the slots
			},
		},
		{
			Name:     "read",
			Roles:    []kit.Role{entry, hello.Role, foo.Role},
			Needs:    healthyCluster(needBothKeys),
			Commands: []kit.Cmd{clusterCLI(via, "get hello"), clusterCLI(via, "get foo")},
			Checks:   []kit.Check{hello.Check, foo.Check},
		},
	}
}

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
