package main

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"
)

// handoverMargin is how long a client writes before and after a handover. By then it has asked for the cluster's map and has all its
// connections.
const handoverMargin = 200 * time.Millisecond

// measureHandover makes replicas take over from working masters with CLUSTER FAILOVER, in one cluster of each side in turn. A client writes
// keys of the master's slots all the time. Its longest wait is what the handover costs.
func measureHandover(ctx context.Context, b *bench) ([]resultRow, error) {
	order := []serverKind{redis, ours, controlRedis}
	clusters := map[serverKind]*testCluster{}
	for _, k := range order {
		c, err := b.startThreeShards(ctx, k, time.Second)
		if err != nil {
			return nil, err
		}
		defer c.kill()
		if err := c.awaitReady(ctx); err != nil {
			return nil, err
		}
		clusters[k] = c
	}
	waits, account := map[serverKind][]float64{}, map[serverKind]clientImpact{}
	for round := range b.scaledRounds(12) {
		for _, k := range order {
			// The other masters vote only once in a while about the same master, so each master has its turn.
			t, err := clusters[k].handOver(ctx, round%3)
			if err != nil {
				return nil, err
			}
			if err := b.endTraffic(ctx, t, k, account); err != nil {
				return nil, err
			}
			waits[k] = append(waits[k], millis(t.maxGap))
		}
		slices.Reverse(order)
		fmt.Fprint(b.progress, ".")
	}
	return append(handoverRows(waits), impactRows("manual failover", account)...), nil
}

func handoverRows(waits map[serverKind][]float64) []resultRow {
	real := slices.Concat(waits[redis], waits[controlRedis])
	return []resultRow{
		{label: "manual failover, longest wait for a write", unit: "ms", ours: median(waits[ours]), real: median(real),
			controlRatio: median(waits[controlRedis]) / median(waits[redis]), limit: limit{ratioAtMost, 1}},
		{label: "manual failover, longest wait of all", unit: "ms", ours: quantile(waits[ours], 1), real: quantile(real, 1), limit: limit{ratioAtMost, 1}},
	}
}

// handOver makes a master and its replica swap roles while a client writes.
func (c *testCluster) handOver(ctx context.Context, master int) (*trafficGenerator, error) {
	old, next := &c.nodes[master], &c.nodes[master+len(c.nodes)/2]
	t := startTraffic(ctx, c, "{"+keyInShard(master)+"}")
	if err := sleepUnlessCanceled(ctx, handoverMargin); err != nil {
		return t, err
	}
	if _, err := (*next).doOnce(ctx, "CLUSTER", "FAILOVER"); err != nil {
		return t, err
	}
	err := (*old).await(ctx, "it is a replica in sync", func(l *serverConn) (bool, error) {
		text, err := l.do("INFO", "replication")
		return strings.Contains(text, "master_link_status:up"), err
	})
	if err != nil {
		return t, err
	}
	*old, *next = *next, *old
	return t, sleepUnlessCanceled(ctx, handoverMargin)
}
