package lesson

import (
	"cmp"
	"fmt"
	"slices"

	"redislab/exercises/kit"
	"redislab/tui/internal/lesson/transcript"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// View draws the page: Height lines of Width cells.
func (m *Model) View() string {
	c := m.common
	m = m.atHeldFrame()
	w := m.window()
	var body []string
	switch {
	case m.panel.pager != nil:
		body = append(m.panel.pager.View(c.Theme), m.statusLine())
	case m.inspector != nil:
		body = append(m.inspector.View(), m.statusLine())
	case m.showsProjector():
		body = append(m.stage.projectorView(), m.statusOrPrompt(w))
	default:
		body = append(m.stage.View(m.layout().stage), m.drawBelowStage(w)...)
	}
	if m.menus.isOpen() { // at the bottom, so that the diagram stays visible if there is room
		menu := m.menus.View()
		body = widget.OverlayAt(body, menu, c.Width, len(body)-len(menu))
	}
	return c.Screen(slices.Concat([]string{m.header()}, body, []string{m.footer(w)}))
}

func (m *Model) drawBelowStage(w transcript.Window) []string {
	l := m.layout()
	switch {
	case l.panel == rect{}:
		return m.drawTalk(w)
	case l.isBeside:
		return widget.JoinSideBySide(widget.FitBlock(m.drawTalk(w), l.talk.w, l.talk.h), m.drawPanel(l.panel))
	case l.coversTranscript():
		return append(m.drawPanel(l.panel), m.statusOrPrompt(w))
	}
	return append(m.drawPanel(l.panel), m.drawTalk(w)...)
}

func (m *Model) drawPanel(size rect) []string {
	title, body := m.panelContent()
	lines, note := body.visibleLines(m.panel.offset)
	box := widget.Box{Title: title, Note: note, Width: size.w, Height: size.h, Focused: m.panel.mapHasKeys}
	lines = box.Render(m.common.Theme, lines)
	for i := range lines {
		lines[i] = m.common.Theme.Target(lines[i], panelTarget{})
	}
	return lines
}

func (m *Model) header() string {
	c, lang := m.common, m.common.Lang
	var facts []string
	title := cmp.Or(m.seen.title.text, m.step.Lesson().Title).In(lang)
	index, count := m.step.Index(), len(m.step.Lesson().WithoutTask().Steps)
	if section, inSection, ok := m.run.visit.SectionOf(index); ok {
		title, index, count = section.Heading(lang), inSection, len(section.Steps)
	}
	switch {
	case m.step.Lesson().Free:
	case m.step.Current().IsTask:
		facts = []string{i18n.TaskLabel.In(lang)}
	case m.step.Mode() == kit.Watch:
		facts = []string{fmt.Sprintf(i18n.StepNOfMFmt.In(lang), index+1, count)}
	default:
		facts = []string{fmt.Sprintf(i18n.StepNOfMFmt.In(lang), index+1, count), c.NameOfMode(m.step.Mode())}
	}
	return c.Header([]string{title}, append(facts, m.stage.clockLabel(), c.BackendLabel())...)
}

// atHeldFrame returns the page as it was in the frame that is held, so that all parts show the same moment.
func (m *Model) atHeldFrame() *Model {
	d := &m.stage.replay
	if !d.showsFrame {
		return m
	}
	then := *m
	then.seen = m.seen.at(d.frames[d.frameIndex])
	then.stage.seen, then.events.seen, then.program.seen = then.seen, then.seen, then.seen
	return &then
}
