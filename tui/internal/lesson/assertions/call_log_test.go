package assertions_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/kit"
	"redislab/tui/internal/lesson/assertions"
	"redislab/tui/internal/testkit/golden"
	"redislab/tui/internal/ui/i18n"
)

func TestCallsThatEndAlikeAreOneSeries(t *testing.T) {
	var log assertions.CallLog
	for _, err := range []error{nil, redis.Nil, nil, errors.New("port 1: reset"), errors.New("port 2: reset"), nil} {
		log.Add("node-1", redis.NewCmd(t.Context(), "cluster", "slots"), nil)
		log.Add("node-1", redis.NewCmd(t.Context(), "get", "k"), err)
	}
	lines := log.Lines(golden.PlainTheme(), kit.En)
	if len(lines) != 6 {
		t.Fatalf("lines = %q, want three calls with their replies", lines)
	}
	for i, want := range []struct{ mark, end string }{
		{"✓", fmt.Sprintf(i18n.FirstOfCalls.En, 3)}, {"✗", fmt.Sprintf(i18n.FirstOfCalls.En, 2)}, {"✓", `"k")`},
	} {
		if got := lines[2*i]; !strings.HasPrefix(got, want.mark) || !strings.HasSuffix(got, want.end) {
			t.Errorf("series %d = %q, want %s … %s", i, got, want.mark, want.end)
		}
	}
}
