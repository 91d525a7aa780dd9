package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestExplainStatus(t *testing.T) {
	const head = "1:X 03 Mar 2026 10:00:01.000 # "
	const over = "1:M 03 Mar 2026 10:00:00.000 * Redis version=7.0.15, bits=64\n1:M 03 Mar 2026 10:00:10.000 # Background saving error\n" +
		"# redislab collect: 10.0.0.1:6379\n10.0.0.1:6379> INFO\nrole:master\nprocess_id:1\nserver_time_usec:1772532020000000\n" +
		"uptime_in_seconds:20\nrdb_last_bgsave_status:ok\n"
	for _, c := range []struct {
		input, flag, want string
		status            int
	}{
		{head + "+switch-master shop 10.0.0.1 6379 10.0.0.2 6379", "--json", `"outcome": "replaced"`, exitOK},
		{head + "-failover-abort-no-good-slave master shop 10.0.0.1 6379", "--anonymize", "master-1 (198.18.0.1:6379)", exitFailed},
		{head + "+tilt #tilt mode entered", "--step", "--step needs a terminal", exitUsage},
		{head + "Something odd has happened", "--all", "Verdict:  can't tell", exitFailed},
		{over, "--all", "Over: ", exitFailed},
		{over, "--allow-over", "Over: ", exitOK},
		{"port 6379\nappendfsync sometimes\n", "--all", "input:2: appendfsync sometimes", exitFailed},
		{"Dear diary", "--lang=zh", "输入里没有可以分析的 Redis 内容", exitUsage},
	} {
		file := filepath.Join(t.TempDir(), "input")
		if err := os.WriteFile(file, []byte(c.input), 0o600); err != nil {
			t.Fatal(err)
		}
		var out strings.Builder
		if status := execute(t.Context(), []string{"explain", "--lang=en", c.flag, file}, &out, &out); status != c.status || !strings.Contains(out.String(), c.want) {
			t.Errorf("explain %s: status %d and\n%s\nwant %d and %q", c.flag, status, &out, c.status, c.want)
		}
		if strings.Contains(out.String(), "Add --step") {
			t.Errorf("explain %s prints the hint about --step without a terminal", c.flag)
		}
	}
}
