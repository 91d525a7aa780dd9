package commands_test

import (
	"reflect"
	"strings"
	"testing"

	"redislab/lab"
	"redislab/lab/commands"
)

func TestScenarioKeepsTheBytesOfALabLine(t *testing.T) {
	for key, written := range map[string]string{"k\x1b\"\\\xff": `"k\x1b\"\\\xff"`, `"k\x41"`: `"k\x41"`, "城": "城"} {
		s := lab.Scenario{Name: "cluster", Lines: []commands.TypedLine{{Line: "find master-of " + key}},
			Expect: []string{"expect master-of " + key + " node-1"}}
		text := s.String()
		if strings.Count(text, "master-of "+written) != 2 {
			t.Errorf("scenario = %q, want the key as %s in both lines", text, written)
		}
		got, err := lab.ParseScenario(text)
		if err != nil || !reflect.DeepEqual(got.Lines, s.Lines) || !reflect.DeepEqual(got.Expect, s.Expect) {
			t.Errorf("%q reads back as %#v, %v; want %#v", text, got, err, s)
		}
	}
}
