package lab

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"redislab/lab/say"
)

// Role is what a node is for.
type Role string

// The roles of nodes.
const (
	Master       Role = "master"
	Replica      Role = "replica"
	SentinelRole Role = "sentinel"
)

// Directive is one line of a redis.conf: a name and its value, quoted as the file needs it.
type Directive struct{ Name, Value string }

// Set returns a Directive, for topologies in one line: lab.Sentinel(3, 2, lab.Set("down-after-milliseconds", "1500")).
// [Start] reports an unknown name or a bad value: see [Capabilities.CheckSettings].
func Set(name, value string) Directive { return Directive{Name: name, Value: value} }

// NodeSpec describes one node of a topology.
type NodeSpec struct {
	ID         string      // short name, shown to learners: letters, digits, '-', '_', '.'
	Port       int         // 0 means any free port
	Follows    string      // ID of the master it replicates; "" for a master
	Host       string      // label of the host on which it stands, with or without a rack; optional
	Directives []Directive // for this node's own configuration file
	Sentinel   bool        // it is a sentinel and keeps no data
	Watches    []Watch     // the masters that a sentinel monitors from the start
	ByName     bool        // a sentinel is started as "redis-sentinel FILE", not as "redis-server FILE --sentinel"
	Cluster    bool        // it is a node of the lab's cluster
	Slots      []Slots     // the slots that a master of a cluster has from the start
	Alone      bool        // it starts without knowing others, in a cluster also without slots and master; a sentinel finds the others by itself
}

// Role returns the role with which the node starts.
func (s NodeSpec) Role() Role {
	switch {
	case s.Sentinel:
		return SentinelRole
	case s.Follows == "":
		return Master
	}
	return Replica
}

// Topology is a set of nodes in display order, and which of them follow which.
type Topology struct {
	Name      string
	Nodes     []NodeSpec
	PortBases []int  // see WithPortsFrom
	Text      string // the text from which ParseTopology made it; "" for none
	TLS       bool   // see WithTLS
}

// mistaken begins the ID of a node that no topology may have. The rest of the ID is what Validate returns, perhaps followed by
// mistakenZh and the same in Chinese.
const mistaken, mistakenZh = "!", "\x00"

// mistake returns the error that a mistaken node stands for, and nil for other nodes.
func (s NodeSpec) mistake() error {
	text, is := strings.CutPrefix(s.ID, mistaken)
	if !is {
		return nil
	}
	en, zh, _ := strings.Cut(text, mistakenZh)
	return say.Errorf("%s", "%s", say.Text{En: en, Zh: zh})
}

// mistake returns the error of the first mistaken node, or nil.
func (t Topology) mistake() (err error) {
	for _, s := range t.Nodes {
		err = cmp.Or(err, s.mistake())
	}
	return err
}

// counted adds a mistaken node unless count is at least least.
func (t Topology) counted(what string, count, least int) Topology {
	if count < least {
		t.Nodes = append(t.Nodes, NodeSpec{ID: fmt.Sprintf("%s%d %s in a topology: give at least %d", mistaken, count, what, least)})
	}
	return t
}

// Single returns a topology of one node.
func Single() Topology { return Tree().named("single") }

// OneToOne returns a topology of a master with one replica.
func OneToOne() Topology { return OneToMany(1).named("one-to-one") }

// OneToMany returns a topology of a master with the given number of replicas.
func OneToMany(replicas int) Topology { return Tree(replicas).named("one-to-many") }

// Tree returns a topology of a master whose replicas have replicas: Tree(2, 1) has two replicas below the master, and one below each of
// them. As in every topology of this package, the nodes are "node-1", which is the master at the start, "node-2" and so on.
func Tree(fanout ...int) Topology {
	t := Topology{Name: "tree", Nodes: []NodeSpec{{ID: nodeID(1)}}}
	level := t.Nodes
	for _, n := range fanout {
		t = t.counted("replicas", n, 0)
		var next []NodeSpec
		for _, parent := range level {
			for range n {
				next = append(next, NodeSpec{ID: nodeID(len(t.Nodes) + len(next) + 1), Follows: parent.ID})
			}
		}
		t.Nodes = append(t.Nodes, next...)
		level = next
	}
	return t
}

func nodeID(n int) string { return fmt.Sprintf("node-%d", n) }

func (t Topology) named(name string) Topology {
	t.Name = name
	return t
}

// With returns the topology with more directives for every node that keeps data. Sentinels are left out, since they understand few of
// these directives. Only [Speaks] is for them too.
func (t Topology) With(directives ...Directive) Topology {
	t = t.clone()
	speaks, _ := cutSpeaks(directives)
	for i := range t.Nodes {
		if t.Nodes[i].Sentinel {
			t.Nodes[i].Directives = append(t.Nodes[i].Directives, speaks...)
		} else {
			t.Nodes[i].Directives = append(t.Nodes[i].Directives, directives...)
		}
	}
	return t
}

// protected returns the topology with a password for all data.
func (t Topology) protected(password string) Topology {
	quoted := strconv.Quote(password)
	t = t.With(Set("requirepass", quoted), Set("masterauth", quoted))
	for _, n := range t.Nodes {
		for i := range n.Watches {
			n.Watches[i].Settings = append(slices.Clone(n.Watches[i].Settings), Set("auth-pass", quoted))
		}
	}
	return t
}

// WithNode returns the topology with more directives for one node. An unknown ID is an error, which Validate reports.
func (t Topology) WithNode(id string, directives ...Directive) Topology {
	t = t.clone()
	for i := range t.Nodes {
		if t.Nodes[i].ID == id {
			t.Nodes[i].Directives = append(t.Nodes[i].Directives, directives...)
			return t
		}
	}
	// A node that follows itself is never valid, and the error names it.
	t.Nodes = append(t.Nodes, NodeSpec{ID: id, Follows: id, Directives: directives})
	return t
}

// WithPorts returns the topology on fixed ports: base, base+1 … in display order.
func (t Topology) WithPorts(base int) Topology {
	t = t.clone()
	t.PortBases = nil
	for i := range t.Nodes {
		t.Nodes[i].Port = base + i
	}
	return t
}

// View returns a picture of the topology before it runs.
func (t Topology) View() View {
	watchers := map[string]int{}
	for _, s := range t.Nodes {
		for _, w := range s.Watches {
			watchers[w.Name]++
		}
	}
	var v View
	for _, s := range t.Nodes {
		n := NodeView{ID: s.ID, Role: s.Role(), Host: s.Host, State: StatePlanned, MasterID: s.Follows, Lag: -1}
		if s.Sentinel {
			n.Sentinel = &SentinelView{}
		}
		for _, w := range s.Watches {
			n.Sentinel.Masters = append(n.Sentinel.Masters, WatchView{Name: w.Name, NodeID: w.Master, Quorum: w.Quorum, Voters: watchers[w.Name]})
		}
		v.Nodes = append(v.Nodes, n)
	}
	return v
}

func (t Topology) clone() Topology {
	t.Nodes = slices.Clone(t.Nodes)
	for i := range t.Nodes {
		t.Nodes[i].Directives = slices.Clone(t.Nodes[i].Directives)
		t.Nodes[i].Watches = slices.Clone(t.Nodes[i].Watches)
		t.Nodes[i].Slots = slices.Clone(t.Nodes[i].Slots)
	}
	return t
}

// Validate returns everything that is wrong with the topology.
func (t Topology) Validate() error {
	if len(t.Nodes) == 0 {
		return errors.New("topology has no nodes: use lab.Single() or name some")
	}
	var errs []error
	ids, ports := map[string]bool{}, map[int]string{}
	for _, s := range t.Nodes {
		if ids[s.ID] {
			errs = append(errs, fmt.Errorf("node %q: the ID is used twice", s.ID))
		}
		ids[s.ID] = true
		if s.Port != 0 && ports[s.Port] != "" {
			errs = append(errs, fmt.Errorf("node %q: port %d is already node %q's", s.ID, s.Port, ports[s.Port]))
		}
		ports[s.Port] = s.ID
		errs = append(errs, s.validate()...)
	}
	if err := t.validateVersions(); err != nil {
		errs = append(errs, err)
	}
	errs = append(errs, t.validateWatches()...)
	errs = append(errs, t.validateCluster()...)
	for _, s := range t.Nodes {
		if s.Follows != "" && s.Follows != s.ID && !ids[s.Follows] {
			errs = append(errs, fmt.Errorf("node %q follows %q, which is not in the topology", s.ID, s.Follows))
		}
	}
	if len(errs) == 0 {
		if _, err := t.startOrder(); err != nil {
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}

func (s NodeSpec) validate() []error {
	if err := s.mistake(); err != nil {
		return []error{err}
	}
	var errs []error
	if !validID(s.ID) {
		errs = append(errs, fmt.Errorf("node ID %q: use letters, digits, '-', '_' and '.', starting with a letter; names that start with \"client\" are for clients, \"lab\" is the lab's", s.ID))
	}
	if s.Follows != "" && s.Follows == s.ID {
		errs = append(errs, fmt.Errorf("node %q follows itself, or directives were given for a node that is not in the topology", s.ID))
	}
	if s.Port < 0 || s.Port > 65535 {
		errs = append(errs, fmt.Errorf("node %q: port %d is not between 0 (any free one) and 65535", s.ID, s.Port))
	}
	for _, d := range s.Directives {
		if d.Name == "" || strings.ContainsAny(d.Name+d.Value, "\r\n\x00") {
			errs = append(errs, fmt.Errorf("node %q: directive %q %q has no name, or a line break in it", s.ID, d.Name, d.Value))
		}
		if slices.Contains(ownDirectives(), strings.ToLower(d.Name)) {
			errs = append(errs, fmt.Errorf("node %q: the lab sets %q itself: use the fields of NodeSpec", s.ID, d.Name))
		}
	}
	return errs
}

// ownDirectives returns the directives that only the lab may set, because it relies on their values.
func ownDirectives() []string {
	return []string{"port", "bind", "dir", "logfile", "daemonize", "replicaof", "slaveof", "include",
		"cluster-enabled", "cluster-config-file", "cluster-port"}
}

func validID(id string) bool {
	if id == "" || len(id) > 64 || id == LabEnd || strings.HasPrefix(id, "client") {
		return false
	}
	for i, r := range id {
		letter := r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z'
		other := r >= '0' && r <= '9' || r == '-' || r == '_' || r == '.'
		if !letter && (i == 0 || !other) {
			return false
		}
	}
	return true
}

// startOrder returns the nodes in an order in which each master comes before its replicas, and sentinels come last.
func (t Topology) startOrder() ([]NodeSpec, error) {
	var order, sentinels []NodeSpec
	started := map[string]bool{}
	for _, s := range t.Nodes {
		if s.Sentinel {
			sentinels = append(sentinels, s)
		}
	}
	for len(order)+len(sentinels) < len(t.Nodes) {
		before := len(order)
		for _, s := range t.Nodes {
			if !s.Sentinel && !started[s.ID] && (s.Follows == "" || started[s.Follows]) {
				order = append(order, s)
				started[s.ID] = true
			}
		}
		if len(order) == before {
			return nil, fmt.Errorf("topology %q: nodes follow each other in a circle", t.Name)
		}
	}
	return append(order, sentinels...), nil
}
