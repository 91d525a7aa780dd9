package twin_test

import (
	"os"
	"testing"

	"redislab/lab"
	"redislab/lab/twin"
	"redislab/lab/verdict"
)

func TestADeploymentThatCannotStartKeepsItsTopology(t *testing.T) {
	const sentinel = `  watcher:
    image: bitnami/redis-sentinel:7.2
    environment: {REDIS_MASTER_HOST: db, REDIS_MASTER_SET: shop, REDIS_SENTINEL_QUORUM: 1}
`
	for _, line := range []string{"maxmemory lots", "sentinel myid x"} { // found by the parser, and by package deploy
		input := server("redis:7.2", line)
		input["compose.yaml"] += sentinel
		r := whatIf(t, load(t, input, twin.Options{}))
		check(t, r.Save(t.TempDir()))
		if r.Verdict != verdict.Failed || r.Twin.MasterName != "shop" {
			t.Errorf("%s: verdict %v, master %q, want a failure of shop", line, r.Verdict, r.Twin.MasterName)
		}
		text, err := os.ReadFile(r.File)
		check(t, err)
		_, err = lab.ParseTopology(string(text))
		check(t, err)
	}
}
