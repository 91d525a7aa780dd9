package replication

import (
	"context"
	"strings"

	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/node/redis/version"
)

const (
	backlogDefaultVal         kit.Key[int64] = "backlog-default"
	backlogWithOneReplicaVal  kit.Key[int64] = "backlog-one"
	backlogWithTwoReplicasVal kit.Key[int64] = "backlog-two"
)

// backlogLesson: the master has a single buffer from which all replicas can resume.
func backlogLesson() kit.Exercise {
	return kit.Exercise{
		ID: "replication/backlog", Chapter: chapterID, Items: []int{181, 182},
		After:    []string{"replication/resume"},
		Topology: func() lab.Topology { return replkit.With(lab.OneToMany(2), replkit.NoReplPings()) },
		Steps: []kit.Step{
			{
				Name:   "size",
				Answer: answerDefaultBacklogSize,
				Look:   []kit.Cmd{kit.At(node1, "CONFIG GET repl-backlog-size"), kit.At(node1, "INFO replication")},
				Checks: []kit.Check{
					replkit.BacklogHasDefaultSize().For(182),
					expect.Info(node1, "replication", "repl_backlog_active", "1").For(182),
				},
			},
			{
				Name:     "shared",
				Answer:   expect.Shown(expect.If(expectOneBacklog(), "one"), expect.If(expectTwoBacklogs(), "each")),
				Do:       expect.Sequence(compareBacklogs(), expect.StoreSyncs(node1)),
				Commands: []kit.Cmd{kit.At(node1, "CLIENT KILL TYPE replica")},
				Checks: []kit.Check{
					expectOneBacklog().For(181),
					expect.ReplicaResynced(node2, node1, expect.PartialResync).For(181),
					expect.ReplicaResynced(node3, node1, expect.PartialResync).For(181),
					expect.Replicas(node1, 2),
				},
			},
			{
				Name:     "smallest",
				Commands: []kit.Cmd{kit.At(node1, "CONFIG SET repl-backlog-size 1024")},
				Checks:   []kit.Check{expect.Config(node1, "repl-backlog-size", "16384").For(182)},
			},
			{
				Name:     "fifo",
				Commands: []kit.Cmd{kit.AtLab("write " + node1 + " 200000")},
				Look:     []kit.Cmd{kit.At(node1, "INFO replication")},
				Checks:   []kit.Check{expectOldestBytesDropped().For(182)},
			},
		},
	}
}

// storeBacklogMemory returns an action that stores the memory used by the master's backlog, and shows it under a name.
func storeBacklogMemory(into kit.Key[int64], en, zh string) expect.Action {
	return func(ctx context.Context, r *kit.Run) error {
		n, err := expect.Number(ctx, r, node1, "memory", "mem_replication_backlog")
		replkit.StoreAndShow(r, into, en, zh, n)
		return err
	}
}

// compareBacklogs measures the backlog's memory with two replicas and with one.
func compareBacklogs() expect.Action {
	return expect.Sequence(
		replkit.FillKeys(node1, "page", 300, strings.Repeat("p", 100)),
		expect.CaughtUp(node1, node2, node3),
		storeBacklogMemory(backlogWithTwoReplicasVal, "backlog memory, two replicas", "两个从节点时积压缓冲区的内存"),
		replkit.Detach(node3),
		expect.Await(expect.Replicas(node1, 1)),
		storeBacklogMemory(backlogWithOneReplicaVal, "backlog memory, one replica", "一个从节点时积压缓冲区的内存"),
		expect.TypeLines(replkit.ReplicaOf(node3, node1)),
		expect.CaughtUp(node1, node2, node3),
	)
}

func expectOneBacklog() kit.Check {
	return expect.That("a second replica does not make a second backlog", "多一个从节点不会多一个积压缓冲区",
		func(_ context.Context, r *kit.Run) (string, error) {
			one, err := backlogWithOneReplicaVal.Get(r)
			two := backlogWithTwoReplicasVal.Or(r, 0)
			if err == nil && two > one+one/4 {
				err = r.Errorf("two replicas take more memory than one", "两个从节点比一个占用更多内存")
			}
			return r.Say("%d bytes with two replicas, %d with one", "两个从节点时 %d 字节，一个时 %d 字节", two, one), err
		})
}

// expectTwoBacklogs is the opposite of expectOneBacklog.
func expectTwoBacklogs() kit.Check {
	return expect.That("a second replica makes a second backlog", "多一个从节点就多一个积压缓冲区",
		func(_ context.Context, r *kit.Run) (string, error) {
			one, err := backlogWithOneReplicaVal.Get(r)
			two := backlogWithTwoReplicasVal.Or(r, 0)
			if err == nil && two < 2*one-one/4 {
				err = r.Errorf("two replicas don't take twice as much memory as one", "两个从节点占用的内存不到一个的两倍")
			}
			return r.Say("%d bytes with two replicas, %d with one", "两个从节点时 %d 字节，一个时 %d 字节", two, one), err
		})
}

// expectOldestBytesDropped expects the backlog to hold about as much as its size, without the oldest bytes.
func expectOldestBytesDropped() kit.Check {
	return expect.That("the backlog holds the latest bytes; the oldest are gone", "积压缓冲区只保留最新的字节，最旧的已经丢弃",
		func(ctx context.Context, r *kit.Run) (string, error) {
			n, err := expect.Numbers(ctx, r, node1, "replication",
				"repl_backlog_first_byte_offset", "repl_backlog_histlen", "master_repl_offset")
			from, held, end := n[0], n[1], n[2]
			// Redis frees whole blocks, so the backlog holds slightly more than its size.
			if err == nil && (from+held-1 != end || held < replkit.MinBacklogBytes || held > 4*replkit.MinBacklogBytes || from < 100_000) {
				err = r.Errorf("it should hold the last 16 KiB or a little more", "应该只保留最后 16 KiB 或略多一点")
			}
			return r.Say("bytes %d to %d: %d of them", "第 %d 到第 %d 字节，共 %d 字节", from, end, held), err
		})
}

func answerDefaultBacklogSize(ctx context.Context, r *kit.Run) (string, error) {
	n, err := expect.Number(ctx, r, node1, "replication", "repl_backlog_size")
	backlogDefaultVal.Set(r, n)
	switch {
	case err != nil:
		return "", err
	case n == 64*1024:
		return "64k", nil
	case n == 1<<20, n == 10<<20 && r.Version().Behaves(version.Valkey80):
		return "1m", nil
	}
	return "", r.Errorf("the backlog has %d bytes", "积压缓冲区是 %d 字节", n)
}
