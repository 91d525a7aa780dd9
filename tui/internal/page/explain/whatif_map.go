package explain

import (
	"cmp"

	"redislab/lab/evidence"
)

// box is a deployment, or a zone, host or node in it.
type box struct {
	Class, Name, Note string
	Marks             []string // the failures of it that the deployment doesn't survive
	Boxes             []*box
}

// deploymentMap draws today's nodes in their hosts and zones.
func (p WhatIf) deploymentMap() *box {
	root := &box{Name: p.say("The deployment, with its single points of failure in red", "部署图（红色为单点故障）")}
	boxes := map[string]*box{} // the names of a twin are unique
	for _, n := range p.Report.Twin.Nodes {
		parent := root
		role := Page{Lang: p.Lang}.role(&evidence.Node{Role: n.Role, Master: n.Master})
		if n.IsDown {
			role += p.say(", reported down", "，被报告为下线")
		}
		for _, b := range []*box{
			{Class: "zone", Name: n.Zone, Note: p.say("zone", "可用区")},
			{Class: "host", Name: n.Host, Note: p.say("host", "主机")},
			{Class: "node " + string(n.Role), Name: n.ID, Note: role},
		} {
			if b.Name != "" && boxes[b.Name] == nil {
				boxes[b.Name], parent.Boxes = b, append(parent.Boxes, b)
			}
			parent = cmp.Or(boxes[b.Name], parent)
		}
	}
	for _, f := range p.Report.Failed() {
		boxes[f.Target].Marks = append(boxes[f.Target].Marks, p.kind(f.Kind)+p.say(": ", "：")+p.outcome(f))
	}
	return root
}
