package lesson

import (
	"errors"
	"slices"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/tui/internal/lesson/console"
	"redislab/tui/internal/lesson/step"
	"redislab/tui/internal/page"
)

// stepModel connects the step machine to the lab, the prompt and the transcript. The machine decides; stepModel feeds
// it, and carries its outputs out.
type stepModel struct {
	*step.Machine
	common   *page.Common
	run      *labRun
	seen     *labState
	notice   *noticeLine
	console  *consoleModel
	own      *ownNodes
	recorder ProgressRecorder
	askPage  func(step.Action) tea.Cmd // for the actions that concern the whole page

	text   stepText
	round  checkRound
	docker dockerOffer
}

// load begins a lesson afresh at a step.
func (m *stepModel) load(ex kit.Exercise, index int, mode kit.Mode) {
	cfg := step.Config{Lesson: ex, Index: index, Mode: mode, Seed: m.common.Seed}
	if m.run.visit.Course.IsScene { // the lab would only play it to itself
		cfg.Lesson.Tasks = nil
	}
	cfg.IsHandsOn, cfg.IsGuest = m.run.visit.Course.IsHandsOn, m.common.IsGuest
	if (ex.Challenge || len(ex.Tasks) > 0) && m.recorder != nil {
		cfg.Past = m.recorder.Attempts(ex.ID)
	}
	m.Machine = step.New(cfg, stepWorld{m.run, m.seen, m.console})
	m.text = stepText{Machine: m.Machine, common: m.common, run: m.run, log: m.console.log}
	m.text.entries = make([]stepEntries, len(m.Lesson().Steps))
}

// reset prepares the current step for a new lab.
func (m *stepModel) reset() {
	m.feed(step.Restarting)
	*m.text.current(), m.round, m.docker = stepEntries{}, checkRound{}, dockerOffer{}
}

// feed passes an input to the machine, and returns the background work that follows from it.
func (m *stepModel) feed(in step.Input) tea.Cmd {
	var cmds []tea.Cmd
	for _, out := range m.Step(time.Now(), in) {
		cmds = append(cmds, m.carryOut(out))
	}
	return tea.Batch(cmds...)
}

func (m *stepModel) carryOut(out step.Output) tea.Cmd {
	switch out := out.(type) {
	case step.Action:
		return m.act(out)
	case step.Work:
		return m.startWork(out)
	case step.Check:
		return m.startChecks(out)
	case step.Peek:
		return m.startPeek(out)
	case step.After:
		if _, isPeek := out.Input.(step.PeekDue); isPeek && !m.canPeek() {
			return nil
		}
		timer := m.run.sendAfter(out.Delay, out.Input)
		if _, isPause := out.Input.(step.PauseOver); isPause && timer == nil { // a page without timers would wait forever
			return m.feed(out.Input)
		}
		return timer
	case step.Send:
		var lines []string
		for _, c := range out.Lines {
			lines = append(lines, c.Input())
		}
		return m.console.send(lines...)
	case step.Predict:
		m.report(m.run.session.Guess(out.Choice))
	case step.Notice:
		m.notice.say(out.Text)
	case step.Record:
		out.Explained = m.text.expand(out.Explained)
		m.report(m.recorder.RecordAttempt(out.Attempt))
	case step.Pass:
		m.recordPass(out)
	case step.SetMode:
		return page.Send(page.SetMode{Mode: out.Mode})
	default:
		m.text.write(out)
	}
	return nil
}

func (m *stepModel) act(a step.Action) tea.Cmd {
	switch a {
	case step.Look:
		return m.requestView(false)
	case step.StopChecks:
		m.round.cancel()
	case step.SaveNodes:
		return m.own.saveBeforeRepair()
	case step.DropWaiting:
		m.console.DropWaiting()
	case step.TakeWaiting:
		m.console.TakeWaiting()
	default:
		return m.askPage(a)
	}
	return nil
}

func (m *stepModel) report(err error) {
	if err != nil {
		m.notice.set(step.ErrorLine(m.common.Lang, err))
	}
}

func (m *stepModel) recordPass(p step.Pass) {
	id := m.Lesson().ID
	err := m.recorder.Pass(id, string(p.Step), m.Current().Name)
	if p.Lesson != "" {
		err = errors.Join(err, m.recorder.Finish(id, string(p.Lesson)))
	}
	m.report(err)
	m.own.warnIfUnsaved()
}

// admit is the console's gate.
func (m *stepModel) admit(c kit.Cmd) bool {
	if !m.Admits(c) {
		return false
	}
	if !m.IsPassed() { // what the last line has caused comes first
		m.text.writeMessages(m.text.heardMessages().Lines)
	}
	m.text.noteCommand(c)
	m.feed(step.Sent{Cmd: c})
	return true
}

func (m *stepModel) handleReply(msg console.DoneMsg) tea.Cmd {
	m.recordCommand(msg)
	m.text.skipStartupLog(msg)
	return m.feed(step.Replied{
		Cmd: kit.At(msg.Target, msg.Line()), Output: msg.Output,
		GivenUp: msg.GivenUp, Succeeded: msg.ProgramSucceeded(), ChangesLayout: msg.ChangesTopology(),
	})
}

func (m *stepModel) handleAction(a page.Action) tea.Cmd {
	switch a {
	case page.CheckNow:
		return m.feed(step.CheckNow)
	case page.AskHint:
		return m.feed(step.AskHint)
	case page.ToggleMode:
		return m.feed(step.ToggleMode)
	case page.SkipTask:
		return m.feed(step.SkipTask)
	case page.ShowPicture:
		return m.feed(step.ShowState)
	case page.SaveTest:
		return m.saveTest()
	case page.SaveScenario:
		return m.saveScenario()
	case page.ToggleMessages:
		m.toggleAllMessages()
	}
	return nil
}

// keys returns the actions for the lesson and the present mode.
func (m *stepModel) keys() page.KeyMap {
	keys := keysFor(m.common, *m.Lesson(), m.Mode())
	if m.Current().IsTask {
		keys = page.ChallengeKeys()
	}
	if m.HidesState() {
		keys = slices.Insert(keys, 1, page.ShowPictureKey())
	}
	if m.CanSkipTask() {
		keys = slices.Insert(keys, 0, page.SkipTaskKey())
	}
	if m.own.areKept() {
		return slices.Insert(keys, 0, page.PlayOwnNodesKey())
	}
	return keys
}

func keysFor(c *page.Common, ex kit.Exercise, mode kit.Mode) page.KeyMap {
	switch {
	case ex.ID == play.OwnNodesID:
		return page.PlaygroundKeys().Without(page.SaveScenario, page.SaveTest, page.SearchFaults)
	case ex.Free:
		isMissing := func(b page.Binding) bool { return b.Action == page.SearchFaults && !c.CanSearch }
		return slices.DeleteFunc(page.PlaygroundKeys(), isMissing)
	case ex.Shown:
		return page.DemoKeys()
	case ex.Challenge && ex.Searchable && c.CanSearch:
		return append(page.KeyMap{page.FaultSearchKey()}, page.ChallengeKeys()...)
	case ex.Challenge:
		return page.ChallengeKeys()
	case mode == kit.Goal:
		return page.GoalModeKeys()
	}
	return page.LessonKeys()
}
