package lesson

import (
	"cmp"
	"slices"
	"time"

	"github.com/charmbracelet/bubbles/key"
	tea "github.com/charmbracelet/bubbletea"

	"redislab/lab/view"
	"redislab/tui/internal/draw/lanes"
	"redislab/tui/internal/lesson/step"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// The votes of an election take about a millisecond, so no clock is slow enough to show them. Instead, the page keeps a frame for each
// beat and shows one after the other. Meanwhile it slows the lab's clock, so that the lab doesn't run away from the picture.

const (
	beatTickInterval = 100 * time.Millisecond // time between two pictures of a beat
	ticksPerBeat     = 15                     // pictures of one beat
	replayClockSpeed = 0.03                   // of the lab's clock meanwhile
	captionDuration  = 15 * time.Second       // how long a playground shows the last caption
)

type beatTickMsg struct{}

// replayFrame is what all parts show during one beat.
type replayFrame struct {
	view         view.View
	lastEventSeq uint64 // of the last event
	election     lanes.Election
}

// electionReplay is the latest election, and how much of it the learner has seen.
type electionReplay struct {
	master    string // with began, it identifies the failover
	startedAt time.Time
	step      int // of the lesson in which a replica was promoted, and until then in which it began
	latest    lanes.Election
	frames    []replayFrame // one for each beat
	shownAt   time.Time     // on the lab's clock, which can't be slowed for real servers: when a frame was last added or shown

	frameIndex, ticks int  // the frame shown last, and for how long
	showsFrame        bool // the page shows that frame instead of the present
	paused            bool // the learner moves on by keys
	skipped           bool // later beats are not held either
}

// holdsLab reports whether the election is shown for the first time. In a later replay, the lab goes on.
func (r *electionReplay) holdsLab() bool { return r.showsFrame && !r.skipped }

// replayDirector decides which frame the page shows.
type replayDirector struct {
	electionReplay
	beforePromotion  replayFrame   // the latest frame in which no replica was promoted
	prevView         view.View     // the view before the present one
	timeoutFrames    []replayFrame // while the timeout ran
	ticking          bool
	slowedClock      bool      // it has changed the clock's speed
	pausedClock      bool      // it has paused the clock
	deferredVerdicts []tea.Msg // verdicts that would tell the end too early
}

// updateReplay takes a new view: it adds frames for the election's new beats, and begins to show them. first is set for a lab's first view.
func (m *stageModel) updateReplay(first bool) tea.Cmd {
	m.redirects.add(m.stepNow(), m.seen.view.Redirects)
	d, present := &m.replay, replayFrame{view: m.seen.view}
	if n := len(m.seen.timeline.events); n > 0 {
		present.lastEventSeq = m.seen.timeline.events[n-1].Seq
	}
	f, ok := m.failoverToShow()
	if ok {
		if f.Master != d.master || !failoverStart(f).Equal(d.startedAt) {
			// A step with many failovers would take too long.
			again := len(d.frames) > 0 && d.step == m.stepNow() && !m.step.Lesson().Free
			d.electionReplay = electionReplay{master: f.Master, startedAt: failoverStart(f), step: m.stepNow(), frameIndex: -1, skipped: first || again || m.run.isFastForwarding()}
			if m.keyMarker = (keyMarker{}); first && m.stepNow() > 0 { // it belongs to a step that the lab has skipped
				d.step = -1
			}
		}
		wasOpen := len(d.latest.Beats) > 0 && !d.latest.HasPromoted()
		d.latest = lanes.ElectionOf(f, m.seen.view)
		if wasOpen && d.latest.HasPromoted() {
			d.step = m.stepNow()
		}
	}
	if !f.Replaced() && !promotedSince(d.prevView, m.seen.view) { // the events and the nodes' answers may each be first to tell
		d.beforePromotion = present
	}
	for i := len(d.frames); i < len(d.latest.Beats); i++ {
		d.frames, d.shownAt = append(d.frames, m.frameOf(i, present)), m.seen.view.At
	}
	if d.showsFrame {
		d.shownAt = m.seen.view.At
	}
	if d.prevView = m.seen.view; d.latest.HasPromoted() {
		d.beforePromotion = present
	}
	if _, waits := lanes.PendingElection(m.seen.view); !waits {
		d.timeoutFrames = nil
	} else if len(d.timeoutFrames) < maxEvents {
		d.timeoutFrames = append(d.timeoutFrames, present)
	}
	if d.frameIndex < 0 && d.latest.HasBeat(lanes.BeatSilence) { // it was shown as it happened
		d.frameIndex = 0
	}
	mustSkip := m.step.MustReset() || m.step.HidesState() // the learner needs to read why, or may not see it
	if mustSkip && !d.skipped {
		d.showsFrame, d.paused, d.skipped = false, false, true
	}
	if !d.showsFrame && !d.skipped && d.frameIndex+1 < len(d.frames) {
		d.frameIndex, d.ticks, d.showsFrame = d.frameIndex+1, 0, true
	}
	return m.syncLabClock()
}

// failoverToShow returns the latest failover, or the one that is being shown.
func (m *stageModel) failoverToShow() (f view.Failover, ok bool) {
	for _, f = range m.seen.failovers() {
		if ok = true; m.replay.showsFrame && f.Master == m.replay.master && failoverStart(f).Equal(m.replay.startedAt) {
			break
		}
	}
	return f, ok
}

// promotedSince reports whether a node that was a running replica is a master now.
func promotedSince(before, now view.View) bool {
	return slices.ContainsFunc(now.Nodes, func(n view.NodeView) bool {
		return n.Role == view.Master && slices.ContainsFunc(before.Nodes, func(o view.NodeView) bool { return o.ID == n.ID && o.Role == view.Replica && !o.Ended() })
	})
}

// frameOf returns the frame for a new beat.
func (m *stageModel) frameOf(i int, present replayFrame) replayFrame {
	d := &m.replay
	e, f := d.latest, present
	e.Beats = e.Beats[: i+1 : i+1]
	if i == 0 && len(d.timeoutFrames) > 0 {
		f = d.timeoutFrames[len(d.timeoutFrames)/2]
	} else if !e.HasPromoted() && len(d.beforePromotion.view.Nodes) > 0 {
		f = d.beforePromotion
	}
	b := e.Beats[i]
	if i > 0 && e.HasPromoted() && e.ClientAffected && b.Name != view.StageWrites { // clients have a beat of their own
		last := d.frames[i-1]
		if !d.showsFrame && i == d.frameIndex+1 { // the present was on the screen, and an outage must not get shorter
			last.view = d.prevView
		}
		f.view.At, f.view.Clients, f.view.Loads, f.view.Redirects, f.lastEventSeq = last.view.At, last.view.Clients, last.view.Loads, nil, last.lastEventSeq
	}
	f.lastEventSeq, f.election = cmp.Or(b.Seq, f.lastEventSeq), e
	return f
}

// advanceReplay moves on within the frame, and then to the next frame or to the present.
func (m *stageModel) advanceReplay() tea.Cmd {
	d := &m.replay
	if d.ticking = false; m.run.session == nil {
		return nil
	}
	switch {
	case !d.showsFrame:
	case d.ticks < ticksPerBeat-1:
		d.ticks++
	case d.paused:
	default:
		return m.showNextBeat()
	}
	return m.syncLabClock()
}

// syncLabClock makes the lab follow the show. It leaves a speed or a pause that somebody else has set alone.
func (m *stageModel) syncLabClock() tea.Cmd {
	d := &m.replay
	holds := d.holdsLab()
	m.run.gate.setHeld(holds)
	if clock, ok := m.run.clock(); ok {
		switch {
		case holds && clock.Speed() == 1:
			clock.SetSpeed(replayClockSpeed)
		case !holds && d.slowedClock && clock.Speed() == replayClockSpeed:
			clock.SetSpeed(1)
		}
		stops := d.paused && (holds || !d.showsFrame)
		switch {
		case stops && !clock.Paused():
			clock.Pause()
			d.pausedClock = true
		case !stops && d.pausedClock:
			clock.Resume()
			d.pausedClock = false
		}
		d.slowedClock = holds
	}
	if d.showsFrame && !d.ticking && (!d.paused || d.ticks < ticksPerBeat-1) {
		d.ticking = true
		return m.run.sendAfter(beatTickInterval, beatTickMsg{})
	}
	return nil
}

// endReplay ends the show without its verdicts, and gives the lab its clock back.
func (m *stageModel) endReplay() {
	if m.replay.electionReplay, m.replay.deferredVerdicts = (electionReplay{}), nil; m.run.session != nil {
		m.syncLabClock()
	}
}

// deferVerdict keeps the verdict on a step back while its election is shown. It reports whether it has.
func (m *stageModel) deferVerdict(msg tea.Msg) bool {
	_, isDone := msg.(operationDoneMsg)
	_, isChecked := msg.(step.Checked)
	d := &m.replay
	if !d.showsFrame || d.skipped || !isChecked && (!isDone || m.step.Work() == step.LabCommand) {
		return false
	}
	d.deferredVerdicts = append(d.deferredVerdicts, msg)
	return true
}

// nextVerdict removes and returns the oldest verdict that was kept back. It returns nil while the election is shown.
func (m *stageModel) nextVerdict() (msg tea.Msg) {
	if d := &m.replay; len(d.deferredVerdicts) > 0 && (!d.showsFrame || d.skipped) {
		msg, d.deferredVerdicts = d.deferredVerdicts[0], d.deferredVerdicts[1:]
	}
	return msg
}

// electionInProgress reports whether a master is being replaced, or the timeout for that runs.
func (m *stageModel) electionInProgress() bool {
	_, waits := lanes.PendingElection(m.seen.view)
	e := m.replay.latest
	return waits || len(e.Beats) > 0 && !e.IsOver && len(e.WithoutStale(m.seen.view).Beats) > 0
}

// replayable reports whether the arrow keys step through an election.
func (m *stageModel) replayable() bool {
	return len(m.replay.frames) > 0 && m.replay.step == m.stepNow()
}

// handleReplayKey handles the keys that pause an election, step through it, and return to the present.
func (m *stageModel) handleReplayKey(pressed string) (tea.Cmd, bool) {
	if m.run.session == nil || m.step.HidesState() {
		return nil, false
	}
	d := &m.replay
	switch last := len(d.frames) - 1; {
	case pressed == " " && (d.showsFrame || d.paused || m.electionInProgress()):
		d.paused = !d.paused
	case pressed == "left" && !d.showsFrame && m.replayable():
		d.frameIndex, d.ticks, d.showsFrame, d.paused, d.skipped = last, 0, true, true, d.skipped || d.latest.IsOver || !m.electionInProgress()
	case pressed == "left" && d.showsFrame:
		d.frameIndex, d.ticks, d.paused = max(0, d.frameIndex-1), 0, true
	case pressed == "right" && d.showsFrame && d.frameIndex < last:
		d.frameIndex, d.ticks = d.frameIndex+1, 0
	case pressed == "right" && (d.showsFrame || d.paused): // nothing later has happened yet
	case pressed == "esc" && d.showsFrame:
		return m.skipReplay(), true
	default:
		return nil, false
	}
	return m.syncLabClock(), true
}

// skipReplay returns to the present.
func (m *stageModel) skipReplay() tea.Cmd {
	d := &m.replay
	d.showsFrame, d.paused, d.skipped = false, false, true
	return m.syncLabClock()
}

// showNextBeat ends the frame on the screen.
func (m *stageModel) showNextBeat() tea.Cmd {
	d := &m.replay
	if d.frameIndex+1 < len(d.frames) {
		d.frameIndex, d.ticks = d.frameIndex+1, 0
	} else {
		d.showsFrame, d.paused = false, false
	}
	return m.syncLabClock()
}

// electionHints returns the hints for the keys of handleReplayKey.
func (m *stageModel) electionHints(arrowsTaken bool) []key.Binding {
	lang, d := m.common.Lang, &m.replay
	pause := widget.KeyHint("space", i18n.TypingPause.In(lang))
	if d.paused {
		pause = widget.KeyHint("space", i18n.TypingResume.In(lang))
	}
	arrows := widget.KeyHint("←→", i18n.ReplayStepThrough.In(lang))
	switch {
	case m.step.HidesState():
	case d.holdsLab():
		return []key.Binding{pause, widget.KeyHint("esc", i18n.ReplaySkip.In(lang)), arrows}
	case d.showsFrame:
		return []key.Binding{arrows, pause}
	case d.paused || m.electionInProgress():
		return []key.Binding{pause}
	case m.replayable() && !arrowsTaken:
		return []key.Binding{widget.KeyHint("←", i18n.Replay.In(lang))}
	}
	return nil
}

// shownElection returns the election that the stage shows, and how far its last beat has got.
func (m *stageModel) shownElection() (e lanes.Election, progress float64) {
	d := &m.replay
	if d.showsFrame {
		e = d.frames[d.frameIndex].election
		e.ClientAffected = d.latest.ClientAffected
		return e, float64(d.ticks) / ticksPerBeat
	}
	e = d.latest.WithoutStale(m.seen.view)
	if next, waits := lanes.PendingElection(m.seen.view); waits && (len(e.Beats) == 0 || e.IsOver || e.OldMaster != next.OldMaster) {
		return next, 1
	}
	if (e.IsOver || e.HasPromoted()) && d.step != m.stepNow() { // its last beats may never come
		return lanes.Election{}, 1
	}
	if e.IsOver && len(e.Beats) > 0 && (m.seen.isResharding() || m.seen.masterFailing() ||
		m.seen.picture.HasSlotsLeftOpen(m.seen.view) ||
		m.step.Lesson().Free && m.seen.view.At.Sub(d.shownAt) > captionDuration) {
		return lanes.Election{}, 1
	}
	return e, 1
}

// clockLabel returns the clock's state for the header, or "" if the clock runs at normal speed.
func (m *stageModel) clockLabel() string {
	clock, ok := m.run.clock()
	switch d := m.replay; {
	case d.showsFrame && d.skipped:
		return i18n.Replay.In(m.common.Lang)
	case d.showsFrame && !d.paused:
		return i18n.SlowMotion.In(m.common.Lang)
	case !ok:
		return ""
	case clock.Paused():
		return i18n.ClockPausedMark.In(m.common.Lang)
	case clock.Speed() == 1:
		return ""
	}
	return i18n.ClockKeyLabel.In(m.common.Lang) + " " + formatSpeed(clock.Speed())
}

// electionStalledAfter is how long an election may make no progress before the page says why.
const electionStalledAfter = 3 * time.Second

// isStalled reports whether a master has failed, and its election makes no progress.
func (m *stageModel) isStalled() bool {
	d := &m.replay
	if d.showsFrame || len(d.frames) == 0 || d.latest.HasPromoted() {
		return false
	}
	return m.seen.masterFailing() && m.seen.view.At.Sub(d.frames[len(d.frames)-1].view.At) > electionStalledAfter
}
