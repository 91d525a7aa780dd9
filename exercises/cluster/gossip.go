package cluster

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/view"
	"redislab/node/redis/bus"
	"redislab/node/redis/version"
)

// gossipLesson: what nodes tell each other, packet by packet, from a quiet minute to the election of a new master.
func gossipLesson() kit.Exercise {
	return kit.Exercise{
		ID: "cluster/gossip", Chapter: chapterID, Items: []int{86, 87, 89, 90, 91, 100, 163, 200, 242, 244},
		Since: version.Redis70,
		After: []string{"cluster/bus", "cluster/suspicion"}, Needs: []backend.Capability{backend.CanFault, backend.CanRecord},
		Topology: func() lab.Topology { return lab.Cluster(3, 1) }, Short: clusterkit.WithGossipTimeout,
		Begin: clusterkit.RecordBus,
		Steps: []kit.Step{
			{
				Name:   "ping",
				Answer: answerHowManyAPingMentions,
				Do:     clusterkit.StoreSamplePing,
				Look:   []kit.Cmd{kit.At(node1, "CLUSTER NODES"), kit.At(node1, "CLUSTER INFO")},
				Checks: []kit.Check{expectHasSections("sender", "slots", "gossip").For(86, 244), expectPingHasGossip().For(89)},
			},
			{
				Name:     "silence",
				Answer:   answerWhatComesFirst,
				Do:       recordReactionToSilence,
				Commands: []kit.Cmd{kit.AtLab("cut " + node1 + " " + node3 + " bus")},
				Look:     []kit.Cmd{kit.At(node1, "CLUSTER LINKS"), kit.At(node1, "CLUSTER NODES")},
				Checks: []kit.Check{
					expectAfterTimeoutFraction(reconnectDelayVal, 0.5, "half the node timeout after an unanswered ping, node-1 opens a new connection to node-3",
						"ping 没有响应，过了节点超时的一半，node-1 重新连接 node-3").For(163),
					expectAfterTimeoutFraction(suspicionDelayVal, 1, "after the whole node timeout, node-1 marks node-3 as fail?", "过完整个超时，node-1 给 node-3 标上 fail?").For(100),
					expectMentionsSuspicion().For(86),
					expect.Considers(node1, node3, view.HealthPFail),
				},
			},
			{
				Name:     "fail",
				Answer:   answerHowTheOthersHear,
				Commands: []kit.Cmd{kit.AtLab("heal"), kit.AtLab("kill " + node3)},
				Look:     []kit.Cmd{kit.At(node2, "CLUSTER NODES"), kit.At(node5, "CLUSTER INFO")},
				Checks: []kit.Check{
					expectSharedFailMessages().For(91),
					expect.BusMessagesRise(node5, "fail_received", "fail_sent").For(87, 200), // node-5 may be the one that detects the failure
					expect.BusMessagesRise(node5, "ping_sent").For(87, 200), expect.BusMessagesRise(node5, "pong_sent").For(87, 200),
				},
			},
			{
				Name:   "promoted",
				Answer: answerHowANewMasterBegins,
				Do:     awaitPromotion,
				Look:   []kit.Cmd{kit.At(node1, "CLUSTER NODES"), kit.At(node1, "CLUSTER INFO")},
				Checks: []kit.Check{expectStartsWithPongs().For(90, 242), expectPingsAreAnswered().For(90), expectPromotedIsMaster()},
			},
		},
	}
}

const (
	reconnectDelayVal  kit.Key[time.Duration] = "linked-anew" // time since the unanswered ping
	suspicionDelayVal  kit.Key[time.Duration] = "suspected"
	promotedReplicaVal kit.Key[string]        = "promoted"
)

func expectPromotedIsMaster() kit.Check {
	return expect.That("the replica of node-3 is a master now", "node-3 的从节点已成为主节点",
		expect.Using(promotedReplicaVal, func(ctx context.Context, r *kit.Run, id string) (string, error) {
			return expect.Role(id, "master").Probe(ctx, r)
		}))
}

func expectHasSections(want ...string) kit.Check {
	list := strings.Join(want, ", ")
	return expect.Stored(clusterkit.SamplePingVal, "a ping of node-1 has these parts: "+list, "node-1 的一个 ping 由这些部分组成："+list,
		func(r *kit.Run, p lab.BusPacket) (string, error) {
			seen := clusterkit.FormatPacket(p)
			for _, name := range want {
				if !strings.Contains(seen, " "+name+" ") {
					return seen, r.Errorf("no part %s", "没有 %s 部分", name)
				}
			}
			return r.Say("%s, with slots %s and %s", "%s，带有槽 %s 和 %s 条 gossip",
				p, p.Slots, kit.Count(len(p.Gossip), "gossip entry", "gossip entries")), nil
		})
}

// expectPingHasGossip expects a ping to contain all of the sender's slots, and to mention only some of the other nodes.
func expectPingHasGossip() kit.Check {
	return expect.Stored(clusterkit.SamplePingVal,
		"it has the sender's slots 0-5460, and mentions some of the other nodes",
		"它带有发送者的槽 0-5460，并提到其他节点中的一部分",
		func(r *kit.Run, p lab.BusPacket) (string, error) {
			others := len(r.Lab.Nodes()) - 1
			seen := r.Say("the ping of %s has slots %s, and gossip about %d of the %d other nodes",
				"%s 的 ping 带有槽 %s，并提到其他 %[4]d 个节点中的 %[3]d 个", p.From, p.Slots, len(p.Gossip), others)
			switch {
			case p.Slots.String() != "0-5460":
				return seen, r.Errorf("the slots are not 0-5460", "槽不是 0-5460")
			case len(p.Gossip) == 0 || len(p.Gossip) >= others:
				return seen, r.Errorf("it should mention some of the others, not all", "应该只提到其中一部分")
			}
			return seen, nil
		})
}

// recordReactionToSilence records in the background what node-1 does while node-3 does not answer.
func recordReactionToSilence(ctx context.Context, r *kit.Run) error {
	before, err := linkOpenedAt(ctx, r)
	if err != nil {
		return err
	}
	r.Background(func(ctx context.Context) {
		for r.Sleep(ctx, 50*time.Millisecond) == nil {
			line, err := clusterNodesLine(ctx, r, node1, node3)
			if err != nil || line.pingSentUnixMs == 0 {
				continue
			}
			pinged := time.UnixMilli(line.pingSentUnixMs)
			if made, err := linkOpenedAt(ctx, r); err == nil && made.After(before) && reconnectDelayVal.Or(r, 0) == 0 {
				reconnectDelayVal.Set(r, made.Sub(pinged))
			}
			if strings.Contains(line.flags, "fail?") {
				suspicionDelayVal.Set(r, r.Lab.Clock().Now().Sub(pinged))
				return
			}
		}
	})
	return nil
}

// linkOpenedAt returns when node-1 opened its connection to node-3, according to CLUSTER LINKS. It returns the zero time if
// there is no connection.
func linkOpenedAt(ctx context.Context, r *kit.Run) (time.Time, error) {
	all, err := busLinks(ctx, r, node1)
	for _, l := range all {
		if l.Direction == "to" && l.Node == r.Expand("{id:node-3}") {
			return time.UnixMilli(l.CreateTime), nil
		}
	}
	return time.Time{}, err
}

// expectAfterTimeoutFraction expects that something has happened, and not before this part of the node timeout had passed since the ping.
func expectAfterTimeoutFraction(what kit.Key[time.Duration], part float64, en, zh string) kit.Check {
	return expect.That(en, zh, func(_ context.Context, r *kit.Run) (string, error) {
		took, err := what.Get(r)
		if err != nil {
			return "", r.Errorf("it has not happened", "还没有发生")
		}
		whole := clusterkit.NodeTimeoutVal.Or(r, 0)
		if minimum := time.Duration(part * float64(whole)); took < minimum {
			err = r.Errorf("sooner than %s", "早于 %s", kit.Seconds(minimum))
		}
		return r.Say("after %s; the node timeout is %s", "过了 %s；节点超时是 %s", kit.Seconds(took), kit.Seconds(whole)), err
	}).In(expect.GossipWithin)
}

// expectMentionsSuspicion expects a message in which node-1 tells another node about its suspicion.
func expectMentionsSuspicion() kit.Check {
	return expect.That("node-1 tells other nodes that node-3 is fail?", "node-1 在消息里告诉其他节点：node-3 是 fail?",
		func(_ context.Context, r *kit.Run) (string, error) {
			id := r.Expand("{id:node-3}")
			told := clusterkit.RecordedPackets(r, func(p lab.BusPacket) bool {
				return p.From == node1 && slices.ContainsFunc(p.Gossip, func(g bus.Gossip) bool { return g.ID == id && g.Flags&bus.PFail != 0 })
			})
			if len(told) == 0 {
				return "", r.Errorf("%s has not mentioned it", "%s 还没有提到", node1)
			}
			return r.Say("%s, with gossip: node-3 fail?", "%s，gossip 中有 node-3 fail?", told[0]), nil
		}).In(expect.GossipWithin)
}

// failMessages lists the messages that report node-3 as failed.
func failMessages(r *kit.Run) []lab.BusPacket {
	id := r.Expand("{id:node-3}")
	return clusterkit.RecordedPackets(r, func(p lab.BusPacket) bool { return p.Type == bus.Fail && p.Subject == id })
}

// expectSharedFailMessages expects every running node to have received or sent a FAIL message about node-3.
func expectSharedFailMessages() kit.Check {
	return expect.That("each living node has received a FAIL message, or sent one", "每个在线节点都收到了 FAIL 消息，或者自己就是发送者",
		func(_ context.Context, r *kit.Run) (string, error) {
			fails := failMessages(r)
			if len(fails) == 0 {
				return "", r.Errorf("no FAIL message so far", "还没有 FAIL 消息")
			}
			knows := map[string]bool{}
			var ways []string
			for _, p := range fails {
				knows[p.From], knows[p.To] = true, true
				ways = append(ways, p.From+" → "+p.To)
			}
			seen := "FAIL " + strings.Join(ways, ", ")
			for _, id := range clusterkit.OtherRunningNodes(r, node3) {
				if !knows[id] {
					return seen, r.Errorf("%s has neither sent nor received one", "%s 没有收发过", id)
				}
			}
			r.Measure("from the first FAIL message to the last", "从第一条 FAIL 消息到最后一条", fails[len(fails)-1].At.Sub(fails[0].At))
			return seen, nil
		}).In(clusterkit.LongElectionTimeout)
}

// awaitPromotion waits until node-3's replica has taken over its slots.
func awaitPromotion(ctx context.Context, r *kit.Run) error {
	return r.Until(ctx, clusterkit.LongElectionTimeout, r.Say("waiting for a replica to replace %s", "等待从节点接替 %s", node3), func(ctx context.Context) error {
		n, err := r.Lab.FindOwner(ctx, view.SlotCount-1)
		if err == nil && n.ID() == node3 {
			err = r.Errorf("%s still has the slots", "%s 仍持有这些槽", node3)
		}
		if err == nil {
			promotedReplicaVal.Set(r, n.ID())
		}
		return err
	})
}

// firstPacketsAsMaster returns, for each other node, the first message in which the promoted node calls itself a master.
func firstPacketsAsMaster(r *kit.Run) map[string]lab.BusPacket {
	from := promotedReplicaVal.Or(r, "")
	first := map[string]lab.BusPacket{}
	for _, p := range slices.Backward(clusterkit.RecordedPackets(r, func(p lab.BusPacket) bool { return p.From == from && p.Flags&bus.Master != 0 })) {
		if next, found := first[p.To]; found && p.Type == bus.Ping && next.Type == bus.Pong && next.At.Sub(p.At) < clusterkit.EventTimeTolerance {
			continue // a routine ping has just overtaken the announcement
		}
		first[p.To] = p
	}
	return first
}

func expectStartsWithPongs() kit.Check {
	return expect.That("the new master's first message to each other node is a PONG", "新主节点发给其他每个节点的第一条消息都是 PONG",
		func(_ context.Context, r *kit.Run) (string, error) {
			first := firstPacketsAsMaster(r)
			for _, id := range clusterkit.OtherRunningNodes(r, promotedReplicaVal.Or(r, "")) {
				if p, told := first[id]; !told || p.Type != bus.Pong {
					return fmt.Sprint(first), r.Errorf("the first one to %s was no PONG", "发给 %s 的第一条不是 PONG", id)
				}
			}
			return r.Say("%s began with a PONG to all %d others", "%s 向其他 %d 个节点都先发了 PONG",
				promotedReplicaVal.Or(r, ""), len(first)), nil
		}).In(expect.SyncWithin)
}

// expectPingsAreAnswered compares the pings from one node to another with the pongs that came back. Some may be missing, because
// the connection may have been replaced.
func expectPingsAreAnswered() kit.Check {
	return expect.That("otherwise pongs answer pings: node-2 answers at least half of node-1's",
		"其他时候，pong 是对 ping 的响应：node-1 的 ping 至少一半得到 node-2 的响应",
		func(_ context.Context, r *kit.Run) (string, error) {
			pings := clusterkit.RecordedPackets(r, func(p lab.BusPacket) bool { return p.Type == bus.Ping && p.From == node1 && p.To == node2 })
			pongs := clusterkit.RecordedPackets(r, func(p lab.BusPacket) bool { return p.Type == bus.Pong && p.From == node2 && p.To == node1 })
			return r.Say("%[1]s sent %[3]s to %[2]s, and %[2]s sent %[4]s back",
					"%[1]s 向 %[2]s 发送了 %[3]s 个 ping，%[2]s 发回 %[4]s 个 pong",
					node1, node2, kit.Count(len(pings), "ping", "pings"), kit.Count(len(pongs), "pong", "pongs")),
				expect.ErrorIf(r, len(pongs) == 0 || 2*len(pongs) < len(pings), "most pings have no answer", "大多数 ping 没有得到响应")
		})
}

func answerHowManyAPingMentions(_ context.Context, r *kit.Run) (string, error) {
	p, err := clusterkit.SamplePingVal.Get(r)
	switch len(p.Gossip) {
	case 0:
		return "none", err
	case len(r.Lab.Nodes()) - 1:
		return "all", err
	}
	return "some", err
}

func answerWhatComesFirst(_ context.Context, r *kit.Run) (string, error) {
	doubt, err := suspicionDelayVal.Get(r)
	again, notLinked := reconnectDelayVal.Get(r)
	return expect.Either(notLinked == nil && again < doubt, "connects", "suspects"), err
}

func answerHowTheOthersHear(_ context.Context, r *kit.Run) (string, error) {
	return expect.Either(len(failMessages(r)) > 0, "message", "gossip"), nil
}

func answerHowANewMasterBegins(_ context.Context, r *kit.Run) (string, error) {
	return firstPacketsAsMaster(r)[node1].Type.String(), nil
}
