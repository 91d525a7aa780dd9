// Package recap is the summary at the end of the tour, a document or another course. It has four parts: what the
// learner saw, the wrong predictions with their answers, the commands to run first in an incident, and lessons that
// go deeper. It is built from the stored records alone.
//
//	m := recap.New(common, recap.Source{Learner: learner, Path: path, Attempts: store.Attempts}, save)
//	cmd := m.HandleKey(key) // w saves the page as Markdown, a asks the missed questions again
package recap

import (
	"fmt"
	"strconv"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/lab/say"
	"redislab/tui/internal/page"
	"redislab/tui/internal/ui/i18n"
)

// The parts of the page, in their order.
const (
	seenTab = iota
	missedTab
	incidentTab
	nextLessonsTab
	tabCount
)

// The keys for Onward.
const playgroundKey, nextKey = "p", "n"

// Model is the page.
type Model struct {
	page.Idle
	common       *page.Common
	keys         page.KeyMap
	lessons      []lessonProgress
	suggestions  []suggestion
	onward       *Onward
	saveMarkdown func(markdown string) (file string, err error)

	tab           int
	scrollOffset  int   // the first visible line of the part
	quiz          *quiz // nil unless the missed questions are being asked again
	notice        string
	noticeIsError bool // the notice reports an error
}

// New returns the page. save writes a new file and returns its name.
func New(c *page.Common, source Source, save func(markdown string) (file string, err error)) *Model {
	lessons := source.pathLessons()
	return &Model{
		common: c, keys: page.RecapKeys(), saveMarkdown: save,
		lessons: lessons, suggestions: source.suggestLessons(lessons), onward: source.Onward,
	}
}

// Traits implements page.Page.
func (m *Model) Traits() page.Traits {
	return page.Traits{Keys: m.keys, HelpTitle: i18n.HelpRecapHeading}
}

// HandleKey implements page.Page.
func (m *Model) HandleKey(key tea.KeyMsg) tea.Cmd {
	m.notice, m.noticeIsError = "", false
	action := m.keys.Match(key)
	number, _ := strconv.Atoi(key.String()) // 0 for other keys
	if m.quiz != nil && m.handleQuizKey(action, number) {
		return nil
	}
	if m.quiz == nil && m.tab == nextLessonsTab && number >= 1 && number <= len(m.suggestions) {
		return page.Send(page.OpenLesson{ID: m.suggestions[number-1].lesson.ID})
	}
	switch {
	case m.onward == nil || m.quiz != nil:
	case key.String() == playgroundKey:
		return page.Send(m.onward.Playground)
	case key.String() == nextKey, action == page.PrimaryAction && m.leadsOn():
		return page.Send(m.onward.Next)
	}
	switch action {
	case page.SaveRecap:
		m.saveFile()
	case page.RetryQuestions:
		m.startQuiz()
	case page.ToggleLang, page.ShowHelp, page.GoBack:
		return action.Cmd()
	default:
		m.move(action)
	}
	return nil
}

// leadsOn reports whether the page is read to its end, and enter goes to what comes next.
func (m *Model) leadsOn() bool {
	w, h := m.box().InnerSize()
	isLastPart := m.tab == nextLessonsTab || m.tab == incidentTab && len(m.suggestions) == 0
	return m.onward != nil && isLastPart && m.scrollOffset+h >= len(m.lines(w))
}

// move scrolls, or turns to another part. Enter reads on through the whole page.
func (m *Model) move(a page.Action) {
	w, h := m.box().InnerSize()
	last := max(0, len(m.lines(w))-h)
	m.scrollOffset = min(m.scrollOffset, last) // the window may have grown
	switch {
	case a == page.LaterStep, a == page.PrimaryAction && m.scrollOffset == last:
		m.tab, m.scrollOffset = (m.tab+1)%tabCount, 0
	case a == page.EarlierStep:
		m.tab, m.scrollOffset = (m.tab+tabCount-1)%tabCount, 0
	default:
		by := map[page.Action]int{page.Up: -1, page.Down: 1, page.PageUp: 1 - h, page.PageDown: h - 1, page.PrimaryAction: h - 1}[a]
		m.scrollOffset = max(0, min(m.scrollOffset+by, last))
	}
}

func (m *Model) saveFile() {
	lang := m.common.Lang
	switch file, err := m.saveMarkdown(m.Markdown()); {
	case err != nil:
		m.notice, m.noticeIsError = fmt.Sprintf(i18n.RecapNotSaved.In(lang), say.In(lang, err)), true
	case m.common.IsGuest:
		m.notice = fmt.Sprintf(i18n.RecapSavedOnServer.In(lang), file)
	default:
		m.notice = fmt.Sprintf(i18n.RecapSaved.In(lang), file)
	}
}
