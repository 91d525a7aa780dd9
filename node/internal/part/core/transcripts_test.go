package core_test

import (
	"net"
	"os"
	"testing"
	"time"

	"redislab/node"
	"redislab/node/base/cert"
	"redislab/node/internal/nodetest"
	"redislab/node/internal/part/core"
	"redislab/node/redis/version"
)

func TestTranscripts(t *testing.T) {
	dir := t.TempDir()
	ca, err := cert.New(dir, time.Unix(0, 0), time.Unix(1e9, 0)) // simulated time begins in 2000
	if err != nil {
		t.Fatal(err)
	}
	if _, err := ca.Issue("n", 0); err != nil {
		t.Fatal(err)
	}
	nodetest.Run(t, nodetest.Setups{
		"a-day-ahead": func(c *node.Config) { c.Ahead = func() time.Duration { return 24 * time.Hour } },
		"certificates": func(c *node.Config) {
			if err := os.CopyFS(c.WorkDir, os.DirFS(dir)); err != nil {
				t.Error(err)
			}
		},
	})
}

func TestConversions(t *testing.T) {
	var info core.InfoText
	info.AddLine("on", true)
	info.AddLine("ratio", 0.5)
	_, port := core.SplitAddr("[::1]:7")
	for name, c := range map[string]struct{ got, want any }{
		"INFO lines":            {info.String(), "on:1\r\nratio:0.50\r\n"},
		"1023 bytes":            {core.FormatHumanBytes(1023), "1023B"},
		"1.5 MB":                {core.FormatHumanBytes(3 << 19), "1.50M"},
		"1 EB":                  {core.FormatHumanBytes(1 << 60), "1024.00P"},
		"2/3":                   {core.RoundedRatio(2, 3), 0.67},
		"1/0":                   {core.PercentOf(1, 0), 0.0},
		"leading number":        {core.ParseLeadingInt([]byte(" -12-3")), int64(-12)},
		"port":                  {port, 7},
		"host":                  {core.HostOfAddr("[::1]:7"), "::1"},
		"nil address":           {core.AddrString(nil), "?:0"},
		"socket address":        {core.AddrString(&net.UnixAddr{Name: "s"}), "s:0"},
		"127.0.0.2 local (7.0)": {(&core.Env{Version: version.Redis70}).IsLocal("127.0.0.2"), false},
		"127.0.0.2 local (7.2)": {(&core.Env{Version: version.Redis72}).IsLocal("127.0.0.2"), true},
	} {
		if c.got != c.want {
			t.Errorf("%s = %v, want %v", name, c.got, c.want)
		}
	}
}

func TestOnlyASeedRepeatsIDs(t *testing.T) {
	newID := func(seed uint64) string {
		env := core.Env{Config: node.Config{Seed: seed}}
		env.SeedRandom()
		return env.NewID()
	}
	for seed, want := range map[uint64]bool{0: false, 1: true} {
		first, second := newID(seed), newID(seed)
		if (first == second) != want {
			t.Errorf("IDs with seed %d = %s and %s, want equal: %v", seed, first, second, want)
		}
	}
}
