package explore_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/explore"
	"redislab/lab/inproc"
	"redislab/lab/say"
	"redislab/node/testkit/testset"
)

func parseTopology(t *testing.T, text string) lab.Topology {
	t.Helper()
	topology, err := lab.ParseTopology(text)
	if err != nil {
		t.Fatal(err)
	}
	return topology
}

func TestFaultsComeWithTheTopology(t *testing.T) {
	for text, want := range map[string][]explore.Fault{
		"cluster":                   nil,
		"cluster zones=3":           {explore.KillZone, explore.IsolateZone},
		"sentinel hosts=3":          {explore.KillHost, explore.IsolateHost},
		"sentinel names=yes":        {explore.NewIP, explore.TakeIP, explore.DNS},
		"sentinel orchestrator=yes": {explore.Rollout},
	} {
		s, err := explore.NewSettings(parseTopology(t, text))
		if got := s.Faults[len(explore.Faults()):]; err != nil || !slices.Equal(got, want) {
			t.Errorf("%s brings %v (error: %v), want %v", text, got, err, want)
		}
	}
	if s, _ := explore.NewSettings(lab.Cluster(3, 1).WithHosts("zone-a/x", "zone-b/y")); !slices.Equal(s.Faults, explore.Faults()) {
		t.Errorf("WithHosts brings %v, want no more faults", s.Faults)
	}
}

func TestEachDeploymentFaultStrikes(t *testing.T) {
	skipUnlessLong(t)
	topology := parseTopology(t, "one-to-many zones=3 names=yes orchestrator=yes endpoint=master")
	for _, fault := range explore.DeploymentFaults() {
		t.Run(string(fault), func(t *testing.T) {
			r := inproc.Search(t, topology, func(t *testing.T, l *lab.Lab) {
				writeSteadily(t, l, 2*time.Second)
				l.Settle(t)
			}, explore.Only(fault), explore.Within(explore.Anything), explore.Seed(1), explore.Schedules(2), explore.Workers(1))
			if r.Failure != nil {
				t.Fatalf("want no failure, got:\n%s", r.Failure.In(say.En))
			}
			if r.Faults == 0 {
				t.Errorf("got %v, want at least one fault", r.Summary())
			}
		})
	}
}

func TestSearchFindsWhatDeploymentsSufferFrom(t *testing.T) {
	testset.Release.Only(t)
	skipUnlessLong(t)
	for _, c := range []struct {
		name, topology string
		program        func(*testing.T, *lab.Lab)
		want           []string
	}{
		{"empty master", `sentinel down-after-milliseconds=5000 orchestrator=yes save=""`, explore.Visitor(say.En),
			[]string{"was still the master, so its replicas copied what it had", "restart-delay=15s"}},
		{"no failover", "sentinel down-after-milliseconds=5000 ips=changing", explore.Recovery(say.En),
			[]string{"The failover never comes", "no replica can be promoted", "IPs that they have given up", "names=yes"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := inproc.Search(t, parseTopology(t, c.topology), c.program, explore.Seed(1))
			if r.Failure == nil {
				t.Fatalf("found nothing in %v", r.Summary())
			}
			for _, want := range c.want {
				if report := r.Failure.In(say.En); !strings.Contains(report, want) {
					t.Errorf("want %q in:\n%s", want, report)
				}
			}
		})
	}
}
