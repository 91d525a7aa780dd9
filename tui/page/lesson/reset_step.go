package lesson

import (
	"context"
	"errors"
	"fmt"
	"strings"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/tui/i18n"
)

// restartMsg is sent when the old lab has closed. It restarts the lesson or only its current step.
type restartMsg struct {
	wholeLesson bool
	ex          *kit.Exercise // the exercise to start instead; nil for the same one
}

// resetStep restores the lab to the beginning of the current step: it starts a new lab and repeats the earlier steps
// there.
func (m *Model) resetStep() tea.Cmd { return m.Close(restartMsg{}) }

// restart starts a new lab. With whole it restarts the lesson. Otherwise it restarts the current step, and keeps the
// results of earlier steps as well as this step's prediction and help record.
func (m *Model) restart(whole bool) tea.Cmd {
	steps, at := m.steps, m.stepIndex
	m.reset()
	if !whole {
		steps[at] = stepState{guess: steps[at].guess, effort: steps[at].effort}
		m.steps, m.stepIndex, m.readingStep = steps, at, at
	}
	return m.startSession()
}

// askWhatToRestart asks whether to restart the step or the whole lesson.
func (m *Model) askWhatToRestart() {
	lang := m.common.Lang
	if m.ex.Free {
		m.openRewindMenu()
		return
	}
	m.openChoiceMenu(i18n.RestartMenuTitle.In(lang), []string{i18n.RestartStep.In(lang), i18n.RestartLesson.In(lang)}, func(i int) tea.Cmd {
		m.menus, m.solveAfterRestart = nil, false // the learner wants to try it without the lab's help
		if i == 0 {
			return m.resetStep()
		}
		return m.Close(restartMsg{wholeLesson: !m.ex.Challenge}) // a challenge has only one step, and hints already given still count
	})
}

// startAtStep starts the lab and takes it to the given step.
func startAtStep(ctx context.Context, s Session, step int) error {
	err := s.Start(ctx)
	if err == nil {
		err = s.SkipTo(ctx, step)
	}
	if err != nil {
		return errors.Join(err, s.Close())
	}
	return nil
}

// lessonPosition identifies a point in the lesson. Trouble seen at one moment may no longer exist at the next.
type lessonPosition struct {
	stepIndex int
	phase     stepPhase
	opGen     int
}

func (m *Model) currentPosition() lessonPosition {
	return lessonPosition{m.stepIndex, m.phase, m.opGen}
}

// setTrouble stores what keeps the step from succeeding, unless the report is out of date.
func (m *Model) setTrouble(t kit.Trouble, seen lessonPosition) {
	if seen == m.currentPosition() && !m.busy() {
		m.trouble = t
	}
}

// inTrouble reports whether there is trouble that the learner can do something about.
func (m *Model) inTrouble() bool {
	switch m.phase {
	case phasePredicting, phaseReady, phaseLearnersTurn, phaseFailed:
		return !m.trouble.None()
	}
	return false
}

// mustReset reports whether the step has to be restarted, because going on would only waste time.
func (m *Model) mustReset() bool {
	switch m.phase {
	case phasePredicting, phaseReady:
		return m.inTrouble()
	case phaseLearnersTurn:
		return m.isUnsolvable()
	case phaseFailed:
		return m.isUnsolvable() || !m.hasLearnerTask() || len(m.currentStepState().results) == 0 && !m.checks.running()
	}
	return false
}

func (m *Model) isUnsolvable() bool { return m.trouble.Lost != kit.Text{} }

// troubleStatus returns the line that says what is wrong and how to go on.
func (m *Model) troubleStatus() string {
	lang := m.common.Lang
	switch {
	case m.isUnsolvable():
		return i18n.StepUnsolvable.In(lang)
	case m.mustReset():
		return fmt.Sprintf(i18n.UndoChanges.In(lang), m.unexpectedChanges())
	case m.focus == consolePane: // letters are text there, so the hint names other keys
		return fmt.Sprintf(i18n.UnexpectedChangeInConsole.In(lang), m.unexpectedChanges())
	}
	return fmt.Sprintf(i18n.UnexpectedChange.In(lang), m.unexpectedChanges())
}

// unexpectedChanges lists what the step does not expect: "node-1 killed, cut node-1 node-2".
func (m *Model) unexpectedChanges() string {
	var parts []string
	for _, c := range m.trouble.Changed {
		parts = append(parts, c.Node+" "+i18n.NodeStateNames[c.State].In(m.common.Lang))
	}
	return strings.Join(append(parts, m.trouble.Faults...), i18n.Comma.In(m.common.Lang))
}
