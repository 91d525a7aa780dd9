package topo_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/tui/internal/draw/topo"
	"redislab/tui/internal/testkit/golden"
	"redislab/tui/internal/ui/widget"
)

func evenSlotsView() view.View {
	return clusterView([]view.Slots{{First: 0, Last: 5460}}, []view.Slots{{First: 5461, Last: 10922}}, []view.Slots{{First: 10923, Last: 16383}})
}

func drawToString(s topo.Stage, scene topo.Scene, width, height int) string {
	return strings.Join(s.Draw(scene, golden.PlainTheme(), topoEnglish, width, height), "\n")
}

func wantText(t *testing.T, picture string, parts ...string) {
	t.Helper()
	for _, p := range parts {
		if !strings.Contains(picture, p) {
			t.Errorf("the picture lacks %q:\n%s", p, picture)
		}
	}
}

// afterPromotionView returns the cluster after node-4 has replaced node-1, which still claims its slots.
func afterPromotionView() view.View {
	v := clusterView(nil, []view.Slots{{First: 5461, Last: 10922}}, []view.Slots{{First: 10923, Last: 16383}}, []view.Slots{{First: 0, Last: 5460}})
	v.Nodes[0] = evenSlotsView().Nodes[0]
	v.Nodes[3].Role, v.Nodes[3].MasterID = view.Master, ""
	return v
}

func TestAShardKeepsItsColour(t *testing.T) {
	theme := golden.PlainTheme()
	for i := range theme.ShardStyles {
		theme.ShardStyles[i] = theme.ShardStyles[i].SetString(fmt.Sprint("shard ", i))
	}
	var s topo.Stage
	shardOf := func(id string) string { return s.ShardColour(theme, id).Value() }
	s.AddView(evenSlotsView())
	before := map[string]string{}
	for _, n := range evenSlotsView().Nodes {
		before[n.ID] = shardOf(n.ID)
	}
	s.AddView(afterPromotionView())
	for id, want := range before {
		if got := shardOf(id); got != want || got == "" {
			t.Errorf("%s is in %q, want %q", id, got, want)
		}
	}
	reset := evenSlotsView() // node-6 leaves its master
	reset.Nodes[5].Role, reset.Nodes[5].MasterID = view.Master, ""
	s.AddView(reset)
	picture := drawToString(s, topo.Scene{View: reset}, 120, 40)
	if shardOf("node-6") != "shard 3" || strings.Contains(strings.ToLower(picture), "split brain") {
		t.Errorf("node-6 is in %q, want it on its own in shard 3, and no split brain:\n%s", shardOf("node-6"), picture)
	}
}

func TestTwoMastersAreAlarming(t *testing.T) {
	pair := view.View{Nodes: []view.NodeView{masterView(), replicaView("node-2", "node-1", 7002)}}
	two := view.View{Nodes: slices.Clone(pair.Nodes)}
	two.Nodes[1].Role, two.Nodes[1].MasterID = view.Master, ""
	dead := afterPromotionView()
	dead.Nodes[0].State = view.StateKilled
	refusing := afterPromotionView()
	refusing.Nodes[0].Cluster.OK = false
	for name, c := range map[string]struct {
		before, now view.View
		want        string
	}{
		"a detached replica":        {pair, two, ""},
		"nodes that never met":      {two, two, ""},
		"a cluster's old master":    {evenSlotsView(), afterPromotionView(), "SPLIT BRAIN: node-1 + node-4"},
		"one that refuses writes":   {evenSlotsView(), refusing, ""},
		"an old master that's dead": {evenSlotsView(), dead, ""},
	} {
		var s topo.Stage
		s.AddView(c.before)
		s.AddView(c.now)
		if got := drawToString(s, topo.Scene{View: c.now}, 78, 12); !strings.Contains(got, c.want) || c.want == "" && strings.Contains(got, "SPLIT BRAIN") {
			t.Errorf("%s: want %q in\n%s", name, c.want, got)
		}
	}
}

// The slots are those of CLUSTER KEYSLOT on real Redis; 12739 is the check value of CRC16/XMODEM.
func TestKeysAreMarkedOnSlotBar(t *testing.T) {
	var all []string
	for _, c := range []struct {
		keys topo.TypedKeys
		want []string
	}{
		{topo.TypedKeys{Keys: []string{"123456789"}}, []string{"CRC16(123456789) = 12739  mod 16384 = 12739 → node-3"}},
		{topo.TypedKeys{Keys: []string{"foo"}}, []string{"▲ 12182", "CRC16(foo) = 44950  mod 16384 = 12182 → node-3"}},
		{topo.TypedKeys{Keys: []string{"{user:7}:a", "{user:7}:b"}}, []string{"▲ 2780 2 keys, one slot", "{user:7}:b  CRC16(user:7)"}},
		{topo.TypedKeys{Keys: []string{"foo", "{foo}", "bar"}, CrossSlot: true}, []string{"▲ 5061 ╌", " CROSSSLOT ", "╌ 12182 ▲", "CRC16(bar)"}},
		{topo.TypedKeys{Keys: []string{"a", "foo"}, CrossSlot: true}, []string{"CROSSSLOT  12182 ≠ 15495 ▲╌"}},
		{topo.TypedKeys{Keys: []string{"user:48:name", "user:48:city"}, CrossSlot: true}, []string{"7265 ▲╌╌╌╌╌╌╌╌╌╌╌▲ 9744  CROSSSLOT"}},
		{topo.TypedKeys{Keys: []string{"{}\x1b" + strings.Repeat("x", 200)}}, []string{`"{}\x1bxx`, "mod 16384"}},
	} {
		got := drawToString(topo.Stage{}, topo.Scene{View: evenSlotsView(), Keys: c.keys}, 78, 12)
		wantText(t, got, c.want...)
		all = append(all, strings.Split(got, "\n")[7:]...)
	}
	golden.CompareText(t, "keys", strings.Join(all, "\n")+"\n")
}

func TestReshardWithoutReplicasIsDrawn(t *testing.T) {
	var s topo.Stage
	var v view.View
	for i := range 4 {
		v = clusterView([]view.Slots{{First: 0, Last: 5460 + 700*i}}, []view.Slots{{First: 5461 + 700*i, Last: 10922}}, []view.Slots{{First: 10923, Last: 16383}})
		v.At, v.Nodes = time.Unix(int64(i), 0), v.Nodes[:3]
		s.AddView(v)
	}
	for height := 8; height <= 20; height++ {
		wantText(t, drawToString(s, topo.Scene{View: v}, 118, height), "node-2 → node-1")
	}
}

func TestAReshardIsWatched(t *testing.T) {
	var s topo.Stage
	var v view.View
	for i := range 4 {
		v = clusterView([]view.Slots{{First: 0, Last: 5460 + 700*i}}, []view.Slots{{First: 5461 + 700*i, Last: 10922}}, []view.Slots{{First: 10923, Last: 16383}})
		v.At = time.Unix(int64(i), 0)
		v.Nodes[0].Keys, v.Nodes[1].Keys = int64(1000+120*i), int64(1000-120*i)
		s.AddView(v)
	}
	got := drawToString(s, topo.Scene{View: v}, 78, 12)
	wantText(t, got, "▲1360 keys", "▼640 keys", "node-2 → node-1", "slots moved: 2100", "node-1 0-7560")
	golden.CompareText(t, "reshard", got+"\n")
	v.At = v.At.Add(3 * time.Second) // for which a reshard stays on the stage
	if s.AddView(v); s.IsResharding(v) {
		t.Error("the reshard is still shown after its end")
	}
}

func TestAChallengeIsNotGivenAway(t *testing.T) {
	v := view.View{Nodes: sentinelGroup(3)}
	for _, n := range v.Nodes[3:] {
		n.Sentinel.Masters[0].Quorum, n.Sentinel.Masters[0].SDown, n.Sentinel.Masters[0].Agree = 4, true, 3
	}
	for height := range 20 {
		if got := drawToString(topo.Stage{}, topo.Scene{View: v, HideSolution: true}, 118, height); strings.Contains(got, "quorum") || strings.Contains(got, "needed") {
			t.Errorf("the picture names the quorum:\n%s\nwant it not to contain %q, it not to contain %q", got, "quorum", "needed")
		}
	}
	wantText(t, drawToString(topo.Stage{}, topo.Scene{View: v}, 118, 16), "quorum 4, sentinels 3", "3 (4 needed)")
}

// runningClusterView returns a view of a cluster with these many masters, and replicas of each.
func runningClusterView(masters, replicas int) view.View {
	specs := lab.Cluster(masters, replicas).Nodes
	var members []view.Member
	for _, s := range specs {
		members = append(members, view.Member{NodeID: s.ID, Slots: s.Slots})
	}
	v := lab.Cluster(masters, replicas).View()
	for i := range v.Nodes {
		n := &v.Nodes[i]
		n.State, n.LinkStatus, n.Addr, n.Keys = view.StateUp, "up", fmt.Sprint("127.0.0.1:", 7001+i), 1000
		n.Cluster = &view.ClusterView{OK: true, Members: slices.Clone(members)}
		n.Cluster.Members[i].Me = true
	}
	return v
}

// However large a cluster is, it fits, and a dead master is among the nodes that are shown.
func TestLargeClustersFold(t *testing.T) {
	for _, size := range [][2]int{{3, 0}, {3, 2}, {4, 1}, {6, 1}, {12, 2}, {24, 1}} {
		v := runningClusterView(size[0], size[1])
		v.Nodes[size[0]-1].State = view.StateKilled
		compareTopoGolden(t, fmt.Sprintf("cluster of %d by %d", size[0], size[1]), v, [][2]int{{78, 12}, {118, 16}})
		for _, room := range [][2]int{{30, 3}, {56, 7}, {78, 3}, {198, 21}} {
			lines := topo.Draw(v, golden.PlainTheme(), say.Zh, room[0], room[1])
			if len(lines) > room[1] || slices.ContainsFunc(lines, func(l string) bool { return widget.Width(l) > room[0] }) {
				t.Errorf("%v does not fit into %v:\n%s", size, room, strings.Join(lines, "\n"))
			}
			wantText(t, strings.Join(lines, "\n"), "✗")
		}
	}
}

func TestReshardCountsOnlyTheNamedSource(t *testing.T) {
	var s topo.Stage
	s.AddView(evenSlotsView())
	v := clusterView([]view.Slots{{First: 0, Last: 5470}, {First: 10923, Last: 10952}},
		[]view.Slots{{First: 5471, Last: 10922}}, []view.Slots{{First: 10953, Last: 16383}})
	s.AddView(v)
	wantText(t, drawToString(s, topo.Scene{View: v}, 118, 14), "node-3 → node-1", "slots moved: 30")
}

func TestBoxesDoNotComeBack(t *testing.T) {
	var s topo.Stage
	pairs := runningClusterView(3, 1)
	for i, v := range []view.View{pairs, runningClusterView(3, 3), pairs} {
		s.AddView(v)
		picture := drawToString(s, topo.Scene{View: v, NeedsFooter: true}, 78, 11)
		if hasBoxes := strings.Contains(picture, "╔"); hasBoxes != (i == 0) {
			t.Errorf("view %d: boxes = %v, want them only in the first:\n%s", i, hasBoxes, picture)
		}
	}
}

func TestRestoredShardsStandInTheOrderOfTheirSlots(t *testing.T) {
	var s topo.Stage
	s.AddView(lab.Cluster(6, 0).Unassembled().View())
	v := clusterView([]view.Slots{{First: 10000, Last: 16383}}, []view.Slots{{Last: 4999}},
		[]view.Slots{{First: 5000, Last: 9999}})
	for _, n := range v.Nodes {
		for i := range n.Cluster.Members {
			n.Cluster.Members[i].ID = n.Cluster.Members[i].NodeID
		}
	}
	top, _, _ := strings.Cut(drawNext(&s, v), "\n")
	if !regexp.MustCompile(`node-2.*node-3.*node-1`).MatchString(top) {
		t.Errorf("top row = %s, want node-2, node-3, node-1", top)
	}
}
