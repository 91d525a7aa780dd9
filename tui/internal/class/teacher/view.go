package teacher

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/charmbracelet/bubbles/key"
	"github.com/charmbracelet/lipgloss"
	"github.com/charmbracelet/x/ansi"

	"redislab/tui/internal/class/roster"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// View draws the screen.
func (m *Model) View() string {
	c := m.common
	body := m.body()
	wider, higher := m.overflow(body)
	body = body[clamp(m.scrollY, higher):]
	for i, line := range body {
		body[i] = ansi.TruncateLeft(line, clamp(m.scrollX, wider), "")
	}
	lines := widget.FitBlock(body, c.Width, m.bodyHeight())
	if m.confirmMenu != nil {
		lines = widget.Overlay(lines, m.confirmMenu.View(c.Theme, c.Width, c.Height), c.Width)
	}
	lines = slices.Concat(m.headerLines(), lines, m.statusLines(), []string{c.Footer(m.hints(wider > 0 || higher > 0)...)})
	return c.Theme.Finish(c.Screen(lines))
}

// headerLines returns the header and the alert. A student's screen has its own header, and needs the room.
func (m *Model) headerLines() []string {
	var alert []string
	if m.overview.SaveAlert != "" {
		for _, line := range m.wrapTexts(m.overview.SaveAlert) {
			alert = append(alert, m.common.Theme.Bad.Render(line))
		}
	}
	if m.view == studentScreenView {
		return alert
	}
	lang := m.common.Lang
	used, total := m.cfg.TotalMemory()
	return append([]string{m.common.Header([]string{i18n.TeacherTitle.In(lang)},
		fmt.Sprintf(i18n.TeacherSeatsTaken.In(lang), m.overview.PresentCount, m.cfg.MaxStudents), fmt.Sprintf(i18n.TeacherStuckCount.In(lang), m.overview.StuckCount), fmt.Sprintf(i18n.TeacherMemoryUsage.In(lang), used>>20, total>>20))}, alert...)
}

// statusLines returns the line above the footer, if there is something to say.
func (m *Model) statusLines() []string {
	switch t := m.common.Theme; {
	case m.draft != nil:
		return []string{m.draft.View()}
	case m.notice != "":
		return []string{" " + t.Warn.Render(m.notice)}
	case m.overview.Paused:
		return []string{" " + t.Bad.Render(i18n.TeacherScreensPaused.In(m.common.Lang))}
	}
	return nil
}

// bodyHeight returns the height of the body.
func (m *Model) bodyHeight() int {
	return max(0, m.common.Height-len(m.headerLines())-len(m.statusLines())-1)
}

// overflow returns by how much a body is larger than its room.
func (m *Model) overflow(body []string) (wider, higher int) {
	return max(0, widget.MaxWidth(body)-m.common.Width), max(0, len(body)-m.bodyHeight())
}

func (m *Model) hints(scrolls bool) (hints []key.Binding) {
	lang, h := m.common.Lang, widget.KeyHint
	pause := h("p", i18n.TeacherPauseLabel.In(lang))
	if m.overview.Paused {
		pause = h("p", i18n.TeacherResumeLabel.In(lang))
	}
	switch {
	case m.draft != nil:
		return []key.Binding{h("enter", i18n.SendKeyLabel.In(lang)), h("esc", i18n.Cancel.In(lang))}
	case m.confirmMenu != nil:
		return []key.Binding{h("y", i18n.Yes.In(lang)), h("n", i18n.No.In(lang))}
	case m.view == studentsView && len(m.overview.Rows) == 0:
		return []key.Binding{h("i", i18n.TeacherHowToLogIn.In(lang)), pause, h("q", i18n.TeacherEndClassLabel.In(lang)), h("L", i18n.OtherLanguageName.In(lang)), h("?", i18n.HelpKeyLabel.In(lang))}
	case m.view == studentsView:
		return []key.Binding{
			h("enter", i18n.TeacherViewScreenLabel.In(lang)), h("m", i18n.TeacherMessageLabel.In(lang)), h("a", i18n.TeacherMessageAllLabel.In(lang)), pause, h("b", i18n.TeacherPredictionsLabel.In(lang)),
			h("i", i18n.TeacherHowToLogIn.In(lang)), h("q", i18n.TeacherEndClassLabel.In(lang)), h("?", i18n.HelpKeyLabel.In(lang)),
		}
	case m.view == studentScreenView:
		hints = []key.Binding{h("esc", fmt.Sprintf(i18n.TeacherStopWatching.In(lang), m.selectedStudent)), h("m", i18n.TeacherMessageLabel.In(lang))}
	case m.view == pollChartView:
		hints = []key.Binding{h("enter", i18n.TeacherRevealAnswer.In(lang)), h("←→", i18n.TeacherOtherQuestion.In(lang)), pause, h("esc", i18n.BackKeyLabel.In(lang))}
	default:
		hints = []key.Binding{h("esc", i18n.BackKeyLabel.In(lang))}
	}
	if scrolls {
		hints = append(hints, h("↑↓←→", i18n.ScrollKeys.In(lang)))
	}
	return hints
}

// body returns all lines of the view, whether they fit or not.
func (m *Model) body() []string {
	lang := m.common.Lang
	switch {
	case m.view == studentScreenView:
		return m.studentScreenLines()
	case m.view == pollChartView:
		return m.pollChartLines()
	case m.view == helpView:
		return m.wrapTexts("", i18n.TeacherHelp.In(lang))
	case m.view == loginProblemsView:
		return m.wrapTexts("", cmp.Or(strings.Join(m.overview.LoginProblems, "\n"), i18n.TeacherNoLoginProblems.In(lang)))
	case m.view == loginInstructionsView:
		return append([]string{""}, m.wrapTexts(m.cfg.LoginInstructions(m.common.Lang)...)...)
	case len(m.overview.Rows) == 0:
		return slices.Concat([]string{""}, m.wrapTexts(m.cfg.WelcomeLines(m.common.Lang)...), m.loginProblems())
	}
	return m.studentTable()
}

// wrapTexts wraps texts to the screen.
func (m *Model) wrapTexts(texts ...string) (lines []string) {
	return widget.Indent(" ", widget.WrapLines(strings.Join(texts, "\n"), m.common.Width-2))
}

func (m *Model) studentScreenLines() (lines []string) {
	view := m.cfg.Roster.WatchedScreen()
	switch {
	case m.overview.Rows[m.cursor()].Need == roster.Gone:
		return m.wrapTexts("", fmt.Sprintf(i18n.TeacherStudentLeft.In(m.common.Lang), m.selectedStudent))
	case view == "":
		return m.wrapTexts("", fmt.Sprintf(i18n.TeacherWaitingForScreen.In(m.common.Lang), m.selectedStudent))
	case m.common.Theme.Plain:
		view = ansi.Strip(view)
	}
	for line := range strings.SplitSeq(view, "\n") {
		lines = append(lines, widget.StripControlsKeepStyles(line))
	}
	return lines
}

func (m *Model) pollChartLines() []string {
	lang, t := m.common.Lang, m.common.Theme
	if m.pollIndex >= len(m.overview.Polls) {
		return m.wrapTexts("", i18n.TeacherNoPredictions.In(lang))
	}
	p := m.overview.Polls[m.pollIndex]
	lines := m.wrapTexts("", t.Faint.Render(p.Title), t.Bold.Render(p.Question), "")
	for i, c := range p.Choices {
		text := fmt.Sprintf("%d. %s", i+1, c.Text)
		if m.answerRevealed && c.IsCorrect {
			text = t.Good.Render(text + "  ✓ " + i18n.ReportRightAnswer.In(lang))
		}
		bar := widget.ProgressBar(t, float64(c.Votes)/float64(p.Votes), max(1, m.common.Width-18))
		lines = append(append(lines, m.wrapTexts(text)...), fmt.Sprintf("    %s %3d  %3d%%", bar, c.Votes, c.Percent), "")
	}
	sum := fmt.Sprintf(i18n.TeacherAnsweredCount.In(lang), p.Votes, len(m.overview.Rows)) + " · " + fmt.Sprintf(i18n.TeacherQuestionNOfM.In(lang), m.pollIndex+1, len(m.overview.Polls))
	if m.answerRevealed && !slices.ContainsFunc(p.Choices, func(c roster.PollChoice) bool { return c.IsCorrect }) {
		sum += "\n" + i18n.TeacherAnswerUnknown.In(lang)
	}
	return append(lines, m.wrapTexts(sum)...)
}

// titledRule returns a line across the screen with a title.
func (m *Model) titledRule(title string) string {
	title = widget.Truncate("─ "+title+" ", m.common.Width)
	return m.common.Theme.Faint.Render(title + strings.Repeat("─", max(0, m.common.Width-widget.Width(title))))
}

// loginProblems returns the latest problems with logins.
func (m *Model) loginProblems() (lines []string) {
	if news := m.overview.LoginProblems; len(news) > 0 {
		lines = append(lines, m.titledRule(fmt.Sprintf(i18n.TeacherLoginProblemsFmt.In(m.common.Lang), len(news))))
		for _, n := range news[:min(len(news), m.common.Height/10)] {
			lines = append(lines, " "+m.common.Theme.Warn.Render(widget.Truncate(n, m.common.Width-1)))
		}
	}
	return lines
}

// studentTable returns the table of the students, with more about the chosen one and the news below it.
func (m *Model) studentTable() []string {
	lang, t, rows, at := m.common.Lang, m.common.Theme, m.overview.Rows, m.cursor()
	chosen := rows[at]
	about := fmt.Sprintf("%d/%d · %s · %s · %d MB · %s", at+1, len(rows), chosen.Name, chosen.RemoteAddr, m.cfg.MemoryOf(chosen.Name)>>20, chosen.Lesson)
	below := append([]string{m.titledRule(about), " " + widget.Truncate(chosen.Detail, m.common.Width-1)}, m.loginProblems()...)

	table := [][]string{{i18n.ReportStudent.In(lang), i18n.ReportLesson.In(lang), i18n.ReportStep.In(lang), i18n.TeacherTriesColumn.In(lang), i18n.TeacherStalledTimeColumn.In(lang), i18n.TeacherConnectionColumn.In(lang), ""}}
	for _, r := range rows {
		if r.HasUnreadMessage && r.NeedReason == "" {
			r.NeedReason = i18n.TeacherMessageUnread.In(lang)
		}
		table = append(table, []string{r.Name, r.Lesson, r.Step, strconv.Itoa(r.FailedTries), r.StalledText, r.Link, r.NeedReason})
	}
	drawn := alignColumns(table, m.common.Width-4)
	height := max(1, m.bodyHeight()-len(below)-1)
	from := clamp(at-height+2, min(at, len(rows)-height))
	lines := []string{"    " + t.Faint.Render(drawn[0])}
	for i := from; i < min(len(rows), from+height); i++ {
		need, pointer := rows[i].Need, "  "
		style := [...]lipgloss.Style{roster.Stuck: t.Bad, roster.Idle: t.Warn, roster.Working: t.Bold.UnsetBold(), roster.Done: t.Good, roster.Gone: t.Faint}[need]
		if i == at {
			pointer = t.Selected.Render("▸ ")
		}
		mark := [...]string{roster.Stuck: "! ", roster.Idle: "? ", roster.Working: "  ", roster.Done: "✓ ", roster.Gone: "  "}[need]
		lines = append(lines, pointer+style.Render(mark+drawn[i+1]))
	}
	return append(widget.FitBlock(lines, m.common.Width, height+1), below...)
}

// alignColumns aligns the table of the students. Only names change its widths, so that it stays calm; lessons get the room that is left.
func alignColumns(table [][]string, width int) (lines []string) {
	const name, lesson = 0, 1
	widths, gap := []int{0, 0, 5, 5, 6, 7, 17}, 1+width/100
	for _, row := range table {
		widths[name] = min(max(widths[name], widget.Width(row[name])), width/4)
	}
	for _, w := range widths {
		width -= w + gap
	}
	widths[lesson] = clamp(width+gap, 50)
	for _, row := range table {
		for i, w := range widths {
			row[i] = widget.FitWidth(row[i], w)
		}
		lines = append(lines, strings.Join(row, strings.Repeat(" ", gap)))
	}
	return lines
}
