package cli

import (
	"strings"
	"testing"

	"redislab/node/testkit/testset"
)

func TestExplore(t *testing.T) {
	testset.All.Only(t)
	dir := t.TempDir()
	for _, c := range []struct {
		args string
		code int
		want []string
	}{
		{"explore sentinel:3,2 --seed 1 --without kill,wipe", exitFailed, []string{"acknowledged writes are lost", "failed in 20 of 20", "Send WAIT", "redislab play explore-1.txt"}},
		{"run --backend sim explore-1.txt", exitOK, []string{"Acknowledged, now missing"}},
		{"explore single --seed 1 --lang zh", exitFailed, []string{"次已确认的写入中丢失了", "kill node-1", "appendonly yes", "explore-2.txt"}},
		{"explore single appendonly=yes --schedules 3", exitOK, []string{"No write was lost in 3 of 3 schedules"}},
		{"explore single bogus=1", exitFailed, []string{`unknown setting "bogus"`}},
		{"explore single maxmemory=lots", exitFailed, []string{`bad value "lots"`, "fails without any fault"}},
		{"explore --budget most", exitUsage, []string{"one-node minority anything"}},
		{"explore single --only kill --keep-going --schedules 4 --junit out.xml", exitFailed, []string{"4 of 4 schedules", "kill node-1"}},
		{"explore single --only melt", exitUsage, []string{`no fault "melt"`}},
		{"explore ring", exitUsage, []string{"no such topology"}},
	} {
		cmd := programCmd(t, strings.Fields(c.args)...)
		cmd.Dir = dir
		code, out, errOut := runProgram(t, cmd)
		for _, want := range c.want {
			if code != c.code || !strings.Contains(out+errOut, want) {
				t.Fatalf("%s: want status %d and %q, got %d:\n%s%s", c.args, c.code, want, code, out, errOut)
			}
		}
	}
}

func TestSettingsKeepTheShortTimeout(t *testing.T) {
	for topology, want := range map[string]string{
		"sentinel":                             "sentinel down-after-milliseconds=5000",
		"cluster:4,1 appendonly=yes":           "cluster:4,1 cluster-node-timeout=5000 appendonly=yes",
		"sentinel down-after-milliseconds=900": "sentinel down-after-milliseconds=900",
		"single appendonly=yes":                "single appendonly=yes",
	} {
		if got := withShortTimeout(topology); got != want {
			t.Errorf("%s: got %q, want %q", topology, got, want)
		}
	}
}
