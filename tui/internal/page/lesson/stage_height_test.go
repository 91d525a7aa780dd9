package lesson

import (
	"testing"

	"redislab/tui/internal/draw/topo"
)

func TestStageGrowsOnceInAStep(t *testing.T) {
	h := stageHeight{full: 11}
	for i, c := range []struct {
		step, nodes, notes int
		shown, layout      int
	}{
		{0, 3, 0, 3, 11},
		{0, 3, 1, 6, 11}, // with the reserved rows
		{0, 3, 0, 6, 11},
		{0, 8, 0, 6, 6}, // the larger layout has to wait
		{1, 8, 0, 8, 11},
		{1, 5, 1, 8, 11},
		{1, 8, 3, 11, 11},
		{2, 8, 1, 9, 11},
	} {
		h.fit(c.step, topo.RowCount{Nodes: c.nodes, Notes: c.notes, Reserved: 3})
		if h.shown != c.shown || h.layout != c.layout {
			t.Errorf("picture %d: %d rows of a layout for %d, want %d and %d", i, h.shown, h.layout, c.shown, c.layout)
		}
	}
}

func TestStageOfATaskGivesBlankRowsToALongReply(t *testing.T) {
	h := stageHeight{full: 11, isFitted: true}
	for i, c := range []struct {
		notes        int
		hasLongReply bool
		shown        int
	}{{0, false, 5}, {3, false, 8}, {0, false, 8}, {0, true, 5}, {6, true, 11}} {
		h.fitTask(1, topo.RowCount{Nodes: 5, Notes: c.notes, Reserved: 3}, c.hasLongReply)
		if h.shown != c.shown {
			t.Errorf("picture %d: %d rows, want %d", i, h.shown, c.shown)
		}
	}
}
