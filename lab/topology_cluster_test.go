package lab_test

import (
	"fmt"
	"strings"
	"testing"

	"redislab/lab"
	"redislab/lab/view"
)

func TestPlanNeedsThreeMasters(t *testing.T) {
	for _, c := range []struct{ nodes, replicas, least int }{{5, 1, 6}, {4, 1, 6}, {2, 0, 3}, {8, 2, 9}} {
		_, err := lab.Cluster(c.nodes, 0).Planned(c.replicas)
		if want := fmt.Sprintf("are %d nodes", c.least); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%d nodes with %d replicas each: want %q, got %v", c.nodes, c.replicas, want, err)
		}
	}
}

func TestKeyIn(t *testing.T) {
	for _, slot := range []int{0, 1, 5461, 12182, 16383} {
		if key := view.KeyIn(slot); view.SlotOf(key) != slot || view.SlotOf(key+"more") != slot {
			t.Errorf("%s is in slot %d, want %d", key, view.SlotOf(key), slot)
		}
	}
}
