package suite_test

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"redislab/exercises/documents"
	"redislab/exercises/kit"
	"redislab/exercises/suite"
)

// runBrokenLessons fails on purpose, once for each place where a lesson can fail.
func runBrokenLessons(t *testing.T) {
	single := documents.Lessons()[0]
	broken := func(context.Context, *kit.Run) error { return errors.New("broken on purpose") }
	t.Run("markdown", func(t *testing.T) { suite.RunFolder(t, "testdata/broken") })
	t.Run("step", func(t *testing.T) {
		ex := single
		ex.Steps = slices.Clone(ex.Steps)
		ex.Steps[1].Do = broken
		suite.Run(t, []kit.Exercise{ex}, nil)
	})
	t.Run("task", func(t *testing.T) {
		ex := single.WithTask(0)
		ex.Steps[len(ex.Steps)-1].Do = broken
		suite.Run(t, []kit.Exercise{ex}, nil)
	})
	t.Run("judge", func(t *testing.T) {
		suite.Run(t, []kit.Exercise{single}, func(t *testing.T, _ kit.Exercise, _ kit.Report) { t.Fatal("rejected") })
	})
}

// failedOutput runs the tests that a pattern selects in a child process, and returns their output.
func failedOutput(t *testing.T, pattern string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run="+pattern)
	cmd.Env = append(os.Environ(), suite.BackendVariable+"=sim", "TEST_IS_CHILD=1")
	out, err := cmd.CombinedOutput()
	if err == nil {
		t.Fatalf("-run %s passed, want a failure:\n%s", pattern, out)
	}
	return string(out)
}

var failureSummary = regexp.MustCompile(`lesson: (\S+)\n(?: +step: +(\S+)\n)? +file: +([^\s:]+)(?::(\d+))?\n` +
	` +rerun: .*REDISLAB_BACKEND=sim .*go test \./exercises/suite -run '(.*)'\n`)

func TestFailureNamesTheLesson(t *testing.T) {
	if os.Getenv("TEST_IS_CHILD") != "" {
		runBrokenLessons(t)
		return
	}
	single := documents.Lessons()[0]
	wants := [][]string{ // the lesson, the step and the file
		{"broken/wrong-key", "read", "exercises/suite/testdata/broken/wrong_key.md"},
		{single.ID, single.Steps[1].Name, "exercises/documents/build_single.en.md"},
		{single.ID, single.Tasks[0].Name, "exercises/documents/tasks/build_single.en.md"},
		{single.ID, "", "exercises/documents/build_single.en.md"},
	}
	out := failedOutput(t, "^TestFailureNamesTheLesson$")
	failures := failureSummary.FindAllStringSubmatch(out, -1)
	if len(failures) != len(wants) || strings.Contains(out, "lesson_test_") {
		t.Fatalf("want %d summaries, and no file of the harness:\n%s", len(wants), out)
	}
	for i, got := range failures {
		step, file, line, pattern := got[2], got[3], got[4], got[5]
		if !slices.Equal(got[1:4], wants[i]) {
			t.Errorf("lesson, step and file = %q, want %q", got[1:4], wants[i])
		} else if heading := lineOf(t, "../../"+file, line); step != "" && !strings.HasPrefix(heading, "## "+step) {
			t.Errorf("%s:%s is %q, want the heading of the step %s", file, line, heading, step)
		}
		again := failureSummary.FindAllString(failedOutput(t, pattern), -1)
		if !slices.Equal(again, got[:1]) {
			t.Errorf("-run %s fails with %q, want only %q", pattern, again, got[0])
		}
	}
}

// lineOf returns the line of a file that has a number, or "".
func lineOf(t *testing.T, file, number string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for i, line := range strings.Split(string(text), "\n") {
		if strconv.Itoa(i+1) == number {
			return line
		}
	}
	return ""
}
