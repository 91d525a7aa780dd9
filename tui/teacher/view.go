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

	"redislab/tui/i18n"
	"redislab/tui/roster"
	"redislab/tui/widget"
)

// View draws the screen.
func (m *Model) View() string {
	c := m.common
	body := m.body()
	wider, higher := m.overflow(body)
	body = body[clamp(m.y, higher):]
	for i, line := range body {
		body[i] = ansi.TruncateLeft(line, clamp(m.x, wider), "")
	}
	lines := widget.FitBlock(body, c.Width, m.bodyHeight())
	if m.question != nil {
		lines = widget.Overlay(lines, m.question.View(c.Theme, c.Width, c.Height), c.Width)
	}
	lines = slices.Concat(m.headerLines(), lines, m.statusLines(), []string{c.Footer(m.hints(wider > 0 || higher > 0)...)})
	view := strings.Join(widget.FitBlock(lines, c.Width, c.Height), "\n")
	if c.Theme.ASCII {
		return widget.ASCII(view)
	}
	return view
}

// headerLines returns the header and the alert. A student's screen has its own header, and needs the room.
func (m *Model) headerLines() []string {
	var alert []string
	if m.class.Alert != "" {
		for _, line := range m.wrapTexts(m.class.Alert) {
			alert = append(alert, m.common.Theme.Bad.Render(line))
		}
	}
	if m.view == screen {
		return alert
	}
	lang := m.common.Lang
	used, total := m.cfg.Memory()
	return append([]string{m.common.Header([]string{i18n.TeachTitle.In(lang)},
		fmt.Sprintf(i18n.TeachSeatsTaken.In(lang), m.class.Here, m.cfg.Places), fmt.Sprintf(i18n.TeachStuck.In(lang), m.class.Stuck), fmt.Sprintf(i18n.TeachMemory.In(lang), used>>20, total>>20))}, alert...)
}

// statusLines returns the line above the footer, if there is something to say.
func (m *Model) statusLines() []string {
	switch t := m.common.Theme; {
	case m.draft != nil:
		return []string{m.draft.View()}
	case m.notice != "":
		return []string{" " + t.Warn.Render(m.notice)}
	case m.class.Paused:
		return []string{" " + t.Bad.Render(i18n.TeachPaused.In(m.common.Lang))}
	}
	return nil
}

// bodyHeight returns the height of the body.
func (m *Model) bodyHeight() int {
	return max(0, m.common.Height-len(m.headerLines())-len(m.statusLines())-1)
}

// overflow returns by how much a body is larger than its room.
func (m *Model) overflow(body []string) (wider, higher int) {
	for _, line := range body {
		wider = max(wider, widget.Width(line)-m.common.Width)
	}
	return wider, max(0, len(body)-m.bodyHeight())
}

func (m *Model) hints(scrolls bool) (hints []key.Binding) {
	lang, h := m.common.Lang, widget.Hint
	pause := h("p", i18n.TeachPause.In(lang))
	if m.class.Paused {
		pause = h("p", i18n.TeachResume.In(lang))
	}
	switch {
	case m.draft != nil:
		return []key.Binding{h("enter", i18n.Send.In(lang)), h("esc", i18n.Cancel.In(lang))}
	case m.question != nil:
		return []key.Binding{h("y", i18n.Yes.In(lang)), h("n", i18n.No.In(lang))}
	case m.view == studentsView && len(m.class.Rows) == 0:
		return []key.Binding{h("i", i18n.TeachWelcome.In(lang)), pause, h("q", i18n.TeachEnd.In(lang)), h("L", i18n.Language.In(lang)), h("?", i18n.Help.In(lang))}
	case m.view == studentsView:
		return []key.Binding{
			h("enter", i18n.TeachScreen.In(lang)), h("m", i18n.TeachMessage.In(lang)), h("a", i18n.TeachAll.In(lang)), pause, h("b", i18n.TeachChart.In(lang)),
			h("i", i18n.TeachWelcome.In(lang)), h("q", i18n.TeachEnd.In(lang)), h("?", i18n.Help.In(lang)),
		}
	case m.view == screen:
		hints = []key.Binding{h("esc", fmt.Sprintf(i18n.TeachLeave.In(lang), m.selected)), h("m", i18n.TeachMessage.In(lang))}
	case m.view == chart:
		hints = []key.Binding{h("enter", i18n.TeachReveal.In(lang)), h("←→", i18n.TeachOtherPoll.In(lang)), pause, h("esc", i18n.Back.In(lang))}
	default:
		hints = []key.Binding{h("esc", i18n.Back.In(lang))}
	}
	if scrolls {
		hints = append(hints, h("↑↓←→", i18n.ScrollKeys.In(lang)))
	}
	return hints
}

// body returns all lines of the form, whether they fit or not.
func (m *Model) body() []string {
	lang := m.common.Lang
	switch {
	case m.view == screen:
		return m.screen()
	case m.view == chart:
		return m.chart()
	case m.view == help:
		return m.wrapTexts("", i18n.TeachHelp.In(lang))
	case m.view == logins:
		return m.wrapTexts("", cmp.Or(strings.Join(m.class.News, "\n"), i18n.TeachNoLoginProblems.In(lang)))
	case m.view == invitation:
		return append([]string{""}, m.wrapTexts(m.cfg.Invitation(m.common.Lang)...)...)
	case len(m.class.Rows) == 0:
		return slices.Concat([]string{""}, m.wrapTexts(m.cfg.Welcome(m.common.Lang)...), m.loginProblems())
	}
	return m.studentTable()
}

// wrapTexts wraps texts to the screen.
func (m *Model) wrapTexts(texts ...string) (lines []string) {
	for line := range strings.SplitSeq(strings.Join(texts, "\n"), "\n") {
		for _, part := range widget.WrapLines(line, max(1, m.common.Width-2)) {
			lines = append(lines, " "+part)
		}
	}
	return lines
}

func (m *Model) screen() (lines []string) {
	view := m.cfg.Roster.Screen()
	switch {
	case m.class.Rows[m.cursor()].Need == roster.Gone:
		return m.wrapTexts("", fmt.Sprintf(i18n.TeachGone.In(m.common.Lang), m.selected))
	case view == "":
		return m.wrapTexts("", fmt.Sprintf(i18n.TeachNoScreen.In(m.common.Lang), m.selected))
	case m.common.Theme.Plain:
		view = ansi.Strip(view)
	}
	for line := range strings.SplitSeq(view, "\n") {
		lines = append(lines, widget.OnlyStyles(line))
	}
	return lines
}

func (m *Model) chart() []string {
	lang, t := m.common.Lang, m.common.Theme
	if m.poll >= len(m.class.Polls) {
		return m.wrapTexts("", i18n.TeachNoPolls.In(lang))
	}
	p := m.class.Polls[m.poll]
	lines := m.wrapTexts("", t.Faint.Render(p.Title), t.Bold.Render(p.Question), "")
	for i, c := range p.Choices {
		text := fmt.Sprintf("%d. %s", i+1, c.Text)
		if m.revealed && c.Right {
			text = t.Good.Render(text + "  ✓ " + i18n.ReportAnswer.In(lang))
		}
		bar := widget.Meter(t, float64(c.Votes)/float64(p.Votes), max(1, m.common.Width-18))
		lines = append(append(lines, m.wrapTexts(text)...), fmt.Sprintf("    %s %3d  %3d%%", bar, c.Votes, c.Percent), "")
	}
	sum := fmt.Sprintf(i18n.TeachVotes.In(lang), p.Votes, len(m.class.Rows)) + " · " + fmt.Sprintf(i18n.TeachPollOf.In(lang), m.poll+1, len(m.class.Polls))
	if m.revealed && !slices.ContainsFunc(p.Choices, func(c roster.Choice) bool { return c.Right }) {
		sum += "\n" + i18n.TeachNoAnswer.In(lang)
	}
	return append(lines, m.wrapTexts(sum)...)
}

// titledRule returns a line across the screen with a title.
func (m *Model) titledRule(title string) string {
	title = widget.Cut("─ "+title+" ", m.common.Width)
	return m.common.Theme.Faint.Render(title + strings.Repeat("─", max(0, m.common.Width-widget.Width(title))))
}

// loginProblems returns the latest problems with logins.
func (m *Model) loginProblems() (lines []string) {
	if news := m.class.News; len(news) > 0 {
		lines = append(lines, m.titledRule(fmt.Sprintf(i18n.TeachLoginProblemsFmt.In(m.common.Lang), len(news))))
		for _, n := range news[:min(len(news), m.common.Height/10)] {
			lines = append(lines, " "+m.common.Theme.Warn.Render(widget.Cut(n, m.common.Width-1)))
		}
	}
	return lines
}

// studentTable returns the table of the students, with more about the chosen one and the news below it.
func (m *Model) studentTable() []string {
	lang, t, rows, at := m.common.Lang, m.common.Theme, m.class.Rows, m.cursor()
	chosen := rows[at]
	about := fmt.Sprintf("%d/%d · %s · %s · %d MB · %s", at+1, len(rows), chosen.Name, chosen.From, m.cfg.MemoryOf(chosen.Name)>>20, chosen.Lesson)
	below := append([]string{m.titledRule(about), " " + widget.Cut(chosen.Detail, m.common.Width-1)}, m.loginProblems()...)

	table := [][]string{{i18n.ReportStudent.In(lang), i18n.ReportLesson.In(lang), i18n.ReportStep.In(lang), i18n.TeachTries.In(lang), i18n.TeachWaiting.In(lang), i18n.TeachLink.In(lang), ""}}
	for _, r := range rows {
		if r.Unread && r.Why == "" {
			r.Why = i18n.TeachUnread.In(lang)
		}
		table = append(table, []string{r.Name, r.Lesson, r.Step, strconv.Itoa(r.Tries), r.Waiting, r.Link, r.Why})
	}
	drawn := columns(table, m.common.Width-4)
	height := max(1, m.bodyHeight()-len(below)-1)
	from := clamp(at-height+2, min(at, len(rows)-height))
	lines := []string{"    " + t.Faint.Render(drawn[0])}
	for i := from; i < min(len(rows), from+height); i++ {
		need, pointer := rows[i].Need, "  "
		style := [...]lipgloss.Style{roster.Stuck: t.Bad, roster.Quiet: t.Warn, roster.Working: t.Bold.UnsetBold(), roster.Done: t.Good, roster.Gone: t.Faint}[need]
		if i == at {
			pointer = t.Selected.Render("▸ ")
		}
		mark := [...]string{roster.Stuck: "! ", roster.Quiet: "? ", roster.Working: "  ", roster.Done: "✓ ", roster.Gone: "  "}[need]
		lines = append(lines, pointer+style.Render(mark+drawn[i+1]))
	}
	return append(widget.FitBlock(lines, m.common.Width, height+1), below...)
}

// columns aligns the table of the students. Only names change its widths, so that it stays calm; lessons get the room that is left.
func columns(table [][]string, width int) (lines []string) {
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
			row[i] = widget.Fit(row[i], w)
		}
		lines = append(lines, strings.Join(row, strings.Repeat(" ", gap)))
	}
	return lines
}
