package lanes_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/redis/why"
	"redislab/tui/internal/draw/lanes"
	"redislab/tui/internal/testkit/golden"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

var lanesEnglish = say.En

var lanesStart = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)

func runID(i int) string { return strings.Repeat(fmt.Sprintf("%x0", i), 20) }

// sentinelView returns a view of a master, two replicas and three sentinels at this time after the start.
func sentinelView(at time.Duration, reasons ...view.Reason) view.View {
	v := view.View{At: lanesStart.Add(at)}
	for i, id := range []string{"node-1", "node-2", "node-3"} {
		v.Nodes = append(v.Nodes, view.NodeView{ID: id, Addr: fmt.Sprintf("127.0.0.1:%d", 9001+i), State: view.StateUp})
	}
	for i := range 3 {
		w := view.WatchView{Name: "mymaster", NodeID: "node-1", Quorum: 2, Majority: 2, Voters: 3, DownAfter: time.Second, Timeout: 6 * time.Second}
		if len(reasons) > 0 {
			w.SDown, w.Why = true, reasons[i%len(reasons):]
		}
		v.Nodes = append(v.Nodes, view.NodeView{ID: fmt.Sprintf("sentinel-%d", i+1), Role: "sentinel", State: view.StateUp,
			Sentinel: &view.SentinelView{MyID: runID(i + 1), Masters: []view.WatchView{w}}})
	}
	return v
}

// parseFailovers parses events from lines of the form "milliseconds node text" and returns their failovers.
func parseFailovers(lines ...string) []view.Failover {
	kinds := map[string]string{"killed": view.EventKilled, "cut": view.EventFault, "failed": view.EventOutage, "work": view.EventWriting}
	var events []view.Event
	for _, line := range lines {
		var ms int
		var node string
		if _, err := fmt.Sscan(line, &ms, &node); err != nil {
			panic(err)
		}
		_, text, _ := strings.Cut(line, node+" ")
		e := view.Event{At: lanesStart.Add(time.Duration(ms) * time.Millisecond), Node: strings.Trim(node, "-"), Text: text, Kind: view.EventSentinel}
		name, payload, _ := strings.Cut(text, " ")
		e.Fields = map[string]string{"name": name, "payload": payload, "master": "mymaster", "role": strings.Split(payload, " ")[0]}
		for word, kind := range kinds {
			if strings.Contains(text, word) {
				e.Kind = kind
			}
		}
		events = append(events, e)
	}
	return view.Failovers(events, "mymaster")
}

// splitVoteFailover returns a failover whose first election ends in a split vote. The second one succeeds.
func splitVoteFailover() []view.Failover {
	return parseFailovers(
		"0 - cut node-1 *", "4 client a write failed: timeout", "1100 sentinel-1 +sdown master mymaster 127.0.0.1 9001",
		"1110 sentinel-2 +sdown master mymaster 127.0.0.1 9001", "1200 sentinel-1 +odown master mymaster 127.0.0.1 9001 #quorum 2/2",
		"1201 sentinel-1 +try-failover master mymaster 127.0.0.1 9001", "1203 sentinel-1 +vote-for-leader "+runID(1)+" 1",
		"1204 sentinel-2 +vote-for-leader "+runID(2)+" 1", "7300 sentinel-1 -failover-abort-not-elected master mymaster 127.0.0.1 9001",
		"13201 sentinel-2 +try-failover master mymaster 127.0.0.1 9001", "13203 sentinel-2 +vote-for-leader "+runID(2)+" 2",
		"13204 sentinel-3 +vote-for-leader "+runID(2)+" 2", "13300 sentinel-2 +elected-leader master mymaster 127.0.0.1 9001",
		"13400 sentinel-2 +selected-slave slave 127.0.0.1:9002 127.0.0.1 9002 @ mymaster 127.0.0.1 9001",
		"14400 sentinel-2 +promoted-slave slave 127.0.0.1:9002 127.0.0.1 9002 @ mymaster 127.0.0.1 9001",
		"14500 sentinel-1 +switch-master mymaster 127.0.0.1 9001 127.0.0.1 9002", "15000 client writes work again",
		"60000 sentinel-1 +convert-to-slave slave 127.0.0.1:9001 127.0.0.1 9001 @ mymaster 127.0.0.1 9002")
}

func TestLanes(t *testing.T) {
	drawn := strings.Join(lanes.Draw(splitVoteFailover(), sentinelView(70*time.Second), golden.PlainTheme(), lanesEnglish, 100), "\n")
	want := `
✓ mymaster: node-1 → node-2  seconds since: cut node-1 ⇄ all nodes
            s_down  o_down  vote      elect   select  promote  switch  writes
node-1      ✗ cut node-1 ⇄ all nodes
sentinel-1  +1.10   +1.20   +1.20                              +14.50
sentinel-2  +1.11           +13.20    +13.30
sentinel-3                  +13.20→2
node-2                                        +13.40  +14.40
client      ✗ writes fail +0.00                                        +15.00
s_down after 1.10 s (down-after 1s) · failover took 1.30 s (failover-timeout 6s) · no writes for
15.0 s · aborted at +7.30 (-failover-abort-not-elected) · node-1 rejoined as a replica at +60.00`
	if got := "\n" + drawn; got != want {
		t.Errorf("got%s\nwant%s", got, want)
	}
}

// While a failover is running, the drawing shows its duration so far. After it has been given up, it does not.
// A sentinel that gets NOAUTH flags a master that the lab has done nothing to.
func TestSDownWithoutAFaultHasNoDuration(t *testing.T) {
	failovers := parseFailovers("1100 sentinel-1 +sdown master mymaster 127.0.0.1 9001")
	lines := lanes.Draw(failovers, sentinelView(time.Minute), golden.PlainTheme(), lanesEnglish, 100)
	if got, want := lines[len(lines)-1], "down-after 1s"; got != want {
		t.Errorf("footnote = %q, want %q", got, want)
	}
}

func TestFailoverInProgress(t *testing.T) {
	lines := []string{"0 node-1 node-1 killed", "1100 sentinel-1 +sdown master mymaster 127.0.0.1 9001", "1200 sentinel-1 +odown master mymaster 127.0.0.1 9001",
		"1201 sentinel-1 +try-failover master mymaster 127.0.0.1 9001"}
	v := sentinelView(3201 * time.Millisecond)
	v.Nodes[3].Sentinel.Masters[0].Failover = "wait_start"
	if got := strings.Join(lanes.Draw(parseFailovers(lines...), v, golden.PlainTheme(), lanesEnglish, 100), "\n"); !strings.Contains(got, "under way for 2.00 s (failover-timeout") || !strings.HasPrefix(got, "… ") {
		t.Errorf("under way:\n%s\nwant it to contain %q, it to start with %q", got, "under way for 2.00 s (failover-timeout", "… ")
	}
	v.Nodes[3].State = view.StateKilled
	if got := strings.Join(lanes.Draw(parseFailovers(lines...), v, golden.PlainTheme(), lanesEnglish, 100), "\n"); strings.Contains(got, "under way") {
		t.Errorf("after the candidate has died:\n%s\nwant it not to contain %q", got, "under way")
	}
	lines = append(lines, "3000 sentinel-1 -failover-abort-no-good-slave master mymaster 127.0.0.1 9001")
	if got := strings.Join(lanes.Draw(parseFailovers(lines...), sentinelView(3201*time.Millisecond), golden.PlainTheme(), lanesEnglish, 80), "\n"); strings.Contains(got, "under way") || !strings.HasPrefix(got, "✗ ") {
		t.Errorf("given up:\n%s\nwant it not to contain %q, it to start with %q", got, "under way", "✗ ")
	}
	lines = append(lines[:2], "1500 sentinel-1 -odown master mymaster 127.0.0.1 9001")
	if got := strings.Join(lanes.Draw(parseFailovers(lines...), sentinelView(2*time.Second), golden.PlainTheme(), lanesEnglish, 80), "\n"); !strings.Contains(got, "responded again at +1.50") {
		t.Errorf("not needed:\n%s", got)
	}
}

func TestExplainNoFailover(t *testing.T) {
	soon := view.Reason{Rule: view.RuleCooldown, Parts: []why.Phrase{why.Say(why.VotedFor, "sentinel-3", 1)}, Until: lanesStart.Add(80 * time.Second)}
	v := sentinelView(70*time.Second, soon, view.Reason{Rule: view.RuleNotAgreed, Parts: []why.Phrase{why.Say(why.TooFewAgree, 1, 2)}}, view.Reason{})
	v.Nodes[0].State, v.Nodes[5].State = view.StateKilled, view.StateKilled
	want := "node-1 is down. Why no failover yet?\n" +
		"sentinel-1  cooldown · 10s left · it voted for sentinel-3 in epoch 1\n" +
		"sentinel-2  too few agree · sentinels that consider the master down: 1 (2 needed)\n" +
		"sentinel-3  killed"
	if got := strings.Join(lanes.ExplainNoFailover(v, nil, golden.PlainTheme(), lanesEnglish, 100), "\n"); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
	v.Nodes[3].Sentinel.Masters[0].Failover = "select_slave"
	if got := lanes.ExplainNoFailover(v, nil, golden.PlainTheme(), lanesEnglish, 80); got != nil {
		t.Errorf("while one is under way: %q, want nil", got)
	}
	if got := lanes.ExplainNoFailover(sentinelView(0), nil, golden.PlainTheme(), lanesEnglish, 80); got != nil {
		t.Errorf("with a master that is well: %q, want nil", got)
	}
}

// Reasons are in the learner's language.
func TestReasonsAreShown(t *testing.T) {
	priority := why.Say(why.PriorityZero)
	priority.Of = "node-2"
	none := view.Reason{Rule: view.RuleNoReplica, Parts: []why.Phrase{why.Say(why.NoReplica), priority, why.Say(why.PeerSaysUp, "sentinel-2")}}
	for l, want := range map[say.Lang]string{
		say.En: "no replica · no replica can be promoted: node-2: its priority is 0; sentinel-2 considers it up",
		say.Zh: "缺少从节点 · 没有可以提升的从节点：node-2：优先级为 0；sentinel-2 认为它正常",
	} {
		got := lanes.ExplainNoFailover(sentinelView(0, none), nil, golden.PlainTheme(), l, 140)[1]
		if got != "sentinel-1  "+want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// At any width, no line is too wide and every lane is there.
func TestLanesFit(t *testing.T) {
	long := view.Reason{Rule: view.RuleCooldown, Until: lanesStart.Add(time.Hour), Parts: []why.Phrase{why.Say(why.AttemptFailed, 1, strings.Repeat("为什么 there is no failover ", 9))}}
	for _, lang := range []i18n.Lang{lanesEnglish, say.Zh} {
		for width := 24; width < 140; width += 5 {
			lines := lanes.Draw(append(splitVoteFailover(), splitVoteFailover()...), sentinelView(70*time.Second), golden.PlainTheme(), lang, width)
			if len(lines) < 17 {
				t.Errorf("width %d: %d lines, want at least 17", width, len(lines))
			}
			why := lanes.ExplainNoFailover(sentinelView(0, long, long), nil, golden.PlainTheme(), lang, width)
			for _, l := range append(lines, why...) {
				if widget.Width(l) > width {
					t.Fatalf("width %d: %d cells: %q, want at most %v", width, widget.Width(l), l, width)
				}
			}
		}
	}
}

// The failover to scale: first as a whole, then closer around the moment when the master was considered down. Zooming out
// again ends at the table.
func TestTimeAxis(t *testing.T) {
	f, v := splitVoteFailover()[0], sentinelView(70*time.Second)
	var a lanes.Axis
	var drawn []string
	for range 4 {
		a = a.ZoomIn(f, v, 76)
		drawn = append(drawn, strings.Join(lanes.DrawAxis(f, a, v, golden.PlainTheme(), lanesEnglish, 76), "\n"), "")
	}
	a = a.Scroll(30)
	drawn = append(drawn, strings.Join(lanes.DrawAxis(f, a, v, golden.PlainTheme(), say.Zh, 76), "\n"), "")
	golden.CompareText(t, "axis", strings.Join(drawn, "\n"))
	for range 4 {
		a = a.ZoomOut(f, v, 76)
	}
	if a != (lanes.Axis{}) {
		t.Errorf("at the widest there is the table again, not %+v", a)
	}
}
