package lesson

import (
	"slices"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/tui/i18n"
	"redislab/tui/page"
	"redislab/tui/widget"
)

// People type and paste commands without opening the console first, where letters are keys. The page notices that by the third letter, moves
// the letters to the console, and undoes what they did as keys. A key that can't be undone waits a moment for the next letter.

const (
	// minPrefixLen is how many letters must match the beginning of a command. Keys that are pressed in quick succession hardly ever do.
	minPrefixLen = 3
	// typingTimeout is the pause after which letters no longer belong together. Otherwise p, f and c, each meant as a key, would read like
	// PFCOUNT.
	typingTimeout = 2 * time.Second
	// keyHoldTime is how long a key that can't be undone waits.
	keyHoldTime = 700 * time.Millisecond
)

// strayLetters are the last letters that were pressed outside the console.
type strayLetters struct {
	letters []rune
	undos   []keyUndo // one for each letter
	lastAt  time.Time
	held    []tea.KeyMsg // the last of the letters, which have not acted yet
	holds   int          // counts them all, so that an old timer is recognized
}

// keyUndo records what a letter may change before it turns out to belong to a command.
type keyUndo struct {
	switchedLang   bool // the letter has switched the language
	prevMode       kit.Mode
	prevHintCount  int
	prevEventsView eventsView
}

type heldKeysDueMsg struct{ hold int }

// mayGoOn reports whether the letters may still turn out to begin a command.
func (s *strayLetters) mayGoOn() bool {
	return len(s.letters) > 0 && time.Since(s.lastAt) <= typingTimeout
}

// add takes a letter with the state before it.
func (s *strayLetters) add(letter rune, before keyUndo) {
	if !s.mayGoOn() || letter == '@' || letter == '$' {
		s.letters, s.undos = nil, nil
	}
	first := max(0, len(s.letters)+1-minPrefixLen) // earlier letters were meant as keys
	s.letters, s.undos, s.lastAt = append(s.letters, letter)[first:], append(s.undos, before)[first:], time.Now()
}

// take forgets the letters. It returns them, and how to undo what they did as keys.
func (s *strayLetters) take() (line string, undo keyUndo) {
	line, undo = string(s.letters), s.undos[0]
	for _, u := range s.undos[1:] {
		undo.switchedLang = undo.switchedLang != u.switchedLang
	}
	s.letters, s.held = nil, nil
	return line, undo
}

// catchStrayTyping takes a key that is, or may be, a part of a command.
func (m *Model) catchStrayTyping(msg tea.KeyMsg) (cmd tea.Cmd, taken bool) {
	s := &m.console.stray
	switch {
	case m.step.phase == phaseClosing || m.Typing() && !m.panes.watchingConsole() || m.run.session == nil:
		m.console.forgetLetters()
		return nil, msg.Paste && !m.Typing() // a paste is text, and must not act as a key
	case msg.Paste:
		s.letters, s.held = nil, nil
		m.moveToConsole()
		m.console.SetLine("") // a line that was left there would spoil the pasted one
		return m.dispatchKey(msg), true
	case msg.Type != tea.KeyRunes || len(msg.Runes) != 1:
		_, isWord := m.console.beginsLine(string(s.letters))
		if isWord && s.mayGoOn() && (msg.String() == " " || msg.Type == tea.KeyEnter) { // such as ls
			return tea.Batch(m.typeStrayLetters(), m.dispatchKey(msg)), true
		}
		m.console.forgetLetters()
		return nil, false
	}
	s.add(msg.Runes[0], keyUndo{prevMode: m.step.mode, prevHintCount: m.step.state().effort.hintsAsked, prevEventsView: m.panes.eventsView})
	letters := string(s.letters)
	if begins, _ := m.console.beginsLine(letters); begins && len(s.letters) == minPrefixLen || slices.Contains([]string{"@", "$", "./"}, letters) {
		return m.typeStrayLetters(), true
	}
	if !m.mustHold(msg) {
		return nil, false
	}
	s.holds++
	timer := m.run.sendAfter(keyHoldTime, heldKeysDueMsg{s.holds})
	if timer != nil { // without timers, nothing would release the key
		s.held = append(s.held, msg)
	}
	return timer, timer != nil
}

// mustHold reports whether a letter can't be undone as a key, and may be the first or second letter of a command.
func (m *Model) mustHold(msg tea.KeyMsg) bool {
	s := &m.console.stray
	isSecond := false
	if len(s.letters) > 1 {
		isSecond, _ = m.console.beginsLine(string(s.letters[len(s.letters)-2:]))
	}
	if m.menus.isOpen() {
		return isSecond && slices.ContainsFunc(m.menus.top().Items, func(it widget.MenuItem) bool { return it.Key == msg.String() })
	}
	a := m.step.keys.Match(msg)
	mayBeLs := isSecond && a == page.SolveStep
	isFinal := a == page.SaveTest || a == page.SaveScenario || a == page.PlayOwnNodes
	return isFinal || mayBeLs || isSecond && (len(s.held) > 0 || m.inspector != nil)
}

// typeStrayLetters puts the letters on the prompt, and undoes what they did as keys.
func (m *Model) typeStrayLetters() tea.Cmd {
	line, undo := m.console.stray.take()
	m.panes.restoreEventsView(undo.prevEventsView)
	m.moveToConsole()
	m.console.SetLine(line)
	m.notice.say(i18n.TypeInConsole)
	return m.step.applyUndo(undo)
}

// moveToConsole closes everything that covers the console, and gives it the focus.
func (m *Model) moveToConsole() {
	m.menus.closeAll()
	m.panes.closePager()
	m.inspector = nil
	m.panes.setFocus(consolePane)
}

func (m *Model) handleHeldKeysDue(msg heldKeysDueMsg) tea.Cmd {
	if msg.hold != m.console.stray.holds {
		return nil
	}
	return m.releaseHeldKeys()
}

// releaseHeldKeys lets the letters that wait act as keys.
func (m *Model) releaseHeldKeys() tea.Cmd {
	var cmds []tea.Cmd
	held := m.console.stray.held
	m.console.stray.held = nil
	for _, msg := range held {
		cmds = append(cmds, m.dispatchKey(msg))
	}
	return tea.Batch(cmds...)
}
