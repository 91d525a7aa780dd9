package step

import (
	"time"

	"redislab/exercises/kit"
	"redislab/tui/internal/ui/i18n"
)

// stepEffort records how a step has gone so far. It survives a restart of the step.
type stepEffort struct {
	startedAt   time.Time
	hintsAsked  int  // hints, and finally the commands to type
	failedTries int  // how often checks failed
	sawSolution bool // the lab has solved the step while the learner watched
	sawPicture  bool // the learner has asked for the picture that a diagnosis hides

	recorded recordedEffort
}

// recordedEffort is what the learner's record already contains. Each new line has only the difference.
type recordedEffort struct {
	at                      time.Time
	hintsAsked, failedTries int
	guessed, solved         bool
}

// isPuzzle reports whether the step is a challenge or a task, which tell only symptoms and goals.
func (m *Machine) isPuzzle() bool { return m.Lesson().Challenge || m.Current().IsTask }

// commandsHidden reports whether the learner has to find out what to type.
func (m *Machine) commandsHidden() bool {
	return m.isPuzzle() || m.Mode() == kit.Goal && m.Current().Solvable()
}

// HidesSolution reports whether the learner has still to find out what to type.
func (m *Machine) HidesSolution() bool {
	return m.commandsHidden() && m.HintNumber(m.HintsAsked()) <= len(m.Current().Hints)
}

// HintNumber returns which of the step's hints, from 1, the learner gets for asking the nth time. In Goal mode, the
// first time gives only the lines that are worth a try, if there are any.
func (m *Machine) HintNumber(n int) int {
	if !m.isPuzzle() && len(m.Current().Look) > 0 {
		return n - 1
	}
	return n
}

// HintsAsked returns how often the learner has asked for a hint, also before a reset.
func (m *Machine) HintsAsked() int { return m.state().effort.hintsAsked }

// IsOpenChallenge reports whether a challenge or a task is open, whose solution the screen must not give away.
func (m *Machine) IsOpenChallenge() bool {
	return m.isPuzzle() && !m.IsPassed() && m.phase != offeringTask
}

func (m *Machine) askHint() {
	if !m.IsInProgress() || !m.HidesSolution() {
		m.emit(Notice{i18n.NotPossibleNow})
		return
	}
	m.state().effort.hintsAsked++
	m.emit(Hint)
}

// NextHelp says how to get further while the solution is hidden.
func (m *Machine) NextHelp() kit.Text {
	next := i18n.FindCausePrompt
	switch {
	case m.HintsAsked() > 0 && m.HintNumber(m.HintsAsked()) == len(m.Current().Hints):
		next = i18n.LastHintOffer
	case m.Lesson().Searchable:
		next = i18n.CauseFaultsPrompt
	case !m.Lesson().Challenge && !m.IsDiagnosis():
		next = i18n.GoalModePrompt
	}
	if m.Lesson().Challenge {
		next = i18n.Format(i18n.WithHintCost, next, hintCost)
	}
	return next
}

// The full score of a challenge and the deductions.
const (
	fullScore     = 100
	hintCost      = 15
	failedTryCost = 5 // for each attempt at which checks failed
)

// points returns the score of a challenge that the learner solved. Each minute costs one point.
func (h stepEffort) points(took time.Duration) int {
	if h.sawSolution {
		return 0
	}
	return max(0, fullScore-hintCost*h.hintsAsked-failedTryCost*h.failedTries-int(took.Minutes()))
}

// Score says how the challenge went, one text a line.
func (m *Machine) Score() []kit.Text {
	st := m.state()
	if st.solvedByLab {
		return []kit.Text{i18n.SolvedByLab}
	}
	effort, seconds := st.effort, int(st.duration.Seconds())
	score := i18n.Format(i18n.ChallengeScoreFmt,
		effort.points(st.duration), fullScore, seconds/60, seconds%60, effort.hintsAsked, effort.failedTries)
	if effort.sawSolution {
		return []kit.Text{score, i18n.NoPointsSawSolution}
	}
	return []kit.Text{score}
}
