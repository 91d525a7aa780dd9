package lesson

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/charmbracelet/x/ansi"

	"redislab/exercises/documents"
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
	text := append(m.introLines(w), m.proseLines(w)...)
	task, optional := m.taskLines(w, h), m.optionalCommands(w)
	if len(task)+len(optional) == 0 {
		return scrollableBody(text, h)
	}
	lines := slices.Concat(text, []string{""}, task, optional)
	isBlank := func(line string) bool { return strings.TrimSpace(ansi.Strip(line)) == "" }
	if dense := slices.DeleteFunc(slices.Clone(lines), isBlank); len(lines) > h && len(dense) <= h { // one page is better than two
		return scrollableBody(dense, h)
	}
	b := scrollableBody(lines, h)
	b.lastItemLines = len(task) + len(optional)
	if m.commandsHidden() && !m.isPassed() && m.unmet() == nil {
		b.lastItemLines -= m.newestHintStart(task)
	}
	if !m.isPassed() && len(task) > 0 {
		b.extraTailLines = len(optional)
	}
	return b
}

// showsOnlyAnswer reports whether to leave the step's text out, because the learner has read it and now looks for the answer below.
func (m *stepModel) showsOnlyAnswer() bool {
	return m.ex.Shown && m.isPassed()
}

// introLines returns what the lesson is about, above its first step. In a document, a section's summary stands above
// the section's first step, and a borrowed lesson is introduced by its title too.
func (m *stepModel) introLines(w int) (lines []string) {
	if m.showsOnlyAnswer() {
		return nil
	}
	lang := m.common.Lang
	section, index, inDocument := m.common.Walk.SectionOf(m.reading)
	beginsSection, isBorrowed := inDocument && index == 0, inDocument && m.ex.Chapter != documents.ChapterID
	if beginsSection {
		lines = append(m.common.Markdown.Lines(section.Summary.In(lang), w), "")
	}
	if isBorrowed && m.reading == 0 {
		lines = append(lines, widget.WrapStyled(m.common.Theme.Bold, m.ex.Title.In(lang), w)...)
	}
	summary := m.ex.Summary.In(lang)
	if summary != "" && m.reading == 0 && (isBorrowed || !beginsSection) {
		lines = append(append(lines, m.common.Markdown.Lines(summary, w)...), "")
	}
	return lines
}

func (m *stepModel) proseLines(w int) []string {
	t, lang := m.common.Theme, m.common.Lang
	step := m.ex.Steps[m.reading]
	title := cmp.Or(step.Title.In(lang), step.Name)
	if !m.ex.Free {
		title = m.numbered(m.reading, title)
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
	return append(lines, m.common.Markdown.Lines(m.withContainerNote(m.stripSearchOffer(text)), w)...)
}

// taskLines returns what there is to do in the step: the question or the lines to type, and finally the answer.
// The answer is brief if that saves a page of h lines.
func (m *stepModel) taskLines(w, h int) []string {
	if m.run.session == nil {
		return nil
	}
	if m.showsEarlier() {
		return m.resultLines(m.reading, w, inFull)
	}
	if m.phase == phasePredicting {
		return m.questionLines(w)
	}
	switch {
	case m.isPassed():
		full, brief := m.passedLines(w, inFull), m.passedLines(w, inBrief)
		if pageCount(len(brief), h) < pageCount(len(full), h) {
			return brief
		}
		return full
	case m.isUnsolvable():
		return m.unsolvableReason(w)
	case m.unmet() != nil:
		return m.unmetLines(w)
	}
	return slices.Concat(m.commandLines(w), m.failingCheckLines(w), m.failureLines(w), m.resultLines(m.index, w, inFull))
}

// resultDetail is how much the page says of a result.
type resultDetail int

const (
	inFull  resultDetail = iota
	inBrief              // a line for each check and each proof, and the answer without its question
)

// passedLines returns the result of the current step, which has passed.
func (m *stepModel) passedLines(w int, detail resultDetail) []string {
	lines := append(m.proofLines(w, detail), m.resultLines(m.index, w, detail)...)
	if m.phase != phaseFinished {
		return lines
	}
	end := m.summaryLines(w)
	if len(end) > 0 && len(lines) > 0 && detail == inFull {
		lines = append(lines, "")
	}
	return append(lines, end...)
}

// resultLines returns what a step showed: its measurements and the answer to its question.
func (m *stepModel) resultLines(step, w int, detail resultDetail) []string {
	var lines []string
	if !m.hasLoadProgram() { // the figures of a program have a pane of their own
		lines = m.measureLines(m.ex.Steps[step], w)
	}
	if o := m.steps[step].outcome; o != nil {
		lines = append(lines, m.predictionOutcome(*o, m.ex.Steps[step].Question, w, detail)...)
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
	if m.phase == phaseReady && m.current().Do != nil && m.common.Walk.IsOnRoute() { // the text is ahead of the picture
		lines = append(widget.WrapStyled(m.common.Theme.Faint, i18n.NotSetUpYet.In(lang), w), lines...)
	}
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

// optionalCommands returns commands that only show something.
func (m *stepModel) optionalCommands(w int) []string {
	if m.run.session == nil || m.showsEarlier() || m.phase == phasePredicting || m.needsSetup() || m.isPassed() {
		return nil
	}
	if m.unmet() != nil {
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
			name = strings.Repeat(" ", max(0, indent-2)) + "↪" // the command goes on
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
func (m *stepModel) predictionOutcome(o kit.Outcome, q *kit.Question, w int, detail resultDetail) []string {
	t, lang := m.common.Theme, m.common.Lang
	verdict, style := i18n.NoPrediction.In(lang), t.Bold
	switch {
	case o.Right:
		verdict, style = fmt.Sprintf(i18n.PredictionRight.In(lang), m.formatInline(q.Choices[o.Guess].Text)), t.Good
	case o.Guess >= 0:
		verdict, style = fmt.Sprintf(i18n.PredictionWrong.In(lang), m.formatInline(q.Choices[o.Guess].Text)), t.Warn
	}
	actual := fmt.Sprintf(i18n.ActualOutcomeFmt.In(lang), m.formatInline(q.Choices[o.Correct].Text))
	if detail == inBrief && !o.Right && o.Guess >= 0 {
		verdict = i18n.PredictionMissed.In(lang) + actual
	}
	text := widget.WrapStyled(style, verdict, w)
	if detail == inFull {
		text = append(widget.WrapStyled(t.Faint, "? "+m.formatInline(q.Text), w), text...)
	}
	if !o.Right && (detail == inFull || o.Guess < 0) {
		text = append(text, widget.WrapLines(actual, w)...)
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
	if m.ex.Shown || m.common.Walk != nil { // a document goes on after the lesson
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
	if m.run.own.start.From.Exists() { // what to do comes first, since the error may fill the pane
		advice := widget.WrapStyled(m.common.Theme.Bold, i18n.NodesCannotStart.In(m.common.Lang), w)
		return append(advice, widget.WrapLines(kit.FailureText(m.err).In(m.common.Lang), w)...)
	}
	lines := []string{m.common.Theme.Bad.Render(i18n.StartFailed.In(m.common.Lang)), ""}
	lines = append(lines, widget.WrapLines(say.In(m.common.Lang, m.err), w)...)
	return append(append(lines, ""), widget.WrapLines(i18n.StartFailedHint.In(m.common.Lang), w)...)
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
