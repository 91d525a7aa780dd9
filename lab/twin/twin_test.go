package twin_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9/logging"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/commands"
	"redislab/lab/evidence"
	"redislab/lab/inproc"
	"redislab/lab/twin"
	"redislab/lab/view"
	"redislab/node/testkit/testset"
)

type files map[string]string

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func build(input files, o twin.Options) (*twin.Twin, error) {
	var in evidence.Input
	for _, name := range slices.Sorted(maps.Keys(input)) {
		if err := in.Add(name, strings.NewReader(input[name])); err != nil {
			return nil, err
		}
	}
	r, err := in.Explain()
	if err != nil {
		return nil, err
	}
	return twin.Build(r, o)
}

func simulator(t *testing.T) twin.Simulator {
	logging.Disable() // go-redis logs every failed dial, and Simulate sets a logger again
	return func(trial func(backend.Backend)) error {
		inproc.Bubble(t, func(*testing.T) { trial(inproc.Sim()) })
		return nil
	}
}

// sentinelFiles describes a master on 10.0.0.1, and replicas and sentinels on the hosts with the given numbers.
func sentinelFiles(replicas, sentinels []int, quorum int, serverLines string) files {
	input := files{"redis-0.conf": "port 6379\nbind 10.0.0.1\n" + serverLines}
	for i, host := range replicas {
		input[fmt.Sprintf("redis-%d.conf", i+1)] = fmt.Sprintf("port %d\nbind 10.0.0.%d\nreplicaof 10.0.0.1 6379\n%s", 6380+i, host, serverLines)
	}
	for i, host := range sentinels {
		input[fmt.Sprintf("sentinel-%d.conf", i+1)] = fmt.Sprintf("port %d\nbind 10.0.0.%d\nsentinel monitor shop 10.0.0.1 6379 %d\n"+
			"sentinel down-after-milliseconds shop 3000\nsentinel failover-timeout shop 5000\n", 26379+i, host, quorum)
	}
	return input
}

// clusterFiles describes a master on each of the hosts 10.0.0.1 …, with a replica on the host that replicaHost returns, or none for 0.
func clusterFiles(masters int, replicaHost func(host int) int) files {
	var nodes string
	for i := range masters {
		nodes += fmt.Sprintf("%040x 10.0.0.%d:7000@17000 master - 0 0 %d connected %d-%d\n", i+1, i+1, i+1, i*view.SlotCount/masters, (i+1)*view.SlotCount/masters-1)
		if host := replicaHost(i + 1); host > 0 {
			nodes += fmt.Sprintf("%040x 10.0.0.%d:7001@17001 slave %040x 0 0 %d connected\n", 1000+i, host, i+1, i+1)
		}
	}
	nodes = strings.Replace(nodes, " master ", " myself,master ", 1)
	return files{"nodes.txt": nodes, "redis.conf": "cluster-enabled yes\ncluster-node-timeout 3000\n"}
}

// edited replaces the first occurrence of a text in a cluster's list of nodes.
func edited(input files, old, text string) files {
	input["nodes.txt"] = strings.Replace(input["nodes.txt"], old, text, 1)
	return input
}

func TestSharedFilesAreNotNodes(t *testing.T) {
	tw, err := build(clusterFiles(3, func(h int) int { return h }), twin.Options{})
	check(t, err)
	if got := fmt.Sprint(tw.Assumptions); strings.Contains(got, "left out") {
		t.Errorf("assumptions %s, want no node left out", got)
	}
}

func TestBuild(t *testing.T) {
	const monitor = "port 26379\nsentinel monitor shop 10.0.0.1 6379 2\nsentinel known-replica shop 10.0.0.2 6379\n"
	for _, c := range []struct {
		name  string
		input files
		o     twin.Options
		want  []string // in the twin's text, its assumptions or the error
	}{
		{"files without addresses are joined with what sentinels know", files{
			"a/redis.conf": "port 6379\nsave 60 1\nsave 10 100\n", "b/redis.conf": "port 6379\nslaveof 10.0.0.1 6379\nslave-priority 7\nsave \"\"\n",
			"a/sentinel.conf": monitor, "b/sentinel.conf": monitor,
		}, twin.Options{Zones: "east 10.0.0.1\nwest b # the replica"}, []string{
			"quorum=2", `node a master zone=east host=10.0.0.1 save="60 1 10 100"`, `node b replica-of=a zone=west host=10.0.0.2 replica-priority=7 save=""`,
			"watches=shop:a zone=east host=10.0.0.1", "down-after-milliseconds=30000", "assumed to share a host", "version is unknown",
		}},
		{"replies have settings and a version", files{"replies.txt": "10.0.0.9:26379> info\nredis_version:8.2.1\nredis_mode:sentinel\n10.0.0.9:26379> sentinel masters\n" +
			"name\nshop\nip\n10.0.0.1\nport\n6379\nflags\nmaster\nquorum\n1\ndown-after-milliseconds\n1234\n"}, twin.Options{},
			[]string{"nodes down-after-milliseconds=1234", "speaks=8.0", "doesn't have this version", "assumed to be running"}},
		{"a cluster shares one configuration", clusterFiles(3, func(h int) int { return h%3 + 1 }), twin.Options{Zones: "/rack 10.0.0.1 10.0.0.2"},
			[]string{"nodes cluster-node-timeout=3000", "master slots=0-5460 host=rack", "replica-of=node-1 host=rack", "get the settings of redis.conf"}},
		{"a shared file applies in full", files{"nodes.txt": clusterFiles(3, func(h int) int { return h })["nodes.txt"],
			"redis.conf": "cluster-enabled yes\ncluster-replica-no-failover yes\n"}, twin.Options{}, []string{"nodes cluster-replica-no-failover=yes"}},
		{"slots without a master", edited(clusterFiles(3, func(int) int { return 0 }), " 0-5460", " 10-5460"), twin.Options{}, []string{"no running master for 10 of the slots"}},
		{"a master that is down", edited(clusterFiles(3, func(h int) int { return h }), " master -", " master,fail -"),
			twin.Options{}, []string{"no running master for 5461"}},
		{"too few sentinels", files{"sentinel.conf": monitor}, twin.Options{}, []string{"add the files of the others"}},
		{"two masters", files{"sentinel.conf": monitor + "sentinel monitor blog 10.0.0.5 6379 1\n"}, twin.Options{}, []string{"--master"}},
		{"one of two masters", files{"sentinel.conf": monitor + "sentinel monitor blog 10.0.0.5 6379 1\n"}, twin.Options{Master: "blog"}, []string{"watches=blog:", "left out"}},
		{"a cluster without slots", files{"redis.conf": "port 7000\ncluster-enabled yes\n"}, twin.Options{}, []string{"add nodes.conf"}},
		{"zones of something else", files{"redis.conf": "port 6379\n"}, twin.Options{Zones: "east db-9"}, []string{"name nothing"}},
		{"a host in two zones", sentinelFiles([]int{1}, nil, 0, ""), twin.Options{Zones: "east redis-0\nwest redis-1"}, []string{"different zones"}},
	} {
		tw, err := build(c.input, c.o)
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprint(tw, tw.Assumptions)
		}
		for _, want := range c.want {
			if !strings.Contains(got, want) {
				t.Errorf("%s: want %q in\n%s", c.name, want, got)
			}
		}
	}
}

func TestNothingUnsafeReachesTheTwin(t *testing.T) {
	input := files{
		"billing.conf":  "port 6379\nbind 192.0.2.1\nrequirepass hunter2\ninclude /nowhere/other.conf\ndir /nowhere\nappendfsync \"no\\nloadmodule /nowhere\"\nreplica-announce-ip 192.0.2.1\n",
		"sentinel.conf": "sentinel monitor \"<b>\\x1b\" 192.0.2.1 6379 1\nsentinel auth-pass \"<b>\\x1b\" hunter2\nsentinel notification-script \"<b>\\x1b\" /nowhere/run.sh\n",
	}
	for _, o := range []twin.Options{{}, {Anonymize: true, Zones: "frankfurt billing"}} {
		tw, err := build(input, o)
		check(t, err)
		topology, err := tw.Topology()
		check(t, err)
		for _, n := range topology.Nodes {
			if text := fmt.Sprint(n.Directives, n.Watches); strings.Contains(text, "192.0.2") {
				t.Errorf("%s is configured with an address from the input: %s", n.ID, text)
			}
		}
		data, err := json.Marshal([]any{tw, topology})
		check(t, err)
		unwanted := []string{"hunter2", "nowhere", `\u001b`, `\u003c`}
		if o.Anonymize {
			unwanted = append(unwanted, "192.0.2", "billing", "frankfurt")
		}
		for _, text := range unwanted {
			if strings.Contains(string(data), text) {
				t.Errorf("%q is in %s", text, data)
			}
		}
	}
}

func TestChanges(t *testing.T) {
	tw, err := build(sentinelFiles([]int{2}, []int{1, 2, 3}, 2, ""), twin.Options{Zones: "west 10.0.0.2"})
	check(t, err)
	for change, want := range map[string]string{
		"quorum=3": "quorum=3", "redis-1.slave-priority=0": "replica-priority=0", "sentinel-1.host=10.0.0.2": "sentinel-1 watches=shop:redis-0 zone=west",
		"quorum=4": "from 1 to 3", "dir=/tmp": "cannot set", "nobody.save=": "has no node", "redis-1.host=../x": "can't name", "appendonly": "cannot set",
	} {
		changed, err := tw.With(change)
		if got := fmt.Sprint(changed, err); !strings.Contains(got, want) || strings.Contains(tw.String(), want) {
			t.Errorf("%s: want %q, and only in the changed twin:\n%s", change, want, got)
		}
	}
}

func findingsOf(r *twin.Report) (names []string) {
	for _, f := range r.Findings() {
		names = append(names, fmt.Sprint(f.Kind, " ", f.Target))
	}
	return names
}

func TestWhatIf(t *testing.T) {
	testset.All.Only(t)
	beside := func(h int) int { return []int{1, 3, 2}[h-1] }
	for _, c := range testset.Sample(3, []struct {
		name, zones string
		input       files
		findings    []string
		steps       string // of the first proposal
	}{
		{"sound", "", sentinelFiles([]int{2, 3}, []int{1, 2, 3}, 2, ""), nil, "[Set appendonly to yes, with CONFIG SET first and then in redis.conf.]"},
		{"two sentinels on the master's host", "", sentinelFiles([]int{2}, []int{1, 1, 2}, 2, ""), []string{"death 10.0.0.1"}, "[Move sentinel-2 to a host of its own.]"},
		{"two zones", "east 10.0.0.1 10.0.0.2\nwest 10.0.0.3", sentinelFiles([]int{3}, []int{1, 2, 3}, 2, ""), []string{"death east"},
			"[Move sentinel-2 to a host of its own in new-zone-1.]"},
		{"a replica beside its master", "", clusterFiles(3, beside), []string{"death 10.0.0.1"}, "[Move node-4 to a host of its own.]"},
	}) {
		t.Run(c.name, func(t *testing.T) {
			tw, err := build(c.input, twin.Options{Zones: c.zones})
			check(t, err)
			r, err := tw.WhatIf(t.Context(), simulator(t))
			check(t, err)
			if got := findingsOf(r); !slices.Equal(got, c.findings) {
				t.Errorf("writes don't come back after %q, want %q", got, c.findings)
			}
			if len(r.Proposals) == 0 || fmt.Sprint(r.Proposals[0].Steps) != c.steps {
				t.Errorf("proposals %v, want first %s", r.Proposals, c.steps)
			}
		})
	}
}

func TestScenariosReplay(t *testing.T) {
	tw, err := build(files{"redis.conf": "port 6379\n"}, twin.Options{})
	check(t, err)
	r, err := tw.WhatIf(t.Context(), simulator(t), "appendonly=yes")
	check(t, err)
	dir := t.TempDir()
	check(t, r.Save(dir))
	restart, _ := r.Find(twin.Failure{Kind: twin.Restart, Target: "server"})
	if changed, _ := r.Changed.Find(restart); !slices.Equal(findingsOf(r), []string{"death server"}) || restart.Lost < 90 || changed.Lost != 0 {
		t.Fatalf("findings %q, %d lost by a restart and %d with an append-only file; want the death, 5 s of writes and none", findingsOf(r), restart.Lost, changed.Lost)
	}
	text, err := os.ReadFile(filepath.Join(dir, "restart-server.scenario"))
	check(t, err)
	s, err := lab.ParseScenario(string(text) + "expect lost writes\nexpect outage under 3s\n")
	check(t, err)
	topology, err := s.Topology()
	check(t, err)
	inproc.Simulate(t, topology, func(t *testing.T, l *lab.Lab) { check(t, s.Play(t.Context(), l)) })
}

// A replay waits until the lab is ready, as redislab run does.
func TestReplaysHaveTheSameVerdict(t *testing.T) {
	testset.Release.Only(t)
	for name, input := range map[string]files{
		"priority zero":  sentinelFiles([]int{2}, []int{3}, 1, "replica-priority 0\n"),
		"a dead replica": edited(clusterFiles(3, func(h int) int { return h%3 + 1 }), "slave ", "slave,fail "),
	} {
		tw, err := build(input, twin.Options{})
		check(t, err)
		r, err := tw.WhatIf(t.Context(), simulator(t), "repl-diskless-sync-delay=5") // as today: with a change, it tries no proposals
		check(t, err)
		if len(r.Findings()) == 0 {
			t.Errorf("%s: no findings", name)
		}
		for _, f := range r.Failures {
			if f.SameAs != "" {
				continue
			}
			s, err := lab.ParseScenario(f.Scenario.String())
			check(t, err)
			topology, err := s.Topology()
			check(t, err)
			inproc.Simulate(t, topology, func(t *testing.T, l *lab.Lab) {
				if err := s.Play(t.Context(), l); f.IsBack && err != nil || !f.IsBack && !errors.Is(err, commands.ErrUnmet) {
					t.Errorf("%s, %s of %s: %v, want as in the trial: %s", name, f.Kind, f.Target, err, f.Text().En)
				}
			})
		}
	}
}

// Only a topology's own priorities are accepted: a test may wait for a priority that it has changed.
func TestPriorityZeroIsReadyOnlyOnPurpose(t *testing.T) {
	topology, err := lab.ParseTopology("sentinel:1,2 node-2.replica-priority=0")
	check(t, err)
	inproc.Simulate(t, topology, func(t *testing.T, l *lab.Lab) {
		check(t, l.MustNode("node-3").Do(t.Context(), "CONFIG", "SET", "replica-priority", "0").Err())
		check(t, l.Clock().Sleep(t.Context(), 11*time.Second)) // until the sentinel's next INFO
		if got := fmt.Sprint(l.Parts().Launch.Conditions()); !strings.Contains(got, "can promote none") {
			t.Errorf("conditions %s, want no replica to promote", got)
		}
	})
}

func TestAssumedTimeout(t *testing.T) {
	for want, input := range map[string]files{
		"":                              sentinelFiles([]int{2}, []int{1}, 1, ""),
		"down-after-milliseconds=30000": {"sentinel.conf": "port 26379\nsentinel monitor shop 10.0.0.1 6379 1\n"},
		"cluster-node-timeout=15000":    {"nodes.txt": clusterFiles(3, func(h int) int { return h })["nodes.txt"]},
	} {
		tw, err := build(input, twin.Options{})
		check(t, err)
		if got := tw.AssumedTimeout(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
