// Package journal keeps the lines that were typed at a lab and its nodes, from which the lab writes its scenario.
package journal

import (
	"slices"
	"sync"
	"time"

	"redislab/lab/base/clock"
	"redislab/lab/base/lists"
)

// Log is the journal of one lab. It is safe for concurrent use.
type Log struct {
	clock   clock.Clock
	isFault func(Line) bool

	mu         sync.Mutex
	startedAt  time.Time // the lines' times count from here
	lines      []Line
	faultCount int    // how many of lines are faults
	idle       []Line // those of lines that scenarios have sent as faults, but that changed nothing
}

// New returns an empty journal. Only the table of commands knows which lines are faults.
func New(c clock.Clock, isFault func(Line) bool) *Log { return &Log{clock: c, isFault: isFault} }

// Add records a line now, and returns it.
func (j *Log) Add(node, text string) Line {
	j.mu.Lock()
	defer j.mu.Unlock()
	line := Line{j.clock.Now().Sub(j.startedAt), node, text}
	j.lines = append(j.lines, line)
	j.faultCount += j.countFaults(line)
	return line
}

// Revise replaces the text of a line by what revised returns. "" removes the line.
func (j *Log) Revise(line Line, revised func(isLast bool) string) {
	j.mu.Lock()
	defer j.mu.Unlock()
	for i, other := range slices.Backward(j.lines) {
		if other != line {
			continue
		}
		j.faultCount -= j.countFaults(line)
		if j.lines[i].Line = revised(i == len(j.lines)-1); j.lines[i].Line == "" {
			j.lines = slices.Delete(j.lines, i, i+1)
		} else {
			j.faultCount += j.countFaults(j.lines[i])
		}
		return
	}
}

func (j *Log) countFaults(lines ...Line) int { return len(lists.Filter(lines, j.isFault)) }

// Lines returns a copy of the lines.
func (j *Log) Lines() []Line {
	j.mu.Lock()
	defer j.mu.Unlock()
	return slices.Clone(j.lines)
}

// Count returns how many lines there are.
func (j *Log) Count() int {
	j.mu.Lock()
	defer j.mu.Unlock()
	return len(j.lines)
}

// FaultCount returns how many lines are faults.
func (j *Log) FaultCount() int {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.faultCount
}

// StartedAt returns the time from which the lines' times count.
func (j *Log) StartedAt() time.Time {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.startedAt
}

// Restore replaces the lines, and the time from which theirs count.
func (j *Log) Restore(lines []Line, startedAt time.Time) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.lines, j.faultCount, j.startedAt = slices.Clone(lines), j.countFaults(lines...), startedAt
}

// Restart forgets the lines, and counts the time from now.
func (j *Log) Restart() { j.Restore(nil, j.clock.Now()) }
