package lesson

import (
	"cmp"
	"slices"
	"time"

	"github.com/charmbracelet/bubbles/key"
	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/tui/i18n"
	"redislab/tui/lanes"
	"redislab/tui/widget"
)

// The votes of an election take about a millisecond, so no clock is slow enough to show them. Instead, the page keeps a frame for each
// beat and shows one after the other. Meanwhile it slows the lab's clock, so that the lab doesn't run away from the picture.

const (
	beatInterval    = 100 * time.Millisecond // time between two pictures of a beat
	beatTicks       = 15                     // pictures of one beat
	beatSpeed       = 0.03                   // of the lab's clock meanwhile
	captionDuration = 15 * time.Second       // how long a playground shows the last caption
)

type beatMsg struct{}

// frame is what all panes show during one beat.
type frame struct {
	view     lab.View
	seq      uint64 // of the last event
	results  []kit.Result
	election lanes.Election
}

// replay is the latest election, and how much of it the learner has seen.
type replay struct {
	master string // with began, it identifies the failover
	began  time.Time
	step   int // of the lesson in which it began
	now    lanes.Election
	frames []frame // one for each beat

	at, ticks int  // the frame shown last, and for how long
	held      bool // the page shows that frame instead of the present
	paused    bool // the learner moves on by keys
	skipped   bool // later beats are not held either
}

// director decides which frame the page shows.
type director struct {
	replay
	before  frame    // the latest frame in which no replica was promoted
	last    lab.View // the view before the present one
	silence []frame  // while the timeout ran
	ticking bool
	slowed  bool      // it has changed the clock's speed
	stopped bool      // it has paused the clock
	waiting []tea.Msg // verdicts that would tell the end too early
}

// updateReplay takes a new view: it adds frames for the election's new beats, and begins to show them. first is set for a lab's first view.
func (m *Model) updateReplay(first bool) tea.Cmd {
	d, present := &m.director, frame{view: m.view, results: slices.Clone(m.state().results)}
	if n := len(m.timeline.events); n > 0 {
		present.seq = m.timeline.events[n-1].Seq
	}
	f, ok := m.failoverToShow()
	if ok {
		if f.Master != d.master || !began(f).Equal(d.began) {
			again := len(d.frames) > 0 && d.step == m.at && !m.ex.Free // a step with many failovers would take too long
			d.replay = replay{master: f.Master, began: began(f), step: m.at, at: -1, skipped: first || again || m.isFastForwarding()}
			if m.keyMarker = (keyMarker{}); first && m.at > 0 { // it belongs to a step that the lab has skipped
				d.step = -1
			}
		}
		d.now = lanes.ElectionOf(f, m.view)
	}
	if !f.Replaced() && !promotedSince(d.last, m.view) { // the events and the nodes' answers may each be first to tell
		d.before = present
	}
	for i := len(d.frames); i < len(d.now.Beats); i++ {
		d.frames = append(d.frames, m.frameOf(i, present))
	}
	if d.last = m.view; d.now.Promoted() {
		d.before = present
	}
	if _, waits := lanes.Waiting(m.view); !waits {
		d.silence = nil
	} else if len(d.silence) < maxEvents {
		d.silence = append(d.silence, present)
	}
	if d.at < 0 && d.now.Has(lanes.Silence) { // it was shown as it happened
		d.at = 0
	}
	if m.mustReset() && !d.skipped { // the learner needs to read why
		d.held, d.paused, d.skipped = false, false, true
	}
	if !d.held && !d.skipped && d.at+1 < len(d.frames) {
		d.at, d.ticks, d.held = d.at+1, 0, true
	}
	if m.electionInProgress() {
		m.switchToChecks() // the lab has typed its line
	}
	return m.syncLabClock()
}

// failoverToShow returns the latest failover, or the one that is being shown.
func (m *Model) failoverToShow() (f lab.Failover, ok bool) {
	for _, f = range m.failovers() {
		if ok = true; m.director.held && f.Master == m.director.master && began(f).Equal(m.director.began) {
			break
		}
	}
	return f, ok
}

// promotedSince reports whether a node that was a running replica is a master now.
func promotedSince(before, now lab.View) bool {
	return slices.ContainsFunc(now.Nodes, func(n lab.NodeView) bool {
		return n.Role == lab.Master && slices.ContainsFunc(before.Nodes, func(o lab.NodeView) bool { return o.ID == n.ID && o.Role == lab.Replica && !o.Ended() })
	})
}

// frameOf returns the frame for a new beat.
func (m *Model) frameOf(i int, present frame) frame {
	d := &m.director
	e, f := d.now, present
	e.Beats = e.Beats[: i+1 : i+1]
	if i == 0 && len(d.silence) > 0 {
		f = d.silence[len(d.silence)/2]
	} else if !e.Promoted() && len(d.before.view.Nodes) > 0 {
		f = d.before
	}
	b := e.Beats[i]
	if i > 0 && e.Promoted() && e.Client && b.Name != lab.StageWrites { // clients have a beat of their own
		last := d.frames[i-1]
		f.view.At, f.view.Clients, f.view.Loads, f.view.Redirects, f.seq = last.view.At, last.view.Clients, last.view.Loads, nil, last.seq
	}
	f.seq, f.election = cmp.Or(b.Seq, f.seq), e
	return f
}

// isFastForwarding reports whether somebody has made the lab's clock run fast, and so doesn't want to watch.
func (m *Model) isFastForwarding() bool {
	clock, ok := m.session.Clock()
	return ok && clock.Speed() > 1
}

// tick moves on within the frame, and then to the next frame or to the present.
func (m *Model) tick() tea.Cmd {
	d := &m.director
	if d.ticking = false; m.session == nil {
		return nil
	}
	switch {
	case !d.held:
	case d.ticks < beatTicks-1:
		d.ticks++
	case d.paused:
	case d.at+1 < len(d.frames):
		d.at, d.ticks = d.at+1, 0
	default:
		d.held = false
	}
	return m.syncLabClock()
}

// syncLabClock makes the lab follow the show. It leaves a speed or a pause that somebody else has set alone.
func (m *Model) syncLabClock() tea.Cmd {
	d, cmds := &m.director, []tea.Cmd{}
	holds := d.held && !d.skipped // in a replay the lab goes on
	m.pace.hold(holds)
	if clock, ok := m.session.Clock(); ok {
		switch {
		case holds && clock.Speed() == 1:
			clock.SetSpeed(beatSpeed)
		case !holds && d.slowed && clock.Speed() == beatSpeed:
			clock.SetSpeed(1)
		}
		stops := d.paused && (holds || !d.held)
		switch {
		case stops && !clock.Paused():
			clock.Pause()
			d.stopped = true
		case !stops && d.stopped:
			clock.Resume()
			d.stopped = false
		}
		d.slowed = holds
	}
	if d.held && !d.ticking && (!d.paused || d.ticks < beatTicks-1) {
		gen := m.gen
		d.ticking = true
		cmds = append(cmds, m.common.Later(tea.Tick(beatInterval, func(time.Time) tea.Msg { return sessionMsg{gen, beatMsg{}} })))
	}
	for ; !holds && len(d.waiting) > 0; d.waiting = d.waiting[1:] {
		cmds = append(cmds, m.handle(d.waiting[0]))
	}
	return tea.Batch(cmds...)
}

// endReplay ends the show without its verdicts, and gives the lab its clock back.
func (m *Model) endReplay() {
	if m.director.replay, m.director.waiting = (replay{}), nil; m.session != nil {
		m.syncLabClock()
	}
}

// deferVerdict keeps the verdict on a step back while its election is shown. It reports whether it has.
func (m *Model) deferVerdict(msg tea.Msg) bool {
	done, isDone := msg.(doneMsg)
	_, isChecked := msg.(checkedMsg)
	d := &m.director
	if !d.held || d.skipped || !isChecked && (!isDone || done.op == opLab) {
		return false
	}
	d.waiting = append(d.waiting, msg)
	return true
}

// electionInProgress reports whether a master is being replaced, or the timeout for that runs.
func (m *Model) electionInProgress() bool {
	_, waits := lanes.Waiting(m.view)
	e := m.director.now
	return waits || len(e.Beats) > 0 && !e.Over && len(e.Current(m.view).Beats) > 0
}

// replayable reports whether the arrow keys step through an election.
func (m *Model) replayable() bool {
	return len(m.director.frames) > 0 && m.director.step == m.at && m.readingStep == m.at
}

// eventsViewTakesArrows reports whether the arrows to the left and right belong to the events pane.
func (m *Model) eventsViewTakesArrows() bool {
	return m.focus == eventsPane && (m.eventsView == eventList || m.eventsView == slotMap || m.eventsView == failoverLanes && m.axis.Cell > 0)
}

// electionKey handles the keys that pause an election, step through it, and return to the present.
func (m *Model) electionKey(pressed string) (tea.Cmd, bool) {
	d := &m.director
	if m.session == nil || m.focus == consolePane && !m.console.Empty() || m.eventsViewTakesArrows() && !d.held && pressed != " " {
		return nil, false
	}
	switch last := len(d.frames) - 1; {
	case pressed == " " && (d.held || d.paused || m.electionInProgress() && !m.textIsCut()):
		d.paused = !d.paused
	case pressed == "left" && !d.held && m.replayable():
		d.at, d.ticks, d.held, d.paused, d.skipped = last, 0, true, true, d.skipped || d.now.Over || !m.electionInProgress()
	case pressed == "left" && d.held:
		d.at, d.ticks, d.paused = max(0, d.at-1), 0, true
	case pressed == "right" && d.held && d.at < last:
		d.at, d.ticks = d.at+1, 0
	case pressed == "right" && (d.held || d.paused): // nothing later has happened yet
	case (pressed == "enter" || pressed == "esc") && d.held:
		d.held, d.paused, d.skipped = false, false, true
	default:
		return nil, false
	}
	return m.syncLabClock(), true
}

// electionHints returns the hints for these keys.
func (m *Model) electionHints() []key.Binding {
	lang, d := m.common.Lang, &m.director
	pause := widget.Hint("space", map[bool]string{false: i18n.PacePause.In(lang), true: i18n.PaceResume.In(lang)}[d.paused])
	switch {
	case d.held:
		return []key.Binding{pause, widget.Hint("←→", i18n.ReplaySteps.In(lang)), widget.Hint("enter", map[bool]string{false: i18n.ReplaySkip.In(lang), true: i18n.ReplayEnd.In(lang)}[d.skipped])}
	case d.paused || m.electionInProgress() && !m.textIsCut():
		return []key.Binding{pause}
	case m.replayable() && !m.eventsViewTakesArrows():
		return []key.Binding{widget.Hint("←", i18n.Replay.In(lang))}
	}
	return nil
}

// atHeldFrame returns the page as it was in the frame that is held, so that all panes tell of the same moment.
func (m *Model) atHeldFrame() *Model {
	d := &m.director
	if !d.held {
		return m
	}
	then, f := *m, d.frames[d.at]
	then.view = f.view
	if i := slices.IndexFunc(m.timeline.events, func(e lab.Event) bool { return e.Seq > f.seq }); i >= 0 {
		then.timeline.events = m.timeline.events[:i]
	}
	if !d.skipped {
		then.steps = slices.Clone(m.steps)
		then.state().results, then.state().progress = f.results, ""
	}
	return &then
}

// election returns the election that the stage shows, and how far its last beat has got.
func (m *Model) election() (e lanes.Election, progress float64) {
	d := &m.director
	if d.held {
		e = d.frames[d.at].election
		e.Client = d.now.Client
		return e, float64(d.ticks) / beatTicks
	}
	e = d.now.Current(m.view)
	if next, waits := lanes.Waiting(m.view); waits && (len(e.Beats) == 0 || e.Over || e.From != next.From) {
		return next, 1
	}
	if e.Over && len(e.Beats) > 0 && (d.step != m.at || m.stage.Moving(m.view) || m.masterFailing() ||
		m.ex.Free && m.view.At.Sub(d.frames[len(d.frames)-1].view.At) > captionDuration) {
		return lanes.Election{}, 1
	}
	return e, 1
}
