package topology

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/lab/backend"
)

// The settings that say for how long a master must be silent until it counts as down, and Redis's defaults for them.
const (
	DownAfter          = "down-after-milliseconds"
	NodeTimeout        = "cluster-node-timeout"
	DefaultDownAfter   = 30 * time.Second
	DefaultNodeTimeout = 15 * time.Second
)

// FailureTimeout returns the shortest time after which a node considers a master down, and the name of its setting. Without sentinels and
// without a cluster, it returns "" and 0.
func (t Plan) FailureTimeout() (setting string, shortest time.Duration) {
	consider := func(name string, timeout time.Duration, directives []backend.Directive) {
		for _, d := range directives {
			if ms, _ := strconv.Atoi(strings.Trim(d.Value, `"`)); ms > 0 && strings.EqualFold(d.Name, name) {
				timeout = time.Duration(ms) * time.Millisecond
			}
		}
		if shortest == 0 || timeout < shortest {
			setting, shortest = name, timeout
		}
	}
	for _, n := range t.Nodes {
		if n.Cluster {
			consider(NodeTimeout, DefaultNodeTimeout, n.Directives)
		}
		for _, w := range n.Watches {
			consider(DownAfter, DefaultDownAfter, w.Settings)
		}
	}
	return setting, shortest
}

// WithShortWaits replaces the slow ones of Redis's defaults, and keeps what the topology sets. A master counts as down
// after timeout, and sentinels repeat a failed election sooner.
func (t Plan) WithShortWaits(timeout time.Duration) Plan {
	withDefault := func(directives []backend.Directive, name, value string) []backend.Directive {
		if slices.ContainsFunc(directives, func(own backend.Directive) bool { return strings.EqualFold(own.Name, name) }) {
			return directives
		}
		return append(slices.Clip(directives), set(name, value))
	}
	ms := func(d time.Duration) string { return strconv.FormatInt(d.Milliseconds(), 10) }
	t = t.Clone()
	for i, n := range t.Nodes {
		if n.Cluster {
			t.Nodes[i].Directives = withDefault(n.Directives, NodeTimeout, ms(timeout))
		} else if !n.Sentinel { // after a diskless sync, Redis holds back its stream for up to a second
			t.Nodes[i].Directives = withDefault(n.Directives, "repl-diskless-sync", "no")
		}
		for j, w := range n.Watches {
			settings := withDefault(w.Settings, DownAfter, ms(timeout))
			n.Watches[j].Settings = withDefault(settings, "failover-timeout", ms(3*timeout))
		}
	}
	return t
}
