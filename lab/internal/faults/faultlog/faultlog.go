// Package faultlog is a lab's record of its faults and repairs: who asked for each, and what it has met.
//
//	log.Add(faultlog.Fault{Line: "fill-disk node-1", Meets: faultlog.DiskWrites, Meters: meters}, caller.Find())
//	for _, e := range log.Entries(layout) {
//		fmt.Println(e.Line, e.Outcome)
//	}
//
// Every fault and repair gets here through Record in lab/internal/part/audit, whether it comes from a Go method, a
// command, HTTP or a scenario. The fabric, the disks, the name service and the injected answers each count what their
// faults meet. Every verdict reads this record, and none infers from a line's text whether a fault struck.
//
// Lab.Bind ties the record to a Go test, however the lab was started. docker/same_verdicts_test.go runs one table of
// tests through every way to start a lab.
//
// A new fault says what it must meet in its record in lab/internal/part/faults. The tests there fail until the record
// has an example that strikes, one that doesn't, and a working undo.
package faultlog

import (
	"errors"
	"slices"
	"sync"
	"time"

	"redislab/lab/internal/runtime/caller"
	"redislab/lab/internal/sockets/meter"
	"redislab/lab/say"
	"redislab/lab/view/rule"
)

// ErrUnknownName matches the lab's errors about a command or node that doesn't exist.
var ErrUnknownName = say.Errorf("unknown name", "未知的名称")

// Subject is what a fault or repair must meet to have struck.
type Subject string

// The subjects.
const (
	State       Subject = ""            // of a node or the lab; a change of it has always struck
	Connections Subject = "connections" // those that are open, even if idle, and dials
	DiskWrites  Subject = "disk writes"
	Lookups     Subject = "lookups"
	Commands    Subject = "commands"
	Faults      Subject = "faults" // that a repair ends
	Keys        Subject = "keys"   // that a method such as Node.Get looks for
)

// Fault is a fault or repair, as the code that applies it describes it.
type Fault struct {
	Line, Undo string   // in the command language, with the real ends
	OtherUndos []string // further repairs that end it
	Meets      Subject
	Meters     []meter.Reader // without any, the fault has struck
	Links      []rule.Rule    // of a link fault
	Duration   time.Duration  // that it adds, if any
	Hint       say.Text       // what may help if it meets nothing

	Refusal     error
	IsUnnoticed bool // nobody has got the Refusal
	OnlyWarns   bool // see Entry
}

// item is a Fault in the log.
type item struct {
	Fault
	call caller.Call

	sameAs       *item // another part of one fault; following it leads to the part that stands for all
	scenarioLine int
	isChosen     bool
	mayBeEmpty   bool
}

func (it *item) root() *item {
	for it.sameAs != nil {
		it = it.sameAs
	}
	return it
}

func (it *item) join(other *item) {
	if a, b := it.root(), other.root(); a != b {
		a.sameAs = b
	}
}

// Log is safe for concurrent use. Its zero value is empty.
type Log struct {
	mu         sync.Mutex
	items      []*item
	lastReset  Mark
	cuts       []*item // in force when the last one was added
	statements caller.Statements
}

// Mark is a place in a Log.
type Mark int

// End returns the place of the next fault.
func (l *Log) End() Mark {
	l.mu.Lock()
	defer l.mu.Unlock()
	return Mark(len(l.items))
}

// Add records a fault.
func (l *Log) Add(f Fault, call caller.Call) {
	it := &item{Fault: f, call: call}
	it.isChosen = call.IsFrom(caller.Sweep) || call.IsFrom(caller.Search)
	l.mu.Lock()
	defer l.mu.Unlock()
	it.mayBeEmpty = l.isSafetyNet(it)
	l.items = append(l.items, it)
	if len(f.Links) == 0 || f.Links[0].Kind != rule.Cut || f.Refusal != nil {
		return
	}
	l.cuts = slices.DeleteFunc(l.cuts, func(cut *item) bool { return !cut.isInForce() })
	for _, cut := range l.cuts {
		if shareAnEnd(cut.Links, f.Links) {
			it.join(cut)
		}
	}
	l.cuts = append(l.cuts, it)
}

func (it *item) isInForce() bool {
	return slices.ContainsFunc(it.Meters, func(read meter.Reader) bool {
		_, isInForce := read()
		return isInForce
	})
}

func shareAnEnd(a, b []rule.Rule) bool {
	ends := map[string]bool{}
	for _, r := range a {
		ends[r.From], ends[r.To] = true, true
	}
	delete(ends, rule.AnyNode)
	return slices.ContainsFunc(b, func(r rule.Rule) bool { return ends[r.From] || ends[r.To] })
}

// HasRefusal reports whether a call's error is in the log already, from a method that the call has used.
func (l *Log) HasRefusal(err error, call caller.Call) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, it := range slices.Backward(l.items[l.lastReset:]) {
		if it.call.IsFromSameLine(call) {
			return it.Refusal != nil && errors.Is(err, it.Refusal)
		}
	}
	return false
}

// update calls change for the faults since a mark.
func (l *Log) update(since Mark, change func(*item)) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, it := range l.items[since:] {
		change(it)
	}
}

// Join makes one fault of those that a call has added since a mark, as when a command names several nodes.
func (l *Log) Join(since Mark, call caller.Call) {
	var first *item
	l.update(since, func(it *item) {
		if !it.call.IsFromSameLine(call) {
			return
		}
		if first == nil {
			first = it
		}
		it.join(first)
	})
}

// Attribute gives the faults that a call has added since a mark their line in a scenario.
// isChosen says that a search has written that scenario.
func (l *Log) Attribute(since Mark, call caller.Call, line int, isChosen bool) {
	l.update(since, func(it *item) {
		if it.call.IsFromSameLine(call) {
			it.scenarioLine, it.isChosen = line, it.isChosen || isChosen
		}
	})
}

// AllowEmpty declares that the faults since a mark needn't meet anything.
func (l *Log) AllowEmpty(since Mark) { l.update(since, func(it *item) { it.mayBeEmpty = true }) }

// NoticeScenarios records that somebody has looked at the lines that nodes have refused in scenarios.
func (l *Log) NoticeScenarios() {
	l.update(0, func(it *item) { it.IsUnnoticed = it.IsUnnoticed && it.scenarioLine == 0 })
}

// NoteReset marks all faults as those of an earlier test.
func (l *Log) NoteReset() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.lastReset, l.cuts = Mark(len(l.items)), nil
}
