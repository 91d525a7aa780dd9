package lesson

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"redislab/exercises/kit"
	"redislab/lab/say"
	"redislab/tui/container"
	"redislab/tui/i18n"
	"redislab/tui/widget"
)

// View returns what the lesson is about, the step's prose, and what there is to do. A playground shows a graph above them.
func (m *stepModel) View(w, h int, drawGraph func(w, h int) []string) paneBody {
	if m.phase == phaseStartFailed {
		return scrollableBody(m.startErrorLines(w), h)
	}
	if m.awaitsFault() {
		return scrollableBody(widget.WrapLines(i18n.LabBreaksSomethingFirst.In(m.common.Lang), w), h)
	}
	if m.phase == phasePlayground {
		if graph := drawGraph(w, h); graph != nil {
			return scrollableBody(slices.Concat(graph, m.proseLines(w), m.optionalCommands(w)), h)
		}
	}
	about := m.introLines(w)
	before := len(about)
	if m.run.session == nil { // nothing else is there to show yet
		before = 0
	}
	b := m.textAndTask(append(about, m.proseLines(w)...), before, w, h)
	b.skippableLines = before
	return b
}

// textAndTask puts the prose above the task. The prose scrolls, and the task is always visible if there is enough room. before is the
// number of lines at the top that may be hidden when there is not.
func (m *stepModel) textAndTask(prose []string, before, w, h int) paneBody {
	task, probe := m.taskLines(w), m.optionalCommands(w)
	hidden := before
	if m.panes.scrollOffsets[stepPane] != offsetAtStart { // the learner reads these lines too
		hidden = 0
	}
	if len(probe) > 0 && len(prose)-hidden+len(task)+len(probe)+1 <= h {
		task, probe = append(task, probe...), nil
	}
	text := len(prose)
	if len(probe) > 0 { // these lines are useful, but prose and task come first
		prose = append(prose, "")
		if len(prose)-before == proseHeight(task, h)-1 { // a heading must not stand alone at the bottom
			prose = append(prose, "")
		}
		prose = append(append(prose, m.common.Theme.Bold.Render(i18n.TryCommands.In(m.common.Lang))), probe[1:]...) // above the task, "afterwards" would mislead
	}
	if len(task) == 0 {
		return scrollableBody(prose, h)
	}
	if room := proseHeight(task, h); text-hidden <= room && room > 0 || room >= 3 && !m.isShownStepPassed() {
		b := scrollableBody(prose, room)
		b.extraTailLines = len(prose) - text
		b.pinnedLines = append([]string{""}, task...)
		return b
	}
	b := scrollableBody(append(append(prose, ""), task...), h)
	b.lastItemStart = len(prose) + 1
	return b
}

// proseHeight returns how many lines the prose can have above the task and a blank line.
func proseHeight(task []string, h int) int {
	if len(task) == 0 {
		return h
	}
	return h - len(task) - 1
}

// showsOnlyAnswer reports whether to leave the step's text out, because the learner has read it and now looks for the answer below.
func (m *stepModel) showsOnlyAnswer() bool {
	return m.ex.Shown && m.isPassed()
}

// introLines returns what the lesson is about. It stands above the first step.
func (m *stepModel) introLines(w int) []string {
	text := m.ex.Summary.In(m.common.Lang)
	if m.reading > 0 || text == "" || m.showsOnlyAnswer() {
		return nil
	}
	return append(m.common.Markdown.Lines(text, w), "")
}

func (m *stepModel) proseLines(w int) []string {
	t, lang := m.common.Theme, m.common.Lang
	step := m.ex.Steps[m.reading]
	title := cmp.Or(step.Title.In(lang), step.Name)
	if !m.ex.Free {
		title = fmt.Sprintf("%d. %s", m.reading+1, title)
	}
	lines := widget.WrapStyled(t.Title, title, w)
	if m.run.session == nil || m.showsOnlyAnswer() {
		return lines
	}
	if m.showsGoalOnly() && !m.showsEarlier() && m.state().effort.hintsAsked == 0 && !m.isPassed() {
		return append(lines, m.goalLines(w)...)
	}
	text := m.steps[m.reading].prose[lang]
	switch {
	case !m.showsEarlier():
		text = m.run.session.Prose(lang)
	case text == "": // the step was passed in an earlier session
		if p, err := m.ex.Page(lang); err == nil {
			text = m.run.session.Expand(p.Steps[step.Name].Body)
		}
	}
	lines = append(lines, "")
	return append(lines, m.common.Markdown.Lines(m.withContainerNote(m.stripSearchOffer(text)), w)...)
}

// taskLines returns what there is to do in the step: the question or the lines to type, and finally the answer.
func (m *stepModel) taskLines(w int) []string {
	if m.run.session == nil {
		return nil
	}
	if m.showsEarlier() {
		return m.resultLines(m.reading, w)
	}
	if m.phase == phasePredicting {
		return m.questionLines(w)
	}
	var lines []string
	switch {
	case m.isPassed():
	case m.isUnsolvable():
		return m.unsolvableReason(w)
	default:
		lines = m.commandLines(w)
	}
	lines = append(lines, m.resultLines(m.index, w)...)
	if m.phase == phaseFinished {
		if end := m.summaryLines(w); len(end) > 0 && len(lines) > 0 {
			lines = append(append(lines, ""), end...)
		} else {
			lines = append(lines, end...)
		}
	}
	return lines
}

// resultLines returns what a step showed: its measurements and the answer to its question.
func (m *stepModel) resultLines(step, w int) []string {
	var lines []string
	if !m.hasLoadProgram() { // the figures of a program have a pane of their own
		lines = m.measureLines(m.ex.Steps[step], w)
	}
	if o := m.steps[step].outcome; o != nil {
		lines = append(lines, m.predictionOutcome(*o, m.ex.Steps[step].Question, w)...)
	}
	if end := m.ex.Steps[step].Ending.In(m.common.Lang); end != "" && (step < m.index || m.isPassed()) {
		lines = append(lines, m.common.Markdown.Lines(m.withContainerNote(m.run.session.Expand(end)), w)...)
	}
	return lines
}

// commandLines returns the lines that the learner or the lab types in the step.
func (m *stepModel) commandLines(w int) []string {
	lang := m.common.Lang
	if m.needsSetup() {
		return nil
	}
	if m.commandsHidden() {
		return m.hintLines(w)
	}
	head := i18n.LabTypesHeading.In(lang)
	if m.hasLearnerTask() {
		head = i18n.TypeProgramsHeading.In(lang)
		if slices.ContainsFunc(m.run.session.Commands(), func(c kit.Cmd) bool { return c.Input() != c.Line }) {
			head = i18n.TypeCommandsHeading.In(lang)
		}
	}
	lines := m.appendCommands(nil, head, m.run.session.Commands(), w)
	if m.isInProgress() && m.hasLearnerTask() && len(m.run.session.Commands()) == 0 {
		lines = append(lines, widget.WrapLines(i18n.SolveHint.In(lang), w)...)
	}
	return lines
}

// unsolvableReason says which check can no longer hold.
func (m *stepModel) unsolvableReason(w int) []string {
	lang := m.common.Lang
	lines := widget.WrapStyled(m.common.Theme.Warn, fmt.Sprintf(i18n.CheckCannotPass.In(lang), m.run.expandPlaceholders(m.trouble.Lost.In(lang))), w)
	return append(lines, widget.WrapLines(i18n.UnsolvableHint.In(lang), w)...)
}

// optionalCommands returns commands that only show something. They disappear when the step is passed, because then there are other things to
// read.
func (m *stepModel) optionalCommands(w int) []string {
	if m.run.session == nil || m.showsEarlier() || m.phase == phasePredicting || m.needsSetup() || m.isPassed() {
		return nil
	}
	if m.commandsHidden() && m.state().effort.hintsAsked == 0 { // where to look is a hint too
		return nil
	}
	head := i18n.TryCommands.In(m.common.Lang)
	if len(m.run.session.Commands()) > 0 && !m.commandsHidden() {
		head = i18n.TryAfterwards.In(m.common.Lang)
	}
	return m.appendCommands(nil, head, m.run.session.Look(), w)
}

func (m *stepModel) appendCommands(lines []string, head string, cmds []kit.Cmd, w int) []string {
	if len(cmds) == 0 {
		return lines
	}
	lines = append(lines, m.common.Theme.Bold.Render(head))
	node := 0
	for _, c := range cmds {
		node = max(node, widget.Width(c.Node))
	}
	indent := min(node+5, w/2)
	for _, c := range cmds {
		name, indent := "  @"+c.Node, indent
		if c.Input() == c.Line {
			name, indent = "  $", 4
		}
		for _, l := range widget.WrapLines(c.Line, max(1, w-indent)) {
			lines = append(lines, m.common.Theme.Accent.Render(widget.FitWidth(name, indent)+l))
			name = ""
		}
	}
	return lines
}

func (m *stepModel) questionLines(w int) []string {
	t, q := m.common.Theme, m.current().Question
	lines := widget.WrapStyled(t.Bold, "? "+m.formatInline(q.Text), w)
	for i, choice := range q.Choices {
		lines = append(lines, widget.ChoiceLines(t, i, m.choiceCursor, m.formatInline(choice.Text), w, choiceTarget(i))...)
	}
	return lines
}

// formatInline formats a question or a choice for the screen.
func (m *stepModel) formatInline(text kit.Text) string {
	return m.common.Markdown.Inline(m.run.session.Expand(text.In(m.common.Lang)))
}

// predictionOutcome compares the prediction with the result of the run.
func (m *stepModel) predictionOutcome(o kit.Outcome, q *kit.Question, w int) []string {
	t, lang := m.common.Theme, m.common.Lang
	verdict, style := i18n.NoPrediction.In(lang), t.Bold
	switch {
	case o.Right:
		verdict, style = fmt.Sprintf(i18n.PredictionRight.In(lang), m.formatInline(q.Choices[o.Guess].Text)), t.Good
	case o.Guess >= 0:
		verdict, style = fmt.Sprintf(i18n.PredictionWrong.In(lang), m.formatInline(q.Choices[o.Guess].Text)), t.Warn
	}
	text := append(widget.WrapStyled(t.Faint, "? "+m.formatInline(q.Text), w), widget.WrapStyled(style, verdict, w)...)
	if !o.Right {
		text = append(text, widget.WrapLines(fmt.Sprintf(i18n.ActualOutcomeFmt.In(lang), m.formatInline(q.Choices[o.Correct].Text)), w)...)
	}
	return append(text, m.common.Markdown.Lines(m.withContainerNote(m.run.session.Expand(q.Explain.In(lang))), w)...)
}

func (m *stepModel) measureLines(step kit.Step, w int) []string {
	var lines []string
	for _, x := range m.run.session.Measures() {
		if x.Step == step.Name {
			lines = append(lines, widget.WrapLines("  "+fmt.Sprintf(i18n.MeasureFmt.In(m.common.Lang), x.Name.In(m.common.Lang), x.Value), w)...)
		}
	}
	if len(lines) == 0 {
		return nil
	}
	return append([]string{m.common.Theme.Bold.Render(i18n.MeasuredHeading.In(m.common.Lang))}, lines...)
}

func (m *stepModel) summaryLines(w int) []string {
	lang := m.common.Lang
	if m.ex.Shown {
		return nil
	}
	lines := []string{m.common.Theme.Good.Render("✓ " + i18n.LessonDoneBody.In(lang))}
	if m.ex.Challenge {
		lines = append(lines, widget.WrapLines(m.scoreLine(), w)...)
		if st := m.state(); st.effort.sawSolution && !st.solvedByLab {
			lines = append(lines, widget.WrapLines(i18n.NoPointsSawSolution.In(lang), w)...)
		}
	}
	if right, all := m.predictionScore(); all > 0 {
		lines = append(lines, widget.WrapLines(fmt.Sprintf(i18n.PredictionScoreFmt.In(lang), right, all), w)...)
	}
	return lines
}

func (m *stepModel) startErrorLines(w int) []string {
	lines := []string{m.common.Theme.Bad.Render(i18n.StartFailed.In(m.common.Lang)), ""}
	lines = append(lines, widget.WrapLines(say.In(m.common.Lang, m.err), w)...)
	return append(append(lines, ""), widget.WrapLines(i18n.StartFailedHint.In(m.common.Lang), w)...)
}

// checkLines lists every check of the step with its state and, once it has run, what it saw.
func (m *stepModel) checkLines(w int) []string {
	t, lang := m.common.Theme, m.common.Lang
	if m.phase == phasePredicting { // the checks would often give away the answer
		return widget.WrapLines(t.Faint.Render(i18n.ChecksAfterPrediction.In(lang)), w)
	}
	var lines []string
	results := m.state().results
	for i, c := range m.current().Checks {
		mark, took := t.Faint.Render("○"), ""
		var seen []string
		if i == len(results) && (m.checks.running() || m.run.busy() && m.run.nextLineText() == "") {
			mark = t.Warn.Render("…")
			if now := m.state().checkProgress; now != "" {
				seen = append(seen, i18n.GotLabel.In(lang)+now)
			}
		}
		if i < len(results) {
			r := results[i]
			mark = t.Good.Render("✓")
			if r.Took >= time.Millisecond {
				took = " " + t.Faint.Render("("+r.Took.Round(time.Millisecond).String()+")")
			}
			if !r.OK {
				mark = t.Bad.Render("✗")
				if await := c.Await.In(lang); await != "" {
					seen = append(seen, i18n.ExpectedLabel.In(lang)+m.run.expandPlaceholders(await))
				}
			}
			if r.Seen != "" {
				seen = append(seen, i18n.GotLabel.In(lang)+r.SeenIn(lang))
			}
		}
		lines = append(lines, widget.Indent(mark+" ", widget.WrapLines(m.run.expandPlaceholders(c.Name.In(lang)), w-2))...)
		if n := len(lines) - 1; widget.Width(lines[n])+widget.Width(took) <= w {
			lines[n] += took
		}
		for _, text := range seen {
			for _, l := range truncateLines(widget.WrapLines(oneLine(text), w-4), maxObservedLines) {
				lines = append(lines, "    "+t.Faint.Render(l))
			}
		}
	}
	if len(lines) == 0 {
		return []string{t.Faint.Render(i18n.NoChecks.In(lang))}
	}
	if note := m.overloadNote(); note != "" {
		lines = append(append(lines, ""), widget.WrapLines(t.Warn.Render(note), w)...)
	}
	if m.phase == phaseFailed && m.shouldRecheck() {
		lines = append(append(lines, ""), widget.WrapLines(t.Faint.Render(i18n.KeepsChecking.In(lang)), w)...)
	}
	return lines
}

// overloadNote says that a failed check may be due to overload; "" if it isn't. While the learner has a task, the likelier reason is that it
// isn't done yet, so only a delay that can cause a failover is worth the note.
func (m *stepModel) overloadNote() string {
	for _, r := range m.state().results {
		if o := r.Overload; !r.OK && (o.MayCauseFailover() || o.MayExplainFailure() && !m.hasLearnerTask()) {
			return say.Sprintf(m.common.Lang, "This machine was up to %s late, which may be the reason. Stop other work, and restart the step.",
				"这台机器最多延迟了 %s，这可能就是原因。请停止其他任务，然后重新开始这一步。", o.Delay.Round(10*time.Millisecond))
		}
	}
	return ""
}

// maxObservedLines is how many lines to show of what a check saw, which may be a long value.
const maxObservedLines = 4

// truncateLines returns the first n lines and marks the last one if there were more.
func truncateLines(lines []string, n int) []string {
	if len(lines) <= n {
		return lines
	}
	return append(lines[:n-1:n-1], lines[n-1]+" …")
}

func oneLine(s string) string { return strings.Join(strings.Fields(s), " ") }

// withContainerNote adds to a lesson's text how to run a shell command in it, if the command names a port that exists only inside the container.
func (m *stepModel) withContainerNote(prose string) string {
	if m.common.Container == "" || !regexp.MustCompile("`(redis-cli|nc) [^`]*[ :][0-9]{4,5}\\b").MatchString(prose) {
		return prose
	}
	return prose + "\n\n" + fmt.Sprintf(i18n.ContainerShellHint.In(m.common.Lang), container.ExecCommandLine(m.common.Container, "redis-cli"))
}

// searchOfferPattern matches a line of a lesson's text that offers the search.
var searchOfferPattern = regexp.MustCompile("(?m)^.*`x`.*\n?")

// stripSearchOffer removes the offer to search from a text, if the learner may not search.
func (m *stepModel) stripSearchOffer(text string) string {
	if m.common.SearchFaults != nil || !m.ex.Free && !m.ex.Searchable {
		return text
	}
	return searchOfferPattern.ReplaceAllString(text, "")
}

// textHeight returns the height with which the step's pane of a width shows what must be read now.
func (m *stepModel) textHeight(width int) int {
	w, _ := rect{width, 0}.inner()
	if m.run.session == nil || m.awaitsFault() || m.phase == phaseStartFailed {
		return 0
	}
	prose, task := m.proseLines(w), m.taskLines(w)
	switch {
	case len(task) == 0:
		return len(prose) + 2
	case m.isShownStepPassed() && !m.panes.sideBySide(): // the text has been read
		return len(task) + 2
	}
	return len(prose) + 1 + len(task) + 2
}

// isShownStepPassed reports whether the step that is shown is passed.
func (m *stepModel) isShownStepPassed() bool {
	return !m.showsEarlier() && m.isPassed()
}
