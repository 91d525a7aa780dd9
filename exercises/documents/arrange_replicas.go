package documents

import (
	"context"
	"fmt"
	"slices"
	"strconv"

	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/message"
	"redislab/lab/view"
)

// arrangeLesson: node-3 moves through a star and a tree, leaves, returns, and falls behind.
func arrangeLesson() kit.Exercise {
	return kit.Exercise{
		ID: ArrangeID, Chapter: ChapterID,
		Needs:    []backend.Capability{backend.CanFault},
		Topology: func() lab.Topology { return replkit.With(lab.OneToMany(2), replkit.NoReplPings()) },
		Begin:    defaultRefusal().runNow,
		Steps:    slices.Concat(starAndTreeSteps(), detachAndSwitchSteps(), laggingReplicaSteps()),
	}
}

// defaultRefusal must run before the learner can change replica-read-only.
func defaultRefusal() rehearsal {
	return rehearsal{"default-refusal", holdsNow(expect.Fails(node3, "READONLY", emptyWrite()...))}
}

func starAndTreeSteps() []kit.Step {
	return []kit.Step{
		{
			Name:     "heartbeat",
			Needs:    psyncNeeds(node2, node3),
			Look:     []kit.Cmd{infoLines(node1, "replication", "lag")},
			Messages: []kit.Messages{kit.See(message.Ack).WithRepeats().First(2)},
			Checks: []kit.Check{
				expect.Provided(expectAcknowledged(node2), expectAcknowledged(node3), silentReplica().beforeTurn(),
					expectAckEachSecond(node2), expectAckEachSecond(node3), expect.Replicas(node1, 2)).
					Named("node-1 gets a heartbeat from node-2 and node-3 every second",
						"node-1 每秒都收到 node-2 和 node-3 的心跳"),
			},
		},
		{
			Name:     "star",
			Needs:    psyncNeeds(node2, node3),
			Commands: []kit.Cmd{cli(node1, "set hello redis"), cli(node2, "get hello")},
			Messages: []kit.Messages{kit.See(message.Write)},
			Checks:   []kit.Check{expect.Get(node2, "hello", "redis"), expect.Get(node3, "hello", "redis")},
		},
		{
			Name:  "tree",
			Needs: append(psyncNeeds(node2), expect.Running(node3)),
			Commands: []kit.Cmd{
				cli(node3, "slaveof {host:node-2} {port:node-2}"), kit.AtLab("wait 1s"), cli(node1, "set hello tree"),
			},
			Messages: []kit.Messages{kit.See(message.Write)},
			Checks: []kit.Check{
				expect.Provided(expect.Follows(node3, node2), expectUnlisted(node3, node1)).
					Named("node-3 replicates node-2, and node-1 sends it nothing", "node-3 复制 node-2，node-1 不再向它发送写入"),
				expect.Get(node3, "hello", "tree"),
			},
		},
	}
}

func detachAndSwitchSteps() []kit.Step {
	hasHello := expect.Reply(node3, "1", "EXISTS", "hello")
	noHello := kit.Unmetf("node-3 doesn't have the key hello", "node-3 上没有键 hello").
		RepairedBy(cli(node1, "set hello tree"), attach(node3, node1)).Lasting(expect.SyncWithin)
	return []kit.Step{
		{
			Name:    "detach",
			Needs:   append(psyncNeeds(node2), expect.Running(node3), expect.Needed(hasHello, noHello)),
			Allowed: kit.Allow("kept"),
			Answer:  expect.Answer("gone", expect.If(hasHello, "kept")),
			Commands: []kit.Cmd{
				cli(node3, "set stray 1"), cli(node3, "slaveof no one"), cli(node3, "get hello"), cli(node3, "set stray 1"),
			},
			Checks: []kit.Check{
				expect.Provided(expect.Role(node3, "master"), expectUnlisted(node3, node1), expectUnlisted(node3, node2)).
					Named("node-3 is a master, and gets no writes from node-1 or node-2",
						"node-3 是主节点，不再收到 node-1 或 node-2 的写入"),
				expect.Provided(expect.Get(node3, "stray", "1"), hasHello, expect.Condition(defaultRefusal().judge)).
					Named("node-3 was read-only, keeps hello, and now has stray 1",
						"node-3 原先只读，现在保留着 hello，stray 为 1"),
			},
		},
		{
			Name:     "switch",
			Needs:    append(psyncNeeds(node2), expect.Running(node3), masterLacksStray()),
			Allowed:  kit.Allow("gone"),
			Answer:   expect.Answer("kept", expect.If(expect.NoKey(node3, "stray"), "gone")),
			Commands: []kit.Cmd{cli(node3, slaveOf(node1)), waitForSync(), cli(node3, "get stray")},
			Look:     []kit.Cmd{cli(node3, "set stray 2")},
			Messages: []kit.Messages{kit.See(message.PSync, message.Snapshot).Of(node3)},
			Checks:   []kit.Check{expect.Follows(node3, node1), expectReplacedData(node3)},
		},
	}
}

func laggingReplicaSteps() []kit.Step {
	link := plannedCut{[]string{node1}, []string{node3}, view.ReplicationLink}
	needs := []kit.Need{
		link.needNoOtherFault, expect.Running(threeNodes()...), leadsPSync, copiesNode1(node2),
		link.untilMade(copiesNode1(node3)),
	}
	return []kit.Step{
		{
			Name:       "partial",
			Needs:      needs,
			ResumeNeed: expect.NoFaults,
			Commands: []kit.Cmd{
				link.command(), cli(node1, "client kill type replica"), cli(node1, "set hello again"), kit.AtLab("heal"),
			},
			Messages: []kit.Messages{kit.See(message.PSync).First(4), kit.See(message.Write).To(node3)},
			Checks: []kit.Check{
				link.expectMadeAndHealed(),
				expect.Both(expectReconnect(node3), expectReconnect(node2)).
					Named("node-2 and node-3 have got a partial resync from node-1",
						"node-2 和 node-3 都从 node-1 完成了部分复制"),
				expect.Provided(expect.Get(node3, "hello", "again"), expect.InSync(node3, node1), expectNoRunIDInPSync(node3)),
			},
		},
		{
			Name:  "lag",
			Needs: slices.Concat(needs, []kit.Need{needComparableOffsets}),
			Commands: []kit.Cmd{
				link.command(), cli(node1, "set hello newest"), cli(node3, "get hello"),
			},
			Look: []kit.Cmd{infoLines(node1, "replication", "offset")},
			Checks: []kit.Check{
				link.expectMade(),
				expect.Provided(expectOffsetBehind(node3, node1),
					expectNothingMoreAcknowledged(node3), expectServesGet(node3)).
					Named("node-3 has a lower offset than node-1, and still serves reads",
						"node-3 的偏移量落后于 node-1，但仍可读取"),
			},
		},
		{
			Name:  "min-replicas",
			Needs: slices.Concat(needs, []kit.Need{link.needMade}),
			Commands: []kit.Cmd{
				cli(node1, "config set min-slaves-to-write 2 min-slaves-max-lag 2"),
				kit.AtLab("wait 4s"),
				cli(node1, "set hello safe"),
			},
			Look: []kit.Cmd{infoLines(node1, "replication", "slave")},
			Checks: []kit.Check{
				expect.Both(expect.Config(node1, "min-slaves-to-write", "2"), expect.Config(node1, "min-slaves-max-lag", "2")).
					Named("node-1 needs two replicas with a lag of at most 2 s", "node-1 要求有两个延迟不超过 2 秒的从节点"),
				expect.Provided(expect.Refused(node1, "NOREPLICAS"),
					writeWithEnoughReplicas().beforeTurn(), expectLagOver(node3, 2), expectServesGet(node1)).
					Named("node-1 has refused a write with NOREPLICAS, because node-3 lags",
						"node-3 延迟过大，node-1 用 NOREPLICAS 拒绝了写入"),
			},
		},
	}
}

// needComparableOffsets needs node-3 to have the history of node-1, which may have restarted behind the cut.
func needComparableOffsets(ctx context.Context, r *kit.Run) error {
	if len(r.Lab.Faults()) == 0 {
		return nil
	}
	unmet := kit.Unmetf("node-3 and node-1 have different replication IDs now, so they must sync first",
		"node-3 和 node-1 的复制 ID 已经不同，需要先同步").RepairedBy(kit.AtLab("heal"))
	return expect.Needed(sharesHistory(node3, node1), unmet)(ctx, r)
}

// expectOffsetBehind expects a replica to lack a part of the stream that another node has.
func expectOffsetBehind(replica, other string) kit.Check {
	return expect.That(replica+" has a lower offset than "+other, replica+" 的偏移量落后于 "+other,
		func(ctx context.Context, r *kit.Run) (string, error) {
			ahead, err := uncitedOffset(ctx, r, other)
			if err != nil {
				return "", err
			}
			behind, err := uncitedOffset(ctx, r, replica)
			if err != nil {
				return "", err
			}
			r.Cite(ctx, fmt.Sprint("master_repl_offset:", behind), r.Say("%s's offset: %d", "%s 的偏移量：%d", other, ahead))
			seen := r.Say("%s is at %d, %s at %d", "%s 为 %d，%s 为 %d", other, ahead, replica, behind)
			return seen, expect.ErrorIf(r, behind >= ahead, "it has missed nothing", "它没有漏掉任何写入")
		})
}

// uncitedOffset leaves the citation to its caller, so that one line of proof can show two offsets.
func uncitedOffset(ctx context.Context, r *kit.Run, node string) (int64, error) {
	info, err := expect.Section(ctx, r, node, "replication")
	if err != nil {
		return 0, err
	}
	return strconv.ParseInt(info["master_repl_offset"], 10, 64)
}
