package replication

import (
	"context"
	"strings"

	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/node/redis/version"
)

const lateWriteInSnapshotVal kit.Key[bool] = "in-snapshot" // whether the snapshot has what was written while it was sent

// fullSyncStage is one stage of a full resynchronisation, as the fake replica saw it.
type fullSyncStage struct {
	ok       bool
	observed string
}

func stageVal(name string) kit.Key[fullSyncStage] { return kit.Key[fullSyncStage]("phase:" + name) }

// fullSyncLesson: the stages of a full resynchronisation.
func fullSyncLesson() kit.Exercise {
	return kit.Exercise{
		ID: "replication/full-sync", Chapter: chapterID, Items: []int{186, 187},
		Since: version.Redis70,
		After: []string{"replication/psync-replies"},
		Topology: func() lab.Topology {
			return replkit.With(replkit.WithMasters(lab.Single(), node2), replkit.NoReplPings()).WithNode(node1, backend.Directive{Name: "repl-backlog-size", Value: "16kb"})
		},
		Steps: []kit.Step{
			{
				Name:   "stages",
				Answer: answerWhereWasTheLateWrite,
				Do:     expect.Sequence(expect.StoreSyncs(node1), observeFullSyncStages),
				Checks: []kit.Check{
					expectStage("link").For(186), expect.Both(expectStage("request"), expect.Resynced(node1, 1, 0)).For(186),
					expectStage("snapshot").For(186),
					expectStage("late write").For(186), expectStage("stream").For(186),
				},
			},
			{
				Name:   "buffer",
				Answer: expect.Shown(expect.If(replkit.OutputBufferDelivered(), "output-buffer")),
				Do:     replkit.FloodSlowReplica,
				Checks: []kit.Check{replkit.OutputBufferDelivered().For(187)},
			},
			{
				Name:     "real",
				Do:       expect.Sequence(replkit.FillKeys(node1, "page", 2000, strings.Repeat("p", 100)), kit.Lines(kit.At(node2, "SET mine old"))),
				Commands: []kit.Cmd{replkit.ReplicaOf(node2, node1), kit.At(node1, "SET late arrived")},
				Checks: []kit.Check{
					expect.Follows(node2, node1).For(186),
					expect.Logged(node2, "Flushing old data").For(186),
					expect.Logged(node2, "Loading DB in memory").For(186),
					expect.Get(node2, "page:1999", strings.Repeat("p", 100)).For(186).Named(
						"node-2 has loaded the snapshot", "node-2 已加载快照"),
					expect.NoKey(node2, "mine").For(186),
					expect.Get(node2, "late", "arrived").For(186),
				},
			},
		},
	}
}

// observeFullSyncStages acts as a replica during a full resynchronisation. The master receives a write while it sends the snapshot.
func observeFullSyncStages(ctx context.Context, r *kit.Run) error {
	if err := r.Fill(ctx, node1, "page", 200, "text"); err != nil {
		return err
	}
	note := func(name string, ok bool, saw string) {
		stageVal(name).Set(r, fullSyncStage{ok, saw})
		r.Measure(name, chineseStageName(name), saw)
	}
	c, rep, err := replkit.DialAsReplica(ctx, r, node1, "?", -1)
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()
	note("link", true, r.Say("PING and REPLCONF answered", "PING 和 REPLCONF 都得到了响应"))
	note("request", rep.Full, rep.Line)
	if _, err := expect.Ask(ctx, r, node1, "SET", "late", "write-during-snapshot"); err != nil {
		return err
	}
	snap, err := c.ReadSnapshot()
	if err != nil {
		return err
	}
	data := string(snap.Data)
	note("snapshot", (strings.HasPrefix(data, "REDIS") || strings.HasPrefix(data, "VALKEY")) && strings.Contains(data, "page:199"),
		r.Say("%d bytes that begin with %.9q", "%d 字节，开头是 %.9q", len(data), data))
	if err := c.AwaitStream(rep.Offset); err != nil {
		return err
	}
	offset, err := replkit.ReadUntilSet(c, "late", rep.Offset)
	if err != nil {
		return err
	}
	early := strings.Contains(data, "write-during-snapshot")
	lateWriteInSnapshotVal.Set(r, early)
	if early {
		note("late write", false, r.Say("in the snapshot too", "快照里也有"))
	} else {
		note("late write", true, r.Say("in the stream, at offset %d, and not in the snapshot", "在命令流中，偏移量 %d，不在快照里", offset))
	}
	if _, err := expect.Ask(ctx, r, node1, "SET", "after", "all"); err != nil {
		return err
	}
	end, err := replkit.ReadUntilSet(c, "after", offset)
	if err != nil {
		return err
	}
	_, now, err := replkit.ReplIDAndOffset(ctx, r, node1)
	note("stream", err == nil && end == now, r.Say("offset %d, the master's is %d", "偏移量 %d，主节点为 %d", end, now))
	return err
}

// answerWhereWasTheLateWrite is a Step.Answer. observeFullSyncStages has found the write in the stream, and perhaps in the snapshot before.
func answerWhereWasTheLateWrite(_ context.Context, r *kit.Run) (string, error) {
	early, err := lateWriteInSnapshotVal.Get(r)
	return expect.Either(early, "snapshot", "stream"), err
}

func chineseStageName(name string) string {
	return map[string]string{
		"link": "连接", "request": "请求", "snapshot": "快照", "late write": "快照期间的写入", "stream": "命令流",
	}[name]
}

func expectStage(name string) kit.Check {
	return expect.That("stage seen: "+name, "观察到阶段："+chineseStageName(name),
		func(_ context.Context, r *kit.Run) (string, error) {
			p, err := stageVal(name).Get(r)
			if err == nil && !p.ok {
				err = r.Errorf("this stage went differently than expected", "这个阶段与预期不同")
			}
			return p.observed, err
		})
}
