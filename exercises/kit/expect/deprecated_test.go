package expect_test

import (
	"context"
	"testing"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

func TestLessonWithDeprecatedNamesRuns(t *testing.T) {
	started, killed := expect.Kind(lab.EventStarted, "node-2"), expect.Kind(lab.EventKilled, "node-1")
	steps := []kit.Step{{
		Name: "s",
		Do: func(ctx context.Context, r *kit.Run) error {
			if expect.Holds(ctx, r, expect.Down("node-1")) || !expect.Holds(ctx, r, expect.Role("node-1", "master")) {
				t.Error("Holds disagrees with the checks")
			}
			return expect.NoteSyncs("node-1")(ctx, r)
		},
		Commands: []kit.Cmd{kit.AtLab("kill node-2"), kit.AtLab("wipe node-2"), kit.AtLab("restart node-2")},
		Checks:   []kit.Check{expect.Resynced("node-1", 1, 0), expect.Quiet("no kill", "没有杀死", time.Second, time.Second, started, killed)},
	}}
	expect.MarkTurns(steps)
	runStep(t, steps[0])
}
