package topo_test

import (
	"strings"
	"testing"

	"redislab/lab/view"
	"redislab/tui/internal/draw/topo"
)

func TestSplitBrainNeedsMastersThatCompete(t *testing.T) {
	type change func(*view.View)
	pair := func(changes ...change) view.View {
		v := view.View{Nodes: []view.NodeView{masterView(), replicaView("node-2", "node-1", 7002)}}
		v.Nodes[0].ReplID, v.Nodes[1].ReplID = "a", "a"
		for _, apply := range changes {
			apply(&v)
		}
		return v
	}
	promoted := func(v *view.View) { v.Nodes[1].Role, v.Nodes[1].MasterID = view.Master, "" }
	demoted := func(v *view.View) { v.Nodes[0].Role, v.Nodes[0].MasterID = view.Replica, "node-2" }
	killed := func(v *view.View) { v.Nodes[0].State = view.StateKilled }
	linkDown := func(v *view.View) { v.Nodes[1].LinkStatus = "down" }
	cut := func(v *view.View) { v.Faults = []view.Fault{{From: "node-1", To: "node-2", Kind: "cut"}} }
	balanced := func(v *view.View) { v.Endpoint = &view.EndpointView{Targets: []string{"node-1", "node-2"}} }
	named := func(id string) change {
		return func(v *view.View) {
			v.Nodes = append(v.Nodes, view.NodeView{
				ID: "sentinel-1", Role: view.SentinelRole, State: view.StateUp,
				Sentinel: &view.SentinelView{Masters: []view.WatchView{{Name: "mymaster", NodeID: id}}},
			})
		}
	}
	for name, c := range map[string]struct {
		views []view.View
		want  bool
	}{
		"detached":                   {[]view.View{pair(promoted)}, false},
		"detached, and cut later":    {[]view.View{pair(promoted), pair(promoted, cut)}, false},
		"detached under sentinels":   {[]view.View{pair(promoted, named("node-1"))}, false},
		"promoted by sentinels":      {[]view.View{pair(promoted), pair(promoted, named("node-2"))}, true},
		"both behind one endpoint":   {[]view.View{pair(promoted, balanced)}, true},
		"promoted behind a cut":      {[]view.View{pair(promoted, cut), pair(promoted)}, true},
		"promoted after a lost link": {[]view.View{pair(linkDown), pair(promoted)}, true},
		"a replaced master returns":  {[]view.View{pair(promoted, killed), pair(promoted)}, true},
		"cut after a switchover":     {[]view.View{pair(promoted), pair(promoted, demoted), pair(promoted, cut)}, true},
	} {
		var s topo.Stage
		s.AddView(pair())
		for _, v := range c.views {
			s.AddView(v)
		}
		picture := drawToString(s, topo.Scene{View: c.views[len(c.views)-1]}, 100, 30)
		if strings.Contains(picture, "SPLIT BRAIN") != c.want {
			t.Errorf("%s: want split brain = %t in\n%s", name, c.want, picture)
		}
		s.MayMissCuts = true
		picture = drawToString(s, topo.Scene{View: c.views[len(c.views)-1]}, 100, 30)
		if !strings.Contains(picture, "SPLIT BRAIN") {
			t.Errorf("%s: want a split brain where cuts can't be seen, in\n%s", name, picture)
		}
	}
}
