package documents

import (
	"context"
	"slices"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/view"
	"redislab/node/redis/bus"
	"redislab/node/redis/slot"
)

// heartbeatSample is how many of the latest packets a rule for heartbeats judges. So it forgets what a node said
// before the learner changed it.
const heartbeatSample = 30

func isPingOrPong(p lab.BusPacket) bool { return p.Type == bus.Ping || p.Type == bus.Pong }

// latestHeartbeats returns that sample, or an error while there are too few.
func latestHeartbeats(r *kit.Run, h busHistory) ([]lab.BusPacket, error) {
	all := h.where(isPingOrPong)
	if len(all) < heartbeatSample {
		return nil, stillListening(r)
	}
	return all[len(all)-heartbeatSample:], nil
}

// sendsOnlyHeartbeats is the rule that members of a healthy cluster send neither MEET nor FAIL. It judges the latest
// two seconds, so it sees what nodes send once a second, and forgets what the learner has caused.
func sendsOnlyHeartbeats(_ context.Context, r *kit.Run, h busHistory) error {
	from := r.Lab.Clock().Now().Add(-2 * time.Second)
	if from.Before(h.since) {
		return stillListening(r)
	}
	for _, p := range h.where(func(p lab.BusPacket) bool { return p.At.After(from) }) {
		if p.Type == bus.Meet || p.Type == bus.Fail {
			return r.Errorf("%s has sent a %s packet", "%s 发送了 %s 消息", p.From, p.Type)
		}
	}
	return nil
}

func stillListening(r *kit.Run) error {
	return r.Errorf("the lab is still listening to the bus", "实验环境还在监听集群总线")
}

// headerRule returns the rule that each heartbeat agrees with its sender's own line of CLUSTER NODES.
func headerRule(part kit.Text, agrees func(lab.BusPacket, *view.Member) bool) busRule {
	return func(ctx context.Context, r *kit.Run, h busHistory) error {
		sample, err := latestHeartbeats(r, h)
		if err != nil {
			return err
		}
		v, err := expect.ClusterNodes(ctx, r)
		if err != nil {
			return err
		}
		for _, p := range sample {
			if sender := v.Node(p.From).Cluster.Me(); sender != nil && !agrees(p, sender) {
				return r.Errorf("a %s from %s lacks its %s", "%[2]s 发出的 %[1]s 里没有它的%[3]s", p.Type, p.From, r.In(part))
			}
		}
		return nil
	}
}

// headersHaveSlots judges only masters, since a replica sends its master's slots.
func headersHaveSlots() busRule {
	return headerRule(kit.T("slots", "槽"), func(p lab.BusPacket, sender *view.Member) bool {
		var own slot.Set
		for _, s := range sender.Slots {
			own.Add(s.First, s.Last)
		}
		return sender.Role == view.Replica || *p.Slots == own
	})
}

func headersHaveRoleAndEpoch() busRule {
	return headerRule(kit.T("role or epoch", "角色或纪元"), func(p lab.BusPacket, sender *view.Member) bool {
		if sender.Role == view.Replica {
			return p.Flags&bus.Replica != 0 && p.Master != ""
		}
		return p.Flags&bus.Master != 0 && p.Master == "" && p.ConfigEpoch == sender.Epoch
	})
}

// gossipsAboutThree is the rule that the fullest PING and the fullest PONG each tell of three other nodes. Suspected
// nodes come on top. It holds for clusters of 5 to 39 nodes.
func gossipsAboutThree(_ context.Context, r *kit.Run, h busHistory) error {
	sample, err := latestHeartbeats(r, h)
	if err != nil {
		return err
	}
	fullest := map[bus.Type]int{}
	for _, p := range sample {
		count := 0
		for _, entry := range p.Gossip {
			if entry.Flags&bus.PFail == 0 && entry.ID != p.Sender {
				count++
			}
		}
		fullest[p.Type] = max(fullest[p.Type], count)
	}
	for _, kind := range []bus.Type{bus.Ping, bus.Pong} {
		if fullest[kind] != 3 {
			return r.Errorf("a %s gossips about up to %s, not 3", "%s 最多带着 %s 个节点的信息，而不是 3 个",
				kind, kit.Count(fullest[kind], "node", "nodes"))
		}
	}
	return nil
}

// expectGossipingPings expects a node to send and get heartbeats during the step, and to know the masters from them.
func expectGossipingPings(node string) kit.Check {
	name := kit.Textf("%s exchanges PING and PONG, and knows the slots of all masters",
		"%s 在收发 PING 和 PONG，并知道所有主节点的槽", node)
	counted := expect.Provided(expect.BusMessagesRise(node, "ping_sent"), expect.BusMessagesRise(node, "pong_received"),
		expect.BusMessagesRise(node, "ping_received"), expectKnowsMasters(node))
	return withBusRules(counted, sendsOnlyHeartbeats, headersHaveSlots(), headersHaveRoleAndEpoch(), gossipsAboutThree).
		Named(name.En, name.Zh)
}

// expectKnowsMasters expects an observer to list each master with the slots and the epoch of that master's own line.
func expectKnowsMasters(observer string) kit.Check {
	return kit.Check{Probe: func(ctx context.Context, r *kit.Run) (string, error) {
		v, err := expect.ClusterNodes(ctx, r)
		if err != nil {
			return "", err
		}
		id := r.Expand(observer)
		for _, n := range v.WithoutOutsiders().Nodes {
			own, known := n.Cluster.Me(), v.Node(id).Cluster.Member(n.ID)
			isCurrent := known != nil && known.Epoch == own.Epoch && slices.Equal(known.Slots, own.Slots)
			if len(own.Slots) > 0 && !isCurrent {
				return "", r.Errorf("%s doesn't know the slots and the epoch of %s", "%s 还不知道 %s 的槽和纪元", id, n.ID)
			}
		}
		return "", nil
	}}
}

// meetsThenPongs is the rule that lone nodes begin with MEET, and that each MEET gets a PONG at once, and then a PING.
func meetsThenPongs(_ context.Context, r *kit.Run, h busHistory) error {
	if !beganApartVal.Or(r, false) || !h.isWhole() || !isCalmTurn(r) {
		return nil
	}
	if first := h.packets[0]; first.Type != bus.Meet {
		return r.Errorf("%s began with a %s, not with MEET", "%s 最先发送的是 %s，不是 MEET", first.From, first.Type)
	}
	for i, meet := range h.packets {
		if meet.Type != bus.Meet {
			continue
		}
		later := h.packets[i:]
		pong := slices.IndexFunc(later, isPacket(bus.Pong, meet.To, meet.From))
		if pong < 0 || !r.AtMost(later[pong].At.Sub(meet.At), promptPacketTime) {
			return r.Errorf("%s hasn't answered the MEET of %s with PONG",
				"%s 没有用 PONG 回复 %s 的 MEET", meet.To, meet.From)
		}
		if !slices.ContainsFunc(later[pong:], isPacket(bus.Ping, meet.From, meet.To)) {
			return r.Errorf("%s hasn't sent %s a PING yet", "%s 还没有向 %s 发送 PING", meet.From, meet.To)
		}
	}
	return nil
}

// promptPacketTime is less than a node's tick. So a packet that comes this soon after its cause is not a periodic one.
const promptPacketTime = 50 * time.Millisecond

func isPacket(kind bus.Type, from, to string) func(lab.BusPacket) bool {
	return func(p lab.BusPacket) bool { return p.Type == kind && p.From == from && p.To == to }
}

// What the cluster was like when the learner's turn began.
const (
	beganApartVal        kit.Key[bool] = "began-apart"
	beganWithoutSlotsVal kit.Key[bool] = "began-without-slots"
)

// storeAssemblyState stores these two values.
func storeAssemblyState(ctx context.Context, r *kit.Run) error {
	v, err := expect.ClusterNodes(ctx, r)
	knowsOthers := func(n view.NodeView) bool { return len(n.Cluster.Members) > 1 }
	hasSlots := func(n view.NodeView) bool { return len(n.Cluster.Me().Slots) > 0 }
	beganApartVal.Set(r, !slices.ContainsFunc(v.Nodes, knowsOthers))
	beganWithoutSlotsVal.Set(r, !slices.ContainsFunc(v.Nodes, hasSlots))
	return err
}

// withAssemblyRules is withBusRules for rules that need storeAssemblyState.
func withAssemblyRules(c kit.Check, rules ...busRule) kit.Check {
	c = withBusRules(c, rules...)
	c.Begin = expect.Sequence(c.Begin, storeAssemblyState) // after the recording has begun, so that it misses nothing
	return c
}

// staysDownUntilCovered is the rule that no node calls the cluster online before each slot has been claimed.
func staysDownUntilCovered(_ context.Context, r *kit.Run, h busHistory) error {
	if !beganWithoutSlotsVal.Or(r, false) || !h.isWhole() || mayServeWhileUncovered(r) {
		return nil
	}
	var claimed slot.Set
	for _, p := range h.where(isPingOrPong) {
		for _, s := range p.Slots.Ranges() {
			claimed.Add(s.First, s.Last)
		}
		if claimed.Len() == view.SlotCount {
			break
		}
		if !p.Down {
			return r.Errorf("%s was online with only %d of the slots",
				"只分配了 %[2]d 个槽，%[1]s 就已上线", p.From, claimed.Len())
		}
	}
	return nil
}
