package bus

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/view"
	"redislab/node/redis/version"
)

// gossipSpreadLesson: how long it takes until all nodes know some news. The lesson measures six real nodes and simulates thousands.
func gossipSpreadLesson() kit.Exercise {
	return kit.Exercise{
		ID: "bus/spread", Chapter: chapterID, Items: []int{83, 300},
		After:    []string{"bus/pings"},
		Topology: func() lab.Topology { return lab.Cluster(3, 1) }, Short: clusterkit.WithGossipTimeout,
		Begin: func(_ context.Context, r *kit.Run) error {
			roundsForThousandVal.Set(r, simulateGossipRounds(1000)) // the question uses this number
			return nil
		},
		Steps: []kit.Step{
			{
				Name:   "six",
				Answer: answerWhenNodesAgree,
				Do:     measureEpochSpread,
				Look:   []kit.Cmd{kit.At(node1, "CLUSTER NODES"), kit.At(node2, "CLUSTER NODES")},
				Checks: []kit.Check{expectSlowerThanBroadcast().For(83), expectEpochsAgree()},
			},
			{
				Name:   "thousands",
				Answer: answerHowRoundsGrow,
				Do:     drawGossipRoundsChart,
				Checks: []kit.Check{expectRoundsGrowSlowly().For(300)},
			},
		},
	}
}

const (
	spreadTimeVal        kit.Key[time.Duration] = "known-after"
	wasBroadcastVal      kit.Key[bool]          = "broadcast"
	roundsChartVal       kit.Key[string]        = "rumour"
	roundsForThousandVal kit.Key[int]           = "rounds-1000"
)

// measureEpochSpread gives node-1 a new config epoch and measures how long others still have the old one. If node-1 happens to ping everybody
// at once, the time is too short to show. Then the next master gets a new epoch.
func measureEpochSpread(ctx context.Context, r *kit.Run) (err error) {
	var took time.Duration
	for _, id := range []string{node1, node2, node3} {
		before, beforeErr := unaskedPongs(ctx, r, id)
		took, err = bumpEpochAndAwaitSpread(ctx, r, id)
		after, afterErr := unaskedPongs(ctx, r, id)
		wasBroadcastVal.Set(r, after > before && r.Version().Behaves(version.Valkey81))
		if err = cmp.Or(beforeErr, err, afterErr); err != nil || took >= maxBroadcastTime || wasBroadcastVal.Or(r, false) {
			break
		}
	}
	spreadTimeVal.Set(r, took.Round(10*time.Millisecond))
	r.Measure("until all nodes know", "所有节点都知道，用了", took)
	return err
}

// expectEpochsAgree expects every node to know the highest config epoch of a master.
func expectEpochsAgree() kit.Check {
	return expect.That("all nodes know the new config epoch", "所有节点都知道了新的配置纪元", func(ctx context.Context, r *kit.Run) (string, error) {
		v, err := expect.ClusterNodes(ctx, r)
		if err != nil {
			return "", err
		}
		var newest view.Member
		for _, n := range v.Nodes {
			if me := n.Cluster.Me(); me.Role == view.Master && me.Epoch > newest.Epoch {
				newest = *me
			}
		}
		seen := r.Say("%s has epoch %d", "%s 的纪元是 %d", newest.Addr, newest.Epoch)
		for _, n := range v.Nodes {
			if m := n.Cluster.Member(newest.NodeID); m == nil || m.Epoch != newest.Epoch {
				return seen, r.Errorf("%s doesn't know that yet", "%s 还不知道", n.ID)
			}
		}
		return seen, nil
	}).In(expect.GossipWithin)
}

// unaskedPongs returns how many more pongs a node has sent than it has received pings. Only a broadcast raises that number.
func unaskedPongs(ctx context.Context, r *kit.Run, node string) (int64, error) {
	text, err := expect.Ask(ctx, r, node, "CLUSTER", "INFO")
	info := view.ParseInfo(text)
	return view.Number(info, "cluster_stats_messages_pong_sent", 0) - view.Number(info, "cluster_stats_messages_ping_received", 0), err
}

func answerWhenNodesAgree(_ context.Context, r *kit.Run) (string, error) {
	took, err := spreadTimeVal.Get(r)
	return expect.Either(took < maxBroadcastTime || wasBroadcastVal.Or(r, false), "at-once", "later"), err
}

// bumpEpochAndAwaitSpread gives a master a new epoch and returns how long it takes until all others know it.
func bumpEpochAndAwaitSpread(ctx context.Context, r *kit.Run, master string) (time.Duration, error) {
	from := r.Lab.Clock().Now() // a busy machine can only make the measured time longer
	if _, err := expect.Ask(ctx, r, master, "CLUSTER", "BUMPEPOCH"); err != nil {
		return 0, err
	}
	mine, err := expect.Member(ctx, r, master, master)
	if err != nil {
		return 0, err
	}
	err = r.Until(ctx, clusterkit.LongElectionTimeout, r.Say("waiting until all nodes have the new epoch", "等待所有节点得到新纪元"), func(ctx context.Context) error {
		for _, id := range clusterkit.OtherRunningNodes(r, master) {
			m, err := expect.Member(ctx, r, id, master)
			if err != nil || m.Epoch < mine.Epoch { // an election may have raised it further
				return cmp.Or(err, r.Errorf("%s has the old one", "%s 还是旧的", id))
			}
		}
		return nil
	})
	return r.Lab.Clock().Now().Sub(from), err
}

// maxBroadcastTime is longer than it takes to send a message to every node.
const maxBroadcastTime = 100 * time.Millisecond

func expectSlowerThanBroadcast() kit.Check {
	return expect.Stored(spreadTimeVal, "it took longer than one message to each node would, unless Valkey sent those", "比给每个节点各发一条消息要久，除非 Valkey 做了广播", func(r *kit.Run, took time.Duration) (string, error) {
		if wasBroadcastVal.Or(r, false) {
			return r.Say("%s, by a broadcast", "%s，通过广播", kit.Seconds(took)), nil
		}
		seen := r.Say("%s; direct messages take under %s", "%s；直接发送消息用不了 %s",
			kit.Seconds(took), kit.Seconds(maxBroadcastTime))
		return seen, expect.ErrorIf(r, took < maxBroadcastTime, "sooner than %s", "早于 %s", kit.Seconds(maxBroadcastTime))
	})
}

// simulateGossipRounds simulates n nodes. In each round every node tells one random node what it knows. It returns after how many rounds all nodes
// know what one knew.
func simulateGossipRounds(n int) int {
	random := rand.New(rand.NewPCG(1, uint64(n)))
	knows, count := make([]bool, n), 1
	knows[0] = true
	for round := 1; ; round++ {
		before := slices.Clone(knows)
		for i := range n {
			if other := random.IntN(n); before[i] && !knows[other] {
				knows[other] = true
				count++
			}
		}
		if count == n {
			return round
		}
	}
}

func drawGossipRoundsChart(_ context.Context, r *kit.Run) error {
	var lines []string
	for _, n := range []int{10, 100, 1000, 10_000} {
		needed := simulateGossipRounds(n)
		lines = append(lines, fmt.Sprintf("%6d  %s %d", n, strings.Repeat("█", needed), needed))
	}
	roundsChartVal.Set(r, strings.Join(lines, "\n"))
	return nil
}

func expectRoundsGrowSlowly() kit.Check {
	return expect.That("a thousand times as many nodes need less than four times as many rounds", "节点是一千倍，轮数不到四倍", func(_ context.Context, r *kit.Run) (string, error) {
		few, many := simulateGossipRounds(10), simulateGossipRounds(10_000)
		seen := r.Say("a model needs %d rounds for 10 nodes, and %d for 10000", "模型中，10 个节点需要 %d 轮，10000 个需要 %d 轮", few, many)
		return seen, expect.ErrorIf(r, many >= 4*few, "four times as many or more", "达到四倍或更多")
	})
}

func answerHowRoundsGrow(context.Context, *kit.Run) (string, error) {
	return expect.Either(simulateGossipRounds(10_000) < 2*simulateGossipRounds(1000), "few", "ten"), nil
}
