package welcome

import (
	"fmt"
	"slices"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/lab"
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
	about            string                  // Markdown
	preview          func(w, h int) []string // may return fewer than h lines
	msg              tea.Msg                 // sent to the root, unless it is openCluster or openOwn
}

type menu struct {
	title   string
	entries []entry
}

// The entries that the start screen opens itself.
type (
	openCluster struct{}
	openOwn     struct{}
)

func (m *Start) menus() [2]menu {
	s := m.common.S
	topology := func(key, name, label, about string) entry {
		t, err := lab.ParseTopology(play.Lively(name))
		if err != nil {
			panic(err) // cannot happen: the names below are valid
		}
		return entry{key, label, pictogram(t), about, m.sketch(t), page.Launch{Topology: play.Lively(name)}}
	}
	cluster := topology("4", "cluster", s.StartCluster, s.AboutCluster)
	if m.cluster {
		scene := func(key, step, label, about string) entry {
			return entry{key, label, "", about, cluster.preview, page.OpenLesson{ID: exercises.TourID, Step: step, Scene: true}}
		}
		return [2]menu{
			{s.StartCluster, []entry{
				scene("s", "", s.StartStory, s.AboutStory),
				{"f", s.StartFree, "", s.AboutFree, cluster.preview, cluster.msg},
			}},
			{s.StartScenes, []entry{
				scene("1", "tags", s.SceneTags, s.AboutTags),
				scene("2", "kill", s.SceneKill, s.AboutKill),
				scene("3", "reshard", s.SceneReshard, s.AboutReshard),
			}},
		}
	}
	cluster.msg = openCluster{}
	sentinel := topology("3", "sentinel", s.StartSentinel, s.AboutSentinel)
	return [2]menu{{s.StartLearn, m.learn(sentinel.preview)}, {s.StartLaunch, []entry{
		topology("1", "single", s.StartSingle, s.AboutSingle),
		topology("2", "one-to-many", s.StartReplicas, s.AboutReplicas),
		sentinel, cluster,
	}}}
}

// learn returns the entries of the left main menu.
func (m *Start) learn(demo func(w, h int) []string) (all []entry) {
	s, lang := m.common.S, m.common.Lang
	if ex := m.Resume; ex != nil {
		about := fmt.Sprintf(s.AboutResume, ex.Title.In(lang))
		all = append(all, entry{"c", s.StartResume, "", about, m.sketch(ex.Topology()), page.OpenLesson{ID: ex.ID}})
	}
	lessons := m.course.Path()
	path := entry{"p", s.StartPath, s.StartHour, s.AboutPath, m.pathList, page.OpenLesson{ID: exercises.PathID}}
	if done := m.countFinished(lessons); done > 0 {
		path.note = fmt.Sprintf("%d/%d", done, len(lessons))
	}
	if m.course.PathDone() {
		path.label, path.about, path.msg = s.RecapTitle, s.AboutRecap, page.OpenRecap{}
	}
	count := 0
	for _, ch := range m.chapters() {
		count += len(ch.Lessons)
	}
	return append(all,
		entry{"d", s.StartDemo, s.StartMinutes, s.AboutDemo, demo, page.OpenDemo{}},
		path,
		entry{"a", s.StartAll, fmt.Sprint(count), s.AboutAll, m.chapterList, page.OpenList{}},
		entry{"t", s.StartOwn, "go test", s.AboutOwn, func(w, _ int) []string { return snippet(m.common.Theme, w) }, openOwn{}},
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
	case openOwn:
		m.card = &Model{common: m.common, keys: page.WelcomeKeys(), card: own}
	default:
		return page.Send(e.msg)
	}
	return nil
}
