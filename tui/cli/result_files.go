package cli

import (
	"fmt"
	"regexp"

	"redislab/lab/output"
)

// How each kind of result begins, in every release. A command replaces only a file of its own kind.
var (
	junitKind = regexp.MustCompile(`^<\?xml.*\s*<testsuites name="redislab"`)
	scoreKind = regexp.MustCompile(`^\{[^{]*"lessons_passed":`)
)

// verdictFile checks the file that a flag names, and removes the earlier verdict from it. Call it before anything else can fail.
// It returns nil for an empty name.
func verdictFile(flag, name string, kind *regexp.Regexp, inputs []string) (*output.File, error) {
	file, err := output.Check(name, kind, inputs...)
	if err == nil {
		err = file.Clear()
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", flag, err)
	}
	return file, nil
}
