// Package welcome is the start screen, which leads one way: the tour, the documents, the challenges and the exercises.
// Beside that way are four playgrounds, and the library of all other lessons.
// The package also provides the card that asks once how the learner wants to take lessons.
//
//	m := welcome.NewStartScreen(common, learner)
//	cmd := m.HandleKey(key) // enter returns page.OpenDemo, page.OpenLesson, page.OpenPlayground …
//
// The cards are written in Markdown, in the format of a lesson's steps.
package welcome

import (
	"embed"
	"strings"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/tui/internal/page"
)

//go:embed *.md
var proseFiles embed.FS

// The cards.
const (
	exampleCard = "own" // how to test your own service
	modeCard    = "how" // who types the commands
)

// Model is a card.
type Model struct {
	page.Idle
	common        *page.Common
	keys          page.KeyMap
	cardName      string
	cursor        int
	pendingLesson page.OpenLesson // opened after the answer to the card how
}

// NewModePrompt returns the card that asks how to take lessons, and then opens the lesson.
func NewModePrompt(c *page.Common, next page.OpenLesson) *Model {
	return &Model{common: c, keys: page.WelcomeKeys(), cardName: modeCard, pendingLesson: next}
}

// NewExampleCard returns the card that shows how to test your own service.
func NewExampleCard(c *page.Common) *Model {
	return &Model{common: c, keys: page.WelcomeKeys(), cardName: exampleCard}
}

// section returns the current card in the learner's language.
func (m *Model) section() kit.Section { return CardContent(m.cardName, m.common.Lang) }

// CardContent returns the content of a card in a language.
func CardContent(name string, l kit.Lang) kit.Section {
	src, err := proseFiles.ReadFile("welcome." + string(l) + ".md")
	if err != nil {
		panic(err) // cannot happen: the files are embedded in the program
	}
	p, err := kit.ParsePage(string(src), l)
	if err != nil {
		panic(err)
	}
	return p.Steps[name]
}

// Traits implements page.Page. A card has no help.
func (m *Model) Traits() page.Traits { return page.Traits{} }

// HandleKey chooses an answer. On a card without a question, enter closes the card.
func (m *Model) HandleKey(key tea.KeyMsg) tea.Cmd {
	choices := m.section().Question.Keys()
	n := len(choices)
	if i := strings.Index("123456789", key.String()); len(key.String()) == 1 && i >= 0 && i < n {
		m.cursor = i
		return nil
	}
	action := m.keys.Match(key)
	switch action {
	case page.Up:
		m.cursor = max(0, m.cursor-1)
	case page.Down:
		m.cursor = max(0, min(n-1, m.cursor+1))
	case page.PrimaryAction:
		if n == 0 {
			return page.GoBack.Cmd()
		}
		m.pendingLesson.Mode = kit.Mode(choices[m.cursor])
		return page.Send(m.pendingLesson)
	}
	return action.Cmd()
}
