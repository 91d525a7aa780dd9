package main

import (
	"context"
	"fmt"
	"slices"
	"time"
)

// aofLoads returns loads of SETs with an append-only file. With "always", a client waits for the disk, so there are fewer commands.
func aofLoads() []benchmarkLoad {
	rate := limit{ratioAtLeast, 1}
	return []benchmarkLoad{
		{test: "SET", pipeline: 1, commandCount: 100_000, fsync: "everysec", rateLimit: rate}, {test: "SET", pipeline: 16, commandCount: 800_000, fsync: "everysec", rateLimit: rate},
		{test: "SET", pipeline: 1, commandCount: 40_000, fsync: "always", rateLimit: rate}, {test: "SET", pipeline: 16, commandCount: 400_000, fsync: "always", rateLimit: rate},
	}
}

// measureAOFWrites measures what appendonly costs clients that write.
func measureAOFWrites(ctx context.Context, b *bench) ([]resultRow, error) {
	var rows []resultRow
	for _, l := range aofLoads() {
		servers, err := b.startWithControls(ctx, "--appendonly", "yes", "--appendfsync", l.fsync, "--auto-aof-rewrite-percentage", "0")
		if err != nil {
			return nil, err
		}
		l.commandCount = b.scaledSize(l.commandCount)
		got, err := b.runInterleaved(ctx, servers, l)
		killAll(servers)
		if err != nil {
			return nil, err
		}
		rows = append(rows, l.rows(got)[0])
	}
	return rows, nil
}

// aofResults are the figures of one server with a log of a million commands.
type aofResults struct {
	loadSeconds, rewriteSeconds []float64 // seconds
	getMillis                   []float64 // milliseconds, the 99.9th percentile of each rewrite
}

// measureAOF times the start from a log of a million commands and its rewrite, and GETs meanwhile.
func measureAOF(ctx context.Context, b *bench) ([]resultRow, error) {
	directives := []string{"--appendonly", "yes", "--auto-aof-rewrite-percentage", "0"}
	servers, err := b.startWithControls(ctx, directives...)
	if err != nil {
		return nil, err
	}
	defer func() { killAll(servers) }()
	got := map[serverKind]*aofResults{ours: {}, redis: {}, controlRedis: {}}
	for _, s := range servers {
		l, err := dial(ctx, s)
		if err != nil {
			return nil, err
		}
		err = fillDataset(l, b.scaledSize(datasetKeyCount))
		l.close()
		if err != nil {
			return nil, fmt.Errorf("filling %s: %w", s.kind, err)
		}
	}
	order := []int{0, 1, 2}
	for range b.scaledRounds(5) {
		for _, i := range order {
			s := servers[i]
			s.kill()
			began := time.Now()
			if servers[i], err = b.startIn(ctx, s.kind, s.dir, directives...); err != nil {
				return nil, err
			}
			got[s.kind].loadSeconds = append(got[s.kind].loadSeconds, time.Since(began).Seconds())
		}
		slices.Reverse(order)
		fmt.Fprint(b.progress, ".")
	}
	for range b.scaledRounds(5) {
		for _, i := range order {
			if err := b.rewriteOnce(ctx, servers[i], got[servers[i].kind]); err != nil {
				return nil, fmt.Errorf("rewriting the log of %s: %w", servers[i].kind, err)
			}
		}
		slices.Reverse(order)
		fmt.Fprint(b.progress, ".")
	}
	return aofRows(got), nil
}

// rewriteWindow is how long GETs are timed from the beginning of a rewrite. It is the same for all servers, because a percentile of a few
// GETs during a quick rewrite cannot be compared with that of many during a slow one.
const rewriteWindow = 3 * time.Second

func (b *bench) rewriteOnce(ctx context.Context, s *server, f *aofResults) error {
	syncDisks() // otherwise, data that others have left to be written would slow down the first server
	l, err := dial(ctx, s)
	if err != nil {
		return err
	}
	defer l.close()
	probeCtx, stop := context.WithCancel(ctx)
	defer stop()
	gets := make(chan probeResult, 1)
	go func() { gets <- probeGetLatency(probeCtx, s, b.scaledSize(datasetKeyCount)) }()
	began := time.Now()
	if _, err := l.do("BGREWRITEAOF"); err != nil {
		return err
	}
	if err := l.awaitInfo(ctx, "persistence", "aof_rewrite_in_progress", "0"); err != nil {
		return err
	}
	f.rewriteSeconds = append(f.rewriteSeconds, time.Since(began).Seconds())
	time.Sleep(time.Until(began.Add(rewriteWindow)))
	stop()
	result := <-gets
	f.getMillis = append(f.getMillis, quantile(result.sinceDue, 0.999))
	return result.err
}

func aofRows(got map[serverKind]*aofResults) []resultRow {
	timed := func(what, unit string, of func(*aofResults) []float64) resultRow {
		a, first, second := of(got[ours]), of(got[redis]), of(got[controlRedis])
		return resultRow{label: what, unit: unit, ours: median(a), real: median(first), ratio: medianRatio(a, first),
			controlRatio: medianRatio(second, first), limit: limit{ratioAtMost, 1}}
	}
	return []resultRow{
		timed("load of a log of SETs", "s", func(f *aofResults) []float64 { return f.loadSeconds }),
		timed("rewrite of that log", "s", func(f *aofResults) []float64 { return f.rewriteSeconds }),
		timed("GET during the rewrite, p99.9", "ms", func(f *aofResults) []float64 { return f.getMillis }),
	}
}
