package topology

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/view"
)

// NextID returns the ID that follows the highest of those taken: "node-7", or "sentinel-4" for a sentinel.
func NextID(role view.Role, taken []string) string {
	prefix, highest := "node-", 0
	if role == view.SentinelRole {
		prefix = "sentinel-"
	}
	for _, id := range taken {
		digits, hasPrefix := strings.CutPrefix(id, prefix)
		if number, err := strconv.Atoi(digits); hasPrefix && err == nil {
			highest = max(highest, number)
		}
	}
	return fmt.Sprint(prefix, highest+1)
}

func (t Plan) node(id string) backend.NodeSpec {
	return lists.First(t.Nodes, func(s backend.NodeSpec) bool { return s.ID == id })
}

// GroupOf returns the group of a data node or sentinel outside of a cluster.
func (t Plan) GroupOf(id string) view.Group {
	return lists.First(t.Groups(), func(g view.Group) bool {
		return slices.Contains(g.Nodes, id) || slices.Contains(g.Sentinels, id)
	})
}

// NewClusterNode returns a node like those of the cluster, which knows none of them. master may be "".
func (t Plan) NewClusterNode(id, master string) backend.NodeSpec {
	s := t.nodeLike(lists.Filter(t.Nodes, func(s backend.NodeSpec) bool { return s.Cluster }), master)
	s.ID, s.Cluster, s.Alone, s.Follows = id, true, true, master
	if first := t.node(master).Follows; first != "" { // a cluster's plan has one level of replicas
		s.Follows = first
	}
	return s
}

// NewReplica returns a node like those of a master's group, which follows that master.
func (t Plan) NewReplica(id, master string) backend.NodeSpec {
	s := t.nodeLike(lists.Map(t.GroupOf(master).Nodes, t.node), master)
	s.ID, s.Follows = id, master
	if password := t.node(master).Password(); password != "" && s.Setting("masterauth") == "" {
		s.Directives = append(s.Directives, set("masterauth", strconv.Quote(password)))
	}
	return s
}

// NewSentinel returns a sentinel that watches a master as the others do. The first one has a quorum of 1.
func (t Plan) NewSentinel(id, master string) backend.NodeSpec {
	g := t.GroupOf(master)
	peers := lists.Map(g.Sentinels, t.node)
	s := t.nodeLike(peers, master)
	s.ID, s.Sentinel = id, true
	watch := backend.Watch{Name: MyMaster, Quorum: 1}
	if len(peers) > 0 {
		watch = lists.First(peers[0].Watches, func(w backend.Watch) bool { return w.Name == g.Name })
	} else {
		s.Directives = lists.Filter(t.node(master).Directives, backend.Directive.IsForSentinelsToo)
		if password := t.node(master).Password(); password != "" {
			watch.Settings = []backend.Directive{set("auth-pass", strconv.Quote(password))}
		}
	}
	watch.Master = master
	s.Watches = []backend.Watch{watch}
	return s
}

// nodeLike returns a node with the directives that all peers share. It stands on the host with the fewest of them,
// but apart from master if it can. Its port follows theirs, if they have fixed ones.
func (t Plan) nodeLike(peers []backend.NodeSpec, master string) (s backend.NodeSpec) {
	if len(peers) == 0 {
		return s
	}
	s.Directives = lists.Filter(peers[0].Directives, func(d backend.Directive) bool {
		lacks := func(o backend.NodeSpec) bool { return !slices.Contains(o.Directives, d) }
		return !namesOneNode(d) && !slices.ContainsFunc(peers, lacks)
	})
	crowding := map[string]int{t.node(master).Host: len(peers)}
	for _, o := range peers {
		crowding[o.Host]++
		s.Port = max(s.Port, o.Port)
	}
	s.Host = slices.MinFunc(peers, func(a, b backend.NodeSpec) int { return crowding[a.Host] - crowding[b.Host] }).Host
	isTaken := func(o backend.NodeSpec) bool { return o.Port == s.Port }
	for s.Port != 0 && !s.HasOwnIP() && slices.ContainsFunc(t.Nodes, isTaken) {
		s.Port++
	}
	return s
}

// namesOneNode reports whether two nodes can't share a directive.
func namesOneNode(d backend.Directive) bool {
	line := strings.ToLower(d.Name + " " + d.Value)
	words := []string{"announce-ip", "announce-port", "announce-bus-port", "announce-hostname ", "myid ", "unixsocket "}
	return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(line, word) })
}

// Without returns the topology without a node, whose place others take. master is the present master of that node's
// group; "" in a cluster, where the heir matters only for the shape of the topology.
func (t Plan) Without(id, master string) Plan {
	removed := t.node(id)
	t = t.Clone()
	t.Nodes = slices.DeleteFunc(t.Nodes, func(s backend.NodeSpec) bool { return s.ID == id })
	heir := removed.Follows
	if heir == "" {
		heir = master
	}
	if heir == "" && removed.Cluster {
		heir = t.clusterHeir(removed.ID)
	}
	for i := range t.Nodes {
		s := &t.Nodes[i]
		switch {
		case s.ID == heir && removed.Follows == "":
			s.Follows, s.Slots = "", append(s.Slots, removed.Slots...)
		case s.Follows == removed.ID:
			s.Follows = heir
		}
		for j := range s.Watches {
			if s.Watches[j].Master == removed.ID {
				s.Watches[j].Master = heir
			}
		}
	}
	return t
}

// clusterHeir returns a replica of the master, or else another master.
func (t Plan) clusterHeir(master string) string {
	if replica := lists.First(t.Nodes, func(s backend.NodeSpec) bool { return s.Follows == master }); replica.ID != "" {
		return replica.ID
	}
	return lists.First(t.Nodes, func(s backend.NodeSpec) bool { return s.Cluster && s.Follows == "" }).ID
}

// MaxNodes is the largest number of nodes that a topology's text, or the command new-node, gives a lab.
const MaxNodes = maxNodes

// WithMaster returns the topology with a data node as the master of its group, outside of a cluster. If there is no
// such node, it changes nothing.
func (t Plan) WithMaster(id string) Plan {
	t = t.Clone()
	if nodes := t.GroupOf(id).Nodes; slices.Index(nodes, id) > 0 {
		t.replaceMaster(nodes[0], id)
	}
	return t
}
