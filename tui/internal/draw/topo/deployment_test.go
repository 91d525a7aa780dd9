package topo_test

import (
	"strings"
	"testing"

	"redislab/lab/view"
	"redislab/tui/internal/draw/topo"
)

func TestChallengeHidesOldAddressesAndDNS(t *testing.T) {
	v := view.View{Nodes: []view.NodeView{masterView(), replicaView("node-2", "node-1", 7002)}}
	v.Nodes[0].DNS.Missing, v.Nodes[1].MasterAddr, v.Nodes[1].LinkStatus = true, "127.1.0.9:7001", "down"
	var s topo.Stage
	s.AddEvent(view.Event{Node: "node-1", Kind: view.EventNewIP, Fields: map[string]string{"old": "127.1.0.9:7001", "addr": v.Nodes[0].Addr}})
	for _, hide := range []bool{false, true} {
		picture := drawToString(s, topo.Scene{View: v, HideSolution: hide}, 78, 12)
		for _, cause := range []string{"new IP", "old IP", "DNS"} {
			if strings.Contains(picture, cause) == hide {
				t.Errorf("with HideSolution = %v, %q is shown = %[1]v, want %[3]v:\n%s", hide, cause, !hide, picture)
			}
		}
	}
}
