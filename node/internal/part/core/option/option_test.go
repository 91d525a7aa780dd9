package option_test

import (
	"testing"

	"redislab/node/internal/part/core/option"
)

func TestCrashNamesItsCommand(t *testing.T) {
	for command, want := range map[string]string{"": "crashed: boom", "GET k": "crashed by GET k: boom"} {
		crash := option.Crash{Reason: "boom", Command: command}
		if crash.Error() != want {
			t.Errorf("Error = %q, want %q", crash.Error(), want)
		}
	}
}
