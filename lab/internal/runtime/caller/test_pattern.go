package caller

import (
	"regexp"
	"strings"
)

// TestPattern returns what go test -run takes for exactly one test.
func TestPattern(test string) string {
	return "^" + strings.ReplaceAll(regexp.QuoteMeta(test), "/", "$/^") + "$"
}
