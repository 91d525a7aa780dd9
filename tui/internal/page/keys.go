package page

import (
	"cmp"
	"slices"
	"strings"

	"github.com/charmbracelet/bubbles/key"
	tea "github.com/charmbracelet/bubbletea"

	"redislab/lab/say"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// Action names what a key does.
type Action int

// The actions of pages.
const (
	NoAction Action = iota
	PrimaryAction
	Up
	Down
	PageUp
	PageDown
	Home
	End
	ToggleMode
	ToggleLang
	ResetProgress
	ShowHelp
	GoBack
	QuitProgram
	NextPane
	PrevPane
	CheckNow
	Unfold
	ToggleProgram
	OpenFaultMenu
	OpenClockMenu
	OpenNode
	SolveStep
	RestartLesson
	EarlierStep
	LaterStep
	ToggleFailoverLanes
	ToggleBeliefs
	ToggleSlots
	Search
	ShowHandout
	ShowStart
	ShowRecap
	SaveRecap
	RetryQuestions
	ToggleDoubtfulClaims
	GoDeeper
	AskHint
	SaveScenario
	ShowDemo
	OpenLoadMenu
	ToggleReplicationView
	ToggleProjector
	SearchFaults
	ToggleEvents
	EarlierFailover
	LaterFailover
	ShowFindings
	ShowAssertions
	SaveTest
	DismissStopped
	AddNodes
	EnterPassword
	PlayRun
	PlayOwnNodes
	SkipTask
	ToggleCauses
	UpgradeTests
	ToggleMessages
	ShowPicture
)

// Binding is one line of a key map: keys, how they are shown, and what they do. Label is a function because the
// learner may change the language at any time.
type Binding struct {
	Action Action
	Label  func(i18n.Lang) string
	key.Binding
}

// KeyMap has a page's keys. The help and the footers are made from it.
type KeyMap []Binding

func bind(a Action, show string, label func(i18n.Lang) string, keys ...string) Binding {
	return Binding{a, label, key.NewBinding(key.WithKeys(keys...), key.WithHelp(show, ""))}
}

// Match returns the action of a key.
func (m KeyMap) Match(msg tea.KeyMsg) Action {
	for _, b := range m {
		if key.Matches(msg, b.Binding) {
			return b.Action
		}
	}
	return NoAction
}

// Without returns the bindings of all other actions.
func (m KeyMap) Without(actions ...Action) KeyMap {
	return slices.DeleteFunc(slices.Clone(m), func(b Binding) bool { return slices.Contains(actions, b.Action) })
}

// FooterHint returns the footer's hint for an action. An empty label means the key map's own.
func (m KeyMap) FooterHint(lang i18n.Lang, a Action, label string) key.Binding {
	for _, b := range m {
		if b.Action == a {
			return widget.KeyHint(b.Help().Key, cmp.Or(label, b.Label(lang)))
		}
	}
	return key.Binding{}
}

// Help lists the bindings for the help page. Bindings with the same label become one entry.
func (m KeyMap) Help(lang i18n.Lang) []key.Binding {
	var labels []string
	keys := map[string][]string{}
	for _, b := range m {
		label := b.Label(lang)
		if keys[label] == nil {
			labels = append(labels, label)
		}
		keys[label] = append(keys[label], b.Keys()...)
	}
	out := make([]key.Binding, len(labels))
	for i, label := range labels {
		out[i] = widget.KeyHint(keyNames(keys[label]), label)
	}
	return out
}

// maxHelpKeys is the most keys that the help shows for one entry.
const maxHelpKeys = 4

// keyNames joins the names of keys, with short forms for the library's long ones.
func keyNames(keys []string) string {
	short := map[string]string{"up": "↑", "down": "↓", "left": "←", "right": "→", "pgdown": "pgdn", "shift+tab": "⇧tab", " ": "space"}
	names := make([]string, 0, maxHelpKeys)
	for _, k := range keys[:min(len(keys), maxHelpKeys)] {
		names = append(names, cmp.Or(short[k], k))
	}
	return strings.Join(names, " ")
}

func sharedKeys() KeyMap {
	return KeyMap{
		bind(ToggleMode, "m", i18n.ModeHelp.In, "m"),
		bind(ToggleLang, "L", i18n.OtherLanguageName.In, "L"),
		bind(ShowHelp, "?", i18n.HelpKeyLabel.In, "?", "f1"),
	}
}

// CurriculumKeys are the keys of the list of lessons.
func CurriculumKeys() KeyMap {
	return append(KeyMap{
		bind(PrimaryAction, "enter", i18n.StartKeyLabel.In, "enter"),
		bind(Up, "↑", i18n.MoveKeyLabel.In, "up", "k"),
		bind(Down, "↓", i18n.MoveKeyLabel.In, "down", "j"),
		bind(PageUp, "pgup", i18n.MoveKeyLabel.In, "pgup", "ctrl+u"),
		bind(PageDown, "pgdn", i18n.MoveKeyLabel.In, "pgdown", "ctrl+d"),
		bind(Home, "home", i18n.MoveKeyLabel.In, "home", "g"),
		bind(End, "end", i18n.MoveKeyLabel.In, "end", "G"),
		bind(EarlierStep, "←", i18n.SwitchChapterLabel.In, "left", "h", "["),
		bind(LaterStep, "→", i18n.SwitchChapterLabel.In, "right", "l", "]"),
		bind(ShowStart, "s", i18n.StartScreen.In, "s"),
		bind(ShowRecap, "p", i18n.RecapKeyLabel.In, "p"),
		bind(ShowDemo, "d", i18n.DemoKeyLabel.In, "d"),
		bind(Search, "/", i18n.SearchKeyLabel.In, "/"),
		bind(ShowHandout, "c", i18n.CheckHandoutLabel.In, "c"),
		bind(ResetProgress, "R", i18n.ResetProgressLabel.In, "R"),
		bind(GoBack, "q", i18n.BackKeyLabel.In, "q", "esc"),
	}, sharedKeys()...)
}

// HandoutKeys are the keys of the list of claims: those of the curriculum without the ones about lessons and progress.
func HandoutKeys() KeyMap {
	own := KeyMap{
		bind(PrimaryAction, "enter", i18n.OpenSectionOrProof.In, "enter"),
		bind(GoDeeper, "d", i18n.GoDeeperHelp.In, "d"),
		bind(ShowHandout, "c", i18n.SectionsOrClaims.In, "c"),
		bind(ToggleDoubtfulClaims, "f", i18n.OnlyDoubtfulClaims.In, "f"),
		bind(GoBack, "q", i18n.BackKeyLabel.In, "q", "esc"),
	}
	return append(own, CurriculumKeys().Without(PrimaryAction, ShowHandout, ShowStart, ShowRecap, ShowDemo,
		ResetProgress, ToggleMode, GoBack)...)
}

// LessonKeys are the actions in a lesson's menu, with their letters.
func LessonKeys() KeyMap {
	return slices.Concat(KeyMap{
		bind(OpenFaultMenu, "f", i18n.FaultsKeyLabel.In, "f"),
		bind(RestartLesson, "r", i18n.StartOverLabel.In, "r"),
		bind(CheckNow, "c", i18n.CheckNow.In, "c"),
		bind(SolveStep, "s", i18n.SolveKeyLabel.In, "s"),
		bind(ShowAssertions, "a", i18n.AssertionsKeyLabel.In, "a"),
		bind(Unfold, "l", i18n.UnfoldReply.In, "l"),
		bind(EarlierStep, "[", i18n.EarlierStep.In, "["),
		bind(LaterStep, "]", i18n.LaterStep.In, "]"),
		bind(OpenNode, "o", i18n.OpenNodeLabel.In, "o"),
		bind(OpenClockMenu, "t", i18n.ClockKeyLabel.In, "t"),
		bind(ToggleCauses, "y", i18n.CausesHelp.In, "y"),
		bind(ToggleEvents, "e", i18n.EventsHelp.In, "e"),
		bind(ToggleFailoverLanes, "v", i18n.LanesHelp.In, "v"),
		bind(ToggleBeliefs, "b", i18n.BeliefsHelp.In, "b"),
		bind(ToggleSlots, "z", i18n.SlotsHelp.In, "z"),
		bind(ToggleReplicationView, "d", i18n.ReplicationHelp.In, "d"),
		bind(ToggleProjector, "p", i18n.ProjectorViewLabel.In, "p"),
	}, sharedKeys(), KeyMap{bind(GoBack, "q", i18n.LeaveKeyLabel.In, "q")})
}

func programKey() Binding { return bind(ToggleProgram, "g", i18n.ProgramFiguresLabel.In, "g") }

// PlaygroundKeys are the keys of a playground: those of a lesson without the ones about steps.
func PlaygroundKeys() KeyMap {
	keep := bind(SaveScenario, "w", i18n.SaveScenarioLabel.In, "w")
	programs := bind(OpenLoadMenu, "u", i18n.ProgramsKeyLabel.In, "u")
	calls := bind(ShowAssertions, "a", i18n.ProgramCallsKeyLabel.In, "a")
	messages := bind(ToggleMessages, "n", i18n.MessagesKeyLabel.In, "n")
	keys := LessonKeys().Without(SolveStep, CheckNow, ShowAssertions, EarlierStep, LaterStep, ToggleMode)
	return slices.Insert(keys, 1, FaultSearchKey(), programs, programKey(), calls, messages, keep, saveTestKey())
}

func saveTestKey() Binding { return bind(SaveTest, "T", i18n.SaveTestLabel.In, "T") }

// PlayOwnNodesKey is the key that opens the nodes of a hands-on lesson in the playground.
func PlayOwnNodesKey() Binding { return bind(PlayOwnNodes, "P", i18n.PlayOwnNodes.In, "P") }

// SkipTaskKey is the key that leaves a lab without its task.
func SkipTaskKey() Binding { return bind(SkipTask, "k", i18n.SkipTaskLabel.In, "k") }

// ShowPictureKey is the key that brings back the picture that a diagnosis hides.
func ShowPictureKey() Binding { return bind(ShowPicture, "u", i18n.ShowPictureLabel.In, "u") }

// FaultSearchKey is the key that has the lab search for faults, in playgrounds and in the lessons that allow it.
func FaultSearchKey() Binding {
	return bind(SearchFaults, "x", i18n.SearchFaults.In, "x")
}

// ChallengeKeys are the keys of a challenge: those of GoalModeKeys without the one that changes the mode.
func ChallengeKeys() KeyMap {
	return GoalModeKeys().Without(ToggleMode)
}

// GoalModeKeys are the keys of a lesson in Goal mode, which only says what to reach. They add the key for hints.
func GoalModeKeys() KeyMap {
	return append(KeyMap{bind(AskHint, "i", i18n.AskHint.In, "i")}, LessonKeys()...)
}

// DemoKeys are the keys of the demonstration, in which the lab acts.
func DemoKeys() KeyMap {
	return append(KeyMap{saveTestKey(), programKey()}, LessonKeys().Without(SolveStep, CheckNow, ToggleMode)...)
}

// WelcomeKeys are the keys of pages that only offer a choice.
func WelcomeKeys() KeyMap {
	return KeyMap{
		bind(PrimaryAction, "enter", i18n.SelectKeyLabel.In, "enter"),
		bind(Up, "↑", i18n.MoveKeyLabel.In, "up", "k"),
		bind(Down, "↓", i18n.MoveKeyLabel.In, "down", "j"),
		bind(ToggleLang, "L", i18n.OtherLanguageName.In, "L", "l"),
		bind(GoBack, "q", i18n.BackKeyLabel.In, "q", "esc"),
	}
}

// PromptKeys are the keys at a lesson's prompt, and a few lines to type there. They are for display only.
func PromptKeys() KeyMap {
	row := func(label say.Text, keys ...string) Binding { return bind(NoAction, keys[0], label.In, keys...) }
	return KeyMap{
		row(i18n.HelpEnter, "enter"),
		row(i18n.HelpDigits, "1-9"),
		row(i18n.HelpMenu, "/"),
		row(i18n.HelpTab, "tab"),
		row(i18n.HistoryKeyLabel, "up", "down"),
		row(i18n.HelpScroll, "pgup", "pgdown"),
		row(i18n.UnfoldReply, "ctrl+o"),
		row(i18n.HelpReplay, " ", "left", "right"),
		row(i18n.NextNode, "ctrl+t"),
		row(i18n.FollowRedirectsHelp, "redis-cli -c"),
		row(i18n.HelpLabCommands, "@lab help"),
		row(i18n.HelpEscape, "esc"),
		row(i18n.HelpLeave, "ctrl+c", "quit"),
	}
}
