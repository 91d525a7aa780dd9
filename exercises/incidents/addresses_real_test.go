package incidents_test

import (
	"os"
	"testing"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/proc"
	"redislab/node/testkit/testset"
)

func TestNewIPsOnRealRedis(t *testing.T) {
	testset.All.Only(t)
	playOnRealRedisWithOwnIPs(t, "new-ips.scenario", "new-ips.fixed.scenario")
}

func TestMergedDeploymentsOnRealRedis(t *testing.T) {
	testset.Release.Only(t)
	playOnRealRedisWithOwnIPs(t, "merged-deployments.scenario", "merged-deployments.fixed.scenario")
}

func playOnRealRedisWithOwnIPs(t *testing.T, files ...string) {
	for _, file := range files {
		t.Run(file, func(t *testing.T) {
			t.Parallel()
			b, err := proc.Redis()
			if err != nil {
				t.Skip(err)
			}
			if !b.Capabilities().ChangesIPs {
				t.Skip("this machine has only one loopback address", b.Close())
			}
			playFile(t, file, b)
		})
	}
}

func playFile(t *testing.T, file string, b backend.Backend) {
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	s, err := lab.ParseScenario(string(text))
	if err != nil {
		t.Fatal(err)
	}
	topology, err := s.Topology()
	if err != nil {
		t.Fatal(err)
	}
	if err := s.Play(t.Context(), lab.Run(t, topology, b)); err != nil {
		t.Error(err)
	}
}
