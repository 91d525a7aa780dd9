package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"time"
)

// Attacks that cost memory, or make other clients wait.

const megabyte = 1 << 20

// peakMegabytes returns the highest resident memory of the server so far, in megabytes.
func (v attackedServer) peakMegabytes() []float64 { return []float64{v.usage().peakRSS / megabyte} }

// matchHugePattern matches a name of millions of bytes against a pattern that is as long. Redis gives up after a thousand stars.
func matchHugePattern(ctx context.Context, v attackedServer) ([]float64, error) {
	const size = 5_000_000
	name, pattern := strings.Repeat("a", size), strings.Repeat("*?", size)
	if _, err := v.do("SET", name, "1"); err != nil {
		return nil, err
	}
	if _, err := v.roundTrip("PSUBSCRIBE", pattern); err != nil {
		return nil, err
	}
	var took []float64
	for range v.b.scaledRounds(5) {
		began := time.Now()
		if _, err := v.doOnce(ctx, "KEYS", pattern); err != nil {
			return nil, err
		}
		reached, err := v.doOnce(ctx, "PUBLISH", name, "")
		if err == nil && reached == "1" {
			_, err = v.reply()
		}
		if err != nil {
			return nil, err
		}
		took = append(took, millis(time.Since(began)))
	}
	return []float64{median(took)}, nil
}

// flood sends a line many times on a connection of its own, and reads no replies. It returns when the server has processed everything.
func (v attackedServer) flood(ctx context.Context, line string, times int) (*serverConn, error) {
	l, err := dial(ctx, v.server)
	if err != nil {
		return nil, err
	}
	if err := l.conn.SetDeadline(time.Now().Add(replyTimeout)); err != nil {
		return nil, err
	}
	if _, err := l.conn.Write([]byte(strings.Repeat(line, times) + "SET done 1\r\n")); err != nil {
		return nil, fmt.Errorf("asking %s: %w", v.kind, err)
	}
	for {
		if got, err := v.do("GETDEL", "done"); err != nil || got == "1" {
			return l, err
		}
		if err := sleepUnlessCanceled(ctx, pollInterval); err != nil {
			return nil, err
		}
	}
}

// measureUnreadOutput measures the memory while much output waits for a client, and after the client has gone.
func measureUnreadOutput(ctx context.Context, v attackedServer) ([]float64, error) {
	if _, err := v.do("SET", "k", strings.Repeat("x", 1000)); err != nil {
		return nil, err
	}
	l, err := v.flood(ctx, "GET k\r\n", v.b.scaledSize(300_000))
	if err != nil {
		return nil, err
	}
	l.close()
	const released = 3 * time.Second
	err = sleepUnlessCanceled(ctx, released)
	return append(v.peakMegabytes(), v.usage().rss/megabyte), err
}

// measureStalledReplicas writes while three replicas do not read.
func measureStalledReplicas(ctx context.Context, v attackedServer) ([]float64, error) {
	for range 3 {
		l, err := dial(ctx, v.server)
		if err != nil {
			return nil, err
		}
		defer l.close()
		if err := l.send("SYNC"); err != nil {
			return nil, err
		}
	}
	for online := 0; online < 3; {
		text, err := v.do("INFO", "replication")
		if err != nil {
			return nil, err
		}
		if err := sleepUnlessCanceled(ctx, pollInterval); err != nil {
			return nil, err
		}
		online = strings.Count(text, "state=online")
	}
	value := strings.Repeat("x", 64<<10)
	err := v.pipeline(v.b.scaledSize(4096), func(int) []string { return []string{"SET", "k", value} })
	return v.peakMegabytes(), err
}

// floodWithoutAuth sends commands without a login until the server hangs up.
func floodWithoutAuth(_ context.Context, v attackedServer) ([]float64, error) {
	if err := v.conn.SetDeadline(time.Now().Add(replyTimeout)); err != nil {
		return nil, err
	}
	_, _ = v.conn.Write([]byte(strings.Repeat("GET k\r\n", v.b.scaledSize(2_000_000)))) // it may hang up
	return v.peakMegabytes(), nil
}

func subscribe(_ context.Context, v attackedServer) ([]float64, error) {
	err := v.pipeline(v.b.scaledSize(1_000_000), func(i int) []string { return []string{"SUBSCRIBE", "channel:" + strconv.Itoa(i)} })
	return v.peakMegabytes(), err
}

// overfillMaxmemory writes four times as much as the server may keep.
func overfillMaxmemory(_ context.Context, v attackedServer) ([]float64, error) {
	if _, err := v.do("CONFIG", "SET", "maxmemory", strconv.Itoa(v.b.scaledSize(1<<30))); err != nil {
		return nil, err
	}
	random := rand.New(rand.NewPCG(5, 6))
	value := strings.Repeat("x", 1000)
	err := v.pipeline(v.b.scaledSize(6_000_000), func(int) []string {
		return []string{"SET", "key:" + strconv.Itoa(random.IntN(1<<30)), value[:100+random.IntN(900)]}
	})
	return v.peakMegabytes(), err
}

// measureBystanderLatency measures how long another client waits for its GETs while act runs. The result is the quantile q of the waits, as the median of
// three runs.
func measureBystanderLatency(q float64, prepare, act func(context.Context, attackedServer) error) func(context.Context, attackedServer) ([]float64, error) {
	return func(ctx context.Context, v attackedServer) ([]float64, error) {
		if err := prepare(ctx, v); err != nil {
			return nil, err
		}
		var waits []float64
		for range v.b.scaledRounds(3) {
			probeCtx, stop := context.WithCancel(ctx)
			gets := make(chan probeResult, 1)
			go func() { gets <- probeGetLatency(probeCtx, v.server, 1) }()
			err := act(ctx, v)
			stop()
			result := <-gets
			if err := errors.Join(err, result.err); err != nil {
				return nil, err
			}
			waits = append(waits, quantile(result.sinceSent, q))
		}
		return []float64{median(waits)}, nil
	}
}

func writeBigString(size int) func(context.Context, attackedServer) error {
	return func(_ context.Context, v attackedServer) error {
		_, err := v.do("SET", "big", strings.Repeat("x", size))
		return err
	}
}

func sendWithoutReading(line string, times int) func(context.Context, attackedServer) error {
	return func(ctx context.Context, v attackedServer) error {
		l, err := v.flood(ctx, line, v.b.scaledSize(times))
		if err == nil {
			l.close()
		}
		return err
	}
}

func save(ctx context.Context, v attackedServer) error {
	_, err := timeSave(ctx, v.server)
	return err
}

func fillNumbers(_ context.Context, v attackedServer) error {
	random := rand.New(rand.NewPCG(7, 8))
	return v.pipeline(v.b.scaledSize(300_000), func(int) []string { return []string{"RPUSH", "numbers", strconv.Itoa(random.IntN(1e9))} })
}

func sortNumbers(_ context.Context, v attackedServer) error {
	_, err := v.doArray("SORT", "numbers")
	return err
}

func twoDataSets(_ context.Context, v attackedServer) error {
	return fillDataset(v.serverConn, v.b.scaledSize(2*datasetKeyCount))
}
