package lesson_test

import (
	"strings"
	"testing"
	"time"

	"redislab/lab/inproc"
	"redislab/node/testkit/testset"
)

func TestMenuMovesSlotsWithTheirKeys(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		p := newPlaygroundDriver(t, "cluster", 1, map[string]int{})
		keysOfNode1 := func() int64 { return p.lab.MustNode("node-1").Client().DBSize(t.Context()).Val() }
		before := keysOfNode1()
		p.press("/f", "e").wantText("Move slots from which master?")
		p.press("2").wantText("Which master gets 3000 of the slots?")
		p.press("1").wantText("reshard 3000 node-2 node-1 over 15s")
		if moved := keysOfNode1() - before; moved < 500 {
			t.Errorf("node-1 got %d keys, want at least 500", moved)
		}
	})
}

func TestScenarioKeepsAMenusMoveThatAKillHasStopped(t *testing.T) {
	testset.All.Only(t)
	inproc.Bubble(t, func(t *testing.T) {
		r := newResizer(t, "cluster")
		r.press("/f", "e", "2")
		time.AfterFunc(5*time.Second, func() { _ = r.session.Lab().Do(t.Context(), "kill node-2") })
		r.press("1").wantText("stopped after")
		if saved := r.session.Scenario().String(); !strings.Contains(saved, "reshard 3000 node-2 node-1 over 15s &\n") {
			t.Errorf("the scenario lacks the reshard:\n%s", saved)
		}
	})
}
