// Package savedtest turns what somebody did to a lab, and what they saw, into a Go test.
//
//	j.Look(ctx, l)         // whenever the screen is drawn
//	j.BeforeAction(ctx, l) // before each command
//	source, err := j.Source(ctx, l, say.En)
//	saved, err := savedtest.Save(".", savedtest.FindClone(), source)
package savedtest

import (
	"context"
	"strings"
	"sync"
	"time"

	"redislab/lab"
	"redislab/node/resp"
)

// Journal keeps what was seen between the lines of a lab's scenario. It is safe for concurrent use, and the zero value is ready.
type Journal struct {
	mu      sync.Mutex
	entries []entry // entries[n] is about the time after n lines
}

type entry struct {
	view    lab.View // the last one before the next line; without nodes if nobody looked
	reply   string   // to the line, as redis-cli prints it
	givenUp []string // the arguments of commands after the line that got no reply, but may have run
	isFinal bool     // the next command is on its way, so later views may show its effect
}

func (j *Journal) update(lines int, change func(*entry)) {
	j.mu.Lock()
	defer j.mu.Unlock()
	for len(j.entries) <= lines {
		j.entries = append(j.entries, entry{})
	}
	change(&j.entries[lines])
}

// Look returns the lab's view and records it.
func (j *Journal) Look(ctx context.Context, l *lab.Lab) lab.View {
	lines, v := len(l.Scenario().Lines), l.View(ctx)
	isCurrent := lines == len(l.Scenario().Lines)
	j.update(lines, func(e *entry) {
		if isCurrent && !e.isFinal {
			e.view = v
		}
	})
	return v
}

// BeforeAction records the state in which the user sends a command.
func (j *Journal) BeforeAction(ctx context.Context, l *lab.Lab) {
	lines, v := len(l.Scenario().Lines), l.View(ctx)
	j.update(lines, func(e *entry) { e.view, e.isFinal = v, true })
}

// Reply records a node's reply to the scenario's last line, as redis-cli prints it.
func (j *Journal) Reply(l *lab.Lab, reply string) {
	const maxBytes = 1000 // a longer value would make the test unreadable
	j.update(len(l.Scenario().Lines), func(e *entry) { e.reply = strings.Clone(strings.TrimSpace(reply[:min(len(reply), maxBytes)])) })
}

// GivenUp records a command whose reply the user didn't wait for. The scenario lacks it, but it may change its keys later.
func (j *Journal) GivenUp(l *lab.Lab, line string) {
	if words, _ := resp.SplitArgs(line); len(words) > 1 && !isOneOf(words[0], repeatableReads) {
		j.update(len(l.Scenario().Lines), func(e *entry) { e.givenUp = append(e.givenUp, words[1:]...) })
	}
}

// Continue takes over the entries of an earlier journal, for a lab that has gone back to one of its moments.
func (j *Journal) Continue(earlier *Journal, l *lab.Lab) {
	for n := range len(l.Scenario().Lines) + 1 {
		j.update(n, func(e *entry) { *e = earlier.entry(n) })
	}
}

func (j *Journal) entry(lines int) (found entry) {
	j.update(lines, func(e *entry) { found = *e })
	return found
}

// step is a line of the scenario with what was seen around it.
type step struct {
	lab.TypedLine
	reply         string
	before, after lab.View
	unwatched     time.Duration // the time until the next line, if nobody looked in between
}

func (j *Journal) steps(s lab.Scenario, start, now lab.View) (steps []step) {
	before := j.entry(0).view
	if before.Nodes == nil {
		before = start
	}
	for i, line := range s.Lines {
		e := j.entry(i + 1)
		next := step{TypedLine: line, reply: e.reply, before: before, after: e.view}
		if i == len(s.Lines)-1 {
			next.after = now
		} else if e.view.Nodes == nil {
			next.after, next.unwatched = before, s.Lines[i+1].At-line.At
		}
		steps, before = append(steps, next), next.after
	}
	return steps
}
