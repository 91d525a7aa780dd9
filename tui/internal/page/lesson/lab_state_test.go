package lesson

import (
	"testing"

	"redislab/lab/view"
)

func TestOnlyANodeThatHasRunKeepsItsMaster(t *testing.T) {
	before := view.View{Nodes: []view.NodeView{{ID: "node-2", State: view.StateUp, MasterID: "node-1"}}}
	for isUnstarted, want := range map[bool]string{false: "node-1", true: ""} {
		now := view.View{Nodes: []view.NodeView{{ID: "node-2", State: view.StateStopped, Unstarted: isUnstarted}}}
		if got := keepLastKnown(now, before).Nodes[0].MasterID; got != want {
			t.Errorf("unstarted = %t: master = %q, want %q", isUnstarted, got, want)
		}
	}
}
