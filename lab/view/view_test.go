package view

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"redislab/node/redis/event"
)

// A View shows the votes of the last few seconds. For sentinels, it shows the lab's names instead of run IDs.
func TestVotesAreShownForAWhile(t *testing.T) {
	at := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	events := []Event{
		{At: at, Node: "node-1", Kind: event.ClusterVote, Fields: map[string]string{"node": "node-6"}},
		{At: at.Add(time.Second), Node: "sentinel-2", Kind: EventSentinel, Fields: map[string]string{"name": "+vote-for-leader", "payload": "abc 4"}},
		{At: at.Add(time.Second), Node: "sentinel-3", Kind: EventSentinel, Fields: map[string]string{"name": "+vote-for-leader", "payload": "unknown 4"}},
		{At: at.Add(time.Second), Node: "sentinel-2", Kind: EventSentinel, Fields: map[string]string{"name": "+sdown", "payload": "abc 4"}},
	}
	v := View{Nodes: []NodeView{{ID: "sentinel-1", Sentinel: &SentinelView{MyID: "abc"}}}}
	for after, want := range map[time.Duration]string{
		voteDisplayTime:                    "node-1 → node-6, sentinel-2 → sentinel-1, ",
		voteDisplayTime + time.Millisecond: "sentinel-2 → sentinel-1, ",
		2 * voteDisplayTime:                "",
	} {
		v.At = at.Add(after)
		got := ""
		for _, vote := range v.recentVotes(events) {
			got += fmt.Sprintf("%s → %s, ", vote.From, vote.To)
		}
		if got != want {
			t.Errorf("after %s: %q, want %q", after, got, want)
		}
	}
}

func TestWithNames(t *testing.T) {
	v := View{Nodes: []NodeView{
		{ID: "sentinel-1", Sentinel: &SentinelView{MyID: strings.Repeat("a1", 20)}},
		{ID: "sentinel-2", Sentinel: &SentinelView{MyID: strings.Repeat("b2", 20)}},
	}}
	for text, want := range map[string]string{
		"+sentinel sentinel " + strings.Repeat("b2", 20) + " 127.0.0.1 19002": "+sentinel sentinel sentinel-2 127.0.0.1 19002",
		strings.Repeat("a1", 20) + " 4":                                       "sentinel-1 4",
		"we voted for sentinel a1a1a1a1 in epoch 1":                           "we voted for sentinel-1 in epoch 1",
		"2 agree: b2b2b2b2 is down itself":                                    "2 agree: sentinel-2 is down itself",
		"c3c3c3c3 is nobody":                                                  "c3c3c3c3 is nobody",
	} {
		if got := v.WithNames(text); got != want {
			t.Errorf("%q: %q, want %q", text, got, want)
		}
	}
}
