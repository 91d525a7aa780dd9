package lives

import (
	"errors"
	"slices"
	"testing"
	"time"
)

// shrink returns the shortest script that it finds in the given time and that still fails in the same way.
func shrink(s script, why error, within time.Duration, run func(script) error) script {
	until, kind := time.Now().Add(within), kindOf(why)
	if end := new(stepError); errors.As(why, &end) {
		s = s[:end.steps]
	}
	fails := func(s script) bool {
		for range 2 { // some faults need luck
			if time.Now().After(until) {
				return false
			}
			if kindOf(run(s)) == kind {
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

// kindOf returns the kind of an error, which stays the same when a shorter script fails for the same reason; "" without an error.
func kindOf(err error) string {
	var f *failure
	switch {
	case err == nil:
		return ""
	case errors.As(err, &f):
		return f.kind
	}
	return "error"
}

func TestShrink(t *testing.T) {
	s := script{{"!born"}}
	for i := range 100 {
		s = append(s, step{"set", string(rune('a' + i%26))})
	}
	s[17], s[70] = step{"!save"}, step{"!kill"}
	run := func(s script) error {
		if slices.ContainsFunc(s, func(s step) bool { return s[0] == "!save" }) && slices.ContainsFunc(s, func(s step) bool { return s[0] == "!kill" }) {
			return failf("lost", "")
		}
		return nil
	}
	if got := shrink(s, failf("lost", ""), timeout, run).String(); got != "!born\n!save\n!kill\n" {
		t.Errorf("shrunk to:\n%s\nwant %q", got, "!born\n!save\n!kill\n")
	}
}
