package lesson_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/lab"
	"redislab/lab/commands"
	"redislab/lab/view"
	"redislab/tui/internal/page/lesson/fake"
	"redislab/tui/internal/testkit/golden"
)

// newDeploymentDriver returns the playground of a topology at 80×24. The nodes of v get the topology's zones, and IPs of their own.
func newDeploymentDriver(t *testing.T, lang kit.Lang, text string, v view.View, events ...view.Event) *driver {
	t.Helper()
	topology, err := lab.ParseTopology(text)
	if err != nil {
		t.Fatal(err)
	}
	for i, s := range topology.Nodes {
		v.Nodes[i].Host, v.Nodes[i].Addr = s.Host, poolAddr(i+1)
		if former := v.Nodes[i].FormerAddrs.All(); len(former) > 0 {
			v.Nodes[i].Addr = poolAddr(len(v.Nodes) + 1)
		}
	}
	for i := range events {
		events[i].Seq, events[i].At = uint64(i+1), v.At.Add(-time.Second)
	}
	return newDriverOf(t, play.On(topology, lab.Scenario{}), kit.Watch, lang, 80, 24, func(s *fake.Session) {
		s.LabView, s.InitialEvents, s.ProseByLang = v, events, nil
		s.Caps.ChangesIPs, s.Caps.Resolves, s.Caps.DataSets, s.Caps.PowersOff = true, true, true, true
	}).start()
}

func poolAddr(i int) string { return fmt.Sprintf("127.1.0.%d:6379", i) }

// moveNode1 gives node-1 a new address that nobody has learned yet.
func moveNode1(v view.View) (view.View, view.Event) {
	old := poolAddr(1)
	v.Nodes[0].FormerAddrs = view.AddrList(old)
	for i := range v.Nodes[1:] {
		n := &v.Nodes[i+1]
		if n.MasterID == "node-1" {
			n.MasterAddr, n.LinkStatus, n.Lag = old, "down", -1
		}
		if m := n.Cluster.Member("node-1"); m != nil {
			m.Addr = old
		}
		if w := n.Sentinel.Master("mymaster"); w != nil {
			w.Addr, w.SDown, w.Agree = old, true, 1
		}
	}
	return v, view.Event{Node: "node-1", Kind: view.EventNewIP, Fields: map[string]string{"old": old, "addr": poolAddr(len(v.Nodes) + 1)}}
}

func TestDeploymentScreens(t *testing.T) {
	for kind, healthy := range map[string]func() view.View{"sentinel": healthyView, "cluster": golden.ClusterView} {
		for _, lang := range kit.Langs() {
			text := kind + " zones=3 ips=changing orchestrator=yes"
			t.Run(kind+"-"+string(lang), func(t *testing.T) {
				v := healthy()
				var due []view.Event
				for _, i := range []int{0, 3} { // zone-a
					v.Nodes[i].State = view.StateKilled
					due = append(due, view.Event{Node: v.Nodes[i].ID, Kind: view.EventRestartDue, Fields: map[string]string{"delay": "3s"}})
				}
				for i, n := range v.Nodes {
					if n.MasterID == "node-1" {
						v.Nodes[i].LinkStatus = "down"
					}
				}
				newDeploymentDriver(t, lang, text, v, due...).compareScreen("zone-down-" + kind + "-" + string(lang))
				v, moved := moveNode1(healthy())
				newDeploymentDriver(t, lang, text, v, moved).compareScreen("new-ip-" + kind + "-" + string(lang))
			})
		}
	}
}

// A sentinel keeps the entry of a replica's old address for ever, which misleads nobody once it has the new one too.
func TestOldAddressCountsOnlyWithoutTheNewOne(t *testing.T) {
	v, moved := moveNode1(afterFailoverView())
	v.Nodes[0].State, v.Nodes[0].Role, v.Nodes[0].MasterID = view.StateUp, view.Replica, "node-2"
	for i, n := range v.Nodes[3:] {
		w := &n.Sentinel.Masters[0]
		w.Addr, w.Replicas = poolAddr(2), []view.SeenNode{{NodeID: "node-1", Addr: poolAddr(1)}}
		if i > 0 {
			w.Replicas = append(w.Replicas, view.SeenNode{NodeID: "node-1", Addr: poolAddr(7)})
		}
	}
	newDeploymentDriver(t, kit.En, "sentinel ips=own", v, moved).wantText("node-1 127.1.0.1 → 127.1.0.7", "still using the old IP: sentinel-1  ")
}

func TestPictureShowsTheDeployment(t *testing.T) {
	rollout := view.Event{Kind: view.EventRollout, Text: "the rolling update replaces node-3", Fields: map[string]string{"step": "replace"}}
	for want, change := range map[string]func(*view.View){
		"20gb":        func(*view.View) {},
		"loading 42%": func(v *view.View) { v.Nodes[1].LoadedPercent = 42 },
		"sync 25%": func(v *view.View) {
			v.Nodes[1].LinkStatus, v.Nodes[1].SyncInProgress, v.Nodes[1].SyncedBytes = "down", true, 5<<30
		},
		"✗ no power":                         func(v *view.View) { v.Nodes[2].State, v.Nodes[2].PoweredOff = view.StateKilled, true },
		"DNS node-1 stale → 127.1.0.9":       func(v *view.View) { v.Nodes[0].DNS.Stale = "127.1.0.9" },
		"────▶ node-1 + node-2 (replica)":    func(v *view.View) { v.Endpoint = &view.EndpointView{Targets: []string{"node-1", "node-2"}} },
		"╳ nowhere":                          func(v *view.View) { v.Endpoint = &view.EndpointView{} },
		"the rolling update replaces node-3": func(*view.View) {},
		"cut zone-a ⇄ node-2": func(v *view.View) {
			v.Faults = []view.Fault{{Kind: "cut", From: "node-1", To: "node-2"}, {Kind: "cut", From: "sentinel-1", To: "node-2"}}
		},
	} {
		v := healthyView()
		v.Nodes[0].DataSet = 20 << 30
		change(&v)
		newDeploymentDriver(t, kit.En, "sentinel zones=3", v, rollout).wantText(want)
	}
}

func TestMenuRunsDeploymentFaults(t *testing.T) {
	for keys, want := range map[string]string{
		"k 8":         "kill zone-b",
		"i 7 1":       "isolate zone-a",
		"m n a":       "new-ip *",
		"m t 1 3":     "take-ip node-1 node-3",
		"m d 2 4":     "dns node-2 slow 5s",
		"m b 9 3":     "bandwidth zone-a zone-b 10mb",
		"m s 1 3":     "dataset node-1 20gb",
		"m p 7 2":     "power-off zone-a torn",
		"m o 9":       "power-on zone-c",
		"m f 3":       "check-aof node-3 --fix",
		"m r":         "rollout",
		"m e 6":       "endpoint connections=keep",
		"c d":         "cut endpoint node-1",
		"m p 1 enter": "power-off node-1",
	} {
		v := healthyView()
		v.Nodes[2].State, v.Endpoint = view.StateKilled, &view.EndpointView{}
		d := newDeploymentDriver(t, kit.En, "sentinel zones=3 names=yes orchestrator=yes endpoint=master appendonly=yes", v)
		calls := d.press("/f").press(strings.Fields(keys)...).s.Calls()
		if _, err := commands.Parse(want); calls[len(calls)-1] != "line "+want || err != nil {
			t.Errorf("keys %s: last call = %q, parse error = %v; want the valid command %q", keys, calls[len(calls)-1], err, want)
		}
	}
}

func TestMenuLeavesOutWhatIsMissing(t *testing.T) {
	d := newDeploymentDriver(t, kit.En, "sentinel", healthyView())
	d.s.Caps.PowersOff = false
	d.press("/f", "m").wantText("new IP", "data set")
	for _, label := range []string{"DNS", "rolling update", "endpoint", "power off", "AOF"} {
		if strings.Contains(d.m.View(), label) {
			t.Errorf("the menu offers %q:\n%s", label, d.m.View())
		}
	}
}

func TestLargeClusterFitsThePage(t *testing.T) {
	const text = "cluster:100,1 zones=3"
	topology, _ := lab.ParseTopology(text) // the driver reports an error
	v := topology.View()
	for i, n := range v.Nodes {
		if v.Nodes[i].State = view.StateUp; strings.HasPrefix(n.Host, "zone-c/") {
			v.Nodes[i].State = view.StateKilled
		}
	}
	d := newDeploymentDriver(t, kit.En, text, v)
	d.wantText("✗ zone-c is down: 66 nodes")
	if calls := d.press("/f", "c", "1", "3", "1").s.Calls(); calls[len(calls)-1] != "line cut zone-a zone-b" {
		t.Errorf("last call = %q, want a cut between two zones", calls[len(calls)-1])
	}
}

func TestChineseMenuListsMoreFaultsWithItsOwnComma(t *testing.T) {
	d := newDeploymentDriver(t, kit.Zh, "sentinel", healthyView())
	d.press("/f").wantText("IP、")
}
