package bus

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/node/redis/bus"
	"redislab/node/redis/version"
)

// pingsLesson: how often a node sends pings, to which nodes, and how large they are.
func pingsLesson() kit.Exercise {
	return kit.Exercise{
		ID: "bus/pings", Chapter: chapterID, Items: []int{92, 93, 94, 95, 245, 246, 314},
		After: []string{"bus/greeting"}, Needs: []backend.Capability{backend.CanRecord},
		Topology: func() lab.Topology {
			return lab.Cluster(3, 1, lab.Set("cluster-node-timeout", "15000"))
		},
		Begin: clusterkit.RecordBus,
		Steps: []kit.Step{
			{
				Name:   "often",
				Answer: answerHowOftenItPings,
				Do:     countPings,
				Look:   []kit.Cmd{kit.At(node1, "CLUSTER INFO"), kit.At(node1, "CONFIG GET cluster-node-timeout")},
				Checks: []kit.Check{expectFewPings().For(92, 245)},
			},
			{
				Name:   "about",
				Answer: answerHowManyGossipEntries,
				Do:     clusterkit.StoreSamplePing,
				Checks: []kit.Check{expectThreeGossipEntries().For(95, 246), expectPingSize().For(314)},
			},
			{
				Name:     "timeout",
				Answer:   answerDoesItPingMore,
				Commands: []kit.Cmd{kit.At(node1, "CONFIG SET cluster-node-timeout 2000")},
				Look:     []kit.Cmd{kit.At(node1, "CLUSTER INFO")},
				Checks:   []kit.Check{expectPingsMoreThanOthers().For(93, 94)},
				Pitfalls: []kit.Pitfall{{Name: "longer", Commands: []kit.Cmd{kit.At(node1, "CONFIG SET cluster-node-timeout 30000")}}},
			},
		},
	}
}

// packetRate is a number of packets per second.
type packetRate float64

func pingRate(packets int, took time.Duration) packetRate {
	return packetRate(float64(packets) / took.Seconds())
}

func (r packetRate) String() string { return fmt.Sprintf("%.1f/s", float64(r)) }

const defaultPingRateVal kit.Key[packetRate] = "pings-slow"

// countPings counts the pings from node-1 for a few seconds. If there are none, it waits for the first.
func countPings(ctx context.Context, r *kit.Run) error {
	from := r.Lab.Clock().Now()
	if err := r.Sleep(ctx, 6*time.Second); err != nil {
		return err
	}
	return r.Until(ctx, expect.GossipWithin, r.Say("waiting for pings from %s", "等待 %s 的 ping", node1), func(context.Context) error {
		by, _ := countPingsSince(r, from)
		if by[node1] == 0 {
			return r.Errorf("none so far", "还没有")
		}
		often := pingRate(by[node1], r.Lab.Clock().Now().Sub(from))
		defaultPingRateVal.Set(r, often)
		r.Measure("pings that node-1 sends", "node-1 发送的 ping", often)
		return nil
	})
}

// expectFewPings expects at most two pings a second. A busy machine can only reduce their number.
func expectFewPings() kit.Check {
	return expect.Stored(defaultPingRateVal, "node-1 sends two pings a second at most", "node-1 每秒最多发送两个 ping", func(r *kit.Run, often packetRate) (string, error) {
		seen := r.Say("pings sent by node-1: %s", "node-1 发送 ping 的频率：%s", often.String())
		return seen, expect.ErrorIf(r, often > 2.5, "more than two a second", "每秒超过两个")
	})
}

func answerHowOftenItPings(_ context.Context, r *kit.Run) (string, error) {
	often, err := defaultPingRateVal.Get(r)
	switch {
	case often > 25:
		return "fifty", err
	case often > 4:
		return "ten", err
	}
	return "one", err
}

// gossipEntriesPerPing is how many other nodes a ping mentions in a healthy cluster.
const gossipEntriesPerPing = 3

func expectThreeGossipEntries() kit.Check {
	return expect.Stored(clusterkit.SamplePingVal, "a ping mentions three of the five others", "一个 ping 提到其他五个节点中的三个", func(r *kit.Run, p lab.BusPacket) (string, error) {
		return r.Say("a ping of %s has gossip about %d of the %d other nodes",
				"%s 的一个 ping 提到其他 %[3]d 个节点中的 %[2]d 个",
				p.From, len(p.Gossip), len(r.Lab.Nodes())-1),
			expect.ErrorIf(r, len(p.Gossip) != gossipEntriesPerPing, "not %d", "不是 %d 个", gossipEntriesPerPing)
	})
}

func answerHowManyGossipEntries(_ context.Context, r *kit.Run) (string, error) {
	p, err := clusterkit.SamplePingVal.Get(r)
	return map[int]string{2: "two", gossipEntriesPerPing: "three", 5: "all"}[len(p.Gossip)], err
}

// The sizes of a ping's parts, in bytes.
const (
	headerBytes           = 2256
	gossipEntryBytes      = 104
	shardIDExtensionBytes = 48 // the extension with the shard's ID
	redis8ExtensionBytes  = 48 // another one that Redis 8 adds
)

func expectPingSize() kit.Check {
	return expect.Stored(clusterkit.SamplePingVal, "it has 2256 bytes, 104 for each node that it mentions, and 48 for each extension, such as a shard ID", "它有 2256 字节，每提到一个节点再加 104 字节，每个扩展（如分片 ID）再加 48 字节", func(r *kit.Run, p lab.BusPacket) (string, error) {
		want := headerBytes + gossipEntryBytes*len(p.Gossip)
		if p.ExtensionsLen() > 0 {
			want += shardIDExtensionBytes
		}
		if r.Version().Behaves(version.Redis80) && p.Size > want {
			want += redis8ExtensionBytes
		}
		seen := r.Say("%d bytes = %d + %d × %d + %d of extensions", "%d 字节 = %d + %d × %d + 扩展 %d",
			p.Size, headerBytes, len(p.Gossip), gossipEntryBytes, p.Size-headerBytes-gossipEntryBytes*len(p.Gossip))
		return seen, expect.ErrorIf(r, p.Size != want, "not %d", "不是 %d 字节", want)
	})
}

// shortTimeoutSinceVal is when node-1 was first seen with the timeout of 2 s.
const shortTimeoutSinceVal kit.Key[time.Time] = "impatient-since"

// countPingsSince counts the pings since a moment: by sender, and for node-1 by receiver.
func countPingsSince(r *kit.Run, from time.Time) (by, to map[string]int) {
	by, to = map[string]int{}, map[string]int{}
	for _, p := range clusterkit.RecordedPackets(r, func(p lab.BusPacket) bool { return p.Type == bus.Ping && p.At.After(from) }) {
		by[p.From]++
		if p.From == node1 {
			to[p.To]++
		}
	}
	return by, to
}

// expectPingsMoreThanOthers compares node-1 with the nodes that still have the long timeout. All of them run on the same machine,
// so its load does not matter.
func expectPingsMoreThanOthers() kit.Check {
	const enough = 10
	return expect.That("node-1 pings every other node, and more than twice as often as any of them does",
		"node-1 反复 ping 其他每个节点，次数比其中任何一个都多一倍以上",
		func(ctx context.Context, r *kit.Run) (string, error) {
			if v, err := expect.ConfigValue(ctx, r, node1, "cluster-node-timeout"); err != nil || v != "2000" {
				shortTimeoutSinceVal.Set(r, time.Time{})
				return v, cmp.Or(err, r.Errorf("the timeout of %s is not 2000", "%s 的超时不是 2000", node1))
			}
			from, now := shortTimeoutSinceVal.Or(r, time.Time{}), r.Lab.Clock().Now()
			if from.IsZero() {
				shortTimeoutSinceVal.Set(r, now)
				return "", r.Errorf("counting has just begun", "刚刚开始计数")
			}
			by, to := countPingsSince(r, from)
			r.Measure("pings with a timeout of 2 s", "超时为 2 秒时的 ping", pingRate(by[node1], now.Sub(from)))
			var err error
			for _, id := range clusterkit.OtherRunningNodes(r, node1) {
				if by[node1] < enough || by[node1] <= 2*by[id] || to[id] < 2 {
					err = r.Errorf("too few compared with %s", "与 %s 相比还不够多", id)
				}
			}
			return r.Say("pings by %s; from node-1 to %s", "发出的 ping：%s；node-1 发给：%s",
				clusterkit.FormatByNode(by), clusterkit.FormatByNode(to)), err
		}).In(expect.GossipWithin)
}

func answerDoesItPingMore(_ context.Context, r *kit.Run) (string, error) {
	by, _ := countPingsSince(r, shortTimeoutSinceVal.Or(r, time.Time{}))
	same := slices.ContainsFunc(clusterkit.OtherRunningNodes(r, node1), func(id string) bool { return by[node1] <= 2*by[id] })
	return expect.Either(same, "same", "more"), nil
}
