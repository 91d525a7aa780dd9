package replication

import (
	"context"
	"fmt"
	"regexp"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/node/version"
)

const (
	runIDBefore kit.Key[string] = "run-id"
	replBefore  kit.Key[string] = "repl-id"
)

// restarts: how a restart affects a node's IDs and its next resynchronisation.
func restarts() kit.Exercise {
	return kit.Exercise{
		ID: "replication/restarts", Chapter: chapter, Items: []int{184, 185},
		Since:    version.Redis70,
		After:    []string{"replication/resume"},
		Topology: func() lab.Topology { return with(lab.OneToOne(), noPings(), debug()) },
		Steps: []kit.Step{
			{
				Name:   "run-id",
				Answer: fullOrPartial(node1),
				Do: expect.Sequence(fill(node1, "page", 100, "text"), expect.CaughtUp(node1, node2),
					noteIDs(node2), expect.NoteSyncs(node1)),
				Commands: []kit.Cmd{
					kit.AtLab("stop " + node2),
					kit.At(node1, "SET while away"),
					kit.AtLab("restart " + node2),
				},
				Checks: []kit.Check{
					fortyHex(node2).For(184),
					runID(node2, true).For(184),
					expect.Resynced(node1, 0, 1).For(185),
					expect.Get(node2, "while", "away"),
				},
			},
			{
				Name: "killed",
				Do:   expect.Sequence(noteIDs(node2), expect.NoteSyncs(node1)),
				Commands: []kit.Cmd{
					kit.AtLab("kill " + node2),
					kit.AtLab("restart " + node2),
				},
				Answer: fullOrPartial(node1),
				Checks: []kit.Check{
					runID(node2, true).For(184),
					expect.Follows(node2, node1),
					resyncedEither().For(185),
				},
			},
			{
				Name: "master",
				Answer: expect.Shown( // a restart has reset the counters
					expect.If(expect.Info(node1, "stats", "sync_full", "1"), "full"),
					expect.If(expect.Info(node1, "stats", "sync_partial_ok", "1"), "partial"),
					expect.If(expect.Info(node1, "stats", "sync_full", "0"), "none").And(expect.Info(node1, "stats", "sync_partial_ok", "0"), expect.Follows(node2, node1))),
				Do:       expect.Sequence(expect.CaughtUp(node1, node2), noteIDs(node1)),
				Commands: []kit.Cmd{kit.AtLab("restart " + node1)},
				Checks: []kit.Check{
					runID(node1, true).For(184),
					expect.Follows(node2, node1),
					expect.Info(node1, "stats", "sync_partial_ok", "1").For(185),
					expect.Info(node1, "stats", "sync_full", "0").For(185),
					oldIDKept("the master has a new id and keeps the old one as its second",
						"主节点有了新 ID，旧 ID 作为第二个 ID 保留", node1).For(185),
					expect.SameData(node1, node2),
				},
			},
		},
	}
}

// noteIDs returns an action that stores a node's run_id and replication ID.
func noteIDs(node string) expect.Action {
	return func(ctx context.Context, r *kit.Run) error {
		run, err := expect.Field(ctx, r, node, "server", "run_id")
		if err != nil {
			return err
		}
		repl, _, err := position(ctx, r, node)
		runIDBefore.Set(r, run)
		replBefore.Set(r, repl)
		return err
	}
}

var hex40 = regexp.MustCompile(`^[0-9a-f]{40}$`)

func fortyHex(node string) kit.Check {
	return expect.That("run_id is 40 hexadecimal digits", "run_id 是 40 位十六进制数",
		func(ctx context.Context, r *kit.Run) (string, error) {
			id, err := expect.Field(ctx, r, node, "server", "run_id")
			if err == nil && !hex40.MatchString(id) {
				err = r.Errorf("this is not 40 hexadecimal digits", "这不是 40 位十六进制数")
			}
			return id, err
		})
}

// runID expects a node's run_id to have changed since noteIDs, or to be the same.
func runID(node string, changed bool) kit.Check {
	en, zh := node+" has kept its run_id", node+" 的 run_id 没有变"
	if changed {
		en, zh = node+" has a new run_id", node+" 的 run_id 变了"
	}
	return expect.That(en, zh, func(ctx context.Context, r *kit.Run) (string, error) {
		id, err := expect.Field(ctx, r, node, "server", "run_id")
		before := runIDBefore.Or(r, "")
		switch {
		case err != nil:
		case changed && id == before:
			err = r.Errorf("the run_id is still the same", "run_id 还没有变")
		case !changed && id != before:
			err = r.Errorf("the run_id has changed", "run_id 变了")
		}
		return r.Say("%.8s… before, %.8s… now", "之前 %.8s…，现在 %.8s…", before, id), err
	}).In(expect.SyncWithin)
}

// resyncedEither expects exactly one resynchronisation, full or partial. The step's question asks which.
func resyncedEither() kit.Check {
	return expect.That("it has resynced once", "它同步了一次",
		func(ctx context.Context, r *kit.Run) (string, error) {
			s, err := expect.SyncsSince(ctx, r, node1)
			if err == nil && s.Full+s.Partial != 1 {
				err = r.Errorf("it should be one resync in all", "总共应为一次")
			}
			return r.Say("%d full, %d partial", "全量 %d 次，增量 %d 次", s.Full, s.Partial), err
		}).In(expect.SyncWithin)
}

// oldIDKept expects a node to have a new replication ID, and the one that noteIDs stored as its second. If lastShared is known, the second
// ID must be valid up to there.
func oldIDKept(en, zh, node string) kit.Check {
	return expect.That(en, zh, func(ctx context.Context, r *kit.Run) (string, error) {
		n, err := r.Node(node)
		if err != nil {
			return "", err
		}
		info, err := n.Info(ctx, "replication")
		id, second, end := info["master_replid"], info["master_replid2"], info["second_repl_offset"]
		old, want := replBefore.Or(r, ""), end
		if shared, e := lastShared.Get(r); e == nil {
			want = fmt.Sprint(shared + 1)
		}
		if err == nil && (second != old || id == old || end != want) {
			err = r.Errorf("the second id should be %.8s…, up to offset %s", "第二个 ID 应为 %.8s…，到偏移量 %s 为止", old, want)
		}
		return fmt.Sprintf("master_replid %.8s…, master_replid2 %.8s…, second_repl_offset %s", id, second, end), err
	})
}
