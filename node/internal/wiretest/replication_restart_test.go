package wiretest

import (
	"testing"
)

// TestRestartedReplicaResumes restarts a replica that was stopped cleanly, or killed: the place in history is in
// its file, the rest is in the master's backlog.
func TestRestartedReplicaResumes(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name string
		end  func(r *scenarioServer)
	}{
		{"saved", func(r *scenarioServer) { r.shutdown("SAVE") }},
		{"not saved", func(r *scenarioServer) { r.shutdown("NOSAVE") }},
		{"killed", func(r *scenarioServer) { r.kill() }},
	} {
		t.Run(c.name, func(t *testing.T) {
			compareScenario(t, func(p *scenarioRun) {
				m := p.start("m")
				host, port := hostPort(t, m.addr)
				m.do("SET", "k", "1")
				r := p.start("r", "--replicaof", host, port)
				m.awaitReplicasSynced(r)
				m.do("SET", "k", "2")
				m.do("LPUSH", "l", "a", "b")
				m.awaitReplicasSynced(r)
				c.end(r)
				m.awaitField("replication", "connected_slaves", "0")
				m.do("RPUSH", "l", "while away")
				r.restart()
				m.awaitReplicasSynced(r)
				r.do("GET", "k")
				r.do("LRANGE", "l", "0", "-1")
				m.recordReplication()
				r.recordReplication()
				m.recordInfoFields("stats", "sync_full", "sync_partial_ok", "sync_partial_err")
			})
		})
	}
}

// TestRestartedMasterTakesItsReplicasBack restarts a master: after a save its replicas go on by the second ID, after
// a crash they start anew.
func TestRestartedMasterTakesItsReplicasBack(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name string
		end  func(m *scenarioServer)
	}{
		{"saved", func(m *scenarioServer) { m.shutdown("SAVE") }},
		{"not saved", func(m *scenarioServer) { m.shutdown("NOSAVE") }},
		{"killed", func(m *scenarioServer) { m.kill() }},
		{"saved, then written to, then killed", func(m *scenarioServer) {
			m.do("SAVE")
			m.do("SET", "late", "1")
			m.awaitAcks(1)
			m.kill()
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			compareScenario(t, func(p *scenarioRun) {
				// The replication's own file would be loaded otherwise.
				m := p.start("m", "--repl-diskless-sync", "yes")
				r := p.start("r")
				m.do("SET", "k", "1")
				r.replicateFrom(m)
				m.awaitReplicasSynced(r)
				m.do("SET", "k", "2")
				m.awaitReplicasSynced(r)
				c.end(m)
				r.awaitField("replication", "master_link_status", "down")
				m.restart()
				m.awaitReplicasSynced(r)
				m.do("SET", "k", "3")
				m.awaitReplicasSynced(r)
				r.do("GET", "k")
				m.do("DBSIZE")
				r.do("DBSIZE")
				m.do("EXISTS", "late")
				r.do("EXISTS", "late")
				m.recordInfoFields("stats", "sync_full", "sync_partial_ok", "sync_partial_err")
				r.recordInfoFields("replication", "second_repl_offset", "master_replid2")
				m.recordInfoFields("replication", "second_repl_offset")
			})
		})
	}
}

// TestKeysExpiredWhileTheMasterWasDown are unknown to the restarted master, but replicas that go on from where they
// were still have them: they hear of it.
func TestKeysExpiredWhileTheMasterWasDown(t *testing.T) {
	compareScenario(t, func(p *scenarioRun) {
		m, r := p.start("m"), p.start("r")
		m.do("DEBUG", "SET-ACTIVE-EXPIRE", "0")
		m.do("SET", "stays", "1")
		m.do("SET", "gone", "x", "PX", "1")
		m.mustDo("SELECT", "5")
		m.do("SET", "gone too", "x", "PX", "1")
		r.replicateFrom(m)
		m.awaitReplicasSynced(r)
		m.shutdown("SAVE")
		r.awaitField("replication", "master_link_status", "down")
		r.awaitField("keyspace", "db5", "keys=1,expires=1,avg_ttl=0")
		m.restart()
		m.awaitReplicasSynced(r)
		m.do("DBSIZE")
		r.do("DBSIZE")
		r.recordInfoFields("keyspace", "db0", "db5")
		m.recordInfoFields("keyspace", "db0", "db5")
		m.recordInfoFields("stats", "sync_full", "sync_partial_ok", "sync_partial_err")
		m.recordInfoFields("persistence", "rdb_last_load_keys_expired", "rdb_last_load_keys_loaded")
		m.recordInfoFields("replication", "master_repl_offset", "second_repl_offset", "repl_backlog_first_byte_offset", "repl_backlog_histlen")
		r.recordInfoFields("replication", "master_repl_offset", "second_repl_offset")
	})
}
