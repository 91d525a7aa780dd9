package page

import (
	"slices"
	"strings"

	"github.com/charmbracelet/bubbles/key"
	tea "github.com/charmbracelet/bubbletea"

	"redislab/tui/i18n"
	"redislab/tui/widget"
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
	OpenConsole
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

// FooterHint returns the footer's hint for an action. An empty label means the key map's own.
func (m KeyMap) FooterHint(lang i18n.Lang, a Action, label string) key.Binding {
	for _, b := range m {
		if b.Action == a {
			if label == "" {
				label = b.Label(lang)
			}
			return widget.KeyHint(b.Help().Key, label)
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
		if s, ok := short[k]; ok {
			k = s
		}
		names = append(names, k)
	}
	return strings.Join(names, " ")
}

func sharedKeys() KeyMap {
	return KeyMap{
		bind(ToggleMode, "m", func(lang i18n.Lang) string { return i18n.ModeHelp.In(lang) }, "m"),
		bind(ToggleLang, "L", func(lang i18n.Lang) string { return i18n.OtherLanguageName.In(lang) }, "L"),
		bind(ShowHelp, "?", func(lang i18n.Lang) string { return i18n.HelpKeyLabel.In(lang) }, "?", "f1"),
	}
}

// CurriculumKeys are the keys of the list of lessons.
func CurriculumKeys() KeyMap {
	return append(KeyMap{
		bind(PrimaryAction, "enter", func(lang i18n.Lang) string { return i18n.StartKeyLabel.In(lang) }, "enter"),
		bind(Up, "↑", func(lang i18n.Lang) string { return i18n.MoveKeyLabel.In(lang) }, "up", "k"),
		bind(Down, "↓", func(lang i18n.Lang) string { return i18n.MoveKeyLabel.In(lang) }, "down", "j"),
		bind(PageUp, "pgup", func(lang i18n.Lang) string { return i18n.MoveKeyLabel.In(lang) }, "pgup", "ctrl+u"),
		bind(PageDown, "pgdn", func(lang i18n.Lang) string { return i18n.MoveKeyLabel.In(lang) }, "pgdown", "ctrl+d"),
		bind(Home, "home", func(lang i18n.Lang) string { return i18n.MoveKeyLabel.In(lang) }, "home", "g"),
		bind(End, "end", func(lang i18n.Lang) string { return i18n.MoveKeyLabel.In(lang) }, "end", "G"),
		bind(EarlierStep, "←", func(lang i18n.Lang) string { return i18n.SwitchChapterLabel.In(lang) }, "left", "h", "["),
		bind(LaterStep, "→", func(lang i18n.Lang) string { return i18n.SwitchChapterLabel.In(lang) }, "right", "l", "]"),
		bind(ShowStart, "s", func(lang i18n.Lang) string { return i18n.StartScreen.In(lang) }, "s", "esc"),
		bind(ShowRecap, "p", func(lang i18n.Lang) string { return i18n.RecapKeyLabel.In(lang) }, "p"),
		bind(ShowDemo, "d", func(lang i18n.Lang) string { return i18n.DemoKeyLabel.In(lang) }, "d"),
		bind(Search, "/", func(lang i18n.Lang) string { return i18n.SearchKeyLabel.In(lang) }, "/"),
		bind(ShowHandout, "c", func(lang i18n.Lang) string { return i18n.CheckHandoutLabel.In(lang) }, "c"),
		bind(ResetProgress, "R", func(lang i18n.Lang) string { return i18n.ResetProgressLabel.In(lang) }, "R"),
		bind(QuitProgram, "q", func(lang i18n.Lang) string { return i18n.QuitKeyLabel.In(lang) }, "q"),
	}, sharedKeys()...)
}

// HandoutKeys are the keys of the list of claims: those of the curriculum without the ones about lessons and progress.
func HandoutKeys() KeyMap {
	own := KeyMap{
		bind(PrimaryAction, "enter", func(lang i18n.Lang) string { return i18n.ProveClaimLabel.In(lang) }, "enter"),
		bind(ToggleDoubtfulClaims, "f", func(lang i18n.Lang) string { return i18n.OnlyDoubtfulClaims.In(lang) }, "f"),
		bind(GoBack, "q", func(lang i18n.Lang) string { return i18n.BackKeyLabel.In(lang) }, "q", "esc"),
	}
	return append(own, slices.DeleteFunc(CurriculumKeys(), func(b Binding) bool {
		return slices.Contains([]Action{PrimaryAction, ShowHandout, ShowStart, ShowRecap, ShowDemo, ResetProgress, ToggleMode, QuitProgram}, b.Action)
	})...)
}

// LessonKeys are the keys of a lesson. They don't apply while the learner types text.
func LessonKeys() KeyMap {
	return append(KeyMap{
		bind(PrimaryAction, "enter", func(lang i18n.Lang) string { return i18n.PrimaryActionHelp.In(lang) }, "enter"),
		bind(NextPane, "tab", func(lang i18n.Lang) string { return i18n.NextPane.In(lang) }, "tab"),
		bind(PrevPane, "shift+tab", func(lang i18n.Lang) string { return i18n.NextPane.In(lang) }, "shift+tab"),
		bind(OpenConsole, "c", func(lang i18n.Lang) string { return i18n.OpenConsole.In(lang) }, "c", ":"),
		bind(OpenFaultMenu, "f", func(lang i18n.Lang) string { return i18n.FaultsKeyLabel.In(lang) }, "f"),
		bind(OpenNode, "o", i18n.OpenNodeLabel.In, "o"),
		bind(OpenClockMenu, "t", func(lang i18n.Lang) string { return i18n.ClockKeyLabel.In(lang) }, "t"),
		bind(ToggleFailoverLanes, "v", func(lang i18n.Lang) string { return i18n.LanesHelp.In(lang) }, "v"),
		bind(ToggleBeliefs, "b", func(lang i18n.Lang) string { return i18n.BeliefsHelp.In(lang) }, "b"),
		bind(ToggleSlots, "z", func(lang i18n.Lang) string { return i18n.SlotsHelp.In(lang) }, "z"),
		bind(ToggleReplicationView, "d", func(lang i18n.Lang) string { return i18n.ReplicationHelp.In(lang) }, "d"),
		bind(ToggleEvents, "e", func(lang i18n.Lang) string { return i18n.EventsHelp.In(lang) }, "e"),
		bind(ToggleProjector, "p", func(lang i18n.Lang) string { return i18n.ProjectorViewLabel.In(lang) }, "p"),
		bind(ShowAssertions, "a", i18n.AssertionsKeyLabel.In, "a"),
		bind(SolveStep, "s", func(lang i18n.Lang) string { return i18n.SolveKeyLabel.In(lang) }, "s"),
		bind(Up, "↑↓", func(lang i18n.Lang) string { return i18n.ScrollKeys.In(lang) }, "up", "k"),
		bind(Down, "↓", func(lang i18n.Lang) string { return i18n.ScrollKeys.In(lang) }, "down", "j"),
		bind(PageUp, "pgup", func(lang i18n.Lang) string { return i18n.ScrollKeys.In(lang) }, "pgup", "ctrl+u"),
		bind(PageDown, "pgdn", func(lang i18n.Lang) string { return i18n.ScrollKeys.In(lang) }, "pgdown", "ctrl+d", " "),
		bind(EarlierStep, "←", func(lang i18n.Lang) string { return i18n.EarlierSteps.In(lang) }, "left", "h", "["),
		bind(LaterStep, "→", func(lang i18n.Lang) string { return i18n.EarlierSteps.In(lang) }, "right", "l", "]"),
		bind(NoAction, "space", func(lang i18n.Lang) string { return i18n.ReplayHelp.In(lang) }, " "),
		bind(NoAction, "←→", func(lang i18n.Lang) string { return i18n.ReplayStepThrough.In(lang) }, "left", "right"),
		bind(RestartLesson, "r", func(lang i18n.Lang) string { return i18n.StartOverLabel.In(lang) }, "r"),
		bind(GoBack, "q", func(lang i18n.Lang) string { return i18n.BackKeyLabel.In(lang) }, "q"),
	}, sharedKeys()...)
}

// PlaygroundKeys are the keys of a playground: those of a lesson without the ones about steps.
func PlaygroundKeys() KeyMap {
	keep := bind(SaveScenario, "w", func(lang i18n.Lang) string { return i18n.SaveScenarioLabel.In(lang) }, "w")
	programs := bind(OpenLoadMenu, "u", func(lang i18n.Lang) string { return i18n.ProgramsKeyLabel.In(lang) }, "u")
	return append(KeyMap{programs, keep, saveTestKey(), FaultSearchKey()}, slices.DeleteFunc(LessonKeys(), func(b Binding) bool {
		return slices.Contains([]Action{SolveStep, ShowAssertions, EarlierStep, LaterStep, ToggleMode}, b.Action)
	})...)
}

func saveTestKey() Binding { return bind(SaveTest, "T", i18n.SaveTestLabel.In, "T") }

// FaultSearchKey is the key that has the lab search for faults, in playgrounds and in the lessons that allow it.
func FaultSearchKey() Binding {
	return bind(SearchFaults, "x", func(lang i18n.Lang) string { return i18n.SearchFaults.In(lang) }, "x")
}

// ChallengeKeys are the keys of a challenge: those of GoalModeKeys without the one that changes the mode.
func ChallengeKeys() KeyMap {
	return slices.DeleteFunc(GoalModeKeys(), func(b Binding) bool { return b.Action == ToggleMode })
}

// GoalModeKeys are the keys of a lesson in Goal mode, which only says what to reach. They add the key for hints.
func GoalModeKeys() KeyMap {
	return append(KeyMap{bind(AskHint, "i", func(lang i18n.Lang) string { return i18n.AskHint.In(lang) }, "i")}, LessonKeys()...)
}

// DemoKeys are the keys of the demonstration, in which the lab acts.
func DemoKeys() KeyMap {
	keys := append(KeyMap{saveTestKey()}, LessonKeys()...)
	return slices.DeleteFunc(keys, func(b Binding) bool { return b.Action == SolveStep || b.Action == ToggleMode })
}

// WelcomeKeys are the keys of pages that only offer a choice.
func WelcomeKeys() KeyMap {
	return KeyMap{
		bind(PrimaryAction, "enter", func(lang i18n.Lang) string { return i18n.SelectKeyLabel.In(lang) }, "enter"),
		bind(Up, "↑", func(lang i18n.Lang) string { return i18n.MoveKeyLabel.In(lang) }, "up", "k"),
		bind(Down, "↓", func(lang i18n.Lang) string { return i18n.MoveKeyLabel.In(lang) }, "down", "j"),
		bind(ToggleLang, "L", func(lang i18n.Lang) string { return i18n.OtherLanguageName.In(lang) }, "L", "l"),
		bind(GoBack, "q", func(lang i18n.Lang) string { return i18n.BackKeyLabel.In(lang) }, "q", "esc"),
	}
}

// ConsoleKeys are the keys of the console's input line. They are for display only: the console matches them itself.
func ConsoleKeys() KeyMap {
	return KeyMap{
		bind(PrimaryAction, "enter", func(lang i18n.Lang) string { return i18n.SendKeyLabel.In(lang) }, "enter"),
		bind(LaterStep, "→", func(lang i18n.Lang) string { return i18n.FillSuggestion.In(lang) }, "right"),
		bind(NoAction, "tab", func(lang i18n.Lang) string { return i18n.CompleteWordLabel.In(lang) }, "tab"),
		bind(NoAction, "ctrl+c", func(lang i18n.Lang) string { return i18n.ClearLine.In(lang) }, "ctrl+c"),
		bind(NextPane, "ctrl+t", func(lang i18n.Lang) string { return i18n.NextNode.In(lang) }, "ctrl+t"),
		bind(Up, "↑↓", func(lang i18n.Lang) string { return i18n.HistoryKeyLabel.In(lang) }, "up", "down"),
		bind(PageUp, "pgup/pgdn", func(lang i18n.Lang) string { return i18n.ScrollKeys.In(lang) }, "pgup", "pgdown"),
		bind(Home, "ctrl+l", func(lang i18n.Lang) string { return i18n.ClearScreen.In(lang) }, "ctrl+l"),
		bind(NoAction, "redis-cli -c", func(lang i18n.Lang) string { return i18n.FollowRedirectsHelp.In(lang) }, "redis-cli -c"), // not a key but a line to type, listed for the help
		bind(GoBack, "esc", func(lang i18n.Lang) string { return i18n.LeaveConsole.In(lang) }, "esc"),
		bind(ShowHelp, "f1", func(lang i18n.Lang) string { return i18n.HelpKeyLabel.In(lang) }, "f1"),
	}
}
