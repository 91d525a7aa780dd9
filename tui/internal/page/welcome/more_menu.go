package welcome

import (
	"fmt"
	"slices"

	"redislab/exercises/course"
	"redislab/exercises/play"
	"redislab/tui/internal/page"
	"redislab/tui/internal/ui/i18n"
)

// moreEntry returns the entry "More" of the main menu.
func (m *StartScreen) moreEntry() menuEntry {
	lang := m.common.Lang
	return menuEntry{
		key: string(moreMenu), label: i18n.MenuMore.In(lang), note: i18n.MenuMoreNote.In(lang),
		description: i18n.AboutMore.In(lang), preview: m.moreList, msg: moreMenu,
	}
}

func (m *StartScreen) moreList(w, h int) []string {
	menus := m.moreMenus()
	var lines []string
	for _, e := range slices.Concat(menus[0].entries, menus[1].entries) {
		lines = append(lines, m.shortcutLine(e.label, e.key))
	}
	return splitIntoColumns(lines, w, h)
}

// moreMenus returns the menus behind "More". Their keys must differ from those of the main menus: see shortcut.
func (m *StartScreen) moreMenus() [2]menu {
	lang := m.common.Lang
	demo := m.demoEntry()
	more := []menuEntry{m.libraryEntry(), demo}
	if m.common.CanWatch {
		more = append(more, menuEntry{
			key: "f", label: i18n.MenuFollowTutorial.In(lang), note: i18n.MenuOwnShellNote.In(lang),
			description: i18n.AboutFollowing.In(lang), preview: demo.preview, msg: page.OpenWatch,
		})
	}
	more = append(more, menuEntry{
		key: "t", label: i18n.MenuTestYourService.In(lang), note: "go test",
		description: i18n.AboutYourService.In(lang), msg: page.OpenExampleTest,
		preview: func(w, _ int) []string { return exampleTestLines(m.common.Theme, w) },
	})
	jumps := []menuEntry{
		m.tourStepEntry("h", i18n.MenuTourHashTags, i18n.AboutTourHashTags, "tags"),
		m.tourStepEntry("e", i18n.MenuTourElection, i18n.AboutTourElection, "kill"),
		m.tourStepEntry("r", i18n.MenuTourReshard, i18n.AboutTourReshard, "reshard"),
		m.playgroundEntry("5", i18n.MenuZones, i18n.AboutZones, "sentinel", "zones=3"),
		m.playgroundEntry("6", i18n.MenuChangingIPs, i18n.AboutChangingIPs, "sentinel", "ips=changing"),
	}
	return [2]menu{{i18n.MenuMore.In(lang), more}, {i18n.MenuJumpTitle.In(lang), jumps}}
}

func (m *StartScreen) demoEntry() menuEntry {
	lang := m.common.Lang
	e := menuEntry{
		key: "d", label: i18n.MenuDemo.In(lang), note: i18n.MenuDemoDuration.In(lang),
		description: i18n.AboutDemo.In(lang), msg: page.OpenDemo{},
		preview: m.topologyPreview(mustParseTopology("sentinel")),
	}
	if m.learner.Finished(play.DemoID) {
		e.note = "✓"
	}
	return e
}

func (m *StartScreen) libraryEntry() menuEntry {
	lang, count := m.common.Lang, len(course.LessonsOf(m.learner.Library()...))
	return menuEntry{
		key: "a", label: i18n.MenuLibrary.In(lang), note: fmt.Sprintf(i18n.MenuLibraryNote.For(count).In(lang), count),
		description: i18n.AboutLibrary.In(lang), preview: m.chapterList, msg: page.OpenLessonList{},
	}
}
