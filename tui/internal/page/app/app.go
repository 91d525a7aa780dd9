// Package app is the root of the terminal program. It owns the stack of pages, the terminal's size, the language and
// the mode. It also makes sure that the lab shuts down before the program ends.
//
//	m := app.New(app.Config{Theme: theme, Lessons: lessons, Chapters: chapters, Store: store, OpenSession: open})
//	_, err := tea.NewProgram(m, tea.WithAltScreen()).Run()
package app

import (
	"cmp"
	"fmt"
	"strings"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises"
	"redislab/exercises/course"
	"redislab/exercises/kit"
	"redislab/lab/backend"
	"redislab/lab/say"
	"redislab/tui/internal/page"
	"redislab/tui/internal/page/coding"
	"redislab/tui/internal/page/curriculum"
	"redislab/tui/internal/page/follow"
	"redislab/tui/internal/page/handout"
	"redislab/tui/internal/page/lesson"
	"redislab/tui/internal/saved/kept"
	"redislab/tui/internal/saved/state"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// Store stores progress and settings.
type Store interface {
	curriculum.Progress
	lesson.ProgressRecorder
	SetSettings(state.Settings) error
}

// Config has the settings and content of the program.
type Config struct {
	Theme           *widget.Theme
	Lang            i18n.Lang
	Mode            kit.Mode // "" if the learner has not chosen one yet, so that the program asks
	Backend         string
	ServerVersion   string               // the real server: "Valkey 8.0.1"; "" for our nodes
	CanKeepRunning  bool                 // the lab may keep running when the screen closes: see KeepsLabRunning
	IsGuest         bool                 // see page.Common
	Container       string               // see page.Common
	SearchFaults    lesson.FaultSearcher // nil where learners may not search
	Lessons         []kit.Exercise       // those of Chapters and HiddenChapters
	Chapters        []course.Chapter
	Claims          []exercises.Item // of the documents
	Demo            kit.Exercise     // the demonstration, which is in no chapter
	ShowStartScreen bool             // begin at the start screen instead of the list
	Store           Store
	KeptLabs        *kept.Labs // nil if the hands-on lessons keep no nodes
	WhyUnsaved      error      // set if Store saves nothing; the first page then says so
	StartupNotice   string     // shown at the start
	LastLessonID    string     // the ID of the lesson that was taken last
	OpenLessonID    string     // the ID of the lesson to open at once; "" for the list
	OpenCourseID    string     // the course of that lesson or, without one, the course to continue at once
	OpenDocumentID  string     // the ID of the walkthrough whose sections to list at once
	Seed            uint       // see page.Common
	// LastWalk names the course that the learner took last. For a document, it also has their place in it.
	LastWalk state.WalkPlace
	// SaveSummary writes the summary of the path to a new file, and returns the name of the file.
	SaveSummary         func(markdown string) (file string, err error)
	OpenSession         func(ex kit.Exercise, mode kit.Mode, l i18n.Lang) (lesson.Session, error)
	MissingCapabilities func(ex kit.Exercise) []backend.Capability // what the backend lacks for a lesson
	// CheckServerVersion returns why the server's version doesn't fit a lesson, or nil. It may be nil itself.
	CheckServerVersion func(ex kit.Exercise) error

	// StartWatching begins to watch the learner's own nodes. It is nil where they have none, as in a class.
	StartWatching func() follow.Source
	OpenWorkspace coding.Opener // for the exercises; nil where the learner's code must not run, as in a class
	ExerciseID    string        // the exercise to begin with; "" for the next one
	OnlyPage      page.Open     // the program begins at that page, and ends with it; "" for none

	// What a teacher has chosen.
	HasClassPlan   bool             // the first chapter is the plan of the class
	FirstLessonID  string           // the ID of the lesson or the demonstration with which the class begins
	HiddenChapters []course.Chapter // lessons that are not listed; they still prove claims
}

// Model is the root model.
type Model struct {
	cfg    Config
	common *page.Common

	pages      stack
	lessonList *curriculum.Model // the lowest page, which also knows the learner's progress
	entry      entryPage

	mouseState
	warnsUnsaved   bool // until the first key or click
	helpPage       int  // 0 while the help is closed, 1 for its keys, and then the pages of the legend
	quitting       bool
	keepLabRunning bool // the lab keeps running when the screen closes
}

// Lang returns the learner's current language.
func (m *Model) Lang() kit.Lang { return m.common.Lang }

// KeepsLabRunning reports whether the lab should keep running after the screen has closed.
func (m *Model) KeepsLabRunning() bool { return m.keepLabRunning }

// CancelBackgroundWork ends the pages' background work. Call it if the process outlives the program.
func (m *Model) CancelBackgroundWork() {
	for _, p := range m.pages {
		p.CancelBackgroundWork()
	}
}

// ClosePractice ends the learner's test, if one is running.
func (m *Model) ClosePractice() { m.pages.removeIf(is[*coding.Model]) }

// New returns the root model.
func New(cfg Config) *Model {
	c := page.NewCommon(cfg.Theme, cfg.Lang)
	c.Mode, c.Backend, c.CanKeepRunning, c.IsGuest = cmp.Or(cfg.Mode, c.Mode), cfg.Backend, cfg.CanKeepRunning, cfg.IsGuest
	c.MustAskMode, c.Container, c.ServerVersion = cfg.Mode == "", cfg.Container, cfg.ServerVersion
	c.HasClassPlan, c.CanWatch = cfg.HasClassPlan, cfg.StartWatching != nil && !cfg.IsGuest
	c.CanPractice = cfg.OpenWorkspace != nil && !cfg.IsGuest
	c.CanSearch, c.Seed = cfg.SearchFaults != nil, cfg.Seed
	m := &Model{cfg: cfg, common: c, warnsUnsaved: cfg.WhyUnsaved != nil}
	m.lessonList = curriculum.New(c, cfg.Chapters, cfg.Store, m.missingCapabilities)
	m.pages.push(m.lessonList)
	m.recordCheckpointedSteps()
	m.recognizeUnnotedCourse()
	m.lessonList.SelectNext(cfg.LastLessonID)
	if cfg.ShowStartScreen {
		m.open(page.OpenStartScreen)
	} else {
		m.entry = is[*curriculum.Model]
	}
	if cfg.OpenDocumentID != "" {
		m.navigate(page.OpenDocument{ID: cfg.OpenDocumentID})
		m.entry = is[*handout.Model]
	}
	m.updateEntry()
	m.pages.showNotice(cfg.StartupNotice)
	return m
}

func (m *Model) missingCapabilities(summary course.Lesson) string {
	ex, _ := m.findLesson(summary.ID)
	var lacks []string
	for _, c := range m.cfg.MissingCapabilities(ex) {
		lacks = append(lacks, i18n.CapabilityTexts[c].In(m.common.Lang))
	}
	var wrongVersion error
	if m.cfg.CheckServerVersion != nil {
		wrongVersion = m.cfg.CheckServerVersion(ex)
	}
	switch {
	case len(lacks) > 0 && m.cfg.IsGuest:
		return fmt.Sprintf(i18n.UnavailableInClass.In(m.common.Lang), strings.Join(lacks, i18n.Comma.In(m.common.Lang)))
	case wrongVersion != nil:
		return say.In(m.common.Lang, wrongVersion)
	case len(lacks) > 0:
		return fmt.Sprintf(i18n.UnavailableOnBackend.In(m.common.Lang), m.cfg.Backend, strings.Join(lacks, i18n.Comma.In(m.common.Lang)))
	}
	return ""
}

// Init opens the lesson from Config, if any. The list needs no command.
func (m *Model) Init() tea.Cmd {
	if m.cfg.OnlyPage != "" {
		cmd := m.open(m.cfg.OnlyPage)
		only := m.pages.top()
		m.entry = func(p page.Page) bool { return p == only }
		m.updateEntry()
		return cmd
	}
	if id := m.namedLesson(); id != "" {
		return page.Send(openEntryLesson{ID: id, CourseID: m.cfg.OpenCourseID})
	}
	id := m.firstLesson()
	if id == "" {
		return nil
	}
	return page.Send(page.OpenLesson{ID: id})
}

// Update handles the root's own messages and passes all others to the pages.
func (m *Model) Update(msg tea.Msg) (tea.Model, tea.Cmd) {
	defer m.updateEntry()
	switch msg := msg.(type) {
	case tea.WindowSizeMsg:
		m.common.SetSize(msg.Width, msg.Height)
		return m, m.pages.updateAll(msg)
	case tea.KeyMsg:
		if msg.Paste && m.pages.top().Traits().Input == page.KeyInput {
			return m, nil // a paste is text and must not act as a series of keys
		}
		return m, m.press(widget.SplitRunes(msg)) // a terminal may deliver several letters as one message
	case tea.MouseMsg:
		return m, m.handleMouse(msg)
	case page.Quit:
		return m, m.quit()
	case page.QuitKeepingLab:
		m.keepLabRunning = true
		return m.Update(quitMsg{})
	case quitMsg:
		m.CancelBackgroundWork()
		return m, tea.Quit
	case page.SwitchLang:
		m.common.SetLang(i18n.OtherLang(m.common.Lang))
		return m, tea.Batch(m.pages.updateAll(page.LangSwitched{}), m.saveSettings())
	case page.SetMode:
		if c := m.visit().Course; c.IsScene || c.IsHandsOn { // the change lasts only as long as the lesson
			return m, nil
		}
		m.common.Mode, m.common.MustAskMode = msg.Mode, false
		return m, m.saveSettings()
	case page.Notice:
		m.pages.showNotice(msg.Text)
		return m, nil
	case page.ToggleHelp:
		m.helpPage = max(0, 1-m.helpPage)
		return m, nil
	}
	return m, m.navigate(msg)
}

func (m *Model) handleKey(msg tea.KeyMsg) tea.Cmd {
	m.hasDragged = false
	m.warnsUnsaved = false
	traits, key := m.pages.top().Traits(), msg.String()
	switch {
	case msg.Type == tea.KeyF2:
		return m.toggleMouse()
	case key == "ctrl+c" && m.helpPage > 0:
		m.helpPage = 0
	case key == "ctrl+c" && (traits.Input == page.KeyInput || m.common.TooSmall()):
		return m.quit()
	case m.common.TooSmall():
		if key == "q" && traits.Input != page.AllInput {
			return m.quit()
		}
	case m.helpPage > 0 && m.helpPage <= len(i18n.Legend()) && traits.HasLegend && key == "?":
		m.helpPage++
	case m.helpPage > 0:
		m.helpPage = 0
	case key == "esc":
		return m.withoutQuitting(m.pages.top().HandleKey(msg))
	default:
		return m.pages.top().HandleKey(msg)
	}
	return nil
}

// quitMsg is sent when the lab has shut down and the program can end.
type quitMsg struct{}

// quit shuts the lab down before the program ends. The second call ends the program at once, and the lab is then closed at the
// program's end.
func (m *Model) quit() tea.Cmd {
	if m.quitting {
		return tea.Quit
	}
	m.quitting = true
	return m.pages.top().Close(quitMsg{})
}

// saveSettings stores the language, the mode, and what Continue returns to.
func (m *Model) saveSettings() tea.Cmd {
	mode := m.common.Mode
	if m.common.MustAskMode {
		mode = ""
	}
	m.noteCourse(m.visit())
	set := state.Settings{Lang: string(m.common.Lang), Mode: string(mode)}
	set.Lesson, set.Walk = m.cfg.LastLessonID, m.cfg.LastWalk
	if err := m.cfg.Store.SetSettings(set); err != nil {
		return page.Send(page.Notice{Text: fmt.Sprintf(i18n.ProgressNotSaved.In(m.common.Lang), err)})
	}
	return nil
}

// View draws the current page, with the help over it if that is open.
func (m *Model) View() string {
	return m.common.Theme.Finish(m.view())
}

func (m *Model) view() string {
	c := m.common
	if c.TooSmall() {
		return c.TooSmallView()
	}
	lines := strings.Split(m.pages.top().View(), "\n")
	if hint := m.headerHint(); hint.En != "" {
		lines[0] = c.Theme.Primary.Render(widget.FitWidth(" "+hint.In(c.Lang), c.Width))
	}
	if m.helpPage > 0 {
		lines = widget.Overlay(lines, m.helpView(), c.Width)
	}
	return strings.Join(lines, "\n")
}

// headerHint returns the text that replaces the page's first line, if any.
func (m *Model) headerHint() (hint say.Text) {
	switch {
	case m.selectsText && m.helpPage == 0:
		return i18n.MouseOff
	case m.hasDragged && m.helpPage == 0: // the drag could not select anything
		return i18n.MouseHowToSelect
	case m.warnsUnsaved:
		return i18n.NothingSaved
	}
	return hint
}
