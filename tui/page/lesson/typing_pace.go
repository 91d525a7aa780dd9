package lesson

import (
	"context"
	"strings"
	"sync"
	"time"

	"github.com/charmbracelet/bubbles/key"

	"redislab/exercises/kit"
	"redislab/tui/i18n"
	"redislab/tui/widget"
)

// The lab shows each line for a while before it sends it: long enough to read the line and look at the topology.
const (
	minReadingTime     = 1200 * time.Millisecond
	readingTimePerRune = 25 * time.Millisecond
	maxReadingTime     = 3 * time.Second
)

func readingTime(c kit.Cmd) time.Duration {
	return min(minReadingTime+time.Duration(len(c.Line))*readingTimePerRune, maxReadingTime)
}

// typingPacer makes the lab type at a pace that people can follow. The lab waits in one goroutine, and the keys come from another.
type typingPacer struct {
	mu            sync.Mutex
	nextCmd       *kit.Cmd // the line to be typed next
	runningLine   string   // the lab's own command that is being carried out; some take long
	paused        bool
	heldForReplay bool          // an election is being shown
	wake          chan struct{} // wakes wait, to check proceed and paused again
	skipWait      bool
	lastWasWait   bool // the last line was a "wait" command
}

func newTypingPacer() *typingPacer { return &typingPacer{wake: make(chan struct{}, 1)} }

// wait shows a line and returns when the lab may type it. It adds no delay before or after a "wait" command: a node that should be
// paused for one second must not be paused for four.
func (p *typingPacer) wait(ctx context.Context, c kit.Cmd) error {
	waits := c.Node == kit.LabNode && strings.HasPrefix(c.Line, "wait ")
	timed := waits || p.lastWasWait
	if p.lastWasWait = waits; timed {
		return ctx.Err()
	}
	p.withLock(func() { p.nextCmd, p.skipWait = &c, false })
	defer p.withLock(func() { p.nextCmd = nil })
	over := time.NewTimer(readingTime(c))
	defer over.Stop()
	read := false
	for {
		select {
		case <-over.C:
			read = true
		case <-p.wake:
		case <-ctx.Done():
			return ctx.Err()
		}
		p.mu.Lock()
		done := p.skipWait || read && !p.paused && !p.heldForReplay
		p.mu.Unlock()
		if done {
			p.setRunning(c)
			return nil
		}
	}
}

// setRunning records which line is being carried out; the zero Cmd means none.
func (p *typingPacer) setRunning(c kit.Cmd) {
	p.withLock(func() { p.runningLine = map[bool]string{true: c.Input()}[c.Node == kit.LabNode] })
}

// runningCommand returns the lab's own command that is being carried out, or "".
func (p *typingPacer) runningCommand() (line string) {
	p.withLock(func() { line = p.runningLine })
	return line
}

func (p *typingPacer) withLock(f func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	f()
}

// update changes the pacer's state and wakes wait.
func (p *typingPacer) update(f func()) {
	p.withLock(f)
	select {
	case p.wake <- struct{}{}:
	default:
	}
}

func (p *typingPacer) togglePause()    { p.update(func() { p.paused = !p.paused }) }
func (p *typingPacer) setHeld(on bool) { p.update(func() { p.heldForReplay = on }) }
func (p *typingPacer) skip()           { p.update(func() { p.skipWait = true }) }

// state returns the line to be typed next, or nil, and whether the lab waits for a key.
func (p *typingPacer) state() (next *kit.Cmd, paused bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.nextCmd, p.paused
}

// handlePaceKey handles the keys that work while the lab types: enter types the next line at once, space pauses.
func (r *labRun) handlePaceKey(key string) bool {
	next, _ := r.pacer.state()
	switch {
	case next != nil && key == "enter":
		r.pacer.skip()
	case next != nil && key == " ":
		r.pacer.togglePause()
	default:
		return false
	}
	return true
}

// nextLineText says which line comes next, or returns "" if there is none.
func (r *labRun) nextLineText() string {
	next, paused := r.pacer.state()
	if next == nil {
		return ""
	}
	text := next.Input()
	if paused {
		return i18n.PausedBeforePrefix.In(r.common.Lang) + text
	}
	return i18n.NextLinePrefix.In(r.common.Lang) + text
}

func (r *labRun) paceHints() []key.Binding {
	next, paused := r.pacer.state()
	if next == nil {
		return nil
	}
	lang := r.common.Lang
	pause := i18n.TypingPause.In(lang)
	if paused {
		pause = i18n.TypingResume.In(lang)
	}
	return []key.Binding{widget.KeyHint("enter", i18n.TypingRunNow.In(lang)), widget.KeyHint("space", pause)}
}

// busyHints returns the keys that matter while the lab works.
func (r *labRun) busyHints() []key.Binding {
	return append(r.paceHints(), widget.KeyHint("esc", i18n.Cancel.In(r.common.Lang)))
}
