package twin_test

import (
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/proc"
	"redislab/lab/twin"
	"redislab/node/testkit/testset"
)

// In each deployment, the host of the first master fails in each way, in the twin and on real servers.
func TestAgreesWithRealRedis(t *testing.T) {
	testset.Release.Only(t)
	testset.Peer(t, "redis-server")
	for name, input := range map[string]files{
		"three hosts":                        sentinelFiles([]int{2, 3}, []int{1, 2, 3}, 2, ""),
		"sentinels on their own hosts":       sentinelFiles([]int{2}, []int{3, 4, 5}, 2, ""),
		"two sentinels on the master's host": sentinelFiles([]int{2}, []int{1, 1, 2}, 2, ""),
		"two sentinels with a quorum of one": sentinelFiles([]int{2}, []int{1, 2}, 1, ""),
		"a quorum of all":                    sentinelFiles([]int{2, 3}, []int{1, 2, 3}, 3, ""),
		"a required replica":                 sentinelFiles([]int{2}, []int{1, 2, 3}, 2, "min-replicas-to-write 1\n"),
		"priority zero":                      sentinelFiles([]int{2}, []int{1, 2, 3}, 2, "replica-priority 0\n"),
		"a spread cluster":                   clusterFiles(3, func(h int) int { return h%3 + 1 }),
		"a replica beside its master":        clusterFiles(3, func(h int) int { return h }),
		"a cluster of two masters":           clusterFiles(2, func(h int) int { return 3 - h }),
	} {
		// A restart takes 2 s, and the last ping may be 1 s old. With a timeout of 3 s, a real server's start would race with a failover.
		for file, text := range input {
			input[file] = strings.ReplaceAll(text, " 3000\n", " 5000\n")
		}
		tw, err := build(input, twin.Options{})
		check(t, err)
		r, err := tw.WhatIf(t.Context(), simulator(t), "speaks=7.0")
		check(t, err)
		for _, kind := range []twin.Kind{twin.Death, twin.Isolation, twin.Restart} {
			f, _ := r.Changed.Find(twin.Failure{Kind: kind, Target: "10.0.0.1"})
			t.Run(string(kind)+"/"+name, func(t *testing.T) {
				t.Parallel()
				compareWithRedis(t, f)
			})
		}
	}
}

func compareWithRedis(t *testing.T, f twin.Failure) {
	topology, err := lab.Scenario(f.Scenario).Topology()
	check(t, err)
	b, err := proc.Redis()
	check(t, err)
	l := lab.Run(t, topology, b)
	f.Scenario.End += 2 * time.Second
	check(t, f.Scenario.PlayLines(t.Context(), l.Parts().Commands, nil))
	load := l.WriteLoad()
	got := twin.Outcome{IsBack: load.Without == 0, Outage: load.Longest.Round(100 * time.Millisecond), Lost: -1}
	if count := l.CountWrites(t.Context()); count.Err == nil {
		got.Lost = count.Lost
	}
	t.Logf("twin: %s; Redis: %s", f.Text().En, got.Text().En)
	if f.IsBack != got.IsBack || f.IsBack && (f.Outage-got.Outage).Abs() > max(2*time.Second, got.Outage/4) {
		t.Error("want the same verdict, and the outage within 25% or 2 s")
	}
}
