package lab

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"redislab/lab/say"
)

// Watch is a master that a sentinel monitors: the line "sentinel monitor …" in the sentinel's configuration file, and the master's
// settings.
type Watch struct {
	Name     string      // what clients ask for
	Master   string      // ID of the node
	Quorum   int         // how many sentinels must consider it down
	Settings []Directive // {"down-after-milliseconds", "5000"} is the line "sentinel down-after-milliseconds <Name> 5000"
}

// MyMaster is the name of a watched master, unless a test chooses another one.
const MyMaster = "mymaster"

// Sentinel returns a topology of a master with replicas, and sentinels that watch the master as "mymaster" with their majority as quorum.
// The nodes are "node-1", which is the master at the start, "node-2" …, "sentinel-1" … The settings are those of Watch,
// "quorum" for another quorum, and [Speaks] for all nodes.
//
//	l := inproc.Run(t, lab.Sentinel(3, 2, lab.Set("down-after-milliseconds", "1500"), lab.Set("failover-timeout", "5000")))
//	l.Master(t).Kill()
//
// Now and then the sentinels vote for different candidates. Then they try again after twice the failover-timeout, which is three minutes
// unless you set it.
//
// Set down-after-milliseconds to 1200 or more, also with Redis's own sentinels. Sentinels dial a node once a second. With less, they may
// consider the new master down before they have reached it, and replace it too.
func Sentinel(sentinels, replicas int, settings ...Directive) Topology {
	speaks, settings := cutSpeaks(settings)
	t := OneToMany(replicas).With(speaks...)
	t.Name = "sentinel"
	return t.WithSentinels(sentinels, Watch{Name: MyMaster, Master: t.Nodes[0].ID, Quorum: majorityOf(sentinels), Settings: settings})
}

func majorityOf(sentinels int) int { return sentinels/2 + 1 }

// WithSentinels returns the topology with n more sentinels, "sentinel-1" …, each of which watches all the given masters. A setting
// "quorum" in a Watch replaces its Quorum.
func (t Topology) WithSentinels(n int, watches ...Watch) Topology {
	t = t.clone().counted("sentinels", n, 1)
	watches = slices.Clone(watches)
	var errs []error
	for i := range watches {
		errs = append(errs, watches[i].takeQuorum(t.sentinels()+n))
	}
	for range n {
		t.Nodes = append(t.Nodes, t.joining(NodeSpec{ID: fmt.Sprintf("sentinel-%d", t.sentinels()+1), Sentinel: true, Watches: watches}))
	}
	if err := cmp.Or(errs...); err != nil {
		t.Nodes = append(t.Nodes, NodeSpec{ID: mistaken + err.Error() + mistakenZh + say.In(say.Zh, err)})
	}
	return t
}

// quorumSetting is a setting of SENTINEL SET. In a configuration file the quorum is a part of the line "sentinel monitor".
const quorumSetting = "quorum"

// takeQuorum moves the setting "quorum" to the field Quorum.
func (w *Watch) takeQuorum(sentinels int) (err error) {
	w.Settings = slices.DeleteFunc(slices.Clone(w.Settings), func(d Directive) bool {
		if !strings.EqualFold(d.Name, quorumSetting) {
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

func (t Topology) sentinels() int {
	n := 0
	for _, s := range t.Nodes {
		if s.Sentinel {
			n++
		}
	}
	return n
}

// WithSplitPorts returns the topology on fixed ports: data nodes from one base upwards and sentinels from another, for example 8001 and
// 19001.
func (t Topology) WithSplitPorts(data, sentinels int) Topology {
	t = t.clone()
	for i := range t.Nodes {
		if t.Nodes[i].Sentinel {
			t.Nodes[i].Port = sentinels
			sentinels++
			continue
		}
		t.Nodes[i].Port = data
		data++
	}
	return t
}

// WithFreePorts returns the topology with any free port for every node.
func (t Topology) WithFreePorts() Topology {
	t = t.clone()
	t.PortBases = nil
	for i := range t.Nodes {
		t.Nodes[i].Port = 0
	}
	return t
}

func (t Topology) validateWatches() []error {
	var errs []error
	kind := map[string]Role{}
	for _, s := range t.Nodes {
		kind[s.ID] = s.Role()
	}
	for _, s := range t.Nodes {
		if !s.Sentinel && len(s.Watches) > 0 {
			errs = append(errs, fmt.Errorf("node %q watches a master but is no sentinel", s.ID))
		}
		if !s.Sentinel && s.ByName {
			errs = append(errs, fmt.Errorf("node %q is no sentinel: ByName is for those", s.ID))
		}
		if s.Sentinel && s.Follows != "" {
			errs = append(errs, fmt.Errorf("sentinel %q follows %q: a sentinel has no data to replicate; use Watches", s.ID, s.Follows))
		}
		if kind[s.Follows] == SentinelRole {
			errs = append(errs, fmt.Errorf("node %q follows %q, which is a sentinel", s.ID, s.Follows))
		}
		names := map[string]bool{}
		for _, w := range s.Watches {
			if names[w.Name] {
				errs = append(errs, fmt.Errorf("sentinel %q: the name %q is used twice", s.ID, w.Name))
			}
			names[w.Name] = true
			errs = append(errs, w.validate(s.ID, kind[w.Master])...)
		}
	}
	return errs
}

func (w Watch) validate(sentinel string, kind Role) []error {
	var errs []error
	if w.Name == "" || strings.ContainsAny(w.Name, " \t\r\n\"'\x00") {
		errs = append(errs, fmt.Errorf("sentinel %q: %q is no name for a master", sentinel, w.Name))
	}
	if w.Quorum < 1 {
		errs = append(errs, fmt.Errorf("sentinel %q: the quorum for %q is %d, must be 1 or more", sentinel, w.Name, w.Quorum))
	}
	if kind != Master && kind != Replica {
		errs = append(errs, fmt.Errorf("sentinel %q watches %q, which is no data node of the topology", sentinel, w.Master))
	}
	for _, d := range w.Settings {
		if d.Name == "" || strings.ContainsAny(d.Name+d.Value, "\r\n\x00") {
			errs = append(errs, fmt.Errorf("sentinel %q: setting %q %q of %q has no name, or a line break in it", sentinel, d.Name, d.Value, w.Name))
		}
	}
	return errs
}
