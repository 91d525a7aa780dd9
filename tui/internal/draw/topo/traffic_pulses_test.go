package topo_test

import (
	"strings"
	"testing"
	"time"

	"redislab/lab/view"
	"redislab/tui/internal/draw/topo"
	"redislab/tui/internal/testkit/golden"
)

// The signs only move when something has really moved along the link.
func TestTrafficPulses(t *testing.T) {
	v := view.View{At: time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC), Nodes: []view.NodeView{masterView(), replicaView("node-2", "node-1", 7002)},
		Clients: []view.ClientView{{Name: "client", NodeID: "node-1"}}}
	var stage topo.Stage
	var drawn []string
	for _, step := range []struct {
		what          string
		after         time.Duration
		sent, changes int
	}{
		{"the first picture", 400 * time.Millisecond, 10, 70}, {"nothing", 400 * time.Millisecond, 0, 0}, {"a read", 400 * time.Millisecond, 1, 0},
		{"writes", 400 * time.Millisecond, 9, 9}, {"a look right after", 10 * time.Millisecond, 0, 0}, {"writes", 400 * time.Millisecond, 1, 1},
		{"writes", 400 * time.Millisecond, 1, 1}, {"writes", 400 * time.Millisecond, 1, 1}, {"saved", 400 * time.Millisecond, 0, -50},
	} {
		v.At = v.At.Add(step.after)
		v.Clients[0].Sent += step.sent
		v.Nodes[1].Changes += int64(step.changes)
		stage.AddView(v)
		drawn = append(append(drawn, step.what), stage.Draw(topo.Scene{View: v}, golden.PlainTheme(), topoEnglish, 78, 6)...)
		drawn = append(drawn, stage.Draw(topo.Scene{View: v}, golden.PlainTheme(), topoEnglish, 40, 3)...)
	}
	golden.CompareText(t, "traffic", strings.Join(drawn, "\n")+"\n")
}
