package launch_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/inproc"
	"redislab/lab/internal/nodes/members"
	"redislab/lab/internal/tests/labtest"
	"redislab/lab/internal/tests/testkit"
	"redislab/node/testkit/testset"
)

// playWithAddrs plays a script in which "<node-2>" stands for that node's host and port.
func playWithAddrs(t *testing.T, l *lab.Lab, script string) {
	for _, n := range l.Nodes() {
		script = strings.ReplaceAll(script, "<"+n.ID()+">", strings.Replace(n.Addr(), ":", " ", 1))
	}
	labtest.Play(t, l, script)
}

func masterAtNextStart(t *testing.T, topology lab.Topology, dir string) string {
	l := lab.Run(t, topology, inproc.Sim(), lab.Dir(dir))
	master := l.Master(t).ID()
	testkit.Must(t, l.Close())
	return master
}

func TestTheNextStartKeepsTheMaster(t *testing.T) {
	const (
		promote  = "@node-2 REPLICAOF NO ONE; "
		followed = promote + "@node-3 REPLICAOF <node-2>; "
		failover = "@node-1 FAILOVER TO <node-2>; wait 2s; "
		replicas = "one-to-many:2"
		watched  = labtest.QuickSentinel + " node-3.replica-priority=0"
	)
	for name, c := range map[string]struct{ topology, script, want string }{
		"FAILOVER":          {replicas, failover, "node-2"},
		"FAILOVER and back": {replicas, failover + "@node-2 FAILOVER TO <node-1>; wait 2s; ", "node-1"},
		"then it dies":      {replicas, failover + "kill node-2; ", "node-2"},
		"by hand":           {replicas, followed + "@node-1 REPLICAOF <node-2>; ", "node-2"},
		"for a dead master": {replicas, "kill node-1; " + followed, "node-2"},
		"which comes back":  {replicas, "kill node-1; " + followed + "wait 1s; restart node-1; ", "node-2"},
		"unfollowed":        {"one-to-one", "kill node-1; " + promote, "node-1"},
		"half done":         {replicas, followed, "node-1"},
		"a replica stays":   {"one-to-many:3", "kill node-1; " + followed, "node-1"},
		"members change too": {replicas,
			failover + "new-node replica-of master; @node-2 FAILOVER TO <node-1>; ", "node-1"},
		"an outdated master": {replicas,
			"kill node-1; " + followed + "wait 1s; kill node-2; restart node-1; restart node-3; ", "node-2"},

		"sentinels": {watched, "kill node-3; kill node-1; wait-failover; ", "node-2"},
		"sentinels, then FAILOVER": {watched,
			"kill node-1; wait-failover; wait 3s; @node-2 FAILOVER TO <node-3>; ", "node-3"},
		"sentinels, but by hand": {watched, "kill sentinel-1; kill sentinel-2; kill node-1; " + followed, "node-2"},
		"sentinels, unfollowed":  {watched, promote, "node-1"},
	} {
		t.Run(name, func(t *testing.T) {
			if strings.HasPrefix(name, "sentinels,") {
				testset.All.Only(t)
			}
			inproc.Bubble(t, func(t *testing.T) {
				dir, copied, topology := t.TempDir(), t.TempDir(), labtest.TopologyOf(t, c.topology)
				l := lab.Run(t, topology, inproc.Sim(), lab.Dir(dir))
				playWithAddrs(t, l, "@node-1 SET k v; wait 1s; "+c.script+"wait 1s")
				killed := labtest.AsAfterKill(t, l)
				testkit.Must(t, l.Parts().Moments.CopyData(t.Context(), copied))
				testkit.Must(t, l.Close())
				testkit.Equal(t, "after a kill", masterAtNextStart(t, topology, killed), c.want)
				testkit.Equal(t, "in a copy", masterAtNextStart(t, topology, copied), c.want)
				testkit.Equal(t, "after Close", masterAtNextStart(t, topology, dir), c.want)
				testkit.Equal(t, "a start later", masterAtNextStart(t, topology, dir), c.want)
			})
		})
	}
}

// withPorts gives the first nodes these ports.
func withPorts(t *testing.T, text string, ports ...int) lab.Topology {
	topology := labtest.TopologyOf(t, text)
	for i, port := range ports {
		topology.Nodes[i].Port = port
	}
	return topology
}

func TestFailedStartsKeepASentinelFailover(t *testing.T) {
	const text = labtest.QuickSentinel + " node-3.replica-priority=0"
	inproc.Bubble(t, func(t *testing.T) {
		dir := t.TempDir()
		l := lab.Run(t, withPorts(t, text, 7001, 7002, 7003), inproc.Sim(), lab.Dir(dir))
		labtest.DoAll(t, l, "isolate node-1", "wait-failover")
		testkit.Must(t, l.Close())
		testkit.Must(t, os.Remove(filepath.Join(dir, members.MastersFileName))) // as an earlier release leaves it
		for range 2 {
			broken := withPorts(t, text+" node-3.aclfile=missing.acl", 7002, 7004, 7005)
			_, err := lab.Start(t.Context(), broken, inproc.Sim(), lab.Dir(dir))
			testkit.Match(t, "Start", err, "…node-3…")
		}
		testkit.Equal(t, "master", masterAtNextStart(t, labtest.TopologyOf(t, text), dir), "node-2")
	})
}

func TestAnotherMasterInTheTopologyWins(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		dir := t.TempDir()
		l := lab.Run(t, lab.OneToMany(2), inproc.Sim(), lab.Dir(dir))
		playWithAddrs(t, l, "@node-1 FAILOVER TO <node-2>; wait 2s")
		testkit.Must(t, l.Close())
		chosen := lab.Topology{Nodes: []backend.NodeSpec{
			{ID: "node-1", Follows: "node-3"}, {ID: "node-2", Follows: "node-3"}, {ID: "node-3"},
		}}
		testkit.Equal(t, "master", masterAtNextStart(t, chosen, dir), "node-3")
	})
}
