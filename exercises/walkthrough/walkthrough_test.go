package walkthrough_test

import (
	"slices"
	"testing"

	"redislab/exercises"
	"redislab/exercises/course"
	"redislab/exercises/documents"
	"redislab/exercises/kit"
	"redislab/exercises/walkthrough"
)

func TestEveryClaimHasOneSection(t *testing.T) {
	next := 1
	for i, d := range walkthrough.Documents() {
		for _, s := range d.Sections {
			source := exercises.Documents()[i]
			for _, claim := range s.Claims {
				isOwn := source.First <= claim && claim <= source.Last
				if claim != next || !isOwn && s.Number != "+" {
					t.Errorf("%s, section %s has claim %d, want claim %d of the same document", d.ID, s.Number, claim, next)
				}
				next = claim + 1
			}
		}
	}
	if next-1 != kit.MaxItem {
		t.Errorf("the last claim is %d, want %d", next-1, kit.MaxItem)
	}
}

func TestEverySectionHasTextsAndSteps(t *testing.T) {
	for _, d := range walkthrough.Documents() {
		if d.Title.Incomplete() || d.Summary.Incomplete() {
			t.Errorf("%s lacks its title or summary in a language", d.ID)
		}
		for _, s := range d.Sections {
			if s.Title.Incomplete() || s.Summary.Incomplete() || len(s.Steps) == 0 {
				t.Errorf("%s, section %s = %q with %d steps, want texts in both languages, and steps",
					d.ID, s.Number, s.Title, len(s.Steps))
			}
		}
	}
}

// stepsByLesson returns the indices of the steps that some sections take.
func stepsByLesson(sections []walkthrough.Section) map[string][]int {
	taken := map[string][]int{}
	for _, s := range sections {
		for _, step := range s.Steps {
			taken[step.Lesson.ID] = append(taken[step.Lesson.ID], step.Index)
		}
	}
	return taken
}

func TestLessonsAreReadFromTheirFirstStep(t *testing.T) {
	for _, d := range walkthrough.Documents() {
		for lesson, indices := range stepsByLesson(d.Sections) {
			for i, index := range indices {
				if index != i {
					t.Errorf("%s takes the steps %v of %s, want each once and in order", d.ID, indices, lesson)
					break
				}
			}
		}
	}
}

func TestOtherDocumentsProveEachClaimByTheEndOfItsSection(t *testing.T) {
	lessons := exercises.Summaries()
	for _, d := range walkthrough.Documents()[2:] {
		for i, s := range d.Sections {
			taken := stepsByLesson(d.Sections[:i+1])
			for _, claim := range s.Claims {
				proof, _ := walkthrough.ProofOf(claim, lessons)
				if !slices.Contains(taken[proof.Lesson.ID], proof.Index) {
					t.Errorf("%s, section %s: no step so far proves claim %d", d.ID, s.Number, claim)
				}
				item, _ := exercises.FindItem(claim)
				if item.Myth() && proof.Lesson.Steps[proof.Index].Question == nil {
					t.Errorf("%s, section %s: claim %d is wrong, but its step asks for no prediction", d.ID, s.Number, claim)
				}
			}
		}
	}
}

func TestALegCrossesSectionsButNotLessons(t *testing.T) {
	for _, c := range []struct {
		document, from, to string
		steps              int
	}{
		{"document-2", "3.1", "6.3", 20},
		{"document-1", "2.1", "2.3", 6}, // the lesson about passwords comes next
		{"document-1", "2.4", "2.4", 3},
	} {
		d, _ := walkthrough.Find(c.document)
		from := slices.IndexFunc(d.Sections, func(s walkthrough.Section) bool { return s.Number == c.from })
		leg := d.Leg(course.Position{Section: from})
		if to := d.Sections[leg[len(leg)-1].Section].Number; to != c.to || len(leg) != c.steps {
			t.Errorf("%s from %s: %d steps to %s, want %d to %s", c.document, c.from, len(leg), to, c.steps, c.to)
		}
	}
}

// learner has passed the steps that it lists as "lesson step", and can't run the lessons that it lists alone.
type learner []string

func (l learner) HasPassed(lesson, step string) bool { return slices.Contains(l, lesson+" "+step) }
func (l learner) CanRun(ex course.Lesson) bool       { return !slices.Contains(l, ex.ID) }

func TestWhereALearnerGoesOn(t *testing.T) {
	d, _ := walkthrough.Find("document-1")
	const single, replicas = documents.SingleID, documents.ReplicasID
	for _, c := range []struct {
		name    string
		learner learner
		section string
		step    int
	}{
		{"new", nil, "1", 0},
		{"within a section", learner{single + " start"}, "1", 1},
		{"after a section", learner{single + " start", single + " write"}, "2.1", 0},
		{"a lesson can't run", learner{single}, "2.1", 0},
		{"after a jump", learner{replicas + " read-only"}, "2.3", 1},
		{"a step of another course", learner{"distribution/modulo fourth"}, "1", 0},
	} {
		s := d.Sections[d.SectionToTake(c.learner)]
		if step, _ := s.StepToTake(c.learner); s.Number != c.section || step != c.step {
			t.Errorf("%s: section %s, step %d, want %s, step %d", c.name, s.Number, step, c.section, c.step)
		}
	}
	if _, ok := d.Sections[0].StepToTake(learner{single}); ok || d.Sections[0].IsDone(learner{single}) {
		t.Error("a section that can't run has a step to take, or counts as done")
	}
}

func TestOtherDocumentsTakeTheirLessonsToTheEnd(t *testing.T) {
	for _, d := range walkthrough.Documents()[2:] {
		taken := stepsByLesson(d.Sections)
		for _, ex := range d.Lessons() {
			if len(taken[ex.ID]) != len(ex.Steps) {
				t.Errorf("%s takes %d steps of %s, want %d", d.ID, len(taken[ex.ID]), ex.ID, len(ex.Steps))
			}
		}
	}
}
