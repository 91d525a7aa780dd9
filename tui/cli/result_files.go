package cli

import (
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"strings"

	"redislab/lab"
	"redislab/lab/output"
)

// How each kind of result begins, in every release. A command replaces only a file of its own kind, to which nothing was added.
var (
	junitStart = regexp.MustCompile(`^<\?xml.*\s*<testsuites name="redislab"`)
	scoreStart = regexp.MustCompile(`^\{[^{]*"lessons_passed":`)
	pageStart  = regexp.MustCompile(`^<!doctype html>\s*<html lang="\w*">\s*<meta charset="utf-8">\s*<meta [^>]*"default-src 'none'; style-src`)
	foundStart = regexp.MustCompile(`^# Found by a search with seed \d+ and budget \S+\.\n(# The next line can't describe the topology\. Replay this with explore\.On\.\n)?`)
)

// endsAtFirst reports whether a text has only space after the first occurrence of end.
func endsAtFirst(text, end string) bool {
	_, rest, ok := strings.Cut(text, end)
	return ok && strings.TrimSpace(rest) == ""
}

func isJUnit(text string) bool {
	return junitStart.MatchString(text) && endsAtFirst(text, "</testsuites>")
}

func isScore(text string) bool { return scoreStart.MatchString(text) && json.Valid([]byte(text)) }

func isPage(text string) bool { return pageStart.MatchString(text) && endsAtFirst(text, "</html>") }

// checksumLine ends a scenario: see [output.CheckSealed].
var checksumLine = regexp.MustCompile(`# redislab_checksum: \w+\n$`)

// isFinding reports whether a text is a scenario as the search saves it, without anybody's comments, lines or expectations.
func isFinding(text string) bool {
	header := foundStart.FindString(text)
	if header == "" {
		return false
	}
	if checksumLine.MatchString(text) {
		return true // CheckSealed verifies the checksum
	}
	s, err := lab.ParseScenario(text)
	return err == nil && len(s.Expectations()) == 0 && header+s.String() == text
}

// freeName returns the first name that doesn't exist, of a format with one number.
func freeName(format string) string {
	for i := 1; ; i++ {
		if _, err := os.Lstat(fmt.Sprintf(format, i)); err != nil {
			return fmt.Sprintf(format, i)
		}
	}
}

// verdictFile checks the file that a flag names, and removes the earlier verdict from it. Call it before anything else can fail.
// It returns nil for an empty name.
func verdictFile(flag, name string, isResult func(string) bool, inputs []string) (*output.File, error) {
	file, err := output.CheckSealed(name, isResult, inputs...)
	if err == nil {
		err = file.Clear()
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", flag, err)
	}
	return file, nil
}
