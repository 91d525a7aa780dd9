package lesson

import (
	"slices"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/lab"
)

// A step's lines all run in the console, whether the learner types them or accepts them with enter. The step only
// keeps track of which are done, and runs the checks after the last one.

// stepOffer is what a step asks for, and how far the learner has got.
type stepOffer struct {
	lines  stepLines
	repair repairOffer
	docker dockerOffer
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
func (m *stepModel) hasTask() bool { return !m.ex.Shown && (m.current().Solvable() || m.onlyLooks()) }

// onlyLooks reports whether the step is about the lines that show something, since nothing else happens in it.
func (m *stepModel) onlyLooks() bool {
	step := m.current()
	return !m.ex.Free && !step.Solvable() && step.Do == nil && len(step.Look) > 0
}

// looks returns the lines that only show something, as far as their placeholders are known.
func (m *stepModel) looks() []kit.Cmd {
	isUnfilled := func(c kit.Cmd) bool { return kit.Unfilled(c.Input()) != "" }
	return slices.DeleteFunc(slices.Clone(m.run.session.Look()), isUnfilled)
}

// refreshLines fills in the step's lines again, since roles and addresses may have changed.
func (m *stepModel) refreshLines() {
	offer, cmds := &m.state().offer, m.run.session.Commands()
	if m.onlyLooks() {
		cmds = m.looks()
	}
	offer.lines = offer.lines.withCommands(cmds)
}

// dueLines returns the lines of the repair, or else the step's own.
func (m *stepModel) dueLines() stepLines {
	if m.unmet() != nil {
		return m.state().offer.repair.lines
	}
	return m.state().offer.lines
}

// visibleLines returns the open lines that the learner may see now.
func (m *stepModel) visibleLines() []kit.Cmd {
	if !m.run.isIdle() || m.mustReset() {
		return nil
	}
	isPassing := m.phase == phaseLearnersTurn && m.checks.isShownRunning() && !m.checks.userRequested
	if m.unmet() == nil && (!m.isInProgress() || m.solutionHidden() || isPassing) {
		return nil
	}
	return m.dueLines().open().unsent()
}

// offered returns the lines that enter sends.
func (m *stepModel) offered() []kit.Cmd {
	visible := m.visibleLines()
	switch {
	case m.unmet() != nil || len(visible) == 0 || m.offersSolution():
		return visible
	case m.mode != kit.Watch || m.state().offer.looksAround:
		return nil
	}
	return m.dueLines().nextGroup(m.seen.hasAutoFailover()).unsent()
}

// offersSolution reports whether enter runs the step's Solve, which takes more than lines.
func (m *stepModel) offersSolution() bool {
	isUntouched := m.phase == phaseLearnersTurn && m.unmet() == nil && m.dueLines().doneCount() == 0
	return m.mode == kit.Watch && m.current().Solve != nil && isUntouched
}

// acceptOffer sends the offered lines, or runs the solution.
func (m *stepModel) acceptOffer() tea.Cmd {
	offer := &m.state().offer
	offer.isAccepted = offer.isAccepted || m.unmet() == nil
	m.beginTurn()
	if m.offersSolution() {
		return m.startOperation(opSolve, m.judge().solveAndCheck)
	}
	var lines []string
	for _, c := range m.offered() {
		lines = append(lines, c.Input())
	}
	return m.console.send(lines...)
}

// suggestion returns the line that tab puts on an empty prompt: the next one, or else one that is worth a try.
func (m *stepModel) suggestion() (c kit.Cmd, ok bool) {
	cmds := m.visibleLines()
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
func (m *stepModel) optionalLines() (cmds []kit.Cmd) {
	hidesLooks := m.commandsHidden() && m.state().effort.hintsAsked == 0 // where to look is a hint too
	switch {
	case !m.run.isUp() || m.onlyLooks() || m.unmet() != nil:
	case m.phase == phaseFailed && !m.solutionHidden():
		cmds = append(m.dueLines().commands(), m.looks()...)
	case m.isPassed(), m.phase == phasePlayground, m.isInProgress() && !hidesLooks:
		cmds = m.looks()
	}
	return slices.DeleteFunc(cmds, func(c kit.Cmd) bool { return slices.Contains(m.state().offer.tried, c) })
}

// advance does what is due without a key. The page calls it after every message.
func (m *stepModel) advance() tea.Cmd {
	cmd := m.console.send()
	isAtWork := !m.run.isIdle() || m.console.Busy()
	if !isAtWork && m.needsSetup() && m.unmet() == nil && !m.isDisturbed() { // the learner has repaired the lab
		return m.begin()
	}
	if isAtWork || !m.isInProgress() && m.unmet() == nil {
		return cmd
	}
	lines := m.dueLines()
	if l := m.run.lab(); l != nil {
		m.skipAppendedLines()
		lines.followNodes(l)
		lines.noteEffects(l)
		m.reopenUndoneLines()
	}
	isAllDone := len(lines) > 0 && len(lines.open()) == 0 && m.unmet() == nil
	if isAllDone && m.phase == phaseLearnersTurn && !m.checks.running() {
		return m.startChecks()
	}
	return cmd
}

// keepsDown reports whether this is a hands-on step that has no line left to start a node.
func (m *stepModel) keepsDown(node string) bool {
	if len(m.current().Needs) == 0 || m.run.lab() == nil {
		return false
	}
	return !slices.ContainsFunc(m.state().offer.lines.open(), func(l stepLine) bool {
		nodes, states := effectOf(m.run.lab(), l.Cmd)
		return slices.Contains(nodes, node) && slices.Contains(states, lab.StateUp)
	})
}
