package kit_test

import (
	"context"
	"errors"
	"slices"
	"testing"

	"redislab/exercises/kit"
	"redislab/node/redis/version"
)

func TestAllowedAnswersByVersion(t *testing.T) {
	allowed := kit.Allow("old").Since(version.Redis70, "new", "either").Since(version.Redis80, "newest")
	for v, want := range map[version.Version][]string{
		version.Redis62: {"old"},
		version.All:     {"new", "either"},
		version.Redis74: {"new", "either"},
		version.Redis88: {"newest"},
	} {
		if got := allowed.On(v); !slices.Equal(got, want) {
			t.Errorf("On(%v) = %q, want %q", v, got, want)
		}
	}
}

func TestAnAnswerAgainstItsExplanationFailsTheRun(t *testing.T) {
	for answer, want := range map[string]error{"kept": nil, "lost": kit.ErrChecks} {
		ex := lessonWithSteps(writeStep("a", "1"))
		step := &ex.Steps[0]
		step.Question = &kit.Question{Choices: []kit.Choice{
			{Key: "kept", Text: kit.T("it is kept", "保留")}, {Key: "lost", Text: kit.T("it is lost", "丢失")},
		}}
		step.Allowed = kit.Allow("kept")
		step.Answer = func(context.Context, *kit.Run) (string, error) { return answer, nil }
		runSimulated(t, ex, kit.Watch, func(_ *kit.Runner, rep kit.Report, err error) {
			if !errors.Is(err, want) {
				t.Fatalf("answer %s: error = %v, want %v", answer, err, want)
			}
			results := rep.Steps[0].Results
			last := results[len(results)-1]
			if want != nil && (last.OK || last.Check != "the answer is: it is kept" || last.Seen != "it is lost") {
				t.Errorf("last result = %+v, want a failure that names both answers", last)
			}
		})
	}
}
