package replication

import (
	"context"
	"fmt"

	"redislab/exercises/internal/program"
	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/node/redis/version"
)

// restartsLesson: how a restart affects a node's IDs and its next resynchronisation.
func restartsLesson() kit.Exercise {
	return kit.Exercise{
		ID: "replication/restarts", Chapter: chapterID, Items: []int{184, 185},
		Since:    version.Redis70,
		After:    []string{"replication/resume"},
		Topology: func() lab.Topology { return replkit.With(lab.OneToOne(), replkit.NoReplPings(), replkit.EnableDebug()) },
		Steps: []kit.Step{
			{
				Name:   "run-id",
				Answer: replkit.AnswerByResync(node2, node1),
				Do: expect.Sequence(replkit.FillKeys(node1, "page", 100, "text"), expect.CaughtUp(node1, node2),
					replkit.StoreRunAndReplID(node2), expect.StoreSyncs(node1)),
				Commands: []kit.Cmd{
					kit.AtLab("stop " + node2),
					kit.At(node1, "SET while away"),
					program.Server(node2),
				},
				Checks: []kit.Check{
					replkit.ValidRunID(node2).For(184),
					replkit.RunIDChanged(node2, true).For(184),
					expect.ReplicaResynced(node2, node1, expect.PartialResync).For(185),
					expect.Get(node2, "while", "away"),
				},
			},
			{
				Name: "killed",
				Do:   expect.Sequence(replkit.StoreRunAndReplID(node2), expect.StoreSyncs(node1)),
				Commands: []kit.Cmd{
					kit.AtLab("kill " + node2),
					program.Server(node2),
				},
				Answer: replkit.AnswerByResync(node2, node1),
				Checks: []kit.Check{
					replkit.RunIDChanged(node2, true).For(184),
					expect.Follows(node2, node1),
					expectResyncedOnce().For(185),
				},
			},
			{
				Name: "master",
				Answer: expect.Shown( // a restart has reset the counters
					expect.If(expect.Info(node1, "stats", "sync_full", "1"), "full"),
					expect.If(expect.Info(node1, "stats", "sync_partial_ok", "1"), "partial"),
					expect.If(expect.Info(node1, "stats", "sync_full", "0"), "none").And(expect.Info(node1, "stats", "sync_partial_ok", "0"), expect.Follows(node2, node1))),
				Do:       expect.Sequence(expect.CaughtUp(node1, node2), replkit.StoreRunAndReplID(node1)),
				Commands: []kit.Cmd{kit.AtLab("restart " + node1)},
				Checks: []kit.Check{
					replkit.RunIDChanged(node1, true).For(184),
					expect.Follows(node2, node1),
					expect.Info(node1, "stats", "sync_partial_ok", "1").For(185),
					expect.Info(node1, "stats", "sync_full", "0").For(185),
					expectOldIDKept("the master has a new id and keeps the old one as its second",
						"主节点有了新 ID，旧 ID 作为第二个 ID 保留", node1).For(185),
					expect.SameData(node1, node2),
				},
			},
		},
	}
}

// expectResyncedOnce expects exactly one resynchronisation, full or partial. The step's question asks which.
func expectResyncedOnce() kit.Check {
	return expect.That("node-1 has served exactly one resync", "node-1 恰好新增了一次同步",
		func(ctx context.Context, r *kit.Run) (string, error) {
			s, err := expect.SyncsSince(ctx, r, node1)
			if err == nil && s.Full+s.Partial != 1 {
				err = r.Errorf("it should be one resync in all", "总共应为一次")
			}
			return r.Say("%d full, %d partial", "全量复制 %d 次，部分复制 %d 次", s.Full, s.Partial), err
		}).In(expect.SyncWithin)
}

// expectOldIDKept expects a node to have a new replication ID, and the one that StoreIDs stored as its second. If lastSharedOffsetVal is known, the second
// ID must be valid up to there.
func expectOldIDKept(en, zh, node string) kit.Check {
	return expect.That(en, zh, func(ctx context.Context, r *kit.Run) (string, error) {
		n, err := r.Node(node)
		if err != nil {
			return "", err
		}
		info, err := n.Info(ctx, "replication")
		id, second, end := info["master_replid"], info["master_replid2"], info["second_repl_offset"]
		old, want := replkit.StoredReplIDVal.Or(r, ""), end
		earlier := r.Say("the old id was %.8s…", "原来的 ID 是 %.8s…", old)
		if shared, e := lastSharedOffsetVal.Get(r); e == nil {
			want = fmt.Sprint(shared + 1)
			earlier = r.Say("%s, up to %d", "%s，到 %d 为止", earlier, shared)
		}
		r.Cite(ctx, fmt.Sprintf("master_replid:%s, master_replid2:%s, second_repl_offset:%s", id, second, end), earlier)
		if err == nil && (second != old || id == old || end != want) {
			err = r.Errorf("the second id should be %.8s…, up to offset %s", "第二个 ID 应为 %.8s…，到偏移量 %s 为止", old, want)
		}
		return fmt.Sprintf("master_replid %.8s…, master_replid2 %.8s…, second_repl_offset %s", id, second, end), err
	})
}
