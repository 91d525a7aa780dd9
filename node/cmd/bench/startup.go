package main

import (
	"context"
	"fmt"
	"time"
)

// maxStartupMs is the longest time that a node may take from its start to its first PONG, in milliseconds.
const maxStartupMs = 15

func measureStart(ctx context.Context, b *bench) ([]resultRow, error) {
	took := map[serverKind][]float64{}
	for range b.scaledRounds(20) {
		for _, k := range []serverKind{redis, ours, controlRedis} {
			began := time.Now()
			s, err := b.start(ctx, k)
			if err != nil {
				return nil, err
			}
			took[k] = append(took[k], millis(time.Since(began)))
			s.kill()
		}
	}
	fmt.Fprint(b.progress, ".")
	return []resultRow{{
		label: "start to first PONG", unit: "ms", ours: median(took[ours]), real: median(took[redis]),
		controlRatio: median(took[controlRedis]) / median(took[redis]), limit: limit{oursAtMost, maxStartupMs},
	}}, nil
}
