package cluster

import (
	"context"
	"fmt"
	"slices"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

// TourID is the ID of the guided tour of a six-node cluster.
const TourID = "cluster/tour"

// tourLesson: one story on six nodes. A key and its slot, hash tags, an election, the old master's return, ASK, and a reshard under load.
func tourLesson() kit.Exercise {
	return clusterkit.Lesson(kit.Exercise{
		ID: TourID,
		Topology: func() lab.Topology { // long enough to watch the countdown, and short enough to wait for
			return clusterkit.SixNodes().With(lab.Directive{Name: clusterkit.TimeoutDirective, Value: "4000"})
		},
		Short: func(t lab.Topology) lab.Topology { return t },
		Begin: clusterkit.Fill,
		Steps: []kit.Step{tourSlot(), tourTags(), tourKill(), tourRejoin(), tourAsk(), tourReshard()},
	})
}

func tourSlot() kit.Step {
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

// tourTags uses a user whose two keys and whose hash tag all belong to node-2, in three different slots.
func tourTags() kit.Step {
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
			expect.Get(node2, "{user:48}:name", "Ann"), expect.Get(node2, "{user:48}:city", "Oslo"),
		},
	}
}

func tourKill() kit.Step {
	return kit.Step{
		Name:     "kill",
		Answer:   answerWhoVoted,
		Do:       expect.Sequence(expect.Await(expect.Follows(node4, node3)), startTourWriter),
		Commands: []kit.Cmd{kit.AtLab("kill " + node3)},
		Look:     []kit.Cmd{kit.At(node1, "CLUSTER NODES"), kit.At(node4, "GET foo")},
		Checks:   []kit.Check{clusterkit.SlotTakenOver(clusterkit.FirstSlot3, node4), clusterkit.MastersVoted(node3), expectWritesRecovered()},
	}
}

func tourRejoin() kit.Step {
	return kit.Step{
		Name:     "back",
		Answer:   expect.AnswerWhen("master", "replica", clusterkit.IsMaster(node3)),
		Commands: []kit.Cmd{kit.AtLab("restart " + node3)},
		Look:     []kit.Cmd{kit.At(node3, "ROLE")},
		Checks:   []kit.Check{expect.Follows(node3, node4).In(clusterkit.ElectedWithin), expect.HasSlot(node4, clusterkit.FirstSlot3)},
	}
}

// Two keys in the lowest slot of node-2, where the reshard begins.
const (
	cartMoved = "{cart:17899}:tea"
	cartStays = "{cart:17899}:jam"
)

func tourAsk() kit.Step {
	return kit.Step{
		Name: "ask",
		Answer: expect.Shown(
			expect.If(expect.Fails(node2, "ASK", "GET", cartMoved), "ask"),
			expect.If(expect.Fails(node2, "MOVED", "GET", cartMoved), "moved"),
			expect.If(expect.NoKey(node2, cartMoved), "nil"),
		),
		Do: kit.Lines(
			kit.At(node2, "MSET "+cartMoved+" 2 "+cartStays+" 1"),
			kit.AtLab(fmt.Sprint("open-slot ", clusterkit.FirstSlot2, " ", node1)),
			kit.At(node2, "MIGRATE {host:node-1} {port:node-1} "+cartMoved+" 0 60000"),
		),
		Commands: []kit.Cmd{kit.At(node2, "GET "+cartMoved), kit.At(node1, "ASKING"), kit.At(node1, "GET "+cartMoved)},
		Look:     []kit.Cmd{kit.At(node2, "GET "+cartStays)},
		Checks: []kit.Check{
			expect.Refused(node2, "ASK").Named("node-2 has answered your GET with ASK", "node-2 用 ASK 回复了你的 GET"),
			expect.Called(node1, "get", 1).Named("node-1 has run your GET, right after ASKING", "node-1 执行了紧跟在 ASKING 后面的 GET"),
		},
	}
}

// tourSlots is how many slots move from node-2 to node-1.
const tourSlots = 3000

func tourReshard() kit.Step {
	return kit.Step{
		Name:     "reshard",
		Answer:   answerWhatBecameOfTheWrites,
		Do:       expect.Sequence(clusterkit.IgnoreOutages, ignoreLosses),
		Commands: []kit.Cmd{kit.AtLab(fmt.Sprintf("reshard %d %s %s over 14s", tourSlots, node2, node1))},
		Look:     []kit.Cmd{kit.At(node1, "DBSIZE"), kit.At(node2, "DBSIZE")},
		Checks: []kit.Check{
			expect.HasSlot(node1, clusterkit.FirstSlot2+tourSlots-1).In(clusterkit.ElectedWithin).
				Named("the last of the 3000 slots has arrived on node-1", "3000 个槽中的最后一个已迁到 node-1"),
			clusterkit.NoFailedWrites(0), clusterkit.NothingLost(),
		},
	}
}

// startTourWriter starts a program that writes to all masters. Most of its keys lie along the slots that will move, and there are so few
// that it writes to each one while its slot is open. So it gets ASK and MOVED all through the reshard.
func startTourWriter(ctx context.Context, r *kit.Run) error {
	const along = 9
	slots := []int{clusterkit.FirstSlot1, clusterkit.FirstSlot3}
	for i := range along {
		slots = append(slots, clusterkit.FirstSlot2+tourSlots*(2*i+1)/(2*along))
	}
	return clusterkit.KeepWriting(ctx, r, slots...)
}

// expectWritesRecovered expects that the program's writes have failed and now work again.
func expectWritesRecovered() kit.Check {
	return expect.That("the program can write again", "程序恢复了写入", func(_ context.Context, r *kit.Run) (string, error) {
		if err := clusterkit.WritesRecovered(r); err != nil {
			return "", err
		}
		return r.Say("the outage is over", "中断已结束"), nil
	}).In(clusterkit.ElectedWithin)
}

// ignoreLosses makes the checks ignore the writes that were lost so far. A failover may cost some.
func ignoreLosses(ctx context.Context, r *kit.Run) error {
	return r.Until(ctx, expect.GossipWithin, r.Say("count the writes", "统计写入"), func(ctx context.Context) error {
		_, _, err := clusterkit.LostWrites(ctx, r) // brings the ledger up to date
		clusterkit.LedgerBefore.Set(r, r.Lab.Ledger().Report())
		return err
	})
}

func answerWhoVoted(_ context.Context, r *kit.Run) (string, error) {
	voters, err := clusterkit.Voters(r, node3)
	switch {
	case len(voters) == 0:
		return "nobody", err
	case slices.Contains(voters, node5) || slices.Contains(voters, node6):
		return "all", err
	}
	return "masters", err
}

func answerWhatBecameOfTheWrites(ctx context.Context, r *kit.Run) (string, error) {
	if _, failed, err := clusterkit.Outages(r); err != nil || len(failed) > 0 {
		return "fail", err
	}
	return expect.AnswerWhen("lost", "kept", clusterkit.IsAnythingLost)(ctx, r)
}
