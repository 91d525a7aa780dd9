package answers_test

import (
	"fmt"
	"testing"

	"redislab/lab/backend"
	"redislab/lab/internal/faults/answers"
	"redislab/lab/internal/tests/testkit"
)

func TestOldestMatchingAnswerWins(t *testing.T) {
	var table answers.Table
	take := func(node, command, key string) string {
		return table.TakeMatching(node, command, func(pattern string) bool { return pattern == key }).Error
	}
	table.Add("a", backend.Answer{To: "get", Error: "TWICE", Times: 2})
	table.Add("*", backend.Answer{Key: "k", Error: "KEY"})
	never := table.Add("b", backend.Answer{To: "del", Error: "NEVER"})
	all := table.Add("b", backend.Answer{Error: "ALL"})
	table.Add("c", backend.Answer{Error: "REMOVED"})
	testkit.Equal(t, "RemoveError", table.RemoveError("c"), true)
	testkit.Equal(t, "RemoveError again", table.RemoveError("c"), false)
	for _, c := range []struct{ node, command, key, want string }{
		{"a", "set", "x", ""},
		{"c", "get", "x", ""},
		{"a", "get", "k", "TWICE"},
		{"a", "get", "k", "TWICE"},
		{"a", "get", "k", "KEY"},
		{"b", "set", "k", "KEY"},
		{"b", "set", "x", "ALL"},
	} {
		testkit.Equal(t, testkit.List(c.node, c.command, c.key), take(c.node, c.command, c.key), c.want)
	}
	testkit.Equal(t, "Given", table.Given(), 5)
	testkit.Match(t, "commands that got NEVER", fmt.Sprint(never.Read()), "0 true")
	testkit.Match(t, "commands that got ALL", fmt.Sprint(all.Read()), "1 true")
	table.Clear()
	testkit.Equal(t, "after Clear", take("b", "set", "k"), "")
}
