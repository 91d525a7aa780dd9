// Package app is the root of the terminal program. It owns the pages, the terminal's size, the language and the mode. It also makes
// sure that the lab shuts down before the program ends.
//
//	m := app.New(app.Config{Theme: theme, Lang: kit.En, Chapters: chapters, Store: store, OpenSession: open})
//	_, err := tea.NewProgram(m, tea.WithAltScreen()).Run()
package app

import (
	"cmp"
	"fmt"
	"strings"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/say"
	"redislab/tui/i18n"
	"redislab/tui/internal/kept"
	"redislab/tui/page"
	"redislab/tui/page/coding"
	"redislab/tui/page/curriculum"
	"redislab/tui/page/follow"
	"redislab/tui/page/handout"
	"redislab/tui/page/lesson"
	"redislab/tui/page/recap"
	"redislab/tui/page/welcome"
	"redislab/tui/state"
	"redislab/tui/widget"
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
	ServerVersion   string             // the real server: "Valkey 8.0.1"; "" for our nodes
	CanKeepRunning  bool               // the lab may keep running when the screen closes: see KeepsLabRunning
	IsGuest         bool               // see page.Common
	Container       string             // see page.Common
	SearchFaults    page.FaultSearcher // see page.Common
	Chapters        []kit.Chapter
	Claims          []exercises.Item // of the documents
	Demo            kit.Exercise     // the demonstration, which is in no chapter
	ShowStartScreen bool             // begin at the start screen instead of the list
	Store           Store
	KeptLabs        *kept.Labs // nil if the hands-on lessons keep no nodes
	WhyUnsaved      error      // set if Store saves nothing; the first page then says so
	StartupNotice   string     // shown at the start
	LastLessonID    string     // the ID of the lesson that was taken last
	OpenLessonID    string     // the ID of the lesson to open at once; "" for the list
	OpenAsScene     bool       // open OpenLessonID as a scene: see page.OpenLesson
	OpenDocumentID  string     // the ID of the walkthrough whose sections to list at once
	// LastWalk is set if the learner has taken a walkthrough since their last lesson.
	LastWalk state.WalkPlace
	// SaveSummary writes the summary of the path to a new file, and returns the name of the file.
	SaveSummary         func(markdown string) (file string, err error)
	OpenSession         func(ex kit.Exercise, mode kit.Mode, l i18n.Lang) (lesson.Session, error)
	MissingCapabilities func(ex kit.Exercise) []lab.Capability // what the backend lacks for a lesson
	// CheckServerVersion returns why the server's version doesn't fit a lesson, or nil. It may be nil itself.
	CheckServerVersion func(ex kit.Exercise) error

	// StartWatching begins to watch the learner's own nodes. It is nil where they have none, as in a class.
	StartWatching func() follow.Source
	OnlyWatches   bool // the program begins at that page, and ends with it

	Practice Practice

	// What a teacher has chosen.
	HasClassPlan   bool          // the first chapter is the plan of the class, and takes the place of the first path
	FirstLessonID  string        // the ID of the lesson or the demonstration with which the class begins
	HiddenChapters []kit.Chapter // lessons that are not listed; they still prove claims
}

// Model is the root model.
type Model struct {
	cfg    Config
	common *page.Common

	// The pages, from the bottom to the top. A closed page is nil, and the top one is shown.
	lessonList  curriculum.Model
	startScreen *welcome.StartScreen
	handout     *handout.Model
	recap       *recap.Model
	modePrompt  *welcome.Model
	lesson      *lesson.Model
	watch       *follow.Model
	practice    *coding.Model

	mouseState
	wasFinished    bool // the lesson was already finished when it was opened
	warnsUnsaved   bool // until the first key or click
	showHelp       bool
	legendPage     int // the help shows this page of the legend instead of the keys; 0 for none
	quitting       bool
	keepLabRunning bool // the lab keeps running when the screen closes
}

// Lang returns the learner's current language.
func (m *Model) Lang() kit.Lang { return m.common.Lang }

// KeepsLabRunning reports whether the lab should keep running after the screen has closed.
func (m *Model) KeepsLabRunning() bool { return m.keepLabRunning }

// CancelBackgroundWork ends the open page's background work. Call it when the program has ended and its process keeps running.
func (m *Model) CancelBackgroundWork() {
	if m.lesson != nil {
		m.lesson.CancelBackgroundWork()
	}
	m.closeWatch()
}

// New returns the root model.
func New(cfg Config) *Model {
	c := page.NewCommon(cfg.Theme, cfg.Lang)
	c.Mode, c.Backend, c.CanKeepRunning, c.IsGuest = cmp.Or(cfg.Mode, c.Mode), cfg.Backend, cfg.CanKeepRunning, cfg.IsGuest
	c.MustAskMode, c.Container, c.ServerVersion, c.SearchFaults = cfg.Mode == "", cfg.Container, cfg.ServerVersion, cfg.SearchFaults
	c.HasClassPlan, c.CanWatch = cfg.HasClassPlan, cfg.StartWatching != nil && !cfg.IsGuest
	c.CanPractice = cfg.Practice.Open != nil && !cfg.IsGuest
	m := &Model{cfg: cfg, common: c, warnsUnsaved: cfg.WhyUnsaved != nil}
	m.lessonList = curriculum.New(c, cfg.Chapters, cfg.Store, m.missingCapabilities)
	m.recordCheckpointedSteps()
	m.lessonList.SelectNext(cfg.LastLessonID)
	if cfg.ShowStartScreen {
		m.openStart()
	}
	if cfg.OpenDocumentID != "" {
		m.navigate(page.OpenDocument{ID: cfg.OpenDocumentID})
	}
	m.showNotice(cfg.StartupNotice)
	return m
}

func (m *Model) missingCapabilities(ex kit.Exercise) string {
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
	if m.cfg.OnlyWatches {
		return m.openWatch()
	}
	if m.cfg.Practice.IsOnlyPage {
		return m.openPractice()
	}
	id := cmp.Or(m.cfg.OpenLessonID, m.firstLesson())
	if id == "" {
		return nil
	}
	return page.Send(page.OpenLesson{ID: id, AsScene: m.cfg.OpenAsScene})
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
		return m, m.splitKeys(msg)
	case tea.MouseMsg:
		return m, m.handleMouse(msg)
	case page.Quit:
		return m, m.quit()
	case page.QuitKeepingLab:
		m.keepLabRunning = true
		m.CancelBackgroundWork()
		return m, tea.Quit
	case quitMsg:
		return m, tea.Quit
	case page.SwitchLang:
		m.common.SetLang(i18n.OtherLang(m.common.Lang))
		if m.lesson != nil {
			m.lesson.SetLang()
		}
		return m, m.saveSettings()
	case page.SetMode:
		if m.common.InScene || m.common.IsHandsOn() { // the change lasts only as long as the lesson
			return m, nil
		}
		m.common.Mode, m.common.MustAskMode = msg.Mode, false
		return m, m.saveSettings()
	case page.Notice:
		m.showNotice(msg.Text)
		return m, nil
	case page.ToggleHelp:
		m.showHelp, m.legendPage = !m.showHelp, 0
		return m, nil
	}
	return m, m.navigate(msg)
}

// navigate handles the messages that open and close pages, and passes all others to the top page.
func (m *Model) navigate(msg tea.Msg) tea.Cmd {
	switch msg := msg.(type) {
	case page.OpenLesson:
		if msg.Mode != "" {
			m.common.Mode, m.common.MustAskMode = msg.Mode, false
		}
		return m.openLesson(msg)
	case page.OpenDemo:
		return m.openLesson(page.OpenLesson{ID: m.cfg.Demo.ID})
	case page.OpenPlayground:
		return m.openPlayground(msg.Topology)
	case page.OpenWatch:
		return m.openWatch()
	case page.OpenPractice:
		return m.openPractice()
	case page.OpenHandout:
		m.openHandout()
	case page.OpenDocument:
		m.openHandout()
		m.handout.ShowDocument(msg.ID)
	case page.OpenSection:
		return m.openSection(msg)
	case page.OpenDeeper:
		return m.openDeeper(msg)
	case continueWalkMsg:
		return m.continueWalk()
	case lesson.OpenAt:
		return m.reopenAt(msg)
	case lesson.OpenPlayground:
		m.closePage("")
		return m.openLessonAt(msg.Playground, 0, m.cfg.Store)
	case page.OpenRecap:
		m.openRecap()
	case page.OpenStartScreen:
		m.openStart()
	case page.OpenLessonList:
		m.startScreen = nil
	case page.ContinueAfterDemo:
		if m.cfg.HasClassPlan {
			return m.openLesson(page.OpenLesson{ID: exercises.PathID})
		}
		m.closeLesson()
		m.openStart()
		m.startScreen.SelectPath()
	case page.LeavePage:
		m.closePage(msg.At)
	default:
		return m.forwardToPage(msg)
	}
	return nil
}

func (m *Model) forwardToPage(msg tea.Msg) tea.Cmd {
	var cmd tea.Cmd
	if m.lesson != nil {
		return m.lesson.Update(msg)
	}
	if cmd = lesson.HandleOrphanedMsg(msg); cmd != nil {
		return cmd
	}
	switch key, isKey := msg.(tea.KeyMsg); {
	case m.watch != nil:
		cmd = m.watch.Update(msg)
	case m.practice != nil:
		cmd = m.practice.Update(msg)
	case !isKey: // the other pages take only keys
	case m.modePrompt != nil:
		cmd = m.modePrompt.Update(key)
	case m.recap != nil:
		cmd = m.recap.Update(key)
	case m.handout != nil:
		*m.handout, cmd = m.handout.Update(key)
	case m.startScreen != nil:
		cmd = m.startScreen.Update(key)
	default:
		m.lessonList, cmd = m.lessonList.Update(key)
	}
	return cmd
}

// closePage closes the top page. In the list it selects the lesson at, if set.
func (m *Model) closePage(at string) {
	switch {
	case m.lesson != nil || m.modePrompt != nil:
	case m.recap != nil:
		m.recap = nil
	default:
		m.handout = nil
	}
	m.recordCheckpointedSteps()
	if m.common.Walk.IsOnRoute() {
		m.selectOpenSection()
	}
	m.closeWatch()
	m.ClosePractice()
	m.closeLesson()
	m.lessonList.Select(at)
	if m.startScreen != nil {
		m.offerWalk()
	}
}

// showNotice shows a line on the page below the lesson, until the next key.
func (m *Model) showNotice(text string) {
	if m.handout != nil {
		m.handout.Notice = text
		return
	}
	if m.startScreen != nil {
		m.startScreen.Notice = text
		return
	}
	m.lessonList.SetNotice(text)
}

// splitKeys splits keys that arrived in one read: a terminal may deliver several letters as one message.
func (m *Model) splitKeys(msg tea.KeyMsg) tea.Cmd {
	if msg.Paste && m.lesson == nil && !m.shownList().Searching() && (m.watch == nil || !m.watch.Typing()) {
		return nil // a paste is text and must not act as a series of keys
	}
	return m.press(widget.SplitRunes(msg))
}

func (m *Model) handleKey(msg tea.KeyMsg) tea.Cmd {
	m.hasDragged = false
	m.warnsUnsaved = false
	switch {
	case msg.Type == tea.KeyF2:
		return m.toggleMouse()
	case msg.String() == "ctrl+c" && m.showHelp:
		m.showHelp, m.legendPage = false, 0
		return nil
	case msg.String() == "ctrl+c" && m.lesson != nil && !m.common.TooSmall():
		return m.lesson.Interrupt()
	case msg.String() == "ctrl+c" && m.lesson == nil && m.shownList().Searching():
		m.shownList().EndSearch()
		return nil
	case msg.String() == "ctrl+c":
		return m.quit()
	case m.common.TooSmall():
		if msg.String() == "q" && m.lesson == nil { // in a lesson, letters are text
			return m.quit()
		}
		return nil
	case m.showHelp && (m.lesson != nil || m.watch != nil) && m.legendPage < len(i18n.Legend()) && msg.String() == "?":
		m.legendPage++
		return nil
	case m.showHelp:
		m.showHelp, m.legendPage = false, 0
		return nil
	}
	return m.forwardToPage(msg)
}

// shownList returns the list that is open below a lesson.
func (m *Model) shownList() interface {
	Searching() bool
	EndSearch()
} {
	if m.handout != nil {
		return m.handout
	}
	return &m.lessonList
}

// quitMsg is sent when the lab has shut down and the program can end.
type quitMsg struct{}

// quit shuts the lab down before the program ends. The second call ends the program at once, and the lab is then closed at the
// program's end.
func (m *Model) quit() tea.Cmd {
	m.closeWatch()
	if m.quitting || m.lesson == nil {
		return tea.Quit
	}
	m.quitting = true
	return m.lesson.Close(quitMsg{})
}

func (m *Model) saveSettings() tea.Cmd {
	mode := m.common.Mode
	if m.common.MustAskMode {
		mode = ""
	}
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
	if m.common.TooSmall() {
		return c.TooSmallView()
	}
	view := ""
	switch {
	case m.lesson != nil:
		view = m.lesson.View()
	case m.watch != nil:
		view = m.watch.View()
	case m.practice != nil:
		view = m.practice.View()
	case m.modePrompt != nil:
		view = m.modePrompt.View()
	case m.recap != nil:
		view = m.recap.View()
	case m.handout != nil:
		view = m.handout.View()
	case m.startScreen != nil:
		view = m.startScreen.View()
	default:
		view = m.lessonList.View()
	}
	if m.warnsUnsaved {
		view = m.withHeader(view, i18n.NothingSaved.In(c.Lang))
	}
	if !m.showHelp {
		return m.withMouseHint(view)
	}
	return strings.Join(widget.Overlay(strings.Split(view, "\n"), m.helpView(), c.Width), "\n")
}
