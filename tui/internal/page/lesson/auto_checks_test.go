package lesson_test

import (
	"testing"

	"redislab/exercises"
	"redislab/exercises/documents"
	"redislab/exercises/kit"
	"redislab/lab/inproc"
)

func startOnSmallScreen(t *testing.T, id string) *lessonReader {
	r := startLessonReader(t, lessonByID(id))
	r.common.SetSize(80, 24)
	r.m.SetSize()
	return r
}

func TestAStepPassesByItself(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		r := startOnSmallScreen(t, documents.SingleID)
		peek := func() { r.run(r.m.Update(r.m.PeekDueMsg())) }
		peek()
		r.wantText("checks 0/1", "Start the server", "redis-server node-1/redis.conf")
		if _, err := r.session.RunLabCommand(t.Context(), "restart node-1"); err != nil {
			t.Fatal(err)
		}
		peek()
		r.wantText("All checks passed", "step 1/2")
	})
}

func TestOneEnterTooManyIsNoAnswer(t *testing.T) {
	d := newDriver(t, kit.Watch, kit.En, 80, 24)
	d.s.ProseByLang[kit.En] += longProse
	d.start().wantText("[enter] read on")
	d.press("enter", "enter", "enter").wantText("[1-3] answer")
	d.wantCalls("start")
	inproc.Bubble(t, func(t *testing.T) {
		r := startOnSmallScreen(t, exercises.TourID)
		r.press("enter", "enter", "enter").wantText("[1-3] answer")
		r.press("1").wantText("@node-1 SET foo bar")
	})
}

func TestOwnValuesCountIfACheckAcceptsThem(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		r := startLessonReaderIn(t, lessonByID(exercises.TourID), kit.Watch)
		r.readOn().press("3", "SET foo mine", "enter")
		r.run(r.m.Update(r.m.PeekDueMsg()))
		r.wantText("checks 1/2", "@node-3 SET foo bar")
	})
}
