package step

import (
	"fmt"
	"strings"

	"redislab/exercises/kit"
	"redislab/tui/internal/lesson/transcript"
	"redislab/tui/internal/ui/i18n"
)

// Position identifies a moment of the lesson. Trouble seen at one moment may no longer exist at the next.
type Position struct {
	index, workCount int
	phase            phase
}

// Position returns the present moment.
func (m *Machine) Position() Position { return Position{m.Index(), m.workCount, m.phase} }

func (in Seen) apply(m *Machine) {
	if in.At == m.Position() && m.isIdle() {
		isNewlyLost := in.Trouble.Lost != m.trouble.Lost
		m.trouble = in.Trouble
		m.trouble.Unmet = nil // updateOffer takes it, together with the commands
		if isNewlyLost {
			m.emit(FreshGoal)
		}
	}
}

func (in Failed) apply(m *Machine) { m.err = in.Err }

// dismissError forgets the error of a command for the lab, which the learner has read. That of a failed phase stays.
func (m *Machine) dismissError() {
	if m.phase != startFailed && m.phase != failed {
		m.err = nil
	}
}

// InTrouble reports whether there is trouble that the learner can do something about.
func (m *Machine) InTrouble() bool { return m.isOpen() && (!m.trouble.None() || m.IsRepairing()) }

// IsStuck reports whether the step's checks have failed, or there is trouble.
func (m *Machine) IsStuck() bool { return m.phase == failed || m.InTrouble() }

// MustReset reports whether the step has to be restarted, because going on would only waste time.
func (m *Machine) MustReset() bool {
	switch {
	case !m.isOpen():
		return false
	case m.isUnsolvable(), m.phase == failed && !m.hasTask():
		return true
	case m.IsRepairing():
		return m.MustGoBack()
	case m.phase == failed:
		return len(m.state().results) == 0 && !m.checks.isShownRunning()
	}
	return m.phase != learnersTurn && m.InTrouble()
}

// LostCheck returns the name of a check that can no longer pass, or the zero value.
func (m *Machine) LostCheck() kit.Text { return m.trouble.Lost }

// Breach returns the proof that the learner has broken a rule of the task, or the zero value.
func (m *Machine) Breach() kit.Text { return m.trouble.Breach }

func (m *Machine) isUnsolvable() bool { return m.trouble.Lost != kit.Text{} }

// isDisturbed reports whether the lab has changed between two steps. The set-up must then wait, since it would take the
// changes for normal.
func (m *Machine) isDisturbed() bool {
	m.trouble = m.world.Trouble()
	m.trouble.Unmet = nil
	return !m.trouble.None()
}

// Problem returns the line that says what is wrong and how to go on, or "".
func (m *Machine) Problem(lang kit.Lang) (string, transcript.Tone) {
	tone := transcript.Bad
	if m.IsRepairing() {
		tone = transcript.Strong
	}
	switch {
	case m.phase == failed && m.MustReset() && !m.InTrouble(): // the transcript says why
		return i18n.StepFailed.In(lang), transcript.Bad
	case m.err != nil:
		return fmt.Sprintf(i18n.OperationFailedFmt.In(lang), ErrorLine(lang, m.err)), transcript.Bad
	case !m.InTrouble():
		return "", tone
	case m.Breach() != kit.Text{}:
		return i18n.TaskRuleRetry.In(lang), tone
	case m.isUnsolvable():
		return i18n.StepUnsolvable.In(lang), tone
	case m.MustGoBack():
		return i18n.UnmetGoBack.In(lang), tone
	case m.IsRepairing() && len(m.dueLines().open()) == 0:
		return i18n.RepairUnderWay.In(lang), tone
	case m.IsRepairing():
		return i18n.UnmetRepair.In(lang), tone
	case m.MustReset():
		return fmt.Sprintf(i18n.UndoChanges.In(lang), m.unexpectedChanges(lang)), tone
	}
	return fmt.Sprintf(i18n.UnexpectedChange.In(lang), m.unexpectedChanges(lang)), tone
}

// unexpectedChanges lists what the step does not expect: "node-1 killed, cut node-1 node-2".
func (m *Machine) unexpectedChanges(lang kit.Lang) string {
	var parts []string
	for _, c := range m.trouble.Changed {
		parts = append(parts, c.Node+" "+i18n.NodeStateNames[c.State].In(lang))
	}
	return strings.Join(append(parts, m.trouble.Faults...), i18n.Comma.In(lang))
}

// Status says what the step waits for, unless the prompt does. needsClock means that it waits for the nodes.
func (m *Machine) Status() (text kit.Text, needsClock bool) {
	switch {
	case !m.IsInProgress() || m.world.IsSending():
	case m.phase == failed:
		return i18n.KeepsChecking, true
	case m.state().checkProgress.En != "" && len(m.dueLines().open()) == 0:
		return i18n.WatchNodes, true
	case m.checks.isShownRunning():
		return i18n.Checking, true
	case m.Mode() != kit.Watch && len(m.dueLines()) == 0 && !m.HidesSolution():
		return i18n.SolveHint, false
	}
	return kit.Text{}, false
}

// ErrorLine puts an error's text on one line.
func ErrorLine(lang kit.Lang, err error) string {
	return strings.ReplaceAll(kit.FailureText(err).In(lang), "\n", "; ")
}
