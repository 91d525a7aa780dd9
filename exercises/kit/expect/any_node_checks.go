package expect

import (
	"context"
	"fmt"
	"strings"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/view"
)

// RefusedByAny is like [Refused] for whichever node the learner chooses.
func RefusedByAny(prefix string) kit.Check {
	name := kit.Textf("a node has refused your command with %s", "有节点用 %s 拒绝了你的命令", prefix)
	read := func(ctx context.Context, l *lab.Lab, n *lab.Node) (int64, error) {
		return l.Parts().Clients.Errors(ctx, n.Part(), prefix)
	}
	return risesOnAny(name, "errorstat_"+prefix, "count", read)
}

// CalledOnAny is like [Called] for one call on whichever node the learner chooses.
func CalledOnAny(command string) kit.Check {
	name := kit.Textf("a node has run your %s", "有节点执行了你的 %s", strings.ToUpper(command))
	read := func(ctx context.Context, _ *lab.Lab, n *lab.Node) (int64, error) { return n.Calls(ctx, command) }
	return risesOnAny(name, "cmdstat_"+command, "calls", read)
}

// counter reads a number from the INFO of a node.
type counter func(context.Context, *lab.Lab, *lab.Node) (int64, error)

// risesOnAny expects a counter of INFO to rise on one of the running nodes with data.
func risesOnAny(name kit.Text, field, unit string, read counter) kit.Check {
	base := kit.Key[map[string]int64]("base:" + name.En)
	isAsked := func(n *lab.Node) bool { return n.State() == view.StateUp && !n.Spec().Sentinel }
	c := That(name.En, name.Zh, func(ctx context.Context, r *kit.Run) (string, error) {
		for _, n := range r.Lab.Nodes() {
			if !isAsked(n) {
				continue
			}
			now, err := read(ctx, r.Lab, n)
			if err != nil {
				return "", err
			}
			from := base.Or(r, nil)[n.ID()]
			if now < from { // the counter was reset
				from = 0
			}
			if now > from {
				r.Cite(ctx, fmt.Sprintf("%s:%s=%d", field, unit, now), r.Say("was %d", "之前为 %d", from))
				return r.Say("%s went from %d to %d", "%s 从 %d 变为 %d", field, from, now), nil
			}
		}
		return "", r.Errorf("%s has risen on no node during this step", "在这一步里，各节点的 %s 都没有增加", field)
	})
	c.Begin = func(ctx context.Context, r *kit.Run) error {
		counts := map[string]int64{}
		for _, n := range r.Lab.Nodes() {
			if !isAsked(n) {
				continue
			}
			count, err := read(ctx, r.Lab, n)
			if err != nil {
				return err
			}
			counts[n.ID()] = count
		}
		base.Set(r, counts)
		return nil
	}
	return c.In(SyncWithin).Once()
}
