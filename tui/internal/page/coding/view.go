package coding

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/charmbracelet/bubbles/key"

	"redislab/lab/say"
	"redislab/tui/internal/page"
	"redislab/tui/internal/saved/workspace"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// slowJob is the time after which the page explains a wait.
const slowJob = 8 * time.Second

// View draws the page.
func (m *Model) View() string {
	c := m.common
	if m.replay != nil {
		return c.Screen(slices.Concat([]string{m.header()}, m.replay.view(c, c.Height-2), []string{m.footer()}))
	}
	top := m.layOut()
	pane := m.pager.View(c.Theme)
	if len(m.pager.Text) == 0 { // the pager would count its lines
		pane = widget.Box{Title: m.pager.Title, Width: c.Width, Height: len(pane), Focused: true}.Render(c.Theme, nil)
	}
	return c.Screen(slices.Concat(top, pane, []string{m.footer()}))
}

// layOut fills the pane, and returns the lines above it.
func (m *Model) layOut() []string {
	c := m.common
	top := []string{m.header()}
	if m.workspace != nil {
		ex := m.exercises[m.current]
		top = append(top, widget.Indent(" ", c.Markdown.Lines(ex.Task.In(c.Lang), c.Width-2))...)
		link := ex.Section.Link().In(c.Lang)
		if link != "" {
			top = append(top, widget.Indent(" ", c.Markdown.Lines(link, c.Width-2))...)
		}
		edit := " " + i18n.PracticeEdit.In(c.Lang) + " " + c.Theme.Accent.Render(withTilde(m.workspace.Path(ex)))
		top = append(top, widget.WrapLines(edit, c.Width)...)
	}
	if m.upgrade.isAvailable && m.shown != page.UpgradeTests && !m.isUpgrading() {
		top = append(top, widget.WrapStyled(c.Theme.Faint, " "+i18n.PracticeUpgradeOffer.In(c.Lang), c.Width)...)
	}
	title, lines := m.pane(c.Width - 4)
	m.pager.Title = title
	m.pager.SetSize(c.Width, c.Height-len(top)-1)
	m.pager.SetText(lines, false)
	return top
}

func withTilde(path string) string {
	home, err := os.UserHomeDir()
	if rest, isInHome := strings.CutPrefix(path, home+"/"); isInHome && err == nil {
		return "~/" + rest
	}
	return path
}

func (m *Model) header() string {
	c := m.common
	crumbs := []string{i18n.PracticeTitle.In(c.Lang)}
	if m.workspace == nil {
		return c.Header(crumbs)
	}
	ex := m.exercises[m.current]
	crumbs = append(crumbs, fmt.Sprintf("%d. %s", ex.Number, ex.Title.In(c.Lang)))
	progress := fmt.Sprintf(i18n.PracticePassedFmt.In(c.Lang), m.countPassed(), len(m.exercises))
	if !c.IsWide() {
		return c.Header(crumbs, progress)
	}
	var marks strings.Builder
	for i, other := range m.exercises {
		switch {
		case i == m.current:
			marks.WriteString("●")
		case slices.Contains(m.passed, other.ID):
			marks.WriteString("✓")
		default:
			marks.WriteString("○")
		}
	}
	return c.Header(crumbs, marks.String(), progress)
}

func (m *Model) countPassed() (count int) {
	for _, ex := range m.exercises {
		if slices.Contains(m.passed, ex.ID) {
			count++
		}
	}
	return count
}

// pane returns the title and the text of the lower pane.
func (m *Model) pane(width int) (title string, lines []string) {
	c := m.common
	switch {
	case m.shown == page.AskHint:
		return i18n.PracticeHints.In(c.Lang), m.hintLines(width)
	case m.shown == page.SolveStep:
		return i18n.PracticeSolution.In(c.Lang), m.solutionLines(width)
	case m.shown == page.UpgradeTests:
		return i18n.PracticeUpgradeTitle.In(c.Lang), m.upgradeLines(width)
	case m.job != nil:
		return m.busyPane(width)
	case m.err != nil:
		return i18n.PracticeError.In(c.Lang), plainLines(strings.Split(say.In(c.Lang, m.err), "\n"), width)
	case m.attempt == nil:
		return "", nil
	case m.hasPassed():
		return "✓ " + m.attempt.Verdict().In(c.Lang), paragraphs(plainLines(m.attempt.Output, width),
			m.printLines(width), m.passedLines(width))
	}
	return "✗ " + m.attempt.Verdict().In(c.Lang), paragraphs(m.outputLines(width), m.printLines(width))
}

// paragraphs joins blocks of lines, with an empty line between them.
func paragraphs(blocks ...[]string) (lines []string) {
	for _, block := range blocks {
		if len(lines) > 0 && len(block) > 0 {
			lines = append(lines, "")
		}
		lines = append(lines, block...)
	}
	return lines
}

func plainLines(texts []string, width int) (lines []string) {
	for _, text := range texts {
		lines = append(lines, widget.WrapLines(widget.StripControls(text), width)...)
	}
	return lines
}

func (m *Model) printLines(width int) []string {
	if len(m.attempt.Prints) == 0 {
		return nil
	}
	heading := m.common.Theme.Faint.Render(i18n.PracticePrints.In(m.common.Lang))
	return append([]string{heading}, plainLines(m.attempt.Prints, width)...)
}

func (m *Model) busyPane(width int) (title string, lines []string) {
	c, took := m.common, time.Duration(m.job.ticks)*tickInterval
	activity := i18n.PracticeRunningFmt
	if m.job.isRecording {
		activity = i18n.PracticeRecordingFmt
	}
	if m.job.isUpgrading {
		activity = i18n.PracticeUpgradingFmt
		lines = widget.WrapStyled(c.Theme.Faint, i18n.PracticeUpgrading.In(c.Lang), width)
	} else if took > slowJob {
		lines = widget.WrapStyled(c.Theme.Faint, i18n.PracticeSlowRun.In(c.Lang), width)
	}
	return fmt.Sprintf(activity.In(c.Lang), int(took.Seconds())), lines
}

func (m *Model) solutionLines(width int) []string {
	c, ex := m.common, m.exercises[m.current]
	var warning []string
	if !m.upgrade.from.FitsSolution(ex) {
		warning = widget.WrapStyled(c.Theme.Warn, i18n.PracticeSolutionNeedsKey.In(c.Lang), width)
	}
	code := strings.Split(strings.ReplaceAll(strings.TrimSpace(ex.Solution()), "\t", "  "), "\n")
	return paragraphs(warning, c.Markdown.Lines(ex.Explanation.In(c.Lang), width), code)
}

func (m *Model) hintLines(width int) (lines []string) {
	c, ex := m.common, m.exercises[m.current]
	for i, hint := range ex.Hints[:m.hints] {
		lines = append(lines, c.Markdown.Lines(fmt.Sprintf("**%d/%d** %s", i+1, len(ex.Hints), hint.In(c.Lang)), width)...)
		lines = append(lines, "")
	}
	return append(lines, c.Markdown.Lines(fmt.Sprintf(i18n.PracticeLessonFmt.In(c.Lang), ex.Lesson), width)...)
}

func (m *Model) passedLines(width int) []string {
	c, ex := m.common, m.exercises[m.current]
	verdict := i18n.PracticeWellDone
	if m.countPassed() == len(m.exercises) {
		verdict = i18n.PracticeAllDone
	}
	lines := append(widget.WrapStyled(c.Theme.Good, verdict.In(c.Lang), width), "")
	lines = append(append(lines, c.Markdown.Lines(ex.Explanation.In(c.Lang), width)...), "")
	return append(lines, c.Markdown.Lines(fmt.Sprintf(i18n.PracticeLessonFmt.In(c.Lang), ex.Lesson), width)...)
}

// outputLines draws a failure. Its first line says what is wrong, and the others how it came about.
func (m *Model) outputLines(width int) (lines []string) {
	t := m.common.Theme
	for i, line := range m.attempt.Output {
		line = widget.StripControls(strings.ReplaceAll(line, "\t", "  "))
		switch {
		case i == 0 || m.attempt.Outcome == workspace.DoesNotCompile:
			lines = append(lines, widget.WrapStyled(t.Bad, line, width)...)
		case strings.Contains(line, "▶"):
			lines = append(lines, t.Warn.Render(line))
		default:
			lines = append(lines, line)
		}
	}
	return lines
}

func (m *Model) footer() string {
	c := m.common
	var hints []key.Binding
	offer := func(isOfUse bool, action page.Action, label say.Text) {
		if isOfUse {
			hints = append(hints, m.keys.FooterHint(c.Lang, action, label.In(c.Lang)))
		}
	}
	if m.replay != nil {
		offer(true, page.PrimaryAction, m.replay.enterLabel())
		offer(true, page.LaterStep, i18n.PracticeStepKey)
		offer(true, page.GoBack, i18n.BackKeyLabel)
		return c.Footer(hints...)
	}
	if m.asksToUpgrade() || m.isUpgrading() {
		offer(m.asksToUpgrade(), page.PrimaryAction, i18n.PracticeUpgradeKey)
		offer(true, page.GoBack, i18n.BackKeyLabel)
		return c.Footer(hints...)
	}
	_, hasNext := m.nextToDo()
	isOpen, showsResult := m.workspace != nil, m.shown == page.NoAction
	offer(!showsResult, page.PrimaryAction, i18n.PracticeResultKey)
	offer(showsResult && hasNext, page.PrimaryAction, i18n.PracticeNextKey)
	offer(!isOpen && m.job == nil, page.PrimaryAction, i18n.PracticeRetryKey)
	offer(isOpen && !m.hasPassed(), page.AskHint, say.Text{})
	offer(m.canPlay(), page.PlayRun, say.Text{})
	offer(!m.pager.AtEnd(), page.Down, say.Text{})
	offer(isOpen, page.SolveStep, say.Text{})
	offer(isOpen, page.LaterStep, say.Text{})
	offer(showsResult && c.LeavingQuits, page.GoBack, i18n.QuitKeyLabel)
	offer(showsResult && !c.LeavingQuits, page.GoBack, say.Text{})
	offer(true, page.ToggleLang, say.Text{})
	offer(true, page.ShowHelp, say.Text{})
	return c.Footer(hints...)
}
