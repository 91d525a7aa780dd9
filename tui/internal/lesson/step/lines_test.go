package step

import (
	"slices"
	"strings"
	"testing"

	"redislab/exercises/kit"
)

func TestLinesThatRaceGoTogether(t *testing.T) {
	for _, c := range []struct {
		lines           string
		hasAutoFailover bool
		want            []int
	}{
		{"a SET k v;b GET k", true, []int{1, 1}},
		{"lab kill a;lab redis-server a/redis.conf", false, []int{1, 1}},
		{"a SAVE;lab kill a;lab redis-server a/redis.conf", true, []int{1, 2}},
		{"lab cut a b;a SET k v;lab heal", false, []int{3}},
		{"a CONFIG SET repl-timeout 1;lab wait 3s;a ROLE", false, []int{3}},
		{"lab redis-server a/redis.conf;a SET late yes", true, []int{2}},
		{"b REPLICAOF NO ONE;b REPLICAOF h 1;c REPLICAOF h 1", false, []int{2, 1}},
	} {
		var lines stepLines
		for line := range strings.SplitSeq(c.lines, ";") {
			node, rest, _ := strings.Cut(line, " ")
			lines = append(lines, stepLine{Cmd: kit.At(node, rest)})
		}
		var got []int
		for len(lines.open()) > 0 {
			group := lines.nextGroup(c.hasAutoFailover)
			got = append(got, len(group))
			for range group {
				lines.finishNext()
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: groups of %v, want %v", c.lines, got, c.want)
		}
	}
}

func TestOnlyASingleCallCountsAsTheLearners(t *testing.T) {
	for _, c := range []struct {
		name   string
		counts []CallCounts
		want   bool
	}{
		{"one call", []CallCounts{{5, 5}, {5, 5}, {5, 5}, {6, 6}}, true},
		{"the peeks' own calls", []CallCounts{{5, 6}, {6, 7}, {7, 8}, {8, 9}}, false},
		{"a slow program", []CallCounts{{5, 5}, {6, 6}, {6, 6}, {6, 6}, {7, 7}}, false},
		{"a burst", []CallCounts{{5, 5}, {5, 5}, {5, 5}, {9, 9}}, false},
		{"a node that was down", []CallCounts{{0, 0}, {0, 0}, {0, 0}, {NoCount, NoCount}, {0, 0}}, false},
	} {
		var w callWatch
		got := slices.ContainsFunc(c.counts, func(n CallCounts) bool { return w.sawCall(kit.At("a", "GET k"), n) })
		if got != c.want {
			t.Errorf("%s: saw a call = %v, want %v", c.name, got, c.want)
		}
	}
}
