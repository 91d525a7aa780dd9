package kit

import (
	"context"
	"slices"
	"strings"

	"redislab/lab/view"
)

// Trouble says why the current step cannot succeed as planned: someone did more than it asks for, or did it in another order.
type Trouble struct {
	Lost    Text     // the name of a check that can no longer hold, whatever is done now; empty if there is none
	Changed []Change // nodes in a state that the step does not expect; the learner can undo this
	Faults  []string // unexpected faults on links; the learner can undo these too
	Unmet   *Unmet   // what the step lacked at the latest RunDo, Peek or Check; nil for nothing
	Breach  Text     // the proof, if the Lost check is a rule
}

// Change is a node in a state that the step does not expect.
type Change struct {
	Node  string
	State view.NodeState
}

// None reports whether there is no trouble.
func (t Trouble) None() bool {
	return t.Lost == Text{} && len(t.Changed) == 0 && len(t.Faults) == 0 && t.Unmet == nil
}

// expectedLabState is the state of the lab that the current step builds on.
type expectedLabState struct {
	nodeStates       map[string]view.NodeState
	faults           []view.Fault
	lastEventSeq     uint64 // the last event before the stage
	isLearnersTurn   bool   // the lab has done its part, and the learner or the solution acts
	expectedLabWords []string
}

// alwaysWrongState marks a node whose state is wrong whatever it is.
const alwaysWrongState view.NodeState = ""

// setBaseline records the lab's current state as the one that the lesson expects. acting means that the learner or the solution acts
// next; lines are the commands that the step asks for.
func (r *Run) setBaseline(acting bool, lines []Cmd) {
	s := &expectedLabState{nodeStates: map[string]view.NodeState{}, faults: r.Lab.Faults(), isLearnersTurn: acting, expectedLabWords: r.expectedLabWords(lines)}
	for _, n := range r.Lab.Nodes() {
		s.nodeStates[n.ID()] = n.State()
	}
	if all := r.Lab.Events(); len(all) > 0 {
		s.lastEventSeq = all[len(all)-1].Seq
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.baseline = s
}

// updateBaseline records that the step is passed. unasked lists changes that the step did not ask for: they remain trouble in the next
// one.
func (r *Run) updateBaseline(unasked []Change) {
	r.setBaseline(false, nil)
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, c := range unasked {
		r.baseline.nodeStates[c.Node] = alwaysWrongState
	}
}

// Trouble looks for anything that keeps the current step from succeeding. It asks no node, so it is cheap enough to call often.
// The result means nothing while the lab itself works on the step.
func (r *Runner) Trouble() Trouble {
	run := r.currentRun()
	if run == nil || r.exercise.Free {
		return Trouble{}
	}
	run.mu.Lock()
	s := run.baseline
	run.mu.Unlock()
	if s == nil {
		return Trouble{}
	}
	step, t := r.Step(), Trouble{Unmet: run.needs.unmet.Load()}
	if s.isLearnersTurn {
		for _, c := range step.Checks {
			if c.Lost != nil && c.Lost(run) {
				t.Lost = c.Name
				if c.Breach != nil {
					t.Breach = c.Breach(run)
				}
				return t
			}
		}
		// Only the solution knows what it does, and in a challenge or a task the learner may try anything.
		if step.Solve != nil || r.exercise.Challenge || step.IsTask {
			return t
		}
	}
	if len(step.Needs) > 0 {
		return t
	}
	t.Changed = run.changedNodes(s)
	if len(s.expectedLabWords) == 0 { // a requested line for the lab may itself be a fault on links
		t.Faults = run.newFaults(s)
	}
	return t
}

// expectedLabWords lists the words of the lines for the lab, and so the nodes that the step kills, starts and so on. It adds nodes that
// are sent SHUTDOWN.
func (r *Run) expectedLabWords(lines []Cmd) (asked []string) {
	for _, c := range lines {
		words := strings.Fields(c.Line)
		switch {
		case c.Node == LabNode:
			asked = append(asked, strings.Fields(r.Lab.Parts().Commands.Shell().Equivalent(r.Expand(c.Line)))...)
		case len(words) > 0 && strings.EqualFold(words[0], "shutdown"):
			asked = append(asked, c.Node)
		}
	}
	return asked
}

// changedNodes lists the nodes whose state has changed since the stage was set, except those that the step asks to change. Between
// steps, a node that was killed and restarted counts as well: its data may be gone, and another node may be master.
func (r *Run) changedNodes(s *expectedLabState) (out []Change) {
	if slices.Contains(s.expectedLabWords, "master") { // whichever that was
		return nil
	}
	ended := map[string]bool{}
	if !s.isLearnersTurn {
		for _, e := range r.Lab.Events() {
			if e.Seq > s.lastEventSeq && (e.Kind == view.EventKilled || e.Kind == view.EventStopped) {
				ended[e.Node] = true
			}
		}
	}
	for _, n := range r.Lab.Nodes() {
		id, state := n.ID(), n.State()
		if was, known := s.nodeStates[id]; known && (was != state || ended[id]) && !slices.Contains(s.expectedLabWords, id) {
			out = append(out, Change{id, state})
		}
	}
	return out
}

// newFaults lists the faults on links that have appeared since the stage was set.
func (r *Run) newFaults(s *expectedLabState) (out []string) {
	for _, f := range r.Lab.Faults() {
		if !slices.Contains(s.faults, f) {
			out = append(out, f.String())
		}
	}
	return out
}

// skipClockSpeed is how much faster the lab's clock runs while steps are only repeated. At a higher speed, nodes that wait for a processor
// would consider each other down.
const skipClockSpeed = 4

// SkipTo takes all steps before the given one as the lab would, faster where the lab's clock allows it. The lesson is then at the
// beginning of that step. It serves learners who come back to a lesson or try a step again.
// It leaves no connection open.
func (r *Runner) SkipTo(ctx context.Context, step int) error {
	run := r.currentRun()
	if run == nil || step <= r.At() {
		return nil
	}
	if clock, ok := run.Lab.ControlClock(); ok {
		defer clock.SetSpeed(clock.Speed())
		clock.SetSpeed(skipClockSpeed)
	}
	for r.At() < step {
		if err := run.repair(ctx, r.Step()); err != nil {
			return r.failStep("", err)
		}
		if _, err := r.takeStep(ctx, false); err != nil {
			return err
		}
		r.Next()
	}
	run.closeConsoles()
	return nil
}
