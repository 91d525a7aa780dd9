package view

import (
	"maps"
	"testing"
	"time"

	"redislab/node/redis/event"
)

func TestClusterLines(t *testing.T) {
	for _, c := range []struct {
		line, kind string
		fields     map[string]string
	}{
		{"12:M 17 Dec 2026 10:30:00.123 # Cluster state changed: ok", event.ClusterState, map[string]string{"state": "ok"}},
		{"12:M 17 Dec 2026 10:30:00.123 * FAIL message received from aa about bb", event.ClusterFail, map[string]string{"by": "aa", "node": "bb"}},
		{"12:S 17 Dec 2026 10:30:00.123 # Start of election delayed for 512 milliseconds (rank #0, offset 84).", event.ClusterDelay,
			map[string]string{"delay": "512", "rank": "0", "offset": "84"}},
		{"12:M 17 Dec 2026 10:30:00.123 # Failover auth denied to aa: its master is up", event.ClusterRefused,
			map[string]string{"node": "aa", "reason": "its master is up"}},
		{"12:M 17 Dec 2026 10:30:00.123 # Failover auth denied to aa (cache) for epoch 7: its primary is up", event.ClusterRefused,
			map[string]string{"node": "aa", "reason": "its master is up"}},
		{"12:M 17 Dec 2026 10:30:00.123 # Failover auth denied to aa : can't vote about this master before 9 milliseconds", event.ClusterRefused,
			map[string]string{"node": "aa", "reason": "can't vote about this master before 9 milliseconds"}},
		{"12:M 17 Dec 2026 10:30:00.123 * Clear FAIL state for node aa ():replica is reachable again.", event.ClusterBack,
			map[string]string{"node": "aa", "reason": "replica is reachable again."}},
		{"12:M 17 Dec 2026 10:30:00.123 * Clear FAIL state for node aa (127.0.0.1:7001): replica is reachable again.", event.ClusterBack,
			map[string]string{"node": "aa", "reason": "replica is reachable again."}},
		{"12:S 17 Dec 2026 10:30:00.123 * Start of election delayed for 0 milliseconds (rank #1, primary rank #2, offset 84).", event.ClusterDelay,
			map[string]string{"delay": "0", "rank": "1", "offset": "84"}},
		{"12:M 17 Dec 2026 10:30:00.123 * Slot migration {name: cc, operation: export, target_node_id: aa, slots: 1-5 9-9} state transition: connecting -> sending-auth-command",
			event.ClusterMigration, map[string]string{"name": "cc", "operation": "export", "node": "aa", "slots": "1-5 9-9", "state": "sending-auth-command"}},
		{"12:S 17 Dec 2026 10:30:00.123 * I'm a sub-replica! Reconfiguring myself as a replica of aa from bb", event.ClusterFollow, map[string]string{"node": "aa"}},
		{"12:S 17 Dec 2026 10:30:00.123 # Failover election won: I'm the new master.", event.ClusterWon, map[string]string{}},
		{"12:M 17 Dec 2026 10:30:00.123 # Manual failover requested by replica aa.", event.ClusterManual, map[string]string{"node": "aa", "state": "requested"}},
		{"12:S 17 Dec 2026 10:30:00.123 # Failover election won: I'm the new master. Or not", "", nil},
		{"12:M 17 Dec 2026 10:30:00.123 * Cluster is fine", "", nil},
	} {
		o, ok := ParseLogLine(c.line, time.Now())
		if ok != (c.kind != "") || o.Kind != c.kind || !maps.Equal(o.Fields, c.fields) {
			t.Errorf("%s\n is %s %v\nwant %s %v", c.line, o.Kind, o.Fields, c.kind, c.fields)
		}
	}
}
