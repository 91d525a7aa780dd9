// Package teacher is the teacher's screen. It shows each student's progress and screen, who is stuck, and the class's predictions.
// The teacher can also send messages and pause the class. [NewWebPage] shows the same overview, read-only, on a second
// monitor or a phone.
//
//	m := teacher.New(teacher.Config{Roster: r, Theme: theme, Lang: kit.En, MaxStudents: 40, …})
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
	"redislab/tui/internal/class/roster"
	"redislab/tui/internal/page"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// Config is what the screen shows and steers.
type Config struct {
	Roster            *roster.Roster
	Theme             *widget.Theme
	Lang              kit.Lang
	MaxStudents       int
	WelcomeLines      func(kit.Lang) []string // how the class is set up, shown while it is empty
	LoginInstructions func(kit.Lang) []string // how students log in
	MemoryOf          func(student string) int64
	TotalMemory       func() (used, total int64) // of all labs
	DismissStudent    func(student string)       // ends a student's program; must not block
}

// viewKind is what the screen shows.
type viewKind int

const (
	studentsView viewKind = iota
	studentScreenView
	pollChartView
	loginProblemsView
	loginInstructionsView
	helpView
)

// Model is the screen.
type Model struct {
	cfg      Config
	common   *page.Common
	overview roster.Overview
	view     viewKind
	notice   string

	selectedStudent  string // the student under the cursor, who keeps it when the list changes; "" for the first one
	scrollX, scrollY int    // how far the view is scrolled
	pollIndex        int
	answerRevealed   bool // the chart marks the right answer

	draft       *textinput.Model // the message that is being written
	recipient   string           // its student; "" for all
	confirmMenu *widget.Menu
	onConfirm   tea.Cmd // what a yes does
}

// New returns the screen.
func New(cfg Config) *Model {
	m := &Model{cfg: cfg, common: page.NewCommon(cfg.Theme, cfg.Lang)}
	m.overview = cfg.Roster.Overview(cfg.Lang)
	return m
}

type tickMsg struct{}

// Init starts refreshing the screen.
func (m *Model) Init() tea.Cmd {
	return tea.Tick(250*time.Millisecond, func(time.Time) tea.Msg { return tickMsg{} })
}

// Update handles a message and reads the roster again.
func (m *Model) Update(msg tea.Msg) (tea.Model, tea.Cmd) {
	var cmds []tea.Cmd
	switch msg := msg.(type) {
	case tickMsg:
		cmds = append(cmds, m.Init())
	case tea.WindowSizeMsg:
		m.common.SetSize(msg.Width, msg.Height)
	case tea.KeyMsg:
		for _, key := range widget.SplitRunes(msg) {
			cmds = append(cmds, m.handleKey(key))
		}
	}
	m.overview = m.cfg.Roster.Overview(m.common.Lang)
	return m, tea.Batch(cmds...)
}

// cursor returns the index of the chosen student.
func (m *Model) cursor() int {
	return max(0, slices.IndexFunc(m.overview.Rows, func(r roster.Row) bool { return r.Name == m.selectedStudent }))
}

func (m *Model) handleKey(msg tea.KeyMsg) tea.Cmd {
	m.notice = ""
	switch {
	case m.draft != nil:
		m.editDraft(msg)
		return nil
	case m.confirmMenu != nil:
		return m.handleConfirmKey(msg)
	}
	switch key := msg.String(); key {
	case "q", "ctrl+c":
		if key == "ctrl+c" || m.view == studentsView {
			return m.endClass()
		}
		m.switchView(studentsView)
	case "esc":
		if m.view == studentsView {
			m.selectedStudent = ""
		}
		m.switchView(studentsView)
	case "enter", "m", "x":
		m.handleStudentKey(key)
	case "a":
		m.startMessage("")
	case "p":
		m.overview.Paused = !m.overview.Paused
		m.cfg.Roster.SetPaused(m.overview.Paused)
	case "b", "r", "i", "?":
		if f := map[string]viewKind{"b": pollChartView, "r": loginProblemsView, "i": loginInstructionsView, "?": helpView}[key]; f != m.view {
			m.switchView(f)
		} else {
			m.switchView(studentsView)
		}
	case "L":
		m.common.SetLang(i18n.OtherLang(m.common.Lang))
	default:
		m.handleMoveKey(key)
	}
	return nil
}

func (m *Model) switchView(f viewKind) {
	if f == studentScreenView {
		m.cfg.Roster.WatchStudent(m.selectedStudent)
	} else if m.view == studentScreenView {
		m.cfg.Roster.WatchStudent("")
	}
	m.view, m.scrollX, m.scrollY, m.pollIndex, m.answerRevealed = f, 0, 0, m.overview.CurrentPoll, false
}

// handleStudentKey handles the keys that act on the chosen student.
func (m *Model) handleStudentKey(key string) {
	if m.view == pollChartView && key == "enter" {
		m.answerRevealed = !m.answerRevealed
	}
	if len(m.overview.Rows) == 0 || m.view != studentsView && m.view != studentScreenView {
		return
	}
	row := m.overview.Rows[m.cursor()]
	switch m.selectedStudent = row.Name; {
	case row.Need == roster.Gone:
		m.notice = fmt.Sprintf(i18n.TeacherStudentLeft.In(m.common.Lang), row.Name)
	case key == "m":
		m.startMessage(row.Name)
	case key == "x":
		m.askConfirmation(fmt.Sprintf(i18n.TeacherDismissConfirm.In(m.common.Lang), row.Name), func() tea.Msg { m.cfg.DismissStudent(row.Name); return nil })
	case m.view == studentsView:
		m.switchView(studentScreenView)
	}
}

// handleMoveKey handles the keys that move the cursor, scroll, or choose another question.
func (m *Model) handleMoveKey(key string) {
	const far = 1 << 20
	leaf := m.common.Height / 2
	dy := map[string]int{"up": -1, "k": -1, "down": 1, "j": 1, "pgup": -leaf, "pgdown": leaf, "home": -far, "g": -far, "end": far, "G": far}[key]
	dx := map[string]int{"left": -1, "h": -1, "right": 1, "l": 1}[key]
	switch rows := m.overview.Rows; {
	case m.view == studentsView && len(rows) > 0:
		if dy != 0 {
			m.selectedStudent = rows[clamp(m.cursor()+dy, len(rows)-1)].Name
		}
	case m.view == pollChartView && dx != 0:
		m.pollIndex, m.scrollY, m.answerRevealed = clamp(m.pollIndex+dx, len(m.overview.Polls)-1), 0, false
	default:
		wider, higher := m.overflow(m.body())
		m.scrollX, m.scrollY = clamp(m.scrollX+10*dx, wider), clamp(m.scrollY+dy, higher)
	}
}

// clamp limits n to the range from 0 to most.
func clamp(n, maximum int) int { return max(0, min(n, maximum)) }

// maxMessageLen fits on the smallest screen, in Chinese too.
const maxMessageLen = 400

func (m *Model) startMessage(to string) {
	in := textinput.New()
	in.Prompt, in.CharLimit = " "+i18n.TeacherMessageAllPrompt.In(m.common.Lang), maxMessageLen
	if to != "" {
		in.Prompt = " " + fmt.Sprintf(i18n.TeacherMessageToPrompt.In(m.common.Lang), to)
	}
	in.Width = max(1, m.common.Width-widget.Width(in.Prompt)-3)
	in.Cursor.SetMode(cursor.CursorStatic)
	in.Focus()
	m.draft, m.recipient = &in, to
}

// editDraft passes a key to the message that is being written.
func (m *Model) editDraft(msg tea.KeyMsg) {
	switch msg.Type {
	case tea.KeyEnter:
		if text := strings.TrimSpace(m.draft.Value()); text != "" {
			m.notice = fmt.Sprintf(i18n.TeacherMessageSent.In(m.common.Lang), m.cfg.Roster.SendMessage(m.recipient, text))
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
	case m.overview.SaveAlert != "":
		m.askConfirmation(i18n.TeacherEndUnsavedConfirm.In(m.common.Lang), tea.Quit)
	case m.overview.PresentCount > 0:
		m.askConfirmation(i18n.TeacherEndClassConfirm.In(m.common.Lang), tea.Quit)
	default:
		return tea.Quit
	}
	return nil
}

func (m *Model) askConfirmation(question string, confirmed tea.Cmd) {
	menu := m.common.ConfirmMenu(question)
	menu.Cursor = 1 // a stray enter must not end anything
	m.confirmMenu, m.onConfirm = &menu, confirmed
}

func (m *Model) handleConfirmKey(msg tea.KeyMsg) tea.Cmd {
	menu, picked := m.confirmMenu.Update(msg)
	if msg.Type == tea.KeyCtrlC {
		if picked = widget.MenuClosed; menu.Title == i18n.TeacherEndClassConfirm.In(m.common.Lang) || menu.Title == i18n.TeacherEndUnsavedConfirm.In(m.common.Lang) { // a second ctrl+c means yes
			picked = 0
		}
	}
	if m.confirmMenu = &menu; picked != widget.NothingPicked {
		m.confirmMenu = nil
	}
	if picked == 0 {
		return m.onConfirm
	}
	return nil
}
