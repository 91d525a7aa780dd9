package welcome

import (
	"fmt"
	"slices"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/lab"
	"redislab/tui/i18n"
	"redislab/tui/page"
)

// Course tells the start screen which lessons there are and how far the learner got.
type Course interface {
	Chapters() []kit.Chapter
	Path() []kit.Exercise
	Finished(id string) bool
	PathDone() bool
	OnPath() string // the ID of the path's next lesson
}

// Start is the start screen. It has two menus side by side, and below them a preview of the selected entry.
type Start struct {
	Resume *kit.Exercise // the lesson to continue with; nil if there is none
	Notice string        // shown until the next key

	common  *page.Common
	keys    page.KeyMap
	course  Course
	cluster bool   // the menus are those of the cluster
	at      string // the key of the selected entry; "" for the first
	card    *Model // shown instead of the menus; nil if there is none
}

// NewStart returns the start screen.
func NewStart(c *page.Common, course Course) *Start {
	return &Start{common: c, keys: page.StartKeys(), course: course}
}

// SelectPath selects the path in the main menus.
func (m *Start) SelectPath() { m.cluster, m.at = false, "p" }

// entry is a line of a menu.
type entry struct {
	key, label, note string
	description      string                  // Markdown
	preview          func(w, h int) []string // may return fewer than h lines
	msg              tea.Msg                 // sent to the root, unless it is openCluster or openExampleTest
}

type menu struct {
	title   string
	entries []entry
}

// The entries that the start screen opens itself.
type (
	openCluster     struct{}
	openExampleTest struct{}
)

func (m *Start) menus() [2]menu {
	lang := m.common.Lang
	topology := func(key, name, label, about string) entry {
		t, err := lab.ParseTopology(play.WithShortTimeout(name))
		if err != nil {
			panic(err) // cannot happen: the names below are valid
		}
		return entry{key, label, pictogram(t), about, m.topologyPreview(t), page.Launch{Topology: play.WithShortTimeout(name)}}
	}
	cluster := topology("4", "cluster", i18n.StartCluster.In(lang), i18n.AboutCluster.In(lang))
	if m.cluster {
		scene := func(key, step, label, about string) entry {
			return entry{key, label, "", about, cluster.preview, page.OpenLesson{ID: exercises.TourID, Step: step, Scene: true}}
		}
		return [2]menu{
			{i18n.StartCluster.In(lang), []entry{
				scene("s", "", i18n.StartStory.In(lang), i18n.AboutStory.In(lang)),
				{"f", i18n.StartFreePlay.In(lang), "", i18n.AboutFreePlay.In(lang), cluster.preview, cluster.msg},
			}},
			{i18n.StartScenes.In(lang), []entry{
				scene("1", "tags", i18n.SceneTags.In(lang), i18n.AboutTags.In(lang)),
				scene("2", "kill", i18n.SceneKill.In(lang), i18n.AboutKill.In(lang)),
				scene("3", "reshard", i18n.SceneReshard.In(lang), i18n.AboutReshard.In(lang)),
			}},
		}
	}
	cluster.msg = openCluster{}
	sentinel := topology("3", "sentinel", i18n.StartSentinel.In(lang), i18n.AboutSentinel.In(lang))
	return [2]menu{{i18n.StartLearn.In(lang), m.learnEntries(sentinel.preview)}, {i18n.StartLaunch.In(lang), []entry{
		topology("1", "single", i18n.StartSingle.In(lang), i18n.AboutSingle.In(lang)),
		topology("2", "one-to-many", i18n.StartReplicas.In(lang), i18n.AboutReplicas.In(lang)),
		sentinel, cluster,
	}}}
}

// learnEntries returns the entries of the left main menu.
func (m *Start) learnEntries(demo func(w, h int) []string) (all []entry) {
	lang := m.common.Lang
	if ex := m.Resume; ex != nil {
		about := fmt.Sprintf(i18n.AboutResume.In(lang), ex.Title.In(lang))
		all = append(all, entry{"c", i18n.StartResume.In(lang), "", about, m.topologyPreview(ex.Topology()), page.OpenLesson{ID: ex.ID}})
	}
	lessons := m.course.Path()
	path := entry{"p", i18n.StartPath.In(lang), i18n.StartHour.In(lang), i18n.AboutPath.In(lang), m.pathList, page.OpenLesson{ID: exercises.PathID}}
	if done := m.countFinished(lessons); done > 0 {
		path.note = fmt.Sprintf("%d/%d", done, len(lessons))
	}
	if m.course.PathDone() {
		path.label, path.description, path.msg = i18n.RecapTitle.In(lang), i18n.AboutRecap.In(lang), page.OpenRecap{}
	}
	count := 0
	for _, ch := range m.chapters() {
		count += len(ch.Lessons)
	}
	return append(all,
		entry{"d", i18n.StartDemo.In(lang), i18n.StartMinutes.In(lang), i18n.AboutDemo.In(lang), demo, page.OpenDemo{}},
		path,
		entry{"a", i18n.StartAll.In(lang), fmt.Sprint(count), i18n.AboutAll.In(lang), m.chapterList, page.OpenList{}},
		entry{"t", i18n.StartYourService.In(lang), "go test", i18n.AboutYourService.In(lang), func(w, _ int) []string { return snippet(m.common.Theme, w) }, openExampleTest{}},
	)
}

// chapters returns the chapters without the playgrounds.
func (m *Start) chapters() []kit.Chapter {
	return slices.DeleteFunc(slices.Clone(m.course.Chapters()), func(ch kit.Chapter) bool { return len(ch.Lessons) == 0 || ch.Lessons[0].Free })
}

func (m *Start) countFinished(lessons []kit.Exercise) (n int) {
	for _, ex := range lessons {
		if m.course.Finished(ex.ID) {
			n++
		}
	}
	return n
}

// find returns the menu and the row of the entry with a key. If there is none, it returns the first entry's.
func find(menus [2]menu, key string) (side, row int, ok bool) {
	for side, menu := range menus {
		if row := slices.IndexFunc(menu.entries, func(e entry) bool { return e.key == key }); row >= 0 {
			return side, row, true
		}
	}
	return 0, 0, false
}

// Update handles keys. An entry's own key opens the entry at once.
func (m *Start) Update(msg tea.Msg) tea.Cmd {
	key, ok := msg.(tea.KeyMsg)
	if !ok {
		return nil
	}
	m.Notice = ""
	menus, action := m.menus(), m.keys.Match(key)
	if side, row, ok := find(menus, key.String()); ok && m.card == nil {
		return m.open(menus[side].entries[row])
	}
	side, row, _ := find(menus, m.at)
	switch back := action == page.GoBack || action == page.QuitProgram; {
	case action == page.ToggleLang:
		return page.Send(page.SwitchLang{})
	case m.card != nil:
		if back || action == page.Primary {
			m.card = nil
		}
	case back && m.cluster:
		m.cluster, m.at = false, "4"
	case action == page.QuitProgram:
		return page.Send(page.Quit{})
	case action == page.ShowHelp:
		return page.Send(page.ToggleHelp{})
	case action == page.Primary:
		return m.open(menus[side].entries[row])
	case action == page.Earlier || action == page.Later:
		other := menus[1-side].entries
		m.at = other[min(row, len(other)-1)].key
	case action == page.Up || action == page.Down:
		all := slices.Concat(menus[0].entries, menus[1].entries)
		i := side*len(menus[0].entries) + row + map[page.Action]int{page.Up: len(all) - 1, page.Down: 1}[action]
		m.at = all[i%len(all)].key
	}
	return nil
}

func (m *Start) open(e entry) tea.Cmd {
	m.at = e.key
	switch e.msg.(type) {
	case openCluster:
		m.cluster, m.at = true, ""
	case openExampleTest:
		m.card = &Model{common: m.common, keys: page.WelcomeKeys(), card: exampleCard}
	default:
		return page.Send(e.msg)
	}
	return nil
}
