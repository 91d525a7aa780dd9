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
	exercises.True:        {"✓", goodStyle, func(lang i18n.Lang) string { return i18n.ClaimTrue.In(lang) }},
	exercises.False:       {"✗", badStyle, func(lang i18n.Lang) string { return i18n.ClaimFalse.In(lang) }},
	exercises.Dated:       {"↻", warnStyle, func(lang i18n.Lang) string { return i18n.ClaimOutdated.In(lang) }},
	exercises.Vague:       {"≈", warnStyle, func(lang i18n.Lang) string { return i18n.ClaimIncomplete.In(lang) }},
	exercises.Calculation: {"·", faintStyle, func(lang i18n.Lang) string { return i18n.ClaimIsMeasurement.In(lang) }},
	exercises.SetUp:       {"·", faintStyle, func(lang i18n.Lang) string { return i18n.ClaimIsInstruction.In(lang) }},
}

func goodStyle(t *widget.Theme) lipgloss.Style  { return t.Good }
func badStyle(t *widget.Theme) lipgloss.Style   { return t.Bad }
func warnStyle(t *widget.Theme) lipgloss.Style  { return t.Warn }
func faintStyle(t *widget.Theme) lipgloss.Style { return t.Faint }

// detailHeight is the height of the details below the list on a narrow screen: a frame and six
// lines.
const detailHeight = 8

func (m Model) listHeight() int {
	if m.common.IsWide() {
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
	lines := []string{c.Header([]string{i18n.CheckHandoutLabel.In(c.Lang)}, fmt.Sprintf(i18n.ClaimsCount.In(c.Lang), len(m.claims), doubtful), i18n.LangName.In(c.Lang))}
	if c.IsWide() {
		left := c.Width * 55 / 100
		lines = append(lines, widget.JoinSideBySide(m.drawList(left, m.listHeight()), m.drawDetails(c.Width-left, c.Height-3))...)
	} else {
		lines = append(lines, m.drawList(c.Width, m.listHeight())...)
		lines = append(lines, m.drawDetails(c.Width, detailHeight)...)
	}
	lines = append(lines, m.statusLine(), m.footer())
	return strings.Join(widget.FitBlock(lines, c.Width, c.Height), "\n")
}

func (m Model) statusLine() string {
	c := m.common
	if m.notice != "" {
		return " " + c.Theme.Warn.Render(widget.Truncate(m.notice, c.Width-2))
	}
	if m.Searching() {
		return " " + c.Theme.Bold.Render(widget.Truncate(m.search.View(), c.Width-2))
	}
	return " " + c.Theme.Faint.Render(widget.Truncate(i18n.ClaimsLegend.In(c.Lang), c.Width-2))
}

func (m Model) footer() string {
	c, lang := m.common, m.common.Lang
	if m.Searching() && m.selectedClaim() == nil { // no claim matches, so there is nothing to prove
		return c.Footer(widget.KeyHint("esc", i18n.AllClaims.In(lang)))
	}
	if m.Searching() {
		return c.Footer(m.keys.FooterHint(lang, page.PrimaryAction, ""), widget.KeyHint("↑↓", i18n.SelectKeyLabel.In(lang)), widget.KeyHint("esc", i18n.AllClaims.In(lang)))
	}
	which := ""
	if m.onlyDoubtful {
		which = i18n.AllClaims.In(lang)
	}
	return c.Footer(
		m.keys.FooterHint(lang, page.PrimaryAction, ""),
		m.keys.FooterHint(lang, page.Search, ""),
		m.keys.FooterHint(lang, page.ToggleDoubtfulClaims, which),
		m.keys.FooterHint(lang, page.GoBack, ""),
		m.keys.FooterHint(lang, page.ToggleLang, ""),
		m.keys.FooterHint(lang, page.ShowHelp, ""),
	)
}

// drawList draws the list of claims in a frame, scrolled so that the rows around the cursor are
// visible.
func (m Model) drawList(width, height int) []string {
	t, l := m.common.Theme, m.common.Lang
	box := widget.Box{Title: i18n.HelpHandoutHeading.In(m.common.Lang), Width: width, Height: height, Focused: true}
	w, h := box.InnerSize()
	from, to := m.claimList.VisibleRange(h)
	var lines []string
	if to == 0 {
		lines = []string{i18n.NoClaimMatches.In(m.common.Lang)}
	}
	for i := from; i < to; i++ {
		r := m.claimList.Rows[i]
		if r.claim == nil {
			lines = append(lines, t.Bold.Render(widget.FitWidth(r.title.In(l), w)))
			continue
		}
		v := verdictStyles[r.claim.Verdict]
		arrow, text := "  ", widget.FitWidth(r.claim.Claim.In(l), w-4)
		if i == m.claimList.Cursor {
			arrow, text = t.Selected.Render("▸ "), t.Selected.Render(text)
		}
		lines = append(lines, t.Target(arrow+v.style(t).Render(v.symbol)+" "+text, m.claimList.ClickKeys(i)))
	}
	if len(m.claimList.Rows) > h {
		box.Note = m.claimList.RangeLabel(from, to)
	}
	return box.Render(t, lines)
}

// drawDetails draws the selected claim with its verdict, the correct statement and the step that proves
// it.
func (m Model) drawDetails(width, height int) []string {
	t, lang, l := m.common.Theme, m.common.Lang, m.common.Lang
	box := widget.Box{Width: width, Height: height}
	w, _ := box.InnerSize()
	it := m.selectedClaim()
	if it == nil {
		return box.Render(t, nil)
	}
	v := verdictStyles[it.Verdict]
	lines := widget.WrapLines("“"+it.Claim.In(l)+"”", w)
	lines = append(lines, v.style(t).Render(v.symbol+" "+v.words(lang)))
	if truth := it.Truth(); !truth.Incomplete() {
		lines = append(lines, widget.WrapLines(truth.In(l), w)...)
	}
	if p, ok := m.proofByClaim[it.Number]; ok {
		step := p.lesson.Steps[p.step]
		where := fmt.Sprintf(i18n.ClaimProvedInStep.In(lang), p.lesson.Title.In(l), p.step+1, step.Title.In(l))
		for _, line := range widget.WrapLines(where, w) {
			lines = append(lines, t.Faint.Render(line))
		}
	}
	return box.Render(t, lines)
}
