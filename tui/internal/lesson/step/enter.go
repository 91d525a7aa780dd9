package step

import (
	"time"

	"redislab/exercises/kit"
	"redislab/tui/internal/ui/i18n"
)

// Meaning is what Enter does. The key and the footer both get it from Machine.Meaning.
type Meaning int

// The meanings.
const (
	Waits Meaning = iota // nothing, since something runs or a question needs a choice
	RetriesStart
	Resets
	Answers
	AcceptsOffer
	RunsStep
	Checks
	GoesOn
	OpensTask
	Finishes
	OpensFaults
)

// Meaning returns what Enter does now, and the footer's words for that.
func (m *Machine) Meaning() (Meaning, kit.Text) {
	switch {
	case m.pause.isOn || m.work != NoWork || m.world.IsSending():
		return Waits, kit.Text{}
	case m.phase == startFailed:
		return RetriesStart, i18n.Retry
	case m.MustReset() && (m.MustGoBack() || m.Current().IsTask):
		return Resets, i18n.GoBackLabel
	case m.MustReset():
		return Resets, i18n.RestartStep
	case m.phase == predicting && m.choiceCursor >= 0:
		return Answers, i18n.AnswerKeyLabel
	case m.world.HasWaitingLines():
		return Waits, kit.Text{}
	case m.offersSolution():
		return AcceptsOffer, i18n.RunStep
	}
	switch offered := len(m.Offered()); {
	case offered > 1:
		return AcceptsOffer, i18n.Format(i18n.SendLines, offered)
	case offered == 1:
		return AcceptsOffer, i18n.SendKeyLabel
	case m.IsRepairing(), m.phase == learnersTurn && m.checks.isShownRunning():
	case m.phase == ready:
		return RunsStep, i18n.RunStep
	case m.phase == learnersTurn && m.OnlyLooks():
		return Checks, i18n.SeeOutcome
	case m.phase == learnersTurn:
		return Checks, i18n.CheckKeyLabel
	case m.phase == failed:
		return Checks, i18n.CheckAgain
	case m.isBeforeTask():
		return OpensTask, i18n.OpenTaskLabel
	case m.phase == passed:
		return GoesOn, i18n.NextStep
	case m.phase == finished:
		return Finishes, i18n.NextLesson
	case m.phase == playing:
		return OpensFaults, i18n.FaultsKeyLabel
	}
	return Waits, kit.Text{}
}

func (m *Machine) pressEnter() {
	switch meaning, _ := m.Meaning(); meaning {
	case RetriesStart:
		m.emit(RetryStart)
	case Resets:
		m.emit(AskToReset)
	case Answers:
		m.predict(m.choiceCursor)
	case AcceptsOffer:
		m.emit(WatchNodes)
		m.acceptOffer()
	case RunsStep:
		m.emit(WatchNodes)
		m.begin()
	case Checks:
		m.checkOnRequest()
	case GoesOn:
		m.emit(OpenNext)
	case OpensTask:
		m.openTask()
	case Finishes:
		m.emit(Finish)
	case OpensFaults:
		m.emit(OpenFaults)
	case Waits:
	}
}

// enterPauseTime is about a person's reaction time.
const enterPauseTime = 400 * time.Millisecond

// enterPause keeps Enter from acting on something that has only just appeared: the key was meant for the screen before.
type enterPause struct {
	isOn  bool
	count int
}

// IsPausing reports whether something has only just appeared.
func (m *Machine) IsPausing() bool { return m.pause.isOn }

func (m *Machine) pauseEnter() {
	m.pause = enterPause{true, m.pause.count + 1}
	m.emit(After{enterPauseTime, PauseOver{m.pause.count}})
}

func (in PauseOver) apply(m *Machine) { m.pause.isOn = m.pause.isOn && in.count != m.pause.count }
