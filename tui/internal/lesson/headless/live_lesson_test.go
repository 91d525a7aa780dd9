package headless_test

import (
	"context"
	"errors"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/inproc"
	"redislab/lab/view"
	"redislab/tui/internal/lesson/headless"
	"redislab/tui/internal/testkit/golden"
	"redislab/tui/internal/ui/widget"
)

func TestTerminalShowsEachCheckAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		var shownEarly string
		promoted := kit.Check{Name: kit.T("promoted", ""), Probe: func(ctx context.Context, r *kit.Run) (string, error) {
			if r.Lab.View(ctx).Nodes[1].Role != view.Master {
				return "", errors.New("a replica")
			}
			return strings.Repeat("long \x1b[2J", 20), nil
		}}
		look := kit.Check{Name: kit.T("later", ""), Probe: func(context.Context, *kit.Run) (string, error) {
			shownEarly = out.String()
			return "", nil
		}}
		lesson := kit.Exercise{ID: "a/b", Topology: func() lab.Topology { return lab.OneToMany(1) }, Steps: []kit.Step{
			{Name: "idle"},
			{Name: "promote", Commands: []kit.Cmd{kit.At("node-2", "REPLICAOF NO ONE")}, Checks: []kit.Check{promoted, look}},
		}}
		sum := headless.Run(t.Context(), headless.Options{
			Lessons: []kit.Exercise{lesson}, Mode: kit.Do, Lang: kit.En,
			OpenBackend: func() (backend.Backend, error) { return inproc.Sim(), nil },
			Terminal:    &headless.Terminal{Out: &out, Theme: golden.PlainTheme(), Width: func() int { return 60 }},
		})
		if !sum.OK || !strings.Contains(shownEarly, "node-2> REPLICAOF NO ONE\n    OK\n    ✓ promoted") {
			t.Errorf("OK = %t; before the second check, want the first one in:\n%s", sum.OK, shownEarly)
		}
		all := out.String()
		if strings.ContainsAny(all, "✗\x1b") || widget.MaxWidth(strings.Split(all, "\n")) > 60 {
			t.Errorf("want no failed check, escape code or line over 60 columns in:\n%s", all)
		}
		parts := regexp.MustCompile(`\d/2 (idle|promote)`).Split(all, -1)
		for i, want := range []bool{true, false, true} {
			if strings.Contains(parts[i], "node-1") != want {
				t.Errorf("after %d steps, want a diagram: %t, in:\n%s", i, want, all)
			}
		}
	})
}
