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
	if m.panes.pager != nil {
		lines = append(lines, m.panes.pager.View(c.Theme)...)
	} else if m.inspector != nil {
		lines = append(lines, m.inspector.View()...)
	} else if m.panes.projectorMode && m.step.phase != phasePredicting { // the learner has to read the question
		lines = append(lines, m.stage.projectorView()...)
	} else if r.wide {
		lines = append(lines, m.drawWide(r)...)
	} else {
		lines = append(lines, m.drawNarrow(r)...)
	}
	if m.menus.isOpen() {
		menu := m.menus.View()
		if r.wide {
			lines = widget.Overlay(lines, menu, c.Width)
		} else { // over the pane, so that the topology stays visible
			lines = widget.OverlayAt(lines, menu, c.Width, len(lines)-len(menu))
		}
	}
	lines = append(lines, m.statusLine(), m.footer())
	return c.Screen(lines)
}

func (m *Model) drawNarrow(r layout) []string {
	size := r.paneSize(m.panes.focus)
	box := widget.Box{Width: size.w, Height: size.h, Focused: true}
	body, note := m.paneContent(m.panes.focus, box)
	drawn := box.Render(m.common.Theme, body)
	drawn[0] = m.tabBar(size.w, note)
	return append(m.stage.View(r.topo), drawn...)
}

func (m *Model) drawWide(r layout) []string {
	framed := func(p pane) []string {
		box := widget.Box{Title: m.paneTitle(p), Width: r.paneSize(p).w, Height: r.paneSize(p).h, Focused: m.panes.focus == p}
		body, note := m.paneContent(p, box)
		box.Note = note
		lines := box.Render(m.common.Theme, body)
		for i := range lines {
			lines[i] = m.common.Theme.Target(lines[i], p)
		}
		return lines
	}
	lines := append(m.stage.View(r.topo), widget.JoinSideBySide(framed(stepPane), framed(checksPane))...)
	switch {
	case m.panes.consoleBesideEvents():
		return append(lines, widget.JoinSideBySide(framed(consolePane), framed(eventsPane))...)
	case m.panes.eventsViewVisible():
		return append(lines, framed(eventsPane)...)
	}
	return append(lines, framed(consolePane)...)
}

// paneTitle returns a pane's name, with a count if it has one.
func (m *Model) paneTitle(p pane) string {
	lang := m.common.Lang
	switch {
	case p == stepPane && m.step.ex.Free:
		return i18n.Playground.In(lang)
	case p == stepPane:
		return i18n.StepPaneTitle.In(lang)
	case p == checksPane && m.step.hasLoadProgram():
		return i18n.ProgramPaneTitle.In(lang)
	case p == checksPane:
		return i18n.ChecksPaneTitle.In(lang) + " " + m.step.checkCount()
	case p == consolePane:
		return i18n.ConsolePaneTitle.In(lang)
	}
	return m.events.title()
}

// tabBar returns the top edge of the only pane on a narrow screen. It names all panes and marks the visible
// one.
func (m *Model) tabBar(width int, note string) string {
	t := m.common.Theme
	line, cells := t.Focus.Render("┏"), 1
	for p := range m.panes.visiblePaneCount() {
		name := " " + m.paneTitle(p) + " "
		if p == m.panes.focus {
			line += t.Focus.Render("━") + t.Selected.Render("["+m.paneTitle(p)+"]")
		} else {
			line += t.Focus.Render("━") + t.Target(t.Faint.Render(name), p)
		}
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
	if !m.step.ex.Free {
		facts = append(facts, fmt.Sprintf(i18n.StepNOfMFmt.In(lang), m.step.index+1, len(m.step.ex.Steps)), m.common.NameOfMode(m.step.mode))
	}
	return c.Header([]string{m.step.ex.Title.In(c.Lang)}, append(facts, m.stage.clockLabel(), c.BackendLabel())...)
}

// footer shows the keys that matter now, the most important first.
func (m *Model) footer() string {
	lang, k := m.common.Lang, m.step.keys
	help := k.FooterHint(lang, page.ShowHelp, "")
	if m.panes.pager != nil {
		return m.common.Footer(m.panes.pagerHints()...)
	}
	if m.inspector != nil && !m.menus.isOpen() {
		return m.common.Footer(m.inspector.Hints()...)
	}
	election := m.stage.electionHints(m.canPauseElection(), m.events.takesArrows())
	if m.stage.replay.showsFrame && !m.menus.isOpen() && m.console.Empty() {
		return m.common.Footer(election...)
	}
	if m.panes.focus == consolePane && !m.menus.isOpen() && !m.panes.watchingConsole() {
		hints := m.consoleHints()
		if m.console.Empty() {
			hints = slices.Insert(hints, 1, election...)
		}
		return m.common.Footer(hints...)
	}
	if m.menus.isOpen() {
		return m.common.Footer(widget.KeyHint("enter", i18n.SelectKeyLabel.In(lang)), widget.KeyHint("↑↓", i18n.MoveKeyLabel.In(lang)), widget.KeyHint("esc", i18n.Cancel.In(lang)))
	}
	if m.slotsFocused() {
		return m.common.Footer(m.events.slotHints(k)...)
	}
	if m.run.busy() {
		return m.common.Footer(slices.Concat(m.run.busyHints(), election, m.events.hints(k), m.events.openSlotsHint(k), []key.Binding{help})...) // a failover is best watched while it happens
	}
	if m.step.phase == phaseStartFailed {
		return m.common.Footer(k.FooterHint(lang, page.PrimaryAction, i18n.Retry.In(lang)), k.FooterHint(lang, page.GoBack, ""), help)
	}
	if m.step.ex.Shown { // keep the footer short, so that the learner watches the picture
		return m.common.Footer(slices.Concat([]key.Binding{k.FooterHint(lang, page.PrimaryAction, m.primaryLabel())}, m.step.testHints(), election,
			[]key.Binding{k.FooterHint(lang, page.GoBack, i18n.EndSearch.In(lang)), k.FooterHint(lang, page.ToggleLang, ""), help})...)
	}
	return m.common.Footer(append(m.stepHints(election), help)...)
}

// stepHints returns the keys that matter while the learner reads or decides.
func (m *Model) stepHints(election []key.Binding) (hints []key.Binding) {
	lang, k := m.common.Lang, m.step.keys
	if m.step.phase == phasePlayground {
		hints = append(hints, k.FooterHint(lang, page.OpenFaultMenu, ""), k.FooterHint(lang, page.OpenNode, i18n.OpenNodeTitle.In(lang)),
			k.FooterHint(lang, page.OpenClockMenu, ""))
	}
	if label := m.primaryLabel(); label != "" {
		hints = append(hints, k.FooterHint(lang, page.PrimaryAction, label))
	}
	if m.step.phase == phasePredicting && !m.step.showsEarlier() && m.panes.focus == stepPane {
		hints = append(hints, widget.KeyHint("↑↓", map[bool]string{true: i18n.ScrollKeys.In(lang), false: i18n.ChooseKeyLabel.In(lang)}[m.hasTextBelow()]))
	}
	hints = slices.Concat(hints, election, m.events.hints(k))
	if _, more := m.console.Next(); more && m.step.phase == phaseLearnersTurn && !m.step.mustReset() { // there is still something to type first
		hints = append([]key.Binding{k.FooterHint(lang, page.OpenConsole, "")}, hints...)
	} else {
		hints = append(hints, k.FooterHint(lang, page.OpenConsole, ""))
	}
	if m.step.isInProgress() && m.step.solutionHidden() {
		hints = append(hints, k.FooterHint(lang, page.AskHint, ""))
	}
	if m.step.ex.Searchable && m.step.phase == phaseLearnersTurn {
		hints = append(hints, k.FooterHint(lang, page.OpenFaultMenu, ""))
		if m.common.SearchFaults != nil {
			hints = append(hints, k.FooterHint(lang, page.SearchFaults, ""))
		}
	}
	if m.step.phase == phaseLearnersTurn || m.step.phase == phaseFailed && m.step.hasLearnerTask() {
		hints = append(hints, k.FooterHint(lang, page.SolveStep, ""))
	}
	if !m.step.mustReset() && (m.step.phase == phaseFailed || m.step.inTrouble()) {
		hints = append(hints, k.FooterHint(lang, page.RestartLesson, i18n.RestartStep.In(lang)))
	}
	hints = slices.Concat(hints, m.step.testHints(), m.events.openSlotsHint(k))
	hints = append(hints, k.FooterHint(lang, page.NextPane, ""), k.FooterHint(lang, page.GoBack, ""))
	if m.step.phase != phasePlayground {
		hints = append(hints, k.FooterHint(lang, page.OpenNode, ""))
	}
	hints = append(hints, m.events.replicationHint(k)...)
	if m.step.phase != phasePlayground && !m.step.ex.Searchable {
		hints = append(hints, k.FooterHint(lang, page.OpenFaultMenu, ""), k.FooterHint(lang, page.OpenClockMenu, ""))
	}
	return hints
}

func (m *Model) consoleHints() []key.Binding {
	lang, keys := m.common.Lang, page.ConsoleKeys()
	switch {
	case m.console.CanDetach():
		return []key.Binding{widget.KeyHint("esc", i18n.JobToBackground.In(lang)), widget.KeyHint("ctrl+c", i18n.Cancel.In(lang))}
	case m.console.Busy():
		return []key.Binding{widget.KeyHint("esc", i18n.StopWaiting.In(lang)), keys.FooterHint(lang, page.ShowHelp, "")}
	case m.run.busy() && m.console.Empty():
		return append(m.run.busyHints(), keys.FooterHint(lang, page.ShowHelp, ""))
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
	if m.step.showsEarlier() || m.step.phase == phasePredicting && !m.step.mustReset() && !m.questionSeen() {
		return fmt.Sprintf(i18n.BackToStep.In(lang), m.step.index+1)
	}
	if m.step.mustReset() {
		return i18n.RestartStep.In(lang)
	}
	if m.step.isPassed() && m.step.answerUnread() {
		return i18n.SeeAnswer.In(lang)
	}
	switch m.step.phase {
	case phaseStartFailed:
		return i18n.Retry.In(lang)
	case phasePredicting:
		return i18n.AnswerKeyLabel.In(lang)
	case phaseReady:
		if m.step.hasLearnerTask() {
			return i18n.BeginStep.In(lang)
		}
		if m.step.isReadOnlyStep() {
			return i18n.CheckKeyLabel.In(lang)
		}
		return i18n.RunStep.In(lang)
	case phaseLearnersTurn:
		return i18n.CheckKeyLabel.In(lang)
	case phaseFailed:
		return i18n.CheckAgain.In(lang)
	case phasePassed:
		return i18n.NextStep.In(lang)
	case phaseFinished:
		if m.step.ex.Shown {
			return i18n.DemoWhatNext.In(lang)
		}
		return i18n.NextLesson.In(lang)
	}
	return ""
}

// paneContent returns the content of a pane's frame and the note at its edge.
func (m *Model) paneContent(p pane, box widget.Box) (lines []string, note string) {
	if p == consolePane {
		return m.console.View(m.common.Theme), ""
	}
	w, h := box.InnerSize()
	lines, note = m.body(p, w, h).visibleLines(m.panes.scrollOffsets[p])
	switch {
	case note == "":
	case strings.Contains(note, "▼") && p == m.panes.focus: // the arrow keys may have another use there
		note += " " + i18n.MorePressSpace.In(m.common.Lang)
	default:
		note += " " + i18n.MoreBelow.In(m.common.Lang)
	}
	return lines, note
}

// body returns the content of any pane except the console, for w × h cells.
func (m *Model) body(p pane, w, h int) paneBody {
	switch {
	case p == stepPane:
		return m.step.View(w, h, m.program.writesGraph)
	case p == checksPane:
		return scrollableBody(m.checksPaneLines(w), h)
	case p == eventsPane:
		return m.events.View(w, h)
	}
	return paneBody{}
}

// visibleBody returns the content of a pane at its present size.
func (m *Model) visibleBody(p pane) paneBody {
	w, h := m.layout().paneSize(p).inner()
	return m.body(p, w, h)
}

// checksPaneLines returns the checks, or the figures of the program that takes their place.
func (m *Model) checksPaneLines(w int) []string {
	if m.step.hasLoadProgram() {
		return m.program.View(w)
	}
	return m.step.checkLines(w)
}

// atHeldFrame returns the page as it was in the frame that is held, so that all panes show the same moment.
func (m *Model) atHeldFrame() *Model {
	d := &m.stage.replay
	if !d.showsFrame {
		return m
	}
	then, f := *m, d.frames[d.frameIndex]
	then.seen = m.seen.at(f)
	then.stage.seen, then.events.seen, then.program.seen = then.seen, then.seen, then.seen
	if !d.skipped {
		then.step = m.step.withResults(f.results)
	}
	return &then
}
