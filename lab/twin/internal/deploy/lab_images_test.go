package deploy_test

import (
	"os"
	"testing"
)

func TestOurComposeFiles(t *testing.T) {
	var cases []testCase
	for topology, want := range map[string]string{
		"single":     "^1 proc\n^node-1: Redis 7.4 .*disk:kept",
		"replicated": "^2 proc\n^node-2: .*master=node-1.*rejoin:first",
		"sentinel":   "^6 proc\n^node-3: .*master=node-1.*rejoin:file\n^sentinel-3: .*{mymaster node-1 2}.*rejoin:file",
		"cluster":    "^6 proc\n^node-4: .*master=node-1\n^node-5: .*master=node-2\n^node-6: .*master=node-3",
	} {
		text, err := os.ReadFile("../../../../docker/" + topology + "/compose.yml")
		if err != nil {
			t.Fatal(err)
		}
		cases = append(cases, testCase{topology, "-- compose.yml\n" + string(text), want + "\n!^unmodelled"})
	}
	check(t, "compose.yml", cases)
}

func TestLabImages(t *testing.T) {
	node := func(keys string) string {
		return master + "\n  b: {image: 'example.com/redislab-node:9f', " + keys + "}"
	}
	const conf = "command: r.conf, environment: {REDISLAB_CONF: hz 5, REDISLAB_CONF_HZ: 6}"
	check(t, ".", []testCase{
		{"variable after file", node(conf), `^b: Redis 7.4 .*hz 5\] \[hz 6`},
		{"existing file", node(conf+", volumes: ['./r.conf:/data/r.conf']") + "\n-- r.conf\nhz 4", "hz 4\n!hz 5"},
		{"replica", node("environment: [REDISLAB_CONF_REPLICAOF=a 6379]"), "^b: .*master=a.*rejoin:first"},
		{"version", node("environment: [REDISLAB_SPEAKS=valkey-8.0]"), "^b: Valkey 8.0"},
		{"shell", node("command: [sh, -c, exec redis-server --hz 5]"), "hz 5"},
		{"keeper", node("command: --keep-cluster 0 a:6379"), "refused.*--keep-cluster"},
		{"replacement", master + "\n  b: {image: redislab-redis, command: --replicaof a 6379}", "^b: .*master=a"},
		{"other images ignore the variables", server("environment: [REDISLAB_CONF_HZ=6]"), "!hz 6"},
		{"no Dockerfile", master + "\n  b: {image: mine, build: ., command: redis-server}", "refused.*Dockerfile is missing"},
	})
}
