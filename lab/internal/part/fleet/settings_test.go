package fleet_test

import (
	"context"
	"errors"
	"os"
	"slices"
	"strings"
	"testing"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/inproc"
	"redislab/lab/proc"
	"redislab/node/engine/config"
	"redislab/node/redis/version"
	"redislab/node/testkit/testset"
)

func TestQuorumIsASetting(t *testing.T) {
	inGo := lab.Sentinel(3, 2, lab.Set("quorum", "3"))
	text, exact := inGo.Describe()
	if text != "sentinel:3,2 quorum=3" || !exact {
		t.Errorf("Describe() = %q, %v; want %q, true", text, exact, "sentinel:3,2 quorum=3")
	}
	topology, err := lab.ParseTopology("sentinel:3,2 quorum=3")
	if err != nil {
		t.Fatal(err)
	}
	inproc.Simulate(t, topology, func(t *testing.T, l *lab.Lab) {
		for _, n := range l.Sentinels() {
			if got := n.Do(t.Context(), "SENTINEL", "MASTER", lab.MyMaster).String(); !strings.Contains(got, "quorum:3") {
				t.Errorf("%s: %s, want quorum 3", n.ID(), got)
			}
		}
	})
}

// countingBackend is a backend that counts the nodes that it has started.
type countingBackend struct {
	backend.Backend
	launchCount int
}

func (b *countingBackend) Launch(ctx context.Context, spec backend.LaunchSpec) (backend.Instance, error) {
	inst, err := b.Backend.Launch(ctx, spec)
	if err == nil {
		b.launchCount++
	}
	return inst, err
}

func wrongSettings() map[string]string {
	return map[string]string{
		"sentinel quorom=2":                   `unknown setting "quorom"; the closest known one is quorum`,
		"sentinel down-after=1500":            "the closest known one is down-after-milliseconds",
		"one-to-one min-replica-to-write=1":   "the closest known one is min-replicas-to-write",
		"cluster CLUSTER_NODE_TIMEOUT=1":      "the closest known one is cluster-node-timeout",
		"cluster quorum=2":                    `"quorum" is a setting of sentinels`,
		"sentinel quorum=4":                   "from 1 to 3",
		"sentinel quorum=0":                   "from 1 to 3",
		"sentinel quorum=two":                 `bad value "two" for the setting quorum`,
		"sentinel down-after-milliseconds=5s": `bad value "5s" for the setting down-after-milliseconds`,
		"single maxmemory=lots":               `bad value "lots" for the setting maxmemory: argument must be a memory value`,
		"single appendonly=":                  `bad value "" for the setting appendonly`,
		"single speaks=7.0 locale-collate=C":  "this version of the server refuses the setting locale-collate",
	}
}

func checkStartRefused(t *testing.T, b backend.Backend, topology lab.Topology, want string) {
	t.Helper()
	counted := &countingBackend{Backend: b}
	l, err := lab.Start(t.Context(), topology, counted)
	if err == nil {
		err = errors.Join(errors.New("the lab started"), l.Close())
	}
	if !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "FATAL") || counted.launchCount > 0 {
		t.Errorf("%s: after %d nodes: %v\nwant %s", topology.Text, counted.launchCount, err, want)
	}
}

func checkWrongSettings(t *testing.T, open func() backend.Backend) {
	for text, want := range wrongSettings() {
		topology, err := lab.ParseTopology(text)
		if err == nil {
			checkStartRefused(t, open(), topology, want)
		} else if !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", text, err, want)
		}
	}
	checkStartRefused(t, open(), lab.Sentinel(3, 2, lab.Set("quorum", "4")), "from 1 to 3")
	checkStartRefused(t, open(), lab.Sentinel(3, 2, lab.Set("failover-timout", "1")), "the closest known one is failover-timeout")
	checkStartRefused(t, open(), lab.Sentinel(3, 2, lab.Set("appendonly", "yes")), `use .With(lab.Set("appendonly", …))`)
	checkStartRefused(t, open(), lab.OneToOne().WithNode("node-2", lab.Set("maxmemroy", "1")), "the closest known one is maxmemory")
}

func TestWrongSettingsAreNamed(t *testing.T) {
	checkWrongSettings(t, func() backend.Backend { return inproc.New() })
}

func TestWrongSettingsAreNamedOnRedis(t *testing.T) {
	program := testset.Peer(t, "redis-server")
	open := func() backend.Backend {
		b, err := proc.RedisAt(program)
		if err != nil {
			t.Fatal(err)
		}
		return b
	}
	checkStartRefused(t, open(), lab.Single().With(lab.Set("maxmemory", "lots")), `bad value "lots" for the setting maxmemory`)
	checkStartRefused(t, open(), lab.Single().With(lab.Set("maxmemroy", "1")), "the closest known one is maxmemory")
	checkStartRefused(t, newerServerBackend{open()}, lab.Single().With(lab.Set("maxmemroy", "1")), "the closest known one is maxmemory")
}

// newerServerBackend is a backend whose server may know directives that the lab doesn't.
type newerServerBackend struct{ backend.Backend }

func (b newerServerBackend) Capabilities() backend.Capabilities {
	c := b.Backend.Capabilities()
	c.RealRedis, c.Version = true, version.Redis82
	return c
}

func TestNewerServersValidateTheirOwnSettings(t *testing.T) {
	later := backend.Capabilities{RealRedis: true, Version: version.Redis82}
	if err := later.CheckSettings(lab.Sentinel(3, 2, lab.Set("new-in-9", "1")).With(lab.Set("search-workers", "2")).Nodes...); err != nil {
		t.Error(err)
	}
	checkStartRefused(t, newerServerBackend{inproc.New()}, lab.Single().With(lab.Set("maxmemroy", "1")), "the closest known one is maxmemory")
}

func TestManualListsTheDirectives(t *testing.T) {
	var names []string
	for _, v := range append(version.Spoken(), version.All) {
		for _, d := range config.Table(v) {
			names = append(append(names, d.Name), d.Aliases...)
		}
	}
	slices.Sort(names)
	want := strings.Join(slices.Compact(names), "\n") + "\n"
	if *rewriteDocs {
		if err := os.WriteFile("../../../backend/directives.txt", []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if got, err := os.ReadFile("../../../backend/directives.txt"); string(got) != want {
		t.Errorf("lab/backend/directives.txt is out of date (%v): make generate PKG=./lab/internal/part/fleet", err)
	}
}
