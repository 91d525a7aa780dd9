package recap

import (
	"fmt"
	"slices"
	"strings"

	"redislab/tui/internal/page"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// maxWidth is the widest that the text is still easy to read.
const maxWidth = 120

// box returns the frame of the text. The header and the tabs are above it, the notice and the footer below it.
func (m *Model) box() widget.Box {
	c := m.common
	return widget.Box{Width: min(c.Width, maxWidth), Height: c.Height - 3 - len(m.noticeLines()), Focused: true}
}

// View draws the page: Height lines of Width cells.
func (m *Model) View() string {
	c, box := m.common, m.box()
	w, h := box.InnerSize()
	lines := m.lines(w)
	first := max(0, min(m.scrollOffset, len(lines)-h))
	if len(lines) > h {
		box.Note = fmt.Sprintf("%d–%d/%d", first+1, first+h, len(lines))
	}
	if q := m.quiz; q != nil {
		box.Title = fmt.Sprintf(i18n.QuizQuestionNOfM.In(c.Lang), q.questionIndex+1, len(q.questions))
	}
	body := slices.Concat([]string{m.tabBar()}, box.Render(c.Theme, lines[first:]), m.noticeLines())
	out := []string{c.Header([]string{i18n.RecapTitle.In(c.Lang)}, m.scoreLine())}
	out = append(out, widget.Overlay(make([]string, c.Height-2), body, c.Width)...)
	return c.Screen(append(out, m.footer(first+h >= len(lines))))
}

func (m *Model) tabBar() string {
	t, line := m.common.Theme, " "
	for part, title := range m.tabTitles() {
		if n := len(wrongPredictions(m.lessons...)); part == missedTab && n > 0 {
			title += fmt.Sprintf(" (%d)", n)
		}
		if part == m.tab {
			line += t.Primary.Render("["+title+"]") + " "
		} else {
			line += t.Faint.Render(" "+title+" ") + " "
		}
	}
	return line
}

// noticeLines returns at least one line. A file's name or an error may need more.
func (m *Model) noticeLines() (lines []string) {
	if m.notice == "" && m.onward != nil && m.quiz == nil {
		return []string{m.onwardLine()}
	}
	style := m.common.Theme.Good
	if m.noticeIsError {
		style = m.common.Theme.Bad
	}
	return widget.Indent(" ", widget.WrapStyled(style, widget.Truncate(m.notice, 400), min(m.common.Width, maxWidth)-2))
}

func (m *Model) onwardLine() string {
	t, lang := m.common.Theme, m.common.Lang
	offer := func(key, label string) string {
		return t.Target(t.Key.Render(key)+" "+t.Bold.Render(label), widget.Press(key))
	}
	next := fmt.Sprintf(i18n.RecapNext.In(lang), m.onward.NextTitle.In(lang))
	line := " " + offer(nextKey, next) + t.Faint.Render(" · ") + offer(playgroundKey, i18n.RecapPlayground.In(lang))
	return widget.Truncate(line, min(m.common.Width, maxWidth))
}

func (m *Model) lines(w int) (lines []string) {
	if m.quiz != nil {
		return m.quizLines(w)
	}
	for i, b := range m.sections(m.tab) {
		if i > 0 {
			lines = append(lines, "")
		}
		lines = append(lines, m.drawSection(b, w)...)
	}
	return lines
}

func (m *Model) drawSection(b section, w int) (lines []string) {
	t := m.common.Theme
	if b.heading != "" {
		lines = widget.WrapLines(t.Title.Render(m.common.Markdown.Inline(b.heading)), w)
	}
	for _, it := range b.items {
		mark := map[string]string{bullet: t.Faint.Render("• "), arrow: t.Good.Render("  → "), rightMark: t.Good.Render("✓ "), wrongMark: t.Bad.Render("✗ ")}[it.mark]
		lines = append(lines, widget.Indent(mark, m.common.Markdown.Lines(it.text, w-widget.Width(mark)))...)
	}
	return lines
}

func (m *Model) footer(atEnd bool) string {
	c, lang, k := m.common, m.common.Lang, m.keys
	back, langKey := k.FooterHint(lang, page.GoBack, ""), k.FooterHint(lang, page.ToggleLang, "")
	switch q := m.quiz; {
	case q != nil && q.answered:
		return c.Footer(k.FooterHint(lang, page.PrimaryAction, i18n.TypingResume.In(lang)), langKey, back)
	case q != nil:
		return c.Footer(k.FooterHint(lang, page.PrimaryAction, i18n.AnswerKeyLabel.In(lang)), widget.KeyHint("↑↓", i18n.ChooseKeyLabel.In(lang)), langKey, back)
	}
	primary := k.FooterHint(lang, page.PrimaryAction, "")
	if m.tab == nextLessonsTab && atEnd && len(m.suggestions) > 0 {
		primary = widget.KeyHint(strings.TrimSuffix(fmt.Sprintf("1-%d", len(m.suggestions)), "-1"), i18n.RecapOpen.In(lang))
	}
	if m.leadsOn() {
		goOn := k.FooterHint(lang, page.PrimaryAction, i18n.RecapGoOn.In(lang))
		if len(m.suggestions) > 0 {
			return c.Footer(goOn, primary, k.FooterHint(lang, page.SaveRecap, ""), back, k.FooterHint(lang, page.ShowHelp, ""))
		}
		primary = goOn
	}
	return c.Footer(primary, k.FooterHint(lang, page.SaveRecap, ""), k.FooterHint(lang, page.RetryQuestions, ""), back,
		widget.KeyHint("←→", i18n.RecapSwitchTab.In(lang)), widget.KeyHint("↑↓", i18n.ScrollKeys.In(lang)), langKey, k.FooterHint(lang, page.ShowHelp, ""))
}
