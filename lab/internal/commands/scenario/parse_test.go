package scenario_test

import (
	"errors"
	"testing"
	"time"

	"redislab/lab/backend"
	"redislab/lab/internal/commands/scenario"
	"redislab/lab/internal/nodes/topology"
	"redislab/lab/internal/tests/testkit"
)

// language has the lab's topologies, and every command but "dance".
type language struct{}

func (language) Nodes(text string) ([]backend.NodeSpec, error) {
	plan, err := topology.Parse(text)
	return plan.Nodes, err
}

func (language) CheckCommand(line string) error {
	if line == "dance" {
		return errors.New("unknown command")
	}
	return nil
}

func (language) NewNode(string, []backend.NodeSpec) (backend.NodeSpec, bool) {
	return backend.NodeSpec{}, false
}

func TestParse(t *testing.T) {
	f, err := scenario.Parse("\ufeff"+`# a title
topology sentinel # three of them
node node-2 hz=5

0s ｋｉｌｌ node-1 # why
expect sentinel-1 up
0s @node-2 SET color #fff # why
1s redis-cli set k ，
1s expect master node-2
1m end`, language{})
	testkit.Must(t, err)
	testkit.Equal(t, "Topology", f.Topology, "sentinel\nnode node-2 hz=5")
	testkit.Equal(t, "Lines", f.Lines, []scenario.Line{
		{Line: "kill node-1"}, {Node: "node-2", Line: "SET color #fff"},
		{At: time.Second, Line: "redis-cli set k ，"}, {At: time.Second, Line: "expect master node-2"},
	})
	testkit.Equal(t, "Numbers", f.Numbers, []int{5, 7, 8, 9})
	testkit.Equal(t, "Expect", f.Expect, []string{"expect sentinel-1 up"})
	testkit.Equal(t, "End", f.End, time.Minute)
}

func TestErrorsNameTheirLine(t *testing.T) {
	const head = "topology sentinel\n"
	for text, want := range map[string]string{
		"nodes\nnode a master":                   "<nil>",
		head + "# caf\xe9":                       "<nil>",
		head + "caf\xe9":                         "…line 2: the text is not UTF-8…",
		"# nothing":                              `…does not begin with "topology NAME"`,
		"requirepass sesame":                     `…line 1: expected "topology NAME", found "requirepass"`,
		head + "node a\nnode b master":           "…line 2: node a: …",
		head + "nodes":                           "…line 2: this line takes the place of the topology line…",
		head + "1s heal\nnode a":                 "…line 3: lines about nodes belong…",
		head + "-1s heal":                        `…line 2: "-1s" is not a time…`,
		head + "2s heal\n1s heal":                "…line 3: 1s is out of order…",
		head + "1s end\n2s heal":                 "…line 3: 2s is out of order…",
		head + "1s dance":                        "…line 2: unknown command",
		head + `1s @a AUTH sesame "`:             "…line 2: …AUTH (hidden)… has unbalanced quotes",
		head + "1s expect luck":                  "…line 2: unknown expectation…",
		head + "expect master sentinel-1":        "…line 2: …can't be a master…",
		"topology cluster\nexpect master node-1": "…line 2: a cluster has several masters…",
	} {
		_, err := scenario.Parse(text, language{})
		testkit.Match(t, text, err, want)
	}
}
