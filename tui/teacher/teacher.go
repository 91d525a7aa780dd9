// Package teacher is the teacher's screen. It shows each student's progress and screen, who is stuck, and the class's predictions.
// The teacher can also send messages and pause the class.
//
//	m := teacher.New(teacher.Config{Roster: r, Theme: theme, Lang: kit.En, Places: 40, …})
//	_, err := tea.NewProgram(m, tea.WithAltScreen()).Run()
package teacher

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/charmbracelet/bubbles/cursor"
	"github.com/charmbracelet/bubbles/textinput"
	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/tui/i18n"
	"redislab/tui/page"
	"redislab/tui/roster"
	"redislab/tui/widget"
)

// Config is what the screen shows and steers.
type Config struct {
	Roster     *roster.Roster
	Theme      *widget.Theme
	Lang       kit.Lang
	Places     int
	Welcome    func(kit.Lang) []string // how the class is set up, shown while it is empty
	Invitation func(kit.Lang) []string // how students log in
	MemoryOf   func(student string) int64
	Memory     func() (used, total int64) // of all labs
	Dismiss    func(student string)       // ends a student's program; must not block
}

// viewKind is what the screen shows.
type viewKind int

const (
	studentsView viewKind = iota
	screen
	chart
	logins
	invitation
	help
)

// Model is the screen.
type Model struct {
	cfg    Config
	common *page.Common
	class  roster.Overview
	view   viewKind
	notice string

	selected string // the student under the cursor, who keeps it when the list changes; "" for the first one
	x, y     int    // how far the form is scrolled
	poll     int
	revealed bool // the chart marks the right answer

	draft     *textinput.Model // the message that is being written
	to        string           // its student; "" for all
	question  *widget.Menu
	confirmed tea.Cmd // what a yes does
}

// New returns the screen.
func New(cfg Config) *Model {
	m := &Model{cfg: cfg, common: page.NewCommon(cfg.Theme, cfg.Lang)}
	m.class = cfg.Roster.Overview(cfg.Lang)
	return m
}

type tick struct{}

// Init starts refreshing the screen.
func (m *Model) Init() tea.Cmd {
	return tea.Tick(250*time.Millisecond, func(time.Time) tea.Msg { return tick{} })
}

// Update handles a message and reads the roster again.
func (m *Model) Update(msg tea.Msg) (tea.Model, tea.Cmd) {
	var cmds []tea.Cmd
	switch msg := msg.(type) {
	case tick:
		cmds = append(cmds, m.Init())
	case tea.WindowSizeMsg:
		m.common.SetSize(msg.Width, msg.Height)
	case tea.KeyMsg:
		if msg.Type != tea.KeyRunes || msg.Paste {
			cmds = append(cmds, m.handleKey(msg))
			break
		}
		for _, r := range msg.Runes { // letters that arrive in one read are one message
			cmds = append(cmds, m.handleKey(tea.KeyMsg{Type: tea.KeyRunes, Runes: []rune{r}, Alt: msg.Alt}))
		}
	}
	m.class = m.cfg.Roster.Overview(m.common.Lang)
	return m, tea.Batch(cmds...)
}

// cursor returns the index of the chosen student.
func (m *Model) cursor() int {
	return max(0, slices.IndexFunc(m.class.Rows, func(r roster.Row) bool { return r.Name == m.selected }))
}

func (m *Model) handleKey(msg tea.KeyMsg) tea.Cmd {
	m.notice = ""
	switch {
	case m.draft != nil:
		m.editDraft(msg)
		return nil
	case m.question != nil:
		return m.answer(msg)
	}
	switch key := msg.String(); key {
	case "q", "ctrl+c":
		if key == "ctrl+c" || m.view == studentsView {
			return m.endClass()
		}
		m.show(studentsView)
	case "esc":
		if m.view == studentsView {
			m.selected = ""
		}
		m.show(studentsView)
	case "enter", "m", "x":
		m.handleStudentKey(key)
	case "a":
		m.compose("")
	case "p":
		m.class.Paused = !m.class.Paused
		m.cfg.Roster.Pause(m.class.Paused)
	case "b", "r", "i", "?":
		if f := map[string]viewKind{"b": chart, "r": logins, "i": invitation, "?": help}[key]; f != m.view {
			m.show(f)
		} else {
			m.show(studentsView)
		}
	case "L":
		m.common.SetLang(i18n.Other(m.common.Lang))
	default:
		m.move(key)
	}
	return nil
}

func (m *Model) show(f viewKind) {
	if f == screen {
		m.cfg.Roster.Watch(m.selected)
	} else if m.view == screen {
		m.cfg.Roster.Watch("")
	}
	m.view, m.x, m.y, m.poll, m.revealed = f, 0, 0, m.class.Current, false
}

// handleStudentKey handles the keys that act on the chosen student.
func (m *Model) handleStudentKey(key string) {
	if m.view == chart && key == "enter" {
		m.revealed = !m.revealed
	}
	if len(m.class.Rows) == 0 || m.view != studentsView && m.view != screen {
		return
	}
	row := m.class.Rows[m.cursor()]
	switch m.selected = row.Name; {
	case row.Need == roster.Gone:
		m.notice = fmt.Sprintf(i18n.TeachGone.In(m.common.Lang), row.Name)
	case key == "m":
		m.compose(row.Name)
	case key == "x":
		m.ask(fmt.Sprintf(i18n.TeachDismissAsk.In(m.common.Lang), row.Name), func() tea.Msg { m.cfg.Dismiss(row.Name); return nil })
	case m.view == studentsView:
		m.show(screen)
	}
}

// move handles the keys that move the cursor, scroll, or choose another question.
func (m *Model) move(key string) {
	const far = 1 << 20
	leaf := m.common.Height / 2
	dy := map[string]int{"up": -1, "k": -1, "down": 1, "j": 1, "pgup": -leaf, "pgdown": leaf, "home": -far, "g": -far, "end": far, "G": far}[key]
	dx := map[string]int{"left": -1, "h": -1, "right": 1, "l": 1}[key]
	switch rows := m.class.Rows; {
	case m.view == studentsView && len(rows) > 0:
		if dy != 0 {
			m.selected = rows[clamp(m.cursor()+dy, len(rows)-1)].Name
		}
	case m.view == chart && dx != 0:
		m.poll, m.y, m.revealed = clamp(m.poll+dx, len(m.class.Polls)-1), 0, false
	default:
		wider, higher := m.overflow(m.body())
		m.x, m.y = clamp(m.x+10*dx, wider), clamp(m.y+dy, higher)
	}
}

// clamp limits n to the range from 0 to most.
func clamp(n, maximum int) int { return max(0, min(n, maximum)) }

// maxMessageLen fits on the smallest screen, in Chinese too.
const maxMessageLen = 400

func (m *Model) compose(to string) {
	in := textinput.New()
	in.Prompt, in.CharLimit = " "+i18n.TeachToAll.In(m.common.Lang), maxMessageLen
	if to != "" {
		in.Prompt = " " + fmt.Sprintf(i18n.TeachTo.In(m.common.Lang), to)
	}
	in.Width = max(1, m.common.Width-widget.Width(in.Prompt)-3)
	in.Cursor.SetMode(cursor.CursorStatic)
	in.Focus()
	m.draft, m.to = &in, to
}

// editDraft passes a key to the message that is being written.
func (m *Model) editDraft(msg tea.KeyMsg) {
	switch msg.Type {
	case tea.KeyEnter:
		if text := strings.TrimSpace(m.draft.Value()); text != "" {
			m.notice = fmt.Sprintf(i18n.TeachSent.In(m.common.Lang), m.cfg.Roster.Message(m.to, text))
		}
		m.draft = nil
	case tea.KeyEsc, tea.KeyCtrlC:
		m.draft = nil
	default:
		*m.draft, _ = m.draft.Update(msg)
	}
}

// endClass ends the class, after a question if somebody is in it or results are not saved.
func (m *Model) endClass() tea.Cmd {
	switch {
	case m.class.Alert != "":
		m.ask(i18n.TeachEndUnsaved.In(m.common.Lang), tea.Quit)
	case m.class.Here > 0:
		m.ask(i18n.TeachEndAsk.In(m.common.Lang), tea.Quit)
	default:
		return tea.Quit
	}
	return nil
}

func (m *Model) ask(question string, confirmed tea.Cmd) {
	menu := m.common.Confirm(question)
	menu.Cursor = 1 // a stray enter must not end anything
	m.question, m.confirmed = &menu, confirmed
}

func (m *Model) answer(msg tea.KeyMsg) tea.Cmd {
	menu, picked := m.question.Update(msg)
	if msg.Type == tea.KeyCtrlC {
		if picked = widget.Closed; menu.Title == i18n.TeachEndAsk.In(m.common.Lang) || menu.Title == i18n.TeachEndUnsaved.In(m.common.Lang) { // a second ctrl+c means yes
			picked = 0
		}
	}
	if m.question = &menu; picked != widget.None {
		m.question = nil
	}
	if picked == 0 {
		return m.confirmed
	}
	return nil
}
