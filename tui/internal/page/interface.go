package page

import (
	tea "github.com/charmbracelet/bubbletea"

	"redislab/lab/say"
)

// Page is a screen on the root's stack.
type Page interface {
	Init() tea.Cmd
	// HandleKey is called for the top page only.
	HandleKey(tea.KeyMsg) tea.Cmd
	// Update takes all messages that aren't the root's own, whether the page is on top or not. It also takes
	// tea.WindowSizeMsg and LangSwitched once the Common has changed, and on top each widget.Pointer.
	Update(tea.Msg) tea.Cmd
	View() string // exactly Height lines of Width cells
	Traits() Traits
	// Close ends the page's work in order, and then sends next. It may ask the learner first.
	Close(next tea.Msg) tea.Cmd
	// CancelBackgroundWork is called, maybe twice, when the page leaves the stack or the program ends.
	CancelBackgroundWork()
}

// Traits tell the root how to treat a page at this moment.
type Traits struct {
	Input     Input
	Notice    *string // the line in which the page shows a Notice; nil if it has none
	StaysOpen bool    // LeavePage doesn't close it

	// The help lists Keys between HelpTitle and HelpNote.
	Keys                KeyMap
	HelpTitle, HelpNote say.Text
	HasLegend           bool // further pages of the help explain the signs in the pictures
}

// Input is how much of the learner's input a page takes as it comes.
type Input int

// Each kind of input includes the ones before it.
const (
	KeyInput  Input = iota // keys and clicks. Pastes are dropped, ctrl+c quits, and the wheel presses arrows
	TextInput              // pastes and ctrl+c too, because the learner is typing
	AllInput               // the wheel too. Letters are text, so not even a screen that is too small quits on q
)

// Idle has the methods of a Page without background work, for embedding.
type Idle struct{}

// Init does nothing.
func (Idle) Init() tea.Cmd { return nil }

// Update ignores the message.
func (Idle) Update(tea.Msg) tea.Cmd { return nil }

// Close sends next.
func (Idle) Close(next tea.Msg) tea.Cmd { return Send(next) }

// CancelBackgroundWork does nothing.
func (Idle) CancelBackgroundWork() {}
