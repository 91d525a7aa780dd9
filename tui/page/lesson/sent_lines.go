package lesson

import (
	"slices"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/tui/console"
	"redislab/tui/i18n"
	"redislab/tui/internal/transcript"
)

// admit is the console's gate.
func (m *stepModel) admit(c kit.Cmd) bool {
	if m.isTooEarly(c) {
		return false
	}
	if !m.isPassed() { // what the last line has caused comes first
		m.writeMessages(m.heardMessages().Lines)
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
	isStuck := m.phase == phaseFailed && len(offer.lines) > 1 && len(offer.lines.open()) == 0
	if isStuck && len(m.current().Needs) > 0 && isSent(offer.lines[0].Cmd) { // the learner takes the lines again
		offer.lines.reopenFrom(0)
	}
	open := m.dueLines().open()
	i := slices.IndexFunc(open.commands(), isSent)
	switch {
	case m.isPassed():
	case i < 0:
		m.noteOwnLine(sent)
	case i == 0:
		open.finishNext()
		offer.hasVaried = false
		m.log.SkipUnread()
	default:
		isInTheWay := func(c kit.Cmd) bool { return !canSwap(m.resolve(c), sent) }
		open[i].wasEarly = true
		open[i].isAhead = m.onlyLooks() || !slices.ContainsFunc(open[:i].unsent(), isInTheWay)
	}
}

// noteOwnLine records a line that the step doesn't have.
func (m *stepModel) noteOwnLine(sent kit.Cmd) {
	offer := &m.state().offer
	open := offer.lines.open()
	verb := verbOf(m.resolve(withoutFilter(sent)))
	alike := slices.IndexFunc(open, func(l stepLine) bool {
		return !l.isAhead && verbOf(m.resolve(withoutFilter(l.Cmd))) == verb
	})
	offer.hasVaried = alike == 0
	if alike >= 0 || !lab.OnlyReads(wordsOf(sent)) {
		offer.detourAt = offer.lines.doneCount()
	}
	if alike < 0 || !m.onlyLooks() {
		return
	}
	offer.looksAround, open[alike].isAhead = true, true
	if alike == 0 {
		open.finishNext()
	}
}

// noteHolding takes how many checks hold. If one has come to hold through the learner's variant of the next line, that
// line is done.
func (m *stepModel) noteHolding(holding int) {
	st := m.state()
	open := st.offer.lines.open()
	if st.offer.hasVaried && holding > st.holding && len(open) > 1 && !m.onlyLooks() {
		open[0].isInferred = true
		open.finishNext()
		st.offer.detourAt = st.offer.lines.doneCount()
	}
	st.holding, st.offer.hasVaried = holding, false
}

// noteReply corrects the lines after a command has ended: one that was cancelled is open again, and one that redis-cli
// has done in other words is done.
func (m *stepModel) noteReply(msg console.DoneMsg) {
	if !m.run.isUp() || m.isPassed() {
		return
	}
	m.refreshLines()
	lines := m.dueLines()
	if m.run.lab() != nil { // the next line that waits may undo this one
		lines.noteEffects(m.run.lab())
	}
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

// reopenUndoneLines offers a kill again if its node is back, and likewise a start. The checks might wait minutes for a
// failover that can't come. Only a step with needs, or with nothing but a kill, can take its lines twice.
func (m *stepModel) reopenUndoneLines() {
	canRepeat := len(m.current().Needs) > 0 || m.onlyEndsContainers()
	if !canRepeat || m.unmet() != nil {
		return
	}
	offer := &m.state().offer
	undone := offer.lines.firstUndone(m.run.lab())
	if undone < 0 {
		return
	}
	m.say(transcript.Warning, format(i18n.LineUndone, offer.lines[undone].doneAs.Line))
	offer.lines.reopenFrom(undone)
	offer.detourAt = undone // it may have lasted for long enough
	m.checks.abandon()
}

// hasTakenOtherRoute reports whether the open lines are needless, given that all checks hold. They are not for a
// learner who is halfway through them: the rest may be what the step wants to show.
func (m *stepModel) hasTakenOtherRoute() bool {
	offer := m.state().offer
	isAllSent := !slices.ContainsFunc(offer.lines.open(), func(l stepLine) bool { return !l.wasEarly })
	worksElsewhere := offer.sentCount == 0 // their reads may leave no trace
	isOnDetour := offer.detourAt == offer.lines.doneCount()
	return !m.onlyLooks() && (isAllSent || worksElsewhere || isOnDetour || m.solutionHidden())
}
