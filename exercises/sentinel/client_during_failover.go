package sentinel

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

// failoverClientLesson: a program that only knows the sentinels, during a kill and during a planned failover.
func failoverClientLesson() kit.Exercise {
	return withLessonDefaults(kit.Exercise{
		ID: "sentinel/client", Items: []int{46},
		After:    []string{"sentinel/failover"},
		Topology: func() lab.Topology { return watchedTopology(3, 3) },
		Steps: []kit.Step{
			{
				Name: "ask",
				Do:   startWriter,
				Commands: []kit.Cmd{
					kit.At(sentinel1, "SENTINEL GET-MASTER-ADDR-BY-NAME mymaster"), kit.At(node1, "SET found yes"),
				},
				Look: []kit.Cmd{kit.At(sentinel1, "CLIENT LIST")},
				Checks: []kit.Check{
					expect.Get(node1, "found", "yes"),
					expectSentinelThenMaster(writerObserverVal).For(46),
					expectListensAtASentinel().For(46),
				},
			},
			{
				Name:     "kill",
				Answer:   answerWhoChooses,
				Commands: []kit.Cmd{kit.AtLab("kill " + node1)},
				Checks: []kit.Check{
					expect.Down(node1), expectNewMasterAgreed(node1),
					expectWritesContinue().For(46),
					expectConnectsToNewMaster().For(46),
					expectLossAtTheKill().For(46),
				},
			},
			{
				Name:     "planned",
				Answer:   expect.AnswerByValue(lostInPlannedFailoverVal, func(lost int) bool { return lost == 0 }, "no", "yes"),
				Do:       storeMaster,
				Commands: []kit.Cmd{kit.At(sentinel1, "SENTINEL FAILOVER mymaster")},
				Checks: []kit.Check{
					expectAnotherMaster().For(46),
					expectEpochIncreased().For(36),
					expectWritesReachNewMaster().For(46),
					expectNoStaleConnection().For(46),
					expectPlannedFailoverLoss().For(46),
				},
			},
		},
	})
}

// subscriberPattern matches a connection in CLIENT LIST that has subscribed to channels.
var subscriberPattern = regexp.MustCompile(` sub=[1-9]`)

// expectListensAtASentinel expects a sentinel to have a subscriber. It must be the client, because sentinels only subscribe at data nodes.
func expectListensAtASentinel() kit.Check {
	return expect.That("a sentinel has a client that subscribes to its events", "某个哨兵上有客户端订阅了它的事件",
		func(ctx context.Context, r *kit.Run) (string, error) {
			for _, s := range r.Lab.Sentinels() {
				v, err := expect.AskSentinel(ctx, r, s.ID(), "CLIENT", "LIST")
				if err != nil {
					return "", err
				}
				if sub := subscriberPattern.FindString(v.Raw()); sub != "" {
					r.Cite(ctx, strings.TrimSpace(sub), r.Say("channels that one client subscribes to", "一个客户端订阅的频道数"))
					return s.ID() + ": CLIENT LIST …" + sub, nil
				}
			}
			return "", r.Errorf("no sentinel has a subscriber", "没有哨兵有订阅者")
		}).In(expect.SyncWithin)
}

// answerWhoChooses returns "leader" if only elected sentinels have chosen a replica in this step.
func answerWhoChooses(_ context.Context, r *kit.Run) (string, error) {
	choices := expect.Events(r, matchEvent("", "+selected-slave"))
	for _, e := range choices {
		if _, elected := expect.FirstEvent(r, matchEvent(e.Node, "+elected-leader")); !elected {
			return "first", nil
		}
	}
	return "leader", expect.ErrorIf(r, len(choices) == 0, "no sentinel has chosen a replica", "还没有哨兵选定从节点")
}

func expectConnectsToNewMaster() kit.Check {
	return expect.That("the client tried the dead master, then reached the new one", "客户端连不上宕机的主节点，随后连上了新的主节点",
		expect.Using(writerObserverVal, func(_ context.Context, r *kit.Run, o *lab.Observer) (string, error) {
			refused, reached := 0, ""
			for _, d := range o.Seen().Dials {
				switch id := expect.NodeAt(r, d.Addr); {
				case id == node1 && d.Error != "":
					refused++
				case d.Error == "" && !strings.HasPrefix(id, "sentinel-"):
					reached = id
				}
			}
			seen := r.Say("%s at %s failed, the last connection is to %s", "连接 %[2]s 失败 %[1]s 次，最后连上的是 %[3]s",
				kit.Count(refused, "attempt", "attempts"), node1, reached)
			return seen, expect.ErrorIf(r, refused == 0 || reached != newMasterVal.Or(r, ""), "it should be the new master", "应该连上新的主节点")
		}))
}

const (
	earlierLostWritesVal     kit.Key[int]    = "lost-before"
	lostInPlannedFailoverVal kit.Key[int]    = "lost-by-plan-text"
	formerMasterVal          kit.Key[string] = "former-master"
)

// maxLostWrites is more than a kill can cost if nothing slows a replica down: the writes acknowledged in the last moment.
const maxLostWrites = 20

// checkOnlyLastWritesLost expects that the lost writes are the last ones before the kill, which had no time to reach a replica. So the new master
// must have no write from between them.
func checkOnlyLastWritesLost(ctx context.Context, r *kit.Run, master string, lost []lab.Stamp) error {
	n, err := r.Node(master)
	if err != nil || len(lost) == 0 {
		return err
	}
	var there []uint64
	if err := n.Client().LRange(ctx, writerListKey, 0, -1).ScanSlice(&there); err != nil {
		return err
	}
	first, last := slices.Min(lost), slices.Max(lost)
	between := func(s uint64) bool { return first < lab.Stamp(s) && lab.Stamp(s) < last }
	return expect.ErrorIf(r, slices.ContainsFunc(there, between), "older writes are lost, too", "更早的写入也丢了")
}

// expectLossAtTheKill expects that only the last acknowledged writes are lost, because the replicas were a moment behind.
func expectLossAtTheKill() kit.Check {
	return expect.That("only acknowledged writes of the last moment are lost", "已确认的写入中，最多只丢失最后一瞬间的",
		expect.Using(newMasterVal, func(ctx context.Context, r *kit.Run, master string) (string, error) {
			rep, err := verifyLedgerOn(ctx, r, master)
			if err != nil {
				return "", err
			}
			earlierLostWritesVal.Set(r, rep.Lost)
			r.Measure("acknowledged writes that the kill lost", "杀死主节点丢失的已确认写入", rep.Lost)
			seen := r.Say("%d acknowledged, %d lost", "已确认 %d 次，丢失 %d 次", rep.Acknowledged, rep.Lost)
			if r.Simulated() && rep.Lost > maxLostWrites {
				return seen, r.Errorf("more than %d are lost", "丢失超过 %d 次", maxLostWrites)
			}
			return seen, checkOnlyLastWritesLost(ctx, r, master, rep.LostStamps)
		}))
}

// storeMaster stores which node is master, and waits until the sentinels consider the killed one down. Otherwise the failover would
// wait for that node, which would only count as disconnected.
func storeMaster(ctx context.Context, r *kit.Run) error {
	from, err := newMasterVal.Get(r)
	if err != nil {
		return err
	}
	formerMasterVal.Set(r, from)
	return awaitReplicaInfo(ctx, r, sentinel1)
}

func expectAnotherMaster() kit.Check {
	return expect.That("the sentinels agree on yet another master", "哨兵又一致认定了另一个主节点",
		expect.Using(formerMasterVal, func(ctx context.Context, r *kit.Run, from string) (string, error) {
			return expectNewMasterAgreed(from).Probe(ctx, r)
		})).In(newMasterTimeout)
}

func expectWritesReachNewMaster() kit.Check {
	const length kit.Key[string] = "list-length"
	return expect.That("the client's writes arrive at the new master", "客户端的写入到达新主节点",
		expect.Using(newMasterVal, func(ctx context.Context, r *kit.Run, to string) (string, error) {
			now, err := expect.Ask(ctx, r, to, "LLEN", writerListKey)
			if err != nil {
				return "", err
			}
			before := length.Or(r, now)
			length.Set(r, now)
			r.Cite(ctx, now, r.Say("%s a moment ago", "刚才是 %s", before))
			return to + ": LLEN " + writerListKey + " " + now, expect.ErrorIf(r, before == now, "no write arrives", "没有写入到达")
		})).In(newMasterTimeout).Once()
}

// expectNoStaleConnection expects the client to have no connection left to the former master, which is running and would accept its writes.
func expectNoStaleConnection() kit.Check {
	return expect.That("none of the client's writing connections is left at the former master",
		"客户端在前一个主节点上没有残留的写入连接",
		expect.Using(formerMasterVal, func(ctx context.Context, r *kit.Run, from string) (string, error) {
			list, err := expect.Ask(ctx, r, from, "CLIENT", "LIST")
			if err != nil {
				return "", err
			}
			left := strings.Count(list, "cmd=rpush")
			return r.Say("%s, the former master, lists %s, %d with cmd=rpush, the client's write",
					"前一个主节点 %s 列出 %s 条连接，其中 %d 条是 cmd=rpush（客户端的写命令）",
					from, kit.Count(strings.Count(list, " cmd="), "connection", "connections"), left),
				expect.ErrorIf(r, left > 0, "the client still writes there", "客户端仍在那里写入")
		})).In(newMasterTimeout).Once()
}

// expectPlannedFailoverLoss counts the writes lost in the planned failover. Their number depends on timing, but some are always lost.
func expectPlannedFailoverLoss() kit.Check {
	return expect.That("writes acknowledged between promotion and announcement are gone", "在提升之后、公布之前确认的写入已丢失",
		expect.Using(newMasterVal, func(ctx context.Context, r *kit.Run, master string) (string, error) {
			rep, err := verifyLedgerOn(ctx, r, master)
			if err != nil {
				return "", err
			}
			lost := rep.Lost - earlierLostWritesVal.Or(r, 0)
			lostInPlannedFailoverVal.Set(r, lost)
			r.Measure("acknowledged writes that the planned failover lost", "计划内故障转移丢失的已确认写入", lost)
			return r.Say("%d acknowledged, %d of them lost by this failover", "已确认 %d 次，其中 %d 次因这次故障转移丢失", rep.Acknowledged, lost),
				expect.ErrorIf(r, lost == 0, "no acknowledged write is lost", "已确认的写入都没有丢失")
		})).In(newMasterTimeout)
}
