package exercises

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/exercises/kit"
)

// ExpandWithoutRun fills in the placeholders of a lesson's text without a run, for reports on many learners. A node's address becomes its name, and a
// timeout comes from the topology. A value that differs from run to run becomes X.
func ExpandWithoutRun(ex kit.Exercise, text string) string {
	timeouts := map[string]string{"down-after": "down-after-milliseconds", "failover-timeout": "failover-timeout", "node-timeout": "cluster-node-timeout"}
	text = ex.WithDefaultRoles(text)
	for _, p := range kit.Placeholders(text) {
		kind, name := p[0], p[1]
		value := name
		if kind == "val" {
			value = "X"
			if directive := timeouts[name]; directive != "" {
				value = timeoutSetting(ex, directive)
			}
		}
		text = strings.ReplaceAll(text, "{"+kind+":"+name+"}", value)
	}
	return text
}

// timeoutSetting returns the last value that a lesson gives to a directive in milliseconds, or the directive's name if it gives none.
func timeoutSetting(ex kit.Exercise, directive string) string {
	t := ex.Topology()
	if ex.Short != nil { // as learners get it
		t = ex.Short(t)
	}
	value := directive
	for _, n := range t.Nodes {
		all := n.Directives
		for _, w := range n.Watches {
			all = slices.Concat(all, w.Settings)
		}
		for _, d := range all {
			if ms, err := strconv.Atoi(d.Value); err == nil && d.Name == directive {
				value = (time.Duration(ms) * time.Millisecond).String()
			}
		}
	}
	return value
}
