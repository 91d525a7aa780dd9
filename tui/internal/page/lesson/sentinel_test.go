package lesson_test

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/view"
	"redislab/node/redis/why"
	"redislab/tui/internal/page/lesson/fake"
)

func sentinelExercise() kit.Exercise {
	check := func(en, zh string) kit.Check {
		return kit.Check{Name: kit.T(en, zh), Probe: func(context.Context, *kit.Run) (string, error) { return "", nil }}
	}
	return kit.Exercise{
		ID: "sentinel/failover", Chapter: "sentinel", Title: kit.T("The master dies", "主节点宕机"),
		Summary: kit.T("Three sentinels watch a master with two replicas.", "三个哨兵监视一个主节点和两个副本。"),
		Topology: func() lab.Topology {
			return lab.Sentinel(3, 2, backend.Directive{Name: "down-after-milliseconds", Value: "30000"}).WithSplitPorts(9001, 19001)
		},
		Steps: []kit.Step{{
			Name: "kill", Title: kit.T("Kill the master", "杀死主节点"),
			Commands: []kit.Cmd{{Node: kit.LabNode, Line: "kill node-1"}},
			Look:     []kit.Cmd{{Node: "sentinel-1", Line: "SENTINEL MASTER mymaster"}},
			Checks:   []kit.Check{check("the sentinels agree on another master", "哨兵认定了另一个主节点")},
		}},
	}
}

// The run IDs of the sentinels, as they appear in events and reasons.
var runIDs = []string{strings.Repeat("a1", 20), strings.Repeat("b2", 20), strings.Repeat("c3", 20)}

var sentinelStart = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)

// sentinelsAgreeView returns a view in which all sentinels agree on the master. change may make one of them differ.
func sentinelsAgreeView(at float64, master string, w view.WatchView, change func(i int, w *view.WatchView)) view.View {
	v := view.View{At: sentinelStart.Add(time.Duration(at * float64(time.Second))), Nodes: []view.NodeView{
		{ID: "node-1", Addr: "127.0.0.1:9001", Role: "master", State: view.StateUp, Offset: 14023, Replicas: 2, Keys: 3, PID: 4242, Lag: -1},
		{ID: "node-2", Addr: "127.0.0.1:9002", Role: "replica", State: view.StateUp, MasterID: "node-1", LinkStatus: "up", Offset: 14023, Keys: 3, PID: 4243},
		{ID: "node-3", Addr: "127.0.0.1:9003", Role: "replica", State: view.StateUp, MasterID: "node-1", LinkStatus: "up", Offset: 14023, Keys: 3, PID: 4244},
	}}
	w.Name, w.NodeID, w.Quorum, w.Majority, w.Voters = "mymaster", master, 2, 2, 3
	w.DownAfter, w.Timeout = 30*time.Second, 3*time.Minute
	for i := range 3 {
		own := w
		if change != nil {
			change(i, &own)
		}
		s := &view.SentinelView{MyID: runIDs[i], Epoch: w.VotedEpoch, Masters: []view.WatchView{own}}
		v.Nodes = append(v.Nodes, view.NodeView{ID: fmt.Sprintf("sentinel-%d", i+1), Addr: fmt.Sprintf("127.0.0.1:%d", 19001+i), Role: "sentinel", State: view.StateUp, PID: 4245 + i, Lag: -1, Sentinel: s})
	}
	return v
}

func healthyView() view.View { return sentinelsAgreeView(0, "node-1", view.WatchView{}, nil) }

// killMasterInView kills the master, so that its replicas lose their link.
func killMasterInView(v view.View) view.View {
	v.Nodes[0].State = view.StateKilled
	for i := range v.Nodes[1:3] {
		v.Nodes[i+1].LinkStatus, v.Nodes[i+1].Lag = "down", -1
	}
	return v
}

// midFailoverView returns a view in which sentinel-1 has been elected and promotes node-2.
func midFailoverView() view.View {
	w := view.WatchView{SDown: true, ODown: true, Agree: 3, VotedEpoch: 1, VotedFor: "sentinel-1"}
	return killMasterInView(sentinelsAgreeView(40.9, "node-1", w, func(i int, w *view.WatchView) {
		switch i {
		case 0:
			w.Failover, w.Promoted = "wait_promotion", "node-2"
		case 2:
			w.ODown, w.Agree = false, 1
		}
	}))
}

func afterFailoverView() view.View {
	v := sentinelsAgreeView(50, "node-2", view.WatchView{VotedEpoch: 1, ConfigEpoch: 1}, nil)
	v.Nodes[0].State = view.StateKilled
	v.Nodes[1].Role, v.Nodes[1].MasterID, v.Nodes[1].LinkStatus, v.Nodes[1].Replicas, v.Nodes[1].Lag = "master", "", "", 1, -1
	v.Nodes[2].MasterID = "node-2"
	return v
}

// noFailoverView returns a view with a dead master that nobody replaces. Each sentinel has a different reason.
func noFailoverView() view.View {
	v := killMasterInView(sentinelsAgreeView(52, "node-1", view.WatchView{SDown: true, ODown: true, Agree: 2, VotedEpoch: 1, VotedFor: "sentinel-1"}, func(i int, w *view.WatchView) {
		until := sentinelStart.Add(6 * time.Minute)
		w.Why = [][]view.Reason{
			{{Rule: view.RuleCooldown, Until: until, Parts: []why.Phrase{
				why.Say(why.TooSoon, "308.0s"), why.Say(why.AttemptFailed, 1, "-failover-abort-no-good-slave")}}},
			{{Rule: view.RuleNotAgreed, Parts: []why.Phrase{why.Say(why.TooFewAgree, 1, 2), why.Say(why.PeerDisconnected, "sentinel-1")}}},
			{{Rule: view.RuleNotDown, Parts: []why.Phrase{why.Say(why.Answers, "0.4s", "30.0s")}}},
		}[i]
		if i == 1 {
			w.ODown, w.Agree = false, 1
		}
		if i == 2 {
			w.SDown, w.ODown, w.Agree, w.NodeID = false, false, 0, "node-3"
		}
	}))
	v.Faults = []view.Fault{{From: "sentinel-2", To: "sentinel-1", Kind: "cut", Class: "sentinel"}}
	return v
}

// parseEvents parses events from lines of the form "seconds node text". The node "-" means none.
func parseEvents(script string) []view.Event {
	var out []view.Event
	for line := range strings.SplitSeq(script, "\n") {
		words := strings.SplitN(strings.TrimSpace(line), " ", 3)
		if len(words) < 3 {
			continue
		}
		seconds, err := strconv.ParseFloat(words[0], 64)
		if err != nil {
			panic(err)
		}
		e := view.Event{Seq: uint64(len(out) + 1), At: sentinelStart.Add(time.Duration(seconds * float64(time.Second))), Node: strings.Trim(words[1], "-"), Text: words[2]}
		switch name, payload, _ := strings.Cut(e.Text, " "); {
		case name[0] == '+' || name[0] == '-':
			e.Kind = view.EventSentinel
			w := strings.Fields(payload)
			e.Fields = map[string]string{"name": name, "payload": payload, "master": "mymaster", "role": w[0]}
		case strings.Contains(e.Text, "killed"):
			e.Kind = view.EventKilled
		case strings.Contains(e.Text, "work again"):
			e.Kind = view.EventWriting
		case strings.Contains(e.Text, "failed"):
			e.Kind = view.EventOutage
		default:
			e.Kind = view.EventStarted
		}
		out = append(out, e)
	}
	return out
}

var healthyEventLog = `
0.000 node-1 127.0.0.1:9001
0.004 sentinel-1 127.0.0.1:19001
0.110 sentinel-1 +monitor master mymaster 127.0.0.1 9001 quorum 2
0.121 sentinel-1 +slave slave 127.0.0.1:9002 127.0.0.1 9002 @ mymaster 127.0.0.1 9001
2.031 sentinel-1 +sentinel sentinel ` + runIDs[1] + ` 127.0.0.1 19002 @ mymaster 127.0.0.1 9001
`

var midFailoverEventLog = healthyEventLog + `
10.000 node-1 node-1 killed
10.001 client a write failed: connection refused
40.072 sentinel-1 +sdown master mymaster 127.0.0.1 9001
40.080 sentinel-2 +sdown master mymaster 127.0.0.1 9001
40.161 sentinel-1 +odown master mymaster 127.0.0.1 9001 #quorum 2/2
40.161 sentinel-1 +new-epoch 1
40.162 sentinel-1 +try-failover master mymaster 127.0.0.1 9001
40.171 sentinel-1 +vote-for-leader ` + runIDs[0] + ` 1
40.180 sentinel-2 +vote-for-leader ` + runIDs[0] + ` 1
40.203 sentinel-3 +sdown master mymaster 127.0.0.1 9001
40.255 sentinel-1 +elected-leader master mymaster 127.0.0.1 9001
40.310 sentinel-1 +selected-slave slave 127.0.0.1:9002 127.0.0.1 9002 @ mymaster 127.0.0.1 9001
`

var afterFailoverEventLog = midFailoverEventLog + `
41.210 sentinel-1 +promoted-slave slave 127.0.0.1:9002 127.0.0.1 9002 @ mymaster 127.0.0.1 9001
41.310 sentinel-3 +switch-master mymaster 127.0.0.1 9001 127.0.0.1 9002
41.312 sentinel-2 +switch-master mymaster 127.0.0.1 9001 127.0.0.1 9002
42.020 client writes work again, after 32.019s
42.210 sentinel-1 +slave-reconf-done slave 127.0.0.1:9003 127.0.0.1 9003 @ mymaster 127.0.0.1 9001
42.260 sentinel-1 +switch-master mymaster 127.0.0.1 9001 127.0.0.1 9002
`

var abortedEventLog = midFailoverEventLog + `
40.360 sentinel-1 -failover-abort-no-good-slave master mymaster 127.0.0.1 9001
`

func newSentinelDriver(t *testing.T, lang kit.Lang, w, h int, v view.View, script string) *driver {
	t.Helper()
	return newDriverOf(t, sentinelExercise(), kit.Watch, lang, w, h, func(s *fake.Session) {
		s.LabView, s.InitialEvents = v, parseEvents(script)
		s.ProseByLang = map[kit.Lang]string{kit.En: "Kill it, and watch who says what.", kit.Zh: "杀死它，看看谁说了什么。"}
	})
}

// The screens of a lesson with sentinels, at both sizes: the topology, events, lanes, and why there is no failover.
func TestSentinelScreens(t *testing.T) {
	for _, size := range sizes {
		for _, c := range []struct {
			name   string
			lang   kit.Lang
			view   view.View
			events string
			keys   []string
		}{
			{"sentinel-healthy", kit.En, healthyView(), healthyEventLog, nil},
			{"sentinel-events", kit.En, midFailoverView(), midFailoverEventLog, []string{"/e"}},
			{"sentinel-mid", kit.En, midFailoverView(), midFailoverEventLog, []string{"/v"}},
			{"sentinel-after", kit.En, afterFailoverView(), afterFailoverEventLog, []string{"/v"}},
			{"sentinel-why-not", kit.En, noFailoverView(), abortedEventLog, []string{"/v"}},
			{"sentinel-none", kit.En, healthyView(), healthyEventLog, []string{"/v"}},
			{"sentinel-faults-class", kit.En, healthyView(), healthyEventLog, []string{"/f", "i", "1"}},
			{"sentinel-faults-link", kit.En, healthyView(), healthyEventLog, []string{"/f", "c"}},
			{"sentinel-faults-sides", kit.En, healthyView(), healthyEventLog, []string{"/f", "g", "1", "4"}},
			{"zh-sentinel-after", kit.Zh, afterFailoverView(), afterFailoverEventLog, []string{"/v"}},
			{"zh-sentinel-why-not", kit.Zh, noFailoverView(), abortedEventLog, []string{"/v"}},
		} {
			t.Run(fmt.Sprintf("%s-%dx%d", c.name, size[0], size[1]), func(t *testing.T) {
				t.Parallel()
				newSentinelDriver(t, c.lang, size[0], size[1], c.view, c.events).start().press(c.keys...).compareScreen(c.name)
			})
		}
	}
}

// The key switches between the two views of the panel. If there is nothing to switch to, it says so.
func TestLanesKey(t *testing.T) {
	d := newSentinelDriver(t, kit.En, 80, 24, midFailoverView(), midFailoverEventLog).start()
	d.press("/v").wantText("─ Failovers 0", "[enter] back to the text")
	d.press("/v").wantText("1. Kill the master", "/v failover")
	d.press("/e").wantText("─ Events 17", "[enter] back to the text", "+selected-slave slave")
	d.press("esc").wantText("/v failover") // while there is a failover to see
	newDriver(t, kit.Watch, kit.En, 80, 24).start().press("1", "/v").wantText("Failovers need sentinels or a cluster")
}

// A dead sentinel no longer reports its run ID, so the page remembers the name that belongs to it.
func TestDeadSentinelKeepsItsName(t *testing.T) {
	v := midFailoverView()
	d := newSentinelDriver(t, kit.En, 140, 40, v, midFailoverEventLog).start()
	gone := midFailoverView()
	gone.Nodes[3].State, gone.Nodes[3].Sentinel = view.StateKilled, nil
	d.s.LabView = gone
	d.press("enter", "/v").wantText("sentinel-2 +30.08        +30.18→1")
}

// If a promoted replica dies, the page still shows it as a master, although the lesson planned it as a replica.
func TestDeadMasterStaysAMaster(t *testing.T) {
	d := newSentinelDriver(t, kit.En, 80, 24, afterFailoverView(), "").start()
	gone := afterFailoverView()
	gone.Nodes[1].State, gone.Nodes[1].Role, gone.Nodes[1].MasterID = view.StateKilled, "replica", "node-1"
	d.s.LabView = gone
	d.press("enter").wantText("╎ ✗ killed  was master ╎   ╎ ✗ killed  was master ╎")
}

// With sentinels, a fault can affect a single kind of traffic. Sentinels can fail like other nodes and be part of a
// partition.
func TestSentinelFaultMenus(t *testing.T) {
	for keys, want := range map[string]string{
		"p 4":       "line pause sentinel-1",
		"i 4":       "line isolate sentinel-1",
		"i 1 1":     "line isolate node-1",
		"i 1 2":     "line isolate node-1 replication",
		"i 1 3":     "line isolate node-1 sentinel",
		"i 1 4":     "line cut client node-1",
		"c 1":       "line cut node-1 node-2",
		"c 3 3":     "line cut * node-1 sentinel",
		"c 3 4":     "line cut client node-1",
		"c 6":       "line cut * sentinel-1",
		"d 3 2 3":   "line delay * node-1 200ms sentinel",
		"x 4 1 1":   "line drop * node-2 0.1",
		"o 6 3":     "line cut-one-way node-1 * sentinel",
		"g 1 4 x":   "line partition node-1,sentinel-1 node-2,node-3,sentinel-2,sentinel-3",
		"g 1 2 1 x": "line partition node-2 node-1,node-3,sentinel-1,sentinel-2,sentinel-3",
		"g x":       "do", // no node is chosen, so nothing happens
	} {
		d := newSentinelDriver(t, kit.En, 80, 24, healthyView(), healthyEventLog).start().press("/f")
		d.press(strings.Fields(keys)...)
		calls := d.s.Calls()
		if got := calls[len(calls)-1]; got != want {
			t.Errorf("%s: %q, want %q", keys, got, want)
		}
	}
}

// When a failover stalls, the transcript gives the reasons. What the learner is typing stays.
func TestAStalledFailoverIsExplained(t *testing.T) {
	const reason = "Why no failover yet?"
	d := newSentinelDriver(t, kit.En, 80, 24, midFailoverView(), abortedEventLog).start()
	d.s.FailCheck(0, "node-1")
	d.press("enter", "GET").run(d.m.RequestView())
	d.wantHidden(reason)
	d.s.LabView = noFailoverView()
	d.run(d.m.RequestView())
	d.wantText(reason, "> GET▏")
}
