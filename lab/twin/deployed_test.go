package twin_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"redislab/lab/twin"
	"redislab/lab/verdict"
	"redislab/node/testkit/testset"
)

func TestDeployedTwins(t *testing.T) {
	testset.Release.Only(t)
	if testing.Short() {
		t.Skip("one trial is like another to the race detector")
	}
	example, err := os.ReadFile("example/compose.yaml")
	check(t, err)
	const ha = "hardAntiAffinity: true\nsentinel: {config: {down-after-milliseconds: 3000, failover-timeout: 10000}}\n"
	pods := func(second string) string {
		return "NAME READY STATUS IP NODE\nredis-ha-server-0 2/2 Running 10.1.0.1 w1\nredis-ha-server-1 " + second + "\nredis-ha-server-2 2/2 Running 10.1.0.3 w3\n"
	}
	byName := strings.NewReplacer("example\n    networks", "example --masterauth example\n    networks",
		"sentinel monitor shop 172.30.0.100", "sentinel resolve-hostnames yes\n        sentinel monitor shop redis-1")
	for want, input := range map[string]files{
		`^passed`:                    {"values.yaml": ha},
		`(?s)death w1: writes don't`: {"values.yaml": ha, "pods.txt": pods("2/2 Running 10.1.0.2 w1")},
		`^not judged .*isn't ready`:  {"values.yaml": ha, "pods.txt": pods("0/2 CrashLoopBackOff 10.1.0.2 w2")},
		`^not judged .*--zones`:      {"values.yaml": ha, "places": "east redis-ha-server-0\n"},
		`(?s)slow-dns.*second-failover.*list it twice.*172.30.0.100`: {"compose.yaml": byName.Replace(string(example))},
		`restart db: .*ALL DATA LOST`:                                {"compose.yaml": "services:\n  db: {image: 'redis:6.0', command: --requirepass x}\n"},
	} {
		dir, paths := t.TempDir(), []string{}
		for name, text := range input {
			paths = append(paths, filepath.Join(dir, name))
			check(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
		}
		tw, err := twin.Load(twin.Options{}, paths...)
		check(t, err)
		r, err := tw.WhatIf(t.Context(), simulator(t))
		check(t, err)
		rollout, _ := r.Find(twin.Failure{Kind: twin.RollingRestart, Target: tw.Nodes[0].ID})
		if got := summary(r); !regexp.MustCompile(want).MatchString(got) || len(rollout.Unsynced) > 0 {
			t.Errorf("got\n%swant %s, and a rollout that leaves none of %q behind", got, want, rollout.Unsynced)
		}
	}
}

func TestProposalsChangeTheUsersFiles(t *testing.T) {
	testset.All.Only(t)
	const compose = `services:
  a: {image: "redis:7.2", command: redis-server --appendonly yes}
  b: {image: "redis:7.2", command: redis-server --appendonly yes --replicaof a 6379}
  s: {image: "redis:7.2", command: redis-sentinel /s.conf, volumes: [./s.conf:/s.conf]}
`
	const byName = "sentinel resolve-hostnames yes\nsentinel monitor m a 6379 1\nsentinel down-after-milliseconds m 2000\nsentinel failover-timeout m 3000\n"
	for name, c := range map[string]struct {
		input files
		steps string
	}{
		"a chart renames its pods": {files{"values.yaml": "# bitnami/redis\narchitecture: replication\nreplica: {replicaCount: 1}\n"}, `sentinel\.enabled`},
		"sentinels by name":        {files{"compose.yaml": compose, "s.conf": byName}, `ipv4_address`},
		"a flaw comes first":       {files{"compose.yaml": compose, "s.conf": byName + "sentinel port 1\n"}, "remove `sentinel port`.*ipv4_address"},
	} {
		t.Run(name, func(t *testing.T) {
			if name == "sentinels by name" { // the next case has its proposal too
				testset.Release.Only(t)
			}
			r := whatIf(t, load(t, c.input, twin.Options{}))
			death, _ := r.Find(twin.Failure{Kind: twin.Death, Target: r.Twin.Nodes[0].ID})
			steps, isBetter := "", false
			for _, p := range r.Proposals {
				after, _ := (&twin.Report{Failures: p.Better}).Find(death)
				steps, isBetter = steps+fmt.Sprint(p.Steps), isBetter || after.IsBack
			}
			hasSteps := regexp.MustCompile(c.steps).MatchString(steps) && !strings.Contains(steps, "host of its own")
			if r.Verdict == verdict.Passed || death.IsBack || !isBetter || !hasSteps {
				t.Errorf("got\n%swant a death without writes, and %s to bring them back", summary(r), c.steps)
			}
			if death.NeedsFastDNS() != (name == "sentinels by name") {
				t.Errorf("fast DNS: %v, slow DNS: %v; want them to differ only for running sentinels that monitor a name", death.FastDNS, death.SlowDNS)
			}
		})
	}
}

func TestASwarmGetsNoAdviceThatItIgnores(t *testing.T) {
	const stack = `services:
  db: {image: 'redis:7.4', deploy: {endpoint_mode: dnsrr}}
  copy: {image: 'redis:7.4', command: --replicaof db 6379, deploy: {endpoint_mode: dnsrr}}
  watcher:
    image: bitnami/redis-sentinel:7.4
    environment: {REDIS_MASTER_HOST: db, REDIS_SENTINEL_QUORUM: 1, REDIS_SENTINEL_DOWN_AFTER_MILLISECONDS: 2000}
`
	testset.Release.Only(t)
	got := ""
	for _, f := range whatIf(t, load(t, files{"compose.yaml": stack}, twin.Options{})).Failures {
		for _, cause := range f.Causes {
			got += cause.Fix.En
		}
	}
	if strings.Contains(got, "ipv4_address") || !strings.Contains(got, "host's network") {
		t.Errorf("fixes = %q, want the host's network as the fix, and no ipv4_address", got)
	}
}

func TestReportNamesZonesThatCannotBeLabels(t *testing.T) {
	for _, isAnonymous := range []bool{false, true} {
		tw, err := build(sentinelFiles([]int{2}, nil, 0, ""), twin.Options{Zones: "上海 10.0.0.1", Anonymize: isAnonymous})
		check(t, err)
		if got := fmt.Sprint(tw.Assumptions); strings.Contains(got, `zone-1 stands for "上海"`) == isAnonymous {
			t.Errorf("assumptions = %s, want the zone's name unless anonymous (%t)", got, isAnonymous)
		}
	}
}

func TestReportStatesHowLongAPodRestarts(t *testing.T) {
	testset.Release.Only(t)
	const values = "# bitnami/redis\narchitecture: replication\nsentinel: {enabled: true, downAfterMilliseconds: 1000}\n"
	if got := whatIf(t, load(t, files{"values.yaml": values}, twin.Options{})).Timing.Restart; got != twin.RestartTime {
		t.Errorf("restart = %v, want %v, since the orchestrator doesn't hurry", got, twin.RestartTime)
	}
}
