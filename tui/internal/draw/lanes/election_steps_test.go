package lanes_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"redislab/lab/view"
	"redislab/lab/view/rule"
	"redislab/node/redis/why"
	"redislab/tui/internal/draw/lanes"
	"redislab/tui/internal/testkit/golden"
)

func TestCountdownToTheFirstTimeout(t *testing.T) {
	timeout := func(left time.Duration) view.Reason {
		return view.Reason{Rule: view.RuleNotDown, Since: lanesStart.Add(-time.Second), Until: lanesStart.Add(left),
			Parts: []why.Phrase{{}}}
	}
	v := sixNodeView(timeout(5*time.Second), timeout(3*time.Second), timeout(0))
	golden.Find(t, lanes.DrawCountdown(v, golden.PlainTheme(), lanesEnglish, 80), "3.0")
	if e, ok := lanes.PendingElection(v); !ok || e.OldMaster != "node-1" || !e.InCluster {
		t.Errorf("pending election = %+v, %t; want one for node-1 in a cluster", e, ok)
	}
	if got := lanes.DrawCountdown(sixNodeView(), golden.PlainTheme(), lanesEnglish, 80); got != "" {
		t.Errorf("countdown without a timeout = %q, want none", got)
	}
}

func TestCountdownIsNotThatOfTheCutOffMaster(t *testing.T) {
	v := view.View{At: lanesStart, Faults: []view.Fault{{Kind: rule.Cut, From: "node-1", To: rule.AnyNode}}}
	for observer := range 3 {
		var members []view.Member
		for i := range 3 {
			m := view.Member{NodeID: fmt.Sprint("node-", i+1), Me: i == observer, Role: view.Master,
				Health: view.HealthOK, Slots: []view.Slots{{First: i, Last: i}}}
			if (i == 0) != (observer == 0) {
				m.Pinged = lanesStart.Add(-time.Second)
				m.Why = []view.Reason{{Rule: view.RuleNotDown, Since: m.Pinged, Parts: []why.Phrase{{}},
					Until: lanesStart.Add(time.Duration(1+observer) * time.Second)}}
			}
			members = append(members, m)
		}
		v.Nodes = append(v.Nodes, view.NodeView{ID: members[observer].NodeID, State: view.StateUp,
			Cluster: &view.ClusterView{Members: members}})
	}
	golden.Find(t, lanes.DrawCountdown(v, golden.PlainTheme(), lanesEnglish, 80), "2.0")
}

func TestCaptionsAndPhasesOfElections(t *testing.T) {
	var told strings.Builder
	for _, e := range []lanes.Election{
		{ClientAffected: true}, {IsManual: true},
		{InCluster: true, ClientAffected: true}, {InCluster: true, IsManual: true},
	} {
		e.OldMaster, e.NewMaster = "OLD", "NEW"
		for _, phase := range e.Phases(lanesEnglish) {
			stage := view.Stage{Name: phase.BeatNames[0], Node: "ACTOR"}
			e.Beats = append(e.Beats, lanes.ElectionBeat{Stage: stage, To: "OTHER", Votes: 1, VotesNeeded: 2})
			fmt.Fprintf(&told, "%s: %s\n", phase.Label, e.Caption(lanesEnglish))
		}
		told.WriteString("\n")
	}
	golden.CompareText(t, "captions", told.String())
}

func TestAbandonedAttemptIsNoLongerShown(t *testing.T) {
	f := view.Failover{Master: "node-1", Stages: []view.Stage{
		{Name: view.StagePFail, Node: "node-2"}, {Name: view.StageTry, Node: "node-4"},
	}}
	e := lanes.ElectionOf(f, sixNodeView())
	if got := e.WithoutStale(sixNodeView()).Beats; len(got) != 2 || len(got[1].SuspectedBy) != 5 {
		t.Errorf("beats = %+v, want the silence and five nodes' suspicion", got)
	}
	if got := e.WithoutStale(golden.ClusterView()).Beats; got != nil {
		t.Errorf("beats in a healthy cluster = %+v, want none", got)
	}
}

func TestVotesOfALostElectionArentTicked(t *testing.T) {
	for last, want := range map[string]bool{view.StageAbort: false, view.StageElected: true} {
		var e lanes.Election
		for _, name := range []string{view.StageTry, view.StageVote, last} {
			e.Beats = append(e.Beats, lanes.ElectionBeat{Stage: view.Stage{Name: name}})
		}
		if got := e.HasPassed(view.StageVote); got != want {
			t.Errorf("after %s, the votes have passed: %t, want %t", last, got, want)
		}
	}
}

func TestPromotionIsTickedOnlyOnceAReplicaIsAMaster(t *testing.T) {
	promotion := lanes.Phase{BeatNames: []string{view.StageSelected, view.StagePromoted}}
	for last, want := range map[string]bool{view.StageAbort: false, view.StagePromoted: true, view.StageSwitch: true} {
		var e lanes.Election
		for _, name := range []string{view.StageSelected, last} {
			e.Beats = append(e.Beats, lanes.ElectionBeat{Stage: view.Stage{Name: name}})
		}
		if got := e.HasCompleted(promotion); got != want {
			t.Errorf("after %s, the promotion is complete: %t, want %t", last, got, want)
		}
	}
}

func TestAReplicasSuspicionDoesNotCount(t *testing.T) {
	v := sixNodeView()
	for i := range v.Nodes[3:] {
		v.Nodes[3+i].Role = view.Replica
	}
	f := view.Failover{Master: "node-1", Stages: []view.Stage{{Name: view.StagePFail, Node: "node-5"}}}
	e := lanes.ElectionOf(f, v)
	golden.Find(t, e.Caption(lanesEnglish), "node-5 suspects node-1 (fail?), but a replica's opinion doesn't count")
	golden.Find(t, e.WithoutStale(v).Caption(lanesEnglish), "2 masters suspect node-1")
	v.Nodes[2].State = view.StateKilled
	golden.Find(t, e.WithoutStale(v).Caption(lanesEnglish), "node-2 times out and suspects node-1 (fail?). That's one")
}
