package faults

import (
	"slices"

	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/lab/view/rule"
)

// resolveLinkEnds returns the ends of links that names stand for. A role stands for the node that has it now, and a zone or host for its nodes.
func (p *Part) resolveLinkEnds(names ...string) (ends []string, err error) {
	for _, name := range names {
		if name == EndpointName && p.EndpointAddr() != "" {
			name = view.EndpointEnd
		}
		if name == rule.AnyNode || rule.IsClient(name) {
			ends = append(ends, name)
			continue
		}
		nodes, err := p.fleet.FindNodes(p.fleet.Ctx, name)
		if err != nil {
			return nil, say.Errorf("%w; %q stands for all nodes, %q for clients", "%w；%q 表示所有节点，%q 表示客户端",
				err, rule.AnyNode, rule.ClientEnd)
		}
		for _, n := range nodes {
			ends = append(ends, n.ID())
		}
	}
	return ends, nil
}

// ResolveLinks returns the links between two names, and the names for events, in which a role is replaced by its node. Opposite a zone or
// host with several nodes, "*" means the nodes outside of it.
func (p *Part) ResolveLinks(a, b string) (from, to string, links [][2]string, err error) {
	names, sides := [2]string{a, b}, [2][]string{}
	for i, name := range names {
		if sides[i], err = p.resolveLinkEnds(name); err != nil {
			return "", "", nil, err
		}
		if len(sides[i]) == 1 {
			names[i] = sides[i][0]
		}
	}
	for i, name := range names {
		if other := sides[1-i]; name == rule.AnyNode && len(other) > 1 {
			sides[i] = slices.DeleteFunc(p.fleet.IDs(), func(id string) bool { return slices.Contains(other, id) })
		}
	}
	for _, x := range sides[0] {
		for _, y := range sides[1] {
			if x != y || len(sides[0])+len(sides[1]) == 2 {
				links = append(links, [2]string{x, y})
			}
		}
	}
	return names[0], names[1], links, nil
}
