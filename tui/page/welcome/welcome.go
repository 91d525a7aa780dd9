// Package welcome is the start screen, which offers the demonstration, the path and the four topologies. It also provides the card that
// asks once how the learner wants to take lessons.
//
//	m := welcome.NewStart(common, course)
//	cmd := m.Update(msg)          // enter returns page.OpenDemo, page.OpenLesson, page.Launch …
//
// The cards are written in Markdown, in the format of a lesson's steps.
package welcome

import (
	"embed"
	"strings"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/tui/page"
)

//go:embed *.md
var prose embed.FS

// The cards.
const (
	exampleCard = "own" // how to test your own service
	modeCard    = "how" // who types the commands
)

// Model is a card.
type Model struct {
	common *page.Common
	keys   page.KeyMap
	card   string
	cursor int
	next   page.OpenLesson // opened after the answer to the card how
}

// Ask returns the card that asks how to take lessons, and then opens the lesson.
func Ask(c *page.Common, next page.OpenLesson) *Model {
	return &Model{common: c, keys: page.WelcomeKeys(), card: modeCard, next: next}
}

// section returns the current card in the learner's language.
func (m *Model) section() kit.Section { return Card(m.card, m.common.Lang) }

// Card returns the content of a card in a language.
func Card(name string, l kit.Lang) kit.Section {
	src, err := prose.ReadFile("welcome." + string(l) + ".md")
	if err != nil {
		panic(err) // cannot happen: the files are embedded in the program
	}
	p, err := kit.ParsePage(string(src), l)
	if err != nil {
		panic(err)
	}
	return p.Steps[name]
}

// Update handles the keys of a card with a question.
func (m *Model) Update(msg tea.Msg) tea.Cmd {
	key, ok := msg.(tea.KeyMsg)
	if !ok {
		return nil
	}
	choices := m.section().Question.Choices
	n := len(choices)
	if i := strings.Index("123456789", key.String()); len(key.String()) == 1 && i >= 0 && i < n {
		m.cursor = i
		return nil
	}
	switch m.keys.Match(key) {
	case page.Up:
		m.cursor = max(0, m.cursor-1)
	case page.Down:
		m.cursor = max(0, min(n-1, m.cursor+1))
	case page.Primary:
		m.next.Mode = kit.Mode(choices[m.cursor].Key)
		return page.Send(m.next)
	case page.ToggleLang:
		return page.Send(page.SwitchLang{})
	case page.GoBack:
		return page.Send(page.Leave{})
	}
	return nil
}
