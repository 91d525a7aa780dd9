// Package replkit holds the directives, actions and checks that the lessons about replicas and sentinels share. Unless
// a function takes a node or a name, it is about node-1, or about the master named lab.MyMaster.
//
//	step := kit.Step{Do: replkit.MarkLatestPSync, Checks: []kit.Check{replkit.PSyncHasMasterID()}}
package replkit

import (
	"redislab/lab"
	"redislab/lab/backend"
)

const node1, node2, node3 = "node-1", "node-2", "node-3"

// WithMasters adds masters that know no other node to a topology.
func WithMasters(t lab.Topology, ids ...string) lab.Topology {
	for _, id := range ids {
		t.Nodes = append(t.Nodes, backend.NodeSpec{ID: id})
	}
	return t
}

// SlowLogAll makes nodes record every command they receive in the slow log, including PSYNC. Redis offers nothing closer to a wire
// trace.
func SlowLogAll() []backend.Directive {
	return []backend.Directive{{Name: "slowlog-log-slower-than", Value: "0"}, {Name: "slowlog-max-len", Value: "20000"}}
}

// NoReplPings keeps the master's pings out of the replication stream, so that offsets only change when somebody writes.
func NoReplPings() []backend.Directive {
	return []backend.Directive{{Name: "repl-ping-replica-period", Value: "3600"}, {Name: "repl-timeout", Value: "86400"}}
}

// With adds groups of directives to a topology.
func With(t lab.Topology, groups ...[]backend.Directive) lab.Topology {
	for _, g := range groups {
		t = t.With(g...)
	}
	return t
}

// NoAutoSave prevents nodes from saving on their own. By default they save five minutes after a hundred changes, and learners may
// read for that long.
func NoAutoSave() []backend.Directive { return []backend.Directive{{Name: "save", Value: `""`}} }

// EnableDebug allows the DEBUG command.
func EnableDebug() []backend.Directive {
	return []backend.Directive{{Name: "enable-debug-command", Value: "yes"}}
}
