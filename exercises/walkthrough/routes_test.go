package walkthrough_test

import (
	"path"
	"slices"
	"strings"
	"testing"

	"redislab/exercises"
	"redislab/exercises/documents"
	"redislab/exercises/internal/lessontest"
	"redislab/exercises/kit"
	"redislab/exercises/walkthrough"
	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/proc"
	"redislab/node/testset"
)

func TestRoutesAreShortAndTakeEachLabWhole(t *testing.T) {
	for i, most := range []struct{ steps, labs int }{{30, 4}, {25, 2}, {20, 3}, {22, 3}, {40, 4}} {
		route := walkthrough.Routes()[i]
		steps, labs := 0, 0
		for at, ok := (walkthrough.Position{}), true; ok; labs++ {
			leg, lesson := route.Leg(at), route.At(at).Lesson
			if len(leg) != len(lesson.Steps) {
				t.Errorf("%s takes %d steps of %s in a row, want all", route.ID, len(leg), lesson.ID)
			}
			steps += len(leg)
			at, ok = route.After(leg[len(leg)-1])
		}
		t.Logf("%s: %d steps, %d labs, %d minutes", route.ID, steps, labs, route.Minutes())
		if steps > most.steps || labs > most.labs {
			t.Errorf("%s has %d steps on %d labs, want at most %+v", route.ID, steps, labs, most)
		}
	}
}

func TestRoutesLoseNothing(t *testing.T) {
	lessons := exercises.All()
	for i, long := range walkthrough.Documents() {
		route := walkthrough.Routes()[i]
		if len(route.Sections) != len(long.Sections) {
			t.Fatalf("%s visits %d sections, want %d", route.ID, len(route.Sections), len(long.Sections))
		}
		finisher := whoPassed(route.Sections...)
		for j, s := range route.Sections {
			if !slices.Equal(s.Claims, long.Sections[j].Claims) {
				t.Errorf("%s, section %s has the claims %v, want %v", route.ID, s.Number, s.Claims, long.Sections[j].Claims)
			}
			material := slices.Clone(long.Sections[j].Steps)
			for _, claim := range s.Claims {
				proof, _ := walkthrough.ProofOf(claim, lessons)
				material = append(material, proof)
			}
			for _, step := range material {
				isOffered := slices.ContainsFunc(s.Deeper, func(ex *kit.Exercise) bool { return ex.ID == step.Lesson.ID })
				if !isOffered && !step.IsPassed(finisher) {
					t.Errorf("%s, section %s neither takes nor offers %s/%s", route.ID, s.Number, step.Lesson.ID, step.Name())
				}
			}
			if s.IsDone(learner{}) || !s.IsDone(whoPassed(long.Sections[j])) {
				t.Errorf("%s, section %s: want it done after its long version, and not before", route.ID, s.Number)
			}
		}
	}
}

func whoPassed(sections ...walkthrough.Section) (l learner) {
	for _, s := range sections {
		for _, step := range s.Steps {
			l = append(l, step.Origin().Lesson.ID+" "+step.Origin().Name())
		}
	}
	return l
}

func TestMinutes(t *testing.T) {
	ex := &kit.Exercise{Steps: []kit.Step{{Question: &kit.Question{}}, {Commands: make([]kit.Cmd, 2)}}}
	s := walkthrough.Section{Steps: []walkthrough.Step{{Lesson: ex}, {Lesson: ex, Index: 1}}}
	if got := s.Minutes(); got != 4 {
		t.Errorf("two steps, a question and two commands take %d minutes, want 4", got)
	}
}

// routeLessons returns each lesson of the five routes once.
func routeLessons() (all []kit.Exercise) {
	for _, route := range walkthrough.Routes() {
		all = append(all, route.Lessons()...)
	}
	slices.SortFunc(all, func(a, b kit.Exercise) int { return strings.Compare(a.ID, b.ID) })
	return slices.CompactFunc(all, func(a, b kit.Exercise) bool { return a.ID == b.ID })
}

// stories leaves out the hands-on lessons, which their chapter tests.
func stories() []kit.Exercise {
	return slices.DeleteFunc(routeLessons(), func(ex kit.Exercise) bool { return ex.Chapter == documents.ChapterID })
}

func TestStoriesAreValid(t *testing.T) {
	for _, err := range kit.Validate(stories()) {
		t.Error(err)
	}
}

// byOrigin names the answers as the curriculum does, so that a borrowed step must give the answer recorded there.
func byOrigin(t *testing.T, answers kit.Answers) kit.Answers {
	renamed := kit.Answers{}
	for name, answer := range answers {
		if strings.HasPrefix(name, "stories/") {
			name = path.Join(strings.Split(name, "/")[2:]...)
		}
		if other, ok := renamed[name]; ok && other != answer {
			t.Errorf("%s: two stories answer %q and %q", name, other, answer)
		}
		renamed[name] = answer
	}
	return renamed
}

func simulated(testing.TB) lab.Backend { return inproc.Sim() }

func TestStories(t *testing.T) {
	testset.All.Only(t)
	lessontest.CheckAnswers(t, byOrigin(t, kit.TestSimIn(t, simulated, stories(), kit.Do)))
}

func TestStoriesWatched(t *testing.T) {
	testset.Release.Only(t)
	lessontest.CheckAnswers(t, byOrigin(t, kit.TestSimIn(t, simulated, stories(), kit.Watch)))
}

func TestRoutesInRealTime(t *testing.T) {
	testset.Release.Only(t)
	answers := kit.Test(t, func(testing.TB) lab.Backend { return inproc.New() }, routeLessons())
	lessontest.CheckAnswers(t, byOrigin(t, answers))
}

func TestRoutesOnRealRedis(t *testing.T) {
	testset.Release.Only(t)
	testset.NeedPeers(t)
	program, err := proc.FindServer()
	testset.Uses(t, "redis-server", err)
	server, err := proc.AskServer(t.Context(), program)
	if err != nil {
		t.Fatal(err)
	}
	answers := kit.Test(t, func(t testing.TB) lab.Backend {
		b, err := proc.Redis()
		if err != nil {
			t.Fatal(err)
		}
		return b
	}, routeLessons())
	lessontest.CheckAnswersOf(t, server.Version, byOrigin(t, answers))
}
