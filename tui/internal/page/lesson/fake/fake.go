// Package fake provides a lesson session without nodes, for tests of pages. The test decides what the session shows
// and which checks fail.
//
//	s := fake.New(exercise)
//	s.FailCheck(1, `GET k gave (nil)`)      // the second check of the next Check fails
//	m := lesson.New(common, lesson.Visit{Lesson: exercise}, s.Open, recorder)
//
// This package is a part of the tests of package lesson, which cover it.
package fake

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/base/clock"
	"redislab/lab/view"
	"redislab/node/resp"
	"redislab/tui/internal/lesson/savedtest"
	"redislab/tui/internal/page/lesson"
)

// Session is the fake session. Set its fields before you use it.
type Session struct {
	Ex               kit.Exercise
	LabView          view.View
	StartErr         error
	DoErr            error
	SolveErrs        []error                 // one for each of the first calls of Solve
	Answers          map[string]*kit.Outcome // by step
	ProseByLang      map[kit.Lang]string
	Placeholders     *strings.Replacer // fills in placeholders; nil leaves them as they are
	Caps             backend.Capabilities
	LabClock         *clock.Controlled // nil if the clock cannot be controlled
	StepTrouble      kit.Trouble
	BusyPorts        []int                    // ports that other programs use
	BlockRunDo       chan struct{}            // if not nil, RunDo waits for it or for the end of its context
	SlowCheck        chan struct{}            // if not nil, Check reports a wait, sends a value, and waits for one back
	Reply            func(string) string      // a node's reply to what a client sends; nil means +OK
	LabLineReply     string                   // the reply to each line that the lab types; "" means OK
	InitialEvents    []view.Event             // events that exist from the start
	MeasuresByStep   map[string][]kit.Measure // by step
	RecordedScenario lab.Scenario             // everything that was done
	Overload         view.Overload            // what the results of checks report

	mu             sync.Mutex
	stepIndex      int
	failureByCheck map[int]string // what failing checks saw, by index
	calls          []string
	observer       func(kit.Progress)
	subs           []chan view.Event
	closeCount     int
}

// New returns a session whose checks all hold.
func New(ex kit.Exercise) *Session {
	return &Session{Ex: ex, failureByCheck: map[int]string{}, Caps: backend.Capabilities{Faults: true, OneWay: true, Delay: true, Pause: true, Events: true, ClockControl: true}}
}

var _ lesson.Session = (*Session)(nil)

// Open returns the session itself. It has the signature that lesson.New expects.
func (s *Session) Open(kit.Exercise) (lesson.Session, error) { return s, nil }

// FailCheck makes a check of the current step fail with what it saw.
func (s *Session) FailCheck(check int, seen string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.failureByCheck[check] = seen
}

// FixChecks makes all checks hold again.
func (s *Session) FixChecks() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.failureByCheck = map[int]string{}
}

// Calls lists the calls so far, in order.
func (s *Session) Calls() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.calls)
}

// CloseCount returns how often the session was closed.
func (s *Session) CloseCount() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.closeCount
}

func (s *Session) recordCall(call string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.calls = append(s.calls, call)
}

func (s *Session) step() kit.Step {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.Ex.Steps[s.stepIndex]
}

// Prose implements lesson.StepContent.
func (s *Session) Prose(l kit.Lang) string { return s.Expand(s.ProseByLang[l]) }

// Expand implements lesson.StepContent.
func (s *Session) Expand(text string) string {
	if s.Placeholders == nil {
		return text
	}
	return s.Placeholders.Replace(text)
}

// Commands implements lesson.StepContent.
func (s *Session) Commands() []kit.Cmd { return s.step().Commands }

// Look implements lesson.StepContent.
func (s *Session) Look() []kit.Cmd { return s.step().Look }

// Measures implements lesson.StepContent.
func (s *Session) Measures() []kit.Measure { return s.MeasuresByStep[s.step().Name] }

// Start implements lesson.StepDriver.
func (s *Session) Start(context.Context) error { s.recordCall("start"); return s.StartErr }

// SkipTo implements lesson.StepDriver.
func (s *Session) SkipTo(_ context.Context, step int) error {
	if step > 0 {
		s.recordCall(fmt.Sprintf("skip to %d", step))
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.stepIndex = step
	return nil
}

// Pace implements lesson.Lab. It ignores f, because nobody reads along.
func (s *Session) Pace(func(context.Context, kit.Cmd) error) {}

// RecordCommand implements lesson.Lab.
func (s *Session) RecordCommand(node, line string) { s.recordCall("typed @" + node + " " + line) }

// Scenario implements lesson.Lab.
func (s *Session) Scenario() lab.Scenario { return s.RecordedScenario }

// SaveCheckpoint implements lesson.Lab.
func (s *Session) SaveCheckpoint() { s.recordCall("remember") }

// CheckpointBefore implements lesson.Lab.
func (s *Session) CheckpointBefore(int) *lab.Moment { return nil }

// SaveScenario implements lesson.Lab.
func (s *Session) SaveScenario() (string, error) {
	s.recordCall("keep scenario")
	return "playground-1.txt", nil
}

// RecordReply implements lesson.TestSaver.
func (s *Session) RecordReply(string) {}

// RecordGivenUp implements lesson.TestSaver.
func (s *Session) RecordGivenUp(_, _ string) {}

// SaveTest implements lesson.TestSaver.
func (s *Session) SaveTest(_ context.Context, _ kit.Lang, isGuest bool) (savedtest.Saved, error) {
	test := savedtest.Test{Source: "package saved", Gaps: []string{"Left out: MONITOR"}}
	return savedtest.Saved{Test: test, File: "saved_test.go", Commands: []string{"go test"}, Adopt: []string{"go mod tidy"}, NeedsClone: isGuest}, nil
}

// TakenPorts implements lesson.Lab.
func (s *Session) TakenPorts() []int { return s.BusyPorts }

// Trouble implements lesson.Lab.
func (s *Session) Trouble() kit.Trouble { return s.StepTrouble }

// RunDo implements lesson.StepDriver.
func (s *Session) RunDo(ctx context.Context) error {
	s.recordCall("do")
	if s.BlockRunDo != nil {
		select {
		case <-s.BlockRunDo:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return s.DoErr
}

// Solve implements lesson.StepDriver: it types the step's commands.
func (s *Session) Solve(context.Context) error {
	s.recordCall("solve")
	if len(s.SolveErrs) > 0 {
		err := s.SolveErrs[0]
		s.SolveErrs = s.SolveErrs[1:]
		return err
	}
	for _, c := range s.Commands() {
		s.notifyObserver(kit.Progress{Kind: kit.TypedLine, Step: s.step().Name, Typed: &kit.Typed{Cmd: c, Reply: cmp.Or(s.LabLineReply, "OK")}})
	}
	return nil
}

func (s *Session) notifyObserver(p kit.Progress) {
	if s.observer != nil {
		s.observer(p)
	}
}

// Check implements lesson.StepDriver.
func (s *Session) Check(ctx context.Context) []kit.Result {
	s.recordCall("check")
	step := s.step()
	if late := s.SlowCheck; late != nil {
		s.notifyObserver(kit.Progress{Kind: kit.Awaiting, Step: step.Name, Seen: "not yet"})
		late <- struct{}{}
		select {
		case <-late:
		case <-ctx.Done():
			s.notifyObserver(kit.Progress{Kind: kit.Checked, Step: step.Name, Result: &kit.Result{Step: step.Name, Seen: "cancelled"}})
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	out := make([]kit.Result, 0, len(step.Checks))
	for i, c := range step.Checks {
		seen, bad := s.failureByCheck[i]
		if !bad {
			seen = "as wanted"
		}
		out = append(out, kit.Result{Step: step.Name, Check: c.Name.En, OK: !bad, Seen: seen, Overload: s.Overload, Took: time.Duration(i+1) * 3 * time.Millisecond})
	}
	return out
}

// Guess implements lesson.StepDriver.
func (s *Session) Guess(choice int) error { s.recordCall(fmt.Sprintf("guess %d", choice)); return nil }

// Answer implements lesson.StepDriver.
func (s *Session) Answer(context.Context) (*kit.Outcome, error) { return s.Answers[s.step().Name], nil }

// Next implements lesson.StepDriver.
func (s *Session) Next() bool {
	s.recordCall("next")
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.stepIndex+1 >= len(s.Ex.Steps) {
		return false
	}
	s.stepIndex++
	return true
}

// Close implements lesson.StepDriver.
func (s *Session) Close() error {
	s.recordCall("close")
	s.mu.Lock()
	defer s.mu.Unlock()
	s.closeCount++
	for _, ch := range s.subs {
		close(ch)
	}
	s.subs = nil
	return nil
}

// View implements lesson.Lab.
func (s *Session) View(context.Context) view.View { return s.LabView }

// Probe implements lesson.Lab. The nodes know a few command names and have no keys.
func (s *Session) Probe(_ context.Context, _ string, commands ...[]string) ([]resp.Value, error) {
	replies := make([]resp.Value, len(commands))
	for i, c := range commands {
		if slices.Equal(c, []string{"COMMAND", "LIST"}) {
			for _, name := range []string{"client", "cluster", "config", "get", "info", "lindex", "lpush", "set", "sscan", "type"} {
				replies[i].Items = append(replies[i].Items, resp.Value{Kind: resp.BulkString, Text: name})
			}
			continue
		}
		replies[i] = resp.Value{Kind: resp.BulkString, Null: true}
	}
	return replies, nil
}

// RunLabCommand implements lesson.Lab.
func (s *Session) RunLabCommand(_ context.Context, line string) (string, error) {
	s.recordCall("line " + line)
	if line == "bad" {
		return "", errors.New(`unknown lab command "bad"`)
	}
	return "OK", nil
}

// Dial implements lesson.Lab. It returns a connection to a node that answers every command.
func (s *Session) Dial(_ context.Context, addr string) (net.Conn, error) {
	ours, other := net.Pipe()
	go func() {
		defer func() { _ = other.Close() }()
		buf := make([]byte, 64<<10)
		for {
			n, err := other.Read(buf)
			if err != nil {
				return
			}
			reply := "+OK\r\n"
			if s.Reply != nil {
				reply = s.Reply(string(buf[:n]))
			}
			if _, err := io.WriteString(other, reply); err != nil {
				return
			}
		}
	}()
	return ours, nil
}

// Events implements lesson.Lab.
func (s *Session) Events() []view.Event { return s.InitialEvents }

// Subscribe implements lesson.Lab.
func (s *Session) Subscribe() (<-chan view.Event, func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	ch := make(chan view.Event, 16)
	s.subs = append(s.subs, ch)
	return ch, func() {}
}

// RecordRedirect implements lesson.Lab.
func (s *Session) RecordRedirect(r view.Redirect) {
	s.LabView.Redirects = append([]view.Redirect{r}, s.LabView.Redirects...)
}

// Observe implements lesson.Lab.
func (s *Session) Observe(f func(kit.Progress)) { s.observer = f }

// Capabilities implements lesson.Lab.
func (s *Session) Capabilities() backend.Capabilities { return s.Caps }

// Clock implements lesson.Lab.
func (s *Session) Clock() (clock.Control, bool) {
	if s.LabClock == nil {
		return nil, false
	}
	return s.LabClock, true
}
