// Package page has a sub-package for each screen or report, and holds what they share: size, theme, language and key
// bindings. A page gets a Common, and implements [Page]:
//
//	c := page.NewCommon(theme, kit.En)
//	c.SetSize(80, 24)
//	list := curriculum.New(c, chapters, store)
//
// The terminal program is a stack of pages, which package app owns. The list of lessons is always the lowest. Above it
// may lie the start screen, a document's sections and a lesson, which a lesson.Visit opens. Keys and the mouse reach
// only the top page. The size, the language and all other messages reach every page.
//
// # Adding a page
//
//  1. Write a package in this folder, like recap. Embed [Idle], and write HandleKey, View and Traits. Read the size
//     and the language from [Common].
//  2. Put the page's keys in keys_pages.go; [Action.Cmd] passes on those for help and language. Put its texts in
//     package i18n, and list the package in tui/doc.go.
//  3. Add a constant of type [Open], and a row with your constructor to open in tui/internal/page/app/open_pages.go.
//  4. Send that constant from a menu entry, as in welcome/more_menu.go. The page closes itself by sending [LeavePage].
package page

import (
	"fmt"
	"slices"
	"strings"

	"github.com/charmbracelet/bubbles/key"
	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// The smallest terminal that pages are drawn for.
const (
	MinWidth  = 80
	MinHeight = 24
)

// MinWideWidth is the width from which pages put panes side by side.
const MinWideWidth = 110

// Common is shared by all pages. The root model owns it.
type Common struct {
	Width, Height  int
	Theme          *widget.Theme
	Markdown       *widget.Markdown
	Lang           i18n.Lang
	Mode           kit.Mode
	MustAskMode    bool   // the learner has not chosen Mode yet
	LeavingQuits   bool   // the command line has opened the top page, so the program ends with it
	HasClassPlan   bool   // a teacher has chosen the lessons, so there is no start screen
	Backend        string // name, for the header
	ServerVersion  string // the real server: "Valkey 8.0.1"; "" for our nodes
	CanKeepRunning bool   // the lab may keep running when the program's screen closes
	CanWatch       bool   // the learner may look at this machine's own Redis processes
	CanSearch      bool   // the learner may have the lab search for faults
	CanPractice    bool   // the learner may run their own Go code on this machine
	IsGuest        bool   // the learner has no access to the machine apart from this program
	Container      string // the container that the nodes run in, as docker exec calls it; "" for none
	Seed           uint   // draws the first fault of a diagnosis
	// WrapWaitingCmd wraps commands that wait for time to pass or for news. Tests drop such commands, so that they don't
	// have to wait.
	WrapWaitingCmd func(tea.Cmd) tea.Cmd
}

// NewCommon returns a Common for a language, with the smallest size and mode Watch.
func NewCommon(t *widget.Theme, l i18n.Lang) *Common {
	later := func(c tea.Cmd) tea.Cmd { return c }
	return &Common{WrapWaitingCmd: later, Theme: t, Markdown: widget.NewMarkdown(t), Lang: l, Mode: kit.Watch, Width: MinWidth, Height: MinHeight}
}

// SetSize sets the terminal's size.
func (c *Common) SetSize(width, height int) { c.Width, c.Height = width, height }

// SetLang switches the language.
func (c *Common) SetLang(l i18n.Lang) { c.Lang = l }

// IsWide reports whether panes stand side by side.
func (c *Common) IsWide() bool { return c.Width >= MinWideWidth }

// TooSmall reports whether the terminal is below the minimum size.
func (c *Common) TooSmall() bool { return c.Width < MinWidth || c.Height < MinHeight }

// TooSmallView asks for a larger terminal.
func (c *Common) TooSmallView() string {
	text := fmt.Sprintf(i18n.TerminalTooSmall.In(c.Lang), c.Width, c.Height) + "\n" + fmt.Sprintf(i18n.TerminalTooSmallHint.In(c.Lang), MinWidth, MinHeight)
	return strings.Join(widget.FitBlock(widget.WrapLines(text, c.Width), c.Width, max(1, c.Height)), "\n")
}

// Screen fits lines to the terminal and joins them.
func (c *Common) Screen(lines []string) string {
	return strings.Join(widget.FitBlock(lines, c.Width, c.Height), "\n")
}

// BackendLabel returns the name of the backend and its real server for the header, or "" for the default backend.
func (c *Common) BackendLabel() string {
	switch {
	case c.Backend == "inproc":
		return ""
	case c.ServerVersion != "" && c.Backend == "redis":
		return c.ServerVersion
	case c.ServerVersion != "":
		return c.Backend + " (" + c.ServerVersion + ")"
	}
	return c.Backend
}

// NameOfMode returns a mode's name in the learner's language.
func (c *Common) NameOfMode(m kit.Mode) string {
	return map[kit.Mode]string{kit.Watch: i18n.WatchModeName.In(c.Lang), kit.Do: i18n.DoModeName.In(c.Lang), kit.Goal: i18n.GoalModeName.In(c.Lang)}[m]
}

// Header returns the first line of a page: the path to the page on the left and facts on the right.
func (c *Common) Header(crumbs []string, facts ...string) string {
	facts = slices.DeleteFunc(facts, func(s string) bool { return s == "" })
	right := strings.Join(facts, " · ") + " "
	left := strings.Join(append([]string{" Redis Lab"}, crumbs...), " › ")
	room := c.Width - widget.Width(right) - 2
	left = widget.Truncate(left, max(10, room))
	gap := max(1, c.Width-widget.Width(left)-widget.Width(right))
	return c.Theme.Title.Render(left) + strings.Repeat(" ", gap) + c.Theme.Faint.Render(right)
}

// Footer returns the last line of a page.
func (c *Common) Footer(hints ...key.Binding) string { return widget.Footer(c.Theme, hints, c.Width) }

// BackHint returns the footer's hint for the key that leaves a page.
func (c *Common) BackHint(keys KeyMap) key.Binding {
	if c.LeavingQuits {
		return keys.FooterHint(c.Lang, GoBack, i18n.QuitKeyLabel.In(c.Lang))
	}
	return keys.FooterHint(c.Lang, GoBack, "")
}

// ConfirmMenu returns a menu that asks a yes-or-no question.
func (c *Common) ConfirmMenu(question string) widget.Menu {
	return widget.NewMenu(question, []widget.MenuItem{{Key: "y", Label: i18n.Yes.In(c.Lang)}, {Key: "n", Label: i18n.No.In(c.Lang)}})
}

// Open is the message that opens a page by its name. Package app has a constructor for each name.
type Open string

// The pages that open without an argument.
const (
	OpenStartScreen Open = "start"
	OpenRecap       Open = "recap"    // the summary of the class's plan, or of all lessons begun
	OpenHandout     Open = "handout"  // the list of the documents' claims
	OpenExampleTest Open = "example"  // how to test your own service
	OpenWatch       Open = "watch"    // follows the user's own nodes
	OpenPractice    Open = "practice" // the exercises in which the learner writes a client
)

// LangSwitched tells the pages that the Common has another language.
type LangSwitched struct{}

// Messages from pages to the root.
type (
	// OpenLesson opens a lesson at the named step. If Step is empty, the lesson continues where the learner left
	// it. Without an ID, it opens what follows the open lesson.
	OpenLesson struct {
		ID, Step string
		CourseID string   // "" to take the lesson as the list does
		Mode     kit.Mode // set if the learner has just chosen how to take lessons
	}
	// OpenPlayground opens the playground of a topology, which is given as for lab.ParseTopology.
	OpenPlayground struct{ Topology string }
	// OpenLessonList closes all other pages, and lists the library or the challenges.
	OpenLessonList struct{ Challenges bool }
	// OpenDocument opens the list of a document's sections.
	OpenDocument struct{ ID string }
	// OpenSection begins or continues a section of a document.
	OpenSection struct{ DocumentID, Number string }
	// ContinueWalk returns to the document that the learner took last.
	ContinueWalk struct{}
	// OpenDemo starts the demonstration.
	OpenDemo struct{}
	// ContinueAfterDemo continues after the demonstration: at the start screen, or with the plan of the class.
	ContinueAfterDemo struct{}
	// QuitKeepingLab closes only the screen. The open lab keeps running until the program is stopped.
	QuitKeepingLab struct{}
	// LeavePage returns to the page from which this one was opened. If there is none, it ends the program.
	LeavePage struct{}
	// Quit ends the program and closes the lab first.
	Quit struct{}
	// Notice shows a line at the bottom of the current page.
	Notice struct{ Text string }
	// SwitchLang switches to the other language.
	SwitchLang struct{}
	// SetMode sets the mode in which lessons are taken.
	SetMode struct{ Mode kit.Mode }
	// ToggleHelp opens or closes help.
	ToggleHelp struct{}
)

// Send returns a command that sends msg.
func Send(msg tea.Msg) tea.Cmd { return func() tea.Msg { return msg } }

// Cmd returns the command for an action that the app handles for any page, or nil for other actions.
func (a Action) Cmd() tea.Cmd {
	msg, ok := map[Action]tea.Msg{
		ToggleLang: SwitchLang{}, ShowHelp: ToggleHelp{}, GoBack: LeavePage{}, QuitProgram: Quit{},
		ShowHandout: OpenHandout, ShowStart: OpenStartScreen, ShowRecap: OpenRecap, ShowDemo: OpenDemo{},
	}[a]
	if !ok {
		return nil
	}
	return Send(msg)
}
