package wiretest

import (
	"fmt"
	"testing"

	"github.com/redis/go-redis/v9"
)

func TestReplicationWithPasswordsLikeRedis(t *testing.T) {
	compareScenario(t, func(p *scenarioRun) {
		m := p.start("m")
		m.do("CONFIG", "SET", "requirepass", "secret")
		m.c = redis.NewClient(&redis.Options{Addr: m.addr, Password: "secret", MaxRetries: -1, ReadTimeout: testTimeout})
		defer m.c.Close()
		plain := m.connectFakeReplica()
		plain.ask("PING")
		plain.ask("PSYNC ? -1")
		plain.ask("SYNC")
		plain.ask("REPLCONF listening-port 5")
		plain.ask("AUTH wrong")
		plain.ask("AUTH secret")
		m.do("SET", "k", "v")

		// No password, a wrong one, then the right one.
		r := p.start("r")
		r.replicateFrom(m)
		down := func(why string) {
			t.Helper()
			before := m.countErrorReplies(why)
			eventually(p.t, "another refused attempt", func() error {
				if now := m.countErrorReplies(why); now <= before {
					return fmt.Errorf("%d failures", now)
				}
				return nil
			})
			r.recordInfoFields("replication", "master_link_status", "role")
		}
		down("NOAUTH")
		r.do("CONFIG", "SET", "masterauth", "wrong")
		down("WRONGPASS")
		r.do("CONFIG", "SET", "masterauth", "secret")
		m.awaitReplicasSynced(r)
		r.do("GET", "k")
		r.do("CONFIG", "SET", "masteruser", "nobody")
		m.mustDo("CLIENT", "KILL", "TYPE", "replica")
		down("WRONGPASS")
		r.do("CONFIG", "SET", "masteruser", "default")
		m.awaitReplicasSynced(r)
		r.recordInfoFields("replication", "master_link_status")
		m.recordInfoFields("stats", "sync_full", "sync_partial_ok")
	})
}

// TestReplicationAsAUser has a replica log in as a user that may do no more than replicate, until it may not or is gone.
func TestReplicationAsAUser(t *testing.T) {
	compareScenario(t, func(p *scenarioRun) {
		m := p.start("m")
		m.do("ACL", "SETUSER", "copy", "on", ">secret", "+psync", "+replconf", "+ping")
		m.do("ACL", "SETUSER", "default", "-psync", "-sync")
		r := p.start("r", "--masteruser", "copy", "--masterauth", "secret")
		r.replicateFrom(m)
		m.do("SET", "k", "v")
		m.awaitReplicasSynced(r)
		r.do("GET", "k")
		refused := func(why string) {
			t.Helper()
			before := m.countErrorReplies(why)
			eventually(p.t, "a refused attempt", func() error {
				if now := m.countErrorReplies(why); now <= before {
					return fmt.Errorf("%d failures", now)
				}
				return nil
			})
			r.awaitField("replication", "master_link_status", "down")
		}
		m.do("ACL", "SETUSER", "copy", "-psync") // a link that is up stays up
		m.do("SET", "k", "v2")
		m.awaitReplicasSynced(r)
		m.mustDo("CLIENT", "KILL", "TYPE", "replica")
		refused("NOPERM")
		m.do("ACL", "SETUSER", "copy", "+psync")
		m.awaitReplicasSynced(r)
		m.do("ACL", "DELUSER", "copy")
		refused("WRONGPASS")
		m.do("ACL", "SETUSER", "copy", "on", ">secret", "+psync", "+replconf", "+ping")
		m.awaitReplicasSynced(r)
		r.do("ACL", "LIST") // users are not replicated
		m.recordInfoFields("stats", "sync_full", "sync_partial_ok")
	})
}

// countErrorReplies counts error replies of a kind.
func (a *scenarioServer) countErrorReplies(kind string) (count int) {
	a.p.t.Helper()
	_, _ = fmt.Sscanf(a.info("errorstats")["errorstat_"+kind], "count=%d", &count)
	return count
}
