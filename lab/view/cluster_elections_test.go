package view

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"redislab/node/redis/event"
)

// clusterEvents returns the events that lines like "1.2 node-3 cluster.pfail node=node-1 role=master" describe.
func clusterEvents(t *testing.T, script string) []Event {
	t.Helper()
	var events []Event
	for line := range strings.Lines(script) {
		words := strings.Fields(line)
		if len(words) == 0 {
			continue
		}
		after, err := time.ParseDuration(words[0] + "s")
		if err != nil {
			t.Fatal(err)
		}
		e := Event{Seq: uint64(len(events) + 1), At: time.Unix(0, 0).Add(after), Node: words[1], Kind: words[2], Fields: map[string]string{}}
		for _, w := range words[3:] {
			name, value, _ := strings.Cut(w, "=")
			e.Fields[name] = value
		}
		events = append(events, e)
	}
	return events
}

func TestElections(t *testing.T) {
	const killed = `
0 node-1 lab.killed
0.1 client client.outage shard=node-1
1.1 node-3 cluster.pfail node=node-1 role=master by=node-2
1.1 node-3 cluster.fail node=node-1 role=master
1.1 node-3 cluster.pfail node=node-1 role=master by=node-2
1.2 node-5 cluster.fail node=node-1 role=master by=node-3
1.2 node-5 cluster.delay master=node-1 delay=600 rank=0
1.3 node-3 cluster.fail node=node-9 role=replica
1.5 node-5 repl.link-down master=127.0.0.1:7001
1.8 node-5 cluster.election master=node-1 epoch=7
1.9 node-5 cluster.won
1.9 node-2 cluster.vote node=node-5 epoch=7
1.9 node-4 cluster.pfail node=node-1 role=master
2.0 client client.writes shard=node-1
3.0 node-3 cluster.back node=node-1 role=master
3.1 node-1 cluster.follow node=node-5
`
	const told = "done=true: fault/node-1+0 outage/client+0.1 pfail/node-2+1.1 fail/node-3+1.1 fail/node-5+1.2 delay/node-5+1.2" +
		" try/node-5+1.8 elected/node-5+1.9 vote/node-2+1.9 pfail/node-4+1.9 writes/client+2 back/node-3+3 demoted/node-1+3.1"
	for _, c := range []struct {
		name, events string
		want         []string
	}{
		{"killed", killed, []string{told}},
		{"and back again by hand", killed + `
10 node-1 cluster.manual state=accepted master=node-5
10 node-5 cluster.manual state=requested node=node-1
10.1 node-1 cluster.won
10.2 node-5 cluster.follow node=node-1
20 node-1 lab.killed
21 node-2 cluster.pfail node=node-1 role=master
`, []string{told, "done=true: manual/node-1+0 elected/node-1+0.1 demoted/node-5+0.2", "done=false: fault/node-1+0 pfail/node-2+1"}},
		{"not for long", `
0 node-1 lab.paused
1 node-2 cluster.pfail node=node-1 role=master
1.5 node-2 cluster.back node=node-1 role=master
1.6 node-3 cluster.back node=node-1 role=master
5 node-2 cluster.pfail node=node-1 role=master
`, []string{"done=false: fault/node-1+0 pfail/node-2+1 back/node-2+1.5 back/node-3+1.6", "done=false: pfail/node-2+0"}},
		{"what a cut-off node believes", `
1 node-2 cluster.pfail node=node-1 role=master condition=running
1 node-3 cluster.pfail node=node-2 role=master condition=cut-off
9 node-3 cluster.pfail node=node-1 role=master by=node-2 condition=running
9 node-3 cluster.refused node=node-9
`, []string{"done=false: pfail/node-3+0"}},
		{"beliefs that add up", `
1 node-2 cluster.pfail node=node-1 role=master condition=running
2 node-2 cluster.fail node=node-1 role=master condition=running
`, []string{"done=false: pfail/node-2+0 fail/node-2+1"}},
		{"takeover", "1 node-5 cluster.manual state=takeover master=node-1", []string{"done=true: manual/node-5+0"}},
	} {
		got := stageLines(Elections(clusterEvents(t, c.events)))
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", c.name, diff)
		}
	}
}

func TestValkey81VotesAgainAtOnce(t *testing.T) {
	now := time.Now()
	v := ParseCluster("", "aa 127.0.0.1:1@2 master,fail - 0 0 1 connected 0-16383\nbb 127.0.0.1:3@4 slave aa 0 0 1 connected\n")
	v.NameNodes(map[string]string{"aa": "a", "bb": "b"}, []string{"a", "b"})
	voted := []Event{{At: now, Node: "c", Kind: event.ClusterVote, Fields: map[string]string{"node": "b"}}}
	for release, want := range map[string]bool{"": true, "8.0.1": true, "9.1.0": false} {
		rules := v.ElectionRules("c", map[string]string{"valkey_version": release}, map[string]string{"cluster-node-timeout": "1000"}, voted, now)
		if waits := rules.voteBlockedUntil(v.Member("a")).After(now); waits != want {
			t.Errorf("with valkey_version %q, the voter waits = %v, want %v", release, waits, want)
		}
	}
}
