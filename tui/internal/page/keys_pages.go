package page

import "redislab/tui/internal/ui/i18n"

// StartKeys are the keys of the start screen. Each entry of its menus has a key of its own too.
func StartKeys() KeyMap {
	move := i18n.MoveKeyLabel.In
	return KeyMap{
		bind(PrimaryAction, "enter", i18n.MenuOpenLabel.In, "enter"),
		bind(Up, "↑", move, "up", "k"),
		bind(Down, "↓", move, "down", "j"),
		bind(EarlierStep, "←", i18n.MenuSwitchLabel.In, "left"),
		bind(LaterStep, "→", i18n.MenuSwitchLabel.In, "right", "tab"),
		bind(GoBack, "esc", i18n.BackKeyLabel.In, "esc"),
		bind(QuitProgram, "q", i18n.QuitKeyLabel.In, "q"),
		bind(ToggleLang, "L", i18n.OtherLanguageName.In, "L", "l"),
		bind(ShowHelp, "?", i18n.HelpKeyLabel.In, "?", "f1"),
	}
}

// RecapKeys are the keys of the page at the end of a course.
func RecapKeys() KeyMap {
	scroll := i18n.ScrollKeys.In
	part := i18n.RecapSwitchTab.In
	return KeyMap{
		bind(PrimaryAction, "enter", i18n.RecapReadOn.In, "enter", " "),
		bind(SaveRecap, "w", i18n.RecapSave.In, "w"),
		bind(RetryQuestions, "a", i18n.RecapRetryQuestions.In, "a"),
		bind(EarlierStep, "←", part, "left", "shift+tab"),
		bind(LaterStep, "→", part, "right", "tab"),
		bind(Up, "↑", scroll, "up"),
		bind(Down, "↓", scroll, "down"),
		bind(PageUp, "pgup", scroll, "pgup"),
		bind(PageDown, "pgdn", scroll, "pgdown"),
		bind(Up, "k", scroll, "k"),
		bind(Down, "j", scroll, "j"),
		bind(GoBack, "q", i18n.BackKeyLabel.In, "q", "esc"),
		bind(ToggleLang, "L", i18n.OtherLanguageName.In, "L"),
		bind(ShowHelp, "?", i18n.HelpKeyLabel.In, "?", "f1"),
	}
}

// IncidentKeys are the keys for stepping through somebody's own logs.
func IncidentKeys() KeyMap {
	return KeyMap{
		bind(LaterStep, "←→", i18n.StepEventKeyLabel.In, "right", "down", "l", "j", "enter", " "),
		bind(EarlierStep, "←", i18n.StepEventKeyLabel.In, "left", "up", "h", "k"),
		bind(LaterFailover, "n/p", i18n.StepFailoverKeyLabel.In, "n", "]"),
		bind(EarlierFailover, "p", i18n.StepFailoverKeyLabel.In, "p", "["),
		bind(PageDown, "pgup/pgdn", i18n.StepPageKeyLabel.In, "pgdown", "ctrl+d"),
		bind(PageUp, "pgup", i18n.StepPageKeyLabel.In, "pgup", "ctrl+u"),
		bind(Home, "g/G", i18n.StepEndsKeyLabel.In, "g", "home"),
		bind(End, "G", i18n.StepEndsKeyLabel.In, "G", "end"),
		bind(ShowFindings, "f", i18n.StepFindingsKeyLabel.In, "f"),
		bind(ToggleEvents, "e", i18n.StepTimelineKeyLabel.In, "e"),
		bind(ToggleLang, "L", i18n.OtherLanguageName.In, "L"),
		bind(QuitProgram, "q", i18n.QuitKeyLabel.In, "q", "ctrl+c"),
		bind(ShowHelp, "?", i18n.HelpKeyLabel.In, "?", "f1"),
	}
}

// WatchKeys are the keys of the page that follows the user's own nodes.
func WatchKeys() KeyMap {
	return KeyMap{
		bind(NextPane, "tab", i18n.WatchGroupKey.In, "tab", "right"),
		bind(PrevPane, "⇧tab", i18n.WatchGroupKey.In, "shift+tab", "left"),
		bind(OpenNode, "o", i18n.WatchOpenKey.In, "o", "enter"),
		bind(ShowFindings, "f", i18n.StepFindingsKeyLabel.In, "f"),
		bind(ShowAssertions, "a", i18n.AssertionsKeyLabel.In, "a"),
		bind(ToggleFailoverLanes, "e", i18n.LanesKeyLabel.In, "e"),
		bind(DismissStopped, "d", i18n.WatchDismissKey.In, "d"),
		bind(SaveScenario, "w", i18n.WatchSaveKey.In, "w"),
		bind(AddNodes, "+", i18n.WatchAddKey.In, "+", "="),
		bind(EnterPassword, "p", i18n.WatchPasswordKey.In, "p"),
		bind(ToggleLang, "L", i18n.OtherLanguageName.In, "L"),
		bind(GoBack, "q", i18n.BackKeyLabel.In, "q"),
		bind(ShowHelp, "?", i18n.HelpKeyLabel.In, "?", "f1"),
	}
}

// PracticeKeys are the keys of the page on which the learner writes a client.
func PracticeKeys() KeyMap {
	scroll := i18n.ScrollKeys.In
	return KeyMap{
		bind(PrimaryAction, "enter", i18n.PracticeEnterKey.In, "enter", " "),
		bind(AskHint, "h", i18n.PracticeHintKey.In, "h"),
		bind(PlayRun, "p", i18n.PracticePlayKey.In, "p"),
		bind(SolveStep, "s", i18n.PracticeSolutionKey.In, "s"),
		bind(UpgradeTests, "u", i18n.PracticeUpgradeKey.In, "u"),
		bind(LaterStep, "←→", i18n.PracticeExerciseKey.In, "right"),
		bind(EarlierStep, "←", i18n.PracticeExerciseKey.In, "left"),
		bind(Down, "↑↓", scroll, "down"),
		bind(Up, "↑", scroll, "up"),
		bind(PageUp, "pgup", scroll, "pgup"),
		bind(PageDown, "pgdn", scroll, "pgdown"),
		bind(GoBack, "q", i18n.BackKeyLabel.In, "q", "esc"),
		bind(ToggleLang, "L", i18n.OtherLanguageName.In, "L"),
		bind(ShowHelp, "?", i18n.HelpKeyLabel.In, "?", "f1"),
	}
}
