package cluster

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/program"
	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/view"
)

// TourID is the ID of the guided tour of a six-node cluster.
const TourID = "cluster/tour"

// tourNodeTimeout is long enough to watch the countdown, and short enough to wait for.
const tourNodeTimeout = 4 * time.Second

// tourLesson: one story on six nodes. A key and its slot, hash tags, an election, the old master's return, ASK, a
// reshard under load, and an election that lacks a vote.
func tourLesson() kit.Exercise {
	return clusterkit.WithLessonDefaults(kit.Exercise{
		ID: TourID,
		Topology: func() lab.Topology {
			ms := fmt.Sprint(tourNodeTimeout.Milliseconds())
			return clusterkit.SixNodes().With(lab.Set(clusterkit.NodeTimeoutDirective, ms))
		},
		Short: func(t lab.Topology) lab.Topology { return t },
		Begin: clusterkit.FillMasters,
		Steps: replkit.NeedingLogins([]kit.Step{
			tourKeySlotStep(), tourHashTagsStep(), tourKillMasterStep(), tourRejoinStep(),
			tourAskRedirectStep(), tourReshardStep(), tourOneVoteStep(),
		}),
	})
}

func tourKeySlotStep() kit.Step {
	owner := clusterkit.OwnerRole("foo-master", node3, view.SlotOf("foo"))
	other := clusterkit.OtherMasterRole("not-foo-master", node1, owner)
	right, wrong := owner.String(), other.String()
	return kit.Step{
		Name:    "slot",
		Roles:   []kit.Role{owner, other},
		Needs:   clusterkit.Needs(clusterkit.Healthy),
		Allowed: kit.Allow("redirects"),
		Answer: expect.Shown(
			expect.If(clusterkit.KeyOn(wrong, "foo"), "stores"),
			expect.If(expect.Moved(wrong, right, "SET", "foo", "bar"), "redirects"),
			expect.If(expect.Get(wrong, "foo", "bar"), "forwards"),
		),
		Commands: []kit.Cmd{kit.At(wrong, "SET foo bar"), kit.At(right, "SET foo bar")},
		Look:     []kit.Cmd{kit.At(wrong, "CLUSTER KEYSLOT foo")},
		Checks: []kit.Check{
			expect.Provided(expect.RefusedByAny("MOVED"),
				hashesTo(wrong, "foo", 12182), expect.Moved(wrong, right, "EXISTS", "foo")),
			expect.Get(right, "foo", "bar"),
		},
	}
}

// tourHashTagsStep uses a user whose two keys and whose hash tag all belong to one master, in three different slots.
func tourHashTagsStep() kit.Step {
	owner := clusterkit.OwnerRole("user-master", node2, view.SlotOf("user:48"))
	node := owner.String()
	return kit.Step{
		Name:    "tags",
		Roles:   []kit.Role{owner},
		Needs:   clusterkit.Needs(clusterkit.Healthy, needOwnerOf(owner, "user:48:name"), needOwnerOf(owner, "user:48:city")),
		Allowed: kit.Allow("refuses"),
		Answer:  answerWhatMSetStores(node),
		Commands: []kit.Cmd{
			kit.At(node, "MSET user:48:name Ann user:48:city Oslo"),
			kit.At(node, "MSET {user:48}:name Ann {user:48}:city Oslo"),
		},
		Look: []kit.Cmd{kit.At(node, "CLUSTER KEYSLOT {user:48}:cart")},
		Checks: []kit.Check{
			expect.Provided(expect.RefusedByAny("CROSSSLOT"),
				hashesTo(node, "user:48:name", 7265), hashesTo(node, "user:48:city", 9744)),
			expect.Provided(expect.Reply(node, "2", "EXISTS", "{user:48}:name", "{user:48}:city"),
				hashesTo(node, "{user:48}:name", 8002), hashesTo(node, "cart:{user:48}", 8002)).
				Named(node+" has both keys with the hash tag", node+" 上有这两个带哈希标签的键"),
		},
	}
}

func tourKillMasterStep() kit.Step {
	victim, successor := tourVictim(), tourSuccessor()
	observer := clusterkit.OtherMasterRole("observer", node1, victim)
	hasTakenOver := func(node string) kit.Check { return clusterkit.SlotTakenOver(clusterkit.FirstSlot3, node) }
	name := kit.Textf("%s is down, and %s is the master of slot %d", "%s 已不在运行，%s 成为槽 %d 的主节点",
		victim.String(), successor.String(), clusterkit.FirstSlot3)
	isReplaced := expect.Both(expect.OfRole(successor, hasTakenOver), expect.Down(victim.String())).Named(name.En, name.Zh)
	return kit.Step{
		Name:     "kill",
		Roles:    []kit.Role{victim, successor, observer, tourVoters()},
		Needs:    clusterkit.Needs(clusterkit.HealthyExcept(victim), needWatchedElection),
		Allowed:  kit.Allow("masters"),
		Answer:   answerWhoVoted,
		Do:       startTourWriter,
		Commands: []kit.Cmd{kit.AtLab("kill " + victim.String())},
		Look:     []kit.Cmd{kit.At(observer.String(), "CLUSTER NODES"), kit.At(successor.String(), "GET foo")},
		Checks: []kit.Check{
			expect.Provided(isReplaced, suspectedAfterTimeout()), expectTourVotes(), expectWritesRecovered(),
		},
	}
}

func expectTourVotes() kit.Check {
	c := clusterkit.MastersVoted(node3)
	c.Probe = func(ctx context.Context, r *kit.Run) (string, error) {
		return clusterkit.OnlyTheseVoted(tourVictim().In(r), strings.Fields(tourVoters().In(r))).Probe(ctx, r)
	}
	return c
}

func tourRejoinStep() kit.Step {
	victim, successor := clusterkit.Fixed(tourVictim()), tourSuccessor()
	old := victim.String()
	keepsSlot := func(node string) kit.Check { return expect.HasSlot(node, clusterkit.FirstSlot3) }
	return kit.Step{
		Name:     "back",
		Roles:    []kit.Role{victim, successor},
		Needs:    clusterkit.Needs(clusterkit.HealthyExcept(victim), clusterkit.Replaced(victim), needVictimInItsShard),
		Allowed:  kit.Allow("replica"),
		Answer:   expect.AnswerWhen("master", "replica", clusterkit.IsMaster(old)),
		Commands: []kit.Cmd{program.Server(old)},
		Look:     []kit.Cmd{kit.At(old, "ROLE")},
		Checks: []kit.Check{
			expect.Provided(expect.Follows(old, successor.String()), hasCopied(old, successor.String())).
				In(clusterkit.ElectionTimeout),
			expect.OfRole(successor, keepsSlot),
		},
	}
}

// Two keys in the lowest slot of the second master, where the reshard begins.
const (
	migratedCartKey  = "{cart:17899}:tea"
	remainingCartKey = "{cart:17899}:jam"
)

func tourAskRedirectStep() kit.Step {
	from, to := tourSource().String(), tourTarget().String()
	openSlot := kit.Lines(
		kit.At(from, "MSET "+migratedCartKey+" 2 "+remainingCartKey+" 1"),
		kit.At(to, fmt.Sprint("CLUSTER SETSLOT ", clusterkit.FirstSlot2, " IMPORTING {id:", from, "}")),
		kit.At(from, fmt.Sprint("CLUSTER SETSLOT ", clusterkit.FirstSlot2, " MIGRATING {id:", to, "}")),
		kit.At(from, "MIGRATE {host:"+to+"} {port:"+to+"} "+migratedCartKey+" 0 60000"),
	)
	read := clusterkit.Read("cart-read", to, migratedCartKey)
	return kit.Step{
		Name:    "ask",
		Roles:   []kit.Role{tourSource(), tourTarget(), read.Role},
		Needs:   clusterkit.Needs(clusterkit.Healthy, needHalfMovedSlot, needMigratedKey),
		Allowed: kit.Allow("ask"),
		Answer: expect.Shown(
			expect.If(expect.Fails(from, "ASK", "GET", migratedCartKey), "ask"),
			expect.If(expect.Fails(from, "MOVED", "GET", migratedCartKey), "moved"),
			expect.If(expect.NoKey(from, migratedCartKey), "nil"),
		),
		Do: func(ctx context.Context, r *kit.Run) error {
			isSlotOpenedVal.Set(r, true)
			return openSlot(ctx, r)
		},
		Commands: []kit.Cmd{kit.At(from, "GET "+migratedCartKey), kit.At(to, "ASKING"), kit.At(to, "GET "+migratedCartKey)},
		Look:     []kit.Cmd{kit.At(from, "GET "+remainingCartKey)},
		Checks: []kit.Check{
			expect.Provided(expect.Refused(from, "ASK"), redirectsOnlyOnce(from, to), servesWhatItHas(from, remainingCartKey)).
				Named(from+" has answered your command with ASK", from+" 用 ASK 回复了你的命令"),
			read.Check, // the target runs it only after ASKING
		},
	}
}

// tourMovedSlotCount is how many slots move from the second master to the first.
const tourMovedSlotCount = 3000

func tourReshardStep() kit.Step {
	source, target := clusterkit.Fixed(tourSource()), clusterkit.Fixed(tourTarget())
	from, to := source.String(), target.String()
	hasLastSlot := func(node string) kit.Check { return expect.HasSlot(node, tourLastMovedSlot) }
	return kit.Step{
		Name:     "reshard",
		Roles:    []kit.Role{source, target},
		Needs:    clusterkit.Needs(clusterkit.Healthy, needMovableSlots, needAllWrites),
		Allowed:  kit.Allow("kept"),
		Answer:   answerWhatBecameOfTheWrites,
		Do:       expect.Sequence(clusterkit.IgnoreOutages, ignoreEarlierLostWrites),
		Commands: []kit.Cmd{kit.AtLab(fmt.Sprintf("reshard %d %s %s over 14s", tourMovedSlotCount, from, to))},
		Look:     []kit.Cmd{kit.At(to, "DBSIZE"), kit.At(from, "DBSIZE")},
		Checks: []kit.Check{
			expect.OfRole(target, hasLastSlot).In(clusterkit.ElectionTimeout).
				Named("the last of the 3000 slots has arrived on "+to, "3000 个槽中的最后一个已迁到 "+to),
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
	slots = append(slots, slots[len(slots)-1]) // so that one MIGRATE carries two of its keys
	return clusterkit.KeepWriting(ctx, r, slots)
}

// expectWritesRecovered expects that the program's writes have failed and now work again.
func expectWritesRecovered() kit.Check {
	return expect.That("the program can write again", "程序恢复了写入", func(_ context.Context, r *kit.Run) (string, error) {
		if err := clusterkit.WritesRecovered(r); err != nil {
			return "", err
		}
		successor := tourSuccessor().In(r)
		if expect.CiteLastWrite(r, clusterkit.ProgramKey(clusterkit.FirstSlot3)) != successor {
			return "", r.Errorf("it has not written to %s yet", "程序还没有写入 %s", successor)
		}
		return r.Say("a write to %s", "一次写入到达 %s", successor), nil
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
	voters, err := clusterkit.FailoverVoters(r, tourVictim().In(r))
	masters := strings.Fields(tourVoters().In(r))
	switch {
	case len(voters) == 0:
		return "nobody", err
	case slices.ContainsFunc(voters, func(id string) bool { return !slices.Contains(masters, id) }):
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
