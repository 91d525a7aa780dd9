package beliefs_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/lab/view/rule"
	"redislab/tui/internal/draw/beliefs"
	"redislab/tui/internal/testkit/golden"
	"redislab/tui/internal/ui/widget"
)

// partitionedView returns a view of a cluster with a master that is cut off. The others have replaced it, and it does not
// know.
func partitionedView() view.View {
	v := golden.ClusterView()
	for i, n := range v.Nodes {
		if i == 0 {
			n.Cluster.OK = false
			for j := range n.Cluster.Members[1:] {
				n.Cluster.Members[j+1].Health = view.HealthPFail
			}
			continue
		}
		n.Cluster.Epoch = 7
		old, next := &n.Cluster.Members[0], &n.Cluster.Members[4]
		next.Role, next.MasterID, next.Slots, next.Epoch = view.Master, "", old.Slots, 7
		old.Health, old.Slots = view.HealthFail, nil
		v.Faults = append(v.Faults, view.Fault{Kind: rule.Cut, From: "node-1", To: n.ID})
	}
	v.Faults = append(v.Faults, view.Fault{Kind: rule.Delay, From: "node-2", To: "node-3", Class: view.BusLink})
	return v
}

// formingClusterView returns a view of a cluster that is being created. The nodes have met different others, one node has
// ended and one does not answer.
func formingClusterView() view.View {
	v := golden.ClusterView()
	for i := range v.Nodes {
		c := v.Nodes[i].Cluster
		c.OK, c.Members = false, c.Members[i:i+1]
	}
	v.Nodes[0].Cluster.Members = append(v.Nodes[0].Cluster.Members, view.Member{NodeID: "node-2", Health: view.HealthHandshake})
	v.Nodes[4].State, v.Nodes[5].Silent = view.StateStopped, true
	return v
}

func TestBeliefsGolden(t *testing.T) {
	for name, v := range map[string]view.View{"parted": partitionedView(), "meeting": formingClusterView(), "nothing": {}} {
		for _, width := range []int{76, 69, 50, 36} {
			lines := beliefs.Draw(v, golden.PlainTheme(), say.En, width)
			if i := slices.IndexFunc(lines, func(l string) bool { return widget.Width(l) > width }); i >= 0 {
				t.Errorf("%s: wider than %d: %q, want i less than 0", name, width, lines[i])
			}
			golden.CompareText(t, fmt.Sprintf("%s-%d", name, width), strings.Join(lines, "\n")+"\n")
		}
	}
}

func TestHasDisagreement(t *testing.T) {
	if beliefs.HasDisagreement(golden.ClusterView()) || !beliefs.HasDisagreement(partitionedView()) || !beliefs.HasDisagreement(formingClusterView()) {
		t.Errorf("what there is to see: well %v, parted %v, meeting %v", beliefs.HasDisagreement(golden.ClusterView()), beliefs.HasDisagreement(partitionedView()), beliefs.HasDisagreement(formingClusterView()))
	}
}
