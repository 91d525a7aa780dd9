package handout

import (
	"fmt"
	"slices"
	"strings"

	"github.com/charmbracelet/bubbles/key"
	"github.com/charmbracelet/lipgloss"

	"redislab/exercises"
	"redislab/exercises/course"
	"redislab/exercises/kit"
	"redislab/exercises/walkthrough"
	"redislab/tui/internal/page"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// verdictStyles says how to show each verdict: a sign in the list and a sentence beside the claim.
var verdictStyles = map[exercises.Verdict]struct {
	symbol string
	style  func(*widget.Theme) lipgloss.Style
	words  func(i18n.Lang) string
}{
	exercises.True:        {"✓", goodStyle, i18n.ClaimTrue.In},
	exercises.False:       {"✗", badStyle, i18n.ClaimFalse.In},
	exercises.Dated:       {"↻", warnStyle, i18n.ClaimOutdated.In},
	exercises.Vague:       {"≈", warnStyle, i18n.ClaimIncomplete.In},
	exercises.Calculation: {"·", faintStyle, i18n.ClaimIsMeasurement.In},
	exercises.SetUp:       {"·", faintStyle, i18n.ClaimIsInstruction.In},
}

func goodStyle(t *widget.Theme) lipgloss.Style  { return t.Good }
func badStyle(t *widget.Theme) lipgloss.Style   { return t.Bad }
func warnStyle(t *widget.Theme) lipgloss.Style  { return t.Warn }
func faintStyle(t *widget.Theme) lipgloss.Style { return t.Faint }

// detailHeight is the height of the details below the list on a narrow screen: a frame and six
// lines.
const detailHeight = 8

// View draws the page: Height lines of Width cells.
func (m Model) View() string {
	c := m.common
	title, count, hint := i18n.MenuDocuments.In(c.Lang), "", i18n.SectionsLegend.In(c.Lang)
	if d, ok := walkthrough.FindRoute(m.documentID); ok {
		count = fmt.Sprintf(i18n.RouteLength.In(c.Lang), d.Minutes())
	}
	if m.list.Selected().deeper != nil {
		hint = i18n.DeeperLesson.In(c.Lang)
	}
	if m.showsClaims {
		count, hint = m.claimCount(), i18n.ClaimsLegend.In(c.Lang)
	}
	lines := []string{c.Header([]string{title}, count, i18n.LangName.In(c.Lang))}
	lines = append(lines, c.ListWithDetails(m.drawList, m.drawDetails, detailHeight)...)
	lines = append(lines, c.ListStatus(m.notice, m.search, hint), m.footer())
	return c.Screen(lines)
}

// claimCount says how many claims the chosen documents make, and how many of them are in doubt.
func (m Model) claimCount() string {
	m.search, m.onlyDoubtful = page.SearchQuery{}, false
	m.filter()
	all, doubtful := 0, 0
	for _, r := range m.list.Rows {
		if r.claim == 0 {
			continue
		}
		all++
		if !m.claims[r.claim].Truth().Incomplete() {
			doubtful++
		}
	}
	return fmt.Sprintf(i18n.ClaimsCount.For(all).In(m.common.Lang), all, doubtful)
}

func (m Model) footer() string {
	c, lang, selected := m.common, m.common.Lang, m.list.Selected()
	open := m.keys.FooterHint(lang, page.PrimaryAction, i18n.TakeSectionLabel.In(lang))
	if selected.claim != 0 {
		open = m.keys.FooterHint(lang, page.PrimaryAction, i18n.ProveClaimLabel.In(lang))
	}
	endSearch := widget.KeyHint("esc", i18n.EndSearchLabel.In(lang))
	if m.search.Active() && selected.Heading() { // nothing matches
		return c.Footer(endSearch)
	}
	if m.search.Active() {
		return c.Footer(open, widget.KeyHint("↑↓", i18n.SelectKeyLabel.In(lang)), endSearch)
	}
	hints := []key.Binding{open, m.keys.FooterHint(lang, page.Search, "")}
	switch {
	case !m.showsClaims:
		hints = append(hints, m.keys.FooterHint(lang, page.GoDeeper, i18n.GoDeeperLabel.In(lang)),
			m.keys.FooterHint(lang, page.ShowHandout, i18n.ClaimsLabel.In(lang)))
	case m.onlyDoubtful:
		hints = append(hints, m.keys.FooterHint(lang, page.ToggleDoubtfulClaims, i18n.AllClaims.In(lang)))
	default:
		hints = append(hints, m.keys.FooterHint(lang, page.ShowHandout, i18n.SectionsLabel.In(lang)),
			m.keys.FooterHint(lang, page.ToggleDoubtfulClaims, i18n.DoubtfulLabel.In(lang)))
	}
	hints = append(hints, c.BackHint(m.keys))
	for _, a := range []page.Action{page.ToggleLang, page.ShowHelp} {
		hints = append(hints, m.keys.FooterHint(lang, a, ""))
	}
	return c.Footer(hints...)
}

// drawList draws the list in a frame, scrolled so that the rows around the cursor are visible.
func (m Model) drawList(width, height int) []string {
	title := i18n.SectionsHeading
	if m.showsClaims {
		title = i18n.ClaimsHeading
	}
	box := widget.Box{Title: title.In(m.common.Lang), Width: width, Height: height, Focused: true}
	return m.list.Draw(m.common.Theme, box, i18n.NoClaimMatches.In(m.common.Lang), m.drawRow)
}

func (m Model) drawRow(i, width int) string {
	t, lang, r := m.common.Theme, m.common.Lang, m.list.Rows[i]
	if r.Heading() {
		return t.Bold.Render(widget.FitWidth(r.title.In(lang), width))
	}
	var mark, text, note string
	if r.claim != 0 {
		v := verdictStyles[m.claims[r.claim].Verdict]
		mark, text = v.style(t).Render(v.symbol), m.claims[r.claim].Claim.In(lang)
	} else {
		s := r.shownSection()
		mark, text, note = m.sectionMark(s), s.Heading(lang), m.sectionNote(s)
	}
	arrow, text := "  ", widget.FitWidth(text, width-4-widget.Width(note))
	if i == m.list.Cursor {
		arrow, text = t.Selected.Render("▸ "), t.Selected.Render(text)
	}
	return arrow + mark + " " + text + t.Faint.Render(note)
}

// sectionMark returns the sign before a section. A practice whose task was skipped has earned no tick.
func (m Model) sectionMark(s walkthrough.Section) string {
	t := m.common.Theme
	switch {
	case s.NeedsTask(m.learner) && s.TaskStatus(m.learner) == course.TaskSkipped:
		return t.Faint.Render("-")
	case s.IsDone(m.learner):
		return t.Good.Render("✓")
	}
	return t.Faint.Render("○")
}

var taskStatusNames = map[course.TaskStatus]kit.Text{
	course.TaskOpen: i18n.TaskIsOpen, course.TaskSkipped: i18n.TaskIsSkipped, course.TaskSolved: i18n.TaskIsSolved,
}

// sectionNote returns the status of a section's task, its length, and its passed steps.
func (m Model) sectionNote(s walkthrough.Section) string {
	lang := m.common.Lang
	passed, runnable := s.Progress(m.learner)
	note := fmt.Sprintf(" %s  %d/%d", fmt.Sprintf(i18n.MinutesShort.In(lang), s.Minutes()), passed, runnable)
	if status, ok := taskStatusNames[s.TaskStatus(m.learner)]; ok {
		return " " + status.In(lang) + " " + note
	}
	return note
}

// drawDetails describes the selected row.
func (m Model) drawDetails(width, height int) []string {
	box := widget.Box{Width: width, Height: height}
	w, _ := box.InnerSize()
	var lines []string
	switch r := m.list.Selected(); {
	case r.claim != 0:
		lines = m.claimLines(m.claims[r.claim], w)
	case r.section != nil:
		lines = m.sectionLines(r.shownSection(), w)
	}
	return box.Render(m.common.Theme, lines)
}

// claimLines returns a claim with its verdict, the correct statement and the step that proves it.
func (m Model) claimLines(it exercises.Item, w int) []string {
	t, lang, v := m.common.Theme, m.common.Lang, verdictStyles[it.Verdict]
	lines := widget.WrapLines("“"+it.Claim.In(lang)+"”", w)
	lines = append(lines, v.style(t).Render(v.symbol+" "+v.words(lang)))
	if truth := it.Truth(); !truth.Incomplete() {
		lines = append(lines, widget.WrapLines(truth.In(lang), w)...)
	}
	if p, ok := walkthrough.ProofOf(it.Number, m.lessons); ok {
		step := p.Lesson.Steps[p.Index].Title.In(lang)
		where := fmt.Sprintf(i18n.ClaimProvedInStep.In(lang), p.Lesson.Title.In(lang), p.Index+1, step)
		lines = append(lines, widget.WrapStyled(t.Faint, where, w)...)
	}
	return lines
}

// sectionLines returns a section's summary, why it can't run, and the titles of its steps and deeper lessons.
func (m Model) sectionLines(s walkthrough.Section, w int) []string {
	t, lang := m.common.Theme, m.common.Lang
	lines := slices.Clone(m.common.Markdown.Lines(s.Summary.In(lang), w))
	var titles []string
	for i, step := range s.Steps {
		switch why := m.learner.WhyNot(*step.Lesson); {
		case why == "":
			titles = append(titles, step.Lesson.Steps[step.Index].Title.In(lang))
			if step.IsBeforeTask() {
				titles = append(titles, i18n.Format(i18n.TaskTitleFmt, step.Lesson.Tasks[0].Title).In(lang))
			}
		case i == 0 || s.Steps[i-1].Lesson != step.Lesson:
			skipped := fmt.Sprintf(i18n.LessonSkipped.In(lang), step.Lesson.Title.In(lang), why)
			lines = append(lines, widget.WrapStyled(t.Warn, skipped, w)...)
		}
	}
	lines = append(lines, widget.WrapStyled(t.Faint, joinTitles(titles), w)...)
	if len(s.Deeper) == 0 {
		return lines
	}
	var deeper []string
	for _, ex := range s.Deeper {
		deeper = append(deeper, ex.Title.In(lang))
	}
	offer := fmt.Sprintf(i18n.GoDeeperOffer.In(lang), joinTitles(deeper))
	return append(lines, widget.WrapLines(widget.Truncate(offer, w+w/2), w)...) // two lines
}

func joinTitles(titles []string) string {
	return strings.ReplaceAll(strings.Join(titles, " · "), "`", "")
}
