package wiretest

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/node/redis/aof"
	"redislab/node/testkit/testset"
)

// aofFields are the fields of INFO persistence about the append-only file that do not depend on timing.
var aofFields = []string{
	"aof_enabled", "aof_rewrite_in_progress", "aof_rewrite_scheduled", "aof_last_rewrite_time_sec", "aof_current_rewrite_time_sec",
	"aof_last_bgrewrite_status", "aof_rewrites", "aof_rewrites_consecutive_failures", "aof_last_write_status",
	"aof_pending_rewrite", "aof_buffer_length", "aof_pending_bio_fsync", "aof_delayed_fsync", "rdb_changes_since_last_save",
	"rdb_bgsave_in_progress",
}

// awaitRewriteDone waits until no rewrite is running or scheduled, and everything written is on disk.
func (a *scenarioServer) awaitRewriteDone() {
	a.p.t.Helper()
	eventually(a.p.t, a.name+": the end of the rewrite", func() error {
		if i := a.info("persistence"); i["aof_rewrite_in_progress"] != "0" || i["aof_rewrite_scheduled"] != "0" || i["aof_pending_bio_fsync"] == "1" {
			return errors.New("not yet")
		}
		return nil
	})
}

// startAgain starts a server that has ended, with its old folder. The server gets a new port, because the old one may be taken by now and
// clients may still have connections to it.
func (a *scenarioServer) startAgain() *scenarioServer {
	a.p.t.Helper()
	return a.p.startIn(a.name, a.dir, a.args...)
}

var (
	unixTimePattern     = regexp.MustCompile(`\b1[0-9]{12}\b`)
	aofTimestampPattern = regexp.MustCompile(`#TS:[0-9]+\r\n`)
)

// awaitSettledAOFFiles returns the files of the log once everything is written and the files that the manifest no longer names are deleted. A server
// does both in its own time.
func (a *scenarioServer) awaitSettledAOFFiles(dir string) (entries []os.DirEntry) {
	a.p.t.Helper()
	eventually(a.p.t, a.name+": the log settles", func() error {
		i := a.info("persistence")
		if i["aof_enabled"] == "1" && (i["aof_buffer_length"] != "0" || i["aof_pending_bio_fsync"] != "0") {
			return errors.New("not all is written")
		}
		var err error
		if entries, err = os.ReadDir(dir); err != nil {
			return err
		}
		var named []string
		for _, e := range entries {
			if strings.HasSuffix(e.Name(), ".manifest") {
				text, err := os.ReadFile(filepath.Join(dir, e.Name()))
				if err != nil {
					return err
				}
				named = append(strings.Fields(string(text)), e.Name())
			}
		}
		for _, e := range entries {
			if !slices.Contains(named, e.Name()) {
				return fmt.Errorf("%s is still there", e.Name())
			}
		}
		return nil
	})
	return entries
}

// recordAOF records the manifest and the content of all files that consist of commands.
func (a *scenarioServer) recordAOF(dir string) {
	a.p.t.Helper()
	if dir == "" {
		dir = "appendonlydir"
	}
	entries := a.awaitSettledAOFFiles(filepath.Join(a.dir, dir))
	stamped := false
	for _, e := range entries {
		text, err := os.ReadFile(filepath.Join(a.dir, dir, e.Name()))
		if err != nil {
			a.p.t.Fatal(err)
		}
		if strings.HasPrefix(string(text), aof.Magic) {
			text = []byte("an RDB file")
		}
		text = aofTimestampPattern.ReplaceAllFunc(text, func([]byte) []byte {
			if stamped { // there is one more for each second of the test
				return nil
			}
			stamped = true
			return []byte("<time>\r\n")
		})
		plain := strings.Split(strings.TrimSuffix(unixTimePattern.ReplaceAllString(string(text), "<ms>"), "\r\n"), "\r\n*")
		if strings.Contains(e.Name(), ".base.") {
			slices.Sort(plain) // the keys are in the order of a hash table
		}
		a.p.recordf("%s has %s: %s", a.name, e.Name(), strings.ReplaceAll(strings.Join(plain, " *"), "\r\n", " "))
	}
}

// TestAOFContents compares the log of many commands byte for byte.
func TestAOFContents(t *testing.T) {
	compareScenario(t, func(p *scenarioRun) {
		m := p.start("m", "--appendonly", "yes")
		m.recordInfoFields("persistence", aofFields...)
		for line := range strings.SplitSeq(strings.TrimSpace(rewrittenInAOFCommands), "\n") {
			words := []any{}
			for w := range strings.FieldsSeq(line) {
				words = append(words, w)
			}
			m.do(words...)
		}
		m.recordAOF("")
		m.recordInfoFields("persistence", aofFields...)
	})
}

// rewrittenInAOFCommands lists commands that the log has in another form or not at all, together with some that it has unchanged.
const rewrittenInAOFCommands = `
SET a 1
SET a 2 EX 1000
SETEX b 1000 v
GETEX b PX 5000000
EXPIRE a 5000
EXPIRE a -1
SET b 1 NX GET
SET b x KEEPTTL
INCRBYFLOAT f 1.5
HINCRBYFLOAT h f 2.5
SADD s a
SPOP s
SPOP none
RPUSH l 1 2 3 4
BLPOP l 0
BLMPOP 0 1 l RIGHT COUNT 2
LMOVE l l2 LEFT LEFT
GETDEL l2
GETDEL none
DEL none
MSET x 1 y 2
COPY x z
MOVE z 9
SELECT 3
INCR c
SWAPDB 3 4
FLUSHDB
FLUSHALL
PUBLISH c m
ZADD zs 1 a 2 b
ZPOPMIN zs
SORT none STORE dst
SELECT 0
SET last 1`

// TestTransactionsInAOF runs a transaction over several databases, and one that changes nothing.
func TestTransactionsInAOF(t *testing.T) {
	compareScenario(t, func(p *scenarioRun) {
		m := p.start("m", "--appendonly", "yes", "--aof-timestamp-enabled", "yes")
		conn := m.connectFakeReplica()
		for _, block := range []string{
			"MULTI,SET a 1,SELECT 2,SET b 1,EXEC", "MULTI,GET a,EXEC", "MULTI,PUBLISH a b,SET a 1,EXEC", "MULTI,SET a 1,EXEC",
			"MULTI,SET a 1 PX 1,SET b 2,DISCARD", "SELECT 5,MULTI,SET x 1,INCR x,EXEC",
		} {
			conn.send(strings.ReplaceAll(block, ",", "\r\n") + "\r\n")
		}
		conn.send("ECHO over\r\n")
		for conn.readLine() != "over" {
		}
		m.recordAOF("")
	})
}

// TestAOFRewriteLikeRedis switches the log on and off, rewrites it, and compares the replies to BGREWRITEAOF.
func TestAOFRewriteLikeRedis(t *testing.T) {
	compareScenario(t, func(p *scenarioRun) {
		m := p.start("m")
		m.do("SET", "k", "v")
		m.do("BGREWRITEAOF")
		m.awaitRewriteDone()
		m.recordAOF("")
		m.recordInfoFields("persistence", aofFields[:9]...)
		m.do("CONFIG", "SET", "appendonly", "yes")
		m.do("SET", "k2", "v")
		m.awaitRewriteDone()
		m.recordAOF("")
		m.recordInfoFields("persistence", aofFields...)
		for range 2 {
			m.do("BGREWRITEAOF")
			m.awaitRewriteDone()
			m.do("SET", "k3", "v")
		}
		m.recordAOF("")
		m.do("CONFIG", "SET", "aof-disable-auto-gc", "yes", "aof-use-rdb-preamble", "no")
		m.do("BGREWRITEAOF")
		m.awaitRewriteDone()
		m.do("CONFIG", "SET", "appendonly", "no")
		m.do("SET", "lost", "v")
		m.do("BGREWRITEAOF")
		m.awaitRewriteDone()
		m.recordInfoFields("persistence", aofFields[:9]...)
		m.recordAOF("")
		m.do("CONFIG", "SET", "appendonly", "yes")
		m.awaitRewriteDone()
		m.do("CONFIG", "SET", "aof-disable-auto-gc", "no")
		m.do("BGREWRITEAOF", "x")
		conn := m.connectFakeReplica()
		conn.send("MULTI\r\nBGREWRITEAOF\r\nCONFIG SET appendonly no\r\nCONFIG SET appendonly yes\r\nEXEC\r\n")
		for range 8 {
			p.recordf("%s", conn.readLine())
		}
		m.awaitRewriteDone()
		m.do("DEBUG", "LOADAOF")
		m.do("DBSIZE")
		m.kill()
		m = m.startAgain()
		m.do("DBSIZE")
		m.recordInfoFields("persistence", aofFields...)
		m.shutdown()
		m.recordFileNames()
	})
}

// TestSingleFileAOFIsUpgraded starts with the single file that Redis used before version 7.
func TestSingleFileAOFIsUpgraded(t *testing.T) {
	compareScenario(t, func(p *scenarioRun) {
		dir := p.t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, "old.aof"), []byte("*3\r\n$3\r\nSET\r\n$1\r\na\r\n$1\r\n1\r\n"), 0o644); err != nil {
			p.t.Fatal(err)
		}
		m := p.startIn("m", dir, "--appendonly", "yes", "--appendfilename", "old.aof", "--appenddirname", "log")
		m.do("GET", "a")
		m.do("SET", "b", "1")
		m.recordAOF("log")
		m.kill()
		m = m.startAgain()
		m.do("DBSIZE")
		m.do("BGREWRITEAOF")
		m.awaitRewriteDone()
		m.recordAOF("log")
		m.recordFileNames()
	})
}

// TestTruncatedAOFLikeRedis cuts a log after each of its bytes and starts with it: both servers must have the same data. The files may
// differ afterwards where Redis would lose later writes: Redis keeps half a transaction, or half an annotation, and appends to that.
func TestTruncatedAOFLikeRedis(t *testing.T) {
	compareScenario(t, func(p *scenarioRun) {
		m := p.start("m", "--appendonly", "yes")
		const set = "*3\r\n$3\r\nSET\r\n$1\r\n%s\r\n$2\r\n12\r\n"
		text := fmt.Sprintf(set, "a") + "#TS:17\r\n*1\r\n$5\r\nMULTI\r\n" + fmt.Sprintf(set, "b") + "*1\r\n$4\r\nEXEC\r\n"
		file := filepath.Join(m.dir, "appendonlydir", "appendonly.aof.1.incr.aof")
		for size := range len(text) + 1 {
			m.kill()
			if err := os.WriteFile(file, []byte(text[:size]), 0o644); err != nil {
				p.t.Fatal(err)
			}
			m = m.startAgain()
			p.recordf("cut at %d: %v", size, m.mustDo("DEBUG", "DIGEST"))
		}
	})
}

// TestAOFFilesAreInterchangeable has each server load what the other one has written, with and without RDB preamble, after rewrites
// while clients were writing.
func TestAOFFilesAreInterchangeable(t *testing.T) {
	t.Parallel()
	for _, preamble := range []string{"yes", "no"} {
		t.Run("preamble "+preamble, func(t *testing.T) {
			t.Parallel()
			args := []string{"--appendonly", "yes", "--aof-use-rdb-preamble", preamble, "--aof-timestamp-enabled", preamble}
			dir := t.TempDir()
			n := testNodeIn(t, dir, args...)
			c := testClient(t, n.Addr().String())
			fillAllTypes(t, c)
			rewriteUnderLoad(t, n.Addr().String())
			digest := fmt.Sprint(c.Do(t.Context(), "DEBUG", "DIGEST").Val())
			eventually(t, "all is in the log", func() error { // on a slow disk, a write waits up to two seconds for an fsync
				if left := info(t, c, "persistence")["aof_buffer_length"]; left != "0" {
					return fmt.Errorf("%s bytes are not", left)
				}
				return nil
			})
			n.Kill()
			runCheckAOF(t, dir)
			addr := redisPeer(t, dir, args...)
			peer := testClient(t, addr)
			eventually(t, "the log is loaded", func() error { return peer.Ping(t.Context()).Err() })
			if got := fmt.Sprint(peer.Do(t.Context(), "DEBUG", "DIGEST").Val()); got != digest {
				t.Errorf("the real server has %s, ours had %s", got, digest)
			}
			rewriteUnderLoad(t, addr)
			digest = fmt.Sprint(peer.Do(t.Context(), "DEBUG", "DIGEST").Val())
			_ = peer.Shutdown(t.Context())
			again := testClient(t, testNodeIn(t, dir, args...).Addr().String())
			if got := fmt.Sprint(again.Do(t.Context(), "DEBUG", "DIGEST").Val()); got != digest {
				t.Errorf("ours has %s, the real server had %s", got, digest)
			}
		})
	}
}

// rewriteUnderLoad rewrites the log three times while clients write.
func rewriteUnderLoad(t *testing.T, addr string) {
	t.Helper()
	c := testClient(t, addr)
	stop := make(chan struct{})
	var writers sync.WaitGroup
	for w := range 3 {
		writers.Go(func() {
			for i := 0; ; i++ {
				select {
				case <-stop:
					return
				default:
				}
				key := strconv.Itoa(i % 500)
				p := c.TxPipeline()
				p.Incr(t.Context(), "count:"+key)
				p.RPush(t.Context(), "list:large", i)
				p.HSet(t.Context(), "hash:large", "f"+key, i)
				p.Do(t.Context(), "ZADD", "zset:large", w, "m"+key)
				p.Do(t.Context(), "SPOP", "set:large")
				if _, err := p.Exec(t.Context()); err != nil && !errors.Is(err, redis.Nil) {
					t.Errorf("writing: %v", err)
					return
				}
			}
		})
	}
	for range 3 {
		if err := c.BgRewriteAOF(t.Context()).Err(); err != nil {
			t.Errorf("BGREWRITEAOF: %v", err)
		}
		eventually(t, "the end of the rewrite", func() error {
			if got := info(t, c, "persistence"); got["aof_rewrite_in_progress"] != "0" || got["aof_last_bgrewrite_status"] != "ok" {
				return fmt.Errorf("in progress %s, status %s", got["aof_rewrite_in_progress"], got["aof_last_bgrewrite_status"])
			}
			return nil
		})
	}
	close(stop)
	writers.Wait()
}

// runCheckAOF runs redis-check-aof on a log.
func runCheckAOF(t *testing.T, dir string) {
	t.Helper()
	tool, ok := testset.Optional(t, "redis-check-aof")
	if !ok {
		return
	}
	out, err := exec.Command(tool, filepath.Join(dir, "appendonlydir", "appendonly.aof.manifest")).CombinedOutput()
	if err != nil || !strings.Contains(string(out), "All AOF files and manifest are valid") {
		t.Errorf("redis-check-aof: %v\n%s", err, out)
	}
}

// TestReplicasWriteAOF has a replica write its own log after a full sync, and restart from that log.
func TestReplicasWriteAOF(t *testing.T) {
	compareScenario(t, func(p *scenarioRun) {
		m, r := p.start("m"), p.start("r", "--appendonly", "yes")
		r.do("SET", "old", "1")
		m.do("SET", "k", "v")
		r.replicateFrom(m)
		m.awaitReplicasSynced(r)
		r.awaitRewriteDone()
		conn := m.connectFakeReplica()
		conn.send("MULTI\r\nSET a 1\r\nSELECT 3\r\nSET b 1\r\nEXEC\r\nSELECT 0\r\nSET soon 1 PX 100\r\n") // last, so that it cannot expire between other writes
		eventually(p.t, "the key expires", func() error {
			if m.info("stats")["expired_keys"] != "1" {
				return fmt.Errorf("not yet")
			}
			return nil
		})
		m.awaitReplicasSynced(r)
		r.recordAOF("")
		r.recordInfoFields("persistence", aofFields[:9]...)
		r.do("REPLICAOF", "NO", "ONE")
		r.do("SET", "own", "1")
		r.awaitSettledAOFFiles(filepath.Join(r.dir, "appendonlydir")) // a write may be waiting for an fsync
		r.kill()
		r = r.startAgain()
		r.do("DBSIZE")
	})
}

// TestAOFInfo compares the names of all fields and their order.
func TestAOFInfo(t *testing.T) {
	compareScenario(t, func(p *scenarioRun) {
		m := p.start("m", "--appendonly", "yes")
		text := fmt.Sprint(m.mustDo("INFO", "persistence"))
		for line := range strings.SplitSeq(text, "\r\n") {
			name, _, _ := strings.Cut(line, ":")
			p.recordf("%s", name)
		}
		names := slices.Sorted(slices.Values(p.transcript))
		p.recordf("%d fields", len(names))
	})
}
