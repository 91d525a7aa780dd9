package lesson_test

import (
	"testing"

	"redislab/lab/inproc"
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
