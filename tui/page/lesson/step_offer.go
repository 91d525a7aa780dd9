package lesson

import (
	"slices"
	"strings"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/tui/console"
)

// A step's lines all run in the console, whether the learner types them or accepts them with enter. The step only
// keeps track of which are done, and runs the checks after the last one.

// stepOffer is what a step asks for, and how far the learner has got.
type stepOffer struct {
	lines  stepLines
	repair repairOffer
	tried  []kit.Cmd // the optional lines that were sent

	isAccepted bool // the learner has sent a line with enter alone
	sentCount  int  // of all lines that went through the page
	detourAt   int  // how many lines were done when the learner last acted in another way
	calls      callWatch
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
	return m.dueLines().open().commands()
}

// offered returns the lines that enter sends.
func (m *stepModel) offered() []kit.Cmd {
	visible := m.visibleLines()
	switch {
	case m.unmet() != nil || len(visible) == 0 || m.offersSolution():
		return visible
	case m.mode != kit.Watch:
		return nil
	}
	return m.dueLines().nextGroup(m.seen.hasAutoFailover()).commands()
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

// admit is the console's gate.
func (m *stepModel) admit(c kit.Cmd) bool {
	if m.isTooEarly(c) {
		return false
	}
	m.noteSent(c)
	return true
}

// isTooEarly reports whether a line has to wait. The checks measure from the end of the set-up, so they would miss it.
func (m *stepModel) isTooEarly(c kit.Cmd) bool {
	if !m.run.isUp() || m.run.op == opSetup || m.state().offer.repair.isSaving {
		return true
	}
	if m.phase != phasePredicting || m.inTrouble() || m.onlyLooks() {
		return false
	}
	verb := verbOf(c)
	return slices.ContainsFunc(m.dueLines(), func(l stepLine) bool { return verbOf(m.resolve(l.Cmd)) == verb })
}

// verbOf returns what a line does, without its node and arguments. All ways to end a node have the same verb.
func verbOf(c kit.Cmd) string {
	if tool := clusterToolPattern.FindString(c.Line); tool != "" {
		return tool
	}
	words := append(wordsOf(c), "", "")
	switch words[0] {
	case "kill", "stop", "shutdown":
		return "kill"
	case "redis-server", "redis-sentinel":
		return "restart"
	case "cluster", "config", "sentinel", "client":
		return words[0] + " " + words[1]
	case "redis-cli":
		return strings.Join(words, " ")
	}
	return words[0]
}

func (m *stepModel) resolve(c kit.Cmd) kit.Cmd { return m.console.Resolve(c.Input()) }

// noteSent records a line that is about to run.
func (m *stepModel) noteSent(sent kit.Cmd) {
	isSent := func(c kit.Cmd) bool { return isSameCommand(m.resolve(c), sent) }
	offer, optional := &m.state().offer, m.optionalLines()
	if i := slices.IndexFunc(optional, isSent); i >= 0 {
		offer.tried = append(offer.tried, optional[i])
	}
	m.noteCommand(sent)
	offer.sentCount++
	offer.calls.last = noCount
	open := m.dueLines().open()
	i := slices.IndexFunc(open.commands(), isSent)
	switch {
	case m.isPassed():
	case i < 0 && !lab.OnlyReads(wordsOf(sent)):
		offer.detourAt = offer.lines.doneCount()
	case i < 0:
	case i == 0:
		open.finishNext()
		m.log.SkipUnread()
	default:
		open[i].wasEarly = true
	}
}

// noteReply corrects the lines after a command has ended: one that was cancelled is open again, and one that redis-cli
// has done in other words is done.
func (m *stepModel) noteReply(msg console.DoneMsg) {
	if !m.run.isUp() || m.isPassed() {
		return
	}
	m.refreshLines()
	lines := m.dueLines()
	index := slices.IndexFunc(lines, func(l stepLine) bool { return isSameCommand(l.Cmd, kit.At(msg.Target, msg.Line())) })
	open := lines.open()
	isOtherSpelling := index < 0 && len(open) > 0 && usesSameClusterTool(open[0].Line, msg.Line())
	switch {
	case msg.GivenUp && msg.Target == kit.LabNode && index >= 0:
		lines.reopenFrom(index)
	case isOtherSpelling && msg.ProgramSucceeded():
		lines.finishNext()
	}
}

// reopenDoubtfulLines offers lines again that may not have been sent, or whose roles have changed since.
func (m *stepModel) reopenDoubtfulLines() {
	lines, hasRoles := m.state().offer.lines, len(m.current().Roles) > 0
	isDoubtful := func(l stepLine) bool { return l.isInferred || l.isDone && hasRoles && l.doneAs != l.Cmd }
	i := slices.IndexFunc(lines, isDoubtful)
	if i >= 0 {
		lines.reopenFrom(i)
	}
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
		lines.followNodes(l)
	}
	isAllDone := len(lines) > 0 && len(lines.open()) == 0 && m.unmet() == nil
	if isAllDone && m.phase == phaseLearnersTurn && !m.checks.running() {
		return m.startChecks()
	}
	return cmd
}

// hasTakenOtherRoute reports whether the open lines are needless, given that all checks hold. They are not for a
// learner who is halfway through them: the rest may be what the step wants to show.
func (m *stepModel) hasTakenOtherRoute() bool {
	offer := m.state().offer
	isAllSent := !slices.ContainsFunc(offer.lines.open(), func(l stepLine) bool { return !l.wasEarly })
	return !m.onlyLooks() && (isAllSent || offer.detourAt == offer.lines.doneCount() || m.solutionHidden())
}
