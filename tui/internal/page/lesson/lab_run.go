package lesson

import (
	"cmp"
	"context"
	"errors"
	"net"
	"sync/atomic"
	"time"

	"github.com/charmbracelet/bubbles/spinner"
	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/base/clock"
	"redislab/tui/internal/page"
	"redislab/tui/internal/saved/kept"
	"redislab/tui/internal/ui/i18n"
)

// sessionToken identifies a session. Each session has its own pointer.
type sessionToken *byte

// sessionMsg is a message that belongs to one session.
type sessionMsg struct {
	gen sessionToken
	msg tea.Msg
}

// HandleOrphanedMsg handles a message whose page no longer exists. If a lab started too late, it closes the lab.
func HandleOrphanedMsg(msg tea.Msg) tea.Cmd {
	s, _ := msg.(sessionMsg)
	if late, ok := s.msg.(startedMsg); ok && late.session != nil {
		return func() tea.Msg { _ = late.session.Close(); return nil } // no page uses this lab any more
	}
	return nil
}

// labRun owns the session, from the start of its lab to the shutdown, and the one operation that may run on it in the background.
type labRun struct {
	common *page.Common
	visit  Visit

	session      Session       // nil while no lab runs
	sessionToken sessionToken  // identifies the session, so that messages of older ones can be dropped
	startDone    chan struct{} // closed when the lab has started, or has failed and is cleaned up
	ctx          context.Context
	stopSession  context.CancelFunc
	unsubscribe  func()
	inbox        *inbox
	gate         *replayGate
	replaying    *atomic.Int64 // the number of the step that the start repeats now; 0 for none

	isBusy    bool // the lab starts or closes, or an operation runs
	isClosing bool
	opGen     int
	cancelOp  context.CancelFunc
	spinner   spinner.Model
}

// reset prepares for a new session.
func (r *labRun) reset() {
	r.ctx, r.stopSession = context.WithCancel(context.Background())
	r.sessionToken, r.isBusy, r.replaying = new(byte), false, new(atomic.Int64)
	r.inbox, r.gate, r.spinner = newInbox(), new(replayGate), newSpinner()
}

// start opens a session and takes its lab to a step. A startedMsg follows.
func (r *labRun) start(startLab func(context.Context) startedMsg, step int) tea.Cmd {
	ctx, cancel := context.WithCancel(r.ctx)
	done := make(chan struct{})
	r.isBusy, r.cancelOp, r.startDone = true, cancel, done
	replaying := r.replaying
	return r.withSpinner(func() tea.Msg {
		defer close(done)
		started := startLab(ctx)
		if started.err != nil {
			return started
		}
		if err := skipToStep(ctx, started.session, step, replaying); err != nil {
			return startedMsg{err: errors.Join(err, started.session.Close())}
		}
		if started.keeper != nil {
			started.keeper.Begin(started.session.(kept.Session))
		}
		return started
	})
}

// startSession opens a session and starts its lab. After an error, nothing is left running.
func startSession(ctx context.Context, open func(kit.Exercise) (Session, error), ex kit.Exercise) startedMsg {
	s, err := open(ex)
	if err != nil {
		return startedMsg{err: err}
	}
	if err := s.Start(ctx); err != nil {
		return startedMsg{err: errors.Join(err, s.Close())}
	}
	return startedMsg{session: s}
}

// skipToStep takes a lab to the given step.
func skipToStep(ctx context.Context, s Session, step int, replaying *atomic.Int64) error {
	for next := 1; next <= step; next++ {
		replaying.Store(int64(next))
		if err := s.SkipTo(ctx, next); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// setSession ends a start or a shutdown. s is nil if no lab runs now.
func (r *labRun) setSession(s Session) {
	r.session, r.unsubscribe, r.isBusy, r.isClosing = s, nil, false, false
	if s == nil {
		return
	}
	s.Observe(r.inbox.addProgress)
	s.Pace(r.gate.wait)
	events, unsubscribe := s.Subscribe()
	r.unsubscribe = unsubscribe
	go r.inbox.watchEvents(events)
}

// stop shuts the lab down in the background. A closedMsg follows.
func (r *labRun) stop() tea.Cmd {
	r.isBusy, r.isClosing = true, true
	r.opGen++ // the cancelled operation must not change the phase any more
	r.stopSession()
	s, unsubscribe, started := r.session, r.unsubscribe, r.startDone
	return r.withSpinner(func() tea.Msg {
		if s != nil {
			unsubscribe()
			_ = s.Close() // the page goes on either way
		} else if started != nil { // the start notices the cancelled context, and closes its lab before the next one begins
			<-started
		}
		return closedMsg{}
	})
}

// beginOperation runs f in the background. If free is not nil, it first waits until free is closed.
func (r *labRun) beginOperation(free <-chan struct{}, f func(context.Context, Session) operationDoneMsg) tea.Cmd {
	ctx, cancel := context.WithCancel(r.ctx)
	r.isBusy, r.cancelOp = true, cancel
	r.opGen++
	opGen, s := r.opGen, r.session
	return r.withSpinner(func() tea.Msg {
		defer cancel()
		if free != nil {
			<-free
		}
		done := f(ctx, s)
		done.opGen, done.Err = opGen, cmp.Or(ctx.Err(), done.Err)
		return done
	})
}

func (r *labRun) endOperation() { r.isBusy, r.cancelOp = false, nil }

// isUp reports whether the lab has started and is not closing.
func (r *labRun) isUp() bool { return r.session != nil && !r.isClosing }

// isIdle reports whether the lab can take an operation.
func (r *labRun) isIdle() bool { return r.session != nil && !r.busy() }

// lab returns the running lab, or nil if the session has none.
func (r *labRun) lab() *lab.Lab {
	if s, ok := r.session.(interface{ Lab() *lab.Lab }); ok {
		return s.Lab()
	}
	return nil
}

// clock returns the lab's clock, if a lab runs and its clock can be controlled.
func (r *labRun) clock() (clock.Control, bool) {
	if r.session == nil {
		return nil, false
	}
	return r.session.Clock()
}

func (r *labRun) clockPaused() bool {
	clock, ok := r.clock()
	return ok && r.isUp() && clock.Paused()
}

// query returns a command that reads from the lab, for at most viewTimeout.
func (r *labRun) query(read func(context.Context, Session) tea.Msg) tea.Cmd {
	s, life := r.session, r.ctx
	return r.tagWithSession(func() tea.Msg {
		ctx, cancel := context.WithTimeout(life, viewTimeout)
		defer cancel()
		return read(ctx, s)
	})
}

// sendAfter returns a command that sends a message of the current session after a delay.
func (r *labRun) sendAfter(delay time.Duration, msg tea.Msg) tea.Cmd {
	return r.common.WrapWaitingCmd(r.tagWithSession(tea.Tick(delay, func(time.Time) tea.Msg { return msg })))
}

// withSpinner runs an operation and starts the spinner, which stops on its own when no operation runs.
func (r *labRun) withSpinner(op tea.Cmd) tea.Cmd {
	return tea.Batch(r.common.WrapWaitingCmd(r.spinner.Tick), r.tagWithSession(op))
}

// newSpinner returns a spinner that is slow enough not to distract.
func newSpinner() spinner.Model {
	dots := spinner.MiniDot
	dots.FPS = spinnerInterval
	return spinner.New(spinner.WithSpinner(dots))
}

func (r *labRun) advanceSpinner(msg spinner.TickMsg) tea.Cmd {
	var cmd tea.Cmd
	r.spinner, cmd = r.spinner.Update(msg)
	return r.common.WrapWaitingCmd(cmd)
}

// busy reports whether a background operation runs. Enter must not start a second one.
func (r *labRun) busy() bool { return r.isBusy }

// tagWithSession marks a command's message as one of the current session. Otherwise a late reply from an old lab would pass for one of the new lab.
func (r *labRun) tagWithSession(cmd tea.Cmd) tea.Cmd {
	if cmd == nil {
		return nil
	}
	gen := r.sessionToken
	return func() tea.Msg {
		if msg := cmd(); msg != nil {
			return sessionMsg{gen, msg}
		}
		return nil
	}
}

func (r *labRun) dialNode(ctx context.Context, addr string) (net.Conn, error) {
	if s := r.session; s != nil { // the console may follow a redirection after the lab has closed
		return s.Dial(ctx, addr)
	}
	return nil, net.ErrClosed
}

func (r *labRun) expandPlaceholders(s string) string {
	if r.session == nil {
		return s
	}
	return r.session.Expand(s)
}

// clockPausedNote returns a note if the lab's clock is paused, because nothing that waits can finish then.
func (r *labRun) clockPausedNote() string {
	if !r.clockPaused() {
		return ""
	}
	return " — " + i18n.ClockPausedMark.In(r.common.Lang) + " (/t)"
}

// isFastForwarding reports whether somebody has made the lab's clock run fast, and so doesn't want to watch.
func (r *labRun) isFastForwarding() bool {
	clock, ok := r.clock()
	return ok && clock.Speed() > 1
}
