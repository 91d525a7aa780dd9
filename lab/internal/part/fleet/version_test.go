package fleet_test

import (
	"errors"
	"strings"
	"testing"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/say"
	"redislab/node/redis/version"
)

func nodeVersions(t lab.Topology) string {
	var names []string
	for _, s := range t.Nodes {
		v, _ := s.Speaks()
		names = append(names, v.String())
	}
	return strings.Join(names, " ")
}

func TestSpeaksReachesEveryNode(t *testing.T) {
	parsed, err := lab.ParseTopology("sentinel:1,1 speaks=valkey-8.0 failover-timeout=5000")
	if err != nil {
		t.Fatal(err)
	}
	watch := backend.Watch{Name: lab.MyMaster, Master: "node-1", Quorum: 1}
	for i, c := range []struct {
		topology lab.Topology
		want     string
	}{
		{lab.Sentinel(1, 1), "all all all"},
		{lab.Sentinel(1, 1, lab.Speaks("7.2")), "7.2 7.2 7.2"},
		{lab.Sentinel(1, 1).With(lab.Set("appendonly", "yes"), lab.Speaks("7.2")), "7.2 7.2 7.2"},
		{lab.Sentinel(1, 1, lab.Speaks("7.0")).WithNode("sentinel-1", lab.Speaks("7.4")), "7.0 7.0 7.4"},
		{lab.OneToOne().With(lab.Speaks("7.2")).WithSentinels(1, watch), "7.2 7.2 7.2"},
		{lab.OneToOne().WithNode("node-1", lab.Speaks("7.2")).WithSentinels(1, watch), "7.2 all all"},
		{lab.Cluster(2, 0, lab.Speaks("8.0")), "8.0 8.0"},
		{parsed, "valkey-8.0 valkey-8.0 valkey-8.0"},
	} {
		if got := nodeVersions(c.topology); got != c.want || c.topology.Validate() != nil {
			t.Errorf("topology %d speaks %s, want %s; %v", i, got, c.want, c.topology.Validate())
		}
		for _, s := range c.topology.Nodes {
			_, others := backend.CutSpeaks(s.Directives)
			for _, w := range s.Watches {
				if misplaced, _ := backend.CutSpeaks(w.Settings); len(misplaced)+len(others) > 0 {
					t.Errorf("topology %d: %s has the directives %v and the settings %v; want no speaks among the settings, and nothing else among the directives", i, s.ID, s.Directives, w.Settings)
				}
			}
		}
	}
}

func TestSpeaksWithABadName(t *testing.T) {
	const want = `a node can't speak "7.3": use one of all, 7.0, 7.2, 7.4, 8.0, 8.8, valkey-8.0, valkey-9.1`
	_, parsed := lab.ParseTopology("cluster speaks=7.3")
	for _, err := range []error{parsed, lab.Sentinel(3, 2, lab.Speaks("7.3")).Validate()} {
		if err == nil || err.Error() != want || !strings.Contains(say.In(say.Zh, err), "不支持版本") {
			t.Errorf("error: %v; want %q, also in Chinese", err, want)
		}
	}
}

func TestARealServerSpeaksItsOwnVersionOnly(t *testing.T) {
	real := backend.Capabilities{RealRedis: true, Version: version.Redis72, Server: "Redis 7.2.6"}
	if err := real.CheckVersions(lab.Sentinel(1, 1, lab.Speaks("7.2")).WithNode("node-2", lab.Speaks("all")).Nodes...); err != nil {
		t.Error(err)
	}
	mixed := lab.OneToOne().WithNode("node-2", lab.Speaks("7.4")).Nodes
	err := real.CheckVersions(mixed...)
	if !errors.Is(err, lab.ErrUnsupported) || !strings.Contains(err.Error(), "node-2 is to speak Redis 7.4, but the real server is Redis 7.2.6") {
		t.Errorf("error: %v; want %v, an error containing %q", err, lab.ErrUnsupported, "node-2 is to speak Redis 7.4, but the real server is Redis 7.2.6")
	}
	if err := (backend.Capabilities{Version: version.Redis70}).CheckVersions(mixed...); err != nil {
		t.Errorf("our nodes: %v", err)
	}
}
