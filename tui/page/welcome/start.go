package welcome

import (
	"fmt"
	"slices"
	"strings"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/exercises/walkthrough"
	"redislab/lab"
	"redislab/tui/i18n"
	"redislab/tui/page"
)

// Course tells the start screen which lessons there are and how far the learner got.
type Course interface {
	Chapters() []kit.Chapter
	PathLessons() []kit.Exercise
	Finished(id string) bool
	CanRun(kit.Exercise) bool
	HasPassed(lesson, step string) bool
	PathDone() bool
	NextOnPath() string // the ID of the path's next lesson
}

// StartScreen is the start screen. It has two menus side by side, and below them a preview of the selected entry.
type StartScreen struct {
	ResumeLesson *kit.Exercise // the lesson to continue with; nil if there is none
	ResumeWalk   *Walk         // the walkthrough to continue with instead; nil if there is none
	Notice       string        // shown until the next key

	common       *page.Common
	keys         page.KeyMap
	course       Course
	buildLessons []kit.Exercise
	submenu      submenu
	selectedKey  string // the key of the selected entry; "" for the first
	card         *Model // shown instead of the menus; nil if there is none
}

// Walk is the step at which a walkthrough goes on. Msg leads there.
type Walk struct {
	Document walkthrough.Document
	At       walkthrough.Position
	Msg      tea.Msg
}

// NewStartScreen returns the start screen.
func NewStartScreen(c *page.Common, course Course) *StartScreen {
	return &StartScreen{common: c, keys: page.StartKeys(), course: course, buildLessons: exercises.BuildPath().Lessons}
}

// SelectPath selects the path in the main menus.
func (m *StartScreen) SelectPath() { m.submenu, m.selectedKey = mainMenu, "p" }

// menuEntry is a line of a menu.
type menuEntry struct {
	key, label, note string
	description      string                  // Markdown
	preview          func(w, h int) []string // may return fewer than h lines
	msg              tea.Msg                 // sent to the root, unless it is a submenu or openExampleTestMsg
}

type menu struct {
	title   string
	entries []menuEntry
}

// The entries that the start screen opens itself.
type (
	submenu            string // the key of its entry in the main menus
	openExampleTestMsg struct{}
)

const mainMenu, clusterMenu, documentsMenu submenu = "", "4", "b"

func (m *StartScreen) menus() [2]menu {
	if m.submenu == documentsMenu {
		return m.documentMenus()
	}
	lang := m.common.Lang
	topology := func(key, name, label, about string, settings ...string) menuEntry {
		name = strings.Join(append([]string{play.WithShortTimeout(name)}, settings...), " ")
		t, err := lab.ParseTopology(name)
		if err != nil {
			panic(err) // cannot happen: the names below are valid
		}
		return menuEntry{key, label, topologySymbols(t), about, m.topologyPreview(t), page.OpenPlayground{Topology: name}}
	}
	cluster := topology("4", "cluster", i18n.MenuCluster.In(lang), i18n.AboutCluster.In(lang))
	if m.submenu == clusterMenu {
		scene := func(key, step, label, about string) menuEntry {
			return menuEntry{key, label, "", about, cluster.preview, page.OpenLesson{ID: exercises.TourID, Step: step, AsScene: true}}
		}
		return [2]menu{
			{i18n.MenuCluster.In(lang), []menuEntry{
				scene("s", "", i18n.MenuClusterTour.In(lang), i18n.AboutClusterTour.In(lang)),
				{"f", i18n.MenuFreePlay.In(lang), "", i18n.AboutFreePlay.In(lang), cluster.preview, cluster.msg},
			}},
			{i18n.MenuScenesTitle.In(lang), []menuEntry{
				scene("1", "tags", i18n.SceneHashTags.In(lang), i18n.AboutHashTagsScene.In(lang)),
				scene("2", "kill", i18n.SceneKillMaster.In(lang), i18n.AboutKillMasterScene.In(lang)),
				scene("3", "reshard", i18n.SceneReshard.In(lang), i18n.AboutReshardScene.In(lang)),
			}},
		}
	}
	cluster.msg = clusterMenu
	sentinel := topology("3", "sentinel", i18n.MenuSentinels.In(lang), i18n.AboutSentinel.In(lang))
	return [2]menu{{i18n.MenuLearnTitle.In(lang), m.learnEntries(sentinel.preview)}, {i18n.MenuLaunchTitle.In(lang), []menuEntry{
		topology("1", "single", i18n.MenuSingleNode.In(lang), i18n.AboutSingleNode.In(lang)),
		topology("2", "one-to-many", i18n.MenuReplicas.In(lang), i18n.AboutReplicas.In(lang)),
		sentinel, cluster,
		topology("5", "sentinel", i18n.MenuZones.In(lang), i18n.AboutZones.In(lang), "zones=3"),
		topology("6", "sentinel", i18n.MenuChangingIPs.In(lang), i18n.AboutChangingIPs.In(lang), "ips=changing"),
	}}}
}

// learnEntries returns the entries of the left main menu.
func (m *StartScreen) learnEntries(demo func(w, h int) []string) (all []menuEntry) {
	lang := m.common.Lang
	walk, ex := m.ResumeWalk, m.ResumeLesson
	if walk != nil {
		section := walk.Document.Sections[walk.At.Section]
		about := fmt.Sprintf(i18n.AboutResumeWalk.In(lang), section.Heading(lang))
		preview := m.sectionsPreview(walk.Document, walk.At.Section) // the learner's nodes no longer have the planned roles
		all = append(all, menuEntry{"c", i18n.MenuResume.In(lang), "", about, preview, walk.Msg})
	} else if ex != nil {
		about := fmt.Sprintf(i18n.AboutResume.In(lang), ex.Title.In(lang))
		all = append(all, menuEntry{"c", i18n.MenuResume.In(lang), "", about, m.topologyPreview(ex.Topology()), page.OpenLesson{ID: ex.ID}})
	}
	lessons := m.course.PathLessons()
	path := menuEntry{"p", i18n.MenuFirstPath.In(lang), i18n.MenuFirstPathDuration.In(lang), i18n.AboutFirstPath.In(lang), m.pathList, page.OpenLesson{ID: exercises.PathID}}
	if done := m.countFinished(lessons); done > 0 {
		path.note = fmt.Sprintf("%d/%d", done, len(lessons))
	}
	if m.course.PathDone() {
		path.label, path.description, path.msg = i18n.RecapTitle.In(lang), i18n.AboutRecap.In(lang), page.OpenRecap{}
	}
	demoNote := i18n.MenuDemoDuration.In(lang)
	if m.course.Finished(play.Demo().ID) {
		demoNote = "✓"
	}
	count := 0
	for _, ch := range m.chapters() {
		count += len(ch.Lessons)
	}
	all = append(all, menuEntry{"d", i18n.MenuDemo.In(lang), demoNote, i18n.AboutDemo.In(lang), demo, page.OpenDemo{}})
	all = append(all, path, m.documentsEntry())
	if m.common.CanPractice {
		all = append(all, menuEntry{
			"g", i18n.MenuPractice.In(lang), "Go", i18n.AboutPractice.In(lang), m.exerciseList, page.OpenPractice{},
		})
	}
	if m.common.CanWatch {
		all = append(all, menuEntry{"f", i18n.MenuFollowTutorial.In(lang), i18n.MenuOwnShellNote.In(lang), i18n.AboutFollowing.In(lang), demo, page.OpenWatch{}})
	}
	return append(all,
		menuEntry{"a", i18n.MenuAllLessons.In(lang), fmt.Sprint(count), i18n.AboutAllLessons.In(lang), m.chapterList, page.OpenLessonList{}},
		menuEntry{"t", i18n.MenuTestYourService.In(lang), "go test", i18n.AboutYourService.In(lang), func(w, _ int) []string { return exampleTestLines(m.common.Theme, w) }, openExampleTestMsg{}},
	)
}

// chapters returns the chapters without the playgrounds.
func (m *StartScreen) chapters() []kit.Chapter {
	return slices.DeleteFunc(slices.Clone(m.course.Chapters()), func(ch kit.Chapter) bool { return len(ch.Lessons) == 0 || ch.Lessons[0].Free })
}

func (m *StartScreen) countFinished(lessons []kit.Exercise) (n int) {
	for _, ex := range lessons {
		if m.course.Finished(ex.ID) {
			n++
		}
	}
	return n
}

// findEntry returns the menu and the row of the entry with a key. If there is none, it returns the first entry's.
func findEntry(menus [2]menu, key string) (side, row int, ok bool) {
	for side, menu := range menus {
		if row := slices.IndexFunc(menu.entries, func(e menuEntry) bool { return e.key == key }); row >= 0 {
			return side, row, true
		}
	}
	return 0, 0, false
}

// Update handles keys. An entry's own key opens the entry at once.
func (m *StartScreen) Update(key tea.KeyMsg) tea.Cmd {
	m.Notice = ""
	menus, action := m.menus(), m.keys.Match(key)
	if side, row, ok := findEntry(menus, key.String()); ok && m.card == nil {
		return m.openEntry(menus[side].entries[row])
	}
	side, row, _ := findEntry(menus, m.selectedKey)
	switch back := action == page.GoBack || action == page.QuitProgram; {
	case action == page.ToggleLang:
		return page.Send(page.SwitchLang{})
	case m.card != nil:
		if back || action == page.PrimaryAction {
			m.card = nil
		}
	case back && m.submenu != mainMenu:
		m.submenu, m.selectedKey = mainMenu, string(m.submenu)
	case action == page.QuitProgram || action == page.ShowHelp:
		return action.Cmd()
	case action == page.PrimaryAction:
		return m.openEntry(menus[side].entries[row])
	case action == page.EarlierStep || action == page.LaterStep:
		other := menus[1-side].entries
		m.selectedKey = other[min(row, len(other)-1)].key
	case action == page.Up || action == page.Down:
		all := slices.Concat(menus[0].entries, menus[1].entries)
		i := side*len(menus[0].entries) + row + map[page.Action]int{page.Up: len(all) - 1, page.Down: 1}[action]
		m.selectedKey = all[i%len(all)].key
	}
	return nil
}

func (m *StartScreen) openEntry(e menuEntry) tea.Cmd {
	m.selectedKey = e.key
	switch msg := e.msg.(type) {
	case submenu:
		m.submenu, m.selectedKey = msg, ""
	case openExampleTestMsg:
		m.card = &Model{common: m.common, keys: page.WelcomeKeys(), cardName: exampleCard}
	default:
		return page.Send(e.msg)
	}
	return nil
}
