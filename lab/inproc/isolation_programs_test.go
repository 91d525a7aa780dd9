package inproc_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/inproc"
)

// newDecoys sets up a folder and a listener outside of any lab, and fails the test at its end if they were touched. It returns a function
// that fills in DIR, FILE, HOST and PORT.
func newDecoys(t *testing.T) func(string) string {
	const text = "hidden-text 1\n"
	dir, o := t.TempDir(), newOutsideListener(t)
	file := filepath.Join(dir, "hidden-name")
	if err := os.WriteFile(file, []byte(text), 0o700); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		entries, _ := os.ReadDir(dir)
		if got, _ := os.ReadFile(file); string(got) != text || len(entries) != 1 {
			t.Errorf("the decoy folder has %v with %q, want it unchanged", entries, got)
		}
		if o.acceptsBefore(t, time.Now().Add(10*time.Millisecond)) {
			t.Error("somebody connected to the decoy listener")
		}
	})
	return strings.NewReplacer("DIR", filepath.ToSlash(dir), "FILE", filepath.ToSlash(file), "HOST", o.host, "PORT", o.port).Replace
}

func TestProgramsStayInTheLab(t *testing.T) {
	fill := newDecoys(t)
	for _, backend := range []lab.Backend{inproc.New(inproc.Apart(32 << 20)), inproc.New()} {
		l := lab.Run(t, lab.Single(), backend)
		up, _ := filepath.Rel(l.Dir(), fill("FILE"))
		for _, line := range []string{"cat FILE", "cat node-1/../" + filepath.ToSlash(up), "ls DIR", "echo x >> FILE", "echo x > DIR/redis.conf",
			"redis-server FILE", "redis-check-rdb FILE", "echo y | redis-check-aof --fix FILE", "redis-cli --eval FILE",
			"redis-cli -h HOST -p PORT ping", "redis-cli -p PORT", "redis-cli -u redis://HOST:PORT ping", "redis-cli -s DIR/socket ping",
			"redis-cli --cluster check HOST:PORT"} {
			if out, err := l.Exec(t.Context(), fill(line)); err == nil || !strings.Contains(err.Error(), "is not in this lab") {
				t.Errorf("%s: got %q, %v; want a refusal", line, out, err)
			}
		}
		if found := fmt.Sprint(l.Parts().Commands.Shell().Completions("", fill("cat DIR/"))); strings.Contains(found, "hidden") {
			t.Errorf("completions are %s, want none from outside", found)
		}
	}
}

func TestIsolatedNodeRefusesEditedConfig(t *testing.T) {
	fill := newDecoys(t)
	l := lab.Run(t, lab.Sentinel(1, 0), inproc.New(inproc.Apart(32<<20)))
	if err := l.Do(t.Context(), "kill node-1 sentinel-1"); err != nil {
		t.Fatal(err)
	}
	for want, directives := range map[string][]string{
		"protected config": {"dir DIR", "dir ..", "logfile FILE", "logfile ../x", "pidfile FILE", "aclfile FILE", "unixsocket FILE",
			"cluster-config-file FILE", "tls-cert-file FILE", "tls-key-file FILE", "tls-ca-cert-dir DIR", "appenddirname ..",
			"databases 1000", "maxclients 100000", "repl-backlog-size 100mb"},
		"ermission denied":  {"include FILE", "include DIR/*", "include DIR/none*", "include ../sentinel-1/sentinel.conf"},
		"Can't load module": {"loadmodule FILE"},
		"can't be a path":   {"dbfilename FILE", "appendfilename FILE"},
		"non executable":    {"sentinel notification-script mymaster FILE", "sentinel client-reconfig-script mymaster FILE"},
	} {
		for _, d := range directives {
			n, start := l.MustNode("node-1"), "redis-server redis.conf"
			if strings.HasPrefix(d, "sentinel") {
				n, start = l.MustNode("sentinel-1"), "redis-sentinel sentinel-1/sentinel.conf"
			}
			old, _ := os.ReadFile(n.ConfigFile())
			for _, c := range []struct{ inFile, option string }{{fill(d), ""}, {"", " --" + fill(d)}} {
				if err := l.Parts().Commands.SaveConfig(n.Part(), string(old)+c.inFile); err != nil {
					t.Fatal(err)
				}
				out, err := l.Exec(t.Context(), start+c.option)
				if err == nil || !strings.Contains(out, want) || strings.Contains(strings.ReplaceAll(out, fill("FILE"), ""), "hidden") {
					t.Fatalf("%+v: got %q, %v; want %q and nothing from the decoy", c, out, err, want)
				}
			}
		}
	}
}

func TestIsolatedNodeKeepsBoundsWithOptions(t *testing.T) {
	fill := newDecoys(t)
	l := lab.Run(t, lab.Sentinel(1, 0), inproc.New(inproc.Apart(32<<20)))
	for _, c := range [][2]string{
		{"kill node-1 sentinel-1", "OK"},
		{"echo sentinel monitor out HOST PORT 1 >> sentinel-1/sentinel.conf", ""},
		{"echo sentinel down-after-milliseconds out 1 >> sentinel-1/sentinel.conf", ""},
		{"redis-sentinel sentinel-1/sentinel.conf", "+monitor master out"},
		{"redis-server redis.conf --replicaof HOST PORT --replica-read-only no --maxmemory 1gb --enable-debug-command yes " +
			"--enable-protected-configs yes --enable-module-command yes --dir ./", "Ready"},
		{"redis-cli config set dir DIR", "protected config"},
		{"redis-cli module load FILE", "(error)"},
		{"redis-cli debug leak x", "OOM"},
		{"redis-cli debug populate 1 k 40000000", "OOM"},
	} {
		if out, err := l.Exec(t.Context(), fill(c[0])); err != nil || !strings.Contains(out, c[1]) {
			t.Fatalf("%s: got %q, %v; want %q", c[0], out, err, c[1])
		}
	}
	for end := time.Now().Add(time.Minute); !logContains("node-1", "Connection refused")(l) || !logContains("sentinel-1", "+sdown master out")(l); {
		if l.View(t.Context()); time.Now().After(end) {
			t.Fatal("the nodes have not failed to reach the decoy")
		}
	}
	if err := errors.Join(l.Do(t.Context(), fill("echo port PORT >> redis.conf")), l.Do(t.Context(), "restart node-1")); err != nil {
		t.Errorf("a start on the decoy's port: %v; want no conflict, since the node opens no real port", err)
	}
}
