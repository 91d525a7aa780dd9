package lab

import (
	"errors"
	"fmt"
	"strconv"
	"time"

	"redislab/lab/backend"
	"redislab/lab/internal/faults/faultlog"
	"redislab/lab/say"
)

// Advance makes all keys older by d at once: those that had no more than d left to live expire. TIME, scripts and the idle times of keys and of
// pending stream entries go along. Nothing else notices, so no connection times out and no failover begins, however large d is. A day costs
// nothing:
//
//	l.Advance(24 * time.Hour)
//
// What takes time still needs time, before or after Advance. For the failover of a killed master, for example, wait with
// [Lab.WaitFailover], let the lab's clock run ([ControlClock]), or sleep in simulated time.
func (l *Lab) Advance(d time.Duration) error {
	f := faultlog.Fault{Line: "advance " + d.String(), Duration: d}
	return l.record(f, failsThroughAll, l.advanceKeyTime(d))
}

func (l *Lab) advanceKeyTime(d time.Duration) error {
	b, ok := l.backend.(backend.Advancer)
	if !ok {
		return fmt.Errorf("the keys of backend %s cannot age by %s at once: %w", l.backend.Name(), d, ErrUnsupported)
	}
	if d < 0 {
		return fmt.Errorf("keys do not get younger: advancing by %s", d)
	}
	l.keyTime.advance(b, d)
	l.publishEvent("", EventAdvanced, say.Textf("all keys are older by %s", "所有键的时间前进了 %s", d), map[string]string{"by": d.String()})
	return nil
}

// SetTime makes all keys as old as if it were t now, as Advance does. t must not be before the time that keys have already.
func (l *Lab) SetTime(t time.Time) error {
	return l.record(change("SetTime "+t.Format(time.RFC3339)), failsThroughAll, l.setTime(t))
}

func (l *Lab) setTime(t time.Time) error {
	for _, n := range l.Nodes() {
		now, err := n.query("TIME")
		if err != nil {
			continue // it is down, or a sentinel
		}
		parts := now.Strings()
		seconds, err1 := strconv.ParseInt(parts[0], 10, 64)
		micros, err2 := strconv.ParseInt(parts[1], 10, 64)
		if err := errors.Join(err1, err2); err != nil {
			return fmt.Errorf("the time of %s: %w", n.ID(), err)
		}
		return l.advanceKeyTime(t.Sub(time.Unix(seconds, micros*1000)))
	}
	return errors.New("no node says what time it is")
}
