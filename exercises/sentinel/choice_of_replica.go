package sentinel

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/view"
	"redislab/node/redis/version"
)

// replicaSelectionLesson: which replica is promoted. Each step changes one criterion, starting with the weakest.
func replicaSelectionLesson() kit.Exercise {
	return withLessonDefaults(kit.Exercise{
		ID: "sentinel/choice", Items: []int{103, 224},
		Since:    version.Redis70,
		After:    []string{"sentinel/failover"},
		Needs:    []backend.Capability{backend.CanFault},
		Topology: candidatesTopology,
		Begin:    freezeOffsets,
		Steps: []kit.Step{
			{
				Name: "none",
				Do:   func(ctx context.Context, r *kit.Run) error { return setPriority(ctx, r, "0") },
				Look: []kit.Cmd{kit.At(sentinel1, "SENTINEL FAILOVER mymaster"), kit.At(sentinel1, "SENTINEL REPLICAS mymaster")},
				Checks: []kit.Check{
					expect.Fails(sentinel1, "NOGOODSLAVE", "SENTINEL", "FAILOVER", lab.MyMaster).For(224),
				},
			},
			{
				Name: "run-id", Answer: answerIfPromoted(0, "smallest", "random"),
				Do:       equalizeCandidates,
				Commands: []kit.Cmd{kit.At(sentinel1, "SENTINEL FAILOVER mymaster")},
				Checks: []kit.Check{
					expectPromotes("the one with the smallest run id is promoted", "提升 run id 最小的从节点", 0).For(103, 224),
					expectEventReported(sentinel1, "+switch-master"),
				},
			},
			{
				Name: "offset", Answer: answerIfPromoted(0, "smallest", "more-data"),
				Do:       makeOneCandidateLag,
				Commands: []kit.Cmd{kit.At(sentinel1, "SENTINEL FAILOVER mymaster")},
				Checks: []kit.Check{
					expectPromotes("of those with the most data, the one with the smaller run id is promoted", "在数据最多的从节点中，提升 run id 较小的", 1).For(103, 224),
					expectEventReported(sentinel1, "+switch-master"),
				},
			},
			{
				Name: "priority", Answer: answerIfPromoted(preferredRank, "lower", "more-data"),
				Do:    makeOneCandidateLag,
				Solve: preferLaggingReplica,
				Checks: []kit.Check{
					expectPromotes("the one with the lowest priority number is promoted, though it has less data", "提升优先级数值最小的从节点，尽管它的数据较少", preferredRank).For(103, 224),
					expectUnreplicatedDataLost().For(224),
				},
			},
		},
	})
}

// priorityZeroReplica has priority 0, for example because it is for backups. It must never become master.
const priorityZeroReplica = node2

// candidatesTopology returns a topology with one sentinel and five replicas, one of which is priorityZeroReplica. Masters send no pings to replicas here,
// because each ping would count as data.
func candidatesTopology() lab.Topology {
	t := watchedTopology(1, 5)
	for i := range t.Nodes {
		for j := range t.Nodes[i].Watches {
			t.Nodes[i].Watches[j].Settings = append(t.Nodes[i].Watches[j].Settings[1:], backend.Directive{Name: "parallel-syncs", Value: "5"})
		}
	}
	return t.With(backend.Directive{Name: "repl-ping-replica-period", Value: "3600"}, backend.Directive{Name: "repl-timeout", Value: "7200"}).
		WithNode(priorityZeroReplica, backend.Directive{Name: "replica-priority", Value: "0"})
}

// freezeOffsets stops the sentinel from publishing messages, because each message makes the replication stream longer. It also makes the
// sentinel ask for INFO once a second.
func freezeOffsets(ctx context.Context, r *kit.Run) error {
	_, err := expect.AskSentinel(ctx, r, sentinel1, "SENTINEL", "DEBUG", "PUBLISH-PERIOD", "86400000", "INFO-PERIOD", "1000")
	return err
}

// candidateInfo is what the sentinel knows about a candidate for promotion.
type candidateInfo struct {
	id, runID string
	offset    int64
}

const (
	candidateRankingVal kit.Key[[]candidateInfo] = "ranked"
	laggingReplicaVal   kit.Key[string]          = "laggard"
	chosenReplicaVal    kit.Key[string]          = "chosen"
)

// rankCandidates returns what the sentinel knows about the candidates. These are all original replicas except priorityZeroReplica and nodes that have
// been master.
func rankCandidates(ctx context.Context, r *kit.Run) ([]candidateInfo, error) {
	all, err := sentinelReplicaFields(ctx, r, sentinel1)
	if err != nil {
		return nil, err
	}
	var out []candidateInfo
	for id, f := range all {
		if id == node1 || id == priorityZeroReplica || wasPromotedEarlier(r, id) {
			continue
		}
		offset, err := strconv.ParseInt(f["slave-repl-offset"], 10, 64)
		if err != nil || len(f["runid"]) != 40 {
			return nil, errors.Join(r.Errorf("%s has no INFO of %s", "%s 还没有 %s 的 INFO", sentinel1, id), err)
		}
		out = append(out, candidateInfo{id: id, runID: f["runid"], offset: offset})
	}
	slices.SortFunc(out, func(a, b candidateInfo) int { return strings.Compare(a.runID, b.runID) })
	return out, nil
}

// wasPromotedEarlier reports whether a node was promoted in an earlier step.
func wasPromotedEarlier(r *kit.Run, id string) bool {
	return len(eventTimes(r, matchEvent("", "+promoted-slave").And(func(e view.Event) bool { return expect.NodeAt(r, e.Fields["addr"]) == id }))) > 0
}

// awaitRanking waits until the sentinel knows the state of all replicas and ok accepts it. It then stores the ranking. ok may be nil.
func awaitRanking(ctx context.Context, r *kit.Run, what string, ok func([]candidateInfo) error) error {
	if err := awaitReplicaInfo(ctx, r, sentinel1); err != nil {
		return err
	}
	return r.Until(ctx, newMasterTimeout, what, func(ctx context.Context) error {
		list, err := rankCandidates(ctx, r)
		if err == nil && ok != nil {
			err = ok(list)
		}
		if err == nil {
			candidateRankingVal.Set(r, list)
		}
		return err
	})
}

// checkSameOffset returns an error unless all candidates have the same offset.
func checkSameOffset(r *kit.Run, list []candidateInfo) error {
	for _, k := range list {
		if k.offset != list[0].offset {
			return r.Errorf("%s has the offset %d, %s %d", "%s 的偏移量是 %d，%s 是 %d", k.id, k.offset, list[0].id, list[0].offset)
		}
	}
	return nil
}

// setPriority sets replica-priority on all candidates and waits until the sentinel knows it.
func setPriority(ctx context.Context, r *kit.Run, value string) error {
	var ids []string
	for _, n := range r.Lab.Nodes() {
		if n.Spec().Follows == "" || n.ID() == priorityZeroReplica {
			continue
		}
		if _, err := expect.Ask(ctx, r, n.ID(), "CONFIG", "SET", "replica-priority", value); err != nil {
			return err
		}
		ids = append(ids, n.ID())
	}
	return awaitPriority(ctx, r, value, ids...)
}

// awaitPriority waits until the sentinel sees this priority of the replicas.
func awaitPriority(ctx context.Context, r *kit.Run, value string, ids ...string) error {
	what := r.Say("waiting until %s sees the priority %s", "等待 %s 看到优先级 %s", sentinel1, value)
	return r.Until(ctx, newMasterTimeout, what, func(ctx context.Context) error {
		all, err := sentinelReplicaFields(ctx, r, sentinel1)
		for _, id := range ids {
			p := all[id]["slave-priority"]
			err = cmp.Or(err, expect.ErrorIf(r, p != value, "%s has the priority %s", "%s 的优先级是 %s", id, p))
		}
		return err
	})
}

// equalizeCandidates makes the run IDs the only difference between the candidates.
func equalizeCandidates(ctx context.Context, r *kit.Run) error {
	if err := setPriority(ctx, r, "100"); err != nil {
		return err
	}
	return awaitRanking(ctx, r, r.Say("waiting for equal offsets", "等待偏移量一致"), func(list []candidateInfo) error { return checkSameOffset(r, list) })
}

const laggingBytes = 4000 // bytes that the laggard lacks

// makeOneCandidateLag cuts the candidate with the smallest run ID off from the master. Then it writes data until the sentinel sees that this
// candidate has less.
func makeOneCandidateLag(ctx context.Context, r *kit.Run) error {
	id, err := expect.ReportedMaster(ctx, r, sentinel1, lab.MyMaster)
	if err != nil {
		return err
	}
	m, err := r.Node(id)
	if err != nil {
		return err
	}
	if err := errors.Join(r.Lab.Heal(), awaitRanking(ctx, r, r.Say("waiting for all replicas", "等待所有从节点"), nil)); err != nil {
		return err
	}
	list, err := candidateRankingVal.Get(r)
	if err != nil {
		return err
	}
	for _, k := range list {
		if err := expect.Await(expect.Follows(k.id, id))(ctx, r); err != nil {
			return err
		}
	}
	if err := r.Lab.Cut(id, list[0].id, view.ReplicationLink); err != nil {
		return err
	}
	// The promotion closed the client's connections, which only shows when one is used.
	write := func(ctx context.Context) error { return m.WriteBytes(ctx, laggingBytes) }
	if err := r.Until(ctx, expect.SyncWithin, r.Say("writing to %s", "写入 %s", id), write); err != nil {
		return err
	}
	return awaitRanking(ctx, r, r.Say("waiting until %s sees who lags behind", "等待 %s 看到哪个从节点落后", sentinel1), func(list []candidateInfo) error {
		if list[1].offset < list[0].offset+laggingBytes/2 {
			return r.Errorf("%s is not behind", "%s 没有落后", list[0].id)
		}
		return checkSameOffset(r, list[1:])
	})
}

// preferLaggingReplica gives the replica with less data the better priority, waits until the sentinel knows that, and requests a failover.
func preferLaggingReplica(ctx context.Context, r *kit.Run) error {
	id, err := laggingReplicaVal.Get(r)
	if err != nil {
		return err
	}
	if _, err := r.Type(ctx, kit.At(id, "CONFIG SET replica-priority 10")); err != nil {
		return err
	}
	if err := awaitPriority(ctx, r, "10", id); err != nil {
		return err
	}
	_, err = r.Type(ctx, kit.At(sentinel1, "SENTINEL FAILOVER mymaster"))
	return err
}

// preferredRank stands for the candidate with the best priority. Other candidates are known by their place in the order of run IDs.
const preferredRank = -1

// candidateAtRank returns the ID of the candidate at this place.
func candidateAtRank(r *kit.Run, place int) (string, error) {
	if place == preferredRank {
		return laggingReplicaVal.Get(r)
	}
	list, err := candidateRankingVal.Get(r)
	if err != nil || place >= len(list) {
		return "", cmp.Or(err, r.Errorf("the sentinel has only %s", "只有 %s 个候选从节点", kit.Count(len(list), "candidate", "candidates")))
	}
	return list[place].id, nil
}

// expectPromotes expects the sentinel to have chosen the candidate at this place, and that candidate to be a master.
func expectPromotes(en, zh string, place int) kit.Check {
	return expect.That(en, zh, expect.Using(candidateRankingVal, func(ctx context.Context, r *kit.Run, list []candidateInfo) (string, error) {
		want, err := candidateAtRank(r, place)
		if err != nil {
			return "", err
		}
		got := ""
		for _, e := range expect.Events(r, matchEvent(sentinel1, "+selected-slave")) {
			got = expect.NodeAt(r, e.Fields["addr"])
		}
		chosenReplicaVal.Set(r, got)
		var all []string
		for _, k := range list {
			all = append(all, r.Say("%s (run id %.6s…, offset %d)", "%s（run id %.6s…，偏移量 %d）", k.id, k.runID, k.offset))
		}
		if left := slices.DeleteFunc(slices.Clone(list), func(k candidateInfo) bool { return k.id == got }); place != preferredRank && len(left) > 0 {
			laggingReplicaVal.Set(r, left[0].id) // the lab cuts this replica off in the next step
		}
		if place == preferredRank {
			for _, k := range list {
				_, _ = expect.ConfigValue(ctx, r, k.id, "replica-priority") // only for the screen, which also shows an error
			}
		}
		role, err := expect.Role(want, "master").Probe(ctx, r)
		seen := r.Say("%s has %s; promoted: %q, of %s", "%s 显示 %s；提升的是 %q，候选从节点：%s", want, role, got, strings.Join(all, ", "))
		return seen, cmp.Or(expect.ErrorIf(r, got != want, "it should be %s", "应该是 %s", want), err)
	})).In(newMasterTimeout)
}

// expectUnreplicatedDataLost expects the data that the laggard lacked to be gone.
func expectUnreplicatedDataLost() kit.Check {
	return expect.That("the new master lacks what it had not received", "新主节点缺少它没收到的数据",
		expect.Using(laggingReplicaVal, func(ctx context.Context, r *kit.Run, id string) (string, error) {
			if seen, err := expect.Role(id, "master").Probe(ctx, r); err != nil {
				return id + ": " + seen, err
			}
			have, err := expect.Number(ctx, r, id, "replication", "master_repl_offset")
			if err != nil {
				return "", err
			}
			list := candidateRankingVal.Or(r, nil)
			if len(list) > 1 {
				r.Cite(ctx, fmt.Sprint("master_repl_offset:", have), r.Say("another replica had %d", "另一个从节点是 %d", list[1].offset))
			}
			return r.Say("%s is the master, offset %d", "%s 是主节点，偏移量 %d", id, have),
				expect.ErrorIf(r, len(list) < 2 || have >= list[1].offset, "it lacks nothing", "它没有缺少数据")
		})).In(newMasterTimeout)
}

// answerIfPromoted returns a Step.Answer: yes if the step promoted the candidate at this place, and no otherwise.
func answerIfPromoted(place int, yes, no string) func(context.Context, *kit.Run) (string, error) {
	return func(_ context.Context, r *kit.Run) (string, error) {
		id, err := candidateAtRank(r, place)
		return expect.Either(chosenReplicaVal.Or(r, "") == id, yes, no), err
	}
}
