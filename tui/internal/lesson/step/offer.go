package step

import (
	"slices"

	"redislab/exercises/kit"
	"redislab/lab/view"
)

// A step's lines all run in the console, whether the learner types them or accepts them with enter. The step only
// keeps track of which are done, and runs the checks after the last one.

// stepOffer is what a step asks for, and how far the learner has got.
type stepOffer struct {
	lines  stepLines
	repair repairOffer
	tried  []kit.Cmd // the optional lines that were sent

	lastRepaired kit.Text // the reason of the repair before

	isAccepted  bool // the learner has sent a line with enter alone
	sentCount   int  // of all lines that went through the page
	detourAt    int  // how many lines were done when the learner last acted in another way
	hasVaried   bool // since the last peek, they have sent the next line's command with other arguments
	looksAround bool // in a step that only looks, they have used a line of their own
	calls       callWatch
}

// hasTask reports whether the step waits for lines from the learner.
func (m *Machine) hasTask() bool {
	return !m.Lesson().Shown && (m.Current().Solvable() || m.OnlyLooks())
}

// OnlyLooks reports whether the step is about the lines that show something, since nothing else happens in it.
func (m *Machine) OnlyLooks() bool {
	step := m.Current()
	return !m.Lesson().Free && !step.Solvable() && step.Do == nil && len(step.Look) > 0
}

// Looks returns the lines that only show something, as far as their placeholders are known.
func (m *Machine) Looks() []kit.Cmd {
	isUnfilled := func(c kit.Cmd) bool { return kit.Unfilled(c.Input()) != "" }
	return slices.DeleteFunc(slices.Clone(m.world.Look()), isUnfilled)
}

// refreshLines fills in the step's lines again, since roles and addresses may have changed.
func (m *Machine) refreshLines() {
	offer, cmds := &m.state().offer, m.world.Commands()
	if m.OnlyLooks() {
		cmds = m.Looks()
	}
	offer.lines = offer.lines.withCommands(cmds)
}

// dueLines returns the lines of the repair, or else the step's own.
func (m *Machine) dueLines() stepLines {
	if m.IsRepairing() {
		return m.state().offer.repair.lines
	}
	return m.state().offer.lines
}

// VisibleLines returns the open lines that the learner may see now.
func (m *Machine) VisibleLines() []kit.Cmd {
	if !m.isIdle() || m.MustReset() {
		return nil
	}
	isPassing := m.phase == learnersTurn && m.checks.isShownRunning() && !m.checks.userRequested
	if !m.IsRepairing() && (!m.IsInProgress() || m.HidesSolution() || isPassing) {
		return nil
	}
	return m.dueLines().open().unsent()
}

// Offered returns the lines that enter sends.
func (m *Machine) Offered() []kit.Cmd {
	visible := m.VisibleLines()
	switch {
	case m.IsRepairing() || len(visible) == 0 || m.offersSolution():
		return visible
	case m.Mode() != kit.Watch || m.state().offer.looksAround:
		return nil
	}
	return m.dueLines().nextGroup(m.world.HasAutoFailover()).unsent()
}

// offersSolution reports whether enter runs the step's Solve, which takes more than lines.
func (m *Machine) offersSolution() bool {
	isUntouched := m.phase == learnersTurn && !m.IsRepairing() && m.dueLines().doneCount() == 0
	return m.Mode() == kit.Watch && m.Current().Solve != nil && isUntouched
}

// acceptOffer sends the offered lines, or runs the solution.
func (m *Machine) acceptOffer() {
	offer := &m.state().offer
	offer.isAccepted = offer.isAccepted || !m.IsRepairing()
	m.emit(Turn)
	if m.offersSolution() {
		m.startWork(Solution)
	} else {
		m.emit(Send{m.Offered()})
	}
}

// LooksAround reports whether the learner has used a line of their own in a step that only looks.
func (m *Machine) LooksAround() bool { return m.state().offer.looksAround }

// HasOpenLines reports whether the step still waits for a line.
func (m *Machine) HasOpenLines() bool { return m.hasTask() && len(m.dueLines().open()) > 0 }

// HasOwnRoute reports whether the learner has sent other lines than those that the step still offers.
func (m *Machine) HasOwnRoute() bool {
	return len(m.Offered()) > 0 && m.state().offer.sentCount > m.dueLines().doneCount() && !m.IsRepairing()
}

// UnsentLines returns how many more lines the step has than the learner has sent at the prompt.
func (m *Machine) UnsentLines() int { return len(m.state().offer.lines) - m.state().offer.sentCount }

// Suggestion returns the line that tab puts on an empty prompt: the next one, or else one that is worth a try.
func (m *Machine) Suggestion() (c kit.Cmd, ok bool) {
	cmds := m.VisibleLines()
	if len(cmds) == 0 {
		cmds = m.optionalLines()
	}
	if len(cmds) == 0 {
		return c, false
	}
	return cmds[0], true
}

// optionalLines returns the lines that are worth a try and weren't tried yet. After a failed check, that includes the
// step's own.
func (m *Machine) optionalLines() (cmds []kit.Cmd) {
	hidesLooks := m.commandsHidden() && m.state().effort.hintsAsked == 0 // where to look is a hint too
	switch {
	case !m.isUp() || m.OnlyLooks() || m.IsRepairing(), m.Current().IsTask && m.IsFinished():
	case m.phase == failed && !m.HidesSolution():
		cmds = append(m.dueLines().commands(), m.Looks()...)
	case m.IsPassed(), m.phase == playing, m.IsInProgress() && !hidesLooks:
		cmds = m.Looks()
	}
	return slices.DeleteFunc(cmds, func(c kit.Cmd) bool {
		return slices.Contains(m.state().offer.tried, c) || m.isPointless(c)
	})
}

// isPointless reports whether a line would end a node that is dead or gone. In a playground, so is any line for a node
// that doesn't answer; a lesson may want to show the error.
func (m *Machine) isPointless(c kit.Cmd) bool {
	if c.Node == kit.LabNode {
		return m.world.Effect(c).IsMoot
	}
	return m.phase == playing && !m.world.Answers(c.Node)
}

// advance does what is due without a key.
func (m *Machine) advance() {
	switch {
	case !m.isIdle() || m.world.IsSending():
	case m.phase == ready && m.hasTask() && !m.IsRepairing() && !m.isDisturbed(): // the learner has repaired the lab
		m.begin()
	case m.IsInProgress() || m.IsRepairing():
		lines := m.dueLines()
		m.skipAppendedLines()
		lines.followNodes(m.world)
		lines.noteEffects(m.world)
		m.reopenUndoneLines()
		isAllDone := len(lines) > 0 && len(lines.open()) == 0 && !m.IsRepairing()
		if isAllDone && m.phase == learnersTurn && !m.checks.isRunning {
			m.startChecks()
		}
	}
}

// KeepsDown reports whether this is a hands-on step that has no line left to start a node.
func (m *Machine) KeepsDown(node string) bool {
	return len(m.Current().Needs) > 0 && !slices.ContainsFunc(m.state().offer.lines.open(), func(l stepLine) bool {
		effect := m.world.Effect(l.Cmd)
		return slices.Contains(effect.Nodes, node) && slices.Contains(effect.States, view.StateUp)
	})
}
