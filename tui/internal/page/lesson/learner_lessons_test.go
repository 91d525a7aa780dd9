package lesson_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/exercises"
	"redislab/exercises/documents"
	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/exercises/walkthrough"
	"redislab/lab/backend"
	"redislab/lab/inproc"
	"redislab/lab/proc"
	"redislab/node/testkit/testset"
)

func lessonByID(id string) kit.Exercise {
	all := exercises.All()
	return all[slices.IndexFunc(all, func(ex kit.Exercise) bool { return ex.ID == id })]
}

// walkOf returns the main route that takes a lesson, or nil.
func walkOf(ex kit.Exercise) *walkthrough.Document {
	for _, d := range walkthrough.Routes() {
		if _, ok := d.PositionOf(ex.ID, 0); ok {
			return &d
		}
	}
	return nil
}

// finishLesson takes a lesson in a subtest, in simulated time. One lesson needs a real server.
func finishLesson(t *testing.T, ex kit.Exercise, h habits) {
	if slices.Contains(ex.Needs, backend.CanRealRedis) {
		return
	}
	t.Run(h.name+"/"+ex.ID, func(t *testing.T) {
		inproc.Bubble(t, func(t *testing.T) { startLearner(t, ex, walkOf(ex), h, inproc.Sim()).finish() })
	})
}

// guidedLessons returns the curriculum without its challenges, and the demo.
func guidedLessons() []kit.Exercise {
	lessons := append(exercises.All(), play.Demo())
	return slices.DeleteFunc(lessons, func(ex kit.Exercise) bool { return ex.Challenge || ex.Free })
}

// Between them, the learners have both sizes in both languages.
func TestEveryLessonCanBeFinished(t *testing.T) {
	learners := []habits{
		{"enter", kit.Watch, always(byEnter), 0, 80, 24, kit.En},
		{"slow", kit.Watch, always(byEnter), 20 * time.Second, 120, 40, kit.Zh},
		{"typing", kit.Do, always(byTyping), 0, 80, 24, kit.Zh},
		{"typing-over-offers", kit.Watch, always(byTyping), 0, 120, 40, kit.En},
	}
	quick := []string{"sentinel/wait", "operations/live-link", documents.ReplicasID, "replication/read-only"}
	for i, h := range learners {
		lessons := []kit.Exercise{lessonByID(quick[i])}
		if testset.All.Runs() {
			lessons = testset.Sample(32, guidedLessons())
		}
		for _, ex := range lessons {
			finishLesson(t, ex, h)
		}
	}
}

func TestHandsOnLessonsTakeAnyMix(t *testing.T) {
	lessons, seeds := []kit.Exercise{lessonByID(documents.ReplicasID)}, uint64(1)
	if testset.Release.Runs() {
		lessons, seeds = append(documents.Lessons(), lessonByID(exercises.TourID)), 8
	}
	for _, ex := range lessons {
		for seed := range seeds {
			random := rand.New(rand.NewPCG(seed, 0))
			mix := func() way { return []way{byEnter, byTyping}[random.IntN(2)] }
			finishLesson(t, ex, habits{fmt.Sprint(seed), kit.Watch, mix, time.Second, 100, 30, kit.En})
		}
	}
}

func TestLinesFromOwnClientCount(t *testing.T) {
	lessons := []kit.Exercise{lessonByID(documents.SingleID)}
	if testset.All.Runs() {
		lessons = testset.Sample(7, slices.Insert(documents.Lessons(), 0, lessonByID(exercises.TourID)))
	}
	for _, ex := range lessons {
		finishLesson(t, ex, habits{"own", kit.Watch, always(byOwnClient), 2 * time.Second, 100, 30, kit.En})
	}
}

// A wrong answer takes more rows. In each step, at least one of the two choices is wrong.
func TestTourNeedsFewPageTurns(t *testing.T) {
	cases := []struct {
		width, height, maxTurns int
		choice                  string
	}{{100, 30, 0, "1"}, {100, 30, 0, "3"}, {80, 24, 4, "1"}, {80, 24, 4, "3"}}
	for i, c := range cases {
		for _, lang := range kit.Langs() {
			set := testset.Release
			if i == 0 && lang == kit.En {
				set = testset.Quick
			} else if i == 3 && lang == kit.Zh {
				set = testset.All
			}
			if !set.Runs() {
				continue
			}
			inproc.Bubble(t, func(t *testing.T) {
				h := habits{mode: kit.Watch, nextWay: always(byEnter), width: c.width, height: c.height, lang: lang}
				l := startLearner(t, lessonByID(exercises.TourID), nil, h, inproc.Sim())
				l.choice = c.choice
				l.finish()
				if len(l.turnedPages) > c.maxTurns {
					t.Errorf("%d presses only turn a page, want at most %d:\n%s",
						len(l.turnedPages), c.maxTurns, strings.Join(l.turnedPages, "\n"))
				}
			})
		}
	}
}

func TestLessonsCanBeFinishedOnARealServer(t *testing.T) {
	testset.Release.Only(t)
	testset.Peer(t, "redis-server")
	for _, ex := range guidedLessons() {
		if ex.ID != exercises.TourID && !slices.Contains(ex.Needs, backend.CanRealRedis) {
			continue
		}
		for name, way := range map[string]way{"enter": byEnter, "typing": byTyping} {
			t.Run(name+"/"+ex.ID, func(t *testing.T) {
				b, err := proc.Redis()
				if err != nil {
					t.Fatal(err)
				}
				if err := kit.WrongVersion(ex, b.Capabilities()); err != nil {
					t.Skip(errors.Join(err, b.Close()))
				}
				startLearner(t, ex, nil, habits{name, kit.Watch, always(way), 0, 100, 30, kit.En}, b).finish()
			})
		}
	}
}
