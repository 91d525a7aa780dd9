package workspace

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// maxOutputBytes is how much of the end of a test's output is kept at least.
const maxOutputBytes = 1 << 20

// boundedOutput keeps the end of what a test prints, since a learner's loop may print forever.
type boundedOutput struct{ kept []byte }

func (o *boundedOutput) Write(p []byte) (int, error) {
	o.kept = append(o.kept, p...)
	if len(o.kept) > 2*maxOutputBytes {
		o.kept = slices.Clone(o.kept[len(o.kept)-maxOutputBytes:])
	}
	return len(p), nil
}

func (o *boundedOutput) String() string { return string(o.kept) }

// maxOutputLines is how many of the last lines an attempt shows.
const maxOutputLines = 200

var (
	// framingPattern matches the lines that package testing adds.
	framingPattern = regexp.MustCompile(`^\s*(=== [A-Z]+ |--- [A-Z]+: |(PASS|FAIL)$|running tests:$|Test\w+ \(\d\w+\)$)`)
	// positionPattern matches the position before a test's message.
	positionPattern = regexp.MustCompile(`^(\S+\.go):\d+: `)
)

// worthReading returns a test's own messages. Of a panic's stack traces, it keeps the lines in the learner's folder.
func worthReading(output, dir string) (lines []string) {
	inDir := filepath.ToSlash(dir) + "/"
	messages, stacks, _ := strings.Cut(output, "\n\ngoroutine ")
	for _, line := range splitLines(messages) {
		if framingPattern.MatchString(line) || strings.TrimSpace(line) == "" {
			continue
		}
		line = strings.TrimPrefix(strings.TrimPrefix(line, "    "), "    ")
		if at := positionPattern.FindStringSubmatch(line); at != nil && !isInFolder(dir, at[1]) {
			line = line[len(at[0]):] // a line of the lab
		}
		lines = append(lines, strings.ReplaceAll(line, inDir, ""))
	}
	if strings.Contains(messages, ".go:") && strings.Contains(messages, " hangs: ") {
		stacks = "" // the lab has named the place
	}
	for _, line := range splitLines(stacks) {
		place, isOwn := strings.CutPrefix(strings.TrimSpace(line), inDir)
		place, _, _ = strings.Cut(place, " +0x")
		isTest := strings.Contains(place, "_test.go:") && !strings.Contains(place, "your_test.go:")
		if isOwn && !isTest && !slices.Contains(lines, "at "+place) {
			lines = append(lines, "at "+place)
		}
	}
	return lines[max(0, len(lines)-maxOutputLines):]
}

func isInFolder(dir, name string) bool {
	_, err := os.Stat(filepath.Join(dir, name))
	return err == nil
}
