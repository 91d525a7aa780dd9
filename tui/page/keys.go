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
	Primary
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
	OpenFaults
	OpenTime
	SolveStep
	RestartLesson
	Earlier
	Later
	ToggleLanes
	ToggleBeliefs
	ToggleSlots
	Search
	CheckHandout
	ShowStart
	ShowRecap
	SaveRecap
	AskAgain
	OnlyDoubtful
	AskHint
	KeepScenario
	ShowDemo
	OpenLoads
	ToggleFlow
	ToggleWall
	SearchFaults
	ToggleEvents
)

// Binding is one line of a key map: keys, how they are shown, and what they do. Label is a function because the
// learner may change the language at any time.
type Binding struct {
	Action Action
	Label  func(*i18n.Strings) string
	key.Binding
}

// KeyMap has a page's keys. The help and the footers are made from it.
type KeyMap []Binding

func bind(a Action, show string, label func(*i18n.Strings) string, keys ...string) Binding {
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

// Hint returns the footer's hint for an action. An empty label means the key map's own.
func (m KeyMap) Hint(s *i18n.Strings, a Action, label string) key.Binding {
	for _, b := range m {
		if b.Action == a {
			if label == "" {
				label = b.Label(s)
			}
			return widget.Hint(b.Help().Key, label)
		}
	}
	return key.Binding{}
}

// Help lists the bindings for the help page. Bindings with the same label become one entry.
func (m KeyMap) Help(s *i18n.Strings) []key.Binding {
	var labels []string
	keys := map[string][]string{}
	for _, b := range m {
		label := b.Label(s)
		if keys[label] == nil {
			labels = append(labels, label)
		}
		keys[label] = append(keys[label], b.Keys()...)
	}
	out := make([]key.Binding, len(labels))
	for i, label := range labels {
		out[i] = widget.Hint(keyNames(keys[label]), label)
	}
	return out
}

// maxNamed is the most keys that the help shows for one entry.
const maxNamed = 4

// keyNames joins the names of keys, with short forms for the library's long ones.
func keyNames(keys []string) string {
	short := map[string]string{"up": "↑", "down": "↓", "left": "←", "right": "→", "pgdown": "pgdn", "shift+tab": "⇧tab", " ": "space"}
	names := make([]string, 0, maxNamed)
	for _, k := range keys[:min(len(keys), maxNamed)] {
		if s, ok := short[k]; ok {
			k = s
		}
		names = append(names, k)
	}
	return strings.Join(names, " ")
}

func shared() KeyMap {
	return KeyMap{
		bind(ToggleMode, "m", func(s *i18n.Strings) string { return s.ModeHelp }, "m"),
		bind(ToggleLang, "L", func(s *i18n.Strings) string { return s.Language }, "L"),
		bind(ShowHelp, "?", func(s *i18n.Strings) string { return s.Help }, "?", "f1"),
	}
}

// CurriculumKeys are the keys of the list of lessons.
func CurriculumKeys() KeyMap {
	return append(KeyMap{
		bind(Primary, "enter", func(s *i18n.Strings) string { return s.Start }, "enter"),
		bind(Up, "↑", func(s *i18n.Strings) string { return s.Move }, "up", "k"),
		bind(Down, "↓", func(s *i18n.Strings) string { return s.Move }, "down", "j"),
		bind(PageUp, "pgup", func(s *i18n.Strings) string { return s.Move }, "pgup", "ctrl+u"),
		bind(PageDown, "pgdn", func(s *i18n.Strings) string { return s.Move }, "pgdown", "ctrl+d"),
		bind(Home, "home", func(s *i18n.Strings) string { return s.Move }, "home", "g"),
		bind(End, "end", func(s *i18n.Strings) string { return s.Move }, "end", "G"),
		bind(Earlier, "←", func(s *i18n.Strings) string { return s.OtherChapter }, "left", "h", "["),
		bind(Later, "→", func(s *i18n.Strings) string { return s.OtherChapter }, "right", "l", "]"),
		bind(ShowStart, "s", func(s *i18n.Strings) string { return s.StartScreen }, "s", "esc"),
		bind(ShowRecap, "p", func(s *i18n.Strings) string { return s.RecapHint }, "p"),
		bind(ShowDemo, "d", func(s *i18n.Strings) string { return s.Demo }, "d"),
		bind(Search, "/", func(s *i18n.Strings) string { return s.Search }, "/"),
		bind(CheckHandout, "c", func(s *i18n.Strings) string { return s.Handout }, "c"),
		bind(ResetProgress, "R", func(s *i18n.Strings) string { return s.Reset }, "R"),
		bind(QuitProgram, "q", func(s *i18n.Strings) string { return s.Quit }, "q"),
	}, shared()...)
}

// HandoutKeys are the keys of the list of claims: those of the curriculum without the ones about lessons and progress.
func HandoutKeys() KeyMap {
	own := KeyMap{
		bind(Primary, "enter", func(s *i18n.Strings) string { return s.ProveIt }, "enter"),
		bind(OnlyDoubtful, "f", func(s *i18n.Strings) string { return s.OnlyDoubtful }, "f"),
		bind(GoBack, "q", func(s *i18n.Strings) string { return s.Back }, "q", "esc"),
	}
	return append(own, slices.DeleteFunc(CurriculumKeys(), func(b Binding) bool {
		return slices.Contains([]Action{Primary, CheckHandout, ShowStart, ShowRecap, ShowDemo, ResetProgress, ToggleMode, QuitProgram}, b.Action)
	})...)
}

// LessonKeys are the keys of a lesson. They don't apply while the learner types text.
func LessonKeys() KeyMap {
	return append(KeyMap{
		bind(Primary, "enter", func(s *i18n.Strings) string { return s.PrimaryHelp }, "enter"),
		bind(NextPane, "tab", func(s *i18n.Strings) string { return s.NextPane }, "tab"),
		bind(PrevPane, "shift+tab", func(s *i18n.Strings) string { return s.NextPane }, "shift+tab"),
		bind(OpenConsole, "c", func(s *i18n.Strings) string { return s.OpenConsole }, "c", ":"),
		bind(OpenFaults, "f", func(s *i18n.Strings) string { return s.Faults }, "f"),
		bind(OpenTime, "t", func(s *i18n.Strings) string { return s.Time }, "t"),
		bind(ToggleLanes, "v", func(s *i18n.Strings) string { return s.LanesHelp }, "v"),
		bind(ToggleBeliefs, "b", func(s *i18n.Strings) string { return s.BeliefsHelp }, "b"),
		bind(ToggleSlots, "z", func(s *i18n.Strings) string { return s.SlotsHelp }, "z"),
		bind(ToggleFlow, "d", func(s *i18n.Strings) string { return s.FlowHelp }, "d"),
		bind(ToggleEvents, "e", func(s *i18n.Strings) string { return s.EventsHelp }, "e"),
		bind(ToggleWall, "p", func(s *i18n.Strings) string { return s.Wall }, "p"),
		bind(SolveStep, "s", func(s *i18n.Strings) string { return s.Solve }, "s"),
		bind(Up, "↑↓", func(s *i18n.Strings) string { return s.ScrollKeys }, "up", "k"),
		bind(Down, "↓", func(s *i18n.Strings) string { return s.ScrollKeys }, "down", "j"),
		bind(PageUp, "pgup", func(s *i18n.Strings) string { return s.ScrollKeys }, "pgup", "ctrl+u"),
		bind(PageDown, "pgdn", func(s *i18n.Strings) string { return s.ScrollKeys }, "pgdown", "ctrl+d", " "),
		bind(Earlier, "←", func(s *i18n.Strings) string { return s.EarlierSteps }, "left", "h", "["),
		bind(Later, "→", func(s *i18n.Strings) string { return s.EarlierSteps }, "right", "l", "]"),
		bind(NoAction, "space", func(s *i18n.Strings) string { return s.ReplayHelp }, " "),
		bind(NoAction, "←→", func(s *i18n.Strings) string { return s.ReplaySteps }, "left", "right"),
		bind(RestartLesson, "r", func(s *i18n.Strings) string { return s.Restart }, "r"),
		bind(GoBack, "q", func(s *i18n.Strings) string { return s.Back }, "q"),
	}, shared()...)
}

// PlayKeys are the keys of a playground: those of a lesson without the ones about steps.
func PlayKeys() KeyMap {
	keep := bind(KeepScenario, "w", func(s *i18n.Strings) string { return s.KeepPlay }, "w")
	programs := bind(OpenLoads, "u", func(s *i18n.Strings) string { return s.Programs }, "u")
	return append(KeyMap{programs, keep, SearchKey()}, slices.DeleteFunc(LessonKeys(), func(b Binding) bool {
		return slices.Contains([]Action{SolveStep, Earlier, Later, ToggleMode}, b.Action)
	})...)
}

// SearchKey is the key that has the lab search for faults, in playgrounds and in the lessons that allow it.
func SearchKey() Binding {
	return bind(SearchFaults, "x", func(s *i18n.Strings) string { return s.SearchFaults }, "x")
}

// ChallengeKeys are the keys of a challenge: those of GoalKeys without the one that changes the mode.
func ChallengeKeys() KeyMap {
	return slices.DeleteFunc(GoalKeys(), func(b Binding) bool { return b.Action == ToggleMode })
}

// GoalKeys are the keys of a lesson in mode Goal, which only says what to reach. They add the key for hints.
func GoalKeys() KeyMap {
	return append(KeyMap{bind(AskHint, "i", func(s *i18n.Strings) string { return s.AskHint }, "i")}, LessonKeys()...)
}

// DemoKeys are the keys of the demonstration, in which the lab acts.
func DemoKeys() KeyMap {
	return slices.DeleteFunc(LessonKeys(), func(b Binding) bool { return b.Action == SolveStep || b.Action == ToggleMode })
}

// WelcomeKeys are the keys of pages that only offer a choice.
func WelcomeKeys() KeyMap {
	return KeyMap{
		bind(Primary, "enter", func(s *i18n.Strings) string { return s.Select }, "enter"),
		bind(Up, "↑", func(s *i18n.Strings) string { return s.Move }, "up", "k"),
		bind(Down, "↓", func(s *i18n.Strings) string { return s.Move }, "down", "j"),
		bind(ToggleLang, "L", func(s *i18n.Strings) string { return s.Language }, "L", "l"),
		bind(GoBack, "q", func(s *i18n.Strings) string { return s.Back }, "q", "esc"),
	}
}

// ConsoleKeys are the keys of the console's input line. They are for display only: the console matches them itself.
func ConsoleKeys() KeyMap {
	return KeyMap{
		bind(Primary, "enter", func(s *i18n.Strings) string { return s.Send }, "enter"),
		bind(Later, "→", func(s *i18n.Strings) string { return s.Suggested }, "right"),
		bind(NoAction, "tab", func(s *i18n.Strings) string { return s.Complete }, "tab"),
		bind(NoAction, "ctrl+c", func(s *i18n.Strings) string { return s.ClearLine }, "ctrl+c"),
		bind(NextPane, "ctrl+t", func(s *i18n.Strings) string { return s.NextNode }, "ctrl+t"),
		bind(Up, "↑↓", func(s *i18n.Strings) string { return s.History }, "up", "down"),
		bind(PageUp, "pgup/pgdn", func(s *i18n.Strings) string { return s.ScrollKeys }, "pgup", "pgdown"),
		bind(Home, "ctrl+l", func(s *i18n.Strings) string { return s.ClearScreen }, "ctrl+l"),
		bind(NoAction, "redis-cli -c", func(s *i18n.Strings) string { return s.FollowHelp }, "redis-cli -c"), // not a key but a line to type, listed for the help
		bind(GoBack, "esc", func(s *i18n.Strings) string { return s.LeaveConsole }, "esc"),
		bind(ShowHelp, "f1", func(s *i18n.Strings) string { return s.Help }, "f1"),
	}
}
