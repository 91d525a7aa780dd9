package cli

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"redislab/node/testkit/testset"
)

func TestWhatIfCommand(t *testing.T) {
	testset.All.Only(t)
	dir := t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, "conf"), 0o700); err != nil {
		t.Fatal(err)
	}
	const conf = "port 26379\nsentinel monitor shop 10.0.0.1 6379 1\nsentinel auth-pass shop hunter2\nsentinel known-replica shop 10.0.0.2 6379\n" +
		"sentinel down-after-milliseconds shop 2000\nsentinel failover-timeout shop 4000\n"
	if err := os.WriteFile(filepath.Join(dir, "conf", "sentinel.conf"), []byte(conf), 0o600); err != nil {
		t.Fatal(err)
	}
	renamed := fstest.MapFS{"renamed/redis.conf": {Data: []byte("port 6379\nrename-command CONFIG \"\"\n")}}
	if err := errors.Join(os.CopyFS(dir, renamed), os.CopyFS(dir, os.DirFS("../../../lab/twin/example"))); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		args, want string
		status     int
	}{
		{"whatif conf --html page.html", "Writes come back after each", exitOK},
		{"run --backend sim whatif-1/death-node-1.scenario", "node-1", exitOK},
		{"whatif conf --lang zh --set replica-priority=0", "写入无法恢复（现状：", exitFailed},
		{"whatif conf --json --anonymize", `"writes_back": true`, exitOK},
		{"whatif conf --set appendonly=maybe", `bad value "maybe"`, exitUsage},
		{"whatif conf --zones nowhere", "--zones", exitUsage},
		{"whatif conf --max-outage 1s", "A failover begins only after down-after-milliseconds", exitFailed},
		{"whatif conf --max-lost 0", "exceed your limits", exitFailed},
		{"whatif conf --max-outage 1m --max-lost 1000", "100 lost (at worst 6040)", exitFailed},
		{"whatif conf --max-outage 1m --max-lost 7000", "Writes come back after each", exitOK},
		{"whatif conf --set save=\"\"", "say so with --max-lost all", exitFailed},
		{"whatif conf --set save=\"\" --max-lost all", "A restart loses stored data in", exitOK},
		{"whatif conf --max-lost most", "a number of writes, or all", exitUsage},
		{"whatif conf --max-lost -1", "negative", exitUsage},
		{"whatif compose.yaml", "under redis-1, add `--masterauth", exitFailed},
		{"play compose.yaml", "this is not a terminal", exitFailed},
		{"explore conf --schedules 1 --accept-loss --seed 1", "recovered", exitOK},
		{"play conf", "this is not a terminal", exitFailed},
		{"play renamed --lang zh", "redislab：警告", exitFailed},
	} {
		cmd := programCmd(t, strings.Fields(c.args)...)
		cmd.Dir = dir
		status, out, errOut := runProgram(t, cmd)
		if out += errOut; status != c.status || !strings.Contains(out, c.want) || strings.Contains(out, "hunter2") {
			t.Errorf("%s: status %d and\n%s\nwant %d, %q and no password", c.args, status, out, c.status, c.want)
		}
	}
}
