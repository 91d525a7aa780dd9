package documents

import (
	"context"
	"slices"
	"strings"

	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab/view"
	linkrule "redislab/lab/view/rule"
)

// plannedCut is a cut between two groups of nodes that a lesson asks for, and that may last for several steps.
type plannedCut struct {
	side, otherSide []string
	class           view.Class // of the traffic; a partition has lab.AnyClass
}

// cutBetween returns the cut of one link. A name may be the placeholder of a role.
func cutBetween(a, b string) plannedCut { return plannedCut{side: []string{a}, otherSide: []string{b}} }

func (c plannedCut) command() kit.Cmd {
	sides := strings.Join(c.side, ",") + " " + strings.Join(c.otherSide, ",")
	if len(c.side)+len(c.otherSide) > 2 {
		return kit.AtLab("partition " + sides)
	}
	return kit.AtLab(strings.TrimSpace("cut " + sides + " " + string(c.class)))
}

func (c plannedCut) includes(r *kit.Run, f view.Fault) bool {
	has := func(side []string, node string) bool {
		return slices.ContainsFunc(side, func(name string) bool { return r.Expand(name) == node })
	}
	crosses := func(a, b string) bool { return has(c.side, a) && has(c.otherSide, b) }
	return f.Kind == linkrule.Cut && (crosses(f.From, f.To) || crosses(f.To, f.From))
}

func (c plannedCut) isMade(r *kit.Run) bool {
	faults := r.Lab.Faults()
	for _, a := range c.side {
		for _, b := range c.otherSide {
			cuts := func(f view.Fault) bool { return c.includes(r, f) && f.Touches(r.Expand(a), r.Expand(b), c.class) }
			if !slices.ContainsFunc(faults, cuts) {
				return false
			}
		}
	}
	return true
}

// needNoOtherFault is like expect.NoFaults, but allows the cut.
func (c plannedCut) needNoOtherFault(ctx context.Context, r *kit.Run) error {
	for _, f := range r.Lab.Faults() {
		if !c.includes(r, f) {
			return kit.Unmetf("the network has another fault: %s", "网络还有其他故障：%s", f.String()).RepairedBy(kit.AtLab("heal"))
		}
	}
	for _, n := range r.Lab.Nodes() {
		if n.State() == view.StatePaused {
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
		if c.isPartlyMade(r) {
			return nil
		}
		return need(ctx, r)
	}
}

func (c plannedCut) expectHealed() kit.Check {
	return expect.That("the cut is healed", "链路已恢复", func(_ context.Context, r *kit.Run) (string, error) {
		return "", expect.ErrorIf(r, c.isMade(r), "the link is still cut: send heal", "链路仍然断着：请发送 heal")
	})
}

// isPartlyMade reports whether one of the links is cut, in at least one direction.
func (c plannedCut) isPartlyMade(r *kit.Run) bool {
	return slices.ContainsFunc(r.Lab.Faults(), func(f view.Fault) bool { return c.includes(r, f) })
}

// expectMade expects the link between two single nodes to be cut. Without a cut, a replica is behind only for a moment.
func (c plannedCut) expectMade() kit.Check {
	name := kit.Textf("the link from %s to %s is cut", "%s 到 %s 的链路已切断", c.side[0], c.otherSide[0])
	return expect.That(name.En, name.Zh, func(_ context.Context, r *kit.Run) (string, error) {
		if !c.isMade(r) {
			return "", r.Errorf("the link isn't cut", "链路没有切断")
		}
		return r.Say("in force: %s", "正在生效：%s", r.Expand(c.command().Line)), nil
	})
}

// expectMadeAndHealed expects the link between two single nodes to work again, after a cut during the step.
func (c plannedCut) expectMadeAndHealed() kit.Check {
	const wasCutAtStart kit.Key[bool] = "cut-at-start"
	a, b := c.side[0], c.otherSide[0]
	name := kit.Textf("the link from %s to %s was cut, and is healed", "%s 到 %s 的链路被切断过，现已恢复", a, b)
	check := expect.That(name.En, name.Zh, func(_ context.Context, r *kit.Run) (string, error) {
		cut, isFound := expect.FirstEvent(r, replkit.CutOf(a, b))
		if !isFound && !wasCutAtStart.Or(r, false) {
			return "", r.Errorf("it hasn't been cut in this step", "这一步里还没有切断过")
		}
		isCut := c.isPartlyMade(r)
		seen := cut.Text
		if isFound && !isCut {
			seen = r.Say("%s, and later its repair", "%s，之后已恢复", cut.Text)
		}
		return seen, expect.ErrorIf(r, isCut, "the link is still cut: send heal", "链路仍然断着：请发送 heal")
	})
	check.Begin = func(ctx context.Context, r *kit.Run) error {
		wasCutAtStart.Set(r, c.isPartlyMade(r))
		return expect.MarkTurn(ctx, r)
	}
	return check
}
