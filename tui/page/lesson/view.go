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
	} else if m.projector && m.phase != predicting { // the learner has to read the question
		lines = append(lines, m.projectorView()...)
	} else if r.wide {
		lines = append(lines, m.wide(r)...)
	} else {
		lines = append(lines, m.narrow(r)...)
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

// picture returns the stage in the middle of its room.
func (m *Model) picture(r rect) (lines []string) {
	w := stageWidth(r.w)
	for _, l := range widget.FitBlock(m.topology(w, r.h), w, r.h) {
		lines = append(lines, strings.Repeat(" ", (r.w-w)/2)+l)
	}
	return lines
}

func (m *Model) narrow(r layout) []string {
	size := r.of(m.focus)
	box := widget.Box{Width: size.w, Height: size.h, Focused: true}
	body, note := m.pane(m.focus, box)
	drawn := box.Render(m.common.Theme, body)
	drawn[0] = m.tabs(size.w, note)
	return append(m.picture(r.topo), drawn...)
}

func (m *Model) wide(r layout) []string {
	framed := func(p pane) []string {
		box := widget.Box{Title: m.title(p), Width: r.of(p).w, Height: r.of(p).h, Focused: m.focus == p}
		body, note := m.pane(p, box)
		box.Note = note
		return box.Render(m.common.Theme, body)
	}
	lines := append(m.picture(r.topo), widget.Beside(framed(stepPane), framed(checksPane))...)
	switch {
	case m.consoleBesideEvents():
		return append(lines, widget.Beside(framed(consolePane), framed(eventsPane))...)
	case m.eventsViewVisible():
		return append(lines, framed(eventsPane)...)
	}
	return append(lines, framed(consolePane)...)
}

// title returns a pane's name, with a count if it has one.
func (m *Model) title(p pane) string {
	lang := m.common.Lang
	switch {
	case p == stepPane && m.ex.Free:
		return i18n.Playground.In(lang)
	case p == stepPane:
		return i18n.Step.In(lang)
	case p == checksPane && m.hasProgram():
		return i18n.Program.In(lang)
	case p == checksPane:
		return i18n.Checks.In(lang) + " " + m.checkCount()
	case p == consolePane:
		return i18n.Console.In(lang)
	}
	return m.eventsViewTitle()
}

// checkCount returns how many checks hold: "2/3".
func (m *Model) checkCount() string {
	ok := 0
	for _, r := range m.state().results {
		if r.OK {
			ok++
		}
	}
	mark := ""
	switch {
	case m.phase == failed && len(m.state().results) > 0:
		mark = " ✗"
	case m.phase == passed || m.phase == finished:
		mark = " ✓"
	}
	return fmt.Sprintf("%d/%d%s", ok, len(m.step().Checks), mark)
}

// tabs returns the top edge of the only pane on a narrow screen. It names all panes and marks the visible
// one.
func (m *Model) tabs(width int, note string) string {
	t := m.common.Theme
	line, cells := t.Focus.Render("┏"), 1
	for p := range m.visiblePaneCount() {
		name := " " + m.title(p) + " "
		if p == m.focus {
			line += t.Focus.Render("━") + t.Selected.Render("["+m.title(p)+"]")
			cells += widget.Width(name) + 1
			continue
		}
		line += t.Focus.Render("━") + t.Faint.Render(name)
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
		facts = append(facts, fmt.Sprintf(i18n.StepOf.In(lang), m.at+1, len(m.ex.Steps)), m.common.NameOf(m.mode))
	}
	if mark := m.clockMark(); mark != "" {
		facts = append(facts, mark)
	}
	return c.Header([]string{m.ex.Title.In(c.Lang)}, append(facts, c.Place())...)
}

func (m *Model) statusLine() string {
	t := m.common.Theme
	text, good, bad := m.status()
	text = widget.Cut(text, m.common.Width-2)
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
	help := k.Hint(lang, page.ShowHelp, "")
	if m.pager != nil {
		return m.common.Footer(m.pagerHints()...)
	}
	election := m.electionHints()
	if m.director.held && len(m.menus) == 0 && m.console.Empty() {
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
		return m.common.Footer(widget.Hint("enter", i18n.Select.In(lang)), widget.Hint("↑↓", i18n.Move.In(lang)), widget.Hint("esc", i18n.Cancel.In(lang)))
	}
	if m.slotsFocused() {
		return m.common.Footer(m.slotHints()...)
	}
	if m.busy() {
		return m.common.Footer(slices.Concat(m.busyHints(), election, m.eventsViewHints(), m.slotsHint(), []key.Binding{help})...) // a failover is best watched while it happens
	}
	if m.phase == startFailed {
		return m.common.Footer(k.Hint(lang, page.Primary, i18n.Retry.In(lang)), k.Hint(lang, page.GoBack, ""), help)
	}
	if m.ex.Shown { // keep the footer short, so that the learner watches the picture
		return m.common.Footer(slices.Concat([]key.Binding{k.Hint(lang, page.Primary, m.primaryLabel())}, election,
			[]key.Binding{k.Hint(lang, page.GoBack, i18n.EndSearch.In(lang)), k.Hint(lang, page.ToggleLang, ""), help})...)
	}
	return m.common.Footer(append(m.stepHints(election), help)...)
}

// stepHints returns the keys that matter while the learner reads or decides.
func (m *Model) stepHints(election []key.Binding) (hints []key.Binding) {
	lang, k := m.common.Lang, m.keys
	if m.phase == playing {
		hints = append(hints, k.Hint(lang, page.OpenFaults, ""), k.Hint(lang, page.OpenTime, ""))
	}
	if label := m.primaryLabel(); label != "" {
		hints = append(hints, k.Hint(lang, page.Primary, label))
	}
	if m.phase == predicting && m.readingStep == m.at && m.focus == stepPane {
		hints = append(hints, widget.Hint("↑↓", map[bool]string{true: i18n.ScrollKeys.In(lang), false: i18n.Choose.In(lang)}[m.hasTextBelow()]))
	}
	hints = slices.Concat(hints, election, m.eventsViewHints())
	if _, more := m.console.Next(); more && m.phase == acting && !m.mustReset() { // there is still something to type first
		hints = append([]key.Binding{k.Hint(lang, page.OpenConsole, "")}, hints...)
	} else {
		hints = append(hints, k.Hint(lang, page.OpenConsole, ""))
	}
	if (m.phase == acting || m.phase == failed) && m.solutionHidden() {
		hints = append(hints, k.Hint(lang, page.AskHint, ""))
	}
	if m.ex.Searchable && m.phase == acting {
		hints = append(hints, k.Hint(lang, page.OpenFaults, ""))
		if m.common.Search != nil {
			hints = append(hints, k.Hint(lang, page.SearchFaults, ""))
		}
	}
	if m.phase == acting || m.phase == failed && m.learnersTurn() {
		hints = append(hints, k.Hint(lang, page.SolveStep, ""))
	}
	if !m.mustReset() && (m.phase == failed || m.inTrouble()) {
		hints = append(hints, k.Hint(lang, page.RestartLesson, i18n.RestartStep.In(lang)))
	}
	hints = append(hints, m.slotsHint()...)
	hints = append(hints, k.Hint(lang, page.NextPane, ""), k.Hint(lang, page.GoBack, ""))
	hints = append(hints, m.flowHint()...)
	if m.phase != playing && !m.ex.Searchable {
		hints = append(hints, k.Hint(lang, page.OpenFaults, ""), k.Hint(lang, page.OpenTime, ""))
	}
	return hints
}

// busyHints returns the keys that matter while the lab works. They apply in the console too.
func (m *Model) busyHints() []key.Binding {
	return append(m.paceHints(), widget.Hint("esc", i18n.Cancel.In(m.common.Lang)), widget.Hint("tab", i18n.NextPane.In(m.common.Lang)))
}

func (m *Model) consoleHints() []key.Binding {
	lang, keys := m.common.Lang, page.ConsoleKeys()
	switch {
	case m.console.Busy():
		return []key.Binding{widget.Hint("esc", i18n.StopWaiting.In(lang)), keys.Hint(lang, page.ShowHelp, "")}
	case m.busy() && m.console.Empty():
		return append(m.busyHints(), keys.Hint(lang, page.ShowHelp, ""))
	}
	first := keys.Hint(lang, page.Primary, "")
	if label := m.primaryLabel(); m.console.Empty() && label != "" {
		first = keys.Hint(lang, page.Primary, label)
	}
	hints := []key.Binding{first}
	if _, ok := m.console.Next(); ok && m.console.Empty() {
		hints = []key.Binding{keys.Hint(lang, page.Later, ""), first}
	} else if _, ok := m.console.Suggested(); ok && m.console.Empty() {
		hints = append(hints, keys.Hint(lang, page.Later, ""))
	}
	back, other, help := keys.Hint(lang, page.GoBack, ""), keys.Hint(lang, page.NextPane, ""), keys.Hint(lang, page.ShowHelp, "")
	if !m.console.Empty() { // a narrow footer drops the last hints
		return append(hints, widget.Hint("tab", i18n.Complete.In(lang)), back, other, keys.Hint(lang, page.Up, ""), help)
	}
	return append(hints, back, other, widget.Hint("tab", i18n.NextPane.In(lang)), keys.Hint(lang, page.Up, ""), help)
}

// primaryLabel says what enter does now, or returns "" if it does nothing.
func (m *Model) primaryLabel() string {
	lang := m.common.Lang
	if m.readingStep != m.at || m.phase == predicting && !m.mustReset() && !m.questionSeen() {
		return fmt.Sprintf(i18n.BackToStep.In(lang), m.at+1)
	}
	if m.mustReset() {
		return i18n.RestartStep.In(lang)
	}
	switch m.phase {
	case startFailed:
		return i18n.Retry.In(lang)
	case predicting:
		return i18n.Answer.In(lang)
	case ready:
		if m.learnersTurn() {
			return i18n.BeginStep.In(lang)
		}
		if m.isReadOnlyStep() {
			return i18n.Check.In(lang)
		}
		return i18n.RunStep.In(lang)
	case acting:
		return i18n.Check.In(lang)
	case failed:
		return i18n.CheckAgain.In(lang)
	case passed:
		if m.answerUnread() {
			return i18n.SeeAnswer.In(lang)
		}
		return i18n.NextStep.In(lang)
	case finished:
		if m.answerUnread() {
			return i18n.SeeAnswer.In(lang)
		}
		if m.ex.Shown {
			return i18n.DemoNext.In(lang)
		}
		return i18n.NextLesson.In(lang)
	}
	return ""
}
