package faults

import (
	"context"
	"slices"
	"strings"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/internal/faults/fault"
	"redislab/lab/internal/faults/faultlog"
	"redislab/lab/internal/part/audit"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/lab/view/rule"
)

func heal() Fault {
	return Fault{
		Name: "heal", Args: "[NODE NODE]", Help: text("repair all links, or one", "修复所有链路，或其中一条"),
		parse: parseHeal, Meets: faultlog.Faults, Harmless: true, Events: []string{view.EventHealed},
		Example: fault.Example{
			Topology: "one-to-many:1", Setup: "cut node-1 node-2", Args: "node-2 node-1", Changes: "links",
			Miss: "isolate node-1; heal node-1 node-2",
		},
		Menu: fault.Menu{
			Key: "h", Label: text("heal all", "恢复网络"), Needs: backend.CanFault,
			Note: text("every link works again", "所有链路恢复正常"),
		},
	}
}

func parseHeal(args []string) (Run, error) {
	switch len(args) {
	case 0:
		return replyingOK(func(ctx context.Context, p *Part) error { return p.Heal(ctx) }), nil
	case 2:
		return func(ctx context.Context, p *Part) (string, error) {
			left, err := p.HealLink(ctx, args[0], args[1])
			if left != "" {
				return "OK; still in force: " + left, err
			}
			return "OK", err
		}, nil
	}
	return nil, say.Errorf("want the two ends of a link, or nothing for all links", "需要链路的两端；不写则针对所有链路")
}

// Heal ends all faults, including those of Lab.Answer.
func (p *Part) Heal(ctx context.Context) error {
	plane := p.fleet.Backend().Faults()
	if plane == nil {
		return p.audit.RecordRefusal(ctx, "heal", backend.Lacks(p.fleet.Backend(), backend.CanFault))
	}
	plane.Heal()
	p.answers.Clear()
	p.fleet.Names.Repair(p.fleet.Nodes()...)
	p.fleet.Publish("", view.EventHealed, say.Textf("all links healed", "所有链路已恢复"), nil)
	return p.audit.Record(ctx, audit.Change("heal"), audit.FailsIfUnknown, nil)
}

// HealLink ends the faults between exactly two ends, and returns those that it leaves there, as a list in text.
func (p *Part) HealLink(ctx context.Context, a, b string) (left string, err error) {
	plane, line := p.fleet.Backend().Faults(), "heal "+a+" "+b
	if plane == nil {
		return "", p.audit.RecordRefusal(ctx, line, backend.Lacks(p.fleet.Backend(), backend.CanFault))
	}
	a, b, links, err := p.ResolveLinks(a, b)
	if err != nil {
		return "", p.audit.RecordRefusal(ctx, line, say.Errorf("heal: %w", "恢复链路：%w", err))
	}
	before := len(plane.Rules())
	for _, ends := range links {
		plane.HealLink(ends[0], ends[1])
	}
	after := plane.Rules()
	hasEnded := len(after) < before
	entry, text := audit.NamedRepair("heal "+a+" "+b, hasEnded), say.Textf("link %s %s healed", "链路 %s %s 已恢复", a, b)
	if !hasEnded {
		text = say.Textf("no fault was set between %s and %s", "%s 和 %s 之间没有设置故障", a, b)
	}
	if left = describeFaultsOn(links, after); left != "" {
		entry.Hint = say.Textf("still in force: %s", "仍然生效：%s", left)
		text = say.Textf("%s; %s", "%s；%s", text, entry.Hint)
	}
	p.fleet.Publish("", view.EventHealed, text, map[string]string{"from": a, "to": b})
	return left, p.audit.Record(ctx, entry, audit.FailsIfUnknown, nil)
}

// describeFaultsOn lists the first few faults that name an end of some links, or affect one of those links.
func describeFaultsOn(links [][2]string, faults []view.Fault) string {
	const maxListed = 3
	isNear := func(f view.Fault) bool {
		return slices.ContainsFunc(links, func(ends [2]string) bool {
			namesAnEnd := func(end string) bool { return end != rule.AnyNode && slices.Contains(ends[:], end) }
			isOnLink := f.Touches(ends[0], ends[1], f.Class) || f.Touches(ends[1], ends[0], f.Class)
			return namesAnEnd(f.From) || namesAnEnd(f.To) || isOnLink
		})
	}
	lines := lists.Map(lists.Filter(faults, isNear), view.Fault.String)
	if len(lines) > maxListed {
		lines = append(lines[:maxListed], "…")
	}
	return strings.Join(lines, ", ")
}
