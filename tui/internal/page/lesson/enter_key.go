package lesson

import (
	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/tui/internal/lesson/step"
	"redislab/tui/internal/lesson/transcript"
	"redislab/tui/internal/page"
	"redislab/tui/internal/ui/i18n"
)

// enterAction is what enter does at the prompt. The key and the footer both get it from Model.enterAction.
type enterAction int

const (
	enterWaits enterAction = iota // nothing
	enterSendsLine
	enterShowsNextBeat
	enterEndsReplay
	enterUncovers // it brings the transcript back
	enterReadsOn
	enterScrollsToEnd
	enterStopsStream
	enterGoesToStep // the step machine says what it means
)

// enterAction decides what enter does, given the part of the transcript that has room on the screen.
func (m *Model) enterAction(w transcript.Window) enterAction {
	hasUnread := w.HasUnread()
	switch {
	case m.step.IsClosing() || m.own.isSaving:
		return enterWaits
	case !m.console.Empty() || m.console.Asking():
		return enterSendsLine
	case m.stage.replay.holdsLab():
		return enterShowsNextBeat
	case m.stage.replay.showsFrame:
		return enterEndsReplay
	case m.layout().coversTranscript(), m.showsProjector() && (hasUnread || m.log.HasUnread()):
		return enterUncovers
	case m.step.IsPausing():
		return enterWaits
	case hasUnread:
		return enterReadsOn
	case w.IsScrolled():
		return enterScrollsToEnd
	case m.console.Streaming():
		return enterStopsStream
	}
	if meaning, _ := m.step.Meaning(); meaning == step.Waits {
		return enterWaits
	}
	return enterGoesToStep
}

// enterMeans reports whether enter goes to the step, and has this meaning there.
func (m *Model) enterMeans(w transcript.Window, want step.Meaning) bool {
	meaning, _ := m.step.Meaning()
	return meaning == want && m.enterAction(w) == enterGoesToStep
}

// enterLabel returns the footer's words for an action.
func (m *Model) enterLabel(a enterAction) kit.Text {
	meaning, label := m.step.Meaning()
	switch {
	case meaning == step.Finishes && m.step.Lesson().Shown:
		label = i18n.DemoWhatNext
	case meaning == step.Finishes && m.run.visit.Course.IsDocument && !m.own.areKept():
		label = i18n.WalkOnKeyLabel
	}
	return [...]kit.Text{
		enterSendsLine: i18n.SendKeyLabel, enterShowsNextBeat: i18n.NextBeat, enterEndsReplay: i18n.ReplayBackToNow,
		enterUncovers: i18n.BackToTranscript, enterReadsOn: i18n.ReadOn, enterScrollsToEnd: i18n.BackToEnd,
		enterStopsStream: i18n.StopWaiting, enterGoesToStep: label,
	}[a]
}

func (m *Model) pressEnter(w transcript.Window) tea.Cmd {
	switch m.enterAction(w) {
	case enterSendsLine:
		return m.sendLine()
	case enterShowsNextBeat:
		return tea.Batch(m.stage.showNextBeat(), m.releaseVerdicts(), m.step.feed(step.Appeared))
	case enterEndsReplay:
		return m.stage.skipReplay()
	case enterUncovers:
		m.uncoverTranscript()
	case enterReadsOn:
		w.ReadOn()
	case enterScrollsToEnd:
		m.log.Follow()
	case enterStopsStream:
		m.console.Cancel()
	case enterGoesToStep:
		return m.step.feed(step.Enter)
	case enterWaits:
	}
	return nil
}

// act carries out the step machine's actions that concern the whole page.
func (m *Model) act(a step.Action) tea.Cmd {
	switch a {
	case step.WatchNodes:
		m.panel.resumeProjector()
	case step.OpenFaults:
		return m.handleAction(page.OpenFaultMenu)
	case step.RetryStart:
		return m.own.retryStart()
	case step.Reset:
		return m.resetStep()
	case step.AskToReset:
		return m.resetOrAsk()
	case step.OpenNext:
		if !m.layout().isBeside { // the text and its question need the room
			m.panel.close()
		}
		return m.own.saveNextStart(func() tea.Cmd {
			m.run.session.Next() // it stays at a task that was only offered
			return m.step.feed(step.NextOpened)
		})
	case step.Finish:
		if m.step.Lesson().Shown {
			return m.Close(page.ContinueAfterDemo{})
		}
		return m.Close(page.OpenLesson{}) // without an ID, the next lesson opens
	}
	return nil
}
