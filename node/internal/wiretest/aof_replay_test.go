package wiretest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"redislab/node/resp"
)

// writeAOF writes the lines as commands to an append-only file in dir.
func writeAOF(t testing.TB, dir string, lines ...string) {
	t.Helper()
	var text []byte
	for _, line := range lines {
		words, ok := resp.SplitArgs([]byte(line))
		if !ok {
			t.Fatalf("quotes in %s", line)
		}
		text = resp.AppendCommand(text, words...)
	}
	if err := os.WriteFile(filepath.Join(dir, "appendonly.aof"), text, 0o644); err != nil { // the old form: a single file
		t.Fatal(err)
	}
}

// TestTrimmedStreamsSurvive trims streams and loads the log, which has these commands in a form that no client may send.
func TestTrimmedStreamsSurvive(t *testing.T) {
	compareScenario(t, func(p *scenarioRun) {
		m := p.start("m", "--appendonly", "yes", "--stream-node-max-entries", "10")
		for i := range 100 {
			m.mustDo("XADD", "s", fmt.Sprintf("%d-1", i+1), "f", "v")
		}
		for _, line := range []string{
			"XADD s MAXLEN ~ 55 LIMIT 30 101-1 f v", "XTRIM s MINID ~ 50 LIMIT 10", "XADD s MINID ~ 60 LIMIT 0 102-1 f v", "XTRIM s MAXLEN ~ 30", "XLEN s",
		} {
			m.do(wordsOf(line)...)
		}
		m.do("EVAL", "return redis.call('XADD', KEYS[1], 'MAXLEN', '~', 15, 'LIMIT', 10, '103-1', 'f', 'v')", 1, "s")
		m.recordAOF("")
		m.do("XINFO", "STREAM", "s")
		m.kill()
		m = m.startAgain()
		m.do("XINFO", "STREAM", "s")
		m.recordInfoFields("stats", "unexpected_error_replies")
	})
}

// TestAOFReplayIgnoresLimits loads commands that a client could not send under the current directives.
func TestAOFReplayIgnoresLimits(t *testing.T) {
	compareScenario(t, func(p *scenarioRun) {
		dir := p.t.TempDir()
		writeAOF(p.t, dir,
			"XADD s 1-1 f v",
			"XADD s 2-1 f v",
			"XADD s MAXLEN = 2 LIMIT 30 3-1 f v",
			"XTRIM s MINID = 3 LIMIT 1",
			"SETRANGE long 1100000 x",
			"APPEND long y",
			"SETBIT bits 8800000 1",
			"BITFIELD bits SET u8 8900000 3",
			"SET old v PXAT 5",
			"PEXPIREAT old 99999999999999",
			"INCR n",
		)
		m := p.startIn("m", dir, "--appendonly", "yes", "--proto-max-bulk-len", "1mb", "--maxmemory", "1", "--min-replicas-to-write", "3")
		for _, line := range []string{"XRANGE s - +", "STRLEN long", "STRLEN bits", "GET old", "GET n", "SET k v"} {
			m.do(wordsOf(line)...)
		}
		m.recordInfoFields("stats", "unexpected_error_replies")
	})
}

// TestScriptsInAOF loads EVAL commands, which Redis logged unchanged up to version 4. There is nothing to compare with: Redis 7.0
// refuses some of their writes or crashes.
func TestScriptsInAOF(t *testing.T) {
	for _, args := range []string{
		"--min-replicas-to-write 2", "--maxmemory 1", "--replicaof 127.0.0.1 " + unusedPort(), "--cluster-enabled yes", "--user default on nopass ~none +@all",
	} {
		dir := t.TempDir()
		writeAOF(t, dir, "SET before 1", `EVAL "redis.call('SET', 'k', 'v') redis.call('XADD', 's', 'MAXLEN', '=', '5', 'LIMIT', '3', '1-1', 'f', 'v')" 0`, "SET after 1")
		n := testNodeIn(t, dir, append([]string{"--appendonly", "yes"}, strings.Fields(args)...)...)
		if got := testClient(t, n.Addr().String()).DBSize(t.Context()).Val(); got != 4 {
			t.Errorf("%s: %d of 4 keys; want 4", args, got)
		}
	}
}

// wordsOf splits a command at its spaces.
func wordsOf(line string) (words []any) {
	for word := range strings.FieldsSeq(line) {
		words = append(words, word)
	}
	return words
}
