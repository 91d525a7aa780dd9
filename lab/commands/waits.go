package commands

import (
	"context"
	"strconv"
	"strings"
	"time"

	"redislab/lab/backend"
	"redislab/lab/base/clock"
	"redislab/lab/internal/part/faults"
	"redislab/lab/say"
)

func parseWait(args []string) (commandFunc, error) {
	d, err := faults.ParseOnlyDuration(args)
	return replyingOK(func(ctx context.Context, p *Part) error { return p.fleet.Clock().Sleep(ctx, d) }), err
}

func waitFailover(ctx context.Context, p *Part, limit time.Duration) (string, error) {
	return p.fleet.WaitAnyFailover(ctx, limit)
}

func waitRecovered(ctx context.Context, p *Part, limit time.Duration) (string, error) {
	return "OK", p.WaitRecovered(ctx, limit)
}

func waitReady(ctx context.Context, p *Part, limit time.Duration) (string, error) {
	ctx, cancel := p.fleet.Life.WithClockTimeout(ctx, limit)
	defer cancel()
	return "OK", p.fleet.NoteMastersUnless(p.launch.WaitReady(ctx))
}

func settle(ctx context.Context, p *Part, limit time.Duration) (string, error) {
	return "OK", p.fleet.NoteMastersUnless(p.Settle(ctx, limit))
}

func reset(ctx context.Context, p *Part) (string, error) { return "OK", p.moments.Reset(ctx) }

func speedNeeds(_ backend.Backend, args []string) backend.Capability {
	if len(args) == 0 || args[0] == "1" {
		return ""
	}
	return backend.CanClock
}

// withTimeout returns the parser of a command whose optional argument is a timeout on the lab's clock.
func withTimeout(wait func(context.Context, *Part, time.Duration) (string, error)) commandParser {
	return func(args []string) (_ commandFunc, err error) {
		limit := SettleTimeout
		if len(args) > 0 {
			if limit, err = faults.ParseDuration(strings.Join(args, " ")); err == nil && limit <= 0 {
				err = say.Errorf("the timeout must be more than 0", "超时时间要大于 0")
			}
		}
		return func(ctx context.Context, p *Part) (string, error) { return wait(ctx, p, limit) }, err
	}
}

// parseSpeed parses "speed", which answers with the speed of the lab's clock, and "speed 10", which also sets it.
func parseSpeed(args []string) (commandFunc, error) {
	speed, err := strconv.ParseFloat(strings.Join(args, " "), 64)
	if len(args) > 0 && (err != nil || !(speed >= clock.MinSpeed && speed <= clock.MaxSpeed)) {
		return nil, say.Errorf("want a number from %v to %v", "需要 %v 到 %v 之间的数", clock.MinSpeed, clock.MaxSpeed)
	}
	return func(_ context.Context, p *Part) (string, error) {
		if c, ok := p.fleet.ControlClock(); ok && speed > 0 {
			c.SetSpeed(speed)
		} else if speed > 0 && speed != 1 {
			return "", backend.Lacks(p.fleet.Backend(), backend.CanClock)
		}
		return strconv.FormatFloat(p.fleet.Life.Speed(), 'g', -1, 64), nil
	}, nil
}
