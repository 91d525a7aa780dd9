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
	"redislab/tui/internal/page"
	"redislab/tui/internal/page/lesson"
	"redislab/tui/internal/page/lesson/fake"
	"redislab/tui/internal/saved/state"
	"redislab/tui/internal/ui/i18n"
)

// diskStore is a real state folder.
type diskStore struct{ *state.Store }

func (s diskStore) Finish(lesson, mode string) error { return s.Store.Finish(lesson, mode, time.Now()) }

func (s diskStore) RecordAttempt(a state.Attempt) error {
	a.At = time.Now()
	return s.Store.RecordAttempt(a)
}

// appDriver is the program with the real curriculum and a real state folder. Its labs are fakes.
type appDriver struct {
	*Model
	fakeApp
	t              *testing.T
	diskStore      diskStore
	savedSummaries []string
	saveErr        error
}

func newAppDriver(t *testing.T, dir string, options ...func(*Config)) *appDriver {
	t.Helper()
	store, _, err := state.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	s := &appDriver{t: t, diskStore: diskStore{store}}
	cfg := s.config()
	cfg.Lessons, cfg.Chapters = exercises.All(), exercises.ChapterSummaries()
	cfg.Store, cfg.ShowStartScreen = s.diskStore, true
	cfg.Mode, cfg.LastLessonID = kit.Mode(store.Settings().Mode), store.Settings().Lesson
	cfg.LastWalk = store.Settings().Walk
	cfg.SaveSummary = func(text string) (string, error) {
		s.savedSummaries = append(s.savedSummaries, text)
		return "summary.md", s.saveErr
	}
	for _, apply := range options {
		apply(&cfg)
	}
	s.Model = New(cfg)
	s.common.WrapWaitingCmd = func(tea.Cmd) tea.Cmd { return nil }
	t.Cleanup(s.CancelBackgroundWork)
	return s
}

// withLessons replaces the curriculum.
func withLessons(lessons ...kit.Exercise) func(*Config) {
	return func(cfg *Config) {
		cfg.Lessons, cfg.Chapters = lessons, exercises.SummarizeChapters(kit.Chapter{Lessons: lessons})
	}
}

func (s *appDriver) press(keys string) {
	for _, k := range strings.Fields(keys) {
		if k == "enter" {
			sendMsg(s.Model, enter)
		} else {
			sendMsg(s.Model, runesKey(k))
		}
	}
}

func (s *appDriver) wantText(texts ...string) {
	s.t.Helper()
	for _, text := range texts {
		if !strings.Contains(s.View(), text) {
			s.t.Errorf("%q is not in\n%s", text, s.View())
		}
	}
}

func (s *appDriver) shows(text string) bool { return strings.Contains(s.View(), text) }

// goOn presses the footer's main key. It answers a question with the first choice.
func (s *appDriver) goOn() {
	if s.shows("[1-") {
		s.press("1")
		return
	}
	s.press("enter")
}

// finishLesson goes on until the open lesson has given way to the next page.
func (s *appDriver) finishLesson() {
	s.t.Helper()
	for open, n := s.lesson(), 0; s.lesson() == open; n++ {
		if s.goOn(); n > 200 {
			s.t.Fatalf("the lesson does not end:\n%s", s.View())
		}
	}
}

// recordFinishedLesson records a finished lesson in which each prediction was wrong, or each was right. The first choice counts as the answer.
func recordFinishedLesson(t *testing.T, dir string, ex kit.Exercise, wrong bool) {
	t.Helper()
	store, _, err := state.Open(dir)
	for _, step := range ex.Steps {
		a := state.Attempt{Lesson: ex.ID, Step: step.Name, Mode: "do", Passed: true}
		if keys := step.Question.Keys(); keys != nil {
			if a.Guess, a.Answer = keys[0], keys[0]; wrong {
				a.Guess = keys[1]
			}
		}
		err = errors.Join(err, diskStore{store}.RecordAttempt(a), store.Pass(ex.ID, "do", step.Name))
	}
	if err = errors.Join(err, diskStore{store}.Finish(ex.ID, "do")); err != nil {
		t.Fatal(err)
	}
}

func lessonOf(id string) kit.Exercise {
	all := exercises.All()
	return all[slices.IndexFunc(all, func(ex kit.Exercise) bool { return ex.ID == id })]
}

// In a step of the tour the lab acts, whatever the learner's mode. Only that step counts, and it leads back to "More".
func TestTourStepOpensFromStartScreen(t *testing.T) {
	for _, mode := range []string{"", "do"} {
		dir := t.TempDir()
		if err := newAppDriver(t, dir).diskStore.SetSettings(state.Settings{Lang: "en", Mode: mode}); err != nil {
			t.Fatal(err)
		}
		s := newAppDriver(t, dir)
		s.press("m r")
		if at := s.Status(); at.Lesson.ID != exercises.TourID || at.Lesson.Steps[at.Step].Name != "reshard" || s.modes[0] != kit.Watch {
			t.Fatalf("mode %q: step %d of %q is open, in the modes %v", mode, at.Step, at.Lesson.ID, s.modes)
		}
		if strings.Contains(s.View(), "Welcome back") {
			t.Errorf("a scene greets a returning learner:\n%s\nwant it not to contain %q", s.View(), "Welcome back")
		}
		s.press("/m /m /m")
		s.finishLesson()
		s.press("q") // closes the recap
		s.wantText(i18n.MenuJumpTitle.In(s.common.Lang))
		if got, want := s.diskStore.Settings(), (state.Settings{Lang: "en", Mode: mode}); got != want {
			t.Errorf("settings = %+v, want %+v", got, want)
		}
		if n := s.diskStore.CountPassed(exercises.TourID, "watch"); n != 2 || s.lessonList.Finished(exercises.TourID) {
			t.Errorf("%d steps are passed, want 2; finished: %v", n, s.lessonList.Finished(exercises.TourID))
		}
	}
}

func TestLaunchLeadsBackToTheStart(t *testing.T) {
	s := newAppDriver(t, t.TempDir())
	for key, nodes := range map[string]int{"1": 1, "2": 3, "3": 6, "4": 6} {
		s.press(key)
		if ex := s.Status().Lesson; !ex.Free || len(ex.Topology().Nodes) != nodes {
			t.Errorf("%s opens %q, want a playground of %d nodes", key, ex.ID, nodes)
		}
		s.press("q enter y")
		s.wantText(i18n.MenuLaunchTitle.In(s.common.Lang))
	}
}

// A returning learner is one key from the last lesson, even after a visit to a playground.
func TestContinueLastLesson(t *testing.T) {
	dir, want := t.TempDir(), exercises.All()[1].ID
	newAppDriver(t, dir).press("a j enter enter")
	newAppDriver(t, dir).press("3")
	s := newAppDriver(t, dir)
	if s.press("enter"); s.Status().Lesson.ID != want {
		t.Errorf("enter opens %q, want %q", s.Status().Lesson.ID, want)
	}
}

func TestEnterStartsAndContinuesTheTour(t *testing.T) {
	dir := t.TempDir()
	for want, step := range lessonOf(exercises.TourID).Steps[:2] {
		s := newAppDriver(t, dir)
		s.press("enter")
		at := s.Status()
		if at.Lesson.ID != exercises.TourID || at.Step != want {
			t.Fatalf("enter opens step %d of %q, want step %d of the tour", at.Step, at.Lesson.ID, want)
		}
		if err := s.diskStore.Pass(exercises.TourID, "watch", step.Name); err != nil {
			t.Fatal(err)
		}
	}
}

func TestPlannedClassHasNoStartScreen(t *testing.T) {
	cfg := (&fakeApp{store: newMemoryStore()}).config()
	cfg.HasClassPlan = true
	m := New(cfg)
	sendMsg(m, runesKey("s"))
	if m.startScreen() != nil || strings.Contains(m.View(), i18n.StartScreen.In(m.common.Lang)) {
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
	s := newAppDriver(t, dir)
	s.wantText("c  Continue", "First path")
	for s.press("c"); s.lesson() != nil && len(got) < len(path); s.finishLesson() {
		got = append(got, s.Status().Lesson.ID)
	}
	if len(want) == 0 || !slices.Equal(got, want) {
		t.Errorf("lessons taken = %v, want %v", got, want)
	}
	s.wantText(i18n.RecapWhatYouSawTab.In(s.common.Lang), fmt.Sprintf("%d/%d lessons done", len(path), len(path)))
	s.press("q a p")
	s.wantText(i18n.RecapWhatYouSawTab.In(s.common.Lang))
}

// The summary reads the files that the first release stored.
func TestSummaryOfReleasedRecords(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("../../cli/testdata/released/state")); err != nil {
		t.Fatal(err)
	}
	ex := lessonOf("single/first-node")
	s := newAppDriver(t, dir, withLessons(ex, lessonOf("single/password"), lessonOf("replication/backup")))
	s.press("a p w")
	q := ex.Steps[exercises.Summarize(ex).StepIndex("role")].Question
	for _, want := range []string{
		"1/2 lessons done · 0/2 predictions right", "### " + ex.Title.En, "(1 of 3 steps)", "`redislab single/password`",
		"- ✗ You predicted “" + q.Choices[q.Index("standalone")].En, "- ✓ The answer is “" + q.Choices[q.Index("master")].En,
	} {
		if !strings.Contains(s.savedSummaries[0], want) {
			t.Errorf("%q is not in\n%s", want, s.savedSummaries[0])
		}
	}
}

// With every prediction wrong the summary has every question of the path, and no placeholder in either language.
func TestSummaryIsComplete(t *testing.T) {
	dir, questions := t.TempDir(), 0
	for _, ex := range exercises.Path().Lessons {
		recordFinishedLesson(t, dir, ex, true)
		questions += len(slices.DeleteFunc(slices.Clone(ex.Steps), func(st kit.Step) bool { return st.Question == nil }))
	}
	s := newAppDriver(t, dir)
	s.press("a p w L w")
	for _, text := range s.savedSummaries {
		if n := strings.Count(text, "\n- ✗ "); n != questions || kit.Unfilled(text) != "" || strings.Contains(text, "%!") {
			t.Errorf("%d wrong predictions, want %d; placeholder %q in\n%s", n, questions, kit.Unfilled(text), text)
		}
		if parts := strings.Count(text, "\n## "); parts != 4 || !strings.Contains(text, "`SENTINEL CKQUORUM mymaster`") || !strings.Contains(text, "\n### 5. ") {
			t.Errorf("%d parts, want 4 with the commands and five lessons:\n%s", parts, text)
		}
	}
	if len(s.savedSummaries) != 2 || s.savedSummaries[0] == s.savedSummaries[1] {
		t.Errorf("saved %d texts, want one in each language", len(s.savedSummaries))
	}
}

// lessonWithQuestion is a lesson with one question, whose explanation quotes a measurement.
func lessonWithQuestion(id string, after ...string) kit.Exercise {
	ex := simpleLesson(id, "Lesson "+id)
	ex.Chapter, _, _ = strings.Cut(id, "/")
	ex.After, ex.Steps[0].Question = after, &kit.Question{
		Text:    kit.T("Who answers at {addr:node-1} in "+id+"?", ""),
		Choices: []kit.Choice{{Key: "master", Text: kit.T("the master", "")}, {Key: "nobody", Text: kit.T("nobody", "")}},
		Explain: kit.T("It took {val:took}.{val:remark} Every node begins as a master.", ""),
	}
	return ex
}

// openSummary opens the summary of a path of two finished lessons, with a wrong prediction in those that are named.
func openSummary(t *testing.T, wrong ...string) *appDriver {
	dir, path := t.TempDir(), []kit.Exercise{lessonWithQuestion("a/path"), lessonWithQuestion("b/path")}
	for _, ex := range path {
		recordFinishedLesson(t, dir, ex, slices.Contains(wrong, ex.ID))
	}
	s := newAppDriver(t, dir, withLessons(append(path,
		lessonWithQuestion("a/topic"), lessonWithQuestion("a/far", "a/path", "a/next"),
		lessonWithQuestion("a/next", "a/path"), lessonWithQuestion("b/next", "b/path"), lessonWithQuestion("c/other"),
	)...))
	sendMsg(s.Model, page.OpenRecap)
	return s
}

func TestNextLessonsFollowTheMistakes(t *testing.T) {
	for wrong, want := range map[string][]string{"": {"b/next", "a/next"}, "a/path": {"a/next", "a/topic", "b/next"}} {
		s := openSummary(t, wrong)
		s.press("w")
		var got []string
		for _, rest := range strings.Split(s.savedSummaries[0], "`redislab ")[1:] {
			got = append(got, rest[:strings.Index(rest, "`")])
		}
		if !slices.Equal(got, want) {
			t.Errorf("wrong in %q: suggested %v, want %v", wrong, got, want)
		}
		sendMsg(s.Model, tea.KeyMsg{Type: tea.KeyLeft})
		if s.press("2 enter"); s.Status().Lesson.ID != want[1] {
			t.Errorf("2 opens %q, want %q", s.Status().Lesson.ID, want[1])
		}
	}
}

func TestMissedQuestionsAreAskedAgain(t *testing.T) {
	s := openSummary(t, "a/path", "b/path")
	s.press("a")
	s.wantText("Question 1 of 2", "Who answers at node-1 in a/path?", "2. nobody")
	if strings.Contains(s.View(), "begins as a master") {
		t.Errorf("the question shows its explanation:\n%s\nwant it not to contain %q", s.View(), "begins as a master")
	}
	s.press("enter")
	s.wantText("Correct.", "It took X. Every node begins as a master. (X stands for")
	s.press("enter 2 enter")
	s.wantText("Not quite.", "You predicted “nobody”", "The answer is “the master”", "Every node begins as a master.")
	s.press("enter")
	s.wantText("You got 1 of 2 right", "a/path (now answered correctly)", "0/2 predictions right")
	s.press("a")
	s.wantText("Question 1 of 1", "in b/path?")

	s = openSummary(t)
	s.press("a")
	s.wantText("You have no wrong predictions.")
}

// The summary of a later sitting quotes what was measured when the learner took the step.
func TestSummaryHasTheValuesOfTheRun(t *testing.T) {
	dir := t.TempDir()
	var s *appDriver
	for _, keys := range []string{"a enter 2 enter", "a p w"} {
		s = newAppDriver(t, dir, withLessons(lessonWithQuestion("a/path")))
		s.common.MustAskMode = false
		s.cfg.OpenSession = func(ex kit.Exercise, _ kit.Mode, _ i18n.Lang) (lesson.Session, error) {
			f := fake.New(ex)
			f.Placeholders = strings.NewReplacer("{val:took}", "3.2s", "{val:remark}", "")
			f.Answers = map[string]*kit.Outcome{"one": {Guess: 1, Key: "master"}}
			return f, nil
		}
		s.press(keys)
	}
	if want := "\nIt took 3.2s. Every node begins as a master.\n"; len(s.savedSummaries) != 1 || !strings.Contains(s.savedSummaries[0], want) {
		t.Errorf("%q is not in %q", want, s.savedSummaries)
	}
}

func TestSavingSaysWhatHappened(t *testing.T) {
	s := openSummary(t)
	s.saveErr = errors.New("disk full")
	s.press("w")
	s.wantText("Not saved: disk full", "Lesson a/path")
	s.saveErr = nil
	s.press("w")
	s.wantText("Saved as summary.md")
	s.common.IsGuest = true
	s.press("w")
	s.wantText("Ask your teacher")
}
