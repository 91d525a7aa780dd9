package members

import (
	"cmp"
	"errors"
	"slices"
	"strconv"

	"redislab/lab/backend"
	"redislab/lab/backend/netfault"
	"redislab/lab/base/lists"
	"redislab/lab/internal/nodes/topology"
	"redislab/lab/say"
	"redislab/lab/view"
)

// Request is what new-node asks for.
type Request struct {
	ID     string
	Role   view.Role // Master stands for an empty node of the cluster
	Master string    // the ID of the node to follow or watch
}

// CheckRoom returns an error if the lab has too many nodes, or if the name is taken. usedNames has the IDs of all
// nodes that the lab ever had, and the names in its folder.
func CheckRoom(plan topology.Plan, r Request, usedNames []string) error {
	if len(plan.Nodes) >= topology.MaxNodes {
		return say.Errorf("the lab has %d nodes, which is the most that it can run",
			"实验环境已有 %d 个节点，达到了上限", len(plan.Nodes))
	}
	if slices.Contains(slices.Concat(usedNames, plan.Places(), []string{"endpoint"}), r.ID) {
		return say.Errorf("the name %s is or was in use: choose another one, such as %s",
			"名称 %s 已被使用过：请换一个，例如 %s", r.ID, topology.NextID(r.Role, usedNames))
	}
	return nil
}

// CheckSpec returns a further node with the version of the others, or an error if the lab can't run it.
func CheckSpec(plan topology.Plan, s backend.NodeSpec, can backend.Capabilities) (backend.NodeSpec, error) {
	t := plan.Clone()
	for i := range t.Nodes { // they may have other roles by now, and their first masters may have been removed
		t.Nodes[i].Follows, t.Nodes[i].Slots, t.Nodes[i].Watches = "", nil, nil
	}
	s = t.WithCommonVersion(s)
	t.Nodes = append(t.Nodes, s)
	if err := errors.Join(t.Validate(), can.CheckVersions(s), can.CheckSettings(s)); err != nil {
		return s, say.Errorf("adding node %q: %w", "添加节点 %q：%w", s.ID, err)
	}
	return s, nil
}

// SpecFor returns the node that a request asks for.
func (s Scene) SpecFor(r Request) (backend.NodeSpec, error) {
	if r.Role == view.Master && !s.Plan.IsCluster() {
		return backend.NodeSpec{}, say.Errorf("only a cluster takes an empty node: try `new-node replica-of master`",
			"只有集群能添加空节点：请试试 `new-node replica-of master`")
	}
	if r.Role == view.Master {
		return s.Plan.NewClusterNode(r.ID, ""), nil
	}
	if err := s.checkTakesFollowers(r.Master); err != nil {
		return backend.NodeSpec{}, err
	}
	switch inCluster := s.spec(r.Master).Cluster; {
	case inCluster && r.Role == view.SentinelRole:
		return backend.NodeSpec{}, say.Errorf("a cluster has no sentinels: its masters elect a replica themselves",
			"集群不使用哨兵：由主节点自己选举从节点")
	case inCluster:
		return s.Plan.NewClusterNode(r.ID, r.Master), nil
	case r.Role == view.Replica:
		return s.Plan.NewReplica(r.ID, r.Master), nil
	}
	spec := s.Plan.NewSentinel(r.ID, r.Master)
	for _, id := range s.Plan.GroupOf(r.Master).Sentinels { // SENTINEL SET may have changed the quorum
		if w := s.View.Node(id).Sentinel.Master(spec.Watches[0].Name); w != nil {
			spec.Watches[0].Quorum = w.Quorum
		}
	}
	return spec, nil
}

// checkTakesFollowers returns an error unless the node is a master that is going to stay one. An empty replica must
// not win an election, and a new sentinel must not bring back a replaced master.
func (s Scene) checkTakesFollowers(id string) error {
	seen, inCluster := s.View.Node(id), s.spec(id).Cluster
	chosen, _ := s.MasterOf(id) // it names no node if there is no single master
	switch {
	case !seen.Answers():
		return say.Errorf("%s does not answer", "%s 没有响应", id)
	case seen.Role != view.Master:
		return say.Errorf("%s is not a master", "%s 不是主节点", id)
	case IsEndangered(s.View, id):
		return say.Errorf("a failover may replace %s", "故障转移可能会替换 %s", id)
	case inCluster && s.View.WithoutOutsiders().Node(id).ID == "":
		return say.Errorf("%s is not in the cluster yet: try `add-node %[1]s`",
			"%s 还没有加入集群：请试试 `add-node %[1]s`", id)
	case !inCluster && slices.Contains(chosen.Deposed, id):
		return say.Errorf("%s has replaced %s", "%s 已取代 %s", chosen.Node, id)
	}
	return nil
}

// Model returns the node whose password a requested node should have; "" if none answers.
func (s Scene) Model(r Request) string {
	if r.Master != "" {
		return r.Master
	}
	return lists.First(s.View.MastersExcept(""), view.NodeView.Answers).ID
}

// WithPassword returns a new node with the password that its master has got since the lab's start; "" for none.
func WithPassword(s backend.NodeSpec, password string) backend.NodeSpec {
	s.Watches = slices.Clone(s.Watches)
	for i, w := range s.Watches {
		s.Watches[i].Settings = withSetting(w.Settings, "auth-pass", password)
	}
	if !s.Sentinel {
		s.Directives = withSetting(withSetting(s.Directives, "requirepass", password), "masterauth", password)
	}
	return s
}

// PasswordOf returns the password that a data node demands, or that a sentinel gives its first master.
func PasswordOf(s backend.NodeSpec) string {
	if len(s.Watches) == 0 {
		return s.Password()
	}
	given := lists.First(s.Watches[0].Settings, func(d backend.Directive) bool { return d.Name == "auth-pass" })
	return backend.NodeSpec{Directives: []backend.Directive{{Name: "requirepass", Value: given.Value}}}.Password()
}

// withSetting replaces a directive. An empty value removes it.
func withSetting(list []backend.Directive, name, value string) []backend.Directive {
	list = lists.Filter(list, func(d backend.Directive) bool { return d.Name != name })
	if value == "" {
		return list
	}
	return append(list, backend.Directive{Name: name, Value: strconv.Quote(value)})
}

// Fulfills reports whether a node that is there already is the one that a request asks for. A failover may have made
// it the master since.
func (s Scene) Fulfills(r Request) bool {
	switch {
	case r.Role == view.Master:
		return true
	case s.spec(r.ID).Cluster:
		return s.shardOf(r.ID) == s.shardOf(r.Master)
	}
	return slices.Contains(s.Plan.GroupOf(r.ID).Nodes, r.Master)
}

func (s Scene) shardOf(id string) string {
	if seen := s.View.Node(id); seen.Role == view.Replica {
		return cmp.Or(seen.MasterID, id)
	}
	return id
}

// HasFreePorts reports whether a node can have the port of its spec, and in a cluster also the port of its bus.
func HasFreePorts(s backend.NodeSpec, isFree func(port int) bool) bool {
	if s.Port == 0 || s.HasOwnIP() {
		return true
	}
	return isFree(s.Port) && (!s.Cluster || isFree(s.Port+netfault.BusOffset))
}
