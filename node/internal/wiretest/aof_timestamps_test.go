package wiretest

import (
	"log/slog"
	"os/exec"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"redislab/node"
	"redislab/node/testkit/recording"
	"redislab/node/testkit/testset"
)

// TestAOFTimestamps compares the places where a log has time annotations.
func TestAOFTimestamps(t *testing.T) {
	compareScenario(t, func(p *scenarioRun) {
		m := p.start("m", "--appendonly", "yes", "--aof-timestamp-enabled", "yes", "--aof-use-rdb-preamble", "no")
		m.recordAOF("")
		m.do("SET", "a", "1")
		m.do("BGREWRITEAOF")
		m.awaitRewriteDone()
		m.recordAOF("")
	})
}

// TestAOFPointInTimeRestore uses redis-check-aof to cut a log off at a given time.
func TestAOFPointInTimeRestore(t *testing.T) {
	recording.RequireServer(t)
	tool := testset.Peer(t, "redis-check-aof")
	const start = 1_700_000_000
	for after, keys := range map[int]string{1: ":1\r\n", 3: ":3\r\n", 9: ":4\r\n"} {
		dir, clock := t.TempDir(), &manualClock{now: time.Unix(start, 0)}
		run := func(commands func(do func(lines ...string) string)) {
			n, err := node.Start(t.Context(), node.Config{Net: clientlessNet{}, Clock: clock, Logger: slog.New(slog.DiscardHandler),
				Args: []string{"--dir", dir, "--save", "", "--appendonly", "yes", "--appendfsync", "always", "--aof-timestamp-enabled", "yes", "--port", "1"}})
			if err != nil {
				t.Fatal(err)
			}
			defer n.Kill()
			parts(n).Enter()
			from := parts(n).Clients.NewClient(noopTransport{}, "?:0", "?:0")
			parts(n).Leave()
			commands(func(lines ...string) string { return new(crashRun).do(n, from, lines...) })
		}
		run(func(do func(...string) string) {
			do("SET a 1")
			clock.advance(2 * time.Second)
			do("MULTI", "SET b 1", "SET c 1", "EXEC")
			clock.advance(2 * time.Second)
			do("SET d 1")
		})
		manifest := filepath.Join(dir, "appendonlydir", "appendonly.aof.manifest")
		if out, err := exec.Command(tool, "--truncate-to-timestamp", strconv.Itoa(start+after), manifest).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		run(func(do func(...string) string) {
			if got := do("DBSIZE"); got != keys {
				t.Errorf("cut off after %d seconds: %q keys, want %q", after, got, keys)
			}
		})
	}
}
