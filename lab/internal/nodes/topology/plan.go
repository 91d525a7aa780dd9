// Package topology builds, parses, validates and describes topologies. Package lab documents the shapes and their text.
package topology

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/client/clusteradmin"
)

// MyMaster is the usual name of a watched master.
const MyMaster = "mymaster"

// Plan has the fields of lab.Topology, so that each converts to the other.
type Plan struct {
	Name      string
	Nodes     []backend.NodeSpec
	PortBases []int
	Text      string
	TLS       bool
}

func set(name, value string) backend.Directive { return backend.Directive{Name: name, Value: value} }

// Clone returns a copy whose nodes can be changed.
func (t Plan) Clone() Plan {
	t.Nodes = slices.Clone(t.Nodes)
	for i := range t.Nodes {
		t.Nodes[i].Directives = slices.Clone(t.Nodes[i].Directives)
		t.Nodes[i].Watches = slices.Clone(t.Nodes[i].Watches)
		t.Nodes[i].Slots = slices.Clone(t.Nodes[i].Slots)
	}
	return t
}

// IsCluster reports whether the topology has nodes in cluster mode.
func (t Plan) IsCluster() bool {
	return slices.ContainsFunc(t.Nodes, func(s backend.NodeSpec) bool { return s.Cluster })
}

// errorNodeIDPrefix begins the ID of a node that no topology may have. The rest of the ID is what Validate returns, perhaps followed by
// errorChineseSeparator and the same in Chinese.
const errorNodeIDPrefix, errorChineseSeparator = "!", "\x00"

// deferredErrorOf returns the error that a mistaken node stands for, and nil for other nodes.
func deferredErrorOf(s backend.NodeSpec) error {
	text, is := strings.CutPrefix(s.ID, errorNodeIDPrefix)
	if !is {
		return nil
	}
	en, zh, _ := strings.Cut(text, errorChineseSeparator)
	return say.Errorf("%s", "%s", say.Text{En: en, Zh: zh})
}

// deferredError returns the error of the first mistaken node, or nil.
func (t Plan) deferredError() (err error) {
	for _, s := range t.Nodes {
		err = cmp.Or(err, deferredErrorOf(s))
	}
	return err
}

// withDeferredError adds a mistaken node that stands for err.
func (t Plan) withDeferredError(err error) Plan {
	id := errorNodeIDPrefix + err.Error() + errorChineseSeparator + say.In(say.Zh, err)
	t.Nodes = append(t.Nodes, backend.NodeSpec{ID: id})
	return t
}

// requireMinCount adds a mistaken node unless count is at least least.
func (t Plan) requireMinCount(what string, count, least int) Plan {
	if count < least {
		t.Nodes = append(t.Nodes, backend.NodeSpec{ID: fmt.Sprintf("%s%d %s in a topology: give at least %d", errorNodeIDPrefix, count, what, least)})
	}
	return t
}

// Single returns one node.
func Single() Plan { return Tree().withName("single") }

// OneToOne returns a master with one replica.
func OneToOne() Plan { return OneToMany(1).withName("one-to-one") }

// OneToMany returns a master with replicas.
func OneToMany(replicas int) Plan { return Tree(replicas).withName("one-to-many") }

// Tree returns a master whose replicas have replicas.
func Tree(fanout ...int) Plan {
	t := Plan{Name: "tree", Nodes: []backend.NodeSpec{{ID: nodeID(1)}}}
	level := t.Nodes
	for _, n := range fanout {
		t = t.requireMinCount("replicas", n, 0)
		var next []backend.NodeSpec
		for _, parent := range level {
			for range n {
				next = append(next, backend.NodeSpec{ID: nodeID(len(t.Nodes) + len(next) + 1), Follows: parent.ID})
			}
		}
		t.Nodes = append(t.Nodes, next...)
		level = next
	}
	return t
}

func nodeID(n int) string { return fmt.Sprintf("node-%d", n) }

func (t Plan) withName(name string) Plan {
	t.Name = name
	return t
}

// Cluster returns masters that share the slots equally, with replicas on other hosts.
func Cluster(masters, replicas int, directives ...backend.Directive) Plan {
	hosts := max(masters, replicas+1)
	t := Plan{Name: "cluster"}
	host := func(n int) string { return fmt.Sprintf("host-%d", n%hosts+1) }
	for m := range masters {
		t.Nodes = append(t.Nodes, backend.NodeSpec{
			ID: nodeID(m + 1), Cluster: true, Host: host(m),
			Slots: []view.Slots{clusteradmin.SlotsOfMaster(m, masters)},
		})
	}
	for round := 1; round <= replicas; round++ {
		for i := range masters { // in the order of hosts, as redis-cli --cluster create pairs the nodes
			m := ((i-round)%masters + masters) % masters
			t.Nodes = append(t.Nodes, backend.NodeSpec{
				ID: nodeID(len(t.Nodes) + 1), Cluster: true, Host: host(m + round), Follows: nodeID(m + 1),
			})
		}
	}
	return t.With(directives...).requireMinCount("masters", masters, 1).requireMinCount("replicas", replicas, 0)
}

// Sentinel returns a master with replicas and sentinels.
func Sentinel(sentinels, replicas int, settings ...backend.Directive) Plan {
	isForAll := func(d backend.Directive) bool {
		return d.IsForSentinelsToo() || d.IsDeploymentSetting() || isPlacement(d)
	}
	watch := backend.Watch{Name: MyMaster, Master: nodeID(1), Quorum: majorityOf(sentinels), Settings: slices.DeleteFunc(slices.Clone(settings), isForAll)}
	return OneToMany(replicas).withName("sentinel").WithSentinels(sentinels, watch).
		With(slices.DeleteFunc(slices.Clone(settings), func(d backend.Directive) bool { return !isForAll(d) })...)
}

func majorityOf(sentinels int) int { return sentinels/2 + 1 }

// WithSentinels adds n sentinels.
func (t Plan) WithSentinels(n int, watches ...backend.Watch) Plan {
	t = t.Clone().requireMinCount("sentinels", n, 1)
	watches = slices.Clone(watches)
	var errs []error
	for i := range watches {
		errs = append(errs, extractQuorumSetting(&watches[i], len(t.sentinels())+n))
	}
	for range n {
		t.Nodes = append(t.Nodes, t.WithCommonVersion(backend.NodeSpec{ID: fmt.Sprintf("sentinel-%d", len(t.sentinels())+1), Sentinel: true, Watches: watches}))
	}
	if err := cmp.Or(errs...); err != nil {
		return t.withDeferredError(err)
	}
	return t
}

// extractQuorumSetting moves the setting "quorum" to the field Quorum.
func extractQuorumSetting(w *backend.Watch, sentinels int) (err error) {
	w.Settings = slices.DeleteFunc(slices.Clone(w.Settings), func(d backend.Directive) bool {
		if !strings.EqualFold(d.Name, backend.QuorumSetting) {
			return false
		}
		if n, notNumber := strconv.Atoi(d.Value); notNumber == nil && n >= 1 && n <= sentinels {
			w.Quorum = n
		} else {
			err = say.Errorf("bad value %q for the setting quorum: give a number from 1 to %d, the number of sentinels",
				"设置 quorum 的值 %q 不对：应为 1 到 %d（哨兵的数量）之间的整数", d.Value, sentinels)
		}
		return true
	})
	return err
}

// With adds directives to the nodes that understand them. "hosts" and "zones" spread the nodes instead.
func (t Plan) With(directives ...backend.Directive) Plan {
	t = t.Clone()
	for i, s := range t.Nodes {
		for _, d := range directives {
			if !isPlacement(d) && (!s.Sentinel || d.IsForSentinelsToo()) {
				t.Nodes[i].Directives = append(t.Nodes[i].Directives, d)
			}
		}
	}
	return t.withPlacements(lists.Filter(directives, isPlacement))
}

// WithPassword returns the topology with a password for all data.
func (t Plan) WithPassword(password string) Plan {
	quoted := strconv.Quote(password)
	t = t.With(set("requirepass", quoted), set("masterauth", quoted))
	for _, n := range t.Nodes {
		for i := range n.Watches {
			n.Watches[i].Settings = append(slices.Clone(n.Watches[i].Settings), set("auth-pass", quoted))
		}
	}
	return t
}

// WithCommonVersion returns a new node with the version that all nodes of the topology speak, unless it names its own.
func (t Plan) WithCommonVersion(s backend.NodeSpec) backend.NodeSpec {
	if _, own := s.Speaks(); own || len(t.Nodes) == 0 {
		return s
	}
	common, _ := t.Nodes[0].Speaks()
	for _, o := range t.Nodes {
		if v, named := o.Speaks(); !named || v != common {
			return s
		}
	}
	s.Directives = slices.Concat([]backend.Directive{set(backend.SpeaksDirective, common.String())}, s.Directives)
	return s
}

// WithFreePorts leaves the ports to the backend.
func (t Plan) WithFreePorts() Plan {
	t = t.Clone()
	t.PortBases = nil
	for i := range t.Nodes {
		t.Nodes[i].Port = 0
	}
	return t
}

// WithHosts spreads the nodes over hosts.
func (t Plan) WithHosts(hosts ...string) Plan {
	t = t.Clone()
	for i := range t.Nodes {
		if len(hosts) > 0 {
			t.Nodes[i].Host = hosts[i%len(hosts)]
		}
	}
	spreadReplicas(t.Nodes)
	return t
}

// Places returns the zones, and then the hosts.
func (t Plan) Places() []string {
	zones, hosts := t.zonesAndHosts()
	return append(zones, hosts...)
}

func (t Plan) zonesAndHosts() (zones, hosts []string) {
	for _, s := range t.Nodes {
		zone, host, inZone := strings.Cut(s.Host, "/")
		if !inZone {
			zone, host = "", s.Host
		}
		if zone != "" && !slices.Contains(zones, zone) {
			zones = append(zones, zone)
		}
		if host != "" && !slices.Contains(hosts, host) {
			hosts = append(hosts, host)
		}
	}
	return zones, hosts
}

func (t Plan) sentinels() []backend.NodeSpec {
	return lists.Filter(t.Nodes, func(s backend.NodeSpec) bool { return s.Sentinel })
}
