package sim_test

import (
	"strings"
	"testing"
	"time"

	"redislab/node/machine/cluster"
	"redislab/node/machine/sentinel"
	"redislab/node/machine/sim"
	"redislab/node/redis/version"
)

func TestSentinelsFailOver(t *testing.T) {
	w := sim.New(1)
	sim.NewRedis(w, "m", "10.0.0.1:1", &sim.RedisDisk{Priority: 1, Password: "p"}).Start()
	sim.NewRedis(w, "r", "10.0.0.2:1", &sim.RedisDisk{Priority: 1, Password: "p", Master: "10.0.0.1:1"}).Start()
	for _, n := range []string{"1", "2"} {
		sim.NewSentinel(w, "s"+n, "10.0.1."+n+":1", &sim.SentinelDisk{
			Lines: []string{
				"monitor x 10.0.0.1 1 2", "auth-pass x p", "down-after-milliseconds x 3000", "failover-timeout x 5000",
			},
			Config: sentinel.Config{Speaks: version.Valkey91},
		}).Start()
	}
	play(t, w, `# a comment
run 15s only=follows
s1 FAILOVER x COORDINATED only=follows
run 15s only=follows
isolate r
until +switch-master@s2 60s only=follows
until nothing 0s`, "+OK", "m follows 10.0.0.2:1", "r follows nobody", "m follows nobody", "not seen: nothing")
}

func TestClusterFailsOver(t *testing.T) {
	w := sim.New(1)
	options := cluster.Options{NodeTimeout: time.Second, ReplPingPeriod: time.Second}
	m := sim.NewCluster(w, "m", "10.0.0.1:10001", &sim.ClusterDisk{Options: options})
	m.Start()
	sim.NewCluster(w, "r", "10.0.0.2:10001", &sim.ClusterDisk{Options: options}).Start()
	id := m.Process().(*sim.Cluster).Machine().MyID()
	play(t, w, "m ADDSLOTSRANGE 0 16383\nm MEET 10.0.0.2 1\nrun 3s\nr REPLICATE "+id+"\nrun 3s\nr FAILOVER\nrun 3s",
		"+OK", "+OK", "+OK", "r follows 10.0.0.1:10001", "+OK", "r follows nobody", "m follows 10.0.0.2:10001")
}

// play runs a script whose own commands are "HOST WORD…", and compares its output without the times.
func play(t *testing.T, w *sim.World, script string, want ...string) {
	t.Helper()
	type commander interface{ Command(...string) string }
	runner := sim.ScriptRunner{
		World:     func() *sim.World { return w },
		Normalize: func(line string) string { return strings.Join(strings.Fields(line)[1:], " ") },
		RunCommand: func(host string, args []string) string {
			return strings.TrimSpace(w.FindHost(host).Process().(commander).Command(args...))
		},
	}
	_, got, _ := strings.Cut(runner.Play(script), "----\n")
	if got != strings.Join(want, "\n")+"\n" {
		t.Errorf("output = %q, want the lines %q", got, want)
	}
}
