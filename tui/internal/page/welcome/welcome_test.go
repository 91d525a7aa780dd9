package welcome_test

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises"
	"redislab/exercises/course"
	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/tui/internal/page"
	"redislab/tui/internal/page/welcome"
	"redislab/tui/internal/testkit/golden"
)

func newWelcome(lang kit.Lang, w, h int) (*welcome.StartScreen, *page.Common) {
	c := page.NewCommon(golden.PlainTheme(), lang)
	c.SetSize(w, h)
	c.CanPractice, c.CanWatch = true, true
	return welcome.NewStartScreen(c, smallCourse{}), c
}

// smallCourse is a small curriculum, so that screens don't change with the lessons.
type smallCourse struct{}

func (f smallCourse) Library() []course.Chapter {
	return []course.Chapter{{Title: kit.T("A single node", "单节点"), Lessons: f.Challenges()}}
}
func (smallCourse) Finished(id string) bool         { return id == "first" }
func (smallCourse) CanRun(ex course.Lesson) bool    { return ex.ID != "cluster/settings" }
func (smallCourse) HasPassed(lesson, _ string) bool { return lesson == "documents/build-single" }
func (f smallCourse) IsLeft(ex course.Lesson) bool  { return !f.Finished(ex.ID) && f.CanRun(ex) }
func (f smallCourse) CountFinished(lessons []course.Lesson) int {
	return len(slices.DeleteFunc(slices.Clone(lessons), func(ex course.Lesson) bool { return !f.Finished(ex.ID) }))
}
func (smallCourse) Challenges() []course.Lesson {
	return []course.Lesson{
		{ID: "first", Title: kit.T("One node", "一个节点")}, {ID: "second", Title: kit.T("Two keys", "两个键")},
	}
}

// pressInWelcome presses keys and returns the message that the last one sent.
func pressInWelcome(m page.Page, keys ...string) (sent tea.Msg) {
	named := map[string]tea.KeyType{"enter": tea.KeyEnter, "esc": tea.KeyEsc, "down": tea.KeyDown, "up": tea.KeyUp, "tab": tea.KeyTab}
	for _, k := range keys {
		msg := tea.KeyMsg{Type: tea.KeyRunes, Runes: []rune(k)}
		if t, ok := named[k]; ok {
			msg = tea.KeyMsg{Type: t}
		}
		sent = nil
		if cmd := m.HandleKey(msg); cmd != nil {
			sent = cmd()
		}
	}
	return sent
}

func TestWelcomeScreens(t *testing.T) {
	screens := map[string]string{"start": "", "documents": "down", "more": "m", "list": "b"}
	for _, size := range [][2]int{{80, 24}, {120, 40}, {200, 50}} {
		for _, lang := range kit.Langs() {
			_, c := newWelcome(lang, size[0], size[1])
			card := welcome.NewExampleCard(c).View()
			golden.CompareScreen(t, fmt.Sprintf("own-%s-%dx%d", lang, size[0], size[1]), card, size[0], size[1])
			for name, keys := range screens {
				m, _ := newWelcome(lang, size[0], size[1])
				pressInWelcome(m, strings.Fields(keys)...)
				golden.CompareScreen(t, fmt.Sprintf("%s-%s-%dx%d", name, lang, size[0], size[1]), m.View(), size[0], size[1])
			}
		}
	}
}

// On the smallest screen no label is cut, also with a lesson to continue and a notice, and with ASCII only.
func TestMenusFit(t *testing.T) {
	for _, lang := range kit.Langs() {
		for _, keys := range []string{"", "m", "b"} {
			m, c := newWelcome(lang, 80, 24)
			build, _ := course.Find(exercises.Courses(), exercises.BuildPathID)
			c.Theme.ASCII, m.ResumeLesson = true, welcome.LessonOffer{Course: build, Lesson: build.Lessons()[0]}
			pressInWelcome(m, strings.Fields(keys)...)
			for range 12 {
				const notice = "progress is not saved"
				*m.Traits().Notice = notice
				view := m.View()
				menus := strings.Join(strings.Split(view, "\n")[:11], "\n")
				if strings.ContainsAny(menus, "…▀▄") || !strings.Contains(view, notice) {
					t.Errorf("%s: a label or the notice is cut, or a sign has no ASCII form:\n%s", lang, view)
				}
				pressInWelcome(m, "down")
			}
		}
	}
}

// Each entry leads to the page that its text names, by its own key and by the arrows.
func TestMenuEntriesOpenPages(t *testing.T) {
	tourAt := func(step string) tea.Msg {
		return page.OpenLesson{ID: exercises.TourID, Step: step, CourseID: exercises.TourID}
	}
	for keys, want := range map[string]tea.Msg{
		"enter":         tourAt(""),
		"d":             page.OpenDemo{},
		"d enter":       tourAt(""),
		"m enter":       page.OpenLessonList{},
		"g":             page.OpenPractice,
		"f":             page.OpenWatch,
		"m b 2":         page.OpenDocument{ID: "document-2"},
		"b 6":           nil,
		"t":             page.OpenExampleTest,
		"p":             nil,
		"x":             page.OpenLessonList{Challenges: true},
		"m down enter":  page.OpenDemo{},
		"a":             page.OpenLessonList{},
		"1":             page.OpenPlayground{Topology: "single"},
		"tab enter":     page.OpenPlayground{Topology: "single"},
		"2":             page.OpenPlayground{Topology: "one-to-many"},
		"3":             page.OpenPlayground{Topology: play.WithShortTimeout("sentinel")},
		"4":             page.OpenPlayground{Topology: play.WithShortTimeout("cluster")},
		"s":             tourAt(""),
		"5":             page.OpenPlayground{Topology: play.WithShortTimeout("sentinel") + " zones=3"},
		"6":             page.OpenPlayground{Topology: play.WithShortTimeout("sentinel") + " ips=changing"},
		"b enter":       page.OpenDocument{ID: "document-1"},
		"b b":           nil,
		"b 3":           page.OpenDocument{ID: "document-3"},
		"b esc enter c": page.OpenHandout,
		"m h":           tourAt("tags"),
		"m e":           tourAt("kill"),
		"r":             tourAt("reshard"),
		"m esc 1":       page.OpenPlayground{Topology: "single"},
		"q":             page.Quit{},
	} {
		m, _ := newWelcome(kit.En, 80, 24)
		if got := pressInWelcome(m, strings.Fields(keys)...); got != want {
			t.Errorf("%s sent %#v, want %#v\n%s", keys, got, want, m.View())
		}
	}
}

func TestGuestsHaveNoKeysForTheHostsMachine(t *testing.T) {
	for _, keys := range []string{"g", "f", "m g", "m f"} {
		m, c := newWelcome(kit.En, 80, 24)
		c.CanPractice, c.CanWatch = false, false
		got := pressInWelcome(m, strings.Fields(keys)...)
		if got != nil {
			t.Errorf("%s sent %#v, want nothing", keys, got)
		}
	}
}

// The answer to the question how to take lessons opens the lesson that was asked for.
func TestAsksForTheMode(t *testing.T) {
	next := page.OpenLesson{ID: "single/password", Step: "open"}
	for keys, want := range map[string]kit.Mode{"enter": kit.Do, "2 enter": kit.Watch} {
		_, c := newWelcome(kit.En, 80, 24)
		m := welcome.NewModePrompt(c, next)
		golden.CompareScreen(t, "how-80x24", m.View(), 80, 24)
		if got := pressInWelcome(m, strings.Fields(keys)...); got != (page.OpenLesson{ID: next.ID, Step: next.Step, Mode: want}) {
			t.Errorf("%s sent %#v, want (page.OpenLesson{ID: next.ID, Step: next.Step, Mode: want})", keys, got)
		}
	}
}

// Both languages have the same cards with the same choices in the same order, so that a key means the same
// in both.
func TestCardsMatchInBothLanguages(t *testing.T) {
	keys := func(name string, l kit.Lang) (out []string) {
		card := welcome.CardContent(name, l)
		if card.Title == "" {
			t.Errorf("%s has no card %s", l, name)
		}
		if card.Question != nil {
			for _, c := range card.Question.Choices {
				out = append(out, c.Key)
			}
		}
		return out
	}
	for _, name := range []string{"how", "own"} {
		if en, zh := keys(name, kit.En), keys(name, kit.Zh); !slices.Equal(en, zh) {
			t.Errorf("%s: %v in English, %v in Chinese, want %v", name, en, zh, zh)
		}
	}
}

func TestWelcomeShowsATestThatRuns(t *testing.T) {
	shown, errShown := os.ReadFile("my_service.txt")
	run, errRun := os.ReadFile("my_service_test.go")
	if err := errors.Join(errShown, errRun); err != nil {
		t.Fatal(err)
	}
	if !bytes.HasPrefix(shown, []byte("func Test")) || !bytes.HasSuffix(run, shown) {
		t.Errorf("the page shows\n%s\nbut the test is\n%s", shown, run)
	}
}
