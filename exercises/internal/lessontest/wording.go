package lessontest

import (
	"regexp"
	"slices"
	"testing"

	"redislab/exercises/kit"
)

var (
	pluralAfterOne     = regexp.MustCompile(`(^|[ (])1 (full |partial |acknowledged )?[a-z]+[b-hj-rt-z]s\b`) // but not "has", "was" or "is"
	doubledParentheses = regexp.MustCompile(`\(\(|\)\)|\) \(`)
)

// judgeWording reads the names of a lesson's checks, and what the checks saw before and after each solution.
func judgeWording(t *testing.T, _ kit.Exercise, rep kit.Report) {
	t.Helper()
	for _, step := range rep.Steps {
		for _, res := range slices.Concat(step.Unsolved, step.Results) {
			for _, text := range []string{res.Check, res.Awaited, res.Seen} {
				if pluralAfterOne.MatchString(text) {
					t.Errorf("%s: %q has a plural after 1: use kit.Count", step.Step, text)
				}
				if doubledParentheses.MatchString(text) {
					t.Errorf("%s: %q has doubled parentheses", step.Step, text)
				}
			}
		}
	}
}
