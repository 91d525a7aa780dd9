package main

import (
	"context"
	"fmt"
	"time"

	"redislab/node/redis/slot"
)

// await asks a server again and again until something is true.
func (s *server) await(ctx context.Context, what string, is func(*serverConn) (bool, error)) error {
	l, err := dial(ctx, s)
	if err != nil {
		return err
	}
	defer l.close()
	for {
		if ok, err := is(l); ok || err != nil {
			return err
		}
		if err := sleepUnlessCanceled(ctx, 5*time.Millisecond); err != nil {
			return fmt.Errorf("waiting until %s on %s: %w", what, s.kind, err)
		}
	}
}

// measureCluster does what measureThroughput and measureMemory do, for nodes that own all slots of a cluster.
func measureCluster(ctx context.Context, b *bench) ([]resultRow, error) {
	var servers []*server
	for _, k := range []serverKind{redis, ours, controlRedis} {
		c, err := b.startCluster(ctx, k, []int{slot.Count}, false)
		if err != nil {
			return nil, err
		}
		defer c.kill()
		if err := c.awaitReady(ctx); err != nil {
			return nil, err
		}
		servers = append(servers, c.nodes[0])
	}
	var rows []resultRow
	for _, l := range loads() {
		l.commandCount, l.rateLimit = b.scaledSize(l.commandCount), limit{ratioAtLeast, 0.95}
		got, err := b.runInterleaved(ctx, servers, l)
		if err != nil {
			return nil, err
		}
		rows = append(rows, l.rows(got)[:2]...)
	}
	var cost [2]memoryPerKey
	for i, s := range []*server{servers[1], servers[0]} {
		var err error
		if cost[i], err = b.fillAndMeasure(ctx, s); err != nil {
			return nil, err
		}
	}
	rows = append(rows, resultRow{label: "memory per key (RSS)", unit: "B", ours: cost[0].rss, real: cost[1].rss, limit: limit{ratioAtMost, 1}})
	for i := range rows {
		rows[i].label = "cluster mode: " + rows[i].label
	}
	return rows, nil
}
