package clusterkit

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/node/redis/bus"
)

const (
	BusRecorderVal    kit.Key[*lab.BusRecorder] = "recorder"
	SamplePingVal     kit.Key[lab.BusPacket]    = "ping"
	samplePingTextVal kit.Key[string]           = "ping-text"
)

// RecordBus starts recording the cluster bus into BusRecorderVal, and stores the node timeout.
func RecordBus(ctx context.Context, r *kit.Run) error {
	rec, err := r.Lab.RecordBus()
	if err != nil {
		return err
	}
	BusRecorderVal.Set(r, rec)
	return StoreNodeTimeout(ctx, r)
}

// StoreNodeTimeout stores the node timeout. Prose shows it as {val:node-timeout}.
func StoreNodeTimeout(ctx context.Context, r *kit.Run) error {
	ms, err := expect.ConfigValue(ctx, r, node1, "cluster-node-timeout")
	if err != nil {
		return err
	}
	d, err := time.ParseDuration(ms + "ms")
	NodeTimeoutVal.Set(r, d)
	return err
}

// RecordedPackets lists the recorded packets for which is returns true.
func RecordedPackets(r *kit.Run, is func(lab.BusPacket) bool) []lab.BusPacket {
	r.CiteSource(kit.FromBus)
	return slices.DeleteFunc(BusRecorderVal.Or(r, nil).Packets(), func(p lab.BusPacket) bool { return !is(p) })
}

// StoreSamplePing waits for some pings from node-1 and stores the one that mentions the most other nodes.
func StoreSamplePing(ctx context.Context, r *kit.Run) error {
	const some = 5
	return r.Until(ctx, expect.GossipWithin, r.Say("waiting for pings from %s", "等待 %s 的 ping", node1), func(context.Context) error {
		pings := RecordedPackets(r, func(p lab.BusPacket) bool { return p.Type == bus.Ping && p.From == node1 })
		if len(pings) < some {
			return r.Errorf("%d of %d", "收到 %d 个，需要 %d 个", len(pings), some)
		}
		fullest := slices.MaxFunc(pings, func(a, b lab.BusPacket) int { // Valkey's first pings lack the extensions
			return cmp.Or(cmp.Compare(len(a.Gossip), len(b.Gossip)), cmp.Compare(a.Size, b.Size))
		})
		SamplePingVal.Set(r, fullest)
		samplePingTextVal.Set(r, FormatPacket(fullest))
		return nil
	})
}

// FormatPacket formats a packet: one line per part, with its size in bytes.
func FormatPacket(p lab.BusPacket) string {
	lines := []string{p.String()}
	for _, s := range p.Sections() {
		lines = append(lines, fmt.Sprintf("%6d  %-7s %s", s.Size, s.Name, s.Text))
	}
	return strings.Join(lines, "\n")
}
