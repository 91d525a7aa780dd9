package documents

import (
	"context"
	"math"
	"slices"
	"strings"

	"redislab/exercises/internal/program"
	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/message"
	"redislab/node/redis/confline"
)

// replicaMessagesLesson: the learner reads what a master and its replicas say, and then fails over by hand.
func replicaMessagesLesson() kit.Exercise {
	return kit.Exercise{
		ID: ReplicaMessagesID, Chapter: ChapterID,
		Needs: []backend.Capability{backend.CanOneWay},
		Topology: func() lab.Topology {
			return replkit.With(lab.OneToMany(2).With(lab.Set("repl-diskless-sync", "no")), replkit.NoReplPings())
		},
		Begin: expect.Sequence(
			program.Unstarted("replicaof", node1, node2, node3), // so that node-1 has never had a replica
			func(ctx context.Context, r *kit.Run) error { return r.Lab.MustNode(node1).Restart(ctx) },
			kit.Lines(kit.At(node1, "set name king")),
		),
		Steps: slices.Concat(syncMessageSteps(), linkMessageSteps(), []kit.Step{failoverByHandStep()}),
	}
}

func syncMessageSteps() []kit.Step {
	return []kit.Step{
		{
			Name:  "full",
			Needs: append(restartNeeds(), needData(node1)),
			Commands: []kit.Cmd{
				program.Append("node-2/redis.conf", slaveOf(node1)),
				program.Server(node2),
			},
			Look:     []kit.Cmd{kit.At(node2, "get name")},
			Messages: []kit.Messages{kit.See(message.PSync, message.Snapshot).Of(node2)},
			Checks: []kit.Check{
				expect.Provided(expect.Follows(node2, node1), expectFirstSync(node2)).
					Named("node-2 replicates node-1, after asking for a snapshot", "node-2 请求快照之后，开始复制 node-1"),
				expectCopy(node2, node1),
			},
		},
		{
			Name:     "stream",
			Needs:    psyncNeeds(node2),
			Commands: []kit.Cmd{kit.At(node1, "set city paris")},
			Look:     []kit.Cmd{kit.At(node2, "get city"), infoLines(node1, "replication", "backlog")},
			Messages: []kit.Messages{kit.See(message.Write).To(node2)},
			Checks: []kit.Check{
				expectOffsetGrowsByBytes(node2),
				expect.Provided(expectCaughtUp(node2), expectBacklogUpToOffset(1, math.MaxInt64)).
					Named("the write is on node-2, and in the backlog of node-1", "写入已到达 node-2，也进入了 node-1 的积压缓冲区"),
			},
		},
		{
			Name:       "partial",
			ResumeNeed: replicaHasNotStopped,
			Needs:      restartNeeds(),
			Commands:   []kit.Cmd{kit.AtLab("stop " + node2), kit.At(node1, "set city rome"), program.Server(node2)},
			Look:       []kit.Cmd{kit.At(node2, "get city")},
			Messages:   []kit.Messages{kit.See(message.PSync, message.Write).Of(node2)},
			Checks: []kit.Check{
				hasNewRunID(node2),
				expect.Provided(expectResync(node2, node1, expect.PartialResync),
					askWithForeignID().beforeTurn(), expectNoRunIDInPSync(node2)).
					Named("node-2 has got a partial resync, by the replication ID of node-1",
						"node-2 凭 node-1 的复制 ID 完成了部分复制"),
				expect.Provided(expectNewWriteOn(node2), expectCopy(node2, node1)),
			},
		},
	}
}

func linkMessageSteps() []kit.Step {
	return []kit.Step{
		{
			Name:     "handshake",
			Needs:    psyncNeeds(node2),
			Commands: []kit.Cmd{program.Server(node3), kit.At(node3, slaveOf(node1))},
			Messages: []kit.Messages{
				kit.See(message.Handshake).Of(node3).First(2),
				kit.See(message.Handshake, message.PSync).From(node3),
			},
			Checks: []kit.Check{
				expect.Provided(expect.Follows(node3, node1), expectHandshakeOrder(node3)).
					Named("node-3 replicates node-1, after PING, REPLCONF and PSYNC",
						"node-3 依次发送 PING、REPLCONF 和 PSYNC 后复制 node-1"),
			},
		},
		{
			Name: "heartbeat",
			Needs: []kit.Need{
				cutBetween(node1, node2).needNoOtherFault, expect.Running(node1, node2), leadsPSync,
				cutBetween(node1, node2).untilMade(copiesNode1(node2)),
			},
			Allowed: kit.Allow("once"),
			Answer:  expect.Answer("again", expect.If(expectCopy(node2, node1), "once")),
			Commands: []kit.Cmd{
				kit.AtLab("cut-one-way " + node1 + " " + node2),
				kit.At(node1, "incr visits"),
				kit.AtLab("wait 2s"),
				kit.At(node2, "get visits"),
				kit.AtLab("heal"),
			},
			Look: []kit.Cmd{infoLines(node1, "replication", "lag")},
			Messages: []kit.Messages{
				kit.See(message.Ack).From(node2).WithRepeats().First(2),
				kit.See(message.Write, message.Ack).Of(node2),
			},
			Checks: []kit.Check{
				cutBetween(node1, node2).expectMadeAndHealed(),
				expect.Provided(expectNewWriteOn(node2), expectNoResync(node2), expectOffsetCountsBytes(node2),
					expectAcknowledged(node2), expectAckEachSecond(node2)).
					Named("node-1 has sent a new write once, and node-2 reports it each second",
						"node-1 只发送了一次新的写入，node-2 每秒都报告偏移量"),
			},
		},
	}
}

func failoverByHandStep() kit.Step {
	return kit.Step{
		Name:  "by-hand",
		Needs: []kit.Need{expect.NoFaults, expect.Running(node2, node3), siblingsUntilPromotion},
		Commands: []kit.Cmd{
			kit.AtLab("kill " + node1),
			kit.At(node2, "slaveof no one"),
			kit.At(node2, "config rewrite"),
			kit.At(node3, slaveOf(node2)),
			kit.At(node3, "config rewrite"),
		},
		Look: []kit.Cmd{kit.AtLab("cat node-3/redis.conf | grep replicaof")},
		Checks: []kit.Check{
			expectBoth(expectMaster(node2), expect.Down(node1)),
			expect.Follows(node3, node2),
			expectRolesSaved(node2, node3),
		},
	}
}

// slaveOf returns the command, or the directive, in the fourth document's spelling.
func slaveOf(master string) string { return "slaveof {host:" + master + "} {port:" + master + "}" }

// expectRolesSaved expects a master and its replica to keep their roles when they restart.
func expectRolesSaved(master, replica string) kit.Check {
	name := kit.Textf("the files of %s and %s have the new roles", "%s 和 %s 的配置文件都记下了新角色", master, replica)
	return expect.That(name.En, name.Zh,
		func(ctx context.Context, r *kit.Run) (string, error) {
			stale, err := savedMasterLine(r, master)
			if err != nil {
				return "", err
			}
			if stale != "" {
				return stale, r.Errorf("the file of %s still names a master", "%s 的配置文件里还写着主节点", master)
			}
			line, err := savedMasterLine(r, replica)
			if err != nil {
				return "", err
			}
			if _, err := expectSavedMaster(replica, master).Probe(ctx, r); err != nil {
				return line, err
			}
			return r.Say("%s: %s; %s: none", "%s：%s；%s：无", replica, line, master), nil
		})
}

// savedMasterLine returns the line of a node's file that makes it a replica, or "".
func savedMasterLine(r *kit.Run, node string) (last string, err error) {
	file, err := r.ReadFile(r.Lab.MustNode(node).ConfigFile())
	for text := range strings.Lines(string(file)) {
		line := confline.Parse(text)
		if line.HasPrefix("replicaof") || line.HasPrefix("slaveof") {
			last = strings.TrimSpace(text)
		}
	}
	return last, err
}
