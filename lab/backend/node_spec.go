package backend

import (
	"strings"

	"redislab/lab/view"
	"redislab/node/resp"
)

// NodeSpec describes one node of a topology.
type NodeSpec struct {
	ID         string       // short name, shown to learners: letters, digits, '-', '_', '.'
	Port       int          // 0 means any free port
	Follows    string       // ID of the master it replicates; "" for a master
	Host       string       // label of the host on which it stands, with or without a rack; optional
	Directives []Directive  // for this node's own configuration file
	Sentinel   bool         // it is a sentinel and keeps no data
	Watches    []Watch      // the masters that a sentinel monitors from the start
	ByName     bool         // a sentinel is started as "redis-sentinel FILE", not as "redis-server FILE --sentinel"
	Cluster    bool         // it is a node of the lab's cluster
	Slots      []view.Slots // the slots that a master of a cluster has from the start
	Alone      bool         // it starts without knowing others, in a cluster also without slots and master; a sentinel finds the others by itself
}

// Role returns the role with which the node starts.
func (s NodeSpec) Role() view.Role {
	switch {
	case s.Sentinel:
		return view.SentinelRole
	case s.Follows == "":
		return view.Master
	}
	return view.Replica
}

// Password returns the value of the node's requirepass directive, or "" if it has none.
func (s NodeSpec) Password() string {
	p := ""
	for _, d := range s.Directives {
		if strings.EqualFold(d.Name, "requirepass") {
			p = d.Value
			if words, ok := resp.SplitArgs(d.Value); ok && len(words) == 1 {
				p = words[0]
			}
		}
	}
	return p
}

// Directive is one line of a redis.conf: a name and its value, quoted as the file needs it.
type Directive struct{ Name, Value string }

// Watch is a master that a sentinel monitors: the line "sentinel monitor …" in the sentinel's configuration file, and the master's
// settings.
type Watch struct {
	Name     string      // what clients ask for
	Master   string      // ID of the node
	Quorum   int         // how many sentinels must consider it down
	Settings []Directive // {"down-after-milliseconds", "5000"} is the line "sentinel down-after-milliseconds <Name> 5000"
}
