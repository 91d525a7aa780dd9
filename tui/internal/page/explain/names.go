package explain

import (
	"cmp"
	"slices"

	"redislab/lab/evidence"
	"redislab/lab/view"
)

// nodeIndex finds what the page needs about a node by its name.
type nodeIndex struct {
	views   map[string]view.NodeView
	watches map[[2]string]*view.WatchView // by the names of the sentinel and the master
	titles  map[string]string             // nil if nodes go by their names
}

func indexNodes(r *evidence.Report) *nodeIndex {
	x := &nodeIndex{map[string]view.NodeView{}, map[[2]string]*view.WatchView{}, map[string]string{}}
	for _, n := range r.View.Nodes {
		x.views[n.ID] = n
		if n.Sentinel != nil {
			for _, w := range n.Sentinel.Masters {
				x.watches[[2]string{n.ID, w.Name}] = &w
			}
		}
	}
	uses := map[string]int{}
	for _, n := range r.Nodes {
		uses[r.Title(n.Name)]++
	}
	for _, n := range r.Nodes {
		title := cmp.Or(n.Label, r.Title(n.Name))
		if uses[title] > 1 && title != n.Name { // one node has taken over the address of another
			title += " (" + n.Name + ")"
		}
		x.titles[n.Name] = title
	}
	return x
}

func isUnnamed(name string) bool { return name == "" || name == "?" }

// title returns what the page calls the node with a name.
func (p Page) title(name string) string {
	switch {
	case isUnnamed(name):
		return p.say("an unnamed node", "未指明的节点")
	case p.index == nil:
		return name
	}
	return cmp.Or(p.index.titles[name], name)
}

// titled returns a copy of a node in which the names that pictures show are titles.
func (p Page) titled(n view.NodeView) view.NodeView {
	rename := func(names ...*string) {
		for _, name := range names {
			*name = cmp.Or(p.index.titles[*name], *name)
		}
	}
	rename(&n.ID, &n.MasterID)
	if n.Sentinel != nil {
		n.Sentinel = new(*n.Sentinel)
		n.Sentinel.Masters = slices.Clone(n.Sentinel.Masters)
		for i := range n.Sentinel.Masters {
			rename(&n.Sentinel.Masters[i].NodeID)
		}
	}
	if n.Cluster != nil {
		n.Cluster = new(*n.Cluster)
		n.Cluster.Members = slices.Clone(n.Cluster.Members)
		for i := range n.Cluster.Members {
			rename(&n.Cluster.Members[i].NodeID, &n.Cluster.Members[i].MasterID)
		}
	}
	return n
}

// lanesOf returns some stages of a failover for package lanes, and a view of the first maxDrawn nodes that take part.
func (p Page) lanesOf(f evidence.Failover, stages view.Failover) (view.Failover, view.View) {
	var v view.View
	isDrawn := map[string]bool{}
	add := func(name string) {
		if !isDrawn[name] && len(v.Nodes) < maxDrawn {
			n := p.index.views[name]
			n.ID, n.Cluster = p.title(name), nil
			if f.Name == "" {
				n.Cluster = &view.ClusterView{} // selects the columns of an election
			}
			if n.Sentinel != nil { // without the other masters, which may be many
				own := &view.SentinelView{MyID: n.Sentinel.MyID}
				w := p.index.watches[[2]string{name, f.Name}]
				if w != nil {
					own.Masters = []view.WatchView{*w}
				}
				n.Sentinel = own
			}
			v.Nodes, isDrawn[name] = append(v.Nodes, n), true
		}
	}
	add(f.Old)
	add(cmp.Or(f.New, f.Old))
	if len(p.Report.Nodes) <= maxDrawn { // stages also mention nodes that log nothing
		for _, n := range p.Report.Nodes {
			add(n.Name)
		}
	}
	all := withoutRepeats(stages).Stages
	stages.Stages = nil
	for _, s := range all {
		add(s.Node)
		if isDrawn[s.Node] {
			s.Node = p.title(s.Node)
			stages.Stages = append(stages.Stages, s)
		}
	}
	if f.Name == "" {
		stages.Master = p.title(f.Old)
	}
	return stages, v
}
