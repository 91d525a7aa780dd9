package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"redislab/node/testkit/freeport"
)

// What every topology here has: a master with its replicas, monitored by sentinels of the same kind.
const (
	masterName       = "mymaster"
	replicaCount     = 2
	sentinelCount    = 3
	sentinelQuorum   = 2
	failoverTimeout  = 10 * time.Second
	maxFailoverRatio = 1.1 // ours/Redis
)

// sentinelTopology is one master, its replicas and its sentinels.
type sentinelTopology struct {
	kind      serverKind
	nodes     []*server // the master comes first
	sentinels []*server
}

// measureFailover times a failover as a client sees it: from the kill -9 of a master until the sentinels name another one and that one
// accepts a write. Three topologies run side by side, one of ours between two of Redis's, because all of them do nothing but wait for their
// timers. Their masters are killed in turn, in the reverse order every other round.
func measureFailover(ctx context.Context, b *bench) (rows []resultRow, err error) {
	for _, downAfter := range []time.Duration{time.Second, 5 * time.Second} {
		got := map[serverKind][]float64{}
		order := []serverKind{redis, ours, controlRedis}
		phase := rand.New(rand.NewPCG(5, uint64(downAfter)))
		for range b.scaledRounds(6) {
			if err := b.failoverRound(ctx, downAfter, order, phase.Float64(), got); err != nil {
				return nil, err
			}
			slices.Reverse(order)
			fmt.Fprint(b.progress, ".")
		}
		rows = append(rows, failoverRows(downAfter, got)...)
	}
	return rows, nil
}

// failoverRows compares medians, not pairs. How much longer than configured a failover takes depends on when its sentinels' timers fire, so
// two failovers of the same round have nothing in common.
func failoverRows(downAfter time.Duration, got map[serverKind][]float64) []resultRow {
	what := fmt.Sprintf("sentinel failover, down-after %d ms", downAfter.Milliseconds())
	real := slices.Concat(got[redis], got[controlRedis])
	return []resultRow{
		{label: what, unit: "s", ours: median(got[ours]), real: median(real),
			controlRatio: median(got[controlRedis]) / median(got[redis]), limit: limit{ratioAtMost, maxFailoverRatio}},
		{label: what + ", shortest", unit: "s", ours: quantile(got[ours], 0), real: quantile(real, 0)},
		{label: what + ", longest", unit: "s", ours: quantile(got[ours], 1), real: quantile(real, 1)},
	}
}

// failoverRound makes one topology of each kind fail over. phase, from 0 to 1, says when within the sentinels' ping period the masters die.
// It is the same for all.
func (b *bench) failoverRound(ctx context.Context, downAfter time.Duration, order []serverKind, phase float64, got map[serverKind][]float64) error {
	var all []*sentinelTopology
	defer func() {
		for _, t := range all {
			killAll(t.nodes)
			killAll(t.sentinels)
		}
	}()
	for _, k := range order {
		t := &sentinelTopology{kind: k}
		all = append(all, t) // before it is complete, so that what exists by then is killed too
		if err := b.startTopology(ctx, t, downAfter); err != nil {
			return err
		}
	}
	for _, t := range all {
		if err := t.awaitReady(ctx); err != nil {
			return err
		}
	}
	if err := sleepUnlessCanceled(ctx, time.Second+time.Duration(phase*float64(time.Second))); err != nil {
		return err
	}
	return killMasters(ctx, all, order, got)
}

// killMasters kills all masters and times each topology separately.
func killMasters(ctx context.Context, all []*sentinelTopology, kinds []serverKind, got map[serverKind][]float64) error {
	return measureConcurrently(ctx, kinds, got, func(ctx context.Context, i int) (time.Duration, error) {
		links, err := dialAll(ctx, all[i].sentinels)
		if err != nil {
			return 0, err
		}
		defer closeAll(links)
		w := &failoverClient{links: links, killedMasterAddr: all[i].nodes[0].addr()}
		began := time.Now()
		all[i].nodes[0].kill()
		err = w.awaitWritableMaster(ctx)
		return time.Since(began), err
	})
}

// measureConcurrently runs all measurements at the same time, and adds to got what each took, in seconds. If one fails, the others are stopped.
func measureConcurrently(ctx context.Context, kinds []serverKind, got map[serverKind][]float64, measure func(ctx context.Context, i int) (time.Duration, error)) error {
	type result struct {
		kind serverKind
		took time.Duration
		err  error
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	results := make(chan result, len(kinds))
	for i, k := range kinds {
		go func() {
			took, err := measure(ctx, i)
			results <- result{k, took, err}
		}()
	}
	var failed error
	for range kinds {
		r := <-results
		if r.err != nil && failed == nil {
			failed = fmt.Errorf("failover of %s: %w", r.kind, r.err)
			stop()
		}
		got[r.kind] = append(got[r.kind], r.took.Seconds())
	}
	return failed
}

// startTopology starts the processes of a topology.
func (b *bench) startTopology(ctx context.Context, t *sentinelTopology, downAfter time.Duration) error {
	for i := range 1 + replicaCount {
		var directives []string
		if i > 0 {
			directives = []string{"--replicaof", "127.0.0.1 " + strconv.Itoa(t.nodes[0].port)}
		}
		s, err := b.start(ctx, t.kind, directives...)
		if err != nil {
			return err
		}
		t.nodes = append(t.nodes, s)
	}
	for _, s := range t.nodes[1:] {
		if err := s.awaitLinkUp(ctx); err != nil {
			return err
		}
	}
	for range sentinelCount {
		s, err := b.startSentinel(ctx, t.kind, sentinelConfig(t.nodes[0].port, downAfter))
		if err != nil {
			return err
		}
		t.sentinels = append(t.sentinels, s)
	}
	return nil
}

// sentinelConfig returns the configuration file for all sentinels of a topology.
func sentinelConfig(master int, downAfter time.Duration) string {
	return fmt.Sprintf("sentinel monitor %[1]s 127.0.0.1 %[2]d %[3]d\nsentinel down-after-milliseconds %[1]s %[4]d\n"+
		"sentinel failover-timeout %[1]s %[5]d\nsentinel parallel-syncs %[1]s 1\n",
		masterName, master, sentinelQuorum, downAfter.Milliseconds(), failoverTimeout.Milliseconds())
}

func (b *bench) startSentinel(ctx context.Context, k serverKind, config string) (*server, error) {
	dir, err := os.MkdirTemp(b.dir, "sentinel-")
	if err != nil {
		return nil, fmt.Errorf("making a sentinel's folder: %w", err)
	}
	file := filepath.Join(dir, "sentinel.conf")
	if err := os.WriteFile(file, []byte(config), 0o600); err != nil {
		return nil, fmt.Errorf("writing a sentinel's configuration: %w", err)
	}
	port, err := freeport.Take()
	if err != nil {
		return nil, err
	}
	return b.launch(ctx, k, dir, port, file, "--sentinel", "--port", strconv.Itoa(port), "--bind", "127.0.0.1",
		"--dir", dir, "--logfile", filepath.Join(dir, "log"))
}

// awaitReady returns when every sentinel knows its whole topology and considers the master up.
func (t *sentinelTopology) awaitReady(ctx context.Context) error {
	want := map[string]string{"flags": "master", "num-slaves": strconv.Itoa(replicaCount),
		"num-other-sentinels": strconv.Itoa(sentinelCount - 1)}
	for _, s := range t.sentinels {
		l, err := dial(ctx, s)
		if err != nil {
			return err
		}
		err = l.awaitFields(ctx, want, "SENTINEL", "MASTER", masterName)
		l.close()
		if err != nil {
			return fmt.Errorf("a sentinel of %s: %w", t.kind, err)
		}
	}
	return nil
}

// awaitFields sends a command until its reply, a flat list of names and values, has the wanted values.
func (l *serverConn) awaitFields(ctx context.Context, want map[string]string, words ...string) error {
	for {
		list, err := l.doArray(words...)
		if err != nil {
			return err
		}
		missing := len(want)
		for i := 0; i+1 < len(list); i += 2 {
			if value, ok := want[list[i]]; ok && value == list[i+1] {
				missing--
			}
		}
		if missing == 0 {
			return nil
		}
		if err := sleepUnlessCanceled(ctx, 10*time.Millisecond); err != nil {
			return fmt.Errorf("waiting for %v, have %q: %w", want, list, err)
		}
	}
}

// failoverClient is a client that wants to write. It asks the sentinels in turn who the master is.
type failoverClient struct {
	links            []*serverConn
	killedMasterAddr string // address of the master that dies
}

// pollInterval is the time between two questions.
const pollInterval = 2 * time.Millisecond

// failoverDeadline is much longer than any successful failover, even one with a second election.
const failoverDeadline = time.Minute

// awaitWritableMaster returns when a sentinel has named a new master, and that master has accepted a write.
func (w *failoverClient) awaitWritableMaster(ctx context.Context) error {
	ctx, stop := context.WithTimeout(ctx, failoverDeadline)
	defer stop()
	for i := 0; ; i++ {
		addr, err := w.links[i%len(w.links)].doArray("SENTINEL", "GET-MASTER-ADDR-BY-NAME", masterName)
		if err != nil {
			return err
		}
		if len(addr) != 2 {
			return fmt.Errorf("an address of %d words: %q", len(addr), addr)
		}
		var refused error
		if to := net.JoinHostPort(addr[0], addr[1]); to != w.killedMasterAddr {
			if refused = tryWrite(ctx, to, "after"); refused == nil {
				return nil
			}
		}
		if err := sleepUnlessCanceled(ctx, pollInterval); err != nil {
			return errors.Join(fmt.Errorf("there is no new master: %w", err), refused)
		}
	}
}

// tryWrite tries one write.
func tryWrite(ctx context.Context, addr, key string) error {
	var d net.Dialer
	c, err := d.DialContext(ctx, "tcp", addr)
	if err != nil {
		return fmt.Errorf("connecting to the new master: %w", err)
	}
	l := newServerConn(c)
	defer l.close()
	_, err = l.do("SET", key, "failover")
	return err
}

// sleepUnlessCanceled waits for d, unless the run ends.
func sleepUnlessCanceled(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(d):
		return nil
	}
}
