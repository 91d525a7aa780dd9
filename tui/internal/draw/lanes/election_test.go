package lanes_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"redislab/lab/view"
	"redislab/node/redis/event"
	"redislab/node/redis/why"
	"redislab/tui/internal/draw/lanes"
	"redislab/tui/internal/testkit/golden"
)

// sixNodeView returns a view of three masters and their replicas, all of which miss node-1.
func sixNodeView(reasons ...view.Reason) view.View {
	v := view.View{At: lanesStart}
	for i := range 6 {
		missed := view.Member{NodeID: "node-1", Role: view.Master, Health: view.HealthPFail, Slots: []view.Slots{{First: 0, Last: 5460}}, Why: reasons}
		v.Nodes = append(v.Nodes, view.NodeView{ID: fmt.Sprintf("node-%d", i+1), State: view.StateUp, Cluster: &view.ClusterView{Members: []view.Member{missed}}})
	}
	v.Nodes[0].State = view.StateKilled
	return v
}

func TestElection(t *testing.T) {
	at := func(ms int, node, kind string, fields ...string) view.Event {
		e := view.Event{At: lanesStart.Add(time.Duration(ms) * time.Millisecond), Node: node, Kind: kind, Text: kind, Fields: map[string]string{"role": "master"}}
		for i := 0; i < len(fields); i += 2 {
			e.Fields[fields[i]] = fields[i+1]
		}
		return e
	}
	drawn := strings.Join(lanes.Draw(view.Elections([]view.Event{
		at(0, "node-1", view.EventKilled),
		at(1100, "node-2", event.ClusterPFail, "node", "node-1"),
		at(1200, "node-3", event.ClusterFail, "node", "node-1"),
		at(1800, "node-4", event.ClusterElection, "master", "node-1", "epoch", "7"),
		at(1801, "node-2", event.ClusterVote, "node", "node-4", "epoch", "7"),
		at(1802, "node-3", event.ClusterVote, "node", "node-4", "epoch", "7"),
		at(1803, "node-4", event.ClusterWon),
	}), sixNodeView(), golden.PlainTheme(), lanesEnglish, 80), "\n")
	want := `
✓ node-1 → node-4  seconds since: lab.killed
        fail?  fail   ask    vote   elect  writes
node-1  ✗ lab.killed
node-2  +1.10                +1.80
node-3         +1.20         +1.80
node-4                +1.80         +1.80`
	if got := "\n" + drawn; got != want {
		t.Errorf("got%s\nwant%s", got, want)
	}
}

func TestWhyNoElection(t *testing.T) {
	v := sixNodeView(view.Reason{Rule: view.RuleNotAgreed, Parts: []why.Phrase{why.Say(why.TooFewReport, 1, 2)}})
	got := strings.Join(lanes.ExplainNoFailover(v, nil, golden.PlainTheme(), lanesEnglish, 80), "\n")
	want := "node-1 is down. Why no failover yet?\n" +
		"node-2  too few agree · failure reports from masters: 1 (2 needed)\n"
	if !strings.HasPrefix(got, want) || strings.Contains(got, "node-1  ") {
		t.Errorf("got\n%s\nwant\n%s…", got, want)
	}
	for i := range v.Nodes {
		v.Nodes[i].Cluster.Members[0].Health = view.HealthOK
	}
	if got := lanes.ExplainNoFailover(v, nil, golden.PlainTheme(), lanesEnglish, 80); got != nil {
		t.Errorf("with a master that is well: %q, want nil", got)
	}
}

// A replica that asks for votes is an election under way, not a reason why there is none.
func TestNoWhyDuringAnElection(t *testing.T) {
	v := sixNodeView()
	votes := why.Say(why.VotesMissing, 1, 2, 7)
	votes.Of = "node-4"
	m := &v.Nodes[3].Cluster.Members[0]
	m.Health, m.Why = view.HealthFail, []view.Reason{{Rule: view.RuleElection, Parts: []why.Phrase{votes}}}
	const want = "node-1 is down. An election is under way.\nnode-4  election · votes in epoch 7: 1 (2 needed)"
	if got := strings.Join(lanes.ExplainNoFailover(v, nil, golden.PlainTheme(), lanesEnglish, 80), "\n"); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

// The outage of an election is that of one master's slots, not of the whole program.
func TestAnElectionNamesWhoseWritesFailed(t *testing.T) {
	f := view.Failover{Master: "node-1", Done: true, Stages: []view.Stage{
		{Name: view.StageOutage, Node: "client", At: lanesStart},
		{Name: view.StageWrites, Node: "client", At: lanesStart.Add(7 * time.Second), After: 7 * time.Second},
	}}
	const want = "no writes to the slots of node-1 for 7.0"
	if got := strings.Join(lanes.Draw([]view.Failover{f}, sixNodeView(), golden.PlainTheme(), lanesEnglish, 80), "\n"); !strings.Contains(got, want) {
		t.Errorf("got\n%s\nwant %q", got, want)
	}
}

func TestVotesOfTheSameMillisecondCount(t *testing.T) {
	for _, order := range []string{"vote try elected", "try elected vote"} {
		f, v := view.Failover{Master: "node-1"}, sixNodeView()
		v.Nodes[3].Role = view.Master
		for name := range strings.FieldsSeq(order) {
			f.Stages = append(f.Stages, view.Stage{Name: name, At: lanesStart, Node: map[bool]string{true: "node-2", false: "node-4"}[name == "vote"]})
		}
		if beats := lanes.ElectionOf(f, v).Beats; len(beats) != 3 || beats[1].Name != view.StageVote {
			t.Errorf("%s: beats = %+v, want the request, the vote and the win", order, beats)
		}
	}
}
