// Package diagnosis says in a playground or challenge why a lab's nodes don't work. It has no rules of its own: it
// hands the nodes' logs, files and replies to package evidence, keeps the findings that matter in a lab, and merges
// them with the view's reasons for a blocked failover. The next steps come from there too.
//
//	var d diagnosis.Diagnoser
//	for range time.Tick(time.Second) {
//		causes := d.Diagnose(ctx, l, l.View(ctx), 0)
//	}
//
// After changing a rule or the runbook, take the exam: see .github/CONTRIBUTING.md#the-exam-of-advice.
package diagnosis

import (
	"context"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/evidence"
	"redislab/lab/evidence/kinds"
	"redislab/lab/view"
	"redislab/tui/internal/watch/judging"
)

// Only the rules see a new setting or a growing counter, so they also run without a hint: often while there is trouble,
// and ever more rarely while nothing happens.
const (
	minInterval = 1500 * time.Millisecond
	maxInterval = 20 * time.Second
)

// Diagnoser follows the causes in one lab. The zero value is ready to use. All its times are on the lab's clock.
type Diagnoser struct {
	resets    int
	nodes     map[string]*nodeHistory
	losses    lossWatch
	adviser   evidence.LabAdviser
	passwords map[string]string // by node
	found     []*finding        // in the order of the last judgement
	health    Health            // by that judgement
	signature string            // of the nodes
	hints     string            // they change when the rules may find something new
	changedAt time.Time
	stirredAt time.Time // when the signature or the hints last changed
	judgedAt  time.Time
	isProgram bool // a test wants the program's way with panics
}

type finding struct {
	Cause
	judging.Track
}

// Diagnose returns the causes that have settled, each root cause before its symptoms. Present trouble comes first, then
// losses and other events, and then risks. v is a recent view of the lab. commands counts what the learner has typed,
// since a command may change something that no view and no log shows.
//
// A panic must not end a learner's lab, so it becomes the last cause. In a test, Diagnose panics.
func (d *Diagnoser) Diagnose(ctx context.Context, l *lab.Lab, v view.View, commands int64) (causes []Cause) {
	if d.isProgram || !testing.Testing() {
		defer d.containPanic(&causes)
	}
	resets, isResetting := l.Parts().Moments.Resets()
	if resets != d.resets || isResetting {
		*d = Diagnoser{resets: resets, isProgram: d.isProgram}
		return nil // the view may be from before
	}
	now := l.Clock().Now()
	var signature strings.Builder
	for _, n := range v.Nodes {
		signature.WriteString(judging.Signature(n))
	}
	isRepeat := signature.String() == d.signature
	if !isRepeat {
		d.signature, d.changedAt = signature.String(), now
	}
	d.losses.note(v, now)
	d.adviser.SeeView(v)
	hints := hintsOf(l, v, commands)
	isStirred := !isRepeat || hints != d.hints
	if isStirred {
		d.stirredAt = now
	}
	if isStirred || d.isDue(now) {
		k := d.look(ctx, l)
		found := k.causes()
		if again, _ := l.Parts().Moments.Resets(); again != resets || ctx.Err() != nil {
			return nil
		}
		k.inform(&d.adviser)
		d.passwords, d.hints, d.judgedAt = k.passwords, hints, now
		d.take(found, now, isRepeat)
		d.health = k.health(found)
	}
	causes = d.shown()
	d.advise(l, causes) // by the newest view, even for a cause that lingers
	return causes
}

// hintsOf returns the count of commands, the sizes of the logs, and how often the lab's programs have failed.
func hintsOf(l *lab.Lab, v view.View, commands int64) string {
	hints := append(strconv.AppendInt(nil, commands, 10), ' ')
	for _, n := range l.Nodes() {
		if info, err := os.Stat(n.Part().LogFile()); err == nil {
			hints = append(strconv.AppendInt(hints, info.Size(), 10), ' ')
		}
	}
	for _, load := range v.Loads {
		hints = append(strconv.AppendInt(hints, int64(load.Failed()+load.Wrong), 10), ' ')
		hints = strconv.AppendBool(hints, load.Without > 0)
	}
	return string(hints)
}

func (d *Diagnoser) isDue(now time.Time) bool {
	interval := min(max(d.judgedAt.Sub(d.stirredAt), minInterval), maxInterval)
	if !d.health.IsWell && len(d.found) == 0 { // a symptom may pass without a trace in the logs
		interval = min(interval, 2*minInterval)
	}
	for _, f := range d.found {
		if !f.IsShown {
			return now.After(d.judgedAt)
		} else if !f.IsLoss {
			interval = min(interval, 2*minInterval)
		}
	}
	return now.Sub(d.judgedAt).Abs() >= interval
}

// take replaces the findings by those of a new judgement, and keeps the losses.
func (d *Diagnoser) take(causes []Cause, now time.Time, isRepeat bool) {
	missing := d.found
	d.found = nil
	for _, c := range causes {
		f := judging.See(&missing, c.identity(), c.Nodes, now)
		if f.IsSymptom && !c.IsSymptom && !c.IsLoss && c.Blocks == "" { // its cause has gone, so it may follow
			f.FirstSeenAt, f.IsShown, d.changedAt = now, false, now
		}
		// On a fast clock, any state seems to have lasted. So it must be seen twice.
		hasSettled := now.After(f.FirstSeenAt) && (c.isEvent() || f.HasSettled(now, now, d.changedAt))
		f.Cause, f.IsShown = c, f.IsShown || hasSettled
		d.losses.isExplained = d.losses.isExplained || (f.IsShown && c.isEvent())
		d.found = append(d.found, f)
	}
	var last *finding // that has stayed
	for _, f := range missing {
		if f.IsShown && (f.isEvent() || !f.IsSymptom && isRepeat && f.Linger(now)) {
			f.IsSymptom = f.IsSymptom && last != nil && last.IsLoss
			d.found, last = append(d.found, f), f
		}
	}
}

// isEvent reports whether a cause stays once it is shown. An unexplained loss gives way to its cause.
func (c Cause) isEvent() bool { return c.IsLoss && c.Kind != kinds.UnexplainedLoss }

// identity is the same for as long as a cause with the same node goes on.
func (c Cause) identity() kinds.Kind {
	switch {
	case c.Blocks != "": // its reason changes as the failover goes on
		return kinds.Unknown
	case c.Kind == kinds.OpenSlot: // a reshard always has some slot open, but never the same one for long
		return kinds.Kind(c.Summary.En)
	}
	return c.Kind
}

// shown holds a symptom back until its cause has settled too.
func (d *Diagnoser) shown() (causes []Cause) {
	var byRank [3][]Cause
	var root *finding
	for _, f := range d.found {
		if !f.IsSymptom || root == nil {
			root = f
		}
		rank := 0
		if root.IsLoss || slices.Contains(notices, root.Kind) {
			rank = 1
		} else if root.IsRisk {
			rank = 2
		}
		if root.IsShown && f.IsShown {
			byRank[rank] = append(byRank[rank], f.Cause)
		}
	}
	return slices.Concat(byRank[:]...)
}
