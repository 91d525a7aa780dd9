// Package savedtest turns what somebody did to a lab, and what they saw, into a Go test.
//
//	j.Look(ctx, l)                      // whenever the screen is drawn
//	answer, err := j.Exec(ctx, l, line) // for each command for the lab
//	j.BeforeSending(ctx, l)             // before each command for a node, and then Reply or GivenUp
//	test, err := j.Test(ctx, l, say.En)
//	saved, err := savedtest.Save(ctx, ".", savedtest.FindClone(), test)
//
// The test doesn't repeat the user's pauses. Before each action it waits for the state that the user saw then, which includes the progress
// of what was still running.
package savedtest

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"redislab/lab/commands"
	"redislab/lab/view"
	"redislab/node/resp"
)

// Journal keeps what was seen around the lines of a lab's scenario. It is safe for concurrent use, and the zero value is ready.
type Journal struct {
	mu       sync.Mutex
	entries  []*entry // in the order in which they were recorded
	starting []*entry // commands for the lab whose lines the scenario has yet to show
	latest   sight
	isFresh  bool  // no line has been recorded since latest
	sending  sight // when the console last sent a line; zero once that has been answered

	isRewound bool // Continue has set it, before any other use
}

// entry is an action. Its times count from the lab's start.
type entry struct {
	commands.TypedLine
	before  sight         // zero if nobody looked
	sentAt  time.Duration // earlier than At for a node's command, which is recorded with its reply
	endedAt time.Duration
	outcome outcome
	reply   string // as redis-cli prints it
	isExtra bool   // the scenario lacks the line, but it had an effect
}

// outcome is how a command has ended.
type outcome int

const (
	unknown outcome = iota // a scenario or a lesson ran it
	running
	succeeded
	failed
	cancelled
)

// sight is a view, with what the views before it have shown. Its times count from the lab's start.
type sight struct {
	view.View
	at         time.Duration
	outageAt   time.Duration // when writes had last been failing for minOutage
	lossAt     time.Duration // when the number of lost writes last changed
	failoverAt time.Duration // when a replica last became a master
}

// minOutage is the shortest outage that a test asserts after its end. Whether a client notices a shorter one is luck.
const minOutage = time.Second

func (s sight) isZero() bool { return s.Nodes == nil }

// next returns the sight that follows s.
func (s sight) next(v view.View, at time.Duration) sight {
	was, is := writesIn(s.View), writesIn(v)
	if is.Without >= minOutage || is.Longest >= minOutage && is.Longest > was.Longest && was.Without < minOutage {
		s.outageAt = at
	}
	if is.Wrong != was.Wrong {
		s.lossAt = at
	}
	if len(promotions(s.View, v)) > 0 {
		s.failoverAt = at
	}
	s.View, s.at = v, at
	return s
}

// sync adds entries for the scenario's new lines, and removes those of lines that have failed. The caller holds j.mu.
func (j *Journal) sync(lines []commands.TypedLine) {
	j.entries = slices.DeleteFunc(j.entries, func(e *entry) bool {
		switch {
		case e.isExtra:
			return false
		case len(lines) > 0 && lines[0].At == e.At && lines[0].Node == e.Node:
			e.Line, lines = lines[0].Line, lines[1:] // a line gets its final text when it ends
			return false
		}
		return true
	})
	for _, line := range lines {
		e := new(entry)
		if i := slices.IndexFunc(j.starting, func(e *entry) bool { return isRecordOf(line, e.Line) }); i >= 0 {
			e = j.starting[i]
			j.starting = slices.Delete(j.starting, i, i+1)
		}
		if j.isFresh {
			e.before = j.latest
		}
		e.TypedLine, e.sentAt = line, line.At
		j.entries, j.isFresh = append(j.entries, e), false
	}
}

func isRecordOf(line commands.TypedLine, typed string) bool {
	return line.Node == "" && (withoutMark(line.Line) == withoutMark(typed) || commands.IsProgramLine(line.Line) && commands.IsProgramLine(typed))
}

// withoutMark returns a line without the & with which a scenario plays it in the background.
func withoutMark(line string) string { return strings.TrimSuffix(line, " &") }

// Look returns the lab's view and records it.
func (j *Journal) Look(ctx context.Context, l Lab) view.View { return j.look(ctx, l).View }

func (j *Journal) look(ctx context.Context, l Lab) sight {
	lines, v := len(l.Played().Lines), l.View(ctx)
	j.mu.Lock()
	defer j.mu.Unlock()
	done := l.Played()
	j.sync(done.Lines)
	seen := j.latest.next(v, done.End)
	if lines == len(done.Lines) && !v.At.Before(j.latest.At) { // otherwise it may be older than the last line
		j.latest, j.isFresh = seen, true
	}
	return seen
}

// maxDispatchTime is how long a line takes at most from the console to Exec. Nobody chooses from a menu that fast.
const maxDispatchTime = 300 * time.Millisecond

// Exec runs a command for the lab, and records when and how it ends.
func (j *Journal) Exec(ctx context.Context, l Lab, line string) (string, error) {
	before := j.look(ctx, l)
	e := &entry{TypedLine: commands.TypedLine{At: before.at, Line: line}, before: before, sentAt: before.at, outcome: running}
	j.mu.Lock()
	j.starting = append(j.starting, e)
	if before.at-j.sending.at < maxDispatchTime {
		j.sending = sight{}
	}
	j.mu.Unlock()

	answer, err := l.Exec(ctx, line)
	hasMoved := err != nil && isSlotMove(line) && slotsDiffer(before.View, l.View(context.WithoutCancel(ctx)))

	j.mu.Lock()
	defer j.mu.Unlock()
	done := l.Played()
	j.sync(done.Lines)
	j.starting = slices.DeleteFunc(j.starting, func(other *entry) bool { return other == e })
	switch e.endedAt, e.outcome = done.End, succeeded; {
	case err != nil && ctx.Err() != nil:
		e.outcome = cancelled
	case err != nil:
		e.outcome = failed
	}
	if hasMoved && !slices.Contains(j.entries, e) {
		j.entries, e.isExtra = append(j.entries, e), true
	}
	return answer, err
}

// BeforeSending records the state in which the console sends a line.
func (j *Journal) BeforeSending(ctx context.Context, l Lab) {
	seen := j.look(ctx, l)
	j.mu.Lock()
	defer j.mu.Unlock()
	j.sending = seen
}

// Reply records a node's reply to the scenario's last line, as redis-cli prints it.
func (j *Journal) Reply(l Lab, reply string) {
	const maxBytes = 1000 // a longer value would make the test unreadable
	j.mu.Lock()
	defer j.mu.Unlock()
	j.sync(l.Played().Lines)
	for _, e := range slices.Backward(j.entries) {
		if e.Node != "" {
			e.reply = strings.Clone(strings.TrimSpace(reply[:min(len(reply), maxBytes)]))
			j.finishSending(e, succeeded)
			return
		}
	}
}

// GivenUp records a command whose reply the user didn't wait for. The scenario lacks it, but it may have run, or run later.
func (j *Journal) GivenUp(l Lab, line string) {
	if words, _ := resp.SplitArgs(line); len(words) < 2 || isOneOf(words[0], repeatableReads) {
		return
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	done := l.Played()
	j.sync(done.Lines)
	e := &entry{TypedLine: commands.TypedLine{At: done.End, Node: anyNode, Line: line}, sentAt: done.End, isExtra: true}
	for _, n := range j.latest.Nodes { // the node that DEBUG SLEEP has silenced
		if n.Silent && j.sending.Node(n.ID).Answers() {
			e.Node = n.ID
		}
	}
	j.finishSending(e, cancelled)
	j.entries = append(j.entries, e)
}

// anyNode is the Node of a command whose node isn't known.
const anyNode = "?"

func (j *Journal) finishSending(e *entry, o outcome) {
	if e.endedAt, e.outcome = e.At, o; !j.sending.isZero() {
		e.before, e.sentAt = j.sending, j.sending.at
	}
	j.sending = sight{}
}

// Continue takes over the entries of an earlier journal, for a lab that has gone back to one of its moments.
func (j *Journal) Continue(earlier *Journal, l Lab) {
	done := l.Played()
	earlier.mu.Lock()
	var kept []*entry
	var latest sight
	lines := len(done.Lines)
	for _, e := range earlier.entries {
		if lines == 0 && !e.isExtra {
			latest = e.before
			break
		}
		if !e.isExtra {
			lines--
		}
		one := *e
		if one.outcome == running || one.endedAt > done.End && one.Node == "" { // going back doesn't resume it
			one.outcome, one.endedAt = cancelled, done.End
		}
		kept = append(kept, &one)
	}
	earlier.mu.Unlock()
	latest.At = time.Time{} // the new lab has a clock of its own
	j.mu.Lock()
	defer j.mu.Unlock()
	j.entries, j.latest, j.isFresh, j.isRewound = kept, latest, false, true
}
