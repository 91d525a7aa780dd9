package documents

import (
	"context"
	"fmt"
	"slices"
	"time"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/message"
)

// The learner moves the slot of this key from node-3 to node-2. It is node-3's first, so each master keeps one range.
const (
	borderKey  = "user:13642"
	borderSlot = clusterkit.FirstSlot3
)

const noFailover = "cluster-replica-no-failover"

// quickTimeout is the node timeout that the prose of the third and the fourth document states.
const quickTimeout = 5 * time.Second

func quickNodeTimeout() backend.Directive {
	return lab.Set(clusterkit.NodeTimeoutDirective, fmt.Sprint(quickTimeout.Milliseconds()))
}

func fiveNodes() []string { return []string{node1, node2, node3, node4, node5} }

// clusterMessagesLesson: the learner builds a cluster command by command, and reads what its nodes say on the bus.
//
// No replica begins an election until the learner allows it, however late that is. So FAIL and the votes have a step
// each, and the nodes keep their roles. Five nodes are the fewest whose gossip can name more than two.
func clusterMessagesLesson() kit.Exercise {
	return kit.Exercise{
		ID: ClusterMessagesID, Chapter: ChapterID,
		Topology: func() lab.Topology {
			waits := lab.Set(noFailover, "yes")
			return lab.Cluster(len(fiveNodes()), 0,
				quickNodeTimeout(),
				lab.Set("databases", "1"), // or each start would warn about it
				lab.Set(clusterkit.ValidityFactorDirective, "0"),
				lab.Set("cluster-migration-barrier", "2"), // both replicas stay with their master
			).WithNode(node4, waits).WithNode(node5, waits).Unassembled()
		},
		Begin: numberEpochs,
		Steps: slices.Concat(meetAndAssignSteps(), borderSlotSteps(), failAndVoteSteps(), busMessageSteps()),
	}
}

// numberEpochs gives each node an epoch of its own, as redis-cli does. Otherwise the first packets would settle that.
func numberEpochs(ctx context.Context, r *kit.Run) error {
	for i, id := range fiveNodes() {
		if err := clusterkit.SendHidden(ctx, r, id, fmt.Sprint("CLUSTER SET-CONFIG-EPOCH ", i+1)); err != nil {
			return err
		}
	}
	return nil
}

func meetAndAssignSteps() []kit.Step {
	running := []kit.Need{expect.NoFaults, expect.Running(fiveNodes()...), clusterkit.InClusterMode}
	meet := func(node string) kit.Cmd { return kit.At(node, "cluster meet {host:node-1} {port:node-1}") }
	return []kit.Step{
		{
			Name:    "meet",
			Needs:   running,
			Allowed: kit.Allow("down"),
			Answer:  expect.Answer("down", expect.If(isOnline(node1), "online")),
			Commands: []kit.Cmd{
				meet(node5), meet(node4), meet(node3), meet(node2), // node-2 is last, so its handshake stays on the screen
				kit.AtLab("wait 3s"),
				cli(node1, "cluster info | grep -E 'state|known'"),
			},
			Messages: []kit.Messages{
				kit.See(message.Meet).From(node2).To(node1).First(1),
				kit.See(message.Pong).From(node1).To(node2).WithRepeats().First(1),
				kit.See(message.Ping).From(node2).To(node1).WithRepeats().First(1),
			},
			Checks: []kit.Check{withAssemblyRules(expectAllAcquainted(), meetsThenPongs)},
		},
		{
			Name:       "assign",
			ResumeNeed: slotsAreNotHalfAssigned,
			Needs:      slices.Concat(running, clusterkit.Needs(needMembers(fiveNodes()...), needPlannedMasters)),
			Commands: []kit.Cmd{
				kit.At(node1, "cluster addslotsrange 0 5460"),
				kit.At(node2, "cluster addslotsrange 5461 10922"),
				kit.At(node3, "cluster addslotsrange 10923 16383"),
			},
			Messages: []kit.Messages{kit.See(message.Ping, message.Pong).From(node3).To(node1)},
			Checks: []kit.Check{
				expectThreeMasters(),
				withAssemblyRules(expect.EachNode(isOnline).In(expect.GossipWithin),
					staysDownUntilCovered, headersHaveSlots(),
				).Named("each node has learned the slots from PING and PONG, and is online",
					"每个节点都从 PING 和 PONG 得知了槽，并已上线"),
			},
		},
		{
			Name:  "moved",
			Needs: plannedCluster(clusterkit.NoOpenSlots, needBorderSlotAtSource),
			Commands: []kit.Cmd{
				cli(node1, "set "+borderKey+" king"), clusterCLI(node1, "set "+borderKey+" king"), cli(node1, "select 1"),
			},
			Look: []kit.Cmd{kit.At(node1, "cluster keyslot "+borderKey)},
			Checks: []kit.Check{
				expect.Provided(expect.RefusedByAny("MOVED"),
					expect.Moved(node1, node3, "GET", borderKey), expectOnlyDatabaseZero(node1),
				).Named("a node has refused your command with MOVED to node-3, and refuses SELECT 1",
					"有节点用 MOVED 把你的命令指向 node-3，且 SELECT 1 会报错"),
				expectStoredBySlot(borderKey, node1),
			},
		},
	}
}

func setBorderSlot(node, state, other string) kit.Cmd {
	return kit.At(node, fmt.Sprintf("cluster setslot %d %s {id:%s}", borderSlot, state, other))
}

func halfMoveBorderSlot() []kit.Cmd {
	return []kit.Cmd{
		setBorderSlot(node2, "importing", node3),
		setBorderSlot(node3, "migrating", node2),
		kit.At(node3, "migrate {host:node-2} {port:node-2} "+borderKey+" 0 5000"),
	}
}

func borderSlotSteps() []kit.Step {
	const get = "get " + borderKey
	keyHasMoved := clusterkit.KeyOn(node2, borderKey)
	read := clusterkit.Read("asking-read", node2, borderKey)
	moved := clusterkit.MovedReply("second-reply", node2, borderKey)
	return []kit.Step{
		{
			Name:     "ask",
			Needs:    plannedCluster(needBorderSlotAtSource, needBorderKey),
			Commands: append(halfMoveBorderSlot(), kit.At(node3, get)),
			Checks:   []kit.Check{keyHasMoved, expectRefusedWithAsk(node3, node2, borderKey)},
		},
		{
			Name:     "asking",
			Roles:    []kit.Role{read.Role, moved.Role},
			Needs:    plannedCluster(needBorderSlotAtSource, needBorderKey, needBorderSlotHalfMoved),
			Allowed:  kit.Allow("first"),
			Answer:   expect.Answer("both", expect.If(expectAskingForOneCommand(node2, borderKey), "first")),
			Commands: []kit.Cmd{kit.At(node2, "asking"), kit.At(node2, get), kit.At(node2, get)},
			Checks:   []kit.Check{read.Check, expectMovedTo(moved.Check, node2, node3, borderKey)},
		},
		{
			Name:  "hand-over",
			Needs: plannedCluster(needBorderKey, needBorderSlotHalfMoved),
			Commands: []kit.Cmd{
				setBorderSlot(node2, "node", node2),
				setBorderSlot(node3, "node", node2),
				kit.At(node3, get),
			},
			Messages: []kit.Messages{kit.See(message.Ping, message.Pong).From(node2).To(node1)},
			Checks: []kit.Check{
				expect.Provided(expectHandedOver(node2, borderSlot),
					expectHigherEpoch(node2, node3), expect.Moved(node3, node2, "GET", borderKey),
				).Named("every node has closed slot 10923, and node-2 owns it with a higher epoch",
					"每个节点都已结束槽 10923 的迁移，node-2 以更大的纪元持有它"),
			},
		},
	}
}

func failAndVoteSteps() []kit.Step {
	replicate := func(node string) kit.Cmd { return kit.At(node, "cluster replicate {id:node-3}") }
	return []kit.Step{
		{
			Name:    "replicate",
			Needs:   plannedCluster(clusterkit.NoOpenSlots),
			Allowed: kit.Allow("readonly"),
			Answer:  expect.Answer("never", expect.If(expectReadAfterReadOnly(node4, "foo"), "readonly")),
			Commands: []kit.Cmd{
				kit.At(node3, "set foo bar"), replicate(node4), replicate(node5), waitForSync(),
				kit.At(node4, "get foo"), kit.At(node4, "readonly"), kit.At(node4, "get foo"),
			},
			Messages: []kit.Messages{kit.See(message.Ping, message.Pong).From(node4).To(node1)},
			Checks:   []kit.Check{expectBothReplicasKnown(), expectReadOnlyOnRequest(node4, node3, "foo")},
		},
		{
			Name:     "fail",
			Needs:    thirdShardNeeds(),
			Commands: []kit.Cmd{kit.AtLab("kill " + node3), kit.AtLab("wait 10s"), kit.At(node1, "get hello")},
			Look:     []kit.Cmd{kit.At(node1, "cluster count-failure-reports {id:node-3}")},
			Messages: []kit.Messages{kit.See(message.Suspicion).First(3).In(0), kit.See(message.Fail).First(1)},
			Checks:   []kit.Check{expect.Down(node3), expectThirdMasterFailed()},
		},
		clusterRoutineStep(node1, expectFailureShown(), nil, append(thirdShardNeeds(), needThirdMasterDown)),
		{
			Name:     "vote",
			Needs:    append(thirdShardNeeds(), needThirdMasterDown),
			Commands: []kit.Cmd{kit.At(node4, "config set "+noFailover+" no")},
			Messages: []kit.Messages{kit.See(message.VoteRequest, message.Vote), kit.See(message.Pong).From(node4)},
			Checks: []kit.Check{
				withBusRules(clusterkit.SlotTakenOver(borderSlot+1, node4),
					winsByVotes(node4), announcesByPong(node4, node1, node2, node5),
				).Named("node-4 has won slot 10924 in an election, and has told all nodes",
					"node-4 通过选举得到槽 10924，并通知了所有节点"),
				expect.Follows(node5, node4).In(expect.GossipWithin),
			},
		},
	}
}

func busMessageSteps() []kit.Step {
	return []kit.Step{
		{
			Name:     "header",
			Needs:    append(thirdShardNeeds(), clusterkit.Needs(needFourthNodeElected)...),
			Commands: []kit.Cmd{program.Server(node3)},
			Messages: []kit.Messages{
				kit.See(message.Ping, message.Pong).From(node3).To(node4).WithRepeats().First(1),
				kit.See(message.Ping, message.Pong).Of(node3, node4).WithGossip().First(2),
			},
			Checks: []kit.Check{
				withBusRules(
					expect.Provided(expect.Follows(node3, node4).In(expect.GossipWithin), expectKnowsMasters(node3)),
					headersHaveSlots(), headersHaveRoleAndEpoch(), gossipsAboutThree,
				).Named("node-3 has learned all slots and epochs from pings, and replicates node-4",
					"node-3 从 PING 得知了所有的槽和纪元，并复制 node-4"),
			},
		},
		{
			Name:     "publish",
			Needs:    healthyCluster(needMembers(fiveNodes()...)),
			Allowed:  kit.Allow("all"),
			Answer:   expect.AnswerWhen("all", "none", othersHavePublication),
			Commands: []kit.Cmd{kit.At(node1, "publish news hello")},
			Messages: []kit.Messages{kit.See(message.Publish)},
			Checks:   []kit.Check{expectPublicationSpread()},
		},
	}
}
