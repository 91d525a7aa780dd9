package inproc_test

import (
	"os"
	"strings"
	"testing"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/node/redis/version"
)

// checkVersion checks that the lab and the node itself name the same version.
func checkVersion(t *testing.T, n *lab.Node, want version.Version) {
	t.Helper()
	info, err := n.Info(t.Context(), "server")
	if got := n.Version(); err != nil || got != want || info["redis_version"] != want.RedisRelease() {
		t.Errorf("%s: the lab says %s and INFO %s, want %s; %v", n.ID(), got, info["redis_version"], want, err)
	}
}

func TestSpeaks(t *testing.T) {
	inproc.Simulate(t, lab.Sentinel(1, 1, lab.Speaks("7.2")), func(t *testing.T, l *lab.Lab) {
		added, err := l.AddNode(t.Context(), lab.NodeSpec{ID: "added"})
		if err != nil {
			t.Fatal(err)
		}
		for _, n := range l.Nodes() {
			checkVersion(t, n, version.Redis72)
		}
		text, err := os.ReadFile(added.ConfigFile())
		if err == nil {
			err = os.WriteFile(added.ConfigFile(), []byte(strings.Replace(string(text), "speaks 7.2", "speaks 7.4", 1)), 0o644)
		}
		if err == nil {
			err = added.Restart(t.Context())
		}
		if err != nil {
			t.Fatal(err)
		}
		checkVersion(t, added, version.Redis74)
	})
}

func TestSpeaksFromTheEnvironment(t *testing.T) {
	t.Setenv(version.Variable, "7.0")
	inproc.Simulate(t, lab.OneToOne().WithNode("node-2", lab.Speaks("7.4")), func(t *testing.T, l *lab.Lab) {
		checkVersion(t, l.MustNode("node-1"), version.Redis70)
		checkVersion(t, l.MustNode("node-2"), version.Redis74)
	})
}
