package answers_test

import (
	"testing"

	"redislab/lab/backend"
	"redislab/lab/internal/answers"
	"redislab/lab/internal/testkit"
)

func TestOldestMatchingAnswerWins(t *testing.T) {
	var table answers.Table
	take := func(node, command, key string) string {
		return table.TakeMatching(node, command, func(pattern string) bool { return pattern == key }).Error
	}
	table.Add("a", backend.Answer{To: "get", Error: "TWICE", Times: 2})
	table.Add("*", backend.Answer{Key: "k", Error: "KEY"})
	table.Add("b", backend.Answer{To: "del", Error: "NEVER"})
	table.SetError("b", "OLD")
	table.SetError("b", "ALL")
	table.SetError("c", "REMOVED")
	table.SetError("c", "")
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
	testkit.Match(t, "Unused", table.Unused(), "[b answers del by an error: NEVER]")
	table.Clear()
	testkit.Equal(t, "after Clear", take("b", "set", "k"), "")
}
