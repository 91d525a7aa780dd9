package wiretest

import (
	"slices"
	"strings"
	"testing"

	"redislab/node/redis/rdb"
)

// TestSwapServesOldData has a replica load slowly, first the data of a master it does not know, then a later state of the same
// data, which it has missed too much of for anything less.
func TestSwapServesOldData(t *testing.T) {
	compareScenario(t, func(p *scenarioRun) {
		m := p.start("m", "--repl-backlog-size", "16kb", "--save", "")
		r := p.start("r", "--repl-diskless-load", "swapdb", "--save", "")
		m.mustDo("DEBUG", "POPULATE", "3000", "key", "10")
		m.mustDo("SET", "k", "new")
		r.mustDo("SET", "old", "v")
		r.mustDo("SAVE")
		look := func(more ...string) {
			for _, line := range append([]string{"GET old", "GET k", "SET k x", "DBSIZE", "PING"}, more...) {
				r.do(anyWords(line)...)
			}
			r.recordInfoFields("persistence", "loading", "async_loading", "rdb_bgsave_in_progress")
			p.recordf("more is said of it: %v", r.info("persistence")["loading_start_time"] != "")
		}
		finish := func() {
			r.mustDo("CONFIG", "SET", "key-load-delay", "0")
			r.awaitField("replication", "master_link_status", "up")
			m.awaitReplicasSynced(r)
			look()
		}
		refused := []string{"SAVE", "BGSAVE", "PSYNC ? -1", "REPLICAOF NO ONE", "FLUSHALL", "CONFIG SET appendonly yes", "WAIT 0 0"}
		r.mustDo("CONFIG", "SET", "key-load-delay", "3000", "loading-process-events-interval-bytes", "1024")
		r.replicateFrom(m)
		r.awaitField("persistence", "loading", "1")
		look(refused...)
		finish()
		r.mustDo("CONFIG", "SET", "key-load-delay", "3000")
		conn := dialCompat(p.t, m.addr)
		conn.step(p.t, "multi", nil)
		conn.step(p.t, "client kill type replica", nil)
		conn.step(p.t, "set k newer", nil)
		conn.step(p.t, "set big "+strings.Repeat("x", 100_000), nil)
		conn.step(p.t, "exec", nil)
		r.awaitField("persistence", "async_loading", "1")
		look(refused...)
		finish()
		r.recordFileNames()
	})
}

func anyWords(line string) (words []any) {
	for _, w := range strings.Fields(line) {
		words = append(words, w)
	}
	return words
}

// TestSwapKeepsOldData gives a replica an RDB that looks sound and cannot be loaded.
func TestSwapKeepsOldData(t *testing.T) {
	t.Parallel()
	r := newCorruptSyncReplica(t)
	r.mustDo("CONFIG", "SET", "repl-diskless-load", "swapdb")
	r.mustDo("SET", "old", "v")
	file := snapshotFile(t, func(dst []byte, s *rdb.Serializer) []byte {
		dst = textKey("new", "v")(dst, s)
		return rdb.AppendSet(rdb.AppendKey(dst, s, rdb.Meta{}, rdb.TypeSet, "s"), s, 2, slices.Values([]string{"twice", "twice"}))
	})
	if request := <-r.serveSyncOnce(withLengthPrefix(len(file), file)); !strings.HasPrefix(request, "PSYNC "+r.info("replication")["master_replid"]) {
		t.Errorf("the replica does not offer what it has: %s; want PSYNC with its replication ID", request)
	}
	r.mustDo("REPLICAOF", "NO", "ONE")
	if keys := r.c.Keys(t.Context(), "*").Val(); !slices.Equal(keys, []string{"old"}) {
		t.Errorf("the replica has the keys %q, want only old", keys)
	}
	if p := r.info("persistence"); p["loading"] != "0" || p["async_loading"] != "0" {
		t.Errorf("it still loads: %v, want loading and async_loading 0", p)
	}
}
