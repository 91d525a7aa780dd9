package lesson

import (
	"fmt"
	"slices"
	"time"

	"redislab/exercises/kit"
	"redislab/tui/i18n"
	"redislab/tui/widget"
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
	return m.mode == kit.Goal && !m.ex.Challenge && m.hasLearnerTask()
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

// goalLines lists what will be checked. In Goal mode this replaces the step's text.
func (m *stepModel) goalLines(w int) []string {
	if m.phase == phasePredicting { // the checks would often give away the answer
		return nil
	}
	lines := []string{m.common.Theme.Bold.Render(i18n.YourGoal.In(m.common.Lang))}
	for _, c := range m.current().Checks {
		lines = append(lines, widget.Indent("  ○ ", widget.WrapLines(m.run.expandPlaceholders(c.Name.In(m.common.Lang)), w-4))...)
	}
	return lines
}

// visibleCommands returns the commands that the learner may see.
func (m *stepModel) visibleCommands() []kit.Cmd {
	if m.solutionHidden() {
		return nil
	}
	return m.run.session.Commands()
}

// askHint shows the next hint.
func (m *stepModel) askHint() {
	if !m.isInProgress() || !m.solutionHidden() {
		m.notice.say(i18n.NotPossibleNow)
		return
	}
	m.state().effort.hintsAsked++
	m.suggestCommands()
	m.showStepText(m.index)
	m.panes.scrollTo(stepPane, offsetAtEnd)
}

func (m *stepModel) hintHeading(number int) string {
	return m.common.Theme.Bold.Render(fmt.Sprintf(i18n.HintNOfMFmt.In(m.common.Lang), number, len(m.current().Hints)))
}

// newestHintStart returns where in hintLines the latest hint begins. After the last hint, the commands at the end are the news.
func (m *stepModel) newestHintStart(lines []string) int {
	if !m.solutionHidden() {
		return len(lines)
	}
	return max(0, slices.Index(lines, m.hintHeading(m.hintsShown())))
}

// hintLines returns the hints that the learner has asked for, and how to get more. After the last hint it shows the commands to type.
func (m *stepModel) hintLines(w int) (lines []string) {
	lang, hints, told := m.common.Lang, m.current().Hints, m.hintsShown()
	for i, h := range hints[:max(0, min(told, len(hints)))] {
		lines = append(lines, m.hintHeading(i+1))
		lines = append(lines, m.common.Markdown.Lines(h.In(m.common.Lang), w)...)
	}
	if m.solutionHidden() {
		next := i18n.FindCausePrompt.In(lang)
		if m.showsGoalOnly() {
			next = i18n.GoalModePrompt.In(lang)
		}
		if m.ex.Searchable {
			next = i18n.CauseFaultsPrompt.In(lang)
		}
		if told == len(hints) {
			next = i18n.LastHintOffer.In(lang)
		}
		if m.ex.Challenge {
			next += fmt.Sprintf(i18n.HintCost.In(lang), hintCost)
		}
		if len(lines) > 0 {
			lines = append(lines, "")
		}
		return append(lines, widget.WrapLines(next, w)...)
	}
	if len(m.run.session.Commands()) == 0 { // commands alone do not solve the step
		return append(lines, widget.WrapLines(i18n.SolveHint.In(lang), w)...)
	}
	return m.appendCommands(lines, i18n.TypeCommandsHeading.In(lang), m.run.session.Commands(), w)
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

// scoreLine says how the challenge went.
func (m *stepModel) scoreLine() string {
	st := m.state()
	if st.solvedByLab {
		return i18n.SolvedByLab.In(m.common.Lang)
	}
	return fmt.Sprintf(i18n.ChallengeScoreFmt.In(m.common.Lang), st.effort.points(st.duration), fullScore, int(st.duration.Minutes()), int(st.duration.Seconds())%60, st.effort.hintsAsked, st.effort.failedTries)
}
