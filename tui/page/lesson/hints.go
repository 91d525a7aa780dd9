package lesson

import (
	"fmt"
	"time"

	"redislab/exercises/kit"
	"redislab/tui/i18n"
	"redislab/tui/widget"
)

// stepEffort records how a step has gone so far. It survives a restart of the step.
type stepEffort struct {
	began       time.Time
	asked       int  // hints, and finally the commands to type
	failedTries int  // how often checks failed
	shown       bool // the lab has solved the step while the learner watched

	recorded recorded
}

// recorded is what the learner's record already contains. Each new line has only the difference.
type recorded struct {
	at                 time.Time
	asked, failedTries int
	guessed, solved    bool
}

// commandsHidden reports whether the learner has to find out what to type.
func (m *Model) commandsHidden() bool { return m.ex.Challenge || m.goalOnly() }

// goalOnly reports whether the learner sees the goal instead of the step's text.
func (m *Model) goalOnly() bool { return m.mode == kit.Goal && !m.ex.Challenge && m.learnersTurn() }

// solutionHidden reports whether the learner has still to find out what to type.
func (m *Model) solutionHidden() bool {
	return m.commandsHidden() && m.hintsShown() <= len(m.step().Hints)
}

// hintsShown returns how many of the step's hints the learner has seen. In Goal mode the first hint is the step's text, which does not
// count here.
func (m *Model) hintsShown() int {
	if m.goalOnly() {
		return m.state().effort.asked - 1
	}
	return m.state().effort.asked
}

// goals lists what will be checked. In Goal mode this replaces the step's text.
func (m *Model) goals(w int) []string {
	if m.phase == predicting { // the checks would often give away the answer
		return nil
	}
	lines := []string{"", m.common.Theme.Bold.Render(i18n.YourGoal.In(m.common.Lang))}
	for _, c := range m.step().Checks {
		for i, l := range widget.WrapLines(m.expand(c.Name.In(m.common.Lang)), w-4) {
			lines = append(lines, map[bool]string{true: "  ○ ", false: "    "}[i == 0]+l)
		}
	}
	return lines
}

// visibleCommands returns the commands that the learner may see.
func (m *Model) visibleCommands() []kit.Cmd {
	if m.solutionHidden() {
		return nil
	}
	return m.session.Commands()
}

// askHint shows the next hint.
func (m *Model) askHint() {
	if m.phase != acting && m.phase != failed || !m.solutionHidden() {
		m.setNotice(i18n.NotPossibleNow.In(m.common.Lang))
		return
	}
	m.state().effort.asked++
	m.suggest()
	m.showStepText(m.at)
	m.offsets[stepPane] = atEnd
}

// hintLines returns the hints that the learner has asked for, and how to get more. After the last hint it shows the commands to type.
func (m *Model) hintLines(w int) (lines []string) {
	t, lang, hints, told := m.common.Theme, m.common.Lang, m.step().Hints, m.hintsShown()
	for i, h := range hints[:max(0, min(told, len(hints)))] {
		lines = append(lines, t.Bold.Render(fmt.Sprintf(i18n.HintOf.In(lang), i+1, len(hints))))
		lines = append(lines, m.common.Markdown.Lines(h.In(m.common.Lang), w)...)
	}
	if m.solutionHidden() {
		next := i18n.HintMore.In(lang)
		if m.goalOnly() {
			next = i18n.HintGoal.In(lang)
		}
		if m.ex.Searchable {
			next = i18n.HintBreak.In(lang)
		}
		if told == len(hints) {
			next = i18n.HintLast.In(lang)
		}
		if m.ex.Challenge {
			next += fmt.Sprintf(i18n.HintCost.In(lang), hintCost)
		}
		if len(lines) > 0 {
			lines = append(lines, "")
		}
		return append(lines, widget.WrapLines(next, w)...)
	}
	if len(m.session.Commands()) == 0 { // commands alone do not solve the step
		return append(lines, widget.WrapLines(i18n.SolveHint.In(lang), w)...)
	}
	return m.commands(lines, i18n.TypeThese.In(lang), m.session.Commands(), w)
}

// The full score of a challenge and the deductions.
const (
	fullScore     = 100
	hintCost      = 15
	failedTryCost = 5 // for each attempt at which checks failed
)

// points returns the score of a challenge that the learner solved. Each minute costs one point.
func (h stepEffort) points(took time.Duration) int {
	if h.shown {
		return 0
	}
	return max(0, fullScore-hintCost*h.asked-failedTryCost*h.failedTries-int(took.Minutes()))
}

// scoreLine says how the challenge went.
func (m *Model) scoreLine() string {
	st := m.state()
	if st.solved {
		return i18n.SolvedByLab.In(m.common.Lang)
	}
	return fmt.Sprintf(i18n.SolvedIn.In(m.common.Lang), st.effort.points(st.took), fullScore, int(st.took.Minutes()), int(st.took.Seconds())%60, st.effort.asked, st.effort.failedTries)
}
