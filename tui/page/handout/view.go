package handout

import (
	"fmt"
	"strings"

	"github.com/charmbracelet/lipgloss"

	"redislab/exercises"
	"redislab/tui/i18n"
	"redislab/tui/page"
	"redislab/tui/widget"
)

// verdictStyles says how to show each verdict: a sign in the list and a sentence beside the claim.
var verdictStyles = map[exercises.Verdict]struct {
	symbol string
	style  func(*widget.Theme) lipgloss.Style
	words  func(i18n.Lang) string
}{
	exercises.True:        {"✓", good, func(lang i18n.Lang) string { return i18n.ClaimTrue.In(lang) }},
	exercises.False:       {"✗", bad, func(lang i18n.Lang) string { return i18n.ClaimFalse.In(lang) }},
	exercises.Dated:       {"↻", warn, func(lang i18n.Lang) string { return i18n.ClaimDated.In(lang) }},
	exercises.Vague:       {"≈", warn, func(lang i18n.Lang) string { return i18n.ClaimVague.In(lang) }},
	exercises.Calculation: {"·", faint, func(lang i18n.Lang) string { return i18n.ClaimCalculation.In(lang) }},
	exercises.SetUp:       {"·", faint, func(lang i18n.Lang) string { return i18n.ClaimSetUp.In(lang) }},
}

func good(t *widget.Theme) lipgloss.Style  { return t.Good }
func bad(t *widget.Theme) lipgloss.Style   { return t.Bad }
func warn(t *widget.Theme) lipgloss.Style  { return t.Warn }
func faint(t *widget.Theme) lipgloss.Style { return t.Faint }

// detailHeight is the height of the details below the list on a narrow screen: a frame and six
// lines.
const detailHeight = 8

func (m Model) listHeight() int {
	if m.common.Wide() {
		return m.common.Height - 3
	}
	return m.common.Height - 3 - detailHeight
}

// View draws the page: Height lines of Width cells.
func (m Model) View() string {
	c := m.common
	doubtful := 0
	for _, it := range m.claims {
		if !it.Truth().Incomplete() {
			doubtful++
		}
	}
	lines := []string{c.Header([]string{i18n.Handout.In(c.Lang)}, fmt.Sprintf(i18n.ClaimsCount.In(c.Lang), len(m.claims), doubtful), i18n.LangName.In(c.Lang))}
	if c.Wide() {
		left := c.Width * 55 / 100
		lines = append(lines, widget.Beside(m.list(left, m.listHeight()), m.detail(c.Width-left, c.Height-3))...)
	} else {
		lines = append(lines, m.list(c.Width, m.listHeight())...)
		lines = append(lines, m.detail(c.Width, detailHeight)...)
	}
	lines = append(lines, m.status(), m.footer())
	return strings.Join(widget.FitBlock(lines, c.Width, c.Height), "\n")
}

func (m Model) status() string {
	c := m.common
	if m.notice != "" {
		return " " + c.Theme.Warn.Render(widget.Cut(m.notice, c.Width-2))
	}
	if m.Searching() {
		return " " + c.Theme.Bold.Render(widget.Cut(m.search.View(), c.Width-2))
	}
	return " " + c.Theme.Faint.Render(widget.Cut(i18n.ClaimsLegend.In(c.Lang), c.Width-2))
}

func (m Model) footer() string {
	c, lang := m.common, m.common.Lang
	if m.Searching() && m.selected() == nil { // no claim matches, so there is nothing to prove
		return c.Footer(widget.Hint("esc", i18n.AllClaims.In(lang)))
	}
	if m.Searching() {
		return c.Footer(m.keys.Hint(lang, page.Primary, ""), widget.Hint("↑↓", i18n.Select.In(lang)), widget.Hint("esc", i18n.AllClaims.In(lang)))
	}
	which := ""
	if m.doubtful {
		which = i18n.AllClaims.In(lang)
	}
	return c.Footer(
		m.keys.Hint(lang, page.Primary, ""),
		m.keys.Hint(lang, page.Search, ""),
		m.keys.Hint(lang, page.OnlyDoubtful, which),
		m.keys.Hint(lang, page.GoBack, ""),
		m.keys.Hint(lang, page.ToggleLang, ""),
		m.keys.Hint(lang, page.ShowHelp, ""),
	)
}

// list draws the list of claims in a frame, scrolled so that the rows around the cursor are
// visible.
func (m Model) list(width, height int) []string {
	t, l := m.common.Theme, m.common.Lang
	box := widget.Box{Title: i18n.HelpHandout.In(m.common.Lang), Width: width, Height: height, Focused: true}
	w, h := box.Inner()
	from, to := m.listed.Shown(h)
	var lines []string
	if to == 0 {
		lines = []string{i18n.NoClaim.In(m.common.Lang)}
	}
	for i := from; i < to; i++ {
		r := m.listed.Rows[i]
		if r.claim == nil {
			lines = append(lines, t.Bold.Render(widget.Fit(r.title.In(l), w)))
			continue
		}
		v := verdictStyles[r.claim.Verdict]
		arrow, text := "  ", widget.Fit(r.claim.Claim.In(l), w-4)
		if i == m.listed.Cursor {
			arrow, text = t.Selected.Render("▸ "), t.Selected.Render(text)
		}
		lines = append(lines, arrow+v.style(t).Render(v.symbol)+" "+text)
	}
	if len(m.listed.Rows) > h {
		box.Note = m.listed.Place(from, to)
	}
	return box.Render(t, lines)
}

// detail draws the selected claim with its verdict, the correct statement and the step that proves
// it.
func (m Model) detail(width, height int) []string {
	t, lang, l := m.common.Theme, m.common.Lang, m.common.Lang
	box := widget.Box{Width: width, Height: height}
	w, _ := box.Inner()
	it := m.selected()
	if it == nil {
		return box.Render(t, nil)
	}
	v := verdictStyles[it.Verdict]
	lines := widget.WrapLines("“"+it.Claim.In(l)+"”", w)
	lines = append(lines, v.style(t).Render(v.symbol+" "+v.words(lang)))
	if truth := it.Truth(); !truth.Incomplete() {
		lines = append(lines, widget.WrapLines(truth.In(l), w)...)
	}
	if p, ok := m.proofs[it.Number]; ok {
		step := p.lesson.Steps[p.step]
		where := fmt.Sprintf(i18n.ProvedIn.In(lang), p.lesson.Title.In(l), p.step+1, step.Title.In(l))
		for _, line := range widget.WrapLines(where, w) {
			lines = append(lines, t.Faint.Render(line))
		}
	}
	return box.Render(t, lines)
}
