package twin_test

import (
	"fmt"
	"strings"
	"testing"

	"redislab/lab/twin"
	"redislab/lab/verdict"
	"redislab/node/testkit/testset"
)

func TestRepliesThatExplainDoesNotPassNeverPass(t *testing.T) {
	testset.All.Only(t)
	nodes := clusterFiles(3, func(host int) int { return host%3 + 1 })["nodes.txt"]
	const settings = "cluster-enabled yes\ncluster-node-timeout 3000\nappendonly yes\n"
	for name, c := range map[string]struct {
		list string
		want verdict.Verdict
	}{
		"whole":      {nodes, verdict.Passed},
		"filtered":   {"$ redis-cli cluster nodes | grep -v fail\n" + nodes, verdict.NotJudged},
		"no address": {strings.Replace(nodes, "10.0.0.2:7000@17000 master", ":0@0 master,noaddr", 1), verdict.Failed},
	} {
		r := try(t, files{"nodes.txt": c.list, "redis.conf": settings}, twin.Plan{})
		if r.Verdict != c.want {
			t.Errorf("%s: got\n%swant %v", name, summary(r), c.want)
		}
	}
}

func TestANewVolumeSaysWhatBecomesOfTheKeys(t *testing.T) {
	testset.All.Only(t)
	const compose = `services:
  a: {image: "redis:7.2", command: redis-server --appendonly yes, volumes: ["store:/data"]}
  b: {image: "redis:7.2", command: redis-server --appendonly yes --replicaof a 6379, volumes: ["store:/data"]}
volumes: {store: }
`
	r := whatIf(t, load(t, files{"compose.yaml": compose}, twin.Options{}))
	if got := fmt.Sprint(r.Proposals[0].Steps); !strings.HasPrefix(got, "[The new volumes are empty") {
		t.Errorf("steps = %s, want them to begin with the fate of the keys", got)
	}
}

func TestAReplicaOfItselfIsNoMaster(t *testing.T) {
	const info = "10.0.0.1:6379> INFO\nrole:slave\nmaster_host:10.0.0.1\nmaster_port:6379\nmaster_link_status:down\n"
	_, err := build(files{"a.txt": info, "b.txt": "10.0.0.2" + info[len("10.0.0.1"):]}, twin.Options{})
	if want := "no running master"; !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("err = %v, want %q", err, want)
	}
}
