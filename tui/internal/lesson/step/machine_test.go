package step

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/exercises/kit"
	"redislab/node/testkit/testset"
)

// testLesson has a step of each kind.
func testLesson() kit.Exercise {
	checks := []kit.Check{{Name: kit.T("a", "a")}, {Name: kit.T("b", "b")}}
	lines := []kit.Cmd{kit.At("node-1", "SET k v"), kit.AtLab("kill node-1")}
	question := &kit.Question{Choices: []kit.Choice{{Key: "yes"}, {Key: "no"}}}
	act := func(context.Context, *kit.Run) error { return nil }
	return kit.Exercise{ID: "test", Steps: []kit.Step{
		{Name: "type", Commands: lines, Checks: checks, Question: question},
		{Name: "watch", Do: act, Checks: checks},
		{Name: "needs", Commands: lines, Checks: checks, Needs: make([]kit.Need, 1)},
		{Name: "look", Look: lines[:1], Checks: checks},
		{Name: "solve", Solve: act, Checks: checks, Question: question, Hints: []kit.Text{kit.T("h", "h")}},
	}, Tasks: []kit.Step{
		{Name: "one", Commands: lines, Checks: checks, Needs: make([]kit.Need, 1)},
		{Name: "two", Commands: lines[:1], Checks: checks, Do: act},
	}}
}

// answer is an input that the page owes the machine.
type answer struct {
	make     func() Input
	isWork   bool
	isProven bool // it says that all checks of the current step hold, and they have run
	epoch    int
}

// fakePage carries outputs out on a lab that only has an opinion. It answers in any order.
type fakePage struct {
	*Machine
	t       *testing.T
	random  *rand.Rand
	now     time.Time
	trouble kit.Trouble
	isDown  bool

	owed    []answer
	past    []Input // the results that were delivered, and may come again
	epoch   int     // changes with the step and with the lab
	history []string
}

func newFakePage(t *testing.T, seed uint64) *fakePage {
	p := &fakePage{t: t, random: rand.New(rand.NewPCG(seed, 0)), now: time.Unix(1e9, 0)}
	ex := testLesson()
	ex.Challenge, ex.Shown = p.chance(5), p.chance(10)
	if ex.Shown {
		ex.Tasks = nil
	}
	mode := kit.Modes()[p.random.IntN(len(kit.Modes()))]
	p.Machine = New(Config{Lesson: ex, Mode: mode, Seed: uint(seed), IsGuest: p.chance(4)}, p)
	p.restart()
	return p
}

func (p *fakePage) chance(oneIn int) bool { return p.random.IntN(oneIn) == 0 }

func (p *fakePage) Commands() []kit.Cmd       { return p.Current().Commands }
func (p *fakePage) Look() []kit.Cmd           { return p.Current().Look }
func (p *fakePage) Trouble() kit.Trouble      { return p.trouble }
func (p *fakePage) Resolve(c kit.Cmd) kit.Cmd { return c }
func (p *fakePage) IsSending() bool           { return false }
func (p *fakePage) HasWaitingLines() bool     { return false }
func (p *fakePage) IsAppended(kit.Cmd) bool   { return false }
func (p *fakePage) EndsForGood(kit.Cmd) bool  { return false }
func (p *fakePage) Answers(string) bool       { return !p.isDown }
func (p *fakePage) HasAutoFailover() bool     { return true }

func (p *fakePage) Effect(c kit.Cmd) Effect {
	if c.Node != kit.LabNode {
		return Effect{}
	}
	return Effect{Nodes: []string{"node-1"}, Holds: p.isDown}
}

func (p *fakePage) fail(text string) {
	p.t.Helper()
	last := p.history[max(0, len(p.history)-25):]
	p.t.Fatalf("%s, in phase %d of step %q, after:\n%s", text, p.phase, p.Current().Name, strings.Join(last, "\n"))
}

// feed passes an input and a Tick. Only a proven input may pass the step.
func (p *fakePage) feed(in Input, isProven bool) (outputs int) {
	for _, in := range []Input{in, Tick} {
		p.now = p.now.Add(time.Second)
		wasPassed, index := p.IsPassed(), p.Index()
		out := p.Step(p.now, in)
		p.history = append(p.history, fmt.Sprintf("%T%.1v: %d outputs, phase %d", in, in, len(out), p.phase))
		isStored := slices.ContainsFunc(out, func(o Output) bool { _, ok := o.(Pass); return ok })
		switch isNew := p.IsPassed() && !wasPassed; {
		case isNew && !isProven:
			p.fail("the step has passed without its checks")
		case isStored != (isNew && !p.Current().IsTask):
			p.fail("the stored progress differs from the screen")
		case p.Index() != index && (!wasPassed || p.Index() != index+1):
			p.fail("a step was skipped")
		case p.Index() != index:
			p.epoch++
		}
		outputs, isProven = outputs+len(out), false
		for _, o := range out {
			p.carryOut(o)
		}
	}
	return outputs
}

func (p *fakePage) owe(in Input) { p.owed = append(p.owed, answer{make: func() Input { return in }}) }

func (p *fakePage) carryOut(out Output) {
	switch out := out.(type) {
	case Work:
		v, isProven := p.verdict()
		if out == Setup {
			v.Results, isProven = nil, false
		}
		p.oweWork(v, isProven)
	case Check:
		v, isProven := p.verdict()
		checked := func() Input { return Checked{out.Round, v} }
		p.owed = append(p.owed, answer{make: checked, isProven: isProven, epoch: p.epoch})
	case Peek:
		p.owe(Peeked{Peek: out, Holding: p.random.IntN(3), Took: time.Millisecond})
	case After:
		p.owe(out.Input)
	case Send:
		for _, c := range out.Lines {
			p.send(c)
		}
	case Action:
		p.act(out)
	}
}

// oweWork replaces any older work, whose result the real page drops too.
func (p *fakePage) oweWork(v Verdict, isProven bool) {
	p.owed = slices.DeleteFunc(p.owed, func(a answer) bool { return a.isWork })
	p.owed = append(p.owed, answer{func() Input { return Done{Verdict: v} }, true, isProven, p.epoch})
}

func (p *fakePage) act(a Action) {
	switch at := p.Position(); a {
	case Look:
		p.owed = append(p.owed, answer{make: func() Input { return Seen{p.trouble, at} }})
	case SaveNodes:
		p.owe(NodesSaved)
	case OpenNext:
		p.owe(NextOpened)
	case Reset, AskToReset, RetryStart:
		p.restart()
	}
}

// restart leaves the old lab's checks and timers under way.
func (p *fakePage) restart() {
	p.Step(p.now, Closing)
	p.Step(p.now, Restarting)
	p.epoch, p.trouble, p.isDown = p.epoch+1, kit.Trouble{}, false
	p.owed = slices.DeleteFunc(p.owed, func(a answer) bool { return a.isWork })
	if p.chance(8) {
		p.owe(Started{Err: errors.New("no port")})
	} else {
		p.owe(Started{IsFinished: p.Current().IsTask && !p.chance(4), IsUsed: p.chance(3)})
	}
}

func (p *fakePage) verdict() (v Verdict, isProven bool) {
	all := []kit.Result{{OK: true}, {OK: true}}
	switch p.random.IntN(10) {
	case 0:
		return Verdict{Err: context.Canceled}, false
	case 1:
		return Verdict{Err: errors.New("no answer"), Results: all}, false
	case 2:
		return Verdict{Results: all[:p.random.IntN(2)]}, false
	case 3, 4, 5:
		return Verdict{Results: []kit.Result{{OK: true}, {}}}, false
	}
	return Verdict{Results: all, Outcome: &kit.Outcome{}}, true
}

func (p *fakePage) send(c kit.Cmd) {
	if p.Admits(c) {
		p.Step(p.now, Sent{c})
		p.isDown = p.isDown || c.Line == "kill node-1"
		p.owe(Replied{Cmd: c, GivenUp: p.chance(10)})
	}
}

func (p *fakePage) deliver(i int) {
	a := p.owed[i]
	p.owed = slices.Delete(p.owed, i, i+1)
	in := a.make()
	if !a.isWork {
		p.past = append(p.past, in)
	}
	p.feed(in, a.isProven && a.epoch == p.epoch)
}

func (p *fakePage) doSomething() {
	keys := []Event{
		Enter, Enter, Enter, Enter, AnyKey, NextChoice, PreviousChoice, CheckNow, AskHint, AskToSolve, TryAlone,
		ToggleMode, Appeared, NextOpened, SkipTask,
	}
	repair := []kit.Cmd{kit.AtLab("restart node-1"), kit.At("node-1", "DEL k")}
	troubles := []kit.Trouble{
		{}, {}, {}, {Faults: []string{"cut a b"}}, {Lost: kit.T("a", "a")},
		{Unmet: &kit.Unmet{Why: kit.T("down", "down"), Repair: repair}}, {Unmet: &kit.Unmet{Why: kit.T("gone", "gone")}},
	}
	good := Verdict{Results: []kit.Result{{OK: true}, {OK: true}}}
	switch n := p.random.IntN(20); {
	case n < 8 && len(p.owed) > 0:
		p.deliver(p.random.IntN(len(p.owed)))
	case n < 13:
		p.feed(keys[p.random.IntN(len(keys))], false)
	case n == 13:
		p.feed(Answered{p.random.IntN(4) - 1}, false)
	case n == 14:
		lines := slices.Concat(p.Commands(), repair)
		p.send(lines[p.random.IntN(len(lines))])
	case n == 15:
		p.trouble, p.isDown = troubles[p.random.IntN(len(troubles))], p.chance(2)
	case n == 16 && len(p.past) > 0:
		p.feed(p.past[p.random.IntN(len(p.past))], false)
	case n == 17 && p.isIdle():
		p.feed(CommandBegan, false)
		p.oweWork(good, false)
	case n == 18 && p.Work() == NoWork:
		p.feed(Done{Verdict: good}, false)
	case n == 19:
		p.feed(Progress{kit.Progress{Kind: kit.Checked, Step: p.Current().Name, Result: &good.Results[0]}}, false)
	}
}

// wantMeaning lets time pass without a key, and then presses Enter.
func (p *fakePage) wantMeaning() {
	for range 20 * maxVainPeeks {
		if p.CanAnswer() && p.Cursor() < 0 {
			p.feed(NextChoice, false)
		}
		if meaning, label := p.Meaning(); meaning != Waits {
			if label.Incomplete() || p.feed(Enter, false) == 0 {
				p.fail("Enter has no label, or does nothing")
			}
			return
		}
		if len(p.owed) == 0 {
			break
		}
		p.deliver(0)
	}
	p.fail("Enter stays without a meaning")
}

// Keys, replies, timers and results come in any order, also twice and from earlier steps and labs.
func TestNoOrderOfInputsPassesAStepWronglyOrLeavesEnterIdle(t *testing.T) {
	seeds, finishedCount := testset.Count(300, 5000), 0
	for seed := range uint64(seeds) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			p := newFakePage(t, seed)
			for i := 0; i < 800 && p.phase != finished; i++ {
				if p.doSomething(); p.chance(10) {
					p.wantMeaning()
				}
			}
			if p.phase == finished {
				finishedCount++
			}
		})
	}
	if finishedCount < seeds/2 {
		t.Errorf("only %d of %d random learners have reached the end", finishedCount, seeds)
	}
}

func TestAPassedStepIsWrittenBeforeItIsStored(t *testing.T) {
	p := &fakePage{}
	p.Machine = New(Config{Lesson: testLesson(), Index: 1, Mode: kit.Do}, p)
	var got []string
	for _, in := range []Input{Started{}, Enter, Done{Verdict: Verdict{Results: []kit.Result{{OK: true}, {OK: true}}}}} {
		for _, out := range p.Step(time.Unix(1e9, 0), in) {
			got = append(got, strings.TrimPrefix(fmt.Sprintf("%T", out), "step."))
		}
	}
	const want = "Part Action Notice Work Part Notice Part Record Pass After Action"
	if meaning, _ := p.Meaning(); strings.Join(got, " ") != want || meaning != Waits {
		t.Errorf("outputs %v and meaning %d, want %s and a pause", got, meaning, want)
	}
}
