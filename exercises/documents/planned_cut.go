package documents

import (
	"context"
	"slices"
	"strings"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/netfault"
)

// plannedCut is a cut between two groups of nodes that a lesson asks for, and that may last for several steps.
type plannedCut struct {
	side, otherSide []string
	class           lab.Class // of the traffic; a partition has lab.AnyClass
}

func (c plannedCut) command() kit.Cmd {
	sides := strings.Join(c.side, ",") + " " + strings.Join(c.otherSide, ",")
	if len(c.side)+len(c.otherSide) > 2 {
		return kit.AtLab("partition " + sides)
	}
	return kit.AtLab(strings.TrimSpace("cut " + sides + " " + string(c.class)))
}

func (c plannedCut) includes(f lab.Fault) bool {
	crosses := func(a, b string) bool { return slices.Contains(c.side, a) && slices.Contains(c.otherSide, b) }
	return f.Kind == netfault.Cut && (crosses(f.From, f.To) || crosses(f.To, f.From))
}

func (c plannedCut) isMade(r *kit.Run) bool {
	faults := r.Lab.Faults()
	for _, a := range c.side {
		for _, b := range c.otherSide {
			if !slices.ContainsFunc(faults, func(f lab.Fault) bool { return c.includes(f) && f.Touches(a, b, c.class) }) {
				return false
			}
		}
	}
	return true
}

// needNoOtherFault is like expect.NoFaults, but allows the cut.
func (c plannedCut) needNoOtherFault(ctx context.Context, r *kit.Run) error {
	for _, f := range r.Lab.Faults() {
		if !c.includes(f) {
			return kit.Unmetf("the network has another fault: %s", "网络还有其他故障：%s", f.String()).RepairedBy(kit.AtLab("heal"))
		}
	}
	for _, n := range r.Lab.Nodes() {
		if n.State() == lab.StatePaused {
			return expect.Running(n.ID())(ctx, r)
		}
	}
	return nil
}

func (c plannedCut) needMade(_ context.Context, r *kit.Run) error {
	if c.isMade(r) {
		return nil
	}
	return kit.Unmetf("this step needs the network to be cut as in the step before", "这一步需要网络像上一步那样保持切断").
		RepairedBy(c.command())
}

// untilMade returns a need that counts only while none of the links is cut.
func (c plannedCut) untilMade(need kit.Need) kit.Need {
	return func(ctx context.Context, r *kit.Run) error {
		if slices.ContainsFunc(r.Lab.Faults(), c.includes) {
			return nil
		}
		return need(ctx, r)
	}
}
