package lesson

import (
	"fmt"
	"slices"
	"strings"

	"redislab/tui/internal/lesson/step"
	"redislab/tui/internal/lesson/transcript"
	"redislab/tui/internal/page"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// minReplyRows lets a folded reply keep a line for each node of a six-node cluster.
const minReplyRows = 6

// rowsAroundReply is what a task shows beside a reply: the title, the command, the reply's note, the offer of help, and
// the prompt.
const rowsAroundReply = 5

// textWidth returns the width of the transcript, which lines up with the stage.
func (m *Model) textWidth() int { return stageWidth(m.layout().talk.w) }

func (m *Model) transcriptStyle() transcript.Style {
	c, replyRows := m.common, max(minReplyRows, m.layout().talk.h/2-1)
	if m.step.Current().IsTask && m.step.IsInProgress() { // only the learner knows which line they need
		replyRows = max(replyRows, m.layout().talk.h-rowsAroundReply)
	}
	if m.console.Asking() { // the learner has to read the plan that they approve
		replyRows = max(replyRows, m.layout().talk.h-4)
	}
	return transcript.Style{
		Theme: c.Theme, Markdown: c.Markdown, Lang: c.Lang, Width: m.textWidth(), ReplyRows: replyRows,
		FoldsStarts: m.run.visit.IsOnRoute(), // other lessons may be about that log
		KeepsIDs:    m.step.IsInProgress() && m.step.HidesSolution(),
	}
}

// window returns the part of the transcript that fits between the step's title and the status.
func (m *Model) window() transcript.Window {
	style, h := m.transcriptStyle(), m.layout().talk.h-1
	h -= len(m.statusLines()) + max(m.console.Height(), len(m.offerLines()))
	return m.log.Window(transcript.Frame{Style: style, Height: h, Ending: m.openLines(style, h)})
}

// drawTalk draws the step's title, the transcript, the status and the prompt.
func (m *Model) drawTalk(w transcript.Window) []string {
	size := m.layout().talk
	lines := make([]string, size.h)
	copy(lines, slices.Concat([]string{m.titleLine(w)}, w.Lines, m.statusLines(), m.promptLines(w)))
	return widget.Indent(strings.Repeat(" ", (size.w-m.textWidth())/2), lines)
}

// stepOnScreen returns the index of the step at the top of a window.
func (m *stepText) stepOnScreen(w transcript.Window) int {
	index := m.Index()
	for index > 0 && m.entries[index].heading > w.Top() {
		index--
	}
	return index
}

// titleLine returns the line between the stage and the transcript. It names the step, and counts its checks.
func (m *Model) titleLine(w transcript.Window) string {
	t, index := m.common.Theme, m.step.text.stepOnScreen(w)
	title := m.step.text.titleOf(index).In(m.common.Lang)
	if !m.step.Lesson().Free {
		title = m.step.text.numbered(index, title)
	}
	var note string
	if m.run.isUp() && w.IsBelow(m.step.text.entries[index].heading+1) {
		note = t.Faint.Render(" ▲ pgup ") + t.Border.Render("─")
	}
	if count := m.checkCount(); count != "" && index == m.step.Index() {
		note += " " + count + " " + t.Border.Render("─")
	}
	all := m.step.text.current().messages.all
	if all != nil {
		note += " " + t.Faint.Render(all.counts(m.common.Lang)) + " " + t.Border.Render("─")
	}
	room := m.textWidth() - widget.Width(note)
	left := t.Border.Render("── ") + t.Title.Render(widget.Truncate(title, room-5)) + " "
	return left + t.Border.Render(strings.Repeat("─", max(0, room-widget.Width(left)))) + note
}

// checkCount says how many of the step's checks hold, or returns "" while that would mean nothing.
func (m *Model) checkCount() string {
	t, lang, step := m.common.Theme, m.common.Lang, m.step
	switch {
	case step.IsPassed() && !step.IsPausing():
		return t.Good.Render(i18n.AllChecksPassed.In(lang))
	case !step.IsInProgress() || step.OnlyLooks() || m.stage.replay.showsFrame:
		return ""
	}
	return t.Faint.Render(fmt.Sprintf(i18n.ChecksHolding.In(lang), step.Holding(), len(step.Current().Checks)))
}

// offerLines returns the lines that enter sends, as ghost text.
func (m *Model) offerLines() (lines []string) {
	if !m.console.Empty() || m.console.Busy() {
		return nil
	}
	width := m.console.GhostWidth(m.textWidth()) - 2
	for _, c := range m.step.Offered() {
		wrapped := widget.WrapStyled(m.common.Theme.Faint.Bold(true), m.console.InputFor(c), width)
		lines = slices.Concat(lines, wrapped[:1], widget.Indent("  ", wrapped[1:]))
	}
	return truncateLines(lines, max(1, m.layout().talk.h/2))
}

// promptLines draws the prompt with the offer. Other hints stand in brackets, since enter doesn't send them.
func (m *Model) promptLines(w transcript.Window) []string {
	t, lang := m.common.Theme, m.common.Lang
	ghost := m.offerLines()
	hint := func(text string) { ghost = []string{t.Faint.Render("(" + text + ")")} }
	suggestion, hasSuggestion := m.suggestion()
	switch {
	case m.layout().coversTranscript() || m.stage.replay.showsFrame || m.panel.mapHasKeys:
		ghost = nil
	case m.enterAction(w) == enterReadsOn:
		ghost = []string{t.Selected.Render(i18n.MoreToRead.In(lang))}
	case !w.ShowsEnd():
		ghost = nil
	case len(ghost) > 0:
	case m.step.IsAsking():
		hint(fmt.Sprintf(i18n.PredictPrompt.In(lang), len(m.step.Current().Question.Choices)))
	case len(m.step.VisibleLines()) > 0 && !m.step.LooksAround():
		hint(i18n.TypeItHint.In(lang))
	case hasSuggestion:
		room := m.console.GhostWidth(m.textWidth()) - 2
		hint(widget.Truncate(fmt.Sprintf(i18n.TryHint.In(lang), m.console.InputFor(suggestion)), room))
	case m.step.IsPlaying() && m.causes.costOfFirstRepair() != "":
		ghost = []string{t.Warn.Render(widget.Truncate(m.causes.costOfFirstRepair(), m.console.GhostWidth(m.textWidth())))}
	case m.step.IsPlaying() || m.step.IsInProgress() && m.step.HidesSolution():
		hint(i18n.ConsolePlaceholder.In(lang))
	}
	return m.console.View(t, m.textWidth(), ghost)
}

// statusOrPrompt returns the one line that is left while something covers the transcript.
func (m *Model) statusOrPrompt(w transcript.Window) string {
	isOffering := m.notice.text == "" && m.enterMeans(w, step.AcceptsOffer)
	if len(m.statusLines()) > 0 && m.console.Empty() && !isOffering {
		return m.statusLine()
	}
	lines := m.promptLines(w)
	if m.console.Continuing() {
		return " " + lines[len(lines)-1] // it has the cursor
	}
	return " " + lines[0]
}

// scrollToStep scrolls to the beginning of the step before or after the one on the screen.
func (m *Model) scrollToStep(by int) {
	m.uncoverTranscript()
	w := m.window()
	index := m.step.text.stepOnScreen(w)
	if by > 0 || !w.IsBelow(m.step.text.entries[index].heading+1) {
		index = max(0, index+by)
	}
	if index > m.step.Index() {
		m.log.Follow()
		return
	}
	m.log.ScrollTo(m.step.text.entries[index].heading + 1)
}

// unfold shows all of the latest folded reply, or else all calls of the checks.
func (m *Model) unfold() {
	command, lines := m.window().Unfold()
	if len(lines) == 0 {
		m.handleAction(page.ShowAssertions)
		return
	}
	m.panel.showText(command, lines, nil)
}
