package cluster

import (
	"context"
	"fmt"
	"slices"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

// TourID is the ID of the guided tour of a six-node cluster.
const TourID = "cluster/tour"

// tourLesson: one story on six nodes. A key and its slot, hash tags, an election, the old master's return, ASK, and a reshard under load.
func tourLesson() kit.Exercise {
	return clusterkit.WithLessonDefaults(kit.Exercise{
		ID: TourID,
		Topology: func() lab.Topology { // long enough to watch the countdown, and short enough to wait for
			return clusterkit.SixNodes().With(lab.Directive{Name: clusterkit.NodeTimeoutDirective, Value: "4000"})
		},
		Short: func(t lab.Topology) lab.Topology { return t },
		Begin: clusterkit.FillMasters,
		Steps: []kit.Step{tourKeySlotStep(), tourHashTagsStep(), tourKillMasterStep(), tourRejoinStep(), tourAskRedirectStep(), tourReshardStep()},
	})
}

func tourKeySlotStep() kit.Step {
	return kit.Step{
		Name: "slot",
		Answer: expect.Shown(
			expect.If(expect.Moved(node1, node3, "SET", "foo", "bar"), "redirects"),
			expect.If(expect.Reply(node1, "1", "CLUSTER", "COUNTKEYSINSLOT", fmt.Sprint(lab.SlotOf("foo"))), "stores"),
			expect.If(expect.Get(node1, "foo", "bar"), "forwards"),
		),
		Commands: []kit.Cmd{kit.At(node1, "SET foo bar"), kit.At(node3, "SET foo bar")},
		Look:     []kit.Cmd{kit.At(node1, "CLUSTER KEYSLOT foo")},
		Checks:   []kit.Check{expect.Refused(node1, "MOVED"), expect.Get(node3, "foo", "bar")},
	}
}

// tourHashTagsStep uses a user whose two keys and whose hash tag all belong to node-2, in three different slots.
func tourHashTagsStep() kit.Step {
	return kit.Step{
		Name: "tags",
		Answer: expect.Shown(
			expect.If(expect.Fails(node2, "CROSSSLOT", "MSET", "user:48:name", "Ann", "user:48:city", "Oslo"), "refuses"),
			expect.If(expect.Get(node2, "user:48:city", "Oslo"), "both"),
			expect.If(expect.Get(node2, "user:48:name", "Ann"), "first"),
		),
		Commands: []kit.Cmd{
			kit.At(node2, "MSET user:48:name Ann user:48:city Oslo"),
			kit.At(node2, "MSET {user:48}:name Ann {user:48}:city Oslo"),
		},
		Look: []kit.Cmd{kit.At(node2, "CLUSTER KEYSLOT {user:48}:cart")},
		Checks: []kit.Check{
			expect.Refused(node2, "CROSSSLOT"),
			expect.Reply(node2, "[Ann Oslo]", "MGET", "{user:48}:name", "{user:48}:city").
				Named("node-2 has both keys with the hash tag", "node-2 上有这两个带哈希标签的键"),
		},
	}
}

func tourKillMasterStep() kit.Step {
	return kit.Step{
		Name:     "kill",
		Answer:   answerWhoVoted,
		Do:       expect.Sequence(expect.Await(expect.Follows(node4, node3)), startTourWriter),
		Commands: []kit.Cmd{kit.AtLab("kill " + node3)},
		Look:     []kit.Cmd{kit.At(node1, "CLUSTER NODES"), kit.At(node4, "GET foo")},
		Checks: []kit.Check{
			clusterkit.SlotTakenOver(clusterkit.FirstSlot3, node4), clusterkit.MastersVoted(node3),
			expectWritesRecovered(),
		},
	}
}

func tourRejoinStep() kit.Step {
	return kit.Step{
		Name:     "back",
		Answer:   expect.AnswerWhen("master", "replica", clusterkit.IsMaster(node3)),
		Commands: []kit.Cmd{program.Server(node3)},
		Look:     []kit.Cmd{kit.At(node3, "ROLE")},
		Checks:   []kit.Check{expect.Follows(node3, node4).In(clusterkit.ElectionTimeout), expect.HasSlot(node4, clusterkit.FirstSlot3)},
	}
}

// Two keys in the lowest slot of node-2, where the reshard begins.
const (
	migratedCartKey  = "{cart:17899}:tea"
	remainingCartKey = "{cart:17899}:jam"
)

func tourAskRedirectStep() kit.Step {
	return kit.Step{
		Name: "ask",
		Answer: expect.Shown(
			expect.If(expect.Fails(node2, "ASK", "GET", migratedCartKey), "ask"),
			expect.If(expect.Fails(node2, "MOVED", "GET", migratedCartKey), "moved"),
			expect.If(expect.NoKey(node2, migratedCartKey), "nil"),
		),
		Do: kit.Lines(
			kit.At(node2, "MSET "+migratedCartKey+" 2 "+remainingCartKey+" 1"),
			kit.At(node1, fmt.Sprint("CLUSTER SETSLOT ", clusterkit.FirstSlot2, " IMPORTING {id:node-2}")),
			kit.At(node2, fmt.Sprint("CLUSTER SETSLOT ", clusterkit.FirstSlot2, " MIGRATING {id:node-1}")),
			kit.At(node2, "MIGRATE {host:node-1} {port:node-1} "+migratedCartKey+" 0 60000"),
		),
		Commands: []kit.Cmd{kit.At(node2, "GET "+migratedCartKey), kit.At(node1, "ASKING"), kit.At(node1, "GET "+migratedCartKey)},
		Look:     []kit.Cmd{kit.At(node2, "GET "+remainingCartKey)},
		Checks: []kit.Check{
			expect.Refused(node2, "ASK").Named("node-2 has answered your GET with ASK", "node-2 用 ASK 回复了你的 GET"),
			expect.Called(node1, "get", 1).Named("node-1 has run your GET", "node-1 执行了你的 GET"),
		},
	}
}

// tourMovedSlotCount is how many slots move from node-2 to node-1.
const tourMovedSlotCount = 3000

func tourReshardStep() kit.Step {
	return kit.Step{
		Name:     "reshard",
		Answer:   answerWhatBecameOfTheWrites,
		Do:       expect.Sequence(clusterkit.IgnoreOutages, ignoreEarlierLostWrites),
		Commands: []kit.Cmd{kit.AtLab(fmt.Sprintf("reshard %d %s %s over 14s", tourMovedSlotCount, node2, node1))},
		Look:     []kit.Cmd{kit.At(node1, "DBSIZE"), kit.At(node2, "DBSIZE")},
		Checks: []kit.Check{
			expect.HasSlot(node1, clusterkit.FirstSlot2+tourMovedSlotCount-1).In(clusterkit.ElectionTimeout).
				Named("the last of the 3000 slots has arrived on node-1", "3000 个槽中的最后一个已迁到 node-1"),
			clusterkit.NoFailedWrites(0),
			clusterkit.NoWritesLost(),
		},
	}
}

// startTourWriter starts a program that writes to all masters. Most of its keys lie along the slots that will move, and there are so few
// that it writes to each one while its slot is open. So it gets ASK and MOVED all through the reshard.
func startTourWriter(ctx context.Context, r *kit.Run) error {
	const along = 9
	slots := []int{clusterkit.FirstSlot1, clusterkit.FirstSlot3}
	for i := range along {
		slots = append(slots, clusterkit.FirstSlot2+tourMovedSlotCount*(2*i+1)/(2*along))
	}
	return clusterkit.KeepWriting(ctx, r, slots)
}

// expectWritesRecovered expects that the program's writes have failed and now work again.
func expectWritesRecovered() kit.Check {
	return expect.That("the program can write again", "程序恢复了写入", func(_ context.Context, r *kit.Run) (string, error) {
		if err := clusterkit.WritesRecovered(r); err != nil {
			return "", err
		}
		if expect.CiteLastWrite(r, lab.KeyIn(clusterkit.FirstSlot3)) != node4 {
			return "", r.Errorf("it has not written to %s yet", "程序还没有写入 %s", node4)
		}
		return r.Say("a write to %s", "一次写入到达 %s", node4), nil
	}).In(clusterkit.ElectionTimeout)
}

// ignoreEarlierLostWrites makes the checks ignore the writes that were lost so far. A failover may cost some.
func ignoreEarlierLostWrites(ctx context.Context, r *kit.Run) error {
	return r.Until(ctx, expect.GossipWithin, r.Say("count the writes", "统计写入"), func(ctx context.Context) error {
		_, _, err := clusterkit.CountLostWrites(ctx, r) // brings the ledger up to date
		clusterkit.IgnoredWritesVal.Set(r, r.Lab.Ledger().Report())
		return err
	})
}

func answerWhoVoted(_ context.Context, r *kit.Run) (string, error) {
	voters, err := clusterkit.FailoverVoters(r, node3)
	switch {
	case len(voters) == 0:
		return "nobody", err
	case slices.Contains(voters, node5) || slices.Contains(voters, node6):
		return "all", err
	}
	return "masters", err
}

func answerWhatBecameOfTheWrites(ctx context.Context, r *kit.Run) (string, error) {
	if _, failed, err := clusterkit.WriterOutages(r); err != nil || len(failed) > 0 {
		return "fail", err
	}
	return expect.AnswerWhen("lost", "kept", clusterkit.IsAnythingLost)(ctx, r)
}
