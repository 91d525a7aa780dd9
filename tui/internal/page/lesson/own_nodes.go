package lesson

import (
	"context"
	"fmt"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/lab/say"
	"redislab/tui/internal/lesson/step"
	"redislab/tui/internal/lesson/transcript"
	"redislab/tui/internal/page"
	"redislab/tui/internal/saved/kept"
	"redislab/tui/internal/ui/i18n"
)

// ownNodes saves and restores the learner's nodes, and asks the questions that go with that. Nothing else in the page
// touches a history or a keeper. In a lesson that keeps no nodes, it just lets everything go ahead.
type ownNodes struct {
	common *page.Common
	run    *labRun
	notice *noticeLine
	menus  *menusModel
	step   *stepModel
	page   labPage

	ownStart
	keeper   *kept.Keeper // nil while no lab runs
	isSaving bool         // the page waits for a save
	heldKeys []tea.KeyMsg // pressed meanwhile
}

// labPage is what ownNodes needs of the page.
type labPage interface {
	Init() tea.Cmd
	stopLab(next tea.Msg) tea.Cmd
	restart(restartMsg) tea.Cmd
	leaveNow() tea.Cmd
	handleKey(tea.KeyMsg) tea.Cmd
	makeRoomForMenu()
}

// ownStart says with which nodes a lab starts.
type ownStart struct {
	history   *kept.History // nil if the lesson keeps no nodes
	start     kept.Start    // of the lab that runs, starts, or has failed to
	continues bool          // start is where the learner was last, and not a checkpoint that they chose
}

// areRestored reports whether the lab starts from saved nodes.
func (o *ownNodes) areRestored() bool { return o.start.From.Exists() }

func (o ownStart) areKept() bool { return o.history != nil }

func (o ownStart) keepsSettings() bool { return o.areKept() && o.history.KeepsSettings() }

// started tells the step machine how far the nodes of a new lab have got.
func (o *ownNodes) started() step.Started {
	if !o.areKept() {
		return step.Started{}
	}
	s := o.run.session.(kept.Session)
	return step.Started{IsFinished: o.history.IsFinished(o.start), IsUsed: s.HasBegunTask(), IsBuilding: s.IsBuilding()}
}

// starter returns the function that starts the lesson's lab in the background.
func (o *ownNodes) starter(open func(kit.Exercise) (Session, error)) func(context.Context) startedMsg {
	from, ex := o.ownStart, *o.step.Lesson()
	return func(ctx context.Context) startedMsg { return from.startLab(ctx, open, ex) }
}

// setKeeper ends a start or a shutdown.
func (o *ownNodes) setKeeper(k *kept.Keeper) {
	o.keeper, o.isSaving = k, false
	if k != nil {
		o.start = k.Start()
	}
}

// startLab starts the lesson's lab, with the learner's nodes if it keeps any. A learner who wants to continue a step
// that can't be resumed gets the start of that step.
func (o ownStart) startLab(ctx context.Context, open func(kit.Exercise) (Session, error), ex kit.Exercise) startedMsg {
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
	m.own.ownStart = ownStart{history: h, start: s, continues: s == h.Current().Start()}
	if h.IsFinished(s) && len(h.Lesson.Tasks) > 0 {
		m.step.load(h.Lesson, s.Step, m.step.ChosenMode())
	}
}

// retryStart starts the lab again after a failure. A learner who wanted to continue gets the newest nodes: the other
// terminal that had the ports may have saved since.
func (o *ownNodes) retryStart() tea.Cmd {
	current := o.history.Current()
	if o.continues && current.ID != o.start.From.ID {
		return o.page.stopLab(OpenAt{o.history, current.Start()})
	}
	return o.page.restart(restartMsg{})
}

// saveRequest is a save that the learner waits for.
type saveRequest struct {
	save   func() error
	then   func() tea.Cmd
	isLast bool // the nodes end afterwards
}

// savedMsg ends a save in the background. The page calls it to go on.
type savedMsg func() tea.Cmd

// holdKey keeps a key until a save has ended. It reports whether one is under way.
func (o *ownNodes) holdKey(key tea.KeyMsg) bool {
	if o.isSaving {
		o.heldKeys = append(o.heldKeys, key)
	}
	return o.isSaving
}

// saveFirst saves in the background. The nodes keep running, so that the learner has a choice if that fails.
func (o *ownNodes) saveFirst(r saveRequest) tea.Cmd {
	if !o.keeper.IsActive() {
		return r.then()
	}
	o.isSaving = true
	o.menus.closeAll()
	return o.run.withSpinner(func() tea.Msg {
		err := r.save()
		return savedMsg(func() tea.Cmd { return o.endSave(r, err) })
	})
}

// saveOnLeaving is saveFirst for a lab that the learner leaves.
func (o *ownNodes) saveOnLeaving(then func() tea.Cmd) tea.Cmd {
	return o.saveFirst(saveRequest{save: o.keeper.Leave, then: then, isLast: true})
}

func (o *ownNodes) endSave(r saveRequest, err error) tea.Cmd {
	held := o.heldKeys
	o.isSaving, o.heldKeys = false, nil
	if err == nil {
		cmd := r.then()
		for _, key := range held {
			cmd = tea.Batch(cmd, o.page.handleKey(key))
		}
		return cmd
	}
	o.step.feed(step.TryAlone)
	lang := o.common.Lang
	without := i18n.NotSavedGoOn
	if r.isLast {
		without = i18n.NotSavedDiscard
	}
	giveUp := func() tea.Cmd {
		if r.isLast {
			o.keeper.Discard()
		}
		return r.then()
	}
	o.page.makeRoomForMenu()
	menu := o.menus.offer(i18n.NotSavedTitle.In(lang),
		choice{label: i18n.Retry.In(lang), pick: func() tea.Cmd { return o.saveFirst(r) }},
		choice{label: i18n.NotSavedStay.In(lang)},
		choice{label: without.In(lang), pick: giveUp})
	menu.Text = say.In(lang, err)
	return nil
}

// saveNextStart is saveFirst for the start of the next step.
func (o *ownNodes) saveNextStart(then func() tea.Cmd) tea.Cmd {
	return o.saveFirst(saveRequest{save: o.keeper.Enter, then: then})
}

// passSaver returns the function that saves the nodes in the background, once the step with an index has passed.
func (o *ownNodes) passSaver(index int) func() {
	keeper := o.keeper
	return func() {
		if keeper != nil {
			_ = keeper.Pass(index) // see warnIfUnsaved
		}
	}
}

// saveBeforeRepair saves the nodes in the background. Only the repair waits for that.
func (o *ownNodes) saveBeforeRepair() tea.Cmd {
	keeper := o.keeper
	if !keeper.IsActive() {
		return o.step.feed(step.NodesSaved)
	}
	return o.run.tagWithSession(func() tea.Msg {
		_ = keeper.BeforeRepair() // see warnIfUnsaved
		return savedMsg(func() tea.Cmd {
			o.warnIfUnsaved()
			return o.step.feed(step.NodesSaved)
		})
	})
}

// warnIfUnsaved reports a failed save that the learner didn't wait for.
func (o *ownNodes) warnIfUnsaved() {
	if err := o.keeper.Err(); err != nil {
		text := "✗ " + step.ErrorLine(o.common.Lang, err)
		o.notice.set(text)
		o.step.console.Print(text)
	}
}

// showOrigin says where the nodes come from.
func (o *ownNodes) showOrigin() {
	lang := o.common.Lang
	from, text := o.start.From, ""
	isRetaken := o.keeper.Origin == kept.Retaken && !o.step.Current().IsTask
	switch o.keeper.Origin {
	case kept.FirstNodes:
		return
	case kept.Lost:
		text = i18n.NodesLost.In(lang)
	case kept.Retaken:
		text = i18n.TaskRestored.In(lang)
		if isRetaken {
			text = i18n.NodesRetaken.In(lang)
		}
	case kept.NewNodes:
		text = i18n.NodesNew.In(lang)
	case kept.AsLeft:
		text = i18n.NodesKept.In(lang)
		if o.started().IsBuilding {
			text = i18n.TaskResumed.In(lang)
		}
	case kept.Interrupted:
		text = fmt.Sprintf(i18n.NodesInterrupted.In(lang), savedAt(from))
	case kept.Replayed:
		text = fmt.Sprintf(i18n.NodesReplayed.In(lang), o.step.text.mention(from.Step))
	case kept.Restored:
		text = fmt.Sprintf(i18n.NodesRestored.In(lang), savedAt(from))
		if o.keeper.Undo().Exists() {
			text += i18n.NodesUndoHint.In(lang)
		}
	}
	o.step.text.log.Say(transcript.Strong, text)
	if isRetaken {
		o.step.console.Print(i18n.NodesRetakenWhy.In(lang))
	} else if from.Exists() {
		o.step.console.Print(i18n.NodesRestarted.In(lang))
	}
}

// savedAt returns the time of a checkpoint, with its day unless that is today.
func savedAt(c kept.Checkpoint) string {
	if c.At.Format(time.DateOnly) == time.Now().Format(time.DateOnly) {
		return c.At.Format(time.TimeOnly)
	}
	return c.At.Format("2006-01-02 15:04")
}

// canPlay reports whether the learner may take their nodes to the playground.
func (o *ownNodes) canPlay() bool { return o.areKept() && o.step.IsFinished() }

// play opens a copy of the learner's nodes in the playground.
func (o *ownNodes) play() tea.Cmd {
	keeper := o.keeper
	o.isSaving = true
	return o.run.withSpinner(func() tea.Msg {
		moment, err := keeper.Copy()
		return savedMsg(func() tea.Cmd {
			o.isSaving, o.heldKeys = false, nil
			if err != nil {
				return o.step.feed(step.Failed{Err: err})
			}
			return o.saveOnLeaving(func() tea.Cmd { return o.page.stopLab(OpenPlayground{play.OnOwnNodes(moment)}) })
		})
	})
}
