package step

import (
	"regexp"
	"slices"

	"redislab/exercises/kit"
	"redislab/lab/callopt"
	"redislab/tui/internal/lesson/transcript"
	"redislab/tui/internal/ui/i18n"
)

// Admits reports whether a line may run now. The checks measure from the end of the set-up, so they would miss a line
// that comes earlier.
func (m *Machine) Admits(c kit.Cmd) bool {
	if !m.isUp() || m.work == Setup || m.state().offer.repair.isSaving {
		return false
	}
	if m.phase != predicting || m.InTrouble() || m.OnlyLooks() {
		return true
	}
	verb := verbOf(c)
	return !slices.ContainsFunc(m.dueLines(), func(l stepLine) bool { return verbOf(m.world.Resolve(l.Cmd)) == verb })
}

func (in Sent) apply(m *Machine) {
	sent := in.Cmd
	isSent := func(c kit.Cmd) bool { return isSameCommand(m.world.Resolve(c), sent) }
	offer, optional := &m.state().offer, m.optionalLines()
	if i := slices.IndexFunc(optional, isSent); i >= 0 {
		offer.tried = append(offer.tried, optional[i])
	}
	offer.sentCount++
	offer.calls.last = NoCount
	isStuck := m.phase == failed && len(offer.lines) > 1 && len(offer.lines.open()) == 0
	if isStuck && len(m.Current().Needs) > 0 && isSent(offer.lines[0].Cmd) { // the learner takes the lines again
		offer.lines.reopenFrom(0)
	}
	open := m.dueLines().open()
	i := slices.IndexFunc(open.commands(), isSent)
	switch {
	case m.IsPassed():
	case i < 0:
		m.noteOwnLine(sent)
	case i == 0:
		open.finishNext()
		offer.hasVaried = false
		m.emit(SkipUnread)
	default:
		isInTheWay := func(c kit.Cmd) bool { return !canSwap(m.world.Resolve(c), sent) }
		open[i].wasEarly = true
		open[i].isAhead = m.OnlyLooks() || !slices.ContainsFunc(open[:i].unsent(), isInTheWay)
	}
}

// noteOwnLine records a line that the step doesn't have.
func (m *Machine) noteOwnLine(sent kit.Cmd) {
	offer := &m.state().offer
	open := offer.lines.open()
	verb := verbOf(m.world.Resolve(withoutFilter(sent)))
	alike := slices.IndexFunc(open, func(l stepLine) bool {
		return !l.isAhead && verbOf(m.world.Resolve(withoutFilter(l.Cmd))) == verb
	})
	offer.hasVaried = alike == 0
	if alike >= 0 || !callopt.OnlyReads(wordsOf(sent)) {
		offer.detourAt = offer.lines.doneCount()
	}
	if alike < 0 || !m.OnlyLooks() {
		return
	}
	offer.looksAround, open[alike].isAhead = true, true
	if alike == 0 {
		open.finishNext()
	}
}

// noteHolding takes how many checks hold. If one has come to hold through the learner's variant of the next line, that
// line is done.
func (m *Machine) noteHolding(holding int) {
	st := m.state()
	open := st.offer.lines.open()
	if st.offer.hasVaried && holding > st.holding && len(open) > 1 && !m.OnlyLooks() {
		open[0].isInferred = true
		open.finishNext()
		st.offer.detourAt = st.offer.lines.doneCount()
	}
	st.holding, st.offer.hasVaried = holding, false
}

// typoPattern matches the errors of mistyped commands. Other errors, such as MOVED, are often what a lesson is about.
var typoPattern = regexp.MustCompile(`^\(error\) ERR (unknown (sub)?command|wrong number of arguments|syntax error)`)

// TyposInARow returns how many of the last commands were not understood.
func (m *Machine) TyposInARow() int { return m.state().typosInARow }

func (in Replied) apply(m *Machine) {
	st := m.state()
	st.ranProgram = st.ranProgram || in.ChangesLayout
	st.typosInARow++
	if !typoPattern.MatchString(in.Output) {
		st.typosInARow = 0
	}
	if m.isOpen() {
		m.correctLines(in)
	}
	m.emit(Look)
	m.checkAgain()
}

// correctLines opens a line again that was cancelled, and finishes one that redis-cli has done in other words.
func (m *Machine) correctLines(r Replied) {
	m.refreshLines()
	lines := m.dueLines()
	lines.noteEffects(m.world) // the next line that waits may undo this one
	index := slices.IndexFunc(lines, func(l stepLine) bool { return isSameCommand(l.Cmd, r.Cmd) })
	open := lines.open()
	isOtherSpelling := index < 0 && len(open) > 0 && usesSameClusterTool(open[0].Line, r.Cmd.Line)
	switch {
	case r.GivenUp && r.Cmd.Node == kit.LabNode && index >= 0:
		lines.reopenFrom(index)
	case isOtherSpelling && r.Succeeded:
		lines.finishNext()
	}
}

// reopenDoubtfulLines offers lines again that may not have been sent, or whose roles have changed since.
func (m *Machine) reopenDoubtfulLines() {
	lines, hasRoles := m.state().offer.lines, len(m.Current().Roles) > 0
	isDoubtful := func(l stepLine) bool { return l.isInferred || l.isDone && hasRoles && l.doneAs != l.Cmd }
	i := slices.IndexFunc(lines, isDoubtful)
	if i >= 0 {
		lines.reopenFrom(i)
	}
}

// reopenUndoneLines offers a kill again if its node is back, and likewise a start. The checks might wait minutes for a
// failover that can't come. Only a step with needs, or with nothing but a kill, can take its lines twice.
func (m *Machine) reopenUndoneLines() {
	canRepeat := len(m.Current().Needs) > 0 || m.onlyEndsContainers()
	if !canRepeat || m.IsRepairing() || m.Current().IsTask {
		return
	}
	offer := &m.state().offer
	undone := offer.lines.firstUndone(m.world)
	if undone < 0 {
		return
	}
	m.say(transcript.Warning, i18n.Format(i18n.LineUndone, offer.lines[undone].doneAs.Line))
	offer.lines.reopenFrom(undone)
	offer.detourAt = undone // it may have lasted for long enough
	m.abandonChecks()
}

// onlyEndsContainers reports whether the step's single line ends containers that the lab won't start again. After
// docker restart, such a line counts as done, although no failover may follow.
func (m *Machine) onlyEndsContainers() bool {
	lines := m.state().offer.lines
	return len(lines) == 1 && m.Current().Solve == nil && m.world.EndsForGood(lines[0].Cmd)
}

// skipAppendedLines finishes the next lines if their files have their text already, as after a break or a repair.
// A sentinel doesn't start with the same line twice.
func (m *Machine) skipAppendedLines() {
	offer := &m.state().offer
	for len(m.Current().Needs) > 0 && len(offer.lines.open()) > 0 && m.world.IsAppended(offer.lines.open()[0].Cmd) {
		offer.lines.finishNext()
		offer.detourAt = offer.lines.doneCount()
	}
}

// hasTakenOtherRoute reports whether the open lines are needless, given that all checks hold. They are not for a
// learner who is halfway through them: the rest may be what the step wants to show.
func (m *Machine) hasTakenOtherRoute() bool {
	offer := m.state().offer
	isAllSent := !slices.ContainsFunc(offer.lines.open(), func(l stepLine) bool { return !l.wasEarly })
	worksElsewhere := offer.sentCount == 0 // their reads may leave no trace
	isOnDetour := offer.detourAt == offer.lines.doneCount()
	return !m.OnlyLooks() && (isAllSent || worksElsewhere || isOnDetour || m.HidesSolution())
}
