package lesson_test

import (
	"slices"
	"strings"
	"testing"

	"redislab/exercises"
	"redislab/exercises/documents"
	"redislab/exercises/kit"
	"redislab/lab/inproc"
)

func startOnSmallScreen(t *testing.T, id string) *lessonReader {
	all := exercises.All()
	r := startLessonReader(t, all[slices.IndexFunc(all, func(ex kit.Exercise) bool { return ex.ID == id })])
	r.common.SetSize(80, 24)
	r.m.SetSize()
	return r
}

func TestAStepPassesByItself(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		r := startOnSmallScreen(t, documents.SingleID)
		peek := func() { r.run(r.m.Update(r.m.PeekDueMsg())) }
		peek()
		r.press("c").wantText("Checks 0/1", "Start the server", "redis-server node-1/redis.conf")
		if _, err := r.session.RunLabCommand(t.Context(), "restart node-1"); err != nil {
			t.Fatal(err)
		}
		peek()
		r.wantText("Checks 1/1", "Press enter to check") // the learner hasn't typed the step's command
		r.press("right", "enter")
		peek()
		r.wantText("All checks passed (1)", "[Console]")
		r.press("enter").wantText("[Step]", "step 1/2")
	})
}

func TestOneEnterTooManyIsNoAnswer(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		r := startOnSmallScreen(t, exercises.TourID)
		r.wantText("[enter] read on")
		for pages := 0; pages < 5 && !strings.Contains(r.m.View(), "[enter] answer"); pages++ {
			r.m.Update(keyMsg("enter"))
		}
		r.m.Update(keyMsg("enter"))
		r.wantText("That was the last page", "▸ 1.")
		r.run(r.m.Update(keyMsg("enter")))
		r.wantText("@node-1  SET foo bar")
	})
}

func TestShellWordsAreNotTakenForKeys(t *testing.T) {
	d := newDriver(t, kit.Do, kit.En, 80, 24).start().press("2", "enter")
	d.press("c", "a", "t", " ", "x").wantText("> cat x")
}
