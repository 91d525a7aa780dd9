package welcome

import (
	_ "embed"
	"fmt"
	"slices"
	"strings"

	"redislab/tui/internal/page"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// exampleTestSource is the source of a working test that learners can copy. my_service_test.go runs the same text.
//
//go:embed my_service.txt
var exampleTestSource string

// maxCardWidth is the widest that text is still easy to read.
const maxCardWidth = 84

// View draws the page: Height lines of Width cells.
func (m *Model) View() string {
	c, lang := m.common, m.common.Lang
	card := m.section()
	box := widget.Box{Title: card.Title, Width: min(c.Width, maxCardWidth), Focused: true}
	w, _ := box.InnerSize()
	lines := m.lines(w)
	box.Height = min(len(lines)+2, c.Height-3)
	out := []string{c.Header([]string{i18n.StartScreenTitle.In(lang)}, i18n.LangName.In(c.Lang))}
	out = append(out, widget.Overlay(make([]string, c.Height-3), box.Render(c.Theme, lines), c.Width)...)
	out = append(out, "", m.footer())
	return c.Screen(out)
}

func (m *Model) lines(w int) []string {
	c, card := m.common, m.section()
	lines := c.Markdown.Lines(card.Body, w)
	if m.cardName == exampleCard {
		lines = slices.Concat(lines, []string{""}, exampleTestLines(c.Theme, w))
	}
	q := card.Question
	if q == nil {
		return lines
	}
	if len(lines) > 0 {
		lines = append(lines, "")
	}
	lines = append(lines, widget.WrapStyled(c.Theme.Bold, c.Markdown.Inline(q.In(c.Lang)), w)...)
	for i, choice := range q.Choices {
		lines = append(lines, widget.ChoiceLines(c.Theme, i, m.cursor, c.Markdown.Inline(choice.In(c.Lang)), w, widget.Press(fmt.Sprint(i+1), "enter"))...)
	}
	return append(append(lines, ""), c.Markdown.Lines(q.Explain.In(c.Lang), w)...)
}

// exampleTestLines draws the test function.
func exampleTestLines(t *widget.Theme, w int) (lines []string) {
	text := strings.TrimSpace(exampleTestSource)
	for l := range strings.SplitSeq(strings.ReplaceAll(text, "\t", "    "), "\n") {
		lines = append(lines, t.Accent.Render(widget.Truncate(l, w)))
	}
	return lines
}

func (m *Model) footer() string {
	lang, k := m.common.Lang, m.keys
	langKey := k.FooterHint(lang, page.ToggleLang, "")
	if m.section().Question == nil {
		return m.common.Footer(k.FooterHint(lang, page.PrimaryAction, i18n.BackKeyLabel.In(lang)), langKey)
	}
	return m.common.Footer(k.FooterHint(lang, page.PrimaryAction, ""), widget.KeyHint("↑↓", i18n.MoveKeyLabel.In(lang)),
		langKey, m.common.BackHint(k))
}
