package twin_test

import (
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"redislab/lab/twin"
	"redislab/node/testkit/testset"
)

var evidenceSeeds = flag.Int("evidence-seeds", testset.SampleSize(4, 12),
	"how many deployments TestMoreEvidence draws")

// drawEvidence returns the files that show all nodes of a random deployment, and more files about the same nodes.
func drawEvidence(random *rand.Rand) (base, more files) {
	pick := func(choices ...string) string { return choices[random.IntN(len(choices))] }
	servers, sentinels := 2+random.IntN(2), 2+random.IntN(2)
	quorum := 2 + random.IntN(sentinels-1)
	setting := pick("min-replicas-to-write 1", "replica-priority 0", "appendfsync always")
	name, value, _ := strings.Cut(setting, " ")
	base, more = files{}, files{}
	listed := fmt.Sprintf("connected_slaves:%d\n", servers-1)
	monitor := fmt.Sprintf("port 26379\nsentinel monitor shop 10.0.0.1 6379 %d\nsentinel down-after-milliseconds shop 2000\nsentinel failover-timeout shop 2000\n", quorum)
	known := ""
	for i := 2; i <= servers; i++ {
		listed += fmt.Sprintf("slave%d:ip=10.0.0.%d,port=6379,state=online,offset=9,lag=0\n", i-2, i)
		known += fmt.Sprintf("sentinel known-replica shop 10.0.0.%d 6379\n", i)
	}
	for i := 1; i <= servers; i++ {
		ip, config, info := fmt.Sprint("10.0.0.", i), "port 6379\n"+setting+"\n", "role:master\n"+listed
		log := "1:M 01 Mar 2026 10:00:00.000 * Running mode=standalone, port=6379.\n1:M 01 Mar 2026 10:00:00.100 * Ready to accept connections tcp\n"
		if i > 1 {
			config, info = config+"replicaof 10.0.0.1 6379\n", "role:slave\nmaster_host:10.0.0.1\nmaster_port:6379\nmaster_link_status:up\n"
			log = strings.ReplaceAll(log, "1:M", "1:S") + "1:S 01 Mar 2026 10:00:01.000 * Connecting to MASTER 10.0.0.1:6379\n" +
				"1:S 01 Mar 2026 10:00:02.000 * MASTER <-> REPLICA sync: Finished with success\n"
		}
		file := pick(ip+"/redis.conf", fmt.Sprintf("db-%c.conf", 'a'+i))
		more[file] = pick("", "bind 0.0.0.0\n", "bind "+ip+"\n") + config
		more[file+".bak"], more[fmt.Sprintf("logs/box-%c.log", 'k'+i)] = more[file], log
		prompt := pick(ip, ip, "127.0.0.1") + ":6379> "
		more[fmt.Sprintf("reply-%c.txt", 'p'+i)] = fmt.Sprintf("%sINFO\n%s%sCONFIG GET %s\n1) %q\n2) %q\n", prompt, info, prompt, name, name, value)
	}
	for i := 1; i <= sentinels; i++ {
		config := monitor + known + fmt.Sprintf("sentinel myid %040d\n", i)
		for j := 1; j <= sentinels; j++ {
			if j != i {
				config += fmt.Sprintf("sentinel known-sentinel shop 10.0.0.%d 26379 %040d\n", j, j)
			}
		}
		if file := fmt.Sprintf("watch-%c.conf", 'u'+i); i == 1 {
			base[file] = config
		} else {
			more[file] = pick(config, monitor)
		}
	}
	more["README.md"] = "Our sentinels:\n```\n" + monitor + "```\n"
	return base, more
}

// deadly returns the roles and hosts whose death ends writes. Files give nodes other names.
func deadly(r *twin.Report) (targets []string) {
	for _, f := range r.Findings() {
		if f.Kind == twin.Death && f.Unit == "node" {
			targets = append(targets, string(r.Twin.Nodes[slices.IndexFunc(r.Twin.Nodes, func(n *twin.Node) bool { return n.ID == f.Target })].Role))
		} else if f.Kind == twin.Death {
			targets = append(targets, f.Target)
		}
	}
	return targets
}

// More evidence about the same deployment never adds a node, and never removes a finding. make test plays no failures.
func TestMoreEvidence(t *testing.T) {
	for seed := range *evidenceSeeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			random := rand.New(rand.NewPCG(uint64(seed), 0))
			input, more := drawEvidence(random)
			names := slices.Sorted(maps.Keys(more))
			random.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
			names = append(slices.Collect(maps.Keys(input)), names...)
			maps.Copy(input, more)
			dir := t.TempDir()
			var twins []*twin.Twin
			for i, name := range names {
				path := filepath.Join(dir, name)
				check(t, errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(input[name]), 0o600)))
				tw, err := twin.Load(twin.Options{}, dir)
				check(t, err)
				if twins = append(twins, tw); len(tw.Nodes) != len(twins[0].Nodes) {
					t.Fatalf("%q give\n%s\nwant the nodes of\n%s", names[:i+1], tw, twins[0])
				}
			}
			if seed%4 == 0 && !testing.Short() {
				t.Run("findings", func(t *testing.T) {
					checkFindingsStay(t, twins[0], twins[random.IntN(len(twins))], twins[len(twins)-1])
				})
			}
		})
	}
}

func checkFindingsStay(t *testing.T, twins ...*twin.Twin) {
	testset.All.Only(t)
	var before []string
	for _, tw := range twins {
		r, err := tw.WhatIf(t.Context(), simulator(t), "repl-diskless-sync-delay=5") // as today: with a change, it tries no proposals
		check(t, err)
		for _, target := range before {
			if !slices.Contains(deadly(r), target) {
				t.Errorf("the death of %s is no longer a finding in\n%s", target, tw)
			}
		}
		before = deadly(r)
	}
}
