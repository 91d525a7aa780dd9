package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/node/redis/slot"
	"redislab/node/resp"
)

// clustersAtOnce is how many clusters of each side lose their master in one round. They can run together, because they hardly do anything
// but wait.
const clustersAtOnce = 5

// measureElection times what a client of a cluster sees when a master is killed: the time until its slots accept a write again.
func measureElection(ctx context.Context, b *bench) (rows []resultRow, err error) {
	kills := b.kills
	if b.quick {
		kills = min(kills, clustersAtOnce)
	}
	for _, timeout := range []time.Duration{time.Second, 5 * time.Second} {
		got := map[serverKind][]float64{}
		phase := rand.New(rand.NewPCG(6, uint64(timeout)))
		for left := kills; left > 0; left -= clustersAtOnce {
			if err := b.electionRound(ctx, timeout, min(left, clustersAtOnce), phase.Float64(), got); err != nil {
				return nil, err
			}
			fmt.Fprint(b.progress, ".")
		}
		rows = append(rows, electionRows(timeout, got)...)
	}
	return rows, nil
}

// electionRows has limits that 77 failovers of real clusters have kept. The medians of two sets of real failovers differ by up to a tenth.
func electionRows(timeout time.Duration, got map[serverKind][]float64) []resultRow {
	what := fmt.Sprintf("cluster failover, node-timeout %d ms", timeout.Milliseconds())
	real, t := slices.Concat(got[redis], got[controlRedis]), timeout.Seconds()
	return []resultRow{
		{label: what, unit: "s", ours: median(got[ours]), real: median(real), controlRatio: median(got[controlRedis]) / median(got[redis]), limit: limit{ratioAtMost, maxFailoverRatio}},
		{label: what + ", shortest", unit: "s", ours: quantile(got[ours], 0), real: quantile(real, 0), limit: limit{oursAtLeast, t + 0.8}},
		{label: what + ", longest", unit: "s", ours: quantile(got[ours], 1), real: quantile(real, 1), limit: limit{oursAtMost, 1.5*t + 2.1}},
	}
}

// electionRound kills a master in each of several clusters. How long an election takes depends on when the nodes have pinged each other,
// which they do at least every half node-timeout. So the kills are spread over that time, at the same moments on both sides.
func (b *bench) electionRound(ctx context.Context, timeout time.Duration, count int, phase float64, got map[serverKind][]float64) error {
	var all []*testCluster
	defer func() {
		for _, c := range all {
			c.kill()
		}
	}()
	var kinds []serverKind
	for i := range count {
		kinds = append(kinds, ours, []serverKind{redis, controlRedis}[i%2])
	}
	for _, k := range kinds {
		c, err := b.startThreeShards(ctx, k, timeout)
		if err != nil {
			return err
		}
		all = append(all, c)
	}
	for _, c := range all {
		if err := c.awaitReady(ctx); err != nil {
			return err
		}
	}
	return measureConcurrently(ctx, kinds, got, func(ctx context.Context, i int) (time.Duration, error) {
		part := (float64(i/2) + phase) / float64(count)
		if err := sleepUnlessCanceled(ctx, time.Duration((1+part)*float64(timeout/2))); err != nil {
			return 0, err
		}
		return all[i].killMaster(ctx)
	})
}

// startThreeShards starts three masters, each with a replica.
func (b *bench) startThreeShards(ctx context.Context, k serverKind, timeout time.Duration) (*testCluster, error) {
	return b.startCluster(ctx, k, []int{slotsPerShard, slotsPerShard, slot.Count - 2*slotsPerShard}, true, "--cluster-node-timeout", strconv.FormatInt(timeout.Milliseconds(), 10))
}

const slotsPerShard = slot.Count / 3

// keyInShard returns a key in a slot of one of three masters, given by its number.
func keyInShard(master int) string {
	for i := 0; ; i++ {
		if key := strconv.Itoa(i); min(slot.Of([]byte(key))/slotsPerShard, 2) == master {
			return key
		}
	}
}

// killMaster kills the first master, and returns for how long its slots accepted no writes.
func (c *testCluster) killMaster(ctx context.Context) (time.Duration, error) {
	links, err := dialAll(ctx, c.nodes[1:])
	if err != nil {
		return 0, err
	}
	defer closeAll(links)
	w := &clusterWriter{links: links, killedMasterAddr: c.nodes[0].addr(), key: keyInShard(0)}
	began := time.Now()
	c.nodes[0].kill()
	err = w.retryUntilWritten(ctx)
	return time.Since(began), err
}

// clusterWriter is a client that wants to write a key. It asks the nodes that it knows in turn, and follows their redirections.
type clusterWriter struct {
	links            []*serverConn
	killedMasterAddr string // address of the master that dies
	key              string
}

func (w *clusterWriter) retryUntilWritten(ctx context.Context) error {
	ctx, stop := context.WithTimeout(ctx, failoverDeadline)
	defer stop()
	for i := 0; ; i++ {
		_, err := w.links[i%len(w.links)].do("SET", w.key, "after")
		refused, isReply := errors.AsType[resp.Error](err)
		if err == nil || !isReply {
			return err
		}
		if f := strings.Fields(string(refused)); f[0] == "MOVED" && f[2] != w.killedMasterAddr {
			if err = tryWrite(ctx, f[2], w.key); err == nil {
				return nil
			}
		}
		if late := sleepUnlessCanceled(ctx, pollInterval); late != nil {
			return errors.Join(fmt.Errorf("the slots have no new master: %w", late), err)
		}
	}
}
