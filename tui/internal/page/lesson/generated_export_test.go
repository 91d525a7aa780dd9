package lesson

import (
	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/tui/internal/lesson/step"
)

// Offer is what the page wants of the learner.
type Offer string

// The offers.
const (
	OffersNothing Offer = "nothing"
	OffersEnter   Offer = "enter" // to read on, and the like
	OffersChoices Offer = "choices"
	OffersLines   Offer = "lines"
	OffersRepair  Offer = "repair"
	OffersWayBack Offer = "way back"
	OffersRetry   Offer = "retry" // the checks have failed
	OffersNext    Offer = "next"
)

// Offer says what the footer does, without the cost of drawing a screen.
func (m *Model) Offer() Offer {
	action := m.enterAction(m.window())
	meaning, _ := m.step.Meaning()
	switch {
	case action == enterWaits && m.step.IsAsking():
		return OffersChoices
	case action == enterWaits:
		return OffersNothing
	case action != enterGoesToStep:
	case meaning == step.AcceptsOffer && m.step.IsRepairing():
		return OffersRepair
	case meaning == step.AcceptsOffer:
		return OffersLines
	case meaning == step.Resets:
		return OffersWayBack
	case meaning == step.Checks && !m.step.IsLearnersTurn():
		return OffersRetry
	case meaning == step.GoesOn, meaning == step.OpensTask, meaning == step.Finishes:
		return OffersNext
	}
	return OffersEnter
}

// Suggestion returns the line that tab puts on the prompt.
func (m *Model) Suggestion() (kit.Cmd, bool) { return m.step.Suggestion() }

// IsSending reports whether a line has yet to get its reply.
func (m *Model) IsSending() bool { return m.console.Busy() && !m.console.Streaming() }

// HasMenu reports whether a menu is open.
func (m *Model) HasMenu() bool { return m.menus.isOpen() }

// CheckNow runs the checks, as the menu's line does.
func (m *Model) CheckNow() tea.Cmd { return m.step.feed(step.CheckNow) }

// PromptNode returns the node that gets a line without an address.
func (m *Model) PromptNode() string { return m.console.Target().ID }

// IsLearnersTurn reports whether the step has begun, has what it needs, and has yet to pass.
func (m *Model) IsLearnersTurn() bool { return m.step.IsInProgress() && !m.step.IsRepairing() }
