package documents

import (
	"context"
	"fmt"
	"slices"

	"redislab/exercises/internal/program"
	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/message"
)

// psyncLesson: the learner causes full and partial resyncs. Restored nodes have new counters and an empty backlog, so
// each step causes what it counts.
func psyncLesson() kit.Exercise {
	return kit.Exercise{
		ID: PSyncID, Chapter: ChapterID,
		Topology: func() lab.Topology { return replkit.With(lab.OneToMany(2), replkit.NoReplPings()) },
		Begin:    expect.Sequence(defaultBacklog().runNow, program.Unstarted("replicaof", node1, node2, node3)),
		Steps:    slices.Concat(psyncRequestSteps(), psyncArgumentSteps(), fullResyncSteps(), partialResyncSteps()),
	}
}

func psyncRequestSteps() []kit.Step {
	id := historyRole("replid", "REPLID", func(id string, _ int64) string { return id })
	next := historyRole("next-offset", "OFFSET", func(_ string, offset int64) string { return fmt.Sprint(offset + 1) })
	return []kit.Step{
		{
			Name:  "start",
			Needs: []kit.Need{expect.NoFaults, ifRunning(node1, leadsPSync), ifRunning(node2, copiesNode1(node2))},
			Commands: []kit.Cmd{
				program.Append("node-2/redis.conf", "replicaof {host:node-1} {port:node-1}"),
				program.Server(node1),
				program.Server(node2),
			},
			Look:   []kit.Cmd{cli(node1, "info replication")},
			Checks: []kit.Check{expectListedReplica(node2)},
		},
		{
			Name:    "write",
			Needs:   psyncNeeds(node2),
			Allowed: kit.Allow("master"),
			Answer:  expect.AnswerWhen("master", "replica", masterRunsReads),
			Commands: []kit.Cmd{
				cli(node1, "set name king"),
				cli(node2, "set name queen"),
				cli(node2, "get name"),
				cli(node1, "get name"),
				infoLines(node1, "commandstats", "cmdstat_get"),
			},
			Messages: []kit.Messages{kit.See(message.Write).To(node2)},
			Checks: []kit.Check{
				expect.Provided(offsetGrows(), expectNoReadsPassedOn(node2)).
					Named("node-1 has passed on a new write, and no read", "node-1 转发了新的写入，没有转发读取"),
				expect.Provided(expectCaughtUp(node2), refusalBy(node2).beforeTurn()).
					Named("node-2 has caught up with node-1, and takes no writes", "node-2 已追上 node-1，且不接受写入"),
			},
		},
		{
			Name:     "ask-all",
			Needs:    psyncNeeds(node2),
			Commands: []kit.Cmd{kit.At(node1, "PSYNC ? -1")},
			Checks: []kit.Check{
				expect.Provided(expect.PSyncGot(node1, expect.FullResync), askForEverything().beforeTurn()).
					Named("node-1 has answered your PSYNC with FULLRESYNC and a snapshot",
						"node-1 用 FULLRESYNC 和快照回复了你的 PSYNC"),
			},
		},
		{
			Name:     "ask-rest",
			Roles:    []kit.Role{id, next},
			Needs:    psyncNeeds(node2),
			Commands: []kit.Cmd{kit.At(node1, "PSYNC "+id.String()+" "+next.String())},
			Look:     []kit.Cmd{infoLines(node1, "replication", "master_repl")},
			Checks:   []kit.Check{expect.Provided(expect.PSyncGot(node1, expect.PartialResync), askForTheRest().beforeTurn())},
		},
	}
}

const shrinkBacklog = "config set repl-backlog-size 16kb"

const backlogWasShrunk kit.Key[bool] = "backlog-shrunk"

// shrinkBacklogAgain is needed because a restart may have undone the learner's setting.
func shrinkBacklogAgain(ctx context.Context, r *kit.Run) error {
	err := kit.Lines(kit.At(node1, shrinkBacklog))(ctx, r)
	backlogWasShrunk.Set(r, err == nil)
	return err
}

// backlogStaysSmall is unmet if node-1 has restarted after shrinkBacklogAgain.
func backlogStaysSmall(ctx context.Context, r *kit.Run) error {
	if !backlogWasShrunk.Or(r, false) {
		return nil
	}
	unmet := kit.Unmetf("the backlog of node-1 is no longer 16 kB, so it might hold all that node-2 misses",
		"node-1 的积压缓冲区不再是 16 kB，可能装得下 node-2 错过的全部数据").RepairedBy(cli(node1, shrinkBacklog))
	return expect.Needed(expect.Config(node1, "repl-backlog-size", "16384"), unmet)(ctx, r)
}

func writePastBacklog() kit.Cmd { return kit.AtLab("write " + node1 + " 200000") }

// maxShrunkBacklog allows for real Redis, which frees its backlog in blocks of some 20 KB.
const maxShrunkBacklog = 4 * replkit.MinBacklogBytes

// defaultBacklog must run before the learner can change the setting.
func defaultBacklog() rehearsal {
	return rehearsal{"default-backlog", holdsNow(replkit.BacklogHasDefaultSize())}
}

func psyncArgumentSteps() []kit.Step {
	dropsBytes := expect.Rises(node1, "replication", "repl_backlog_first_byte_offset", 1)
	return []kit.Step{
		{
			Name:  "offset",
			Needs: psyncNeeds(node2),
			Commands: []kit.Cmd{
				infoLines(node1, "replication", "master_repl_offset"),
				cli(node1, "set city paris"),
				infoLines(node1, "replication", "master_repl_offset"),
			},
			Messages: []kit.Messages{kit.See(message.Write).To(node2), kit.See(message.Ack).From(node2)},
			Look:     []kit.Cmd{infoLines(node2, "replication", "slave_repl_offset")},
			Checks: []kit.Check{
				expectOffsetGrowsByBytes(node2),
				expect.Provided(expectAcknowledged(node2), expect.InSync(node2, node1)).
					Named("node-2 has caught up, and has reported its offset to node-1",
						"node-2 已追上，并向 node-1 报告了偏移量"),
			},
		},
		{
			Name:     "backlog",
			Needs:    psyncNeeds(node2),
			Commands: []kit.Cmd{cli(node1, shrinkBacklog), writePastBacklog(), infoLines(node1, "replication", "backlog")},
			Checks: []kit.Check{
				expect.Provided(expect.Config(node1, "repl-backlog-size", "16384"), expect.Condition(defaultBacklog().judge)).
					Named("the backlog of node-1 has shrunk from its default to 16 KB", "node-1 的积压缓冲区从默认值缩小到了 16 KB"),
				expect.Provided(dropsBytes, expectBacklogUpToOffset(replkit.MinBacklogBytes, maxShrunkBacklog)).
					Named("the backlog of node-1 has dropped its oldest bytes", "node-1 的积压缓冲区丢弃了最旧的字节"),
			},
		},
		{
			Name:  "run-id",
			Needs: restartNeeds(),
			Commands: []kit.Cmd{
				infoLines(node2, "server", "run_id"), kit.AtLab("stop " + node2), program.Server(node2),
				infoLines(node2, "server", "run_id"), infoLines(node1, "server", "run_id"),
			},
			Look:     []kit.Cmd{infoLines(node1, "replication", "master_replid")},
			Messages: []kit.Messages{kit.See(message.PSync).Of(node2)},
			Checks: []kit.Check{
				hasNewRunID(node2), expect.Follows(node2, node1),
				expect.Provided(sharesHistory(node2, node1), expectNoRunIDInPSync(node2)).
					Named("node-2 has the replication ID of node-1, which isn't a run ID",
						"node-2 的复制 ID 与 node-1 相同，它不是 run id"),
			},
		},
	}
}

func fullResyncSteps() []kit.Step {
	standsAlone := expect.Needed(expect.Role(node3, "master"),
		kit.Unmetf("node-3 is a replica already, so it takes no writes", "node-3 已经是从节点，不接受写入").
			RepairedBy(cli(node3, "replicaof no one")))
	return []kit.Step{
		{
			Name:     "third",
			Needs:    append(psyncNeeds(), ifRunning(node3, standsAlone)),
			Commands: []kit.Cmd{program.Server(node3), cli(node3, "set stray 1")},
			Checks:   []kit.Check{expect.Reply(node3, "1", "EXISTS", "stray")},
		},
		{
			Name:     "full",
			Needs:    append(psyncNeeds(), expect.Running(node3), masterLacksStray()),
			Allowed:  kit.Allow("gone"),
			Answer:   expect.Answer("kept", expect.If(expect.NoKey(node3, "stray"), "gone")),
			Commands: []kit.Cmd{attach(node3, node1), waitForSync(), cli(node3, "get stray")},
			Look:     []kit.Cmd{cli(node3, "get name")},
			Messages: []kit.Messages{kit.See(message.PSync, message.Snapshot).Of(node3)},
			Checks: []kit.Check{
				expect.Follows(node3, node1),
				expect.Provided(sharesHistory(node3, node1), askWithForeignID().beforeTurn()).
					Named("a full resync has given node-3 the replication ID of node-1",
						"node-3 经全量复制得到了 node-1 的复制 ID"),
				expectReplacedData(node3),
			},
		},
	}
}

func partialResyncSteps() []kit.Step {
	stop, start := kit.AtLab("stop "+node2), program.Server(node2)
	counters := []kit.Cmd{infoLines(node1, "stats", "sync_")}
	beforeTheStep := []expect.Case{ // for a learner who has promoted node-2 early
		expect.If(expect.Info(node2, "stats", "sync_full", "0"), "partial"), expect.If(expect.Follows(node3, node2), "full"),
	}
	hasContinued := expect.ReplicaResynced(node3, node2, expect.PartialResync)
	sameHistory := expect.Both(expect.Follows(node3, node2), sharesHistory(node3, node2))
	sameHistory.Begin = expect.StoreSyncs(node2)
	showsSecondID := allOf(expectMaster(node2), expect.Condition(func(ctx context.Context, r *kit.Run) error {
		_, err := expect.Field(ctx, r, node2, "replication", "master_replid2")
		return err
	})).In(expect.SyncWithin)
	isAfterPromotion := afterEndOf(node1, expect.Role(node2, "master"), hasContinued)
	return []kit.Step{
		{
			Name:     "reconnect",
			Needs:    psyncNeeds(node2, node3),
			Commands: []kit.Cmd{cli(node1, "client kill type replica")},
			Messages: []kit.Messages{kit.See(message.PSync)},
			Look:     counters,
			Checks: []kit.Check{
				expect.Provided(expectReconnect(node2), expectCaughtUp(node2)),
				expect.Provided(expectReconnect(node3), expectCaughtUp(node3)),
			},
		},
		{
			Name:       "short-break",
			ResumeNeed: replicaHasNotStopped,
			Needs:      restartNeeds(),
			Allowed:    kit.Allow("partial"),
			Answer:     replkit.AnswerByResync(node2, node1),
			Commands:   []kit.Cmd{stop, cli(node1, "set city rome"), start},
			Messages:   []kit.Messages{kit.See(message.PSync, message.Write).Of(node2)},
			Look:       counters,
			Checks: []kit.Check{
				expect.Both(expectResync(node2, node1, expect.PartialResync), hasNewRunID(node2)).
					Named("node-2 has restarted, and got a partial resync from node-1",
						"node-2 已重启，并从 node-1 完成了部分复制"),
				expect.Provided(expectNewWriteOn(node2), expectCopy(node2, node1)),
			},
		},
		{
			Name:     "long-break",
			Needs:    append(restartNeeds(), backlogStaysSmall),
			Do:       shrinkBacklogAgain,
			Commands: []kit.Cmd{stop, writePastBacklog(), start},
			Messages: []kit.Messages{kit.See(message.PSync, message.Snapshot).Of(node2)},
			Look:     counters,
			Checks: []kit.Check{
				hasNewRunID(node2), expectResync(node2, node1, expect.FullResync), expectCaughtUp(node2),
			},
		},
		{
			Name:       "promote",
			ResumeNeed: promotionHasNotBegun,
			Needs:      []kit.Need{expect.NoFaults, expect.Running(node2, node3), siblingsUntilPromotion},
			Allowed:    kit.Allow("partial"),
			Answer:     replkit.AnswerByResync(node3, node2, beforeTheStep...),
			Commands:   []kit.Cmd{kit.AtLab("kill " + node1), cli(node2, "replicaof no one"), attach(node3, node2)},
			Messages:   []kit.Messages{kit.See(message.PSync).Of(node3, node2)},
			Look: []kit.Cmd{
				infoLines(node2, "replication", "master_replid"),
				infoLines(node2, "stats", "partial_ok"), // askAheadOfPromotion adds to the other counters
			},
			Checks: []kit.Check{
				expect.Down(node1),
				expect.Provided(showsSecondID, expectSecondID(node2)).
					Named("node-2 is a master, with a new ID beside the old one", "node-2 是主节点，换用新 ID 并保留了旧 ID"),
				expect.Provided(sameHistory, askAheadOfPromotion(node2).once(isAfterPromotion)).
					Named("node-3 replicates node-2, with its replication ID", "node-3 复制 node-2，且复制 ID 与它相同"),
			},
		},
	}
}

func infoLines(node, section, part string) kit.Cmd { return cli(node, "info "+section+" | grep "+part) }

// waitForSync gives a new replica time to connect and to load a snapshot, before the learner reads from it.
func waitForSync() kit.Cmd { return kit.AtLab("wait 3s") }

func attach(replica, master string) kit.Cmd {
	return cli(replica, "replicaof {host:"+master+"} {port:"+master+"}")
}

// historyRole returns a role that follows the master's replication ID and offset.
func historyRole(name, standIn string, value func(id string, offset int64) string) kit.Role {
	read := func(ctx context.Context, r *kit.Run) ([]string, error) {
		id, offset, err := replkit.ReplIDAndOffset(ctx, r, node1)
		return []string{value(id, offset)}, err
	}
	return kit.Role{Name: name, Default: standIn, Candidates: read, Follows: true}
}
