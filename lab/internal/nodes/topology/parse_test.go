package topology

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/internal/tests/testkit"
	"redislab/lab/view"
	"redislab/node/redis/why"
)

func mustParse(t *testing.T, text string) Plan {
	t.Helper()
	p, err := Parse(text)
	testkit.Must(t, err)
	return p
}

func TestParseErrors(t *testing.T) {
	for text, want := range map[string]string{
		"":                         "no such topology…",
		"single:2":                 "no such topology…",
		"replicated:2":             `no such topology: "replicated:2"; use …master-slave…`,
		"master-slave:250":         `topology "master-slave:250": …250…`,
		"tree:1,0":                 `…"0" is not a number of nodes…`,
		"single hz":                `…"hz" is not a setting…`,
		"single tls=1":             "…tls is yes or no",
		"single node-2.hz=1":       "…has no node node-2",
		"sentinel quorum=4":        "…from 1 to 3, the number of sentinels",
		"sentinel zones=7":         "…zones is a number from 1 to 6…",
		"sentinel zones=3 hosts=2": "…3 zones need at least as many hosts",
		"single\nhz 1":             "…is not a line like…",
		"node a hz=1":              "…has no such node…",
		"node a master port=x":     `…"x" is not a port`,
		"node a slots=1-x":         "…is not a list of slots…",
		"node a master zone=a":     "…both a node and a zone…",
		"node a master host=a":     "…both a node and a host without a zone…",
		"node s watches=a":         `sentinel "s" watches "a", which…`,
	} {
		_, err := Parse(text)
		testkit.Match(t, text, err, want)
	}
}

func TestAliases(t *testing.T) {
	for alias, name := range map[string]string{
		"master-slave":                     "one-to-many",
		"master-replica:3 hz=5":            "one-to-many:3 hz=5",
		"replicated":                       "one-to-one",
		"replicated\nnode node-2 zone=far": "one-to-one\nnode node-2 zone=far",
	} {
		got, want := mustParse(t, alias), mustParse(t, name)
		testkit.Equal(t, alias, fmt.Sprint(got.Name, got.Nodes), fmt.Sprint(want.Name, want.Nodes))
	}
}

func TestDescribeWithoutTheText(t *testing.T) {
	for _, text := range []string{
		"sentinel:3,2 quorum=3", "single\nnode node-1 host=h", "nodes\nnode a master\nnode s sentinel watches=m:a",
	} {
		got := testkit.List(Plan{Nodes: mustParse(t, text).Nodes}.Describe())
		testkit.Equal(t, "Describe", got, text+", true")
	}
}

func TestSettingsReachTheirNodes(t *testing.T) {
	p := mustParse(t, "sentinel:1,0 speaks=7.2 requirepass=pw").WithSentinels(1)
	testkit.Match(t, "data node", p.Nodes[0].Directives, `[{speaks 7.2} {requirepass "pw"} {masterauth "pw"}]`)
	testkit.Match(t, "watch", p.Nodes[1].Watches, `[{mymaster node-1 1 [{auth-pass "pw"}]}]`)
	testkit.Match(t, "added sentinel", p.Nodes[2].Directives, "[{speaks 7.2}]")
	for text, want := range map[string]string{
		"single":  ", 0s",
		"cluster": "cluster-node-timeout, 15s",
		"sentinel sentinel-2.down-after-milliseconds=900": "down-after-milliseconds, 900ms",
	} {
		testkit.Equal(t, text+": FailureTimeout", testkit.List(mustParse(t, text).FailureTimeout()), want)
	}
}

func TestPortsAndPlaces(t *testing.T) {
	for ips, want := range map[string]string{"shared": "[10 11 20 21]", "own": "[10 10 20 20]"} {
		p := mustParse(t, "sentinel:2,1 ips="+ips).WithSplitPorts(10, 20)
		testkit.Match(t, ips+": ports", lists.Map(p.Nodes, func(n backend.NodeSpec) int { return n.Port }), want)
		testkit.Equal(t, ips+": has IPs to certify", p.IPsToCertify() != nil, ips == "own")
	}
	testkit.Match(t, "Places", OneToMany(3).WithHosts("z/a", "z/b", "c").Places(), "[z a b c]")
	testkit.Equal(t, "PlanText", Cluster(1, 1).WithHosts("h").PlanText(), `node-1 on h: master of slots 0-16383 (16384)
node-2 on h: replica of node-1
Warning: on the same host as its master: node-2`)
}

func TestWatchedGroupComesFirst(t *testing.T) {
	p := mustParse(t, "node a,b master\nnode c replica-of=b\nnode d replica-of=c\nnode s,t watches=m:b")
	testkit.Equal(t, "Groups", p.Groups(), []view.Group{
		{Name: "m", Nodes: []string{"b", "c", "d"}, Sentinels: []string{"s", "t"}}, {Nodes: []string{"a"}},
	})
	testkit.Equal(t, "Incumbents", p.Incumbents(), []view.Incumbent{{ID: "b", Name: "m"}})
	want := []view.WatchView{{Name: "m", NodeID: "b", Quorum: 2, Voters: 2}}
	testkit.Equal(t, "View of s", p.View().Node("s").Sentinel.Masters, want)
}

func TestLastMasterHasTheHighestEpoch(t *testing.T) {
	t.Chdir(t.TempDir())
	for id, text := range map[string]string{
		"node-1":     "bind 127.1.0.1\nport 1",
		"node-2":     "bind 127.1.0.2\nport 1",
		"node-3":     "port 1",
		"sentinel-1": "sentinel monitor mymaster 127.1.0.2 1 2\nsentinel config-epoch mymaster 2",
		"sentinel-2": "sentinel monitor mymaster 127.1.0.1 1 2\nsentinel config-epoch mymaster 1",
	} {
		testkit.Must(t, os.WriteFile(id, []byte(text), 0o600))
	}
	p := Sentinel(3, 2)
	choice := p.SentinelChoices(func(s backend.NodeSpec) string { return s.ID })[MyMaster]
	p = p.WithMasterReplaced("node-1", choice.Master)
	testkit.Equal(t, "nodes", describeNodes(p.Nodes[:4]), "node-1<node-2 node-2 node-3<node-2 sentinel-1")
	testkit.Equal(t, "watched", p.Nodes[5].Watches[0].Master, "node-2")
}

func TestReadinessAllowsPriorityZeroOnPurpose(t *testing.T) {
	for priority, want := range map[string]bool{"0": false, "1": true} {
		p := mustParse(t, "sentinel:1,1 replica-priority="+priority)
		v := p.View()
		v.Nodes[2].State = view.StateUp
		replica := view.SeenNode{NodeID: "node-2", WhyNot: why.Phrase{Code: why.PriorityZero}}
		v.Nodes[2].Sentinel.Masters[0].Replicas = []view.SeenNode{replica}
		complains := strings.Contains(fmt.Sprint(p.Readiness(v)), "can promote none")
		testkit.Equal(t, "complaint with priority "+priority, complains, want)
	}
}
