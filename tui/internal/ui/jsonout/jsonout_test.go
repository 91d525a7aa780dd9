package jsonout_test

import (
	"encoding/json"
	"strings"
	"testing"

	"redislab/tui/internal/ui/jsonout"
)

func TestControlsAreEscapedAndValuesStay(t *testing.T) {
	const value, want = "城\x1b\x7f\u009b\u202e", `"城\u001b\u007f\u009b\u202e"` + "\n"
	var out strings.Builder
	if err := jsonout.NewEncoder(&out).Encode(value); err != nil || out.String() != want {
		t.Fatalf("Encode wrote %q, %v; want %q", &out, err, want)
	}
	var got string
	if err := json.Unmarshal([]byte(out.String()), &got); err != nil || got != value {
		t.Errorf("the value reads back as %q, %v; want %q", got, err, value)
	}
}
