package wiretest

import (
	"strings"
	"testing"
)

// TestLastWritesReachReplicas shuts a master down right behind writes that nobody could send yet.
func TestLastWritesReachReplicas(t *testing.T) {
	t.Parallel()
	for _, words := range []string{"NOSAVE NOW", "NOW FORCE SAVE"} {
		t.Run(words, func(t *testing.T) {
			compareScenario(t, func(p *scenarioRun) {
				m, r := p.start("m"), p.start("r")
				r.replicateFrom(m)
				m.awaitReplicasSynced(r)
				m.do("SET", "first", "1")
				m.awaitReplicasSynced(r) // only now is it certain that the replica gets the stream
				m.connectFakeReplica().send(strings.Repeat("INCR count\r\n", 200) + "SHUTDOWN " + words + "\r\n")
				m.awaitExit()
				r.awaitField("replication", "master_link_status", "down")
				r.do("GET", "count")
			})
		})
	}
}
