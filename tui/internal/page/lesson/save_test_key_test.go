package lesson_test

import (
	"testing"

	"redislab/exercises/kit"
)

func TestSavedTestShowsItsGapsAndHowToMoveIt(t *testing.T) {
	d := newDemoDriver(t, kit.En, 80, 24).start()
	d.press("2", "/T")
	d.wantText("go test", "can't repeat everything", "- Left out: MONITOR", "next to your go.mod", "go mod tidy")
}
