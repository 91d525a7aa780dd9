package lesson

import (
	"fmt"
	"slices"
	"strings"

	"github.com/charmbracelet/bubbles/key"

	"redislab/tui/i18n"
	"redislab/tui/page"
	"redislab/tui/widget"
)

// View draws the page: Height lines of Width cells.
func (m *Model) View() string {
	c := m.common
	r := m.layout()
	m = m.atHeldFrame()
	lines := []string{m.header()}
	if m.pager != nil {
		lines = append(lines, m.pager.View(c.Theme)...)
	} else if m.inspector != nil {
		lines = append(lines, m.inspector.View()...)
	} else if m.projectorMode && m.phase != phasePredicting { // the learner has to read the question
		lines = append(lines, m.projectorView()...)
	} else if r.wide {
		lines = append(lines, m.drawWide(r)...)
	} else {
		lines = append(lines, m.drawNarrow(r)...)
	}
	if len(m.menus) > 0 {
		menu := m.menus[len(m.menus)-1].View(c.Theme, c.Width-4, c.Height-4)
		if r.wide {
			lines = widget.Overlay(lines, menu, c.Width)
		} else { // over the pane, so that the topology stays visible
			lines = widget.OverlayAt(lines, menu, c.Width, len(lines)-len(menu))
		}
	}
	lines = append(lines, m.statusLine(), m.footer())
	return strings.Join(widget.FitBlock(lines, c.Width, c.Height), "\n")
}

// stageWidth returns how many of the screen's cells the stage takes. On a very wide screen its parts would be too far apart.
func stageWidth(screen int) int { return min(screen-2, 150) }

// centredStage returns the stage in the middle of its room.
func (m *Model) centredStage(r rect) (lines []string) {
	w := stageWidth(r.w)
	for _, l := range widget.FitBlock(m.drawTopology(w, r.h), w, r.h) {
		lines = append(lines, strings.Repeat(" ", (r.w-w)/2)+m.common.Theme.Target(l, stageTarget{}))
	}
	return lines
}

func (m *Model) drawNarrow(r layout) []string {
	size := r.paneSize(m.focus)
	box := widget.Box{Width: size.w, Height: size.h, Focused: true}
	body, note := m.paneContent(m.focus, box)
	drawn := box.Render(m.common.Theme, body)
	drawn[0] = m.tabBar(size.w, note)
	return append(m.centredStage(r.topo), drawn...)
}

func (m *Model) drawWide(r layout) []string {
	framed := func(p pane) []string {
		box := widget.Box{Title: m.paneTitle(p), Width: r.paneSize(p).w, Height: r.paneSize(p).h, Focused: m.focus == p}
		body, note := m.paneContent(p, box)
		box.Note = note
		lines := box.Render(m.common.Theme, body)
		for i := range lines {
			lines[i] = m.common.Theme.Target(lines[i], p)
		}
		return lines
	}
	lines := append(m.centredStage(r.topo), widget.JoinSideBySide(framed(stepPane), framed(checksPane))...)
	switch {
	case m.consoleBesideEvents():
		return append(lines, widget.JoinSideBySide(framed(consolePane), framed(eventsPane))...)
	case m.eventsViewVisible():
		return append(lines, framed(eventsPane)...)
	}
	return append(lines, framed(consolePane)...)
}

// paneTitle returns a pane's name, with a count if it has one.
func (m *Model) paneTitle(p pane) string {
	lang := m.common.Lang
	switch {
	case p == stepPane && m.ex.Free:
		return i18n.Playground.In(lang)
	case p == stepPane:
		return i18n.StepPaneTitle.In(lang)
	case p == checksPane && m.hasLoadProgram():
		return i18n.ProgramPaneTitle.In(lang)
	case p == checksPane:
		return i18n.ChecksPaneTitle.In(lang) + " " + m.checkCount()
	case p == consolePane:
		return i18n.ConsolePaneTitle.In(lang)
	}
	return m.eventsViewTitle()
}

// checkCount returns how many checks hold: "2/3".
func (m *Model) checkCount() string {
	ok := 0
	for _, r := range m.currentStepState().results {
		if r.OK {
			ok++
		}
	}
	mark := ""
	switch {
	case m.phase == phaseFailed && len(m.currentStepState().results) > 0:
		mark = " ✗"
	case m.phase == phasePassed || m.phase == phaseFinished:
		mark = " ✓"
	}
	return fmt.Sprintf("%d/%d%s", ok, len(m.step().Checks), mark)
}

// tabBar returns the top edge of the only pane on a narrow screen. It names all panes and marks the visible
// one.
func (m *Model) tabBar(width int, note string) string {
	t := m.common.Theme
	line, cells := t.Focus.Render("┏"), 1
	for p := range m.visiblePaneCount() {
		name := " " + m.paneTitle(p) + " "
		if p == m.focus {
			line += t.Focus.Render("━") + t.Selected.Render("["+m.paneTitle(p)+"]")
			cells += widget.Width(name) + 1
			continue
		}
		line += t.Focus.Render("━") + t.Target(t.Faint.Render(name), p)
		cells += widget.Width(name) + 1
	}
	if note != "" && cells+widget.Width(note)+5 <= width {
		fill := width - cells - widget.Width(note) - 4
		return line + t.Focus.Render(strings.Repeat("━", fill)) + " " + note + " " + t.Focus.Render("━┓")
	}
	return line + t.Focus.Render(strings.Repeat("━", max(0, width-cells-1))+"┓")
}

func (m *Model) header() string {
	c, lang := m.common, m.common.Lang
	var facts []string
	if !m.ex.Free {
		facts = append(facts, fmt.Sprintf(i18n.StepNOfMFmt.In(lang), m.stepIndex+1, len(m.ex.Steps)), m.common.NameOfMode(m.mode))
	}
	if mark := m.clockLabel(); mark != "" {
		facts = append(facts, mark)
	}
	return c.Header([]string{m.ex.Title.In(c.Lang)}, append(facts, c.BackendLabel())...)
}

func (m *Model) statusLine() string {
	t := m.common.Theme
	text, good, bad := m.statusText()
	if m.inspector != nil && m.notice == "" && m.err == nil {
		text, good, bad = m.inspector.Status(), false, false
	}
	text = widget.Truncate(text, m.common.Width-2)
	switch {
	case good:
		text = t.Good.Render(text)
	case bad:
		text = t.Bad.Render(text)
	default:
		text = t.Bold.Render(text)
	}
	return " " + text
}

// footer shows the keys that matter now, the most important first.
func (m *Model) footer() string {
	lang, k := m.common.Lang, m.keys
	help := k.FooterHint(lang, page.ShowHelp, "")
	if m.pager != nil {
		return m.common.Footer(m.pagerHints()...)
	}
	if m.inspector != nil && len(m.menus) == 0 {
		return m.common.Footer(m.inspector.Hints()...)
	}
	election := m.electionHints()
	if m.replay.showsFrame && len(m.menus) == 0 && m.console.Empty() {
		return m.common.Footer(election...)
	}
	if m.focus == consolePane && len(m.menus) == 0 && !m.watchingConsole() {
		hints := m.consoleHints()
		if m.console.Empty() {
			hints = slices.Insert(hints, 1, election...)
		}
		return m.common.Footer(hints...)
	}
	if len(m.menus) > 0 {
		return m.common.Footer(widget.KeyHint("enter", i18n.SelectKeyLabel.In(lang)), widget.KeyHint("↑↓", i18n.MoveKeyLabel.In(lang)), widget.KeyHint("esc", i18n.Cancel.In(lang)))
	}
	if m.slotsFocused() {
		return m.common.Footer(m.slotHints()...)
	}
	if m.busy() {
		return m.common.Footer(slices.Concat(m.busyHints(), election, m.eventsViewHints(), m.openSlotsHint(), []key.Binding{help})...) // a failover is best watched while it happens
	}
	if m.phase == phaseStartFailed {
		return m.common.Footer(k.FooterHint(lang, page.PrimaryAction, i18n.Retry.In(lang)), k.FooterHint(lang, page.GoBack, ""), help)
	}
	if m.ex.Shown { // keep the footer short, so that the learner watches the picture
		return m.common.Footer(slices.Concat([]key.Binding{k.FooterHint(lang, page.PrimaryAction, m.primaryLabel())}, m.testHints(), election,
			[]key.Binding{k.FooterHint(lang, page.GoBack, i18n.EndSearch.In(lang)), k.FooterHint(lang, page.ToggleLang, ""), help})...)
	}
	return m.common.Footer(append(m.stepHints(election), help)...)
}

// stepHints returns the keys that matter while the learner reads or decides.
func (m *Model) stepHints(election []key.Binding) (hints []key.Binding) {
	lang, k := m.common.Lang, m.keys
	if m.phase == phasePlayground {
		hints = append(hints, k.FooterHint(lang, page.OpenFaultMenu, ""), k.FooterHint(lang, page.OpenNode, i18n.OpenNodeTitle.In(lang)),
			k.FooterHint(lang, page.OpenClockMenu, ""))
	}
	if label := m.primaryLabel(); label != "" {
		hints = append(hints, k.FooterHint(lang, page.PrimaryAction, label))
	}
	if m.phase == phasePredicting && m.readingStep == m.stepIndex && m.focus == stepPane {
		hints = append(hints, widget.KeyHint("↑↓", map[bool]string{true: i18n.ScrollKeys.In(lang), false: i18n.ChooseKeyLabel.In(lang)}[m.hasTextBelow()]))
	}
	hints = slices.Concat(hints, election, m.eventsViewHints())
	if _, more := m.console.Next(); more && m.phase == phaseLearnersTurn && !m.mustReset() { // there is still something to type first
		hints = append([]key.Binding{k.FooterHint(lang, page.OpenConsole, "")}, hints...)
	} else {
		hints = append(hints, k.FooterHint(lang, page.OpenConsole, ""))
	}
	if (m.phase == phaseLearnersTurn || m.phase == phaseFailed) && m.solutionHidden() {
		hints = append(hints, k.FooterHint(lang, page.AskHint, ""))
	}
	if m.ex.Searchable && m.phase == phaseLearnersTurn {
		hints = append(hints, k.FooterHint(lang, page.OpenFaultMenu, ""))
		if m.common.SearchFaults != nil {
			hints = append(hints, k.FooterHint(lang, page.SearchFaults, ""))
		}
	}
	if m.phase == phaseLearnersTurn || m.phase == phaseFailed && m.hasLearnerTask() {
		hints = append(hints, k.FooterHint(lang, page.SolveStep, ""))
	}
	if !m.mustReset() && (m.phase == phaseFailed || m.inTrouble()) {
		hints = append(hints, k.FooterHint(lang, page.RestartLesson, i18n.RestartStep.In(lang)))
	}
	hints = slices.Concat(hints, m.testHints(), m.openSlotsHint())
	hints = append(hints, k.FooterHint(lang, page.NextPane, ""), k.FooterHint(lang, page.GoBack, ""))
	if m.phase != phasePlayground {
		hints = append(hints, k.FooterHint(lang, page.OpenNode, ""))
	}
	hints = append(hints, m.replicationHint()...)
	if m.phase != phasePlayground && !m.ex.Searchable {
		hints = append(hints, k.FooterHint(lang, page.OpenFaultMenu, ""), k.FooterHint(lang, page.OpenClockMenu, ""))
	}
	return hints
}

// busyHints returns the keys that matter while the lab works. They apply in the console too.
func (m *Model) busyHints() []key.Binding {
	return append(m.paceHints(), widget.KeyHint("esc", i18n.Cancel.In(m.common.Lang)), widget.KeyHint("tab", i18n.NextPane.In(m.common.Lang)))
}

func (m *Model) consoleHints() []key.Binding {
	lang, keys := m.common.Lang, page.ConsoleKeys()
	switch {
	case m.console.CanDetach():
		return []key.Binding{widget.KeyHint("esc", i18n.JobToBackground.In(lang)), widget.KeyHint("ctrl+c", i18n.Cancel.In(lang))}
	case m.console.Busy():
		return []key.Binding{widget.KeyHint("esc", i18n.StopWaiting.In(lang)), keys.FooterHint(lang, page.ShowHelp, "")}
	case m.busy() && m.console.Empty():
		return append(m.busyHints(), keys.FooterHint(lang, page.ShowHelp, ""))
	}
	first := keys.FooterHint(lang, page.PrimaryAction, "")
	if label := m.primaryLabel(); m.console.Empty() && label != "" {
		first = keys.FooterHint(lang, page.PrimaryAction, label)
	}
	hints := []key.Binding{first}
	if _, ok := m.console.Next(); ok && m.console.Empty() {
		hints = []key.Binding{keys.FooterHint(lang, page.LaterStep, ""), first}
	} else if _, ok := m.console.Suggested(); ok && m.console.Empty() {
		hints = append(hints, keys.FooterHint(lang, page.LaterStep, ""))
	}
	back, other, help := keys.FooterHint(lang, page.GoBack, ""), keys.FooterHint(lang, page.NextPane, ""), keys.FooterHint(lang, page.ShowHelp, "")
	if !m.console.Empty() { // a narrow footer drops the last hints
		return append(hints, widget.KeyHint("tab", i18n.CompleteWordLabel.In(lang)), back, other, keys.FooterHint(lang, page.Up, ""), help)
	}
	return append(hints, back, other, widget.KeyHint("tab", i18n.NextPane.In(lang)), keys.FooterHint(lang, page.Up, ""), help)
}

// primaryLabel says what enter does now, or returns "" if it does nothing.
func (m *Model) primaryLabel() string {
	lang := m.common.Lang
	if m.readingStep != m.stepIndex || m.phase == phasePredicting && !m.mustReset() && !m.questionSeen() {
		return fmt.Sprintf(i18n.BackToStep.In(lang), m.stepIndex+1)
	}
	if m.mustReset() {
		return i18n.RestartStep.In(lang)
	}
	switch m.phase {
	case phaseStartFailed:
		return i18n.Retry.In(lang)
	case phasePredicting:
		return i18n.AnswerKeyLabel.In(lang)
	case phaseReady:
		if m.hasLearnerTask() {
			return i18n.BeginStep.In(lang)
		}
		if m.isReadOnlyStep() {
			return i18n.CheckKeyLabel.In(lang)
		}
		return i18n.RunStep.In(lang)
	case phaseLearnersTurn:
		return i18n.CheckKeyLabel.In(lang)
	case phaseFailed:
		return i18n.CheckAgain.In(lang)
	case phasePassed:
		if m.answerUnread() {
			return i18n.SeeAnswer.In(lang)
		}
		return i18n.NextStep.In(lang)
	case phaseFinished:
		if m.answerUnread() {
			return i18n.SeeAnswer.In(lang)
		}
		if m.ex.Shown {
			return i18n.DemoWhatNext.In(lang)
		}
		return i18n.NextLesson.In(lang)
	}
	return ""
}
