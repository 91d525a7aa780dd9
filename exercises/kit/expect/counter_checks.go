package expect

import (
	"context"
	"fmt"
	"strings"

	"redislab/exercises/kit"
)

type readNumber = func(context.Context, *kit.Run) (int64, error)

// increasedBy builds a check that the number in a field has risen by at least by since the baseline. If a counter has
// fallen, it was reset, so the check compares with zero. Other numbers, such as the number of
// replicas, can simply fall.
func increasedBy(name kit.Text, node, field string, by int64, counter bool, read readNumber) kit.Check {
	base := kit.Key[int64]("base:" + name.En)
	c := compareWith(base, name, read, func(r *kit.Run, from, now int64) (string, error) {
		if counter && now < from {
			from = 0
			base.Set(r, 0) // it may come back to its old value
		}
		seen := r.Say("%s went from %d to %d", "%s 从 %d 变为 %d", field, from, now)
		if now == from {
			seen = r.Say("%s is still %d", "%s 仍是 %d", field, now)
		}
		return seen, ErrorIf(r, now-from < by, "expected at least %d", "至少应为 %d", from+by)
	})
	c.IsOnce = counter
	return withBaselineOf(node, c).In(SyncWithin)
}

// withBaselineOf returns a check that begins again when a role has passed to another node, so that it never compares
// the numbers of two nodes.
func withBaselineOf(node string, c kit.Check) kit.Check {
	owner, begin, probe := kit.Key[string]("base of:"+c.Name.En), c.Begin, c.Probe
	c.Begin = func(ctx context.Context, r *kit.Run) error {
		err := begin(ctx, r)
		if err == nil {
			owner.Set(r, r.Expand(node))
		}
		return err
	}
	beginAgain := c.Begin
	c.Probe = func(ctx context.Context, r *kit.Run) (string, error) {
		if now := r.Expand(node); owner.Or(r, now) != now {
			if err := beginAgain(ctx, r); err != nil {
				return "", err
			}
		}
		return probe(ctx, r)
	}
	return c
}

// Rises expects a number in INFO to grow by at least by during the step.
func Rises(node, section, field string, by int64) kit.Check {
	name := kit.Textf("%s on %s rises by at least %d", "%[2]s 的 %[1]s 至少增加 %[3]d", field, node, by)
	if by == 1 {
		name = kit.Textf("%s on %s rises", "%[2]s 的 %[1]s 增加", field, node)
	}
	isCounter := section == "stats" || strings.HasSuffix(field, "_offset")
	return increasedBy(name, node, field, by, isCounter, func(ctx context.Context, r *kit.Run) (int64, error) {
		return Number(ctx, r, node, section, field)
	})
}

// Refused expects the node to have refused a client's command during the step, with an error of
// this prefix. It reads the node's own error statistics.
func Refused(node, prefix string) kit.Check { return RefusedTimes(node, prefix, 1) }

// RefusedTimes is like Refused for at least n commands.
func RefusedTimes(node, prefix string, n int64) kit.Check {
	name := kit.T(
		fmt.Sprintf("%s has refused your command with %s", node, prefix),
		fmt.Sprintf("%s 用 %s 拒绝了你的命令", node, prefix))
	if n > 1 {
		name = kit.T(
			fmt.Sprintf("%s has refused at least %d of your commands with %s", node, n, prefix),
			fmt.Sprintf("%s 用 %s 拒绝了你的至少 %d 条命令", node, prefix, n))
	}
	return increasedBy(name, node, "errorstat_"+prefix, n, true, func(ctx context.Context, r *kit.Run) (int64, error) {
		n, err := r.Node(node)
		if err != nil {
			return 0, err
		}
		count, err := r.Lab.Parts().Clients.Errors(ctx, n.Part(), prefix)
		r.Cite(ctx, fmt.Sprintf("errorstat_%s:count=%d", prefix, count), "")
		return count, err
	})
}

// RefusedAgain is like Refused, but then also sends a command itself and expects the same error. It sends nothing before the learner's
// command was refused, because Refused could not tell the two apart.
func RefusedAgain(node, prefix string, args ...string) kit.Check {
	c, again := Refused(node, prefix), Fails(node, prefix, args...)
	line := strings.Join(args, " ")
	learners := c.Probe
	c.Probe = func(ctx context.Context, r *kit.Run) (string, error) {
		if seen, err := learners(ctx, r); err != nil {
			return seen, err
		}
		return again.Probe(ctx, r)
	}
	return c.Named(fmt.Sprintf("%s, and refuses %q from the lab too", c.Name.En, line), fmt.Sprintf("%s，也拒绝实验环境发送的 %q", c.Name.Zh, line))
}

// Called expects the node to have run a command at least n times during the step. A command that it redirects doesn't
// count. Other checks of the step must not use this command.
func Called(node, command string, n int64) kit.Check {
	typed := strings.ToUpper(strings.ReplaceAll(command, "|", " ")) // INFO joins a command and its subcommand with a bar
	name := kit.T(node+" has run "+typed, node+" 执行了 "+typed)
	if n > 1 {
		name = kit.T(fmt.Sprintf("%s at least %d times", name.En, n), fmt.Sprintf("%s（至少 %d 次）", name.Zh, n))
	}
	field := "cmdstat_" + strings.ToLower(command)
	return increasedBy(name, node, field, n, true, func(ctx context.Context, r *kit.Run) (int64, error) {
		return Calls(ctx, r, node, command)
	})
}

// Calls returns how often a command ran on a node since its start.
func Calls(ctx context.Context, r *kit.Run, node, command string) (int64, error) {
	n, err := r.Node(node)
	if err != nil {
		return 0, err
	}
	count, err := n.Calls(ctx, command)
	r.Cite(ctx, callsPart(command, count), "")
	return count, err
}

// callsPart returns the beginning of a command's line in INFO commandstats.
func callsPart(command string, count int64) string {
	return fmt.Sprintf("cmdstat_%s:calls=%d", strings.ToLower(command), count)
}
