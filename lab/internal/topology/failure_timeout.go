package topology

import (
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
