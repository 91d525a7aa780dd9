package cli

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"redislab/lab"
	"redislab/lab/output"
	"redislab/node/files"
	"redislab/tui/state"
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

// isFinding reports whether a text is a scenario as the search saves it, without anybody's comments, lines or expectations.
func isFinding(text string) bool {
	header := foundStart.FindString(text)
	if header == "" {
		return false
	}
	s, err := lab.ParseScenario(text)
	return err == nil && len(s.Expectations()) == 0 && header+s.String() == text
}

// editableFile is the place for a result that people go on to edit: a class report or a scenario. An edit can keep the form of a
// result, so the state folder has a checksum of what was last written there.
type editableFile struct {
	*output.File
	sumFile string // "" if there is no state folder
}

// checkEditable is like [output.CheckWhole]. Without a checksum, as after an earlier release, isResult decides alone.
func (s *settings) checkEditable(name string, isResult func(string) bool, inputs ...string) (f editableFile, err error) {
	if dir, err := state.Dir(s.stateDir, os.Getenv); err == nil && name != "" {
		path, _ := filepath.Abs(name) // it fails only without a working folder
		f.sumFile = filepath.Join(dir, "checksums", checksum(path))
	}
	f.File, err = output.CheckWhole(name, func(text string) bool {
		sum, _ := os.ReadFile(f.sumFile)
		return string(sum) == checksum(text) || len(sum) == 0 && isResult(text)
	}, inputs...)
	if _, statErr := os.Stat(name); errors.Is(statErr, fs.ErrNotExist) && f.sumFile != "" {
		_ = files.Remove(f.sumFile) // it describes a file that is gone
	}
	return f, err
}

func checksum(text string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(text))) }

// save writes the result, and then its checksum.
func (f editableFile) save(text string) error {
	err := f.WriteString(text)
	if err == nil && f.sumFile != "" && os.MkdirAll(filepath.Dir(f.sumFile), 0o700) == nil {
		_ = os.WriteFile(f.sumFile, []byte(checksum(text)), 0o600) // without it, the next run goes by the result's form
	}
	return err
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
	file, err := output.CheckWhole(name, isResult, inputs...)
	if err == nil {
		err = file.Clear()
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", flag, err)
	}
	return file, nil
}
