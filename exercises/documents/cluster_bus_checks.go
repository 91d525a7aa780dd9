package documents

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/node/client/clusteradmin"
	"redislab/node/redis/bus"
)

// expectUsualBusPort expects a node's bus port to be its port plus 10000, unless the learner has chosen one.
func expectUsualBusPort(node string) kit.Check {
	const offset = 10000
	return kit.Check{Probe: func(ctx context.Context, r *kit.Run) (string, error) {
		chosen, err := expect.ConfigValue(ctx, r, node, "cluster-port")
		if err != nil || chosen != "0" {
			return "", err
		}
		text, err := expect.Ask(ctx, r, node, "CLUSTER", "NODES")
		if err != nil {
			return "", err
		}
		members, err := clusteradmin.ParseMembers(text)
		for _, m := range members {
			port, _ := strconv.Atoi(m.Addr[strings.LastIndex(m.Addr, ":")+1:]) // 0 fails below
			if m.Is("myself") && m.BusPort != strconv.Itoa(port+offset) {
				return m.Addr + "@" + m.BusPort, r.Errorf("the bus port isn't the port plus 10000", "总线端口不是端口加 10000")
			}
		}
		return "", err
	}}
}

// expectGossip expects a PING and a PONG that describe their sender, and a few other nodes. It holds in a lab that
// can't record its bus.
func expectGossip() kit.Check {
	const recorderVal kit.Key[*lab.BusRecorder] = "gossip-recorder"
	const maxEntries = 3 // in a cluster of up to 39 nodes, none of which is suspected
	begin := func(_ context.Context, r *kit.Run) error {
		if earlier := recorderVal.Or(r, nil); earlier != nil {
			earlier.Stop()
		}
		if recorder, err := r.Lab.RecordBus(); err == nil {
			recorderVal.Set(r, recorder)
		}
		return nil
	}
	probe := func(_ context.Context, r *kit.Run) (string, error) {
		recorder := recorderVal.Or(r, nil)
		if recorder == nil {
			return "", nil
		}
		telling := slices.DeleteFunc(recorder.Packets(), func(p lab.BusPacket) bool {
			return len(p.Gossip) == 0 || len(p.Gossip) > maxEntries || p.Slots.Len() == 0
		})
		for _, kind := range []bus.Type{bus.Ping, bus.Pong} {
			if !slices.ContainsFunc(telling, func(p lab.BusPacket) bool { return p.Type == kind }) {
				return "", r.Errorf("no %s has had its sender's slots and a few other nodes yet",
					"还没有 %s 带着发送者的槽和少数几个其他节点", strings.ToUpper(kind.String()))
			}
		}
		recorder.Stop()
		return "", nil
	}
	return kit.Check{Begin: begin, Probe: probe}
}

// pingCount is how many pings a node had sent at a time.
type pingCount struct {
	Sent int64
	At   time.Time
}

const firstPingCountVal kit.Key[pingCount] = "first-ping-count"

func startCountingPings(ctx context.Context, r *kit.Run) error {
	sent, err := expect.BusMessages(ctx, r, node2, "ping_sent")
	if err != nil {
		return err
	}
	firstPingCountVal.Set(r, pingCount{sent, r.Lab.Clock().Now()})
	return expect.MarkTurn(ctx, r)
}

// countPings returns how many pings node-2 has sent during the step, and in what time.
func countPings(ctx context.Context, r *kit.Run) (count int64, took time.Duration, err error) {
	if len(expect.Events(r, isUpheaval)) > 0 { // each new link begins with a ping, and a restart resets the counter
		if err := startCountingPings(ctx, r); err != nil {
			return 0, 0, err
		}
	}
	first := firstPingCountVal.Or(r, pingCount{})
	sent, err := expect.BusMessages(ctx, r, node2, "ping_sent")
	return sent - first.Sent, r.Lab.Clock().Now().Sub(first.At), err
}

// expectPingRate expects one ping a second, and at most one more to each node per half node timeout. In real time, a
// busy machine may send fewer.
func expectPingRate() kit.Check {
	const otherNodes = 5
	c := expect.That("node-2 sends about one ping a second", "node-2 每秒大约发送一个 ping",
		func(ctx context.Context, r *kit.Run) (string, error) {
			timeout, err := nodeTimeoutOf(ctx, r, node2)
			if err != nil {
				return "", err
			}
			count, took, err := countPings(ctx, r)
			if err != nil {
				return "", err
			}
			seen := r.Say("%s in %s", "%[2]s 内 %[1]s 个", kit.Count(int(count), "ping", "pings"), kit.Seconds(took))
			r.Cite(ctx, "", seen)
			window, least := 2*time.Second, 1.0
			if r.Simulated() {
				window, least = 10*time.Second, 0.8*took.Seconds()
			}
			if took < window {
				return seen, r.Errorf("the lab counts for %s", "实验环境要统计 %s", kit.Seconds(window))
			}
			most := took.Seconds() + 1 + otherNodes*max(1, 2*took.Seconds()/timeout.Seconds())
			isOff := float64(count) < least || float64(count) > most
			return seen, expect.ErrorIf(r, isOff, "expected %.0f to %.0f", "应为 %.0f 到 %.0f 个", least, most)
		})
	c.Begin = startCountingPings
	return c.In(expect.GossipWithin).Once()
}

// pingsOnEveryTick reports whether node-2 has sent about ten pings a second, or more.
func pingsOnEveryTick(ctx context.Context, r *kit.Run) (bool, error) {
	const minTicks = 9
	count, took, err := countPings(ctx, r)
	return float64(count) >= minTicks*max(1, took.Seconds()), err
}

func nodeTimeoutOf(ctx context.Context, r *kit.Run, node string) (time.Duration, error) {
	ms, err := expect.ConfigValue(ctx, r, node, clusterkit.NodeTimeoutDirective)
	if err != nil {
		return 0, err
	}
	return time.ParseDuration(ms + "ms")
}
