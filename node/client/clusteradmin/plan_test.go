package clusteradmin_test

import (
	"fmt"
	"strings"
	"testing"

	"redislab/node/client/clusteradmin"
)

func TestPlanKeepsReplicasOffTheirMastersHost(t *testing.T) {
	for _, c := range []struct {
		nodes    string // the letter is the host
		replicas int
		want     string
	}{
		{"a1 a2 b1", 0, "{[a1 b1 a2] []}"},
		{"a1 a2 b1 b2 c1 c2", 1, "{[a1 b1 c1] [{b2 a1} {c2 b1} {a2 c1}]}"},
		{"a1 a2 a3 a4 a5 a6 a7", 2, "{[a1 a2] [{a4 a1} {a5 a1} {a6 a2} {a7 a2} {a3 a1}]}"},
	} {
		plan := clusteradmin.NewPlan(strings.Fields(c.nodes), c.replicas, func(n string) string { return n[:1] })
		if fmt.Sprint(plan) != c.want {
			t.Errorf("NewPlan(%s, %d) = %v, want %s", c.nodes, c.replicas, plan, c.want)
		}
	}
}

func TestSpreadSwapsMasters(t *testing.T) {
	pairs := []clusteradmin.Pair[int]{{Replica: 1, Master: 9}, {Replica: 2, Master: 3}, {Replica: 3, Master: 5}}
	cost := clusteradmin.Spread(pairs, func(p []clusteradmin.Pair[int]) int { return p[0].Master })
	const want = "[{1 3} {2 9} {3 5}]"
	if cost != 3 || fmt.Sprint(pairs) != want {
		t.Errorf("Spread = %d, %v; want 3, %s", cost, pairs, want)
	}
}

func TestSlotsOfMembers(t *testing.T) {
	for slots, want := range map[string]string{
		"1-3 7 [8->-x] [9-<-y]": "[1 2 3 7] map[8:x] map[9:y]",
		"3-1":                   "error",
		"16384":                 "error",
		"1\nshort line":         "error",
	} {
		got := "error"
		members, err := clusteradmin.ParseMembers("a h:1@2 master - 0 0 1 connected " + slots)
		if m := members.Find("a"); err == nil {
			got = fmt.Sprint(clusteradmin.SlotNumbers(m.Slots.Ranges()), m.Migrating, m.Importing)
		}
		if got != want {
			t.Errorf("slots of %q = %s, want %s", slots, got, want)
		}
	}
}
