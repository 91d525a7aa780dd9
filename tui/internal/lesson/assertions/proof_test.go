package assertions_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/kit"
	"redislab/tui/internal/lesson/assertions"
	"redislab/tui/internal/testkit/golden"
)

func textCall(t *testing.T, node, reply string, args ...any) kit.Call {
	cmd := redis.NewStringCmd(t.Context(), args...)
	cmd.SetVal(reply)
	return kit.Call{Node: node, Cmd: cmd}
}

func TestProofs(t *testing.T) {
	const info = "# Replication\r\nrole:slave\r\nmaster_link_status:up\r\nerrorstat_MOVED:count=3\r\n"
	get, ping := textCall(t, "node-1", "bar", "get", "foo"), textCall(t, "node-1", "PONG", "ping")
	refused := kit.Call{Node: "node-1", Cmd: ping.Cmd, Err: errors.New("refused")}
	info1, info2 := textCall(t, "node-1", info, "info", "all"), textCall(t, "node-2", info, "info", "all")
	earlier := textCall(t, "node-1", info, "info", "all")
	var series []kit.Call
	for i := range 9 {
		series = append(series, textCall(t, "node-1", "v", "get", fmt.Sprint("k", i)))
	}
	for _, c := range []struct {
		name  string
		trace kit.Trace
		seen  string
		want  string
	}{
		{"a short reply", kit.Trace{Calls: []kit.Call{ping, get}}, "bar", `node-1 Get("foo") → "bar"`},
		{"an error", kit.Trace{Calls: []kit.Call{refused}}, "", `node-1 Ping() → err: refused`},
		{
			"a citation hides other long replies",
			kit.Trace{Calls: []kit.Call{info1, info2}, Citations: []kit.Citation{
				{Call: info2, Part: "role:slave", Meaning: kit.T("a replica", "从节点")},
			}},
			"", `node-2 Info("all") → role:slave (a replica)`,
		},
		{
			"nodes that agree",
			kit.Trace{Calls: []kit.Call{info2, info1}}, "master_link_status is up",
			`node-1,2 Info("all") → master_link_status:up`,
		},
		{
			"a comparison",
			kit.Trace{Calls: []kit.Call{info1}, Citations: []kit.Citation{
				{Call: earlier, Part: "errorstat_MOVED:count=2", Before: true}, {Call: info1, Part: "errorstat_MOVED:count=3"},
			}},
			"", `node-1 Info("all") → errorstat_MOVED:count=3 (was 2)`,
		},
		{"no line is guessed", kit.Trace{Calls: []kit.Call{info1}}, "1 is up", `node-1 Info("all") → 1 is up`},
		{"a series", kit.Trace{Calls: series}, "all 9 keys found", "Get calls → all 9 keys found"},
		{"what has changed comes first", kit.Trace{Calls: []kit.Call{get, info1}, Citations: []kit.Citation{
			{Call: earlier, Part: "a:1", Before: true}, {Call: earlier, Part: "b:1", Before: true},
			{Call: info1, Part: "a:1"}, {Call: info1, Part: "b:2"},
		}}, "", `node-1 Get("foo") → "bar"` + "\n" + `node-1 Info("all") → b:2 (was 1), a:1 (same)`},
		{
			"events besides a call",
			kit.Trace{Calls: []kit.Call{get}, Sources: []kit.Source{kit.FromEvents}}, "2 votes",
			`node-1 Get("foo") → "bar"` + "\nthe lab's events → 2 votes",
		},
		{
			"the calls of redis-cli",
			kit.Trace{Calls: []kit.Call{get}, Sources: []kit.Source{kit.FromOutput}}, "[OK]", "the command's output → [OK]",
		},
		{"no call at all", kit.Trace{}, "7 packets", "the lab's records → 7 packets"},
	} {
		t.Run(c.name, func(t *testing.T) {
			c.trace.Seen = kit.T(c.seen, c.seen)
			var lines []string
			for _, p := range assertions.ProofsOf(kit.Result{Trace: c.trace}, kit.En) {
				lines = append(lines, p.Line(golden.PlainTheme()))
			}
			if got := strings.Join(lines, "\n"); got != c.want {
				t.Errorf("proofs = %q, want %q", got, c.want)
			}
		})
	}
}

func TestANarrowProofKeepsItsWholeCall(t *testing.T) {
	p := assertions.Proof{
		Node: "node-3", Call: `Do("SENTINEL", "MASTER", "mymaster")`,
		Parts: []assertions.Part{{Text: "127.0.0.1:9001", Note: "node-1"}},
	}
	for width, want := range map[int]string{
		76: `node-3 Do("SENTINEL", "MASTER", "mymaster") → 127.0.0.1:9001 (node-1)`,
		62: `node-3 Do("SENTINEL", "MASTER", "mymaster") → :9001 (node-1)`,
		36: `node-3 Do("SENTINEL", "MASTER",|"mymaster")|→ 127.0.0.1:9001 (node-1)`,
	} {
		got := strings.Join(p.Lines(golden.PlainTheme(), width), "|")
		if got != want {
			t.Errorf("lines of %d cells = %q, want %q", width, got, want)
		}
	}
}
