package ports_test

import (
	"slices"
	"testing"

	"redislab/exercises"
	"redislab/tui/internal/ui/ports"
)

func TestPortsOfTheBuildPath(t *testing.T) {
	everyDocument := []int{8002, 19003, 17001, 6379}
	for name, c := range map[string]struct {
		flag  string
		busy  []int
		first []int // of each lesson
	}{
		"all free":       {"lesson", nil, []int{8001, 8001, 9001, 9001, 7001, 7001, 6379, 6379, 6379}},
		"a local Redis":  {"lesson", []int{6379}, []int{8001, 8001, 9001, 9001, 7001, 7001, 7001, 7001, 7001}},
		"one port taken": {"lesson", []int{8002}, []int{8101, 8101, 9001, 9001, 7001, 7001, 6379, 6379, 6379}},
		"all taken":      {"lesson", everyDocument, slices.Repeat([]int{8101}, 9)},
		"a third lab":    {"lesson", append(everyDocument, 18106), slices.Repeat([]int{8111}, 9)},
		"a number":       {"5000", nil, slices.Repeat([]int{5000}, 9)},
		"free":           {"free", nil, make([]int, 9)},
	} {
		flag, err := ports.Parse(c.flag)
		if err != nil {
			t.Fatal(err)
		}
		chooser := ports.NewChooserWith(flag, func(port int) bool { return !slices.Contains(c.busy, port) })
		for i, ex := range exercises.BuildPath().Lessons {
			got, taken := chooser.Choose(ex.ID, ex.Topology())
			data, sentinel := c.first[i], c.first[i]+10000
			for _, n := range got.Nodes {
				next := &data
				if n.Sentinel && c.flag == "lesson" {
					next = &sentinel
				}
				if n.Port != *next {
					t.Errorf("%s: %s of %s has port %d, want %d", name, n.ID, ex.ID, n.Port, *next)
				}
				*next += min(1, *next)
			}
			if moved := c.flag == "lesson" && c.first[i] != exercises.DocumentPorts(ex.ID)[0]; moved != (taken != nil) {
				t.Errorf("%s: %s reports the taken ports %v, want some: %v", name, ex.ID, taken, moved)
			}
		}
	}
}

func TestBlockStaysWhenALowerOneIsFreed(t *testing.T) {
	busy, ex := []int{8001, 8101}, exercises.BuildPath().Lessons[0]
	chooser := ports.NewChooserWith(lessonPorts(t), func(port int) bool { return !slices.Contains(busy, port) })
	for range 2 {
		if got, _ := chooser.Choose(ex.ID, ex.Topology()); got.Nodes[0].Port != 8111 {
			t.Errorf("with %v taken, the first port is %d, want 8111", busy, got.Nodes[0].Port)
		}
		busy = busy[:1]
	}
}

func lessonPorts(t *testing.T) ports.Ports {
	t.Helper()
	flag, err := ports.Parse(ports.UseLessonPorts)
	if err != nil {
		t.Fatal(err)
	}
	return flag
}
