package evidence

import (
	"cmp"
	"slices"
)

// present is what the fresh replies of collect or watch show by themselves. It has a state of its own, made from copies
// of those replies, so no log and no file can change it.
type present struct {
	*state
	inWhole  map[*Node]*Node // each of its nodes in the state of all evidence
	isListed map[*Node]bool  // the values of inWhole
	files    map[string]bool // that have the replies, or say why one is missing
}

// newPresent returns nil if a joined state has no fresh replies.
func newPresent(whole *state) *present {
	p := &present{inWhole: map[*Node]*Node{}, isListed: map[*Node]bool{}, files: map[string]bool{}}
	p.state = &state{Report: emptyReport(nil), circumstances: whole.circumstances}
	p.unanswered, p.errors = whole.unanswered, whole.errors
	originals := map[*source]*source{}
	for _, s := range whole.sources {
		if s.isCollected {
			own := *s
			p.sources, originals[&own], p.files[s.file] = append(p.sources, &own), s, true
		}
	}
	if len(p.sources) == 0 {
		return nil
	}
	for _, q := range p.unanswered {
		p.files[q.File] = true
	}
	(&joiner{state: p.state}).join()
	reduce(p.state)
	for _, n := range p.Nodes {
		if len(n.sources) > 0 {
			p.inWhole[n] = originals[n.sources[0]].node
		} else {
			p.inWhole[n] = cmp.Or(whole.byKey[lastOf(n.IDs)], whole.byKey[lastOf(n.Addrs)])
		}
		p.isListed[p.inWhole[n]] = p.inWhole[n] != nil
	}
	return p
}

// isComplete reports whether every node that the replies list has replied.
func (p *present) isComplete() bool {
	return !slices.ContainsFunc(p.Nodes, func(n *Node) bool { return len(n.sources) == 0 })
}

// lists reports whether a node of the whole state has replied, is named in a reply, or was tried.
func (p *present) lists(n *Node) bool { return p.isListed[n] }

// misses reports whether the replies list a node of the whole state, and it hasn't answered.
func (p *present) misses(n *Node) bool { return p.lists(n) && !hasAsked(n) }

// hasAsked reports whether a node of the whole state has given a fresh reply.
func hasAsked(n *Node) bool {
	return n != nil && slices.ContainsFunc(n.sources, func(s *source) bool { return s.isCollected })
}

// quotesOthers reports whether a finding rests on anything but the fresh replies.
func (p *present) quotesOthers(f Finding) bool {
	return f.entry != nil || slices.ContainsFunc(f.Evidence, func(q Quote) bool { return !p.files[q.File] })
}

// translate returns one of its findings with the nodes of the whole state.
func (p *present) translate(f Finding) Finding {
	var nodes []*Node
	for _, n := range f.nodes {
		nodes = append(nodes, p.inWhole[n])
	}
	f.match, f.subject = f.about(nodes...), p.inWhole[f.subject]
	return f
}

// answers says whether writes work, and who the master is.
func (p *present) answers(now judgement) (writes, master Text) {
	z := summarizer{p.state, putWorstFirst(now.findings), now.unknowns, openAmong(now.unknowns)}
	return z.writes(), z.master()
}
