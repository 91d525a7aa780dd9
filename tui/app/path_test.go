package app

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/tui/i18n"
	"redislab/tui/page"
	"redislab/tui/page/lesson"
	"redislab/tui/page/lesson/fake"
	"redislab/tui/state"
)

// stored is a real state folder.
type stored struct{ *state.Store }

func (s stored) Finish(lesson, mode string) error { return s.Store.Finish(lesson, mode, time.Now()) }

func (s stored) Note(a state.Attempt) error {
	a.At = time.Now()
	return s.Store.Note(a)
}

func (s stored) KeepSettings(l i18n.Lang, mode kit.Mode, lesson string) error {
	return s.SetSettings(state.Settings{Lang: string(l), Mode: string(mode), Lesson: lesson})
}

// sitting is the program with the real curriculum and a real state folder. Its labs are fakes.
type sitting struct {
	*Model
	world
	t       *testing.T
	folder  stored
	saved   []string
	saveErr error
}

func sit(t *testing.T, dir string) *sitting {
	t.Helper()
	store, _, err := state.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	s := &sitting{t: t, folder: stored{store}}
	cfg := s.config()
	cfg.Chapters, cfg.Store, cfg.First = exercises.PathFirst(exercises.Chapters()), s.folder, true
	cfg.Mode, cfg.Last = kit.Mode(store.Settings().Mode), store.Settings().Lesson
	cfg.Save = func(text string) (string, error) {
		s.saved = append(s.saved, text)
		return "summary.md", s.saveErr
	}
	s.Model = New(cfg)
	s.common.Later = func(tea.Cmd) tea.Cmd { return nil }
	t.Cleanup(s.Abandon)
	return s
}

func (s *sitting) press(keys string) {
	for _, k := range strings.Fields(keys) {
		if k == "enter" {
			feed(s.Model, enter)
		} else {
			feed(s.Model, runes(k))
		}
	}
}

func (s *sitting) shows(texts ...string) {
	s.t.Helper()
	for _, text := range texts {
		if !strings.Contains(s.View(), text) {
			s.t.Errorf("%q is not in\n%s", text, s.View())
		}
	}
}

// finish presses enter until the open lesson has given way to the next page.
func (s *sitting) finish() {
	s.t.Helper()
	for open, n := s.lesson, 0; s.lesson == open; n++ {
		if s.press("enter"); n > 50 {
			s.t.Fatalf("the lesson does not end:\n%s", s.View())
		}
	}
}

// take records a finished lesson in which each prediction was wrong, or each was right. The first choice counts as the answer.
func take(t *testing.T, dir string, ex kit.Exercise, wrong bool) {
	t.Helper()
	store, _, err := state.Open(dir)
	for _, step := range ex.Steps {
		a := state.Attempt{Lesson: ex.ID, Step: step.Name, Mode: "do", Passed: true}
		if keys := step.Question.Keys(); keys != nil {
			if a.Guess, a.Answer = keys[0], keys[0]; wrong {
				a.Guess = keys[1]
			}
		}
		err = errors.Join(err, stored{store}.Note(a), store.Pass(ex.ID, "do", step.Name))
	}
	if err = errors.Join(err, stored{store}.Finish(ex.ID, "do")); err != nil {
		t.Fatal(err)
	}
}

func lessonOf(id string) kit.Exercise {
	all := exercises.All()
	return all[slices.IndexFunc(all, func(ex kit.Exercise) bool { return ex.ID == id })]
}

// A scene is the lab's to act, whatever the learner's mode. Only its own step counts, and it leads back to the cluster's menu.
func TestScene(t *testing.T) {
	for _, mode := range []string{"", "do"} {
		dir := t.TempDir()
		if err := sit(t, dir).folder.SetSettings(state.Settings{Lang: "en", Mode: mode}); err != nil {
			t.Fatal(err)
		}
		s := sit(t, dir)
		s.press("4 3")
		if at := s.Status(); at.Lesson.ID != exercises.TourID || at.Lesson.Steps[at.Step].Name != "reshard" || s.modes[0] != kit.Watch {
			t.Fatalf("mode %q: step %d of %q is open, in the modes %v", mode, at.Step, at.Lesson.ID, s.modes)
		}
		if strings.Contains(s.View(), "Welcome back") {
			t.Errorf("a scene greets a returning learner:\n%s\nwant it not to contain %q", s.View(), "Welcome back")
		}
		s.press("m m m")
		s.finish()
		s.shows(i18n.StartScenes.In(s.common.Lang))
		if got, want := s.folder.Settings(), (state.Settings{Lang: "en", Mode: mode}); got != want {
			t.Errorf("settings = %+v, want %+v", got, want)
		}
		if n := s.folder.Count(exercises.TourID, "watch"); n != 1 || s.list.Finished(exercises.TourID) {
			t.Errorf("%d steps are passed, want 1; finished: %v", n, s.list.Finished(exercises.TourID))
		}
	}
}

func TestLaunchLeadsBackToTheStart(t *testing.T) {
	s := sit(t, t.TempDir())
	for key, nodes := range map[string]int{"1": 1, "2": 3, "3": 6} {
		s.press(key)
		if ex := s.Status().Lesson; !ex.Free || len(ex.Topology().Nodes) != nodes {
			t.Errorf("%s opens %q, want a playground of %d nodes", key, ex.ID, nodes)
		}
		s.press("q y")
		s.shows(i18n.StartLaunch.In(s.common.Lang))
	}
}

// A returning learner is one key from the last lesson, even after a visit to a playground.
func TestContinue(t *testing.T) {
	dir, want := t.TempDir(), exercises.Path().Lessons[1].ID
	sit(t, dir).press("a j enter enter")
	sit(t, dir).press("3")
	s := sit(t, dir)
	if s.press("enter"); s.Status().Lesson.ID != want {
		t.Errorf("enter opens %q, want %q", s.Status().Lesson.ID, want)
	}
}

func TestPlannedClassHasNoStartScreen(t *testing.T) {
	cfg := (&world{store: newStore()}).config()
	cfg.Chapters[0].ID, cfg.Planned = exercises.PathID, true
	m := New(cfg)
	if feed(m, runes("s")); m.start != nil || strings.Contains(m.View(), i18n.StartScreen.In(m.common.Lang)) {
		t.Errorf("a student can leave the plan:\n%s\nwant m.start = nil, it not to contain %q", m.View(), i18n.StartScreen.In(m.common.Lang))
	}
}

// releasedPath is the first path of the released versions.
const releasedPath = `replication/first-write replication/backup operations/empty-master sentinel/failover sentinel/old-master sentinel/majority
	cluster/redirects clusterwork/no-majority sentinel/lost-writes trouble/no-quorum trouble/lose-a-write`

// Someone who finished the released path takes exactly the new lessons, and then gets the summary.
func TestReleasedPathLeadsToTheNewLessons(t *testing.T) {
	dir, old := t.TempDir(), strings.Fields(releasedPath)
	var entries, want, got []string
	for _, id := range old {
		entries = append(entries, fmt.Sprintf(`%q: {"finished": {"watch": "2026-12-24T18:05:23Z"}}`, id))
	}
	progress := `{"version": 1, "settings": {"mode": "watch", "lesson": "trouble/lose-a-write"}, "lessons": {` + strings.Join(entries, ",") + `}}`
	if err := os.WriteFile(filepath.Join(dir, "progress.json"), []byte(progress), 0o644); err != nil {
		t.Fatal(err)
	}
	path := exercises.Path().Lessons
	for _, ex := range path {
		if !slices.Contains(old, ex.ID) {
			want = append(want, ex.ID)
		}
	}
	s := sit(t, dir)
	s.shows(fmt.Sprintf("%d/%d", len(path)-len(want), len(path)))
	for s.press("enter"); s.lesson != nil && len(got) < len(path); s.finish() {
		got = append(got, s.lesson.Lesson())
	}
	if len(want) == 0 || !slices.Equal(got, want) {
		t.Errorf("lessons taken = %v, want %v", got, want)
	}
	s.shows(i18n.RecapSeen.In(s.common.Lang), fmt.Sprintf("%d/%d lessons done", len(path), len(path)))
	s.press("q p")
	s.shows(i18n.RecapSeen.In(s.common.Lang))
}

// The summary reads the files that the first release stored.
func TestSummaryOfReleasedRecords(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("../cli/testdata/released/state")); err != nil {
		t.Fatal(err)
	}
	s := sit(t, dir)
	ex := lessonOf("single/first-node")
	s.cfg.Chapters[0].Lessons = []kit.Exercise{ex, lessonOf("single/password")}
	s.press("a p w")
	q := ex.Steps[stepIndex(ex, "role")].Question
	for _, want := range []string{
		"1/2 lessons done · 0/2 predictions right", "### " + ex.Title.En, "(1 of 3 steps)", "`redislab single/password`",
		"- ✗ You predicted “" + q.Choices[q.Index("standalone")].En, "- ✓ The answer is “" + q.Choices[q.Index("master")].En,
	} {
		if !strings.Contains(s.saved[0], want) {
			t.Errorf("%q is not in\n%s", want, s.saved[0])
		}
	}
}

// With every prediction wrong the summary has every question of the path, and no placeholder in either language.
func TestSummaryIsComplete(t *testing.T) {
	dir, questions := t.TempDir(), 0
	for _, ex := range exercises.Path().Lessons {
		take(t, dir, ex, true)
		questions += len(slices.DeleteFunc(slices.Clone(ex.Steps), func(st kit.Step) bool { return st.Question == nil }))
	}
	s := sit(t, dir)
	s.press("p w L w")
	for _, text := range s.saved {
		if n := strings.Count(text, "\n- ✗ "); n != questions || kit.Unfilled(text) != "" || strings.Contains(text, "%!") {
			t.Errorf("%d wrong predictions, want %d; placeholder %q in\n%s", n, questions, kit.Unfilled(text), text)
		}
		if parts := strings.Count(text, "\n## "); parts != 4 || !strings.Contains(text, "`SENTINEL CKQUORUM mymaster`") || !strings.Contains(text, "\n### 5. ") {
			t.Errorf("%d parts, want 4 with the commands and five lessons:\n%s", parts, text)
		}
	}
	if len(s.saved) != 2 || s.saved[0] == s.saved[1] {
		t.Errorf("saved %d texts, want one in each language", len(s.saved))
	}
}

// asked is a lesson with one question, whose explanation quotes a measurement.
func asked(id string, after ...string) kit.Exercise {
	ex := simple(id, "Lesson "+id)
	ex.Chapter, _, _ = strings.Cut(id, "/")
	ex.After, ex.Steps[0].Question = after, &kit.Question{
		Text:    kit.T("Who answers at {addr:node-1} in "+id+"?", ""),
		Choices: []kit.Choice{{Key: "master", Text: kit.T("the master", "")}, {Key: "nobody", Text: kit.T("nobody", "")}},
		Explain: kit.T("It took {val:took}.{val:remark} Every node begins as a master.", ""),
	}
	return ex
}

// summaryOf opens the summary of a path of two finished lessons, with a wrong prediction in those that are named.
func summaryOf(t *testing.T, wrong ...string) *sitting {
	dir, path := t.TempDir(), []kit.Exercise{asked("a/path"), asked("b/path")}
	for _, ex := range path {
		take(t, dir, ex, slices.Contains(wrong, ex.ID))
	}
	s := sit(t, dir)
	s.cfg.Chapters[0].Lessons = path
	s.cfg.Chapters = append(s.cfg.Chapters[:1], kit.Chapter{Lessons: []kit.Exercise{
		asked("a/topic"), asked("a/far", "a/path", "a/next"), asked("a/next", "a/path"), asked("b/next", "b/path"), asked("c/other"),
	}})
	feed(s.Model, page.OpenRecap{})
	return s
}

func TestNextLessonsFollowTheMistakes(t *testing.T) {
	for wrong, want := range map[string][]string{"": {"b/next", "a/next"}, "a/path": {"a/next", "a/topic", "b/next"}} {
		s := summaryOf(t, wrong)
		s.press("w")
		var got []string
		for _, rest := range strings.Split(s.saved[0], "`redislab ")[1:] {
			got = append(got, rest[:strings.Index(rest, "`")])
		}
		if !slices.Equal(got, want) {
			t.Errorf("wrong in %q: suggested %v, want %v", wrong, got, want)
		}
		feed(s.Model, tea.KeyMsg{Type: tea.KeyLeft})
		if s.press("2 enter"); s.Status().Lesson.ID != want[1] {
			t.Errorf("2 opens %q, want %q", s.Status().Lesson.ID, want[1])
		}
	}
}

func TestMissedQuestionsAreAskedAgain(t *testing.T) {
	s := summaryOf(t, "a/path", "b/path")
	s.press("a")
	s.shows("Question 1 of 2", "Who answers at node-1 in a/path?", "2. nobody")
	if strings.Contains(s.View(), "begins as a master") {
		t.Errorf("the question shows its explanation:\n%s\nwant it not to contain %q", s.View(), "begins as a master")
	}
	s.press("enter")
	s.shows("Correct.", "It took X. Every node begins as a master. (X stands for")
	s.press("enter 2 enter")
	s.shows("Not quite.", "You predicted “nobody”", "The answer is “the master”", "Every node begins as a master.")
	s.press("enter")
	s.shows("You got 1 of 2 right", "a/path (now answered correctly)", "0/2 predictions right")
	s.press("a")
	s.shows("Question 1 of 1", "in b/path?")

	s = summaryOf(t)
	s.press("a")
	s.shows("You have no wrong predictions.")
}

// The summary of a later sitting quotes what was measured when the learner took the step.
func TestSummaryHasTheValuesOfTheRun(t *testing.T) {
	dir := t.TempDir()
	var s *sitting
	for _, keys := range []string{"p 2 enter enter", "p w"} {
		s = sit(t, dir)
		s.cfg.Chapters[0].Lessons, s.common.AskMode = []kit.Exercise{asked("a/path")}, false
		s.cfg.Open = func(ex kit.Exercise, _ kit.Mode, _ i18n.Lang) (lesson.Session, error) {
			f := fake.New(ex)
			f.Known = strings.NewReplacer("{val:took}", "3.2s", "{val:remark}", "")
			f.Answers = map[string]*kit.Outcome{"one": {Guess: 1, Key: "master"}}
			return f, nil
		}
		s.press(keys)
	}
	if want := "\nIt took 3.2s. Every node begins as a master.\n"; len(s.saved) != 1 || !strings.Contains(s.saved[0], want) {
		t.Errorf("%q is not in %q", want, s.saved)
	}
}

func TestSavingSaysWhatHappened(t *testing.T) {
	s := summaryOf(t)
	s.saveErr = errors.New("disk full")
	s.press("w")
	s.shows("Not saved: disk full", "Lesson a/path")
	s.saveErr = nil
	s.press("w")
	s.shows("Saved as summary.md")
	s.common.Guest = true
	s.press("w")
	s.shows("Ask your teacher")
}
