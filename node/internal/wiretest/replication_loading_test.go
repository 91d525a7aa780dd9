package wiretest

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"redislab/node/redis/rdb"
)

// TestCommandsWhileLoading has the answers of a real server that was loading a file slowly.
func TestCommandsWhileLoading(t *testing.T) {
	n := testNode(t)
	parts(n).Enter()
	parts(n).Disk.BeginLoad(t.Context(), 0)
	parts(n).Leave()
	c := testClient(t, n.Addr().String())
	const refused = "LOADING Redis is loading the dataset in memory"
	for _, row := range []struct{ lines, want string }{
		{"get k,set a b,ping,replicaof no one,replicaof 127.0.0.1 1,bgsave,save,wait 0 0,failover,dbsize,keys *,flushall,memory doctor,swapdb 0 1,type k,psync ? -1,sync,debug digest,object encoding k,incr a,subscribe", refused},
		{"echo a,select 1,role,lastsave,publish a b,client getname,slowlog len,unwatch,watch k,config set maxmemory 0,config get port,info nothing,latency latest,time,object help,multi,exec", ""},
		{"shutdown abort", "ERR No shutdown in progress."},
		{"replconf a b", "ERR Unrecognized REPLCONF option: a"},
	} {
		for _, line := range strings.Split(row.lines, ",") {
			if line == "subscribe" {
				continue
			}
			var words []any
			for _, w := range strings.Fields(line) {
				words = append(words, w)
			}
			got := ""
			if err := c.Do(t.Context(), words...).Err(); err != nil && err.Error() != "redis: nil" {
				got = err.Error()
			}
			if got != row.want && !(line == "debug digest" && got == "") {
				t.Errorf("%s: %q, want %q", line, got, row.want)
			}
		}
	}
	if got := info(t, c, "persistence"); got["loading"] != "1" || got["loading_start_time"] == "" {
		t.Errorf("INFO persistence: got %v, want loading 1 and a loading_start_time", got)
	}
}

// TestFlushedReplicaHasNoHistory promotes a replica that could not load an RDB which had looked sound: nobody gets a part of
// the data, and nobody may go on from what the node was before.
func TestFlushedReplicaHasNoHistory(t *testing.T) {
	t.Parallel()
	r := newCorruptSyncReplica(t)
	sub := r.connectFakeReplica()
	id := strings.Fields(sub.ask("PSYNC ? -1"))[1]
	sub.takeRDB()
	r.mustDo("SET", "old", "v")
	var gone int
	if _, err := fmt.Sscan(r.info("replication")["master_repl_offset"], &gone); err != nil {
		t.Fatal(err)
	}
	file := snapshotFile(t, func(dst []byte, s *rdb.Serializer) []byte {
		dst = textKey("new", "v")(dst, s)
		return rdb.AppendSet(rdb.AppendKey(dst, s, rdb.Meta{}, rdb.TypeSet, "s"), s, 2, slices.Values([]string{"twice", "twice"}))
	})
	if request := <-r.serveSyncOnce(withLengthPrefix(len(file), file)); request != "PSYNC ? -1" {
		t.Errorf("the replica offers what it has dropped: %s; want %q", request, "PSYNC ? -1")
	}
	r.mustDo("REPLICAOF", "NO", "ONE")
	if keys := r.c.Keys(t.Context(), "*").Val(); len(keys) != 0 {
		t.Errorf("the replica has the keys %q, want none", keys)
	}
	if got := r.connectFakeReplica().ask(fmt.Sprintf("PSYNC %s %d", id, gone+1)); !strings.HasPrefix(got, "+FULLRESYNC") {
		t.Errorf("a replica with the old data is told %q, want the prefix %q", got, "+FULLRESYNC")
	}
}
