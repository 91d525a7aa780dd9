package lesson_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"redislab/exercises"
	"redislab/exercises/cluster"
	"redislab/exercises/kit"
	"redislab/lab/inproc"
	"redislab/tui/page"
)

// The learner only ever presses enter, and so picks the first choice, which is wrong in all steps.
func TestTourNeedsFewPageTurns(t *testing.T) {
	const maxTurns = 4
	all := exercises.All()
	tour := all[slices.IndexFunc(all, func(ex kit.Exercise) bool { return ex.ID == cluster.TourID })]
	for _, lang := range kit.Langs() {
		for _, mode := range []kit.Mode{kit.Watch, kit.Do} {
			t.Run(fmt.Sprint(lang, "/", mode), func(t *testing.T) {
				inproc.Bubble(t, func(t *testing.T) {
					r := startLessonReaderIn(t, tour, mode)
					r.resize(page.MinWidth, page.MinHeight, lang)
					if turned := r.pagesTurnedToTheEnd(); len(turned) > maxTurns {
						t.Errorf("%d presses only turn a page, want at most %d:\n%s",
							len(turned), maxTurns, strings.Join(turned, "\n"))
					}
				})
			})
		}
	}
}

// pagesTurnedToTheEnd takes the lesson, and returns the screens on which enter only turned the page.
func (r *lessonReader) pagesTurnedToTheEnd() (turned []string) {
	const maxKeys = 60
	for range maxKeys {
		r.m.SkipReplay()
		switch screen := r.m.View(); {
		case r.m.EnterReadsOn():
			turned = append(turned, screen)
		case r.m.Passed() != nil && r.session.At() == len(r.ex.Steps)-1:
			return turned
		case r.m.AwaitsLearner():
			r.press("s", "s")
			continue
		}
		r.run(r.m.Update(keyMsg("enter")))
	}
	r.t.Fatalf("the lesson doesn't end:\n%s", r.m.View())
	return nil
}
