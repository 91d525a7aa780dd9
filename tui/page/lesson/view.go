package lesson

import (
	"fmt"
	"strings"

	"redislab/tui/i18n"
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
	if m.panes.focus != consolePane {
		box.Foot = m.step.repliesLine(box.FootWidth())
	}
	drawn := box.Render(m.common.Theme, body)
	drawn[0] = m.tabBar(size.w, note)
	return append(m.stage.View(r.topo), drawn...)
}

func (m *Model) drawWide(r layout) []string {
	framed := func(p pane) []string {
		box := widget.Box{Title: m.paneTitle(p), Width: r.paneSize(p).w, Height: r.paneSize(p).h, Focused: m.panes.focus == p}
		body, note := m.paneContent(p, box)
		box.Note = note
		if p == eventsPane && !m.panes.consoleBesideEvents() { // it hides the console
			box.Foot = m.step.repliesLine(box.FootWidth())
		}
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
	if hint := " tab " + i18n.NextPane.In(m.common.Lang) + " "; cells+widget.Width(hint+note)+7 <= width {
		line += t.Focus.Render("━━") + t.Target(t.Faint.Render(hint), widget.Press("tab"))
		cells += widget.Width(hint) + 2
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
	title, index, count := m.step.ex.Title.In(lang), m.step.index, len(m.step.ex.Steps)
	if section, inSection, ok := c.Walk.SectionOf(index); ok {
		title, index, count = section.Heading(lang), inSection, len(section.Steps)
	}
	if !m.step.ex.Free {
		facts = append(facts, fmt.Sprintf(i18n.StepNOfMFmt.In(lang), index+1, count), m.common.NameOfMode(m.step.mode))
	}
	return c.Header([]string{title}, append(facts, m.stage.clockLabel(), c.BackendLabel())...)
}

// paneContent returns the content of a pane's frame and the note at its edge.
func (m *Model) paneContent(p pane, box widget.Box) (lines []string, note string) {
	w, h := box.InnerSize()
	if p == consolePane {
		return append(m.step.reminderLines(w), m.console.View(m.common.Theme)...), ""
	}
	lines, note = m.body(p, w, h).visibleLines(m.panes.scrollOffsets[p])
	switch {
	case note == "":
	case p == stepPane && m.hasUnreadText() && !m.run.busy():
		note = m.common.Theme.Selected.Render(note + " " + i18n.MorePressEnter.In(m.common.Lang))
	case strings.Contains(note, "▼") && p == m.panes.focus && !m.canPauseElection(): // the arrow keys may have another use there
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
		return scrollableBody(m.checksPaneLines(w, h), h)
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
func (m *Model) checksPaneLines(w, h int) []string {
	if m.step.hasLoadProgram() {
		return m.program.View(w)
	}
	return m.step.checkLines(w, h)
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
