package lesson

import (
	"context"
	"fmt"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/lab"
	"redislab/lab/say"
	"redislab/tui/i18n"
	"redislab/tui/internal/kept"
	"redislab/tui/internal/transcript"
)

// ownNodes is what a hands-on lesson needs to keep the learner's nodes. Other lessons have the zero value.
type ownNodes struct {
	history    *kept.History
	start      kept.Start   // of the lab that runs, starts, or has failed to
	keeper     *kept.Keeper // nil while no lab runs
	continues  bool         // start is where the learner was last, and not a checkpoint that they chose
	isSaving   bool         // the page waits for a save
	heldKeys   []tea.KeyMsg // pressed meanwhile
	asksToMove bool         // no lab starts until the learner has answered: see ask_first.go
}

func (o ownNodes) areKept() bool { return o.history != nil }

// beginsFinished reports whether the lab starts after the lesson's last step.
func (o ownNodes) beginsFinished() bool { return o.areKept() && o.history.IsFinished(o.start) }

// startLab starts the lesson's lab, with the learner's nodes if it keeps any. A learner who wants to continue a step
// that can't be resumed gets the start of that step.
func (o ownNodes) startLab(ctx context.Context, open func(kit.Exercise) (Session, error), ex kit.Exercise) startedMsg {
	if !o.areKept() {
		return startSession(ctx, open, ex)
	}
	restored, keeper, err := o.history.Open(ex, o.start)
	if err != nil {
		return startedMsg{err: err}
	}
	started := startSession(ctx, open, restored)
	if started.err != nil {
		return started
	}
	started.keeper = keeper
	stepStart, hasStepStart := keeper.Retake()
	if !o.continues || !hasStepStart || started.session.(kept.Session).CanResume() {
		return started
	}
	if err := started.session.Close(); err != nil {
		return startedMsg{err: err}
	}
	o.start, o.continues = stepStart, false
	started = o.startLab(ctx, open, ex)
	if started.err == nil {
		started.keeper.Origin = kept.Retaken
	}
	return started
}

// Messages to the root.
type (
	// OpenAt opens a hands-on lesson at another step, which may belong to another part of a document.
	OpenAt struct {
		History *kept.History
		Start   kept.Start
	}
	// OpenPlayground opens a playground.
	OpenPlayground struct{ Playground kit.Exercise }
)

// KeepNodes makes the page begin at a start of a history, and add to that history. Call it before Init.
// The sessions must implement kept.Session.
func (m *Model) KeepNodes(h *kept.History, s kept.Start) {
	m.run.own = ownNodes{history: h, start: s, continues: s == h.Current().Start()}
}

// retryStart starts the lab again after a failure. A learner who wanted to continue gets the newest nodes: the other
// terminal that had the ports may have saved since.
func (m *Model) retryStart() tea.Cmd {
	own := m.run.own
	current := own.history.Current()
	if own.continues && current.ID != own.start.From.ID {
		return m.stopLab(OpenAt{own.history, current.Start()})
	}
	return m.restart(restartMsg{})
}

// saveRequest is a save that the learner waits for.
type saveRequest struct {
	save   func() error
	then   func() tea.Cmd
	isLast bool // the nodes end afterwards
}

type savedMsg struct {
	request saveRequest
	err     error
}

// saveFirst saves in the background. The nodes keep running, so that the learner has a choice if that fails.
func (m *Model) saveFirst(r saveRequest) tea.Cmd {
	if !m.run.own.keeper.IsActive() {
		return r.then()
	}
	m.run.own.isSaving = true
	m.menus.closeAll()
	return m.run.withSpinner(func() tea.Msg { return savedMsg{r, r.save()} })
}

// saveOnLeaving is saveFirst for a lab that the learner leaves.
func (m *Model) saveOnLeaving(then func() tea.Cmd) tea.Cmd {
	return m.saveFirst(saveRequest{save: m.run.own.keeper.Leave, then: then, isLast: true})
}

func (m *Model) handleSaved(msg savedMsg) tea.Cmd {
	held := m.run.own.heldKeys
	m.run.own.isSaving, m.run.own.heldKeys = false, nil
	if msg.err == nil {
		cmd := msg.request.then()
		for _, key := range held {
			cmd = tea.Batch(cmd, m.handleKey(key))
		}
		return cmd
	}
	m.step.cancelSolving()
	lang, r := m.common.Lang, msg.request
	without := i18n.NotSavedGoOn
	if r.isLast {
		without = i18n.NotSavedDiscard
	}
	giveUp := func() tea.Cmd {
		if r.isLast {
			m.run.own.keeper.Discard()
		}
		return r.then()
	}
	m.inspector = nil // it would take the menu's keys, and so would the pager
	m.panel.closePager()
	m.menus.offer(i18n.NotSavedTitle.In(lang), say.In(lang, msg.err), []choice{
		{label: i18n.Retry.In(lang), pick: func() tea.Cmd { return m.saveFirst(r) }},
		{label: i18n.NotSavedStay.In(lang), pick: func() tea.Cmd { return nil }},
		{label: without.In(lang), pick: giveUp},
	})
	return nil
}

// nextStep saves the start of the next step, and goes there.
func (m *Model) nextStep() tea.Cmd {
	if !m.layout().isBeside { // the text and its question need the room
		m.panel.close()
	}
	return m.saveFirst(saveRequest{save: m.run.own.keeper.Enter, then: m.step.nextStep})
}

// warnIfUnsaved reports a failed save that the learner didn't wait for.
func (m *stepModel) warnIfUnsaved() {
	if err := m.run.own.keeper.Err(); err != nil {
		text := "✗ " + errorLine(m.common.Lang, err)
		m.notice.set(text)
		m.console.Print(text)
	}
}

// showOrigin says where the nodes come from.
func (m *Model) showOrigin() {
	own, lang := m.run.own, m.common.Lang
	from, text := own.start.From, ""
	switch own.keeper.Origin {
	case kept.FirstNodes:
		return
	case kept.Lost:
		text = i18n.NodesLost.In(lang)
	case kept.Retaken:
		text = i18n.NodesRetaken.In(lang)
	case kept.NewNodes:
		text = i18n.NodesNew.In(lang)
	case kept.AsLeft:
		text = i18n.NodesKept.In(lang)
	case kept.Interrupted:
		text = fmt.Sprintf(i18n.NodesInterrupted.In(lang), savedAt(from))
	case kept.Replayed:
		text = fmt.Sprintf(i18n.NodesReplayed.In(lang), m.step.mention(from.Step))
	case kept.Restored:
		text = fmt.Sprintf(i18n.NodesRestored.In(lang), savedAt(from))
		if own.keeper.Undo().Exists() {
			text += i18n.NodesUndoHint.In(lang)
		}
	}
	m.log.Say(transcript.Strong, text)
	if own.keeper.Origin == kept.Retaken {
		m.console.Print(i18n.NodesRetakenWhy.In(lang))
	} else if from.Exists() {
		m.console.Print(i18n.NodesRestarted.In(lang))
	}
}

// savedAt returns the time of a checkpoint, with its day unless that is today.
func savedAt(c kept.Checkpoint) string {
	if c.At.Format(time.DateOnly) == time.Now().Format(time.DateOnly) {
		return c.At.Format(time.TimeOnly)
	}
	return c.At.Format("2006-01-02 15:04")
}

// canPlayOwnNodes reports whether the learner may take their nodes to the playground.
func (m *stepModel) canPlayOwnNodes() bool { return m.run.own.areKept() && m.phase == phaseFinished }

// copiedMsg has a copy of the learner's nodes for the playground.
type copiedMsg struct {
	moment *lab.Moment
	err    error
}

// playOwnNodes opens a copy of the learner's nodes in the playground.
func (m *Model) playOwnNodes() tea.Cmd {
	if !m.step.canPlayOwnNodes() {
		m.notice.say(i18n.PlayAfterLastStep)
		return nil
	}
	keeper := m.run.own.keeper
	m.run.own.isSaving = true
	return m.run.withSpinner(func() tea.Msg {
		moment, err := keeper.Copy()
		return copiedMsg{moment, err}
	})
}

func (m *Model) handleCopied(msg copiedMsg) tea.Cmd {
	m.run.own.isSaving, m.run.own.heldKeys = false, nil
	if msg.err != nil {
		m.step.err = msg.err
		return nil
	}
	return m.Close(OpenPlayground{play.OnOwnNodes(msg.moment)})
}
