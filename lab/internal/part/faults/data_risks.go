package faults

import (
	"context"

	"redislab/lab/internal/part/fleet"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/lab/view/rule"
)

// DataRisks returns a fresh view, and what could still take data from the masters in it without any further fault.
// Unlike Lab.Settle, it only reads. A node that has ended is no risk by itself: [view.View.Serving] tells whether that
// node is still needed.
func (p *Part) DataRisks(ctx context.Context) (v view.View, risks []say.Text) {
	v = p.fleet.ViewToJudge(ctx)
	for _, f := range v.Faults {
		if !rule.IsClient(f.From) && !rule.IsClient(f.To) {
			risks = append(risks, say.Textf("%q is in force", "%q 仍然生效", f.String()))
		}
	}
	for _, n := range p.fleet.Nodes() {
		risks = append(risks, p.dataRisks(n, v.Node(n.ID()))...)
	}
	for _, s := range v.Suspects() {
		risks = append(risks, say.Textf("a failover may replace %s", "故障转移可能会替换 %s", s.Node))
	}
	risks = append(risks, view.FailingOver(v)...)
	return v, append(risks, view.Unmet(p.fleet.Orchestrator.Predicates())...)
}

func (p *Part) dataRisks(n *fleet.Node, seen view.NodeView) (risks []say.Text) {
	switch {
	case seen.State == view.StatePaused:
		risks = append(risks, say.Textf("%s is paused", "%s 已暂停", n.ID()))
	case seen.State == view.StateUp && seen.Silent:
		risks = append(risks, say.Textf("%s does not answer", "%s 没有响应", n.ID()))
	}
	if seen.DNS != (view.DNSFault{}) {
		risks = append(risks, say.Textf("the name of %s has a DNS fault", "%s 的域名有 DNS 故障", n.ID()))
	}
	if seen.Answers() && seen.Role == view.Master && damages().of(p, n).get() != (damage{}) {
		risks = append(risks, say.Textf("the disk or memory of %s has a fault", "%s 的磁盘或内存有故障", n.ID()))
	}
	return risks
}
