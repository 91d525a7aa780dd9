package rules

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"redislab/lab/evidence/internal/reading"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
)

// judgeConfigs returns the findings of a kind about files whose nodes are at 10.0.0.1 and so on.
func judgeConfigs(t *testing.T, kind kinds.Kind, texts ...string) (got string) {
	t.Helper()
	in := reading.Reader{Lines: reading.NewLineIndex(nil)}
	for i, text := range texts {
		if !strings.Contains(text, "vars currentEpoch") {
			text = fmt.Sprintf("port 6379\nbind 10.0.0.%d\n%s\n", i+1, text)
		}
		if err := in.Add(fmt.Sprintf("node-%d.conf", i+1), strings.NewReader(text)); err != nil {
			t.Fatal(err)
		}
	}
	st, err := in.State(state.Circumstances{})
	if err != nil {
		t.Fatal(err)
	}
	j := Apply(st)
	for _, f := range slices.Concat(j.Findings, j.Unknowns) {
		if f.Kind == kind && f.IsOpen {
			got += "question"
		} else if f.Kind == kind {
			got += "finding"
		}
	}
	return got
}

func TestReplicasWithPriorityZero(t *testing.T) {
	const (
		fit     = "replicaof 10.0.0.1 6379\n"
		zero    = fit + "replica-priority 0\n"
		unbound = zero + "bind 0.0.0.0"
		fresh   = "sentinel monitor m 10.0.0.1 6379 1\n"
		listing = fresh + "sentinel known-replica m 10.0.0.3 6379\nsentinel known-replica m 10.0.0.4 6379"
	)
	for _, c := range []struct {
		files []string
		want  string
	}{
		{[]string{fresh, zero, fit + "slave-priority 0"}, "question"},
		{[]string{listing, unbound, unbound}, "question"},
		{[]string{listing, zero, zero}, "finding"},
		{[]string{listing, zero}, ""},
		{[]string{listing, unbound}, ""},
		{[]string{listing, zero, zero, fit}, ""},
		{[]string{listing, zero, zero + "slave-priority 5"}, ""},
		{[]string{fresh, zero, fit}, ""},
		{[]string{fresh, zero + "replicaof db 6379"}, "question"},
		{[]string{fresh, zero, "replicaof db 6379"}, ""},
		{[]string{fresh}, ""},
		{[]string{zero, zero}, ""},
	} {
		got := judgeConfigs(t, kinds.NoReplica, append([]string{""}, c.files...)...)
		if got != c.want {
			t.Errorf("%q: got %q, want %q", c.files, got, c.want)
		}
	}
}

func TestClusterFilesThatForbidFailover(t *testing.T) {
	const fit, barred = "cluster-enabled yes\n", "cluster-enabled yes\ncluster-slave-no-failover YES"
	nodes := fmt.Sprintf("%040[1]d 10.0.0.1:6379@16379 myself,master - 0 0 1 connected 0-16383\n"+
		"%040[2]d 10.0.0.2:6379@16379 slave %040[1]d 0 0 1 connected\nvars currentEpoch 1 lastVoteEpoch 0", 1, 2)
	for _, c := range []struct {
		files []string
		want  string
	}{
		{[]string{barred, barred, barred}, "question"},
		{[]string{fit, barred, nodes}, "finding"},
		{[]string{barred, fit, nodes}, ""},
		{[]string{barred, barred, barred, fit}, ""},
		{[]string{barred}, ""},
	} {
		got := judgeConfigs(t, kinds.UnprotectedMaster, c.files...)
		if got != c.want {
			t.Errorf("%q: got %q, want %q", c.files, got, c.want)
		}
	}
}

func TestJudgeStartReportsTheFirstFault(t *testing.T) {
	for text, want := range map[string]kinds.Kind{
		"port 1": "", "'BIND' '::1 10.9.9.9'": kinds.CantListen, "bind 10.9.9.9\ndir /gone": kinds.NoAccess,
	} {
		file, _ := reading.ConfigFile("redis.conf", text)
		got, _ := JudgeStart(&state.Start{File: file, IsFolder: func(string) bool { return false }})
		if got.Kind != want {
			t.Errorf("%q: got %q, want %q", text, got.Kind, want)
		}
	}
}
