package lives

import (
	"errors"
	"slices"
	"testing"
	"time"
)

// shrinkScript returns the shortest script that it finds in the given time and that still fails in the same way.
func shrinkScript(s soakScript, why error, within time.Duration, run func(soakScript) error) soakScript {
	until, kind := time.Now().Add(within), failureKindOf(why)
	if end := new(stepError); errors.As(why, &end) {
		s = s[:end.stepsRun]
	}
	fails := func(s soakScript) bool {
		for range 2 { // some faults need luck
			if time.Now().After(until) {
				return false
			}
			if failureKindOf(run(s)) == kind {
				return true
			}
		}
		return false
	}
	for size := len(s) / 2; size > 0; {
		shorter := false
		for at := len(s); at > 1; { // the last steps matter most, and the first one is !born
			from := max(1, at-size)
			if without := slices.Concat(s[:from], s[at:]); fails(without) {
				s, shorter = without, true
			}
			at = from
		}
		if time.Now().After(until) {
			break
		}
		if !shorter || size > 1 {
			size /= 2
		}
	}
	return s
}

// failureKindOf returns the kind of an error, which stays the same when a shorter script fails for the same reason; "" without an error.
func failureKindOf(err error) string {
	var f *soakFailure
	switch {
	case err == nil:
		return ""
	case errors.As(err, &f):
		return f.kind
	}
	return "error"
}

func TestShrink(t *testing.T) {
	s := soakScript{{"!born"}}
	for i := range 100 {
		s = append(s, scriptStep{"set", string(rune('a' + i%26))})
	}
	s[17], s[70] = scriptStep{"!save"}, scriptStep{"!kill"}
	run := func(s soakScript) error {
		if slices.ContainsFunc(s, func(s scriptStep) bool { return s[0] == "!save" }) && slices.ContainsFunc(s, func(s scriptStep) bool { return s[0] == "!kill" }) {
			return failf("lost", "")
		}
		return nil
	}
	if got := shrinkScript(s, failf("lost", ""), waitTimeout, run).String(); got != "!born\n!save\n!kill\n" {
		t.Errorf("shrunk to:\n%s\nwant %q", got, "!born\n!save\n!kill\n")
	}
}
