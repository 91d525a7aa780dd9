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

// pacer makes the lab type at a pace that people can follow. The lab waits in one goroutine, and the keys come from another.
type pacer struct {
	mu      sync.Mutex
	next    *kit.Cmd // the line to be typed next
	sent    string   // the lab's own command that is being carried out; some take long
	paused  bool
	held    bool          // an election is being shown
	keys    chan struct{} // wakes wait, to check proceed and paused again
	proceed bool
	waited  bool // the last line was a "wait" command
}

func newPacer() *pacer { return &pacer{keys: make(chan struct{}, 1)} }

// wait shows a line and returns when the lab may type it. It adds no delay before or after a "wait" command: a node that should be
// paused for one second must not be paused for four.
func (p *pacer) wait(ctx context.Context, c kit.Cmd) error {
	waits := c.Node == kit.LabNode && strings.HasPrefix(c.Line, "wait ")
	timed := waits || p.waited
	if p.waited = waits; timed {
		return ctx.Err()
	}
	p.set(func() { p.next, p.proceed = &c, false })
	defer p.set(func() { p.next = nil })
	over := time.NewTimer(readingTime(c))
	defer over.Stop()
	read := false
	for {
		select {
		case <-over.C:
			read = true
		case <-p.keys:
		case <-ctx.Done():
			return ctx.Err()
		}
		p.mu.Lock()
		done := p.proceed || read && !p.paused && !p.held
		p.mu.Unlock()
		if done {
			p.send(c)
			return nil
		}
	}
}

// send records which line is being carried out; the zero Cmd means none.
func (p *pacer) send(c kit.Cmd) {
	p.set(func() { p.sent = map[bool]string{true: "@" + c.Node + " " + c.Line}[c.Node == kit.LabNode] })
}

// running returns the lab's own command that is being carried out, or "".
func (p *pacer) running() (line string) {
	p.set(func() { line = p.sent })
	return line
}

func (p *pacer) set(f func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	f()
}

// update changes the pacer's state and wakes wait.
func (p *pacer) update(f func()) {
	p.set(f)
	select {
	case p.keys <- struct{}{}:
	default:
	}
}

func (p *pacer) togglePause() { p.update(func() { p.paused = !p.paused }) }
func (p *pacer) hold(on bool) { p.update(func() { p.held = on }) }
func (p *pacer) skip()        { p.update(func() { p.proceed = true }) }

// state returns the line to be typed next, or nil, and whether the lab waits for a key.
func (p *pacer) state() (next *kit.Cmd, paused bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.next, p.paused
}

// paceKey handles the keys that work while the lab types: enter types the next line at once, space pauses.
func (m *Model) paceKey(key string) bool {
	next, _ := m.pace.state()
	if next == nil {
		return false
	}
	switch key {
	case "enter":
		m.pace.skip()
	case " ":
		m.pace.togglePause()
	default:
		return false
	}
	return true
}

// paceText says which line comes next, or returns "" if there is none.
func (m *Model) paceText() string {
	next, paused := m.pace.state()
	if next == nil {
		return ""
	}
	text := "@" + next.Node + " " + next.Line
	if paused {
		return i18n.LinePaused.In(m.common.Lang) + text
	}
	return i18n.LineNext.In(m.common.Lang) + text
}

func (m *Model) paceHints() []key.Binding {
	next, paused := m.pace.state()
	if next == nil {
		return nil
	}
	lang := m.common.Lang
	pause := i18n.PacePause.In(lang)
	if paused {
		pause = i18n.PaceResume.In(lang)
	}
	return []key.Binding{widget.Hint("enter", i18n.PaceNext.In(lang)), widget.Hint("space", pause)}
}
