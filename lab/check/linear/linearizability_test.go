package linear_test

import (
	"fmt"
	"io"
	"strings"
	"testing"

	"redislab/lab/check/linear"
)

// linearErrors is a test that keeps its error.
type linearErrors struct {
	testing.TB
	error string
}

func (h *linearErrors) Errorf(format string, args ...any) { h.error += fmt.Sprintf(format, args...) }

func TestRegisters(t *testing.T) {
	// "k=1" is a write, "k?1" a write that has failed, "k:1" a read that has returned 1, "k!" a read that has failed.
	for history, wrong := range map[string]string{
		"k: k=1 k:1 m: k=2 k! k:2": "",
		"k=1 k?2 k:1 k:2":          "",
		"k=1 k?2 k=3 k:2":          "",
		"k=1 m=2 k:1 m:2":          "",
		"k=1 k=2 k:1 k=3 k:3":      `linear.Get{Key:"k"} return "1"`,
		"k=1 k?2 k:2 k:1":          `linear.Get{Key:"k"} return "1"`,
		"k=1 m=1 k:1 m:":           `linear.Get{Key:"m"} return ""`,
	} {
		var h linear.History
		for op := range strings.FieldsSeq(history) {
			var input any = linear.Get{Key: op[:1]}
			if strings.ContainsAny(op, "=?") {
				input = linear.Set{Key: op[:1], Value: op[2:]}
			}
			h.Do(input, func() (any, error) {
				if strings.ContainsAny(op, "?!") {
					return nil, io.EOF
				}
				return op[2:], nil
			})
		}
		test := &linearErrors{TB: t}
		h.Check(test, linear.Registers())
		if (test.error == "") != (wrong == "") || !strings.HasSuffix(test.error, wrong) {
			t.Errorf("%s: got %q, want %q", history, test.error, wrong)
		}
	}
}
