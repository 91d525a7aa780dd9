package scenario_test

import (
	"testing"

	"redislab/lab/internal/commands/scenario"
)

func TestRawControlBytesBecomeEscapes(t *testing.T) {
	for _, c := range []struct {
		escape     func(string) string
		line, want string
	}{
		{scenario.EscapeWords, "SET  '城 市' 1", "SET  '城 市' 1"},
		{scenario.EscapeWords, "SET 城 a\x1b\\\xff", `SET 城 "a\x1b\\\xff"`},
		{scenario.EscapeWords, "SET k \"a\nb\"", `SET k "a\nb"`},
		{scenario.EscapeLabLine, "redis-cli set k a'\u009b' | grep OK", `redis-cli set k a$'\xc2\x9b' | grep OK`},
		{scenario.EscapeLabLine, "redis-cli\fget\u2028k\r", "redis-cli get k "},
		{scenario.EscapeTopology, "single requirepass=\x7f\nnode a", `single "requirepass=\x7f"` + "\nnode a"},
	} {
		if got := c.escape(c.line); got != c.want {
			t.Errorf("%q is escaped as %q, want %q", c.line, got, c.want)
		}
	}
}
