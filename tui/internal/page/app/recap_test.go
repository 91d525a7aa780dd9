package app

import (
	"fmt"
	"slices"
	"testing"

	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/exercises/walkthrough"
	"redislab/lab/backend"
	"redislab/tui/internal/page"
	"redislab/tui/internal/testkit/golden"
	"redislab/tui/internal/ui/i18n"
)

// afterTour takes the whole tour from the start screen.
func afterTour(t *testing.T) *appDriver {
	s := newAppDriver(t, t.TempDir())
	s.press("s")
	s.finishLesson()
	return s
}

// passRoute records all steps of a document's main route but the last.
func (s *appDriver) passRoute(d walkthrough.Document) {
	var steps []walkthrough.Step
	for _, section := range d.Sections {
		steps = append(steps, section.Steps...)
	}
	for _, step := range steps[:len(steps)-1] {
		must(s.t, s.diskStore.Pass(step.Lesson.ID, "watch", step.Name()))
	}
}

// finishDocument takes a document's last section, and expects the recap.
func (s *appDriver) finishDocument(d walkthrough.Document) {
	s.t.Helper()
	sendMsg(s.Model, page.OpenDocument{ID: d.ID})
	sendMsg(s.Model, page.OpenSection{DocumentID: d.ID, Number: d.Sections[len(d.Sections)-1].Number})
	for s.lesson() != nil {
		s.finishLesson()
	}
	s.wantText(i18n.RecapWhatYouSawTab.En)
}

// compareScreens compares the smallest screen with its golden file in each language.
func (s *appDriver) compareScreens(name string) {
	s.t.Helper()
	for range kit.Langs() {
		golden.CompareScreen(s.t, fmt.Sprintf("%s-%s-80x24", name, s.common.Lang), s.View(), 80, 24)
		s.press("L")
	}
}

// visitPlayground opens the recap's playground, checks its kind, and returns to the recap.
func (s *appDriver) visitPlayground(want string) {
	s.t.Helper()
	recap := s.View()
	s.press("p")
	ex := s.Status().Lesson
	if !ex.Free {
		s.t.Fatalf("p doesn't open a playground:\n%s", s.View())
	}
	got, nodes := "replicas", ex.Topology().Nodes
	switch {
	case nodes[0].Cluster:
		got = "cluster"
	case slices.ContainsFunc(nodes, func(n backend.NodeSpec) bool { return n.Sentinel }):
		got = "sentinel"
	}
	if got != want {
		s.t.Errorf("playground = %s, want %s", got, want)
	}
	s.press("q enter y")
	s.wantText(recap)
}

func TestTheTourEndsInTheRecap(t *testing.T) {
	s := afterTour(t)
	if !s.lessonList.Finished(exercises.TourID) {
		t.Error("the tour isn't finished")
	}
	s.compareScreens("recap-tour")
	s.visitPlayground("cluster")
	s.press("n")
	s.wantText("Sections", walkthrough.Routes()[0].Title.En)

	s = afterTour(t)
	s.press("q")
	s.wantText("▸ b  Five documents")
}

func TestEnterLeadsOutOfTheRecap(t *testing.T) {
	s := afterTour(t)
	for presses := 0; presses < 20 && !s.shows("[enter] go on"); presses++ {
		s.press("enter")
	}
	s.press("enter")
	s.wantText("Sections", walkthrough.Routes()[0].Title.En)
}

func TestEachDocumentEndsInTheRecap(t *testing.T) {
	routes := walkthrough.Routes()
	playgrounds := []string{"cluster", "cluster", "replicas", "cluster", "cluster"} // like the longest lesson of each
	if len(routes) != len(playgrounds) {
		t.Fatalf("%d documents, want %d", len(routes), len(playgrounds))
	}
	for i, d := range routes {
		t.Run(d.ID, func(t *testing.T) {
			s := newAppDriver(t, t.TempDir())
			s.passRoute(d)
			s.finishDocument(d)
			s.compareScreens("recap-" + d.ID)
			s.visitPlayground(playgrounds[i])
			s.press("q")
			s.wantText("Sections", d.Title.En)

			s.finishDocument(d)
			s.press("n")
			if i == len(routes)-1 {
				s.wantText("› Challenges", "▸ ○ "+s.lessonList.Challenges()[0].Title.En)
				s.press("q")
				s.wantText(i18n.MenuLaunchTitle.En)
				return
			}
			s.wantText("Sections", routes[i+1].Title.En)
		})
	}
}

func TestTheRecapDoesNotLeadOutOfAClassPlan(t *testing.T) {
	s := newAppDriver(t, t.TempDir(), func(cfg *Config) { cfg.HasClassPlan = true })
	s.finishDocument(walkthrough.Routes()[0])
	recap := s.View()
	if s.shows(i18n.RecapPlayground.En) {
		t.Errorf("the recap offers the playground:\n%s", recap)
	}
	s.press("p n")
	s.wantText(recap)
}

func TestADocumentsRecapSuggestsItsDeeperLessons(t *testing.T) {
	s, d := newAppDriver(t, t.TempDir()), walkthrough.Routes()[3]
	s.passRoute(d)
	s.finishDocument(d) // with a wrong prediction about the bus
	for presses := 0; presses < 20 && !s.shows("On the same topic"); presses++ {
		s.press("enter")
	}
	if !s.shows("On the same topic") || s.shows("documents/") {
		t.Errorf("want lessons beside this route, and none of another route:\n%s", s.View())
	}
}
