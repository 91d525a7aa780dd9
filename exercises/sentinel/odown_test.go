package sentinel_test

import (
	"slices"
	"strings"
	"testing"

	"redislab/exercises/sentinel"
	"redislab/lab/view"
)

// Only the +odown about the right master and of the latest attempt to replace it tells how many sentinels agreed.
func TestOdownAtAttempt(t *testing.T) {
	for _, tt := range []struct {
		name   string
		events []string // sentinel, event, port of the master, the end of the payload
		want   []string
	}{
		{"one sentinel", []string{"s1 +odown 9001 2/2", "s1 +try-failover 9001"}, []string{"s1 2/2"}},
		{"another agrees later", []string{"s1 +odown 9001 2/2", "s1 +try-failover 9001", "s2 +odown 9001 3/2"}, []string{"s1 2/2", "s2 3/2"}},
		{"nobody tries", []string{"s1 +odown 9001 2/2"}, nil},
		{"another master", []string{"s2 +odown 9002 2/2", "s2 +try-failover 9002", "s1 +odown 9001 3/2", "s1 +try-failover 9001"}, []string{"s1 3/2"}},
		{"the master only seemed down", []string{"s2 +odown 9001 2/2", "s2 -odown 9001", "s1 +odown 9001 3/2", "s1 +try-failover 9001"}, []string{"s1 3/2"}},
		{"an earlier attempt", []string{"s1 +odown 9001 2/2", "s1 +try-failover 9001", "s1 -odown 9001", "s2 +odown 9001 3/2", "s2 +try-failover 9001"}, []string{"s2 3/2"}},
	} {
		var events []view.Event
		for _, line := range tt.events {
			w := append(strings.Fields(line), "")
			events = append(events, view.Event{Kind: view.EventSentinel, Node: w[0],
				Fields: map[string]string{"name": w[1], "role": "master", "addr": "127.0.0.1:" + w[2], "payload": w[3]}})
		}
		var got []string
		for node, e := range sentinel.OdownEventsAtLastAttempt(events, "127.0.0.1:9001") {
			got = append(got, node+" "+e.Fields["payload"])
		}
		if slices.Sort(got); !slices.Equal(got, tt.want) {
			t.Errorf("%s: %q, not %q", tt.name, got, tt.want)
		}
	}
}
