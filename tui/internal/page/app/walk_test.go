package app

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"redislab/exercises"
	"redislab/exercises/documents"
	"redislab/exercises/kit"
	"redislab/exercises/walkthrough"
	"redislab/lab/backend"
	"redislab/tui/internal/page"
)

// Enter and answers alone lead through every section of a document, in order.
func TestWalkThroughADocument(t *testing.T) {
	s, d := newAppDriver(t, t.TempDir()), walkthrough.Routes()[0]
	s.press("b 1 enter")
	var sections []string
	for presses := 0; s.lesson() != nil && presses < 1000; presses++ {
		section, _, _ := s.visit().SectionOf(s.Status().Step)
		sections = append(sections, section.Number)
		s.goOn()
	}
	var want []string
	for _, section := range d.Sections {
		want = append(want, section.Number)
	}
	if got := slices.Compact(sections); !slices.Equal(got, want) {
		t.Errorf("sections = %v, want %v", got, want)
	}
	if slices.ContainsFunc(s.modes, func(m kit.Mode) bool { return m != kit.Watch }) {
		t.Errorf("modes = %v, want only watch", s.modes)
	}
	s.press("q") // closes the recap
	s.wantText("last section")
	s.press("q")
	s.wantText("16/16")
}

func TestADocumentGoesOnWhereItWasLeft(t *testing.T) {
	s := newAppDriver(t, t.TempDir())
	if err := s.diskStore.Pass(documents.ResizeID, "do", "start"); err != nil {
		t.Fatal(err)
	}
	s.press("b 2 enter")
	s.wantText("3.2 Create the cluster", "step 1/1")
	s.press("q enter y")
	s.wantText("▸ ○ 3.2")
}

func TestAWalkStopsBeforeALessonThatCannotRun(t *testing.T) {
	s := newAppDriver(t, t.TempDir())
	s.cfg.MissingCapabilities = func(ex kit.Exercise) []backend.Capability {
		if ex.ID == documents.ReplicasID {
			return []backend.Capability{backend.CanFault}
		}
		return nil
	}
	s.press("b 1 enter")
	s.finishLesson()
	s.wantText("Left out: Build a master with two replicas", "▸ ○ 3.1")
}

func TestTheTourGoesOnWhereItWasLeft(t *testing.T) {
	s := newAppDriver(t, t.TempDir())
	if err := s.diskStore.Pass(exercises.TourID, "watch", "slot"); err != nil {
		t.Fatal(err)
	}
	s.press("s q enter")
	s.wantText("step 2/7", "continue at this step")
	s.press("y e q enter") // a scene always begins at its own step
	s.wantText("step 3/7", "Leave? The lab stops.")
}

func TestLeavingAPassedSectionSelectsTheNext(t *testing.T) {
	s := newAppDriver(t, t.TempDir())
	s.press("b 1 enter")
	for presses := 0; !s.lessonList.HasPassed(documents.ReplicasID, "start") && presses < 100; presses++ {
		s.goOn()
	}
	s.press("q enter y")
	s.wantText("▸ ○ 2.2")
}

func TestAStepHasOneNumber(t *testing.T) {
	s := newAppDriver(t, t.TempDir())
	s.press("b 4 j enter")
	s.wantText("2 Failover by hand", "step 1/1", "1. Failover by hand")
	if got := s.Status(); got.Section.Number != "2" || got.StepInSection != 0 {
		t.Errorf("a teacher sees section %s, index %d, want section 2, index 0", got.Section.Number, got.StepInSection)
	}
	s.press("/[")
	s.wantText("1 › 5. The heartbeat", "step 1/1")
}

func TestGoingDeeperLeadsBackToTheSections(t *testing.T) {
	s := newAppDriver(t, t.TempDir())
	s.press("b 4 j")
	s.wantText("Press d to go deeper: Manual failover")
	s.press("d enter")
	s.wantText("› Manual failover", "step 1/4")
	s.finishLesson()
	s.wantText("▸ ✓ └ Manual failover")
	s.press("d")
	s.wantText("▸ ✓ 2 Failover by hand")
}

func TestAPracticeIsDoneOnceItsTaskIsNotOpen(t *testing.T) {
	s := newAppDriver(t, t.TempDir())
	for _, step := range []string{"manual", "read"} { // these ended the document before it had its practice
		must(t, s.diskStore.Pass(documents.ResizeID, "do", step))
	}
	sendMsg(s.Model, page.OpenDocument{ID: "document-2"})
	s.wantText("▸ ○ + On your own", "task open", "0/1")
	s.press("enter")
	for presses := 0; !s.shows(taskHint) && presses < 10; presses++ {
		s.goOn()
	}
	s.press("q enter")
	s.wantText("▸ ○ + On your own", "task open", "1/1")
	route, _ := walkthrough.FindRoute("document-2")
	practice := route.Sections[route.IndexOf("+")]
	if _, canContinue := s.visitToContinue(); practice.IsDone(s.lessonList) || !canContinue {
		t.Error("the practice is done, or can't be continued, while its task is open")
	}

	s.press("enter")
	for presses := 0; !s.shows(taskHint) && presses < 10; presses++ {
		s.goOn()
	}
	s.press("/k")
	sendMsg(s.Model, page.OpenDocument{ID: "document-2"})
	s.press("G")
	s.wantText("- + On your own", "task skipped")
	if _, canContinue := s.visitToContinue(); !practice.IsDone(s.lessonList) || canContinue {
		t.Error("the skipped task still holds the learner back")
	}
}

func TestAPracticeThatAnEarlierReleaseShowedAsDoneStaysDone(t *testing.T) {
	for lessons, document := range map[string]string{
		`"documents/build-cluster": {"steps": {"do": ["suspect", "elect"]}}`: "document-1",
		`"documents/retire-a-master": {"steps": {"watch": ["spare"]}}`:       "document-2",
		`"documents/grow-and-shrink": {"steps": {"do": ["manual", "read"]}}`: "document-2",
	} {
		dir := t.TempDir()
		progress := []byte(`{"version": 1, "lessons": {` + lessons + `}}`)
		must(t, os.WriteFile(filepath.Join(dir, "progress.json"), progress, 0o600))
		for range 2 { // the second time, this release has written the file
			s := newAppDriver(t, dir)
			sendMsg(s.Model, page.OpenDocument{ID: document})
			s.press("G")
			s.wantText("✓ + On your own")
			must(t, s.diskStore.Pass(documents.RetireID, "do", "spare"))
		}
	}
}
