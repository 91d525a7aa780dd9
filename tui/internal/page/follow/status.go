package follow

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"redislab/lab/evidence"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/tui/internal/draw/lanes"
	"redislab/tui/internal/lesson/assertions"
	"redislab/tui/internal/page"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
	"redislab/tui/internal/watch"
)

// statusHeight is the room below the pictures. It is fixed, so that they keep their layout.
const statusHeight = 6

// afterFailoverKinds are the findings that a dead master leaves behind once it has been replaced.
var afterFailoverKinds = []kinds.Kind{kinds.NodeDown, kinds.FailedNode, kinds.UnprotectedMaster, "no-replica"}

// needsAttention reports whether a problem is worth telling while another group is selected. Tutorials leave dead masters behind.
func needsAttention(p watch.Problem) bool {
	return isWrongNow(p) && !slices.Contains(afterFailoverKinds, p.Kind)
}

// isUrgent reports whether a problem comes first, whichever group is selected.
func isUrgent(p watch.Problem) bool { return p.IsOutage() || p.IsWipe }

// problems returns all outages and wipes, the failed starts, what is wrong now in any group, the other problems of the
// selected one, and then the first of each other group.
// A guess from a file that nobody is known to have started comes last.
func (m *Model) problems() []watch.Problem {
	selected, _ := m.group()
	var elsewhere, minor []watch.Problem
	for _, g := range m.shot.Groups {
		i := slices.IndexFunc(g.Problems, needsAttention)
		switch {
		case g.ID == selected.ID:
		case i >= 0 && isUrgent(g.Problems[i]):
			elsewhere = append(elsewhere, g.Problems...)
		case i >= 0:
			elsewhere = append(elsewhere, g.Problems[i])
		case len(g.Problems) > 0 && !slices.Contains(afterFailoverKinds, g.Problems[0].Kind):
			minor = append(minor, g.Problems[0])
		}
	}
	wrong, rest := elsewhere, selected.Problems
	if isWrong(selected) {
		wrong, rest = slices.Concat(selected.Problems, elsewhere), nil
	}
	isGuess := func(p watch.Problem) bool { return p.IsQuestion }
	failed := slices.DeleteFunc(slices.Clone(m.shot.Starts), isGuess)
	guesses := slices.DeleteFunc(slices.Clone(m.shot.Starts), func(p watch.Problem) bool { return !isGuess(p) })
	return watch.UrgentFirst(slices.Concat(failed, wrong, m.shot.Engine, rest, minor, guesses))
}

func (m *Model) markOf(p watch.Problem) string {
	switch t := m.common.Theme; {
	case p.IsQuestion:
		return t.Warn.Render("?")
	case p.Tense == evidence.Latent:
		return t.Warn.Render("⚠")
	default:
		return t.Bad.Render("✗")
	}
}

// hang wraps a text beside a mark.
func (m *Model) hang(mark, text string) []string {
	return widget.Indent(" "+mark+" ", widget.WrapLines(widget.StripControlsKeepStyles(text), m.common.Width-4))
}

// statusLines says what has been achieved, and then what is wrong or else what to try next.
func (m *Model) statusLines() []string {
	c := m.common
	g, hasGroup := m.group()
	var lines []string
	hasLessons := len(g.Milestones) > 0
	if hasLessons {
		lines = m.milestoneLines(g)
	}
	problems := m.problems()
	var verdict, advice []string
	haveAllStopped := hasGroup && !slices.ContainsFunc(g.View.Nodes, func(n view.NodeView) bool { return !n.Ended() })
	isSeen := func(p watch.Problem) bool { return p.LastSeen.IsZero() }
	switch {
	case haveAllStopped && !slices.ContainsFunc(problems, isSeen):
		return widget.FitBlock(append(lines, m.hang("■", i18n.WatchAllStopped.In(c.Lang))...), c.Width, statusHeight)
	case len(problems) > 0:
		verdict, advice = m.problemLines(problems)
	case !hasGroup:
		return nil
	case g.IsJudged:
		verdict = m.hang(c.Theme.Good.Render("●"), i18n.WatchNoProblem.In(c.Lang))
	default:
		verdict = m.hang(c.Theme.Faint.Render("…"), c.Theme.Faint.Render(i18n.WatchChecking.In(c.Lang)))
	}
	var news, next []string
	if hasLessons && !slices.ContainsFunc(g.Problems, isUrgent) {
		news, next = m.latestEvent(g), m.hang(c.Theme.Accent.Render("→"), i18n.WatchNext.In(c.Lang)+m.suggestion(g.Next))
	}
	switch {
	case len(problems) == 0:
	case len(news) > 0 && slices.Contains(afterFailoverKinds, problems[0].Kind):
		advice = nil // the learner has probably stopped that master on purpose
	case problems[0].Tense == evidence.Now || len(m.shot.Starts) > 0:
		next = nil
	case len(news) > 0 && len(g.Problems) == 0:
		advice = nil // it is for a minor problem of another group, and would leave no room for this group's news
	}
	if guess := m.guessLines(problems); guess != nil {
		advice, next = append(advice, guess...), nil
	}
	room := statusHeight - len(lines) - len(verdict) - len(advice)
	if len(news) > room {
		news = nil
	}
	if len(next) > room-len(news) {
		next = nil
	}
	lines = slices.Concat(lines, news, verdict, advice, next)
	return widget.FitBlock(lines, c.Width, min(max(statusHeight, len(lines)), c.Height/2))
}

// headlines returns the first problem, or the first few outages. After those comes the problem to fix next, if there
// is one: a wipe, a failed start, the first outage's cause, or what is wrong in a selected group that the outage
// doesn't touch.
func (m *Model) headlines(problems []watch.Problem) (shown []watch.Problem, toFix watch.Problem) {
	const maxOutages = 3
	first := problems[0]
	if !first.IsOutage() {
		return problems[:1], first
	}
	for _, p := range problems {
		if p.IsOutage() && len(shown) < maxOutages {
			shown = append(shown, p)
		}
	}
	selected, _ := m.group()
	isInOutage := func(p watch.Problem) bool { return selected.View.Node(p.Nodes[0]).ID != "" }
	isWrongApart := isWrong(selected) && !slices.ContainsFunc(shown, isInOutage)
	for _, p := range problems[len(shown):] {
		if p.IsWipe {
			p.Cure = say.Text(evidence.WipeWarning()) // the rest needs a running master
			return append(shown, p), p
		}
		isStart := slices.ContainsFunc(m.shot.Starts, func(o watch.Problem) bool { return o.ID == p.ID })
		leadsSelected := isWrongApart && selected.Problems[0].ID == p.ID
		if isStart && !p.IsQuestion || leadsSelected || p.ID == first.CauseID {
			return append(shown, p), p
		}
	}
	if slices.ContainsFunc(shown, func(p watch.Problem) bool { return p.Cure != first.Cure }) {
		first.Cure = say.Textf("For %s: %s", "对于 %s：%s", first.Nodes[0], first.Cure)
	}
	return shown, first
}

func (m *Model) problemLines(problems []watch.Problem) (verdict, advice []string) {
	c := m.common
	shown, p := m.headlines(problems)
	others := len(slices.DeleteFunc(slices.Clone(problems), func(o watch.Problem) bool {
		return o.IsSymptom || slices.ContainsFunc(shown, func(h watch.Problem) bool { return h.ID == o.ID })
	}))
	for i, headline := range shown {
		text := headline.Sentence().In(c.Lang)
		if i == len(shown)-1 && others > 0 {
			text += " " + c.Theme.Faint.Render(fmt.Sprintf(i18n.WatchMoreFmt.In(c.Lang), others))
		}
		verdict = append(verdict, m.hang(m.markOf(headline), text)...)
	}
	cure := p.Cure.In(c.Lang)
	if len(p.Steps) > 0 {
		cure += " " + c.Theme.Faint.Render(i18n.WatchHasSteps.In(c.Lang))
	}
	return verdict, m.hang(c.Theme.Accent.Render("→"), cure)
}

// guessLines returns why a file can't start its node, unless that is the first problem. The first may be only its
// symptom.
func (m *Model) guessLines(problems []watch.Problem) []string {
	for _, p := range m.shot.Starts {
		if p.IsQuestion && p.Kind != kinds.UnusedFile && p.ID != problems[0].ID {
			return m.hang(m.markOf(p), p.Sentence().In(m.common.Lang))
		}
	}
	return nil
}

func (m *Model) suggestion(s watch.Suggestion) string {
	c := m.common
	return s.Text.In(c.Lang) + " " + c.Theme.Faint.Render(fmt.Sprintf(i18n.WatchLessonFmt.In(c.Lang), s.Lesson))
}

func (m *Model) milestoneLines(g watch.Group) []string {
	t, line := m.common.Theme, ""
	for _, goal := range g.Milestones {
		name := goal.Name.In(m.common.Lang)
		if goal.IsReached {
			line += " " + t.Good.Render("✓") + " " + name + " "
		} else {
			line += " " + t.Faint.Render("○ "+name) + " "
		}
	}
	return []string{widget.Truncate(strings.TrimRight(line, " "), m.common.Width)}
}

// latestEvent says what happened in the last milestone that is an event.
func (m *Model) latestEvent(g watch.Group) (lines []string) {
	var latest time.Time
	for _, goal := range g.Milestones {
		if goal.IsReached && !goal.At.IsZero() && !goal.At.Before(latest) {
			latest = goal.At
			lines = m.hang(m.common.Theme.Good.Render("✓"), goal.Seen.In(m.common.Lang))
		}
	}
	return lines
}

func (m *Model) detailTitle() string {
	return m.keys.FooterHint(m.common.Lang, m.details, "").Help().Desc
}

// detailLines returns the text of the pager.
func (m *Model) detailLines() (lines []string) {
	t, lang, width := m.common.Theme, m.common.Lang, m.common.Width-4
	g, _ := m.group()
	switch m.details {
	case page.ShowFindings:
		for _, p := range m.problems() {
			lines = append(lines, m.findingLines(p, width)...)
		}
		if len(lines) == 0 && g.IsJudged {
			lines = []string{i18n.WatchNoProblem.In(lang)}
		}
	case page.ShowAssertions:
		for _, goal := range g.Milestones {
			lines = append(append(lines, m.assertionLines(goal)...), "")
		}
	case page.ToggleFailoverLanes:
		for _, f := range g.Failovers {
			lines = append(append(lines, lanes.DrawWithoutClients(f, g.View, t, lang, width)...), "")
		}
		if lines = append(lines, lanes.ExplainNoFailover(g.View, nil, t, lang, width)...); len(lines) == 0 {
			lines = []string{i18n.WatchNoStages.In(lang)}
		}
	}
	return lines
}

func (m *Model) findingLines(p watch.Problem, width int) []string {
	t, lang := m.common.Theme, m.common.Lang
	lines := widget.Indent(m.markOf(p)+" ", widget.WrapLines(p.Sentence().In(lang), width-2))
	for _, quote := range slices.Compact(slices.Clone(p.Quotes)) {
		lines = append(lines, "    "+t.Faint.Render(widget.Truncate(m.shot.Hide(quote), width-4)))
	}
	cure := p.Cure.In(lang)
	if p.Lesson != "" {
		cure = m.suggestion(watch.Suggestion{Text: p.Cure, Lesson: p.Lesson})
	}
	lines = append(lines, widget.Indent(t.Accent.Render("→ "), widget.WrapLines(cure, width-2))...)
	for i, step := range p.Steps {
		lines = append(lines, widget.Indent(fmt.Sprintf("  %d. ", i+1), widget.WrapLines(step.Text.In(lang), width-6))...)
		if erases := step.Erases.In(lang); erases != "" {
			warning := t.Bad.Render(fmt.Sprintf(i18n.WatchErasesFmt.In(lang), erases))
			lines = append(lines, widget.Indent("     ", widget.WrapLines(warning, width-6))...)
		}
		if step.Command != "" {
			lines = append(lines, "     "+t.Accent.Render(step.Command))
		}
	}
	return append(lines, "")
}

func (m *Model) assertionLines(goal watch.Milestone) []string {
	t, lang := m.common.Theme, m.common.Lang
	name := goal.Name.In(lang)
	if goal.Expected == "" {
		return []string{t.Faint.Render("○ " + name + i18n.Colon.In(lang) + i18n.WatchNotReached.In(lang))}
	}
	goal.Result.Trace.Seen = goal.Seen
	lines := assertions.Lines(t, lang, name, goal.Expected, goal.Result)
	if goal.IsReached {
		lines = append(lines, "  "+i18n.WatchNext.In(lang)+m.suggestion(goal.Next))
	}
	return lines
}
