package curriculum

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/charmbracelet/bubbles/progress"
	"github.com/muesli/termenv"

	"redislab/exercises/course"
	"redislab/exercises/kit"
	"redislab/tui/internal/draw/topo"
	"redislab/tui/internal/page"
	"redislab/tui/internal/saved/state"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// detailHeight is the height of the details below the list on a narrow screen: a frame and five lines.
const detailHeight = 7

// View draws the page: Height lines of Width cells.
func (m Model) View() string {
	c := m.common
	lines := []string{m.header()}
	lines = append(lines, c.ListWithDetails(m.drawList, m.drawDetails, detailHeight)...)
	if m.resetPrompt != nil {
		lines = widget.Overlay(lines, m.resetPrompt.View(c.Theme, c.Width-8, c.Height-4), c.Width)
	}
	lines = append(lines, m.statusLine(), m.footer())
	return c.Screen(lines)
}

func (m Model) title() string {
	switch lang := m.common.Lang; {
	case m.common.HasClassPlan:
		return i18n.CurriculumTitle.In(lang)
	case m.showsChallenges:
		return i18n.MenuChallenges.In(lang)
	default:
		return i18n.MenuLibrary.In(lang)
	}
}

func (m Model) header() string {
	c := m.common
	lessons := slices.DeleteFunc(course.LessonsOf(m.shown()...), func(ex course.Lesson) bool { return ex.Free })
	done, all := m.CountFinished(lessons), len(lessons)
	mode := i18n.ModeKeyLabel.In(c.Lang) + i18n.Colon.In(c.Lang) + c.NameOfMode(c.Mode)
	if c.MustAskMode || m.showsChallenges { // challenges are the same in every mode
		mode = ""
	}
	count := fmt.Sprintf(i18n.LessonsDone.For(all).In(c.Lang), done, all)
	return c.Header([]string{m.title()}, count, mode, c.BackendLabel(), i18n.LangName.In(c.Lang))
}

func (m Model) statusLine() string {
	c := m.common
	hint := map[kit.Mode]string{kit.Watch: i18n.WatchModeHint.In(c.Lang), kit.Do: i18n.DoModeHint.In(c.Lang), kit.Goal: i18n.GoalModeHint.In(c.Lang)}[c.Mode]
	if c.MustAskMode {
		hint = ""
	}
	if ex := m.Selected(); ex != nil && ex.Challenge { // challenges are the same in every mode
		hint = i18n.ChallengeHint.In(c.Lang)
	}
	return c.ListStatus(m.Notice, m.search, hint)
}

func (m Model) footer() string {
	c, lang := m.common, m.common.Lang
	start := ""
	if ex := m.Selected(); ex != nil && m.ResumeStepIndex(*ex) > 0 {
		start = i18n.TypingResume.In(lang)
	}
	if m.search.Active() && m.Selected() == nil { // no lesson matches, so there is nothing to start
		return c.Footer(widget.KeyHint("esc", i18n.EndSearch.In(lang)))
	}
	if m.search.Active() {
		return c.Footer(m.keys.FooterHint(lang, page.PrimaryAction, start), widget.KeyHint("↑↓", i18n.SelectKeyLabel.In(lang)), widget.KeyHint("esc", i18n.EndSearch.In(lang)))
	}
	first := m.keys.FooterHint(lang, page.ShowStart, "")
	if c.HasClassPlan {
		first = m.keys.FooterHint(lang, page.ShowDemo, "")
	}
	second, later := m.keys.FooterHint(lang, page.Search, ""), m.keys.FooterHint(lang, page.ShowRecap, "")
	isPlanDone := c.HasClassPlan && !slices.ContainsFunc(m.shelves.plan.Lessons, m.IsLeft)
	if isPlanDone { // a narrow screen has room for only one of them
		second, later = later, second
	}
	return c.Footer(
		m.keys.FooterHint(lang, page.PrimaryAction, start),
		first,
		second,
		m.keys.FooterHint(lang, page.ToggleMode, i18n.ModeKeyLabel.In(lang)+"→"+c.NameOfMode(c.Mode.Next())),
		m.keys.FooterHint(lang, page.ToggleLang, ""),
		later,
		m.keys.FooterHint(lang, page.ShowHandout, i18n.HandoutKeyLabel.In(lang)),
		c.BackHint(m.keys),
		widget.KeyHint("↑↓", i18n.SelectKeyLabel.In(lang)),
		m.keys.FooterHint(lang, page.ResetProgress, ""),
		m.keys.FooterHint(lang, page.ShowHelp, ""),
	)
}

// drawList draws the list of lessons in a frame, scrolled so that the rows around the cursor are visible.
func (m Model) drawList(width, height int) []string {
	box := widget.Box{Title: m.title(), Width: width, Height: height, Focused: true}
	if m.showsClosestMatches && m.Selected() != nil {
		box.Title = i18n.ClosestMatches.In(m.common.Lang)
	}
	return m.lessons.Draw(m.common.Theme, box, i18n.NoLessonMatches.In(m.common.Lang), m.drawRow)
}

func (m Model) drawRow(i, width int) string {
	t, r := m.common.Theme, m.lessons.Rows[i]
	if r.lesson == nil && r.chapter.Lessons[0].Free {
		return t.Bold.Render(widget.FitWidth(r.chapter.Title.In(m.common.Lang), width))
	}
	if r.lesson == nil {
		done := m.CountFinished(r.chapter.Lessons)
		bar := m.progressBar.ViewAs(progressFraction(done, len(r.chapter.Lessons)))
		right := fmt.Sprintf("%s %d/%d", bar, done, len(r.chapter.Lessons))
		return t.Bold.Render(widget.FitWidth(r.chapter.Title.In(m.common.Lang), width-widget.Width(right)-1)) + " " + t.Faint.Render(right)
	}
	mark := m.statusMark(*r.lesson)
	right := m.progressText(*r.lesson)
	title := widget.FitWidth(r.lesson.Title.In(m.common.Lang), width-6-widget.Width(right))
	switch {
	case i == m.lessons.Cursor:
		title = t.Selected.Render("▸ ") + mark + " " + t.Selected.Render(title)
	case m.missingCapabilities(*r.lesson) != "":
		title = "  " + mark + " " + t.Faint.Render(title)
	default:
		title = "  " + mark + " " + title
	}
	return title + "  " + t.Faint.Render(right)
}

// statusMark returns the sign for a lesson's state.
func (m Model) statusMark(ex course.Lesson) string {
	t := m.common.Theme
	switch {
	case ex.Free:
		return t.Accent.Render("◇")
	case m.Finished(ex.ID):
		return t.Good.Render("✓")
	case m.missingCapabilities(ex) != "":
		return t.Faint.Render("-")
	case m.countPassed(ex) > 0:
		return t.Warn.Render("◐")
	}
	return "○"
}

// progressText says how far the learner got: the points of a challenge, the modes in which a lesson was finished, or the
// number of passed steps.
func (m Model) progressText(ex course.Lesson) string {
	if points := m.progress.Points(ex.ID); points > 0 {
		return fmt.Sprintf(i18n.PointsFmt.For(points).In(m.common.Lang), points)
	}
	if modes := m.finishedModes(ex.ID); len(modes) > 0 || ex.Free {
		return strings.Join(modes, " · ")
	}
	return fmt.Sprintf("%d/%d", m.countPassed(ex), len(ex.Steps))
}

// newProgressBar returns a chapter's progress bar. It has no colour of its own, because the theme colours the whole line.
func newProgressBar() progress.Model {
	return progress.New(progress.WithWidth(10), progress.WithoutPercentage(), progress.WithColorProfile(termenv.Ascii))
}

// progressFraction returns done/all in whole tenths, rounded down, so that the bar is only full when everything is done.
func progressFraction(done, all int) float64 {
	return float64(done*10/max(1, all)) / 10
}

// drawDetails describes the lesson under the cursor. It shows more where there is more room.
func (m Model) drawDetails(width, height int) []string {
	ex := m.Selected()
	box := widget.Box{Width: width, Height: height}
	w, h := box.InnerSize()
	if ex == nil {
		return box.Render(m.common.Theme, nil)
	}
	box.Title = ex.Title.In(m.common.Lang)
	box.Note = ex.ID
	lines := m.common.Markdown.Lines(ex.Summary.In(m.common.Lang), w)
	facts := m.factLines(*ex, w)
	if h < 12 {
		if room := h - len(facts); len(lines) > room {
			lines = append(lines[:max(0, room-1)], widget.Truncate(lines[max(0, room-1)]+" …", w))
		}
		gap := make([]string, max(0, h-len(lines)-len(facts)))
		return box.Render(m.common.Theme, slices.Concat(lines, gap, facts))
	}
	lines = append(lines, "")
	lines = append(lines, facts...)
	if !ex.Free {
		lines = append(lines, "", m.common.Theme.Bold.Render(i18n.StepsHeading.In(m.common.Lang)))
		lines = append(lines, m.stepLines(*ex)...)
	}
	if room := h - len(lines) - 2; room >= 4 {
		lines = append(lines, "", m.common.Theme.Bold.Render(i18n.TopologyPaneTitle.In(m.common.Lang)))
		lines = append(lines, topo.Draw(ex.Topology().View(), m.common.Theme, m.common.Lang, w, room)...)
	}
	return box.Render(m.common.Theme, lines)
}

// factLines returns the lesson's facts: one line, or more on a wide screen. If the learner has taken the lesson there is a
// line about that, and if it cannot run here, a line that says why.
func (m Model) factLines(ex course.Lesson, width int) []string {
	lang := m.common.Lang
	parts := []string{fmt.Sprintf(i18n.NodesCount.In(lang), len(ex.Topology().Nodes))}
	if !ex.Free {
		parts = append([]string{fmt.Sprintf(i18n.StepsCount.In(lang), len(ex.Steps))}, parts...)
	}
	for _, name := range m.finishedModes(ex.ID) {
		parts = append(parts, "✓ "+name)
	}
	if after := m.lessonTitles(ex.After); len(after) > 0 {
		parts = append(parts, i18n.BuildsOn.In(lang)+" "+strings.Join(after, ", "))
	}
	text := strings.Join(parts, " · ")
	if !m.common.IsWide() {
		text = widget.Truncate(text, width)
	}
	lines := widget.WrapLines(m.common.Theme.Faint.Render(text), width)
	if attempts := m.progress.Attempts(ex.ID); len(attempts) > 0 && !ex.Free {
		d := state.SumAttempts(attempts)
		text = fmt.Sprintf(i18n.ProgressSummary.In(m.common.Lang), d.Failed, d.Hints, int(d.Duration.Minutes()))
		if d.Predicted > 0 {
			text = fmt.Sprintf(i18n.ProgressPredictions.In(m.common.Lang), text, d.Right, d.Predicted)
		}
		lines = append(lines, m.common.Theme.Faint.Render(widget.Truncate(text, width)))
	}
	if why := m.missingCapabilities(ex); why != "" {
		lines = append(lines, m.common.Theme.Warn.Render(widget.Truncate(why, width)))
	}
	return lines
}

// lessonTitles returns the titles of lessons, because the list never shows their IDs.
func (m Model) lessonTitles(ids []string) []string {
	var out []string
	for _, ex := range course.LessonsOf(m.shelves.all...) {
		if slices.Contains(ids, ex.ID) {
			out = append(out, "“"+ex.Title.In(m.common.Lang)+"”")
		}
	}
	return out
}

func (m Model) countPassed(ex course.Lesson) (n int) {
	for _, st := range ex.Steps {
		if m.HasPassed(ex.ID, st.Name) {
			n++
		}
	}
	return n
}

func (m Model) stepLines(ex course.Lesson) []string {
	var lines []string
	for i, st := range ex.Steps {
		mark := "○"
		if m.HasPassed(ex.ID, st.Name) {
			mark = m.common.Theme.Good.Render("✓")
		}
		title := cmp.Or(st.Title.In(m.common.Lang), st.Name)
		lines = append(lines, fmt.Sprintf("%s %2d. %s", mark, i+1, title))
	}
	return lines
}
