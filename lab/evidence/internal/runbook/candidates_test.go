package runbook

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestCandidatesCompareOffsetsOnlyInOneHistory(t *testing.T) {
	first, second := History{ID: "1"}, History{ID: "2"}
	fork, sibling := History{"3", "1", 101}, History{"4", "1", 101}
	at := func(h History, offset, keys int64) Node { return Node{History: h, Offset: offset, Keys: keys} }
	for name, c := range map[string]struct {
		a, b Node
		want string
	}{
		"one history":           {at(first, 100, 9), at(first, 200, 5), "[b]"},
		"two histories":         {at(first, 900, 5), at(second, 200, 9), "[b a]"},
		"unknown histories":     {at(History{}, 900, 5), at(History{}, 200, 9), "[b a]"},
		"up to the fork":        {at(first, 100, 9), at(fork, 200, 5), "[b]"},
		"beyond the fork":       {at(first, 101, 5), at(fork, 200, 9), "[b a]"},
		"an unused fork":        {at(first, 200, 5), at(fork, 100, 9), "[a]"},
		"two used forks":        {at(sibling, 300, 5), at(fork, 200, 9), "[b a]"},
		"empty and further":     {at(second, 900, 0), at(first, 200, 5), "[b]"},
		"keys of its own":       {Node{History: second, Keys: 9, NeverLinked: true}, at(first, 200, 5), "[b a]"},
		"unlinked for long":     {Node{History: second, Keys: 9, UnlinkedFor: time.Hour}, at(first, 1, 5), "[b a]"},
		"same count, but older": {Node{Offset: 900, Keys: 5, UnlinkedFor: time.Second}, at(first, 1, 5), "[b a]"},
	} {
		c.a.Name, c.b.Name = "a", "b"
		for _, nodes := range [][]*Node{{&c.a, &c.b}, {&c.b, &c.a}} {
			if got := fmt.Sprint(candidates(nodes)); got != c.want {
				t.Errorf("%s: candidates(%v) = %s, want %s", name, nodes, got, c.want)
			}
		}
	}
}

func TestProceduresSaveEachHistory(t *testing.T) {
	a := &Node{Name: "a", History: History{ID: "1"}, Offset: 900, Keys: 5}
	b := &Node{Name: "b", History: History{ID: "2"}, Offset: 200, Keys: 9}
	down, emptied := &Node{IsMaster: true, IsDown: true, Keys: -1}, &Node{IsMaster: true}
	const choice = "Compare the data of b and a"
	for _, c := range []struct {
		procedure Procedure
		servers   []*Node
		want      string
	}{
		{RecoverMaster, []*Node{down, a, b}, choice},
		{BreakCircle, []*Node{a, b}, choice},
		{Restore, []*Node{emptied, a, b}, "Pick the newest snapshot"},
	} {
		got := fmt.Sprint(c.procedure.Steps(Situation{Node: c.servers[0], Shard: Shard{Servers: c.servers}}))
		for _, want := range []string{"Save the 5 keys of a", "Save the 9 keys of b", c.want} {
			if !strings.Contains(got, want) {
				t.Errorf("%s: steps = %s, want %q", c.procedure.Name, got, want)
			}
		}
	}
}
