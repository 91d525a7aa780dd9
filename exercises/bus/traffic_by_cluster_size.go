package bus

import (
	"context"
	"fmt"
	"time"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/node/redis/bus"
)

const (
	smallClusterSize = 8
	largeClusterSize = 2 * smallClusterSize
)

// trafficLesson: how much traffic the bus causes with eight nodes, with sixteen nodes, and with a longer timeout.
func trafficLesson() kit.Exercise {
	return kit.Exercise{
		ID: "bus/traffic", Chapter: chapterID, Items: []int{315, 316},
		After: []string{"bus/pings"}, Needs: []backend.Capability{backend.CanRecord},
		Topology: func() lab.Topology {
			return lab.Cluster(smallClusterSize, 0, lab.Set("cluster-node-timeout", "15000"))
		},
		Short: clusterkit.WithGossipTimeout,
		Begin: clusterkit.StoreNodeTimeout,
		Steps: []kit.Step{
			{
				Name:   "twice",
				Answer: answerHowMuchMoreTraffic,
				Do:     measureBothSizes,
				Checks: []kit.Check{
					expectTrafficMoreThanDoubled().For(315), expect.ClusterInfo(node1, "cluster_known_nodes", fmt.Sprint(largeClusterSize)),
				},
			},
			{
				Name:   "longer",
				Answer: answerDoesTimeoutHelp,
				Do:     measureLongerTimeout,
				Checks: []kit.Check{expectFewerPingsWithLongerTimeout().For(315, 316), expectTimeoutDoubled()},
			},
		},
	}
}

// busTraffic is a summary of the recorded bus traffic.
type busTraffic struct {
	packets, bytes int
	duration       time.Duration
	nodePairs      map[[2]string]bool // the sender and the receiver of each packet
	pingsBySender  map[string]int     // number of pings by sender
}

const (
	smallTrafficVal         kit.Key[busTraffic] = "traffic-small"
	largeTrafficVal         kit.Key[busTraffic] = "traffic-large"
	longerTimeoutTrafficVal kit.Key[busTraffic] = "traffic-longer"
)

func (t busTraffic) formatRate() string {
	return fmt.Sprintf("%.0f kB/s", float64(t.bytes)/1000/t.duration.Seconds())
}

// recordTraffic records the bus for some time, and continues until enough returns true. On a busy machine the nodes need longer.
func recordTraffic(ctx context.Context, r *kit.Run, to kit.Key[busTraffic], enough func(busTraffic) bool) error {
	span, err := r.Patience(ctx, time.Minute, 6*time.Second) // until the nodes have settled into a steady rhythm
	if err != nil {
		return err
	}
	rec, err := r.Lab.RecordBus()
	if err != nil {
		return err
	}
	defer rec.Stop()
	from := r.Lab.Clock().Now()
	if err := r.Sleep(ctx, span); err != nil {
		return err
	}
	return r.Until(ctx, clusterkit.LongElectionTimeout, r.Say("listening to the nodes", "监听节点之间的通信"), func(context.Context) error {
		t := busTraffic{duration: r.Lab.Clock().Now().Sub(from), nodePairs: map[[2]string]bool{}, pingsBySender: map[string]int{}}
		for _, p := range rec.Packets() {
			t.packets++
			t.bytes += p.Size
			if p.Type == bus.Ping {
				t.pingsBySender[p.From]++
			}
			t.nodePairs[[2]string{p.From, p.To}] = true
		}
		to.Set(r, t)
		return expect.ErrorIf(r, !enough(t), "%s so far", "目前 %s", t.formatRate())
	})
}

// allHeardEachOther reports whether each of this many nodes has heard from all others.
func (t busTraffic) allHeardEachOther(nodes int) bool { return len(t.nodePairs) >= nodes*(nodes-1) }

func measureTrafficAtSize(ctx context.Context, r *kit.Run, to kit.Key[busTraffic], nodes int) error {
	err := recordTraffic(ctx, r, to, func(t busTraffic) bool { return t.allHeardEachOther(nodes) })
	r.Measure(fmt.Sprint(nodes, " nodes"), fmt.Sprint(nodes, " 个节点"), to.Or(r, busTraffic{}).formatRate())
	return err
}

// measureBothSizes records eight nodes, adds eight more, and records again.
func measureBothSizes(ctx context.Context, r *kit.Run) error {
	if err := measureTrafficAtSize(ctx, r, smallTrafficVal, smallClusterSize); err != nil {
		return err
	}
	for i := smallClusterSize + 1; i <= largeClusterSize; i++ {
		spec := backend.NodeSpec{ID: fmt.Sprint("node-", i), Cluster: true, Directives: r.Lab.Topology().Nodes[0].Directives}
		if _, err := r.Lab.AddNode(ctx, spec); err != nil {
			return err
		}
	}
	return measureTrafficAtSize(ctx, r, largeTrafficVal, largeClusterSize)
}

// expectTrafficMoreThanDoubled expects every node to hear from all others. This means more than twice the traffic, but that can only be measured
// where no other work slows some of the nodes down.
func expectTrafficMoreThanDoubled() kit.Check {
	return expect.That("each of eight nodes hears 7 others, each of sixteen hears 15", "八个节点各自收到另外 7 个的消息，十六个节点各自收到另外 15 个的消息", func(_ context.Context, r *kit.Run) (string, error) {
		a, b := smallTrafficVal.Or(r, busTraffic{}), largeTrafficVal.Or(r, busTraffic{})
		var err error
		switch {
		case !a.allHeardEachOther(smallClusterSize) || !b.allHeardEachOther(largeClusterSize):
			err = r.Errorf("some nodes have not heard from all others", "有的节点还没有收到所有其他节点的消息")
		case r.Simulated() && 5*b.bytes < 11*a.bytes:
			err = r.Errorf("the traffic has not more than doubled", "流量没有增加到两倍以上")
		}
		return r.Say("sender-receiver pairs heard: %d of %d × %d, at %s; %d of %d × %d, at %s",
			"有消息往来的收发节点对：%d 对（共 %d × %d），%s；%d 对（共 %d × %d），%s",
			len(a.nodePairs), smallClusterSize, smallClusterSize-1, a.formatRate(),
			len(b.nodePairs), largeClusterSize, largeClusterSize-1, b.formatRate()), err
	})
}

func answerHowMuchMoreTraffic(_ context.Context, r *kit.Run) (string, error) {
	return expect.Either(len(largeTrafficVal.Or(r, busTraffic{}).nodePairs) > 3*len(smallTrafficVal.Or(r, busTraffic{}).nodePairs), "more", "twice"), nil
}

// pingsByTimeoutGroup counts the pings of the first nodes, and of those that were added later and get twice the timeout.
func (t busTraffic) pingsByTimeoutGroup() (usual, doubled int) {
	for i := range smallClusterSize {
		usual += t.pingsBySender[fmt.Sprint("node-", i+1)]
		doubled += t.pingsBySender[fmt.Sprint("node-", i+1+smallClusterSize)]
	}
	return usual, doubled
}

// longerTimeoutPingsLess reports whether the half with the longer timeout sends clearly fewer pings.
func (t busTraffic) longerTimeoutPingsLess() bool {
	usual, doubled := t.pingsByTimeoutGroup()
	return doubled > 0 && 10*doubled < 9*usual
}

// measureLongerTimeout gives half of the nodes twice the timeout and records all nodes at the same time. Other work on the machine then
// slows both halves equally.
func measureLongerTimeout(ctx context.Context, r *kit.Run) error {
	const some = 200 // pings
	longer := fmt.Sprint("CONFIG SET cluster-node-timeout ", 2*clusterkit.NodeTimeoutVal.Or(r, 0).Milliseconds())
	for i := smallClusterSize + 1; i <= largeClusterSize; i++ {
		if err := clusterkit.SendHidden(ctx, r, fmt.Sprint("node-", i), longer); err != nil {
			return err
		}
	}
	err := recordTraffic(ctx, r, longerTimeoutTrafficVal, func(t busTraffic) bool { return t.longerTimeoutPingsLess() && t.packets > some })
	usual, doubled := longerTimeoutTrafficVal.Or(r, busTraffic{}).pingsByTimeoutGroup()
	r.Measure("pings of 8 nodes", "8 个节点的 ping", usual)
	r.Measure("pings of 8 nodes with twice the timeout", "8 个超时加倍的节点的 ping", doubled)
	return err
}

func expectTimeoutDoubled() kit.Check {
	node := fmt.Sprint("node-", largeClusterSize)
	return expect.That(node+" has twice the timeout", node+" 的超时已加倍",
		expect.Using(clusterkit.NodeTimeoutVal, func(ctx context.Context, r *kit.Run, usual time.Duration) (string, error) {
			return expect.Config(node, clusterkit.NodeTimeoutDirective, fmt.Sprint(2*usual.Milliseconds())).Probe(ctx, r)
		}))
}

func expectFewerPingsWithLongerTimeout() kit.Check {
	return expect.That("the nodes with twice the timeout send clearly fewer pings", "超时加倍的节点发送的 ping 明显更少", func(_ context.Context, r *kit.Run) (string, error) {
		t := longerTimeoutTrafficVal.Or(r, busTraffic{})
		usual, doubled := t.pingsByTimeoutGroup()
		seen := r.Say("pings: %d with the usual timeout, %d with twice that", "ping：原超时 %d 个，两倍超时 %d 个", usual, doubled)
		return seen, expect.ErrorIf(r, !t.longerTimeoutPingsLess(), "not clearly fewer", "没有明显更少")
	})
}

func answerDoesTimeoutHelp(_ context.Context, r *kit.Run) (string, error) {
	return expect.Either(longerTimeoutTrafficVal.Or(r, busTraffic{}).longerTimeoutPingsLess(), "less", "same"), nil
}
