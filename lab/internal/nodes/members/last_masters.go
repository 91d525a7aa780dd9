package members

import (
	"maps"
	"path/filepath"
	"slices"
	"sync"

	"redislab/lab/base/lists"
	"redislab/lab/internal/nodes/topology"
	"redislab/lab/say"
	"redislab/lab/view"
)

// LastMasters records the master of each group in a kept folder. It names nodes by their IDs, which outlast their
// addresses. A cluster needs no record, since its nodes.conf files have such IDs. It is safe for concurrent use.
type LastMasters struct {
	mu          sync.Mutex
	file        mastersFile     // the zero value until Open
	successions []succession    // later ones take precedence
	deposed     map[string]bool // replaced masters that haven't been seen as replicas since
	isFollowing bool
}

// succession is the present master of a group, and those before it.
type succession struct {
	Master string   `json:"master"`
	Former []string `json:"former,omitempty"`
	// Claims is what each sentinel's file said when Master was recorded. Only another claim is news.
	Claims map[string]string `json:"sentinel_claims,omitempty"`
}

// Open reads the record in dir, and returns the plan with the last masters. It records what the sentinels have chosen,
// because a start that fails may leave files whose addresses no longer match.
func (m *LastMasters) Open(
	dir string, plan topology.Plan, choices map[string]topology.SentinelChoice,
) (_ topology.Plan, notices []Notice, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.file, m.deposed = mastersFile{path: filepath.Join(dir, MastersFileName)}, map[string]bool{}
	if m.successions, err = m.file.read(); err != nil {
		text := say.Textf("the lab starts without the masters in %s, which it can't use: %s",
			"无法使用 %s，实验环境启动时不会沿用其中记录的主节点：%s", m.file.path, err)
		notices = append(notices, Notice{Text: text})
	}
	started := plan
	for _, g := range replicatedGroups(plan) {
		s := m.successionOf(plan, g)
		s.learn(choices[g.Name])
		started = started.WithMasterReplaced(g.Nodes[0], s.Master)
	}
	return started, notices, m.file.write(m.successions)
}

// Follow notes that all nodes have started, so their roles count from now on. It reports whether there is a record.
func (m *LastMasters) Follow() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.isFollowing = m.file.path != ""
	return m.isFollowing
}

// IsFollowing reports whether Update has anything to record for a plan.
func (m *LastMasters) IsFollowing(plan topology.Plan) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.isFollowing && len(replicatedGroups(plan)) > 0
}

// Update records the masters that the sentinels have chosen, or that the nodes have followed since.
func (m *LastMasters) Update(scene Scene, choices map[string]topology.SentinelChoice) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, g := range replicatedGroups(scene.Plan) {
		s := *m.successionOf(scene.Plan, g)
		before := s.Master
		s.learn(choices[g.Name])
		m.depose(before, s.Master)
		m.observe(&s, scene.View, g)
		m.successions = slices.DeleteFunc(m.successions, func(o succession) bool { return o.names(g.Nodes...) })
		m.successions = append(m.successions, s)
	}
	return m.file.write(m.successions)
}

// CopyTo writes the record into a folder with copies of the nodes' folders, if there is anything to record.
func (m *LastMasters) CopyTo(dir string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	copied := mastersFile{path: filepath.Join(dir, MastersFileName)}
	return copied.write(m.successions)
}

// observe gives a group the master that its nodes follow. A replaced master doesn't get its role back by outliving the
// new one, whose writes it lacks.
func (m *LastMasters) observe(s *succession, v view.View, g view.Group) {
	master := followedMaster(v, g)
	isOutdated := m.deposed[master] && !v.Node(s.Master).Answers()
	if master != "" && !isOutdated {
		m.depose(s.Master, master)
		s.promote(master)
	}
	for _, id := range g.Nodes {
		if n := v.Node(id); n.Answers() && n.Role == view.Replica {
			delete(m.deposed, id)
		}
	}
}

func (m *LastMasters) depose(old, master string) {
	m.deposed[old] = true
	delete(m.deposed, master)
}

// successionOf returns the entry for a group. An entry counts only if the plan's master is one of its masters.
// Otherwise the user has chosen another one, and gets a new entry, which takes precedence only after Update.
func (m *LastMasters) successionOf(plan topology.Plan, g view.Group) *succession {
	for i, s := range slices.Backward(m.successions) {
		if s.names(g.Nodes[0]) && canLead(plan, g, s.Master) {
			return &m.successions[i]
		}
	}
	m.successions = slices.Insert(m.successions, 0, succession{Master: g.Nodes[0]})
	return &m.successions[0]
}

// canLead reports whether a node may be a group's master. Sentinels may promote a node that has joined by hand.
func canLead(plan topology.Plan, g view.Group, id string) bool {
	s := specOf(plan.Nodes, id)
	isDataNode := s.ID != "" && !s.Sentinel && !s.Cluster
	return slices.Contains(g.Nodes, id) || (isDataNode && len(g.Sentinels) > 0)
}

// names reports whether one of the nodes is or was the master.
func (s succession) names(ids ...string) bool {
	return slices.ContainsFunc(ids, func(id string) bool { return id == s.Master || slices.Contains(s.Former, id) })
}

func (s *succession) promote(id string) {
	if id != s.Master {
		s.Master, s.Former = id, append(without(s.Former, id), s.Master)
	}
}

// learn takes the sentinels' choice, unless the record has seen it before.
func (s *succession) learn(c topology.SentinelChoice) {
	isNews := c.Master != ""
	for id, claim := range c.Claims {
		if claim == c.Latest && claim == s.Claims[id] {
			isNews = false
		}
	}
	if isNews {
		s.promote(c.Master)
	}
	if s.Claims == nil {
		s.Claims = map[string]string{}
	}
	maps.Copy(s.Claims, c.Claims)
}

// replicatedGroups returns the groups whose master can be replaced.
func replicatedGroups(plan topology.Plan) []view.Group {
	return lists.Filter(plan.Groups(), func(g view.Group) bool { return len(g.Nodes)+len(g.Sentinels) > 1 })
}

// followedMaster returns the node that all other running nodes of a group replicate, directly or through each other.
// It returns "" if there is no such node, or if it has no replica. Dead and frozen nodes have no say.
func followedMaster(v view.View, g view.Group) string {
	running := lists.Filter(lists.Map(g.Nodes, v.Node), func(n view.NodeView) bool { return n.State == view.StateUp })
	master := lists.First(running, func(n view.NodeView) bool { return n.Role == view.Master }).ID
	dissents := func(n view.NodeView) bool { return topOf(v, n) != master }
	if len(running) < 2 || slices.ContainsFunc(running, dissents) {
		return ""
	}
	return master
}

// topOf returns the master at the top of a node's chain; "" if a node on the way doesn't answer.
func topOf(v view.View, n view.NodeView) string {
	for range v.Nodes { // replicas may form a circle
		switch {
		case !n.Answers() || n.RunID == "": // before its first answer, a view shows the topology's role
			return ""
		case n.Role == view.Master:
			return n.ID
		}
		n = v.Node(n.MasterID)
	}
	return ""
}
