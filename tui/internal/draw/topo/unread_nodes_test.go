package topo_test

import (
	"regexp"
	"testing"
	"time"

	"redislab/lab/view"
	"redislab/tui/internal/draw/topo"
	"redislab/tui/internal/testkit/golden"
)

// wantNoMatch draws a view in every layout.
func wantNoMatch(t *testing.T, s topo.Stage, v view.View, pattern string) {
	t.Helper()
	for height := 2; height <= 20; height++ {
		picture := drawToString(s, topo.Scene{View: v}, 78, height)
		if found := regexp.MustCompile(pattern).FindString(picture); found != "" {
			t.Fatalf("the picture has %q:\n%s", found, picture)
		}
	}
}

func TestOldAnswersAreNotDrawn(t *testing.T) {
	for refusal, word := range map[view.Refusal]string{
		"": "no answer", view.RefusedLogin: "NOAUTH", view.RefusedBusy: "BUSY",
		view.RefusedMaxClients: "maxclients", view.RefusedOtherwise: "unreadable",
	} {
		for _, v := range []view.View{{Nodes: sentinelGroup(3)}, golden.ClusterView()} {
			var s topo.Stage
			s.AddView(v)
			for i := range v.Nodes {
				v.Nodes[i].Silent, v.Nodes[i].Refusal = true, refusal
			}
			wantText(t, drawToString(s, topo.Scene{View: v}, 78, 20), "role ?", "? "+word)
			wantNoMatch(t, s, v, `MASTER|═|★|replica|offset|keys|\bok\b|epoch|= node-1|[▲▼▶╳]|··|0-5460`)
		}
	}
}

func TestNoCountdownStaysAtZero(t *testing.T) {
	now := time.Unix(100, 0)
	v := view.View{At: now, Nodes: sentinelGroup(3)}
	v.Nodes[0].State = view.StateKilled
	tilted := v.Nodes[3].Sentinel
	tilted.Tilt = true
	tilted.Masters[0].Why = []view.Reason{{Rule: view.RuleNotDown, Until: now.Add(-time.Second)}}
	var s topo.Stage
	s.AddView(v)
	due := view.Event{At: now.Add(-time.Minute), Node: "node-1", Kind: view.EventRestartDue}
	due.Fields = map[string]string{"delay": "10s"}
	s.AddEvent(due)
	wantText(t, drawToString(s, topo.Scene{View: v}, 78, 20), "overdue", "TILT")
	wantNoMatch(t, s, v, `\b0(\.0)? ?s\b`)
}
