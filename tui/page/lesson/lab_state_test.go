package lesson

import (
	"testing"

	"redislab/lab"
)

func TestOnlyANodeThatHasRunKeepsItsMaster(t *testing.T) {
	before := lab.View{Nodes: []lab.NodeView{{ID: "node-2", State: lab.StateUp, MasterID: "node-1"}}}
	for isUnstarted, want := range map[bool]string{false: "node-1", true: ""} {
		now := lab.View{Nodes: []lab.NodeView{{ID: "node-2", State: lab.StateStopped, Unstarted: isUnstarted}}}
		if got := keepLastKnown(now, before).Nodes[0].MasterID; got != want {
			t.Errorf("unstarted = %t: master = %q, want %q", isUnstarted, got, want)
		}
	}
}
