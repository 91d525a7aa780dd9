// Package app is the root of the terminal program. It owns the pages, the terminal's size, the language and the mode. It also makes
// sure that the lab shuts down before the program ends.
//
//	m := app.New(app.Config{Theme: theme, Lang: kit.En, Chapters: chapters, Store: store, Open: open})
//	_, err := tea.NewProgram(m, tea.WithAltScreen()).Run()
package app

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/tui/i18n"
	"redislab/tui/page"
	"redislab/tui/page/curriculum"
	"redislab/tui/page/handout"
	"redislab/tui/page/lesson"
	"redislab/tui/page/welcome"
	"redislab/tui/widget"
)

// Store stores progress and settings.
type Store interface {
	curriculum.Progress
	lesson.Recorder
	KeepSettings(lang i18n.Lang, mode kit.Mode, lesson string) error
}

// Config has the settings and content of the program.
type Config struct {
	Theme     *widget.Theme
	Lang      i18n.Lang
	Mode      kit.Mode // "" if the learner has not chosen one yet, so that the program asks
	Backend   string
	Server    string        // the real server: "Valkey 8.0.1"; "" for our nodes
	CanStay   bool          // the lab may keep running when the screen closes: see KeepsRunning
	Guest     bool          // see page.Common
	Container string        // see page.Common
	Search    page.Searcher // see page.Common
	Chapters  []kit.Chapter
	Claims    []exercises.Item // of the documents
	Demo      kit.Exercise     // the demonstration, which is in no chapter
	First     bool             // nobody has used the program before, so it offers the demonstration
	Store     Store
	Notice    string // shown at the start
	Last      string // the ID of the lesson that was taken last
	Lesson    string // the ID of the lesson to open at once; "" for the list
	Open      func(ex kit.Exercise, mode kit.Mode, l i18n.Lang) (lesson.Session, error)
	Missing   func(ex kit.Exercise) []lab.Capability // what the backend lacks for a lesson
	// WrongVersion returns why the server's version doesn't fit a lesson, or nil. It may be nil itself.
	WrongVersion func(ex kit.Exercise) error

	// What a teacher has chosen.
	Planned bool          // the first chapter is the plan of the class, and takes the place of the first path
	Begin   string        // the ID of the lesson or the demonstration with which the class begins
	Hidden  []kit.Chapter // lessons that are not listed; they still prove claims
}

// Model is the root model.
type Model struct {
	cfg      Config
	common   *page.Common
	list     curriculum.Model
	handout  *handout.Model // nil if closed; a lesson may be open above it
	welcome  *welcome.Model // if not nil, shown instead of the list
	lesson   *lesson.Model
	help     bool
	signs    bool // the help explains signs instead of keys
	quitting bool
	keeps    bool // the lab keeps running when the screen closes
}

// Lang returns the learner's current language.
func (m *Model) Lang() kit.Lang { return m.common.Lang }

// KeepsRunning reports whether the lab should keep running after the screen has closed.
func (m *Model) KeepsRunning() bool { return m.keeps }

// Abandon ends the open page's background work. Call it when the program has ended and its process keeps running.
func (m *Model) Abandon() {
	if m.lesson != nil {
		m.lesson.Abandon()
	}
}

// New returns the root model.
func New(cfg Config) *Model {
	c := page.NewCommon(cfg.Theme, cfg.Lang)
	c.Mode, c.Backend, c.CanStay, c.Guest = cmp.Or(cfg.Mode, c.Mode), cfg.Backend, cfg.CanStay, cfg.Guest
	c.AskMode, c.Container, c.Server, c.Search = cfg.Mode == "", cfg.Container, cfg.Server, cfg.Search
	m := &Model{cfg: cfg, common: c}
	m.list = curriculum.New(c, cfg.Chapters, cfg.Store, m.missing)
	m.list.SelectNext(cfg.Last)
	m.list.SetNotice(cfg.Notice)
	if cfg.First {
		m.welcome = welcome.New(c, welcome.Offer)
	}
	return m
}

func (m *Model) missing(ex kit.Exercise) string {
	var lacks []string
	for _, c := range m.cfg.Missing(ex) {
		lacks = append(lacks, m.common.S.Needs[c])
	}
	switch {
	case len(lacks) > 0 && m.cfg.Guest:
		return fmt.Sprintf(m.common.S.NeedsMissingHere, strings.Join(lacks, m.common.S.Comma))
	case len(lacks) > 0:
		return fmt.Sprintf(m.common.S.NeedsMissing, m.cfg.Backend, strings.Join(lacks, m.common.S.Comma))
	case m.cfg.WrongVersion != nil:
		if err := m.cfg.WrongVersion(ex); err != nil {
			return m.common.S.Error(err)
		}
	}
	return ""
}

// Init opens the lesson from Config, if any. The list needs no command.
func (m *Model) Init() tea.Cmd {
	id := cmp.Or(m.cfg.Lesson, m.due())
	if id == "" {
		return nil
	}
	return page.Send(page.OpenLesson{ID: id})
}

// Update handles the root's own messages and passes all others to the current page.
func (m *Model) Update(msg tea.Msg) (tea.Model, tea.Cmd) {
	switch msg := msg.(type) {
	case tea.WindowSizeMsg:
		m.common.SetSize(msg.Width, msg.Height)
		if m.lesson != nil {
			m.lesson.SetSize()
		}
		return m, nil
	case tea.KeyMsg:
		return m, m.keys(msg)
	case page.OpenLesson:
		if msg.Mode != "" {
			m.common.Mode, m.common.AskMode = msg.Mode, false
		}
		return m, m.openLesson(msg.ID, msg.Step)
	case page.OpenHandout:
		h := handout.New(m.common, m.cfg.Claims, slices.Concat(m.cfg.Chapters, m.cfg.Hidden), m.missing)
		m.handout = &h
		return m, nil
	case page.OpenDemo:
		return m, m.openLesson(m.cfg.Demo.ID, "")
	case page.Doors:
		if m.cfg.Planned {
			return m, m.openLesson(exercises.PathID, "")
		}
		m.lesson, m.welcome = nil, welcome.New(m.common, welcome.Doors)
		return m, nil
	case page.Leave:
		return m, m.leave(msg.At)
	case page.Quit:
		return m, m.quit()
	case page.KeepRunning:
		m.keeps = true
		m.Abandon()
		return m, tea.Quit
	case quitNow:
		return m, tea.Quit
	case page.SwitchLang:
		m.common.SetLang(i18n.Other(m.common.Lang))
		if m.lesson != nil {
			m.lesson.SetLang()
		}
		return m, m.keepSettings()
	case page.SetMode:
		m.common.Mode, m.common.AskMode = msg.Mode, false
		return m, m.keepSettings()
	case page.Notice:
		m.list.SetNotice(msg.Text)
		return m, nil
	case page.ToggleHelp:
		m.help, m.signs = !m.help, false
		return m, nil
	}
	return m, m.toPage(msg)
}

func (m *Model) toPage(msg tea.Msg) tea.Cmd {
	var cmd tea.Cmd
	if m.lesson != nil {
		return m.lesson.Update(msg)
	}
	if cmd = lesson.Orphan(msg); cmd != nil {
		return cmd
	}
	if m.handout != nil {
		*m.handout, cmd = m.handout.Update(msg)
		return cmd
	}
	if m.welcome != nil {
		return m.welcome.Update(msg)
	}
	m.list, cmd = m.list.Update(msg)
	return cmd
}

// leave returns to the list below the current page. After the welcome page it saves the settings, so that the demonstration is not
// offered again.
func (m *Model) leave(at string) tea.Cmd {
	if m.lesson == nil {
		m.handout = nil
	}
	offered := m.welcome != nil
	m.lesson, m.welcome = nil, nil
	m.list.Select(at)
	if offered {
		return m.keepSettings()
	}
	return nil
}

// keys splits keys that arrived in one read: a terminal may deliver several letters as one message.
func (m *Model) keys(msg tea.KeyMsg) tea.Cmd {
	typing := m.lesson != nil && m.lesson.Typing() || m.lesson == nil && m.shownList().Searching()
	switch {
	case msg.Paste && !typing:
		return nil // a paste is text and must not act as a series of keys
	case msg.Paste || msg.Type != tea.KeyRunes || len(msg.Runes) < 2:
		return m.key(msg)
	}
	var cmds []tea.Cmd
	for _, r := range msg.Runes {
		cmds = append(cmds, m.key(tea.KeyMsg{Type: tea.KeyRunes, Runes: []rune{r}, Alt: msg.Alt}))
	}
	return tea.Batch(cmds...)
}

func (m *Model) key(msg tea.KeyMsg) tea.Cmd {
	switch {
	case msg.String() == "ctrl+c" && m.help:
		m.help, m.signs = false, false
		return nil
	case msg.String() == "ctrl+c" && m.lesson != nil && !m.tooSmall():
		return m.lesson.Interrupt()
	case msg.String() == "ctrl+c" && m.lesson == nil && m.shownList().Searching():
		m.shownList().EndSearch()
		return nil
	case msg.String() == "ctrl+c":
		return m.quit()
	case m.tooSmall():
		if msg.String() == "q" && (m.lesson == nil || !m.lesson.Typing()) { // q may be part of what the learner types
			return m.quit()
		}
		return nil
	case m.help && m.lesson != nil && !m.signs && msg.String() == "?":
		m.signs = true
		return nil
	case m.help:
		m.help, m.signs = false, false
		return nil
	}
	return m.toPage(msg)
}

// shownList returns the list that is open below a lesson.
func (m *Model) shownList() interface {
	Searching() bool
	EndSearch()
} {
	if m.handout != nil {
		return m.handout
	}
	return &m.list
}

// quitNow is sent when the lab has shut down and the program can end.
type quitNow struct{}

// quit shuts the lab down before the program ends. The second call ends the program at once, and the lab is then closed at the
// program's end.
func (m *Model) quit() tea.Cmd {
	if m.quitting || m.lesson == nil {
		return tea.Quit
	}
	m.quitting = true
	return m.lesson.Close(quitNow{})
}

func (m *Model) openLesson(id, step string) tea.Cmd {
	switch {
	case id == exercises.PathID:
		id = m.list.OnPath()
	case id == "" && m.lesson != nil:
		if id = m.list.After(m.lesson.Lesson()); id == "" && m.planDone() {
			m.list.SetNotice(m.common.S.PlanDone)
		} else if id == "" && m.list.PathDone() {
			m.list.SetNotice(m.common.S.PathDone)
		}
	}
	if m.lesson != nil {
		m.lesson.Abandon() // enter may arrive twice in one read, while the first lab is still starting
	}
	m.lesson, m.welcome = nil, nil
	ex, ok := m.find(id)
	if !ok {
		return nil
	}
	switch {
	case ex.Shown:
		return m.openDemo()
	case m.common.AskMode && !ex.Free && !ex.Challenge: // these are the same in every mode
		m.welcome = welcome.Ask(m.common, page.OpenLesson{ID: id, Step: step})
		return nil
	}
	m.list.EndSearch()
	m.list.Select(id)
	m.cfg.Last = id
	open, mode, lang := m.cfg.Open, m.common.ModeFor(ex), m.common.Lang
	from := slices.IndexFunc(ex.Steps, func(s kit.Step) bool { return s.Name == step })
	record := lesson.Recorder(m.cfg.Store)
	switch next := m.list.GoOn(ex); {
	case from < 0:
		from = next
	case from > next:
		record = partly{m.cfg.Store, ex}
	}
	m.lesson = lesson.New(m.common, ex, from, func(ex kit.Exercise) (lesson.Session, error) { return open(ex, mode, lang) }, record)
	return tea.Batch(m.lesson.Init(), m.keepSettings())
}

// partly records a lesson that began at a later step, to prove a claim. The last step then finishes the lesson only if all other
// steps are passed too.
type partly struct {
	Store
	ex kit.Exercise
}

// Finish records the lesson as finished if every step is passed.
func (p partly) Finish(id, mode string) error {
	if slices.ContainsFunc(p.ex.Steps, func(s kit.Step) bool { return !p.Passed(id, mode, s.Name) }) {
		return nil
	}
	return p.Store.Finish(id, mode)
}

// openDemo starts the demonstration, always at its beginning and in mode Watch.
func (m *Model) openDemo() tea.Cmd {
	open, ex, lang := m.cfg.Open, m.cfg.Demo, m.common.Lang
	m.lesson = lesson.New(m.common, ex, 0, func(ex kit.Exercise) (lesson.Session, error) { return open(ex, kit.Watch, lang) }, m.cfg.Store)
	return tea.Batch(m.lesson.Init(), m.keepSettings())
}

func (m *Model) find(id string) (kit.Exercise, bool) {
	if id == m.cfg.Demo.ID {
		return m.cfg.Demo, id != ""
	}
	for _, ch := range slices.Concat(m.cfg.Chapters, m.cfg.Hidden) {
		for _, ex := range ch.Lessons {
			if ex.ID == id {
				return ex, true
			}
		}
	}
	return kit.Exercise{}, false
}

func (m *Model) keepSettings() tea.Cmd {
	mode := m.common.Mode
	if m.common.AskMode {
		mode = ""
	}
	if err := m.cfg.Store.KeepSettings(m.common.Lang, mode, m.cfg.Last); err != nil {
		return page.Send(page.Notice{Text: fmt.Sprintf(m.common.S.NotKept, err)})
	}
	return nil
}

func (m *Model) tooSmall() bool {
	return m.common.Width < page.MinWidth || m.common.Height < page.MinHeight
}

// View draws the current page, with the help over it if that is open.
func (m *Model) View() string {
	if m.common.Theme.ASCII {
		return widget.ASCII(m.view())
	}
	return m.view()
}

func (m *Model) view() string {
	c := m.common
	if m.tooSmall() {
		return m.smallView()
	}
	view := ""
	switch {
	case m.lesson != nil:
		view = m.lesson.View()
	case m.handout != nil:
		view = m.handout.View()
	case m.welcome != nil:
		view = m.welcome.View()
	default:
		view = m.list.View()
	}
	if !m.help {
		return view
	}
	return strings.Join(widget.Overlay(strings.Split(view, "\n"), m.helpView(), c.Width), "\n")
}

func (m *Model) smallView() string {
	c, s := m.common, m.common.S
	var lines []string
	for _, text := range []string{fmt.Sprintf(s.TooSmall, c.Width, c.Height), fmt.Sprintf(s.TooSmallHint, page.MinWidth, page.MinHeight)} {
		lines = append(lines, widget.WrapLines(text, max(1, c.Width))...)
	}
	return strings.Join(widget.FitBlock(lines, c.Width, max(1, c.Height)), "\n")
}
