package nodeconf_test

import (
	"fmt"
	"strings"
	"testing"

	"redislab/lab/backend"
	"redislab/lab/internal/nodes/nodeconf"
	"redislab/lab/internal/nodes/topology"
	"redislab/lab/internal/tests/testkit"
	"redislab/node/redis/version"
)

// deployment puts the nodes of a topology at h:1, h:2 and so on.
func deployment(t *testing.T, text string) nodeconf.Deployment {
	t.Helper()
	plan, err := topology.Parse(text)
	testkit.Must(t, err)
	d := nodeconf.Deployment{UniqueID: func(name string) string { return "<" + name + ">" }}
	for i, s := range plan.Nodes {
		n := nodeconf.Node{NodeSpec: s, Dir: "d", TLS: plan.TLS, ClusterID: fmt.Sprint("id", i+1)}
		n.Place = backend.Place{Addr: fmt.Sprint("h:", i+1), Bus: fmt.Sprint("h:", i+11)}
		d.Nodes = append(d.Nodes, n)
	}
	return d
}

func TestConfigOfTheLastNode(t *testing.T) {
	for _, c := range []struct{ topology, master, want string }{
		{"single hz=5 disk=lost", "", "port 1;dir d;logfile redis.log;repl-diskless-sync-delay 0;hz 5;"},
		{"tree:1,1", "", "…delay 0;replicaof h 2;"},
		{"tree:1,1", "h 9", "…delay 0;replicaof h 9;"},
		{"tree:1,1", "h 3", "…delay 0;"},
		{"one-to-one names=yes", "", "…protected-mode no;…0;replica-announce-ip node-2.lab;replicaof node-1.lab 1;"},
		{"cluster:1,1", "", "…cluster-enabled yes;cluster-config-file nodes.conf;loglevel verbose;"},
		{"cluster:1,0 names=yes", "", "…announce-hostname node-1.lab;cluster-preferred-endpoint-type hostname;"},
		{"sentinel:1,0", "h 9", "port 2;dir d;logfile sentinel.log;sentinel monitor mymaster h 9 1;"},
		{"sentinel:1,0 parallel-syncs=2", "", "…monitor mymaster h 1 1;sentinel parallel-syncs mymaster 2;"},
		{"sentinel:1,0 names=yes", "", "…resolve-hostnames yes;sentinel announce-hostnames yes;…node-1.lab 1 1;"},
	} {
		d := deployment(t, c.topology)
		text := d.Config(d.Nodes[len(d.Nodes)-1], nodeconf.Start{Masters: map[string]string{"node-1": c.master}})
		testkit.Match(t, c.topology, strings.ReplaceAll(text, "\n", ";"), "# node … of a Redis Lab;"+c.want)
	}
}

func TestAddressBehindAProxy(t *testing.T) {
	for text, want := range map[string]string{
		"one-to-one":      "[{port 9} {replica-announce-ip p} {replica-announce-port 2}]",
		"sentinel:1,0":    "[{port 9} {sentinel announce-ip p} {sentinel announce-port 2}]",
		"cluster tls=yes": "[{port 0} {tls-port 9} …{cluster-announce-tls-port 2} {cluster-announce-bus-port 12}]",
	} {
		n := deployment(t, text).Nodes[1]
		n.Place.ListenPort, n.Place.Announce = 9, "p"
		testkit.Match(t, text, n.AddressDirectives(), want)
	}
}

func TestSentinelLines(t *testing.T) {
	d := deployment(t, "sentinel:2,2 hz=5 node-3.replica-announce-ip=x")
	want := []string{"myid <sentinel-1>", "known-replica mymaster h 2", "known-sentinel mymaster h 5 <sentinel-2>"}
	testkit.Equal(t, "KnownLines", d.KnownLines(d.Nodes[3]), want)
	testkit.Match(t, "SentinelIDLines", nodeconf.SentinelIDLines("port 1\nsentinel myid ab\n"), "[myid ab]")
	testkit.Equal(t, "FileName", nodeconf.FileName(d.Nodes[3].NodeSpec), "sentinel.conf")
}

func TestNodesConf(t *testing.T) {
	d := deployment(t, "cluster:1,2")
	d.Nodes[2].Alone = true
	text := d.NodesConf(d.Nodes[1], version.Redis70)
	testkit.Equal(t, "for 7.0", text, `id1 h:1@11 master - 0 0 1 connected 0-16383
id2 h:2@12 myself,slave id1 0 0 1 connected
vars currentEpoch 2 lastVoteEpoch 0
`)
	testkit.Match(t, "for 7.2", d.NodesConf(d.Nodes[1], version.Redis72), "…h:2@12,,shard-id=<shard of node-1> …")
	testkit.Equal(t, "OwnClusterID", nodeconf.OwnClusterID(text), "id2")
	got := d.UpdateNodesConf("id1 x,name master,fail? -\nid2 x slave,fail id1\nid9 x master,fail -\n")
	testkit.Equal(t, "UpdateNodesConf", got, "id1 h:1@11,name master -\nid2 h:2@12 slave id1\nid9 x master,fail -\n")
}

func TestEditedFiles(t *testing.T) {
	const text = "hz 1\nHZ \"2\"\nspeaks 7.2\n"
	hz := func(value string) []backend.Directive { return []backend.Directive{{Name: "hz", Value: value}} }
	testkit.Equal(t, "Replace", nodeconf.Replace("hz 2\nhz  '1'\n", hz("1"), hz("3")), "hz 3\nhz 2\n")
	testkit.Equal(t, "Value", nodeconf.Value(text, "hz", "10"), "2")
	testkit.Equal(t, "Speaks", testkit.List(nodeconf.Speaks(text)), "7.2, true")
	testkit.Match(t, "ParseSettings", nodeconf.ParseSettings(text, []string{"--speaks", "a b"}), "map[hz:2 speaks:a b]")
	n := deployment(t, "single").Nodes[0]
	for _, c := range []struct{ text, level, options string }{
		{"daemonize YES", "notice", "[--daemonize no --dir d --logfile d…redis.log --port 1]"},
		{"logfile redis.log\nloglevel debug\nport 5", "debug", "[--dir d]"},
		{"logfile other.log\nbind h", "nothing", "[--dir d]"},
	} {
		settings := nodeconf.ParseSettings(c.text, nil)
		testkit.Equal(t, c.text+": LogLevel", n.LogLevel(settings), c.level)
		testkit.Match(t, c.text+": LabOptions", n.LabOptions(settings), c.options)
	}
}
