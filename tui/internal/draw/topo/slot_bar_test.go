package topo_test

import (
	"fmt"
	"io"
	"testing"

	"github.com/charmbracelet/lipgloss"

	"redislab/lab/view"
	"redislab/lab/view/rule"
	"redislab/tui/internal/draw/topo"
	"redislab/tui/internal/ui/widget"
)

// clusterView returns a view with three masters and one replica each. owned has the slots of each master, on
// which all nodes agree.
func clusterView(owned ...[]view.Slots) view.View {
	var v view.View
	for i := range 6 {
		n := masterView()
		n.ID, n.Addr = fmt.Sprintf("node-%d", i+1), fmt.Sprintf("127.0.0.1:%d", 7001+i)
		if i >= 3 {
			n = replicaView(n.ID, fmt.Sprintf("node-%d", i-2), 7001+i)
		}
		n.Cluster = &view.ClusterView{OK: true}
		for j := range 6 {
			m := view.Member{NodeID: fmt.Sprintf("node-%d", j+1), Me: i == j}
			if j < len(owned) {
				m.Slots = owned[j]
			}
			n.Cluster.Members = append(n.Cluster.Members, m)
		}
		v.Nodes = append(v.Nodes, n)
	}
	return v
}

func TestSlotMap(t *testing.T) {
	first, second, third := view.Slots{First: 0, Last: 5460}, view.Slots{First: 5461, Last: 10922}, view.Slots{First: 10923, Last: 16383}
	whole := clusterView([]view.Slots{first}, []view.Slots{second}, []view.Slots{third})
	moving := clusterView([]view.Slots{{First: 0, Last: 6460}}, []view.Slots{{First: 6461, Last: 10922}}, []view.Slots{third})
	for _, i := range []int{0, 1} { // both nodes report the open slot, but it is shown once
		moving.Nodes[i].Cluster.Open = []view.OpenSlot{{Slot: 6461, From: "node-2", To: "node-1"}}
	}
	moving.Nodes[5].Cluster = whole.Nodes[5].Cluster // this node has not heard about it
	sending := clusterView([]view.Slots{first}, []view.Slots{second}, []view.Slots{third})
	sending.Redirects = []view.Redirect{{Slot: 12182, From: "node-1", To: "node-3", Count: 1}, {Slot: 99, Ask: true, From: "node-1", To: "node-2", Count: 12}}
	parted := clusterView([]view.Slots{first}, []view.Slots{second}, []view.Slots{third})
	parted.Redirects = sending.Redirects[:1]
	for _, n := range parted.Nodes[1:] {
		parted.Faults = append(parted.Faults, view.Fault{Kind: rule.Cut, From: "node-1", To: n.ID, Class: view.BusLink})
	}
	down := clusterView([]view.Slots{first}, []view.Slots{second}, []view.Slots{third})
	down.Nodes[0].State, down.Nodes[1].State = view.StateKilled, view.StateKilled
	for _, n := range down.Nodes {
		n.Cluster.OK = false
	}
	for name, v := range map[string]view.View{
		"cluster down":    down,
		"cluster sending": sending, "cluster parted": parted,
		"cluster": whole, "cluster moving": moving, "cluster with a gap": clusterView([]view.Slots{first}, nil, []view.Slots{third}),
	} {
		compareTopoGolden(t, name, v, [][2]int{{78, 12}, {78, 6}, {118, 16}, {40, 8}})
	}
}

// Six nodes begin as six masters. Those that became replicas must not use up the colours.
func TestANewMasterGetsItsOwnColour(t *testing.T) {
	var stage topo.Stage
	apart, grown := clusterView(), clusterView()
	for i := range apart.Nodes {
		apart.Nodes[i].MasterID, apart.Nodes[i].Role = "", view.Master
	}
	added := masterView()
	added.ID = "node-7"
	grown.Nodes = append(grown.Nodes, added)
	stage.AddView(apart)
	stage.AddView(grown)
	theme := widget.NewTheme(lipgloss.NewRenderer(io.Discard), true, false)
	colours := map[lipgloss.TerminalColor]string{}
	for _, id := range []string{"node-1", "node-2", "node-3", "node-7"} {
		colours[stage.ShardColour(theme, id).GetForeground()] = id
	}
	if len(colours) != 4 {
		t.Errorf("colours = %v, want one for each of four masters", colours)
	}
}

func TestSlotBarNamesASlotThatHasNoCell(t *testing.T) {
	v := clusterView(
		[]view.Slots{{First: 0, Last: 865}, {First: 867, Last: 5460}},
		[]view.Slots{{First: 866, Last: 866}, {First: 5461, Last: 10922}},
		[]view.Slots{{First: 10923, Last: 16383}},
	)
	wantText(t, drawToString(topo.Stage{}, topo.Scene{View: v}, 78, 12), "node-1 0-865,867-5460", "node-2 866,5461-10922")
}
