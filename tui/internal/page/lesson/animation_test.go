package lesson_test

import (
	"fmt"
	"testing"
	"time"

	"redislab/exercises/kit"
	"redislab/lab/view"
	"redislab/node/redis/why"
)

// screenSizes lists the three sizes for which pictures are made.
var screenSizes = [][2]int{{80, 24}, {100, 32}, {160, 45}}

// masterJustKilledView returns a view two seconds after the master was killed. The sentinels do not consider it down yet.
func masterJustKilledView() view.View {
	v := killMasterInView(sentinelsAgreeView(12, "node-1", view.WatchView{}, func(i int, w *view.WatchView) {
		since := sentinelStart.Add(time.Duration(10000+300*i) * time.Millisecond)
		w.DownAfter = 5 * time.Second
		w.Why = []view.Reason{{Rule: view.RuleNotDown, Since: since, Until: since.Add(w.DownAfter), Parts: []why.Phrase{why.Say(why.Answers, "2.0s", "5.0s")}}}
	}))
	v.Clients = []view.ClientView{{Name: "client", NodeID: "node-1", Sent: 423, Failed: 11, Since: sentinelStart.Add(10 * time.Second), Tries: 11}}
	return v
}

// splitBrainView returns a view in which a master is cut off and still accepts writes, while the others have a new master.
func splitBrainView() view.View {
	v := sentinelsAgreeView(50, "node-2", view.WatchView{VotedEpoch: 1, ConfigEpoch: 1}, nil)
	v.Nodes[1].Role, v.Nodes[1].MasterID, v.Nodes[1].LinkStatus, v.Nodes[1].Replicas, v.Nodes[1].Lag = view.Master, "", "", 1, -1
	v.Nodes[2].MasterID = "node-2"
	rest := []string{"node-2", "node-3", "sentinel-1", "sentinel-2", "sentinel-3"}
	for _, id := range rest {
		v.Faults = append(v.Faults, view.Fault{From: "node-1", To: id, Kind: "cut"})
	}
	v.Clients = []view.ClientView{{Name: "client", NodeID: "node-1", Sent: 412}}
	v.Islands = []view.Island{{Nodes: []string{"node-1"}, Writes: 89}, {Nodes: rest, Writes: 12}}
	return v
}

// beyondBacklogView returns a view with a replica that was cut off for longer than the backlog lasts.
func beyondBacklogView() view.View {
	v := healthyView()
	v.Nodes[0].ReplID, v.Nodes[0].Backlog = "a", view.Backlog{First: 9001, Length: 5023, Size: 1 << 20}
	v.Nodes[1].ReplID, v.Nodes[2].ReplID = "a", "a"
	v.Nodes[2].LinkStatus, v.Nodes[2].Lag, v.Nodes[2].Offset = "down", -1, 4000
	v.Faults = []view.Fault{{From: "node-1", To: "node-3", Kind: "cut"}}
	return v
}

// The parts of the picture that move: timeouts that run down, a split network, and a replica that the backlog has left
// behind.
func TestAnimatedScreens(t *testing.T) {
	for _, size := range screenSizes {
		for _, lang := range kit.Langs() {
			for _, c := range []struct {
				name    string
				view    view.View
				updates string
				keys    []string
			}{
				{"countdown", masterJustKilledView(), healthyEventLog, []string{"/v"}},
				{"split", splitBrainView(), healthyEventLog, nil},
				{"streams", beyondBacklogView(), healthyEventLog, []string{"/d"}},
				{"wall", midFailoverView(), midFailoverEventLog, []string{"/p"}},
				{"wall-soon", masterJustKilledView(), healthyEventLog, []string{"/p"}},
				{"axis", afterFailoverView(), afterFailoverEventLog, []string{"/v", "+", "+"}},
			} {
				t.Run(fmt.Sprintf("%s-%s-%dx%d", c.name, lang, size[0], size[1]), func(t *testing.T) {
					t.Parallel()
					d := newSentinelDriver(t, lang, size[0], size[1], c.view, c.updates)
					d.start().press(c.keys...).compareScreen("moves-" + c.name + "-" + string(lang))
				})
			}
		}
	}
}

// The view for a projector makes way for a command that is being typed.
func TestProjectorViewYieldsToConsole(t *testing.T) {
	d := newSentinelDriver(t, kit.En, 80, 24, healthyView(), healthyEventLog).start().press("/p")
	d.wantText("MASTER", "0 of 3 say")
	d.press("c").wantText("node-1> c▏")
}
