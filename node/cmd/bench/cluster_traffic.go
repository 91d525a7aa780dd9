package main

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	goredis "github.com/redis/go-redis/v9"
)

// writeInterval is the time between two writes of a traffic. A program that only waits for answers would put more load on the cluster that answers
// faster.
const writeInterval = time.Millisecond

// trafficGenerator is a program that writes and reads its own keys through go-redis' cluster client until it is ended. Its notes are complete only
// then.
type trafficGenerator struct {
	client       *goredis.ClusterClient
	prefix       string // of its keys, which end with the numbers from 0 on and have these as values
	written      int
	maybeApplied map[int]bool // failed writes, which the cluster may have done nevertheless
	errors       []error
	lostWrites   int           // acknowledged writes that are missing in the end
	maxGap       time.Duration // between two acknowledged writes
	stop, done   chan struct{}
}

func startTraffic(ctx context.Context, c *testCluster, prefix string) *trafficGenerator {
	t := &trafficGenerator{prefix: prefix, maybeApplied: map[int]bool{}, stop: make(chan struct{}), done: make(chan struct{})}
	o := &goredis.ClusterOptions{}
	for _, s := range c.nodes {
		o.Addrs = append(o.Addrs, s.addr())
	}
	t.client = goredis.NewClusterClient(o)
	go func() {
		defer close(t.done)
		t.run(ctx)
	}()
	return t
}

func (t *trafficGenerator) key(i int) string { return t.prefix + strconv.Itoa(i) }

func (t *trafficGenerator) run(ctx context.Context) {
	next := time.NewTicker(writeInterval)
	defer next.Stop()
	for last := time.Now(); ; t.written++ {
		select {
		case <-t.stop:
			return
		case <-next.C:
		}
		if err := t.client.Set(ctx, t.key(t.written), t.written, 0).Err(); err != nil {
			t.maybeApplied[t.written] = true
			t.errors = append(t.errors, fmt.Errorf("SET %s: %w", t.key(t.written), err))
			continue
		}
		if t.written > 0 { // the first write also connects
			t.maxGap = max(t.maxGap, time.Since(last))
		}
		last = time.Now()
		old := t.written / 2
		if got, err := t.client.Get(ctx, t.key(old)).Int(); !t.maybeApplied[old] && (err != nil || got != old) {
			t.errors = append(t.errors, errors.Join(fmt.Errorf("GET %s returned %d", t.key(old), got), err))
		}
	}
}

// stopAndVerify stops the program, checks what it has written, and deletes that.
func (t *trafficGenerator) stopAndVerify(ctx context.Context) error {
	close(t.stop)
	<-t.done
	defer t.client.Close()
	const batch = 1000
	for first := 0; first < t.written; first += batch {
		found := make([]*goredis.StringCmd, min(batch, t.written-first))
		_, err := t.client.Pipelined(ctx, func(p goredis.Pipeliner) error {
			for i := range found {
				found[i] = p.GetDel(ctx, t.key(first+i))
			}
			return nil
		})
		if err != nil && !errors.Is(err, goredis.Nil) {
			return fmt.Errorf("looking for what was written: %w", err)
		}
		for i, f := range found {
			if got, err := f.Int(); !t.maybeApplied[first+i] && (err != nil || got != first+i) {
				t.lostWrites++
			}
		}
	}
	return nil
}

// clientImpact counts what clients of one kind of cluster have suffered.
type clientImpact struct{ errors, lost int }

// endTraffic ends the program, and adds its errors and losses to its kind's account.
func (b *bench) endTraffic(ctx context.Context, t *trafficGenerator, k serverKind, account map[serverKind]clientImpact) error {
	if err := t.stopAndVerify(ctx); err != nil {
		return err
	}
	for _, err := range t.errors[:min(len(t.errors), 3)] {
		fmt.Fprintf(b.progress, "\na client of %s: %v\n", k, err)
	}
	h := account[k]
	account[k] = clientImpact{h.errors + len(t.errors), h.lost + t.lostWrites}
	return nil
}

// impactRows returns rows whose limits require that clients of our nodes see no error and lose nothing.
func impactRows(what string, account map[serverKind]clientImpact) []resultRow {
	a, r := account[ours], account[redis]
	return []resultRow{
		{label: what + ": client errors", unit: "errors", ours: float64(a.errors), real: float64(r.errors), limit: limit{oursAtMost, 0}, zeroIsValid: true},
		{label: what + ": acknowledged writes lost", unit: "writes", ours: float64(a.lost), real: float64(r.lost), limit: limit{oursAtMost, 0}, zeroIsValid: true},
	}
}
