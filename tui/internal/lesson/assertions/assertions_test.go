package assertions_test

import (
	"context"
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/tui/internal/lesson/assertions"
	"redislab/tui/internal/ui/widget"
)

func TestLinesShowTheDecidingAttempt(t *testing.T) {
	probing := func(f func(context.Context, *kit.Run) string) kit.Check {
		return expect.That("", "", func(ctx context.Context, r *kit.Run) (string, error) { return f(ctx, r), nil })
	}
	for _, c := range []struct {
		check        kit.Check
		want, absent string
	}{
		{expect.Reply("node-1", "3", "INCR", "n"), "name\n  node-1  rdb.Do(ctx, \"INCR\", \"n\")\n    → 3\n", "→ 2"},
		{expect.Get("node-2", "k", "v"), "→ redis.Nil\n  期望：wish\n  实际：(nil)，不是 v", "✓"},
		{expect.LinkUp("node-2"), `node-2  rdb.Info(ctx, "replication")`, "hello"},
		{probing(func(_ context.Context, r *kit.Run) string { return r.Events()[0].Kind }), "l.Events()", "rdb"},
		{probing(func(_ context.Context, r *kit.Run) string { return r.Say("a %s", "甲%s", r.Say("b", "乙")) }), "实际：甲乙", "rdb"},
		{probing(func(ctx context.Context, r *kit.Run) string {
			_, _ = r.Ask(ctx, "node-1", "ECHO", "\x1b[2J\n")
			return ""
		}), "→ [2J\n  使用原始连接", "rdb"},
		{probing(func(ctx context.Context, r *kit.Run) string {
			for i := range 100 {
				r.Lab.MustNode("node-1").Client().Set(ctx, "k", i, 0)
			}
			return ""
		}), "88 次调用\n  node-1  rdb.Set(ctx, \"k\", 99, 0)", "50"},
		{probing(func(ctx context.Context, r *kit.Run) string {
			r.Lab.MustNode("node-1").Client().Info(ctx)
			return "sync_full is 1"
		}), "sync_full:1", "used_memory"},
	} {
		inproc.Bubble(t, func(t *testing.T) {
			r := kit.New(kit.Exercise{Topology: lab.OneToOne, Steps: []kit.Step{{Checks: []kit.Check{c.check}}}}, inproc.Sim(), kit.Do, kit.En)
			defer func() { _ = r.Close() }()
			if err := r.Start(t.Context()); err != nil {
				t.Fatal(err)
			}
			got := ansi.Strip(strings.Join(assertions.Lines(&widget.Theme{}, kit.Zh, "name", "wish", r.Check(t.Context())[0]), "\n"))
			if !strings.Contains(got, c.want) || strings.Contains(got, c.absent) {
				t.Errorf("want %q and no %q in:\n%s", c.want, c.absent, got)
			}
		})
	}
}
