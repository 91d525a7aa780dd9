package handout

import (
	"fmt"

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
	doubtful := 0
	for _, it := range m.claims {
		if !it.Truth().Incomplete() {
			doubtful++
		}
	}
	count := fmt.Sprintf(i18n.ClaimsCount.For(len(m.claims)).In(c.Lang), len(m.claims), doubtful)
	lines := []string{c.Header([]string{i18n.CheckHandoutLabel.In(c.Lang)}, count, i18n.LangName.In(c.Lang))}
	lines = append(lines, c.ListWithDetails(m.drawList, m.drawDetails, detailHeight)...)
	lines = append(lines, c.ListStatus(m.notice, m.search, i18n.ClaimsLegend.In(c.Lang)), m.footer())
	return c.Screen(lines)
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
	box := widget.Box{Title: i18n.HelpHandoutHeading.In(m.common.Lang), Width: width, Height: height, Focused: true}
	return m.claimList.Draw(m.common.Theme, box, i18n.NoClaimMatches.In(m.common.Lang), m.drawRow)
}

func (m Model) drawRow(i, width int) string {
	t, lang, r := m.common.Theme, m.common.Lang, m.claimList.Rows[i]
	if r.claim == nil {
		return t.Bold.Render(widget.FitWidth(r.title.In(lang), width))
	}
	v := verdictStyles[r.claim.Verdict]
	arrow, text := "  ", widget.FitWidth(r.claim.Claim.In(lang), width-4)
	if i == m.claimList.Cursor {
		arrow, text = t.Selected.Render("▸ "), t.Selected.Render(text)
	}
	return arrow + v.style(t).Render(v.symbol) + " " + text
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
		lines = append(lines, widget.WrapStyled(t.Faint, where, w)...)
	}
	return box.Render(t, lines)
}
