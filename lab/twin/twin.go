package twin

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"redislab/lab"
	"redislab/lab/base/lists"
	"redislab/lab/evidence"
	"redislab/lab/say"
	"redislab/lab/view"
)

// Twin is the model of one deployment: a cluster, or a master with its replicas and sentinels.
type Twin struct {
	MasterName  string          `json:"master_name,omitempty"` // by which sentinels know the master; "" in a cluster
	IsCluster   bool            `json:"cluster,omitempty"`
	Nodes       []*Node         `json:"nodes"` // masters first, sentinels last
	Assumptions []Assumption    `json:"assumptions"`
	Unseen      []evidence.Text `json:"unseen"`                // what the input can't show, and could change the verdict
	DropsNames  bool            `json:"drops_names,omitempty"` // a dead node's host name doesn't resolve, as in Compose

	// Warning must precede all advice. It is zero unless a master of the original may have restarted without its data.
	Warning evidence.Text `json:"warning,omitzero"`

	original *observation // of the input; nil for a twin that Build hasn't made
	origin   origin
}

// Node is a server or a sentinel of a twin.
type Node struct {
	ID       string            `json:"id"`
	Name     string            `json:"name,omitempty"` // in the evidence
	Role     view.Role         `json:"role"`
	Master   string            `json:"master,omitempty"` // the ID of the node that it replicates
	Slots    []view.Slots      `json:"slots,omitempty"`
	Zone     string            `json:"zone,omitempty"`
	Host     string            `json:"host,omitempty"` // "" for a host of its own
	IsDown   bool              `json:"down,omitempty"` // it is down in the evidence, and stays down in every trial
	Settings map[string]string `json:"settings"`       // at its start. A directive that may be repeated has a line for each value
	State    State             `json:"state,omitzero"`
}

// State is what has happened to a node since its start. Every trial begins with it.
type State struct {
	Changed        map[string]string `json:"changed,omitempty"` // settings that differ from its file
	CannotSave     bool              `json:"cannot_save,omitempty"`
	HasNoSnapshot  bool              `json:"no_snapshot,omitempty"`  // although it has save points
	HasOldSnapshot bool              `json:"old_snapshot,omitempty"` // it has no append-only file, and a change for every fifth key is unsaved
	IsUnlinked     bool              `json:"unlinked,omitempty"`     // it can't replicate, and its settings don't explain that
	IsEmpty        bool              `json:"empty,omitempty"`        // it is a replica that has never synced
	CutFrom        []string          `json:"cut_from,omitempty"`     // the running nodes that it considers down
}

// Assumption is something that the input doesn't show.
type Assumption struct {
	Text  evidence.Text `json:"text"`
	Nodes []string      `json:"nodes,omitempty"` // to which it applies; none for the whole twin
}

func textf(en, zh string, args ...any) evidence.Text {
	return evidence.Text(say.Textf(en, zh, args...))
}

// assume records an assumption, once for all nodes that share it.
func (t *Twin) assume(text evidence.Text, ids ...string) {
	i := slices.IndexFunc(t.Assumptions, func(a Assumption) bool { return a.Text == text })
	if i < 0 {
		i, t.Assumptions = len(t.Assumptions), append(t.Assumptions, Assumption{Text: text})
	}
	t.Assumptions[i].Nodes = append(t.Assumptions[i].Nodes, ids...)
}

func (t *Twin) clone() *Twin {
	c := *t
	c.Nodes = []*Node{}
	for _, n := range t.Nodes {
		own := *n
		own.Settings, own.State.Changed = maps.Clone(n.Settings), maps.Clone(n.State.Changed)
		c.Nodes = append(c.Nodes, &own)
	}
	return &c
}

func (n *Node) isSentinel() bool { return n.Role == view.SentinelRole }

// servesWrites reports whether the node is a master that clients write to.
func (t *Twin) servesWrites(n *Node) bool {
	return n.Role == view.Master && (!t.IsCluster || len(n.Slots) > 0)
}

func (t *Twin) masters() []*Node   { return lists.Filter(t.Nodes, t.servesWrites) }
func (t *Twin) sentinels() []*Node { return lists.Filter(t.Nodes, (*Node).isSentinel) }
func running(all []*Node) []*Node  { return lists.Filter(all, func(n *Node) bool { return !n.IsDown }) }

func (t *Twin) replicasOf(m *Node) []*Node {
	return lists.Filter(t.Nodes, func(n *Node) bool { return n.Master == m.ID && !n.IsDown })
}

func (t *Twin) servers() []*Node {
	return lists.Filter(t.Nodes, func(n *Node) bool { return !n.isSentinel() })
}

// shardOf returns a master, and then the running servers that have its data.
func (t *Twin) shardOf(m *Node) []*Node {
	shard := []*Node{m}
	for _, n := range t.replicasOf(m) {
		shard = append(shard, t.shardOf(n)...)
	}
	return shard
}

// node returns nil for an unknown ID.
func (t *Twin) node(id string) *Node {
	return lists.First(t.Nodes, func(n *Node) bool { return n.ID == id })
}

func listOf(nodes []*Node) string { return strings.Join(idsOf(nodes), ", ") }

func idsOf(nodes []*Node) (ids []string) {
	return lists.Map(nodes, func(n *Node) string { return n.ID })
}

// Topology returns the twin for a lab, or an error for a setting that no lab takes. Nodes that are down in the evidence start like the others.
// A deployment whose master can't start has a twin without nodes, and the error says why.
func (t *Twin) Topology() (lab.Topology, error) {
	if t.cannotStart() {
		return lab.Topology{}, t.errNoNodes()
	}
	return lab.ParseTopology(t.String())
}

func (t *Twin) cannotStart() bool { return len(t.Nodes) == 0 && len(t.origin.flaws) > 0 }

// String returns the twin as [lab.ParseTopology] reads it. The first line has the settings in which the nodes agree.
func (t *Twin) String() string {
	common := map[string]string{}
	for _, n := range t.Nodes {
		for name, value := range n.Settings {
			if !isOwn(name) && !slices.ContainsFunc(t.Nodes, func(o *Node) bool {
				own, has := o.Settings[name]
				return o.takes(name) && (!has || own != value)
			}) {
				common[name] = value
			}
		}
	}
	text := "nodes" + settingWords(common, nil)
	for _, n := range t.Nodes {
		text += "\nnode " + n.ID + " " + t.roleWords(n)
		if n.Zone != "" {
			text += " zone=" + n.Zone
		}
		if n.Host != "" {
			text += " host=" + n.Host
		}
		text += settingWords(n.Settings, common)
	}
	return text
}

func (t *Twin) roleWords(n *Node) string {
	switch {
	case n.isSentinel():
		return "watches=" + t.MasterName + ":" + t.Nodes[0].ID
	case n.Master != "":
		return "replica-of=" + n.Master
	case t.IsCluster:
		return "master slots=" + cmp.Or(view.FormatSlots(n.Slots), "none")
	}
	return "master"
}

func settingWords(settings, except map[string]string) (words string) {
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		if _, isLeftOut := except[name]; !isLeftOut {
			for value := range strings.SplitSeq(settings[name], "\n") {
				words += " " + settingWord(name, value)
			}
		}
	}
	return words
}

func settingWord(name, value string) string {
	if value == "" || strings.Contains(value, " ") {
		return fmt.Sprintf("%s=%q", name, value)
	}
	return name + "=" + value
}
