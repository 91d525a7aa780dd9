package operations

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/view"
	"redislab/node/redis/version"
)

const (
	fullSyncBytesVal    kit.Key[int64]                = "bytes-full"
	stageTimesVal       kit.Key[[]fullSyncStageTimes] = "stage-times"
	slowLinkDelay                                     = 150 * time.Millisecond
	logTimeLayout                                     = "02 Jan 2006 15:04:05.000"
	bytesSentAtStartVal kit.Key[replkit.BytesSent]    = "start-out"

	// What the master logs when it sends a full copy directly, and when it writes a file first.
	disklessSyncLogLine = "Starting BGSAVE for SYNC with target: replicas sockets"
	diskSyncLogLine     = "Starting BGSAVE for SYNC with target: disk"
)

// fullSyncStageTimes says how long each stage of a full resynchronisation took.
type fullSyncStageTimes struct {
	name     string
	perStage [4]time.Duration // in the order of stageNames
	total    time.Duration
}

// syncCostLesson: bytes and time of a resynchronisation, with and without a file.
func syncCostLesson() kit.Exercise {
	storeCounters := expect.Sequence(
		expect.StoreSyncs(node1), expect.StoreBaseline(bytesSentAtStartVal, replkit.ReadBytesSent))
	return kit.Exercise{
		ID: "operations/sync-cost", Chapter: chapterID, Items: []int{268, 269, 270, 274},
		Since: version.Redis70,
		After: []string{"replication/full-sync"}, Needs: []backend.Capability{backend.CanDelay},
		Topology: func() lab.Topology {
			return replkit.With(standaloneMasters(node1, node2), replkit.NoReplPings(), replkit.NoAutoSave())
		},
		Begin: replkit.FillKeys(node1, "page", 5000, strings.Repeat("p", 100)),
		Steps: []kit.Step{
			{
				Name: "full",
				Answer: expect.Shown(expect.If(expect.Logged(node1, disklessSyncLogLine), "connection").And(expectDumpFile(false)),
					expect.If(expect.Logged(node1, diskSyncLogLine), "file").And(expectDumpFile(true))),
				Do:       storeCounters,
				Commands: []kit.Cmd{replkit.ReplicaOf(node2, node1)},
				Checks: []kit.Check{
					expect.ReplicaResynced(node2, node1, expect.FullResync).For(268),
					expect.Follows(node2, node1),
					expectBytesSent(true).For(268),
					expect.Config(node1, "repl-diskless-sync", "yes").For(274),
					expect.Logged(node1, disklessSyncLogLine).For(274),
					expectDumpFile(false).For(274),
				},
			},
			{
				Name:     "partial",
				Do:       storeCounters,
				Commands: []kit.Cmd{kit.At(node1, "CLIENT KILL TYPE replica"), kit.At(node1, "SET page:1 new")},
				Checks: []kit.Check{
					expect.ReplicaResynced(node2, node1, expect.PartialResync).For(268),
					expect.Get(node2, "page:1", "new").In(expect.SyncWithin).For(268),
					expectBytesSent(false).For(268),
				},
			},
			{
				Name:     "disk",
				Do:       expect.StoreSyncs(node1),
				Commands: []kit.Cmd{kit.At(node1, "CONFIG SET repl-diskless-sync no"), kit.At(node2, "REPLICAOF NO ONE"), replkit.ReplicaOf(node2, node1)},
				Checks: []kit.Check{
					expect.ReplicaResynced(node2, node1, expect.FullResync),
					expect.Follows(node2, node1),
					expect.Logged(node1, diskSyncLogLine).For(274),
					expectDumpFile(true).For(274),
				},
			},
			{
				Name:   "stages",
				Do:     measureFullSyncStages,
				Checks: []kit.Check{expectStagesAddUp().For(269), expect.Reply(node2, "35000", "DBSIZE")},
			},
			{
				Name: "aof",
				Was:  []kit.FormerStep{{Lesson: "operations/aof-after-load", Step: "who"}},
				Answer: expect.Shown(
					expect.If(expectAofRewritten(node2, true), "replica").And(expectAofRewritten(node1, false)),
					expect.If(expectAofRewritten(node1, true), "master").And(expectAofRewritten(node2, false)),
					expect.If(expectAofRewritten(node1, true), "both").And(expectAofRewritten(node2, true))),
				Do: expect.Sequence(
					kit.Lines(kit.At(node1, "CONFIG SET appendonly yes"), kit.At(node2, "CONFIG SET appendonly yes")),
					expect.Await(expect.Info(node1, "persistence", "aof_rewrite_in_progress", "0")),
					expect.Await(expect.Info(node2, "persistence", "aof_rewrite_in_progress", "0"))),
				Commands: []kit.Cmd{kit.At(node2, "REPLICAOF NO ONE"), replkit.ReplicaOf(node2, node1)},
				Look:     []kit.Cmd{kit.At(node1, "INFO persistence"), kit.At(node2, "INFO persistence")},
				Checks: []kit.Check{
					expect.Follows(node2, node1),
					expectAofRewritten(node2, true).For(270),
					expectAofRewritten(node1, false).For(270),
				},
			},
		},
	}
}

// expectBytesSent checks the number of bytes sent. A full copy sends the data set, and a partial one sends very little.
func expectBytesSent(full bool) kit.Check {
	en, zh := "a partial one sent less than a tenth of that", "部分复制发送的不到它的十分之一"
	if full {
		en, zh = "a full copy sent the data set", "全量复制发送了整个数据集"
	}
	return expect.That(en, zh, func(ctx context.Context, r *kit.Run) (string, error) {
		before, _ := expect.Baseline(r, bytesSentAtStartVal) // without one, all bytes count
		now, err := replkit.ReadBytesSent(ctx, r)
		n := now.Since(before)
		switch {
		case err != nil:
		case full && n < 50_000:
			err = r.Errorf("the whole data set is larger", "整个数据集比这更大")
		case full:
			fullSyncBytesVal.Set(r, n)
		case n == 0 || n > fullSyncBytesVal.Or(r, 0)/10:
			err = r.Errorf("a full copy was %d bytes", "全量复制是 %d 字节", fullSyncBytesVal.Or(r, 0))
		}
		if !full && err == nil {
			return r.Say("%d bytes; the full copy sent %d", "%d 字节；全量复制发送了 %d 字节", n, fullSyncBytesVal.Or(r, 0)), nil
		}
		return r.Say("%d bytes", "%d 字节", n), err
	}).In(expect.SyncWithin)
}

// expectDumpFile expects that the master has a snapshot file on disk, or that it has none.
func expectDumpFile(there bool) kit.Check {
	en, zh := "there is no RDB file on the master", "主节点上没有 RDB 文件"
	if there {
		en, zh = "there is an RDB file on the master", "主节点上有 RDB 文件"
	}
	return expect.That(en, zh, func(_ context.Context, r *kit.Run) (string, error) {
		m, err := r.Node(node1)
		if err != nil {
			return "", err
		}
		found, err := filepath.Glob(filepath.Join(m.Dir(), "*.rdb"))
		if err == nil && (len(found) > 0) != there {
			err = r.Errorf("the opposite is expected", "情况应该相反")
		}
		return r.Say("%s in %s", "%[2]s 中有 %[1]s 个 RDB 文件", kit.Count(len(found), "RDB file", "RDB files"), m.Dir()), err
	}).In(expect.SyncWithin)
}

// measureFullSyncStages measures full copies of a small data set, of a large one, and over a slow link.
func measureFullSyncStages(ctx context.Context, r *kit.Run) error {
	var out []fullSyncStageTimes
	for _, round := range []struct {
		name  string
		keys  int
		delay time.Duration
	}{{"5000 keys", 0, 0}, {"30000 keys", 30_000, 0}, {"30000 keys, 150 ms away", 0, slowLinkDelay}} {
		if round.delay > 0 {
			if err := r.Lab.Delay(node1, node2, round.delay, view.ReplicationLink); err != nil {
				return err
			}
		}
		err := expect.Sequence(replkit.FillKeys(node1, "more", round.keys, strings.Repeat("m", 100)),
			replkit.Detach(node2), expect.TypeLines(replkit.ReplicaOf(node2, node1)), expect.CaughtUp(node1, node2))(ctx, r)
		if err != nil {
			return err
		}
		s, err := readStageTimesFromLog(r, round.name)
		if err != nil {
			return err
		}
		out = append(out, s)
		for i, name := range stageNames() {
			r.Measure(round.name+": "+name.En, round.name+"："+name.Zh, s.perStage[i])
		}
	}
	stageTimesVal.Set(r, out)
	return r.Lab.Heal()
}

func stageNames() []kit.Text {
	return []kit.Text{kit.T("save", "保存"), kit.T("transfer", "传输"), kit.T("flush", "清空"), kit.T("load", "加载")}
}

// readStageTimesFromLog reads the stages of the replica's last full copy from its log. Each line begins with process ID, role and time.
func readStageTimesFromLog(r *kit.Run, what string) (fullSyncStageTimes, error) {
	lines, err := lastLogLines(r, node2,
		"Connecting to MASTER", "receiving", "Flushing old data", loadBeginsLogLine, "Finished with success")
	if err != nil {
		return fullSyncStageTimes{}, err
	}
	s := fullSyncStageTimes{name: what}
	if len(lines) <= len(s.perStage) {
		return s, r.Errorf("the log of %s has no end of the full copy", "%s 的日志里没有全量复制的结尾", node2)
	}
	var first, last time.Time
	for i, l := range lines {
		_, stamp, _ := strings.Cut(l, " ")
		at, err := time.Parse(logTimeLayout, stamp[:min(len(logTimeLayout), len(stamp))])
		if err != nil {
			return s, r.Errorf("the log line %q has no time: %w", "日志行 %q 中没有时间：%w", l, err)
		}
		if i == 0 {
			first = at
		} else {
			s.perStage[i-1] = at.Sub(last)
		}
		last = at
	}
	s.total = last.Sub(first)
	return s, nil
}

func expectStagesAddUp() kit.Check {
	return expect.Stored(stageTimesVal, "four stages make up the time, and distance adds to it", "四个阶段合计就是总时间，网络距离会让它变长",
		func(r *kit.Run, all []fullSyncStageTimes) (string, error) {
			var err error
			var seen []string
			for _, s := range all {
				if slices.Min(s.perStage[:]) < 0 {
					err = r.Errorf("%s: the stages are out of order", "%s：阶段的顺序不对", s.name)
				}
				if sum := s.perStage[0] + s.perStage[1] + s.perStage[2] + s.perStage[3]; sum != s.total {
					err = r.Errorf("%s: the stages make %v of %v", "%s：各阶段合计 %v，总时间 %v", s.name, sum, s.total)
				}
				seen = append(seen, fmt.Sprintf("%s: %v + %v + %v + %v = %v",
					s.name, s.perStage[0], s.perStage[1], s.perStage[2], s.perStage[3], s.total))
			}
			if far := all[len(all)-1].total; err == nil && far < 2*slowLinkDelay {
				err = r.Errorf("%v is too fast for a link of %v", "链路延迟为 %[2]v 时，%[1]v 太快", far, slowLinkDelay)
			}
			return strings.Join(seen, "; "), err
		})
}

// expectAofRewritten expects a node to rewrite its AOF during the step, or not to.
func expectAofRewritten(node string, does bool) kit.Check {
	before := kit.Key[int64]("rewrites before: " + node)
	count := func(ctx context.Context, r *kit.Run) (int64, error) {
		n, err := expect.Number(ctx, r, node, "persistence", "aof_rewrites")
		for _, line := range r.Logs(r.Lab.MustNode(node)) {
			if strings.Contains(line, "as AOF base file") { // Valkey 9.1 makes a new AOF from the snapshot that it has received
				n++
			}
		}
		return n, err
	}
	en, zh := node+" doesn't rewrite its AOF", node+" 不重写 AOF"
	if does {
		en, zh = node+" rewrites its AOF", node+" 重写 AOF"
	}
	c := expect.That(en, zh, func(ctx context.Context, r *kit.Run) (string, error) {
		n, err := count(ctx, r)
		if err == nil && (n > before.Or(r, 0)) != does {
			err = r.Errorf("the opposite is expected", "情况应该相反")
		}
		return r.Say("new AOFs: %d before this step, %d now", "新写的 AOF：这一步之前 %d 份，现在 %d 份",
			before.Or(r, 0), n), err
	}).In(expect.SyncWithin)
	c.Begin = func(ctx context.Context, r *kit.Run) error {
		n, err := count(ctx, r)
		before.Set(r, n)
		return err
	}
	return c
}
