package faults

import (
	"context"
	"time"

	"redislab/lab/backend"
	"redislab/lab/internal/faults/fault"
	"redislab/lab/internal/faults/faultlog"
	"redislab/lab/internal/part/audit"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/internal/sockets/meter"
	"redislab/lab/say"
	"redislab/lab/view"
)

func dns() Fault {
	slow := text("blocks whoever looks it up", "解析该域名的节点会被阻塞")
	return Fault{
		Name: "dns", Args: "NODE stale|missing|slow DURATION|ok",
		Help: text("break or repair its host name", "干扰或恢复域名解析"), Undo: "dns NODE ok",
		parse: parseDNS, states: []state{dnsState()}, Needs: backend.CanResolve, Meets: faultlog.Lookups,
		Example: fault.Example{
			Topology: "one-to-one names=yes", Args: "node-1 missing", Changes: "dns", Then: "restart node-2; wait 2s",
			Miss: "dns node-1 missing; restart node-2; wait 2s", MissOn: "one-to-one",
		},
		Menu: fault.Menu{
			Key: "d", Label: text("DNS", "DNS"),
			Note: text("a node's name is stale, missing or slow", "节点的域名解析过时、缺失或缓慢"), More: true,
			Setting: backend.NamesSetting, AllNodes: true, Question: text("What happens to the name?", "域名出了什么问题？"),
			Choices: []fault.Choice{
				{Words: "stale", Meaning: text("keeps its present IP after the node moves", "节点更换 IP 后仍解析为现在的 IP")},
				{Words: "missing", Meaning: text("doesn't resolve", "无法解析")},
				{Words: "slow 1s", Meaning: slow},
				{Words: "slow 5s", Meaning: slow},
				{Words: "ok", Meaning: text("resolves normally again", "恢复正常解析")},
			},
		},
		Search: fault.Search{
			Weight: 4, HitsSentinels: true, Endings: []string{"stale", "missing", "slow 500ms", "slow 3s"},
		},
	}
}

func dnsState() state {
	s := perLab[map[string]view.DNSFault]{
		key: "dns", stage: BeforeNodes,
		save: func(p *Part, _ fleet.Purpose) map[string]view.DNSFault { return p.fleet.Names.Snapshot() },
		restore: func(_ context.Context, p *Part, byID map[string]view.DNSFault) error {
			p.fleet.Names.Restore(byID)
			return nil
		},
		clear: func(_ context.Context, p *Part) error { p.fleet.Names.Repair(p.fleet.Nodes()...); return nil },
	}.state()
	s.beginRepair = func(p *Part, n *fleet.Node) (finish func(context.Context) error) {
		if p.fleet.Names.Fault(n.ID()) != (view.DNSFault{}) {
			finish = func(context.Context) error { return nil }
		}
		p.fleet.Names.Repair(n)
		return finish
	}
	return s
}

// staleDNS makes the node's host name keep the IP address that it resolves to now, also after the node has got another one. Like the two other
// faults of a name, it lasts until [Part.RepairDNS], Node.Repair or Lab.Heal.
func (p *Part) staleDNS(ctx context.Context, n *fleet.Node) error {
	ip := n.Host()
	return p.changeDNS(ctx, n, "stale", 0, func(f *view.DNSFault) {
		if f.Stale == "" {
			f.Stale, f.Missing = ip, false
		}
	})
}

// DropDNS makes the node's host name unknown, like that of a deleted pod or a stopped container.
func (p *Part) DropDNS(ctx context.Context, n *fleet.Node) error {
	return p.changeDNS(ctx, n, "missing", 0, func(f *view.DNSFault) { f.Stale, f.Missing = "", true })
}

// slowDNS makes every answer for the node's host name take d, also a stale or missing one. As in Redis, a node or sentinel that asks does nothing
// else in the meantime. More than two seconds put a sentinel into TILT mode.
func (p *Part) slowDNS(ctx context.Context, n *fleet.Node, d time.Duration) error {
	return p.changeDNS(ctx, n, "slow "+d.String(), d, func(f *view.DNSFault) { f.Slow = d })
}

// maxDNSDelay is the longest time for which the C library's resolver waits for an answer.
const maxDNSDelay = 30 * time.Second

func validateDNSDelay(d time.Duration) error {
	if d <= 0 || d > maxDNSDelay {
		return say.Errorf("a slow answer takes more than 0 and at most %s, not %s", "慢应答的耗时要大于 0，最多 %s，不能是 %s", maxDNSDelay, d)
	}
	return nil
}

// RepairDNS ends the faults of the node's host name. A look-up that is under way still takes its time.
func (p *Part) RepairDNS(ctx context.Context, n *fleet.Node) error {
	hadFault := p.fleet.Names.Fault(n.ID()) != view.DNSFault{}
	p.fleet.Names.Repair(n)
	return p.audit.Record(ctx, audit.NamedRepair("dns "+n.ID()+" ok", hadFault), audit.FailsIfUnknown, nil)
}

func (p *Part) changeDNS(ctx context.Context, n *fleet.Node, words string, delay time.Duration, change func(*view.DNSFault)) error {
	f := faultlog.Fault{Line: "dns " + n.ID() + " " + words, Undo: "dns " + n.ID() + " ok", Meets: faultlog.Lookups}
	f.OtherUndos = []string{"repair " + n.ID()}
	if !p.fleet.Capabilities().Resolves {
		return p.audit.Record(ctx, f, audit.FailsThroughAll, say.Errorf("dns: %w", "dns：%w", backend.Lacks(p.fleet.Backend(), backend.CanResolve)))
	}
	p.fleet.Names.Update(n.ID(), change)
	f.Meters, f.Duration = []meter.Reader{p.fleet.Names.Meter(n.ID()).Read}, delay
	if !n.Spec().Uses(backend.NamesSetting) {
		f.Hint = say.Textf("nodes use names only with names=yes", "节点只在 names=yes 时使用域名")
	}
	return p.audit.Record(ctx, f, audit.FailsThroughAll, nil)
}

func parseDNS(args []string) (Run, error) {
	var do nodeAction
	switch {
	case len(args) == 2 && args[1] == "stale":
		do = (*Part).staleDNS
	case len(args) == 2 && args[1] == "missing":
		do = (*Part).DropDNS
	case len(args) == 2 && args[1] == "ok":
		do = (*Part).RepairDNS
	case len(args) == 3 && args[1] == "slow":
		d, err := ParseDuration(args[2])
		if err == nil {
			err = validateDNSDelay(d)
		}
		if err != nil {
			return nil, err
		}
		do = func(p *Part, ctx context.Context, n *fleet.Node) error { return p.slowDNS(ctx, n, d) }
	default:
		return nil, say.Errorf("want a node or *, and what happens to its name", "需要一个节点或 *，以及它的域名出了什么问题")
	}
	return onNodes("dns", args[:1], do)
}
