package exercises_test

import (
	"slices"
	"strings"
	"testing"

	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/lab/backend"
)

// topologyKindOf returns the kind of a lesson's topology.
func topologyKindOf(ex kit.Exercise) string {
	nodes := ex.Topology().Nodes
	switch {
	case slices.ContainsFunc(nodes, func(n backend.NodeSpec) bool { return n.Cluster }):
		return "cluster"
	case slices.ContainsFunc(nodes, func(n backend.NodeSpec) bool { return n.Sentinel }):
		return "sentinel"
	case len(nodes) > 1:
		return "replicas"
	}
	return "single"
}

func TestPathTakesTheTopologiesInOrder(t *testing.T) {
	var got []string
	for _, ex := range exercises.Path().Lessons {
		if !ex.Challenge {
			got = append(got, topologyKindOf(ex))
		}
	}
	if got, want := slices.Compact(got), []string{"single", "replicas", "sentinel", "cluster"}; !slices.Equal(got, want) {
		t.Errorf("topologies = %q, want %q", got, want)
	}
}

// commandName returns the command of a line, with the subcommand if it has one.
func commandName(c kit.Cmd) string {
	words := strings.Fields(c.Line)
	if slices.Contains([]string{"SENTINEL", "CLUSTER", "CONFIG", "CLIENT"}, words[0]) {
		return words[0] + " " + words[1]
	}
	return words[0]
}

// A challenge on the path needs no Redis command that the learner has not typed before. Faults are in a menu.
func TestPathTeachesWhatItsChallengesNeed(t *testing.T) {
	taught := map[string]bool{}
	for _, ex := range exercises.Path().Lessons {
		for _, step := range ex.Steps {
			for _, c := range step.Commands {
				if name := commandName(c); !ex.Challenge {
					taught[name] = true
				} else if c.Node != kit.LabNode && !taught[name] {
					t.Errorf("%s needs %s, which no earlier lesson teaches", ex.ID, name)
				}
			}
		}
	}
}
