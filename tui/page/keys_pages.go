package page

import "redislab/tui/i18n"

// StartKeys are the keys of the start screen. Each entry of its menus has a key of its own too.
func StartKeys() KeyMap {
	move := func(s *i18n.Strings) string { return s.Move }
	return KeyMap{
		bind(Primary, "enter", func(s *i18n.Strings) string { return s.StartOpen }, "enter"),
		bind(Up, "↑", move, "up", "k"),
		bind(Down, "↓", move, "down", "j"),
		bind(Earlier, "←", func(s *i18n.Strings) string { return s.StartOtherMenu }, "left"),
		bind(Later, "→", func(s *i18n.Strings) string { return s.StartOtherMenu }, "right", "tab"),
		bind(GoBack, "esc", func(s *i18n.Strings) string { return s.Back }, "esc"),
		bind(QuitProgram, "q", func(s *i18n.Strings) string { return s.Quit }, "q"),
		bind(ToggleLang, "L", func(s *i18n.Strings) string { return s.Language }, "L", "l"),
		bind(ShowHelp, "?", func(s *i18n.Strings) string { return s.Help }, "?", "f1"),
	}
}

// RecapKeys are the keys of the page at the end of the path.
func RecapKeys() KeyMap {
	scroll := func(s *i18n.Strings) string { return s.ScrollKeys }
	part := func(s *i18n.Strings) string { return s.RecapOtherPart }
	return KeyMap{
		bind(Primary, "enter", func(s *i18n.Strings) string { return s.RecapReadOn }, "enter", " "),
		bind(SaveRecap, "w", func(s *i18n.Strings) string { return s.RecapSave }, "w"),
		bind(AskAgain, "a", func(s *i18n.Strings) string { return s.RecapAskAgain }, "a"),
		bind(Earlier, "←", part, "left", "shift+tab"),
		bind(Later, "→", part, "right", "tab"),
		bind(Up, "↑", scroll, "up"),
		bind(Down, "↓", scroll, "down"),
		bind(PageUp, "pgup", scroll, "pgup"),
		bind(PageDown, "pgdn", scroll, "pgdown"),
		bind(Up, "k", scroll, "k"),
		bind(Down, "j", scroll, "j"),
		bind(GoBack, "q", func(s *i18n.Strings) string { return s.Back }, "q", "esc"),
		bind(ToggleLang, "L", func(s *i18n.Strings) string { return s.Language }, "L"),
		bind(ShowHelp, "?", func(s *i18n.Strings) string { return s.Help }, "?", "f1"),
	}
}
