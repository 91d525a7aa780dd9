package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"time"
)

// maxGetLatencyMs is the limit for a GET's p99.9 during a full sync, in milliseconds.
const maxGetLatencyMs = 50

// syncResults are the figures of one kind of server.
type syncResults struct {
	syncSeconds []float64 // seconds
	getMillis   []float64 // milliseconds, of all rounds
}

// measureFullSync times full syncs: a new replica of the same kind, from REPLICAOF until its link to the master is up.
func measureFullSync(ctx context.Context, b *bench) ([]resultRow, error) {
	got := map[serverKind]*syncResults{ours: {}, redis: {}}
	order := []serverKind{redis, ours}
	for range b.scaledRounds(3) {
		for _, k := range order {
			master, err := b.filledServer(ctx, k)
			if err != nil {
				return nil, err
			}
			if err := b.syncOnce(ctx, master, got[k]); err != nil {
				return nil, fmt.Errorf("full sync of %s: %w", k, err)
			}
			fmt.Fprint(b.progress, ".")
		}
		order[0], order[1] = order[1], order[0]
	}
	a, r := got[ours], got[redis]
	return []resultRow{
		{label: "full sync", unit: "s", ours: median(a.syncSeconds), real: median(r.syncSeconds), ratio: medianRatio(a.syncSeconds, r.syncSeconds), limit: limit{ratioAtMost, 1.5}},
		{label: "GET meanwhile, p50", unit: "ms", ours: median(a.getMillis), real: median(r.getMillis)},
		{label: "GET meanwhile, p99.9", unit: "ms", ours: quantile(a.getMillis, 0.999), real: quantile(r.getMillis, 0.999), limit: limit{oursAtMost, maxGetLatencyMs}},
		{label: "GET meanwhile, longest", unit: "ms", ours: quantile(a.getMillis, 1), real: quantile(r.getMillis, 1)},
	}, nil
}

func (b *bench) syncOnce(ctx context.Context, master *server, f *syncResults) error {
	replica, err := b.start(ctx, master.kind)
	if err != nil {
		return err
	}
	defer replica.kill()
	l, err := dial(ctx, replica)
	if err != nil {
		return err
	}
	defer l.close()

	probeCtx, stop := context.WithCancel(ctx)
	defer stop()
	gets := make(chan probeResult, 1)
	go func() { gets <- probeGetLatency(probeCtx, master, b.scaledSize(datasetKeyCount)) }()

	began := time.Now()
	if _, err := l.do("REPLICAOF", "127.0.0.1", strconv.Itoa(master.port)); err != nil {
		return err
	}
	if err := l.awaitInfo(ctx, "replication", "master_link_status", "up"); err != nil {
		return err
	}
	f.syncSeconds = append(f.syncSeconds, time.Since(began).Seconds())
	stop()
	result := <-gets
	f.getMillis = append(f.getMillis, result.sinceDue...)
	if result.err != nil {
		return fmt.Errorf("probing the master: %w", result.err)
	}
	return replica.expectKeys(ctx, b.scaledSize(datasetKeyCount))
}

type probeResult struct {
	sinceDue  []float64 // from the time when each GET was due
	sinceSent []float64 // from the time when it was sent
	err       error
}

// probeInterval is the time from one GET to the next.
const probeInterval = time.Millisecond

// probeGetLatency sends GETs at a steady pace until ctx ends. If a GET had to wait because the one before it was late, its time counts from when it
// was due. Otherwise one long stall would look like a single slow reply.
func probeGetLatency(ctx context.Context, s *server, keys int) (p probeResult) {
	l, err := dial(ctx, s)
	if err != nil {
		return probeResult{err: err}
	}
	defer l.close()
	random := rand.New(rand.NewPCG(3, 4))
	for due := time.Now(); ctx.Err() == nil; due = due.Add(probeInterval) {
		from := due
		if wait := time.Until(due); wait > 0 {
			time.Sleep(wait) // the pace, not a wait for something
			from = time.Now()
		}
		sent := time.Now()
		if _, err := l.do("GET", datasetKey(random.IntN(keys))); err != nil {
			p.err = err
			return p
		}
		p.sinceDue, p.sinceSent = append(p.sinceDue, millis(time.Since(from))), append(p.sinceSent, millis(time.Since(sent)))
	}
	return p
}

// measurePartialSync times what a returning replica does: it sends PSYNC with the offset it has, and waits for +CONTINUE.
func measurePartialSync(ctx context.Context, b *bench) ([]resultRow, error) {
	took := map[serverKind][]float64{}
	masters := map[serverKind]*server{}
	for _, k := range []serverKind{redis, ours} {
		s, err := b.filledServer(ctx, k)
		if err != nil {
			return nil, err
		}
		replica, err := b.start(ctx, k, "--replicaof", "127.0.0.1 "+strconv.Itoa(s.port)) // makes the backlog
		if err != nil {
			return nil, err
		}
		defer replica.kill()
		if err := replica.awaitLinkUp(ctx); err != nil {
			return nil, err
		}
		masters[k] = s
	}
	for range b.scaledRounds(20) {
		for k, s := range masters {
			d, err := partialSyncOnce(ctx, s)
			if err != nil {
				return nil, fmt.Errorf("partial resync with %s: %w", k, err)
			}
			took[k] = append(took[k], millis(d))
		}
	}
	return []resultRow{{label: "partial resync", unit: "ms", ours: median(took[ours]), real: median(took[redis])}}, nil
}

func (s *server) awaitLinkUp(ctx context.Context) error {
	l, err := dial(ctx, s)
	if err != nil {
		return err
	}
	defer l.close()
	return l.awaitInfo(ctx, "replication", "master_link_status", "up")
}

func partialSyncOnce(ctx context.Context, master *server) (time.Duration, error) {
	ask, err := dial(ctx, master)
	if err != nil {
		return 0, err
	}
	defer ask.close()
	id, err := ask.info("replication", "master_replid")
	if err != nil {
		return 0, err
	}
	text, err := ask.info("replication", "master_repl_offset")
	if err != nil {
		return 0, err
	}
	offset, err := strconv.Atoi(text)
	if err != nil {
		return 0, err
	}
	began := time.Now()
	l, err := dial(ctx, master)
	if err != nil {
		return 0, err
	}
	defer l.close()
	for _, words := range [][]string{{"PING"}, {"REPLCONF", "listening-port", "1"}, {"REPLCONF", "capa", "eof", "capa", "psync2"}} {
		if _, err := l.do(words...); err != nil {
			return 0, err
		}
	}
	reply, err := l.do("PSYNC", id, strconv.Itoa(offset+1))
	if err == nil && !strings.HasPrefix(reply, "CONTINUE") {
		err = fmt.Errorf("PSYNC answered %q", reply)
	}
	return time.Since(began), err
}
