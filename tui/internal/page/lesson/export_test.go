package lesson

import (
	tea "github.com/charmbracelet/bubbletea"

	"redislab/lab/view"
	"redislab/tui/internal/lesson/diagnosis"
	"redislab/tui/internal/lesson/transcript"
)

// RequestView returns the command that takes a new view of the lab.
func (m *Model) RequestView() tea.Cmd { return m.step.requestView(false) }

// SkipReplay ends an election's slow motion, if there is one.
func (m *Model) SkipReplay() {
	if m.stage.replay.showsFrame {
		m.stage.skipReplay()
		m.releaseVerdicts()
	}
}

// Frame is what the panes say at one moment, whatever the layout.
type Frame struct {
	View                        view.View
	LastEvent                   view.Event
	Title, Status               string // the title of the pane with the failovers
	Failovers, Program, Picture []string
}

// Frame draws the panes, each with room for all its lines.
func (m *Model) Frame() Frame {
	const w, h = 200, 60
	now := *m
	now.stage.replay.showsFrame = false // the present, also during slow motion
	m = &now
	shown := m.events
	shown.panel = &panelState{view: failoverLanes}
	f := Frame{View: m.seen.view, Title: shown.title(), Program: m.program.View(w), Picture: m.stage.drawTopology(w, h, h)}
	f.Status, _ = m.statusText()
	b := m.events.failoverBody(w, h)
	for i := range b.lineCount {
		f.Failovers = append(f.Failovers, b.lineAt(i))
	}
	if events := m.seen.timeline.events; len(events) > 0 {
		f.LastEvent = events[len(events)-1]
	}
	return f
}

// BeatTickMsg returns the message that the page gets when it is time for the next picture of an election.
func (m *Model) BeatTickMsg() tea.Msg { return sessionMsg{m.run.sessionToken, beatTickMsg{}} }

// RecheckMsg returns the message that the page gets when it is time to repeat the checks.
func (m *Model) RecheckMsg() tea.Msg { return sessionMsg{m.run.sessionToken, m.step.Timers().Check} }

// PeekDueMsg returns the message that the page gets when it is time to peek at the checks.
func (m *Model) PeekDueMsg() tea.Msg { return sessionMsg{m.run.sessionToken, m.step.Timers().Peek} }

// EnterPauseOverMsg returns the message that ends the latest pause of the enter key.
func (m *Model) EnterPauseOverMsg() tea.Msg {
	return sessionMsg{m.run.sessionToken, m.step.Timers().Pause}
}

// ShowLabReply adds a command for the lab and its reply to the transcript.
func (m *Model) ShowLabReply(line, reply string) {
	m.step.text.beginTurn()
	m.log.Add(transcript.Command{Prompt: "lab> ", Line: line})
	m.log.Reply(reply)
}

// LessonID returns the ID of the current lesson.
func (m *Model) LessonID() string { return m.step.Lesson().ID }

// FirstCause returns the cause that the page shows first, or the zero value.
func (m *Model) FirstCause() diagnosis.Cause { return append(m.causes.found, diagnosis.Cause{})[0] }
