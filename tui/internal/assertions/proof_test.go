package assertions_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/kit"
	"redislab/tui/golden"
	"redislab/tui/internal/assertions"
)

func TestProofIsTheDecisiveCallAndLine(t *testing.T) {
	ctx := t.Context()
	slot := redis.NewIntCmd(ctx, "cluster", "keyslot", "{user}a")
	slot.SetVal(5474)
	info := redis.NewStringCmd(ctx, "info", "all")
	info.SetVal("# Replication\r\nrole:slave\r\nmaster_link_status:up\r\nslave_read_only:1\r\nerrorstat_MOVED:count=1\r\n")
	master := redis.NewMapStringStringCmd(ctx, "sentinel", "master", "mymaster")
	master.SetVal(map[string]string{"flags": "s_down,master", "port": "9001", "quorum": "2"})
	id, nodes := strings.Repeat("a", 40), redis.NewStringCmd(ctx, "cluster", "nodes")
	nodes.SetVal(id + " 127.0.0.1:7001@17001 slave " + id + " 0 0 1 connected\n" + id + " 127.0.0.1:7002@17002 master - 0 0 1 connected 0-9\n")
	list := redis.NewStringSliceCmd(ctx, "lrange", "k", 0, -1)
	list.SetVal(strings.Split("abcdefghi", ""))
	long := redis.NewCmd(ctx, "SENTINEL", "IS-MASTER-DOWN-BY-ADDR", "127.0.0.1", "9001", "7", "bob")
	long.SetVal("a")
	for _, c := range []struct {
		cmd              redis.Cmder
		err              error
		name, seen, want string
	}{
		{slot, nil, "", "", `node-3 ClusterKeySlot("{user}a") → 5474`},
		{long, nil, "", "", `node-3 Do("SENTINEL", "IS-MASTER-DOWN-BY-ADDR", …, "9001", "7", "bob") → "a"`},
		{master, nil, "", "master_link_status:up", `node-1 Info("all") → master_link_status:up`},
		{slot, errors.New("EOF"), "", "", `node-3 ClusterKeySlot("{user}a") → err: EOF`},
		{info, nil, "the link is up", "up", `node-3 Info("all") → master_link_status:up`},
		{info, nil, "it refuses with MOVED", "errorstat_MOVED went from 0 to 1", `node-3 Info("all") → errorstat_MOVED:count=1`},
		{info, nil, "something else", "1", `node-3 Info("all") → … // 1`},
		{nodes, nil, "", "127.0.0.1:7002 has 10 slots", `node-3 ClusterNodes() → 127.0.0.1:7002 master 0-9`},
		{list, nil, "", "1 of 10 lost", `node-3 LRange("k", 0, -1) → len 9 // 1 of 10 lost`},
		{redis.NewStatusCmd(ctx, "ping"), nil, "", "role", `node-1 Info("all") → role:slave`},
		{master, nil, "the master is down", "flags s_down,master", `node-3 Master("mymaster") → flags: s_down,master`},
	} {
		calls := []kit.Call{{Node: "node-1", Cmd: info}, {Node: "node-3", Cmd: c.cmd, Err: c.err}, {Node: "node-2", Cmd: info, Raw: true}}
		p, _ := assertions.ProofOf(kit.Result{Check: c.name, Seen: c.seen, Trace: kit.Trace{Calls: calls, Seen: kit.T(c.seen, c.seen)}})
		if got := p.Line(golden.PlainTheme(), 76); got != c.want {
			t.Errorf("proof = %q, want %q", got, c.want)
		}
	}
	if p, ok := assertions.ProofOf(kit.Result{Trace: kit.Trace{Calls: []kit.Call{{Cmd: info, Raw: true}}}}); ok {
		t.Errorf("proof of a raw call = %v, want none", p)
	}
}
