package course

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/exercises/kit"
)

// RoleDefault is the default value of a kit.Role.
type RoleDefault struct{ Placeholder, Value string }

// Expand fills in the placeholders of one of the lesson's texts without a run. A node's address becomes its name, and a
// timeout comes from the topology. A value that differs from run to run becomes X.
func (l Lesson) Expand(text string) string {
	timeouts := map[string]string{"down-after": "down-after-milliseconds", "failover-timeout": "failover-timeout", "node-timeout": "cluster-node-timeout"}
	for _, role := range l.Roles {
		text = strings.ReplaceAll(text, role.Placeholder, role.Value)
	}
	for _, p := range kit.Placeholders(text) {
		kind, name := p[0], p[1]
		value := name
		if kind == "val" {
			value = "X"
			if directive := timeouts[name]; directive != "" {
				value = l.timeoutSetting(directive)
			}
		}
		text = strings.ReplaceAll(text, "{"+kind+":"+name+"}", value)
	}
	return text
}

// timeoutSetting returns the last value that a lesson gives to a directive in milliseconds, or the directive's name if it gives none.
func (l Lesson) timeoutSetting(directive string) string {
	t := l.Topology()
	if l.Short != nil { // as learners get it
		t = l.Short(t)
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
