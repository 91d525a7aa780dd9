package lesson

import (
	"time"

	"redislab/exercises/kit"
	"redislab/tui/i18n"
	"redislab/tui/internal/transcript"
)

// stepEffort records how a step has gone so far. It survives a restart of the step.
type stepEffort struct {
	startedAt   time.Time
	hintsAsked  int  // hints, and finally the commands to type
	failedTries int  // how often checks failed
	sawSolution bool // the lab has solved the step while the learner watched

	recorded recordedEffort
}

// recordedEffort is what the learner's record already contains. Each new line has only the difference.
type recordedEffort struct {
	at                      time.Time
	hintsAsked, failedTries int
	guessed, solved         bool
}

// commandsHidden reports whether the learner has to find out what to type.
func (m *stepModel) commandsHidden() bool { return m.ex.Challenge || m.showsGoalOnly() }

// showsGoalOnly reports whether the learner sees the goal instead of the step's text.
func (m *stepModel) showsGoalOnly() bool {
	return m.mode == kit.Goal && !m.ex.Challenge && m.current().Solvable()
}

// solutionHidden reports whether the learner has still to find out what to type.
func (m *stepModel) solutionHidden() bool {
	return m.commandsHidden() && m.hintsShown() <= len(m.current().Hints)
}

// hintsShown returns how many of the step's hints the learner has seen. In Goal mode the first hint is the step's text, which does not
// count here.
func (m *stepModel) hintsShown() int {
	if m.showsGoalOnly() {
		return m.state().effort.hintsAsked - 1
	}
	return m.state().effort.hintsAsked
}

// writeTask says what to reach if the commands are hidden, with the hints that the learner has had before a reset. The
// goal follows the prediction, since it would often give the answer away.
func (m *stepModel) writeTask() {
	if !m.commandsHidden() {
		return
	}
	from := m.log.Next()
	if m.hidesSymptoms() {
		m.writeText()
	}
	if m.log.HasUnread() {
		from = m.state().entries.heading + 1
	}
	m.say(transcript.Strong, i18n.YourGoal)
	for _, c := range m.current().Checks {
		m.log.Add(transcript.Message{Mark: "  ○ ", Text: m.expand(c.Name)})
	}
	for n := range m.state().effort.hintsAsked {
		m.writeHint(n + 1)
	}
	m.log.Present(from)
}

// askHint shows the next hint.
func (m *stepModel) askHint() {
	if !m.isInProgress() || !m.solutionHidden() {
		m.notice.say(i18n.NotPossibleNow)
		return
	}
	m.state().effort.hintsAsked++
	from := m.log.Next()
	m.writeHint(m.state().effort.hintsAsked)
	m.log.Follow()
	m.log.Present(from)
}

// writeHint adds what the learner gets for asking the nth time.
func (m *stepModel) writeHint(n int) {
	hints, number := m.current().Hints, n
	if m.showsGoalOnly() {
		number--
	}
	m.writeProse()
	if number >= 1 && number <= len(hints) {
		m.addGap()
		m.say(transcript.Strong, format(i18n.HintNOfMFmt, number, len(hints)))
		m.log.Add(m.prose(hints[number-1]))
	}
	if n == 1 {
		m.log.Add(transcript.Offer{Label: i18n.TryLabel, Commands: m.looks()})
	}
}

// nextHelp says how to get further while the solution is hidden.
func (m *stepModel) nextHelp() kit.Text {
	next := i18n.FindCausePrompt
	switch {
	case m.hintsShown() == len(m.current().Hints):
		next = i18n.LastHintOffer
	case m.ex.Searchable:
		next = i18n.CauseFaultsPrompt
	case m.showsGoalOnly():
		next = i18n.GoalModePrompt
	}
	if m.ex.Challenge {
		next = format(i18n.WithHintCost, next, hintCost)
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

// score says how the challenge went.
func (m *stepModel) score() kit.Text {
	st := m.state()
	if st.solvedByLab {
		return i18n.SolvedByLab
	}
	effort, seconds := st.effort, int(st.duration.Seconds())
	return format(i18n.ChallengeScoreFmt,
		effort.points(st.duration), fullScore, seconds/60, seconds%60, effort.hintsAsked, effort.failedTries)
}
