package incidents_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"redislab/lab/proc"
	"redislab/node/testkit/testset"
)

func TestNamesOnRealRedis(t *testing.T) {
	testset.All.Only(t)
	playOnRealRedisWithNames(t, "slow-dns.scenario", "remembered-ip.scenario")
}

func TestFixedNamesOnRealRedis(t *testing.T) {
	testset.Release.Only(t)
	playOnRealRedisWithNames(t, "slow-dns.fixed.scenario", "remembered-ip.fixed.scenario")
}

// inNamespaceVariable is set for a test that runs in a network of its own, where the system's resolver asks the lab.
const inNamespaceVariable = "REDISLAB_TEST_IN_NAMESPACE"

func playOnRealRedisWithNames(t *testing.T, files ...string) {
	for _, file := range files {
		t.Run(file, func(t *testing.T) {
			t.Parallel()
			testset.NeedPeers(t)
			_, err := proc.FindServer()
			testset.Uses(t, "redis-server", err)
			if os.Getenv(inNamespaceVariable) == "" {
				runAgainInNamespace(t)
				return
			}
			b, err := proc.Redis()
			if err != nil {
				t.Fatal(err)
			}
			playFile(t, file, b)
		})
	}
}

// runAgainInNamespace runs the subtest t in a process that has only loopback, and a resolv.conf that names the lab.
func runAgainInNamespace(t *testing.T) {
	conf := filepath.Join(t.TempDir(), "resolv.conf")
	if err := os.WriteFile(conf, []byte("nameserver "+proc.NameServerIP+"\noptions timeout:30 attempts:1\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	run := func(args ...string) ([]byte, error) {
		const script = `ip link set lo up && mount --bind "$0" /etc/resolv.conf && exec "$@"`
		cmd := exec.CommandContext(t.Context(), "unshare", append([]string{"-rnm", "sh", "-c", script, conf}, args...)...)
		cmd.Env = append(os.Environ(), inNamespaceVariable+"=1")
		return cmd.CombinedOutput()
	}
	if out, err := run("true"); err != nil {
		t.Skipf("this machine makes no namespaces: %v: %s", err, out)
	}
	pattern := "^" + strings.ReplaceAll(regexp.QuoteMeta(t.Name()), "/", "$/^") + "$"
	if out, err := run(os.Args[0], "-test.v", "-test.run", pattern); err != nil || !strings.Contains(string(out), "--- PASS: "+t.Name()) {
		t.Errorf("in its namespace: %v\n%s", err, out)
	}
}
