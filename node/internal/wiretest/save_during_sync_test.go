package wiretest

import (
	"errors"
	"testing"
)

// TestSaveDuringSync has commands save the data while a replica gets them without a file: what is on the disk afterwards must not
// be from before.
func TestSaveDuringSync(t *testing.T) {
	compareScenario(t, func(p *scenarioRun) {
		for _, command := range [][]any{{"FLUSHALL"}, {"DEBUG", "RELOAD"}} {
			m, r := p.start("m", "--save", "3600 1000000", "--repl-diskless-sync", "yes"), p.start("r")
			for _, key := range []string{"a", "b", "c", "d"} {
				m.mustDo("SET", key, "1")
			}
			m.mustDo("SAVE")
			m.mustDo("SET", "e", "1")
			m.mustDo("CONFIG", "SET", "rdb-key-save-delay", "200000")
			r.replicateFrom(m)
			eventually(t, "the replica is sent the data", func() error {
				if m.info("persistence")["rdb_bgsave_in_progress"] != "1" {
					return errors.New("no snapshot is under way")
				}
				return nil
			})
			m.mustDo("CONFIG", "SET", "rdb-key-save-delay", "0")
			m.do(command...)
			m.awaitReplicasSynced(r)
			r.do("DBSIZE")
			m.kill()
			m.restart()
			m.do("DBSIZE")
		}
	})
}
