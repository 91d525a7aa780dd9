package fault_test

import (
	"strings"
	"testing"
	"testing/synctest"

	"redislab/lab/internal/faults/fault"
	"redislab/lab/internal/nodes/adminconn"
	"redislab/lab/internal/tests/testkit"
)

func TestIsRedisCommand(t *testing.T) {
	for line, want := range map[string]bool{
		"SHUTDOWN": true, "config  set hz 1": true, "DEBUG SLEEP 1": true, "CLUSTER DELSLOTSRANGE 1 2": true,
		"CONFIG GET hz": false, "DEBUG OBJECT k": false, "SET save 1": false, "saved": false,
		"EVAL": true, `EVAL "while 1 do end" 0`: true, `EVAL "redis.call(ARGV[1])" 0`: true,
		`EVAL "redis.call('del','k')" 0`: true, `EVAL "redis.call('get','k')" 0`: false,
		`EVAL "redis.call('SISMEMBER','k','a')" 0`: false,
	} {
		testkit.Equal(t, line, fault.IsRedisCommand(line), want)
	}
}

func serverOf(s *testkit.Server, isSentinel bool) fault.Server {
	connect := func() *adminconn.Conn { return adminconn.New(s.Dial, "") }
	return fault.Server{IsUp: true, IsSentinel: isSentinel, Connect: connect}
}

func TestChangedNothing(t *testing.T) {
	words := strings.Fields
	for _, c := range []struct {
		command, reply string
		query          string
		before, after  any // the replies to query
		want           bool
	}{
		{command: "DEBUG SLEEP 0", want: true},
		{command: "DEBUG SLEEP 1"},
		{command: "DEBUG SLEEP 0", reply: "QUEUED"},
		{command: "DEBUG SLEEP 0;SAVE"},
		{command: "CLIENT KILL ID 1", reply: "Warning: x\n(integer) 0\n", want: true},
		{command: "CLIENT KILL ID 1", reply: "0\n1"},
		{command: "CONFIG SET unknown 1"},
		{"CONFIG SET hz 1", "", "config get hz", words("hz 1"), words("hz 1"), true},
		{"CONFIG SET hz 1", "", "config get hz", words("hz 2"), words("hz 1"), false},
		{"ACL LOAD", "", "acl list", words("a"), words("a"), true},
		{"SENTINEL CONFIG SET a 1", "", "sentinel config get a", words("a 1"), words("a 1"), true},
		{"SENTINEL SET m a 1", "", "sentinel master m", words("a 1 b 1"), words("a 1 b 2"), true},
		{"SENTINEL SET m b 2", "", "sentinel master m", words("a 1 b 1"), words("a 1 b 2"), false},
		{"SENTINEL SET m c 1", "", "sentinel master m", words("a 1"), words("a 1"), false},
		{"REPLICAOF NO ONE", "", "info replication", "role:master\nlag:1", "role:master\nlag:2", true},
		{"REPLICAOF NO ONE", "", "info replication", "role:slave", "role:master", false},
		{"CLUSTER SETSLOT 1 STABLE", "", "cluster nodes", "7 connected 1", "8 connected 1", true},
		{"FLUSHALL", "", "info keyspace", "", "", true},
		{"FLUSHALL", "", "info keyspace", "db0:keys=1", "db0:keys=1", false},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := testkit.NewServer(t, testkit.Replies{c.query: c.before})
			servers := []fault.Server{{IsUp: false}, serverOf(s, strings.HasPrefix(c.query, "sentinel"))}
			effect := fault.Watch(t.Context(), [][]string{strings.Split(c.command, ";")}, servers)
			s.Set(c.query, c.after)
			testkit.Equal(t, c.command+": ChangedNothing", effect.ChangedNothing(t.Context(), c.reply), c.want)
		})
	}
}

func TestLogLevel(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := testkit.NewServer(t, testkit.Replies{"config get loglevel": []string{"loglevel", "debug"}})
		testkit.Equal(t, "data node", serverOf(s, false).LogLevel(t.Context()), "debug")
		testkit.Equal(t, "old sentinel", serverOf(s, true).LogLevel(t.Context()), "")
		testkit.Equal(t, "dead node", fault.Server{}.LogLevel(t.Context()), "")
	})
}
