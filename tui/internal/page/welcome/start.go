package welcome

import (
	"slices"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/course"
	"redislab/tui/internal/page"
	"redislab/tui/internal/ui/i18n"
)

// Learner tells the start screen which lessons there are and how far the learner got.
type Learner interface {
	course.Learner
	Library() []course.Chapter
	Challenges() []course.Lesson
	Finished(id string) bool
	CountFinished([]course.Lesson) int
	IsLeft(course.Lesson) bool // it is unfinished, and can run here
}

// LessonOffer is a lesson in its course.
type LessonOffer struct {
	Course course.Course
	Lesson course.Lesson
}

// WalkOffer is a section of a document.
type WalkOffer struct {
	Document course.Course
	Section  *course.Section
}

// StartScreen is the start screen. It has two menus side by side, and below them a preview of the selected entry.
type StartScreen struct {
	page.Idle
	ResumeLesson LessonOffer // the lesson to continue with; the zero value if there is none
	ResumeWalk   WalkOffer   // where a document goes on instead; the zero value if none does

	common      *page.Common
	keys        page.KeyMap
	learner     Learner
	notice      string // shown until the next key
	submenu     submenu
	selectedKey string // the key of the selected entry; "" for the suggested one
}

// NewStartScreen returns the start screen.
func NewStartScreen(c *page.Common, l Learner) *StartScreen {
	return &StartScreen{common: c, keys: page.StartKeys(), learner: l}
}

// Traits implements page.Page.
func (m *StartScreen) Traits() page.Traits {
	return page.Traits{Notice: &m.notice, StaysOpen: true, Keys: m.keys, HelpTitle: i18n.HelpStartHeading}
}

// SelectSuggested selects the entry that the learner should take next, in the menus that are shown.
func (m *StartScreen) SelectSuggested() { m.selectedKey = "" }

// menuEntry is a line of a menu.
type menuEntry struct {
	key, label, note string
	description      string                  // Markdown
	preview          func(w, h int) []string // may return fewer than h lines
	msg              tea.Msg                 // sent to the root, unless it is a submenu
	isBehind         bool                    // the learner is past this entry, so it isn't suggested
}

type menu struct {
	title   string
	entries []menuEntry
}

// submenu is the key of a submenu's entry in the main menus.
type submenu string

const mainMenu, documentsMenu, moreMenu submenu = "", "b", "m"

// menus returns the two menus that are shown.
func (m *StartScreen) menus() [2]menu {
	switch m.submenu {
	case documentsMenu:
		return m.documentMenus()
	case moreMenu:
		return m.moreMenus()
	default:
		return m.mainMenus()
	}
}

// shortcut returns the entry that a key opens although it isn't shown. The main menus and "More" share their keys.
func (m *StartScreen) shortcut(key string) (e menuEntry, ok bool) {
	var hidden [2]menu
	switch m.submenu {
	case mainMenu:
		hidden = m.moreMenus()
	case moreMenu:
		hidden = m.mainMenus()
	}
	side, row, ok := findEntry(hidden, key)
	if !ok {
		return menuEntry{}, false
	}
	return hidden[side].entries[row], true
}

// selection returns the menu and the row of the selected entry.
func (m *StartScreen) selection(menus [2]menu) (side, row int) {
	if side, row, ok := findEntry(menus, m.selectedKey); ok {
		return side, row
	}
	return 0, max(0, slices.IndexFunc(menus[0].entries, func(e menuEntry) bool { return !e.isBehind }))
}

// findEntry returns the menu and the row of the entry with a key.
func findEntry(menus [2]menu, key string) (side, row int, ok bool) {
	for side, menu := range menus {
		if row := slices.IndexFunc(menu.entries, func(e menuEntry) bool { return e.key == key }); row >= 0 {
			return side, row, true
		}
	}
	return 0, 0, false
}

// HandleKey moves the selection. An entry's own key opens the entry at once.
func (m *StartScreen) HandleKey(key tea.KeyMsg) tea.Cmd {
	m.notice = ""
	menus, action := m.menus(), m.keys.Match(key)
	if side, row, ok := findEntry(menus, key.String()); ok {
		m.selectedKey = key.String()
		return m.openEntry(menus[side].entries[row])
	}
	if e, ok := m.shortcut(key.String()); ok {
		return m.openEntry(e)
	}
	side, row := m.selection(menus)
	switch back := action == page.GoBack || action == page.QuitProgram; {
	case back && m.submenu != mainMenu:
		m.submenu, m.selectedKey = mainMenu, string(m.submenu)
	case action == page.QuitProgram || action == page.ShowHelp || action == page.ToggleLang:
		return action.Cmd()
	case action == page.PrimaryAction:
		m.selectedKey = menus[side].entries[row].key
		return m.openEntry(menus[side].entries[row])
	case action == page.EarlierStep || action == page.LaterStep:
		other := menus[1-side].entries
		m.selectedKey = other[min(row, len(other)-1)].key
	case action == page.Up || action == page.Down:
		all := slices.Concat(menus[0].entries, menus[1].entries)
		i := side*len(menus[0].entries) + row + map[page.Action]int{page.Up: len(all) - 1, page.Down: 1}[action]
		m.selectedKey = all[i%len(all)].key
	}
	return nil
}

func (m *StartScreen) openEntry(e menuEntry) tea.Cmd {
	if sub, ok := e.msg.(submenu); ok {
		m.submenu, m.selectedKey = sub, ""
		return nil
	}
	return page.Send(e.msg)
}
