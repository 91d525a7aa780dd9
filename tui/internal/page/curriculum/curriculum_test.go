package curriculum_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises"
	"redislab/exercises/course"
	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/exercises/walkthrough"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/tui/internal/page"
	"redislab/tui/internal/page/curriculum"
	"redislab/tui/internal/saved/state"
	"redislab/tui/internal/testkit/golden"
	"redislab/tui/internal/ui/i18n"
)

// fakeProgress keeps progress in memory.
type fakeProgress struct {
	finished, passed map[string]bool
	attempts         []state.Attempt
	resets           int
}

func (l *fakeProgress) Points(lesson string) int { return state.SumAttempts(l.Attempts(lesson)).Points }

func (l *fakeProgress) Attempts(lesson string) (of []state.Attempt) {
	for _, a := range l.attempts {
		if a.Lesson == lesson {
			of = append(of, a)
		}
	}
	return of
}

func (l *fakeProgress) Finished(lesson, mode string) bool { return l.finished[lesson+" "+mode] }
func (l *fakeProgress) Passed(lesson, mode, step string) bool {
	return l.passed[lesson+" "+mode+" "+step]
}
func (l *fakeProgress) Reset() error {
	l.resets++
	*l = fakeProgress{resets: l.resets}
	return nil
}

func curriculumChapters() []course.Chapter {
	lesson := func(id, en, zh string, topo func() lab.Topology, steps ...string) course.Lesson {
		ex := course.Lesson{ID: id, Title: kit.T(en, zh), Topology: topo,
			Summary: kit.T("What "+en+" is about, in a sentence or two that wrap over the line when the window is narrow.", "关于“"+zh+"”的一两句话，窗口窄的时候会换行，所以写得稍微长一点，好看出换行的效果。")}
		for _, s := range steps {
			ex.Steps = append(ex.Steps, course.LessonStep{Name: s, Title: kit.T("About "+s, "关于 "+s)})
		}
		return ex
	}
	single := course.Chapter{ID: "single", Title: kit.T("A single node", "单节点")}
	single.Lessons = append(single.Lessons, lesson("single/first", "One node is enough", "一个节点就够了", lab.Single, "write", "read"))
	password := lesson("single/password", "A password", "密码", lab.Single, "refuse", "auth", "change")
	single.Lessons = append(single.Lessons, password)
	repl := course.Chapter{ID: "replication", Title: kit.T("Master and replicas", "主从复制")}
	for i := range 20 {
		ex := lesson(fmt.Sprintf("replication/l%d", i+1), fmt.Sprintf("Lesson number %d", i+1), fmt.Sprintf("第 %d 课", i+1), func() lab.Topology { return lab.Tree(2, 1) }, "one", "two")
		ex.After = []string{"single/first"}
		repl.Lessons = append(repl.Lessons, ex)
	}
	return []course.Chapter{single, repl}
}

func newCurriculum(w, h int, lang kit.Lang) (*curriculum.Model, *page.Common, *fakeProgress) {
	return newCurriculumOf(curriculumChapters(), w, h, lang, "single/password")
}

func newCurriculumOf(
	chapters []course.Chapter, w, h int, lang kit.Lang, unavailable ...string,
) (*curriculum.Model, *page.Common, *fakeProgress) {
	c := page.NewCommon(golden.PlainTheme(), lang)
	c.SetSize(w, h)
	c.Backend = "inproc"
	l := &fakeProgress{finished: map[string]bool{"single/first watch": true}, passed: map[string]bool{"single/first watch write": true, "single/first watch read": true, "replication/l1 watch one": true}}
	m := curriculum.New(c, chapters, l, func(ex course.Lesson) string {
		if slices.Contains(unavailable, ex.ID) {
			return fmt.Sprintf(i18n.UnavailableOnBackend.In(c.Lang), c.Backend, i18n.CapabilityTexts[backend.CanPause].In(c.Lang))
		}
		return ""
	})
	return m, c, l
}

// pressInCurriculum presses keys on a copy of the page.
func pressInCurriculum(from *curriculum.Model, keys ...string) (*curriculum.Model, tea.Msg) {
	m := new(curriculum.Model)
	*m = *from
	var cmd tea.Cmd
	for _, k := range keys {
		msg := tea.KeyMsg{Type: tea.KeyRunes, Runes: []rune(k)}
		switch k {
		case "enter":
			msg = tea.KeyMsg{Type: tea.KeyEnter}
		case "down":
			msg = tea.KeyMsg{Type: tea.KeyDown}
		case "up":
			msg = tea.KeyMsg{Type: tea.KeyUp}
		case "end":
			msg = tea.KeyMsg{Type: tea.KeyEnd}
		case "esc":
			msg = tea.KeyMsg{Type: tea.KeyEsc}
		case "pgdown":
			msg = tea.KeyMsg{Type: tea.KeyPgDown}
		}
		cmd = m.HandleKey(msg)
	}
	if cmd == nil {
		return m, nil
	}
	return m, cmd()
}

func TestCurriculumScreens(t *testing.T) {
	for _, size := range [][2]int{{80, 24}, {100, 32}, {160, 45}} {
		for _, lang := range kit.Langs() {
			for _, c := range []struct {
				name string
				mode kit.Mode
				keys []string
			}{
				{"first", kit.Watch, nil},
				{"unavailable", kit.Watch, []string{"down", "enter"}},
				{"end", kit.Do, []string{"end"}},
				{"reset", kit.Watch, []string{"R"}},
				{"search", kit.Watch, []string{"/", "1", "2"}},
			} {
				m, common, _ := newCurriculum(size[0], size[1], lang)
				common.Mode = c.mode
				m, _ = pressInCurriculum(m, c.keys...)
				golden.CompareScreen(t, fmt.Sprintf("%s-%s-%dx%d", c.name, lang, size[0], size[1]), m.View(), size[0], size[1])
			}
		}
	}
}

// The real list, for a learner who has taken a lesson and some challenges.
func TestRecordScreens(t *testing.T) {
	all := exercises.ChapterSummaries()
	lesson := all[0].Lessons[0]
	challenge := all[len(all)-1].Lessons[0]
	var withNeeds []string
	for _, ex := range exercises.All() {
		if len(ex.Needs) > 0 {
			withNeeds = append(withNeeds, ex.ID)
		}
	}
	for _, size := range [][2]int{{80, 24}, {100, 32}, {160, 45}} {
		for _, lang := range kit.Langs() {
			m, _, l := newCurriculumOf(all, size[0], size[1], lang, withNeeds...)
			l.finished = map[string]bool{lesson.ID + " watch": true, challenge.ID + " do": true}
			l.passed = map[string]bool{challenge.ID + " do " + challenge.Steps[0].Name: true}
			for _, st := range lesson.Steps {
				l.passed[lesson.ID+" watch "+st.Name] = true
			}
			l.attempts = []state.Attempt{
				{Lesson: lesson.ID, Step: lesson.Steps[0].Name, Guess: "a", Answer: "a", Seconds: 61, Passed: true},
				{Lesson: lesson.ID, Step: lesson.Steps[1].Name, Guess: "a", Answer: "b", Failed: 1, Seconds: 122, Passed: true},
				{Lesson: challenge.ID, Step: challenge.Steps[0].Name, Failed: 2, Hints: 1, Points: 75, Seconds: 301, Passed: true},
			}
			for name, id := range map[string]string{"record": lesson.ID, "challenges": challenge.ID} {
				m.Select(id)
				golden.CompareScreen(t, fmt.Sprintf("%s-%s-%dx%d", name, lang, size[0], size[1]), m.View(), size[0], size[1])
			}
		}
	}
}

func TestKeys(t *testing.T) {
	m, _, l := newCurriculum(80, 24, kit.En)
	if _, msg := pressInCurriculum(m, "down", "down", "enter"); msg != (page.OpenLesson{ID: "replication/l1"}) {
		t.Errorf("enter sent %#v, want (page.OpenLesson{ID: \"replication/l1\"})", msg)
	}
	if _, msg := pressInCurriculum(m, "m"); msg != (page.SetMode{Mode: kit.Do}) {
		t.Errorf("m sent %#v, want (page.SetMode{Mode: kit.Do})", msg)
	}
	if _, msg := pressInCurriculum(m, "q"); msg != (page.LeavePage{}) {
		t.Errorf("q sent %#v, want (page.LeavePage{})", msg)
	}
	if m2, _ := pressInCurriculum(m, "up", "up"); m2.Selected().ID != "single/first" {
		t.Errorf("up from the first went to %s", m2.Selected().ID)
	}
	if m2, _ := pressInCurriculum(m, "end", "down"); m2.Selected().ID != "replication/l20" {
		t.Errorf("down from the last went to %s", m2.Selected().ID)
	}
	for keys, want := range map[string]string{"]": "replication/l1", "] ]": "replication/l1", "] [": "single/first", "end [": "replication/l1", "[": "single/first"} {
		if m2, _ := pressInCurriculum(m, strings.Fields(keys)...); m2.Selected().ID != want {
			t.Errorf("%s went to %s, want %s", keys, m2.Selected().ID, want)
		}
	}
	if m2, _ := pressInCurriculum(m, "R", "enter"); strings.Contains(m2.View(), i18n.ResetProgressConfirm.In(kit.En)) || l.resets != 0 {
		t.Errorf("enter on the question reset the progress at once (%d)", l.resets)
	}
	if _, _ = pressInCurriculum(m, "R", "y"); l.resets != 1 {
		t.Errorf("y reset %d times, want 1", l.resets)
	}
}

func TestSearch(t *testing.T) {
	m, _, _ := newCurriculum(80, 24, kit.En)
	for keys, want := range map[string]string{"/ 密 码": "single/password", "/ 2 0 enter": "replication/l20", "/ q m R": "", "/ 2 0 esc up": "replication/l19"} {
		found, _ := pressInCurriculum(m, strings.Fields(keys)...)
		if got := found.Selected(); got == nil && want != "" || got != nil && got.ID != want {
			t.Errorf("%s found %v, want %s", keys, got, want)
		}
	}
}

// A learner continues with the lesson taken last, or with the next one. Within a lesson, the first step that was not
// passed comes next.
func TestResumePosition(t *testing.T) {
	m, common, l := newCurriculum(80, 24, kit.En)
	for last, want := range map[string]string{"": "replication/l1", "replication/l7": "replication/l7", "single/first": "replication/l1", "gone": "replication/l1"} {
		if m.SelectNext(last); m.Selected().ID != want {
			t.Errorf("after %q: at %s, want %s", last, m.Selected().ID, want)
		}
	}
	lessons := curriculumChapters()[1].Lessons
	if got := m.ResumeStepIndex(lessons[0]); got != 1 {
		t.Errorf("one of two steps is passed: at step %d", got)
	}
	common.Mode = kit.Do // the step still counts as passed
	if got := m.ResumeStepIndex(lessons[0]); got != 1 {
		t.Errorf("in the other mode: at step %d", got)
	}
	l.finished["replication/l1 watch"] = true
	if got := m.ResumeStepIndex(lessons[0]); got != 0 {
		t.Errorf("finished in the other mode: at step %d", got)
	}
}

func lessonAfter(m *curriculum.Model, id string) string {
	next, _ := m.CourseOf(id).Next(id, m, nil)
	return next.ID
}

func TestNextLessonSkipsUnavailable(t *testing.T) {
	m, _, _ := newCurriculum(80, 24, kit.En)
	for id, want := range map[string]string{"single/first": "replication/l1", "replication/l19": "replication/l20", "replication/l20": ""} {
		if got := lessonAfter(m, id); got != want {
			t.Errorf("after %s comes %q, want %q", id, got, want)
		}
	}
}

// The cursor is always visible.
func TestCursorIsSeen(t *testing.T) {
	m, _, _ := newCurriculum(80, 24, kit.En)
	for range 25 {
		m, _ = pressInCurriculum(m, "down")
		if !strings.Contains(m.View(), "▸") {
			t.Fatalf("the cursor at %s is not seen:\n%s", m.Selected().ID, m.View())
		}
	}
}

// The details show what the learner did in a lesson, and the list shows the points of a challenge.
func TestLearnersRecordIsShown(t *testing.T) {
	for lang, want := range map[kit.Lang][]string{
		kit.En: {"72 points", "failed tries: 3, hints: 2, time: 5 min, predictions right: 1 of 1"},
		kit.Zh: {"72 分", "失败 3 次，提示 2 次，用时 5 分钟，预测正确 1/1"},
	} {
		m, _, l := newCurriculum(80, 24, lang)
		l.attempts = []state.Attempt{{Lesson: m.Selected().ID, Step: "cure", Guess: "a", Answer: "a", Failed: 3, Hints: 2, Points: 72, Seconds: 301}}
		for _, text := range want {
			if !strings.Contains(m.View(), text) {
				t.Errorf("%q is not in\n%s", text, m.View())
			}
		}
	}
}

// rowsOf returns the IDs of the lessons that the page lists.
func rowsOf(m *curriculum.Model) (ids []string) {
	for m, _ = pressInCurriculum(m, "g"); !slices.Contains(ids, m.Selected().ID); m, _ = pressInCurriculum(m, "down") {
		ids = append(ids, m.Selected().ID)
	}
	return ids
}

func TestEachLessonIsOfferedOnce(t *testing.T) {
	chapters := exercises.SummarizeChapters(append(exercises.Chapters(), play.Chapter())...)
	m, _, _ := newCurriculumOf(chapters, 80, 24, kit.En)
	got := append(rowsOf(m), exercises.TourID)
	m.Show(true, "")
	got = append(got, rowsOf(m)...)
	for _, d := range walkthrough.Routes() {
		for _, ex := range d.Lessons() {
			got = append(got, ex.ID)
		}
	}
	var want []string
	for _, ex := range exercises.Summaries() {
		want = append(want, ex.ID)
	}
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		t.Errorf("the tour, the documents, the challenges and the library have\n%q, want\n%q", got, want)
	}
}

func TestSearchCoversLibraryAndChallenges(t *testing.T) {
	m, _, _ := newCurriculumOf(exercises.ChapterSummaries(), 80, 24, kit.En)
	for id, fromChallenges := range map[string]bool{"trouble/no-quorum": false, "single/password": true} {
		m.Show(fromChallenges, "")
		if _, got := pressInCurriculum(m, "/", id, "enter"); got != (page.OpenLesson{ID: id}) {
			t.Errorf("the search for %s opens %#v", id, got)
		}
	}
}
