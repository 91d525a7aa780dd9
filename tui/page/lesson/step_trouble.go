package lesson

import (
	"fmt"
	"strings"

	"redislab/exercises/kit"
	"redislab/tui/i18n"
)

// lessonPosition identifies a point in the lesson. Trouble seen at one moment may no longer exist at the next.
type lessonPosition struct {
	stepIndex int
	phase     stepPhase
	opGen     int
}

func (m *stepModel) currentPosition() lessonPosition {
	return lessonPosition{m.index, m.phase, m.run.opGen}
}

// setTrouble stores what keeps the step from succeeding, unless the report is out of date.
func (m *stepModel) setTrouble(t kit.Trouble, seen lessonPosition) {
	if seen == m.currentPosition() && !m.run.busy() {
		t.Unmet = nil // updateOffer takes it, together with the commands
		m.trouble = t
	}
}

// inTrouble reports whether there is trouble that the learner can do something about.
func (m *stepModel) inTrouble() bool {
	switch m.phase {
	case phasePredicting, phaseReady, phaseLearnersTurn, phaseFailed:
		return !m.trouble.None() || m.unmet() != nil
	}
	return false
}

// mustReset reports whether the step has to be restarted, because going on would only waste time.
func (m *stepModel) mustReset() bool {
	if m.inTrouble() && m.unmet() != nil && !m.isUnsolvable() {
		return m.mustGoBack()
	}
	switch m.phase {
	case phasePredicting, phaseReady:
		return m.inTrouble()
	case phaseLearnersTurn:
		return m.isUnsolvable()
	case phaseFailed:
		return m.isUnsolvable() || !m.hasTask() || len(m.state().results) == 0 && !m.checks.isShownRunning()
	}
	return false
}

func (m *stepModel) isUnsolvable() bool { return m.trouble.Lost != kit.Text{} }

// troubleStatus returns the line that says what is wrong and how to go on.
func (m *stepModel) troubleStatus() string {
	lang := m.common.Lang
	switch {
	case m.isUnsolvable():
		return i18n.StepUnsolvable.In(lang)
	case m.mustGoBack():
		return i18n.UnmetGoBack.In(lang)
	case m.unmet() != nil && len(m.dueLines().open()) == 0:
		return i18n.RepairUnderWay.In(lang)
	case m.unmet() != nil:
		return i18n.UnmetRepair.In(lang)
	case m.mustReset():
		return fmt.Sprintf(i18n.UndoChanges.In(lang), m.unexpectedChanges())
	}
	return fmt.Sprintf(i18n.UnexpectedChange.In(lang), m.unexpectedChanges())
}

// unexpectedChanges lists what the step does not expect: "node-1 killed, cut node-1 node-2".
func (m *stepModel) unexpectedChanges() string {
	var parts []string
	for _, c := range m.trouble.Changed {
		parts = append(parts, c.Node+" "+i18n.NodeStateNames[c.State].In(m.common.Lang))
	}
	return strings.Join(append(parts, m.trouble.Faults...), i18n.Comma.In(m.common.Lang))
}

// isDisturbed reports whether the lab has changed between two steps. The set-up must then wait, since it would take the
// changes for normal.
func (m *stepModel) isDisturbed() bool {
	m.trouble = m.run.session.Trouble()
	m.trouble.Unmet = nil
	return !m.trouble.None()
}
