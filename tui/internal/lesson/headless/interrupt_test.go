package headless_test

import (
	"context"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/tui/internal/lesson/headless"
)

func TestInterruptedRunNeitherPassesNorFails(t *testing.T) {
	for _, want := range []string{"the nodes were still starting", "the run stopped in step one"} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			interrupt := func(context.Context, *kit.Run) error {
				cancel()
				return ctx.Err()
			}
			ex := kit.Exercise{ID: "a/b", Topology: lab.Single, Steps: []kit.Step{{Name: "one", Do: interrupt}}}
			if strings.HasSuffix(want, "starting") {
				ex.Begin = interrupt
			}
			var out strings.Builder
			o := simulatedOptions(t, ex)
			o.WrapRun, o.ResultOut = nil, &out
			sum := headless.Run(ctx, o)
			headless.PrintSummary(&out, sum, kit.En)
			if sum.OK || sum.Failed != 1 {
				t.Errorf("ok = %t, lessons_failed = %d, want false and 1", sum.OK, sum.Failed)
			}
			ending := regexp.MustCompile("\n  interrupted: " + want + "\n.*\nINTERRUPTED: .* 0 failed")
			if !ending.MatchString(out.String()) {
				t.Errorf("want %q in:\n%s", ending, &out)
			}
		})
	}
}
