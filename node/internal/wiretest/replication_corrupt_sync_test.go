package wiretest

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"redislab/node/redis/rdb"
)

// snapshotFile returns an RDB file with one key.
func snapshotFile(t *testing.T, record func(dst []byte, s *rdb.Serializer) []byte) []byte {
	t.Helper()
	var file bytes.Buffer
	e := rdb.NewEncoder(&file, rdb.Options{Checksum: true})
	for _, err := range []error{e.Header(), e.SelectDB(0), e.ResizeDB(1, 0), e.Append(record), e.Close()} {
		if err != nil {
			t.Fatal(err)
		}
	}
	return file.Bytes()
}

func textKey(key, value string) func([]byte, *rdb.Serializer) []byte {
	return func(dst []byte, s *rdb.Serializer) []byte {
		return rdb.AppendString(rdb.AppendKey(dst, s, rdb.Meta{}, rdb.TypeString, key), s, value)
	}
}

// withLengthPrefix is an RDB with a length before it, marked one with a mark behind it.
func withLengthPrefix(size int, file []byte) string { return fmt.Sprintf("$%d\r\n%s", size, file) }
func withEOFMark(file []byte) string                { return "$EOF:" + someID + "\r\n" + string(file) + someID }

// TestReplicaKeepsDataOnCorruptSync gives a replica RDBs that cannot be loaded, or whose checksum is wrong. Redis has dropped its
// data by the time that it finds out, and ends.
func TestReplicaKeepsDataOnCorruptSync(t *testing.T) {
	t.Parallel()
	file := snapshotFile(t, textKey("new", strings.Repeat("0123456789", 10)))
	flipped := slices.Clone(file)
	flipped[len(file)/2] ^= 1
	function := snapshotFile(t, func(dst []byte, _ *rdb.Serializer) []byte { return append(dst, 0xf5, 3, 'a', 'b', 'c') })
	junk := bytes.Repeat([]byte("junk"), 1<<18)
	for _, lie := range []struct{ name, answer string }{
		{"a flipped bit", withLengthPrefix(len(file), flipped)},
		{"a flipped bit, with a mark", withEOFMark(flipped)},
		{"a cut stream", withLengthPrefix(len(file), file[:len(file)/2])},
		{"too short a length", withLengthPrefix(len(file)-5, file)},
		{"too great a length", withLengthPrefix(len(file)+4, append(slices.Clone(file), "junk"...))},
		{"no end", withEOFMark(append(slices.Clone(file), junk...))[:1<<20]},
		{"a broken library of functions", withLengthPrefix(len(function), function)},
		{"no RDB", withLengthPrefix(20, []byte("this is not an RDB  "))},
	} {
		t.Run(lie.name, func(t *testing.T) {
			t.Parallel()
			r := newCorruptSyncReplica(t)
			r.mustDo("SET", "old", "v")
			r.mustDo("SAVE")
			saved := r.saveFile(t)
			again := r.serveSyncOnce(lie.answer)
			if request := <-again; !strings.HasPrefix(request, "PSYNC "+r.info("replication")["master_replid"]) {
				t.Errorf("the replica does not offer what it has: %s; want PSYNC with its replication ID", request)
			}
			for _, when := range []string{"as a replica", "as a master"} {
				if keys := r.c.Keys(t.Context(), "*").Val(); !slices.Equal(keys, []string{"old"}) {
					t.Errorf("%s the replica has the keys %q, want only old", when, keys)
				}
				r.mustDo("REPLICAOF", "NO", "ONE")
			}
			if !bytes.Equal(r.saveFile(t), saved) {
				t.Error("the file on disk is another one")
			}
		})
	}
}

// corruptSyncReplica is a replica whose master lies.
type corruptSyncReplica struct{ *scenarioServer }

func newCorruptSyncReplica(t *testing.T) corruptSyncReplica {
	p := &scenarioRun{t: t, kind: ourServer, ids: map[string]string{}}
	return corruptSyncReplica{p.start("r")}
}

// saveFile returns what was saved, and fails when anything else lies beside it.
func (r corruptSyncReplica) saveFile(t *testing.T) []byte {
	t.Helper()
	entries, err := os.ReadDir(r.dir)
	if err != nil || len(entries) != 1 {
		t.Errorf("the folder has %v, %v; want one file", entries, err)
	}
	file, err := os.ReadFile(filepath.Join(r.dir, "dump.rdb"))
	if err != nil {
		t.Error(err)
	}
	return file
}

// serveSyncOnce makes the node the replica of a master that sends answer as its full sync. The replica's next request is what comes out of
// the channel; it gets no answer.
func (r corruptSyncReplica) serveSyncOnce(answer string) (again <-chan string) {
	requests, lied := make(chan string, 1), false
	r.replicateFrom(r.p.startFakeMaster(func(conn net.Conn, rd *bufio.Reader, request string) {
		if !lied {
			lied = true
			_, _ = io.WriteString(conn, "+FULLRESYNC "+someID+" 1\r\n"+answer)
			_ = conn.(*net.TCPConn).CloseWrite()
		} else {
			requests <- request
		}
		_, _ = io.Copy(io.Discard, rd) // until the replica hangs up
	}))
	return requests
}
