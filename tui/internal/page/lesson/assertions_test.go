package lesson_test

import (
	"strings"
	"testing"

	"redislab/exercises/kit"
)

func TestKeysShowAssertionsAndSaveATest(t *testing.T) {
	d := newDemoDriver(t, kit.En, 80, 24).start()
	d.press("/a").wantText("No check has run")
	d.press("2", "/a").wantText("Assertions", "expected: the program writes again")
	d.press("esc", "/T").wantText("Saved as saved_test.go", "go test", "package saved")
	if d.press("esc", "/a", "@"); strings.Contains(d.m.View(), "Assertions") {
		t.Errorf("the pager hides a command that is being typed:\n%s", d.m.View())
	}
}
