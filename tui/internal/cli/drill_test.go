//go:build unix

package cli

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"redislab/node/testkit/testset"
	"redislab/tui/internal/lesson/headless"
)

func TestDrill(t *testing.T) {
	testset.Peer(t, "redis-cli")
	const subscribe = `redis-cli -u "$REDIS_URL" subscribe news`
	for _, c := range []struct{ name, timeout, script, want, junit string }{
		{"recovers", "5m", "while :; do " + subscribe + "; done", "0 passed []", `failures="0" errors="0"`},
		{"deaf", "1s", subscribe + "; tail -f /dev/null", "1 failed [not-subscribed]", `failures="1"`},
		{"exits", "5m", subscribe, "1 failed [exited]", `failures="1"`},
		{"idle", "1s", `redis-cli -u "$REDIS_URL" set a 1; tail -f /dev/null`, "1 not judged [idle]", `errors="2"`},
		{"ends at once", "1s", "true", "1 not judged [ended-early]", `errors="2"`},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			cmd := shellInLab(t, "drill single --only disconnect --speed 5 --warm-up 3s --json --junit out.xml --timeout "+c.timeout, c.script)
			code, out, errOut := runProgram(t, cmd)
			var card headless.ReportCard
			if err := json.Unmarshal([]byte(out), &card); err != nil || len(card.Rows) != 2 {
				t.Fatalf("got %v:\n%s%s\nwant JSON with two rows", err, out, errOut)
			}
			report, _ := os.ReadFile(filepath.Join(cmd.Dir, "out.xml"))
			if got := fmt.Sprint(code, card.Verdict, card.Rows[1].Codes); got != c.want || !strings.Contains(string(report), c.junit) {
				t.Errorf("got %s:\n%s%s\nwant %s, and %s", got, out, report, c.want, c.junit)
			}
		})
	}
}

func TestAHangIsAFinding(t *testing.T) {
	testset.Peer(t, "redis-cli")
	const script = `redis-cli -u "$REDIS_URL" set a 1; redislab ctl wait 5s; redislab ctl settle; redis-cli -u "$REDIS_URL" get a | grep -q 1 || tail -f /dev/null`
	code, out, errOut := runProgram(t, shellInLab(t, "explore single --only kill --speed 10 --schedules 3 --hang-after 2s", script))
	if code != exitFailed || !strings.Contains(out, "still runs 2s after") {
		t.Errorf("got status %d:\n%s%s\nwant a hang", code, out, errOut)
	}
}
