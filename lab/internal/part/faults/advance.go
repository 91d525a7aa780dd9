package faults

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"redislab/lab/backend"
	"redislab/lab/internal/faults/fault"
	"redislab/lab/internal/faults/faultlog"
	"redislab/lab/internal/part/audit"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/say"
	"redislab/lab/view"
)

// Advance returns the record of the command advance.
func Advance() Fault {
	return Fault{
		Name: "advance", Args: "DURATION", Help: text("make keys older", "让键的时间快进"),
		parse: parseAdvance, states: []state{keyTimeState()}, NeedsOn: advanceNeeds,
		Example: fault.Example{Setup: "redis-cli -p node-1 set foo 1 ex 360000", Args: "24h", Changes: "keys"},
	}
}

func parseAdvance(args []string) (Run, error) {
	d, err := ParseOnlyDuration(args)
	return replyingOK(func(ctx context.Context, p *Part) error { return p.Advance(ctx, d) }), err
}

func advanceNeeds(b backend.Backend, _ []string) backend.Capability {
	if _, ok := b.(backend.Advancer); ok {
		return ""
	}
	return backend.CanAnswer
}

// keyTimeState comes before the nodes, which drop expired keys while they load.
func keyTimeState() state {
	return perLab[fleet.SavedKeyTime]{
		key: "key_time", stage: BeforeNodes,
		save: func(p *Part, purpose fleet.Purpose) fleet.SavedKeyTime { return p.fleet.KeyTime.Save(purpose) },
		restore: func(_ context.Context, p *Part, saved fleet.SavedKeyTime) error {
			p.fleet.KeyTime.Restore(saved)
			return nil
		},
		clear: func(_ context.Context, p *Part) error { p.fleet.KeyTime.Reset(); return nil },
	}.state()
}

// Advance makes all keys older by d at once.
func (p *Part) Advance(ctx context.Context, d time.Duration) error {
	f := faultlog.Fault{Line: "advance " + d.String(), Duration: d}
	return p.audit.Record(ctx, f, audit.FailsThroughAll, p.advanceKeyTime(d))
}

func (p *Part) advanceKeyTime(d time.Duration) error {
	b, ok := p.fleet.Backend().(backend.Advancer)
	if !ok {
		return fmt.Errorf("the keys of backend %s cannot age by %s at once: %w", p.fleet.Backend().Name(), d, backend.ErrUnsupported)
	}
	if d < 0 {
		return fmt.Errorf("keys do not get younger: advancing by %s", d)
	}
	p.fleet.KeyTime.Advance(b, d)
	p.fleet.Publish("", view.EventAdvanced, say.Textf("all keys are older by %s", "所有键的时间前进了 %s", d), map[string]string{"by": d.String()})
	return nil
}

// SetTime makes all keys as old as if it were t now, as Advance does.
func (p *Part) SetTime(ctx context.Context, t time.Time) error {
	return p.audit.Record(ctx, audit.Change("SetTime "+t.Format(time.RFC3339)), audit.FailsThroughAll, p.advanceTo(t))
}

func (p *Part) advanceTo(t time.Time) error {
	for _, n := range p.fleet.Nodes() {
		now, err := n.Query("TIME")
		if err != nil {
			continue // it is down, or a sentinel
		}
		parts := now.Strings()
		seconds, err1 := strconv.ParseInt(parts[0], 10, 64)
		micros, err2 := strconv.ParseInt(parts[1], 10, 64)
		if err := errors.Join(err1, err2); err != nil {
			return fmt.Errorf("the time of %s: %w", n.ID(), err)
		}
		return p.advanceKeyTime(t.Sub(time.Unix(seconds, micros*1000)))
	}
	return errors.New("no node says what time it is")
}
