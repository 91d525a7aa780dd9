package lab_test

import (
	"testing"

	"redislab/lab"
	"redislab/lab/inproc"
)

// A program that uses the former names compiles.
var (
	_ func(*lab.Lab) []lab.Suffering = (*lab.Lab).Loads
	_                                = lab.Scenario{Lines: []lab.Typed{{Node: "node-1"}}}
	_                                = lab.Watched{Names: []lab.Named{{Node: "node-1", Count: 1}}}
)

func TestDeprecatedMethodsStillWork(t *testing.T) {
	inproc.Simulate(t, lab.Cluster(3, 0), func(t *testing.T, l *lab.Lab) {
		if err := l.WaitMet(t.Context()); err != nil {
			t.Fatal(err)
		}
		if err := l.Observe("client-a").Client(l.MustNode("node-1")).Ping(t.Context()).Err(); err != nil {
			t.Error(err)
		}
		if answer, err := l.Type(t.Context(), "heal"); answer != "OK" || err != nil {
			t.Errorf("Type(heal) = %q, %v; want OK", answer, err)
		}
		l.Typed("node-1", "PING")
		if lines := l.Scenario().Lines; len(lines) != 2 || lines[0].Line != "heal" || lines[1].Line != "PING" {
			t.Errorf("recorded lines = %v, want heal and PING", lines)
		}
	})
}
