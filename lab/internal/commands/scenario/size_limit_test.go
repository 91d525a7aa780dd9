package scenario_test

import (
	"fmt"
	"strings"
	"testing"

	"redislab/lab/backend"
	"redislab/lab/internal/commands/scenario"
	"redislab/lab/internal/nodes/topology"
	"redislab/lab/internal/tests/testkit"
)

// countingLanguage counts how often a topology is parsed.
type countingLanguage struct {
	language
	parses *int
}

func (c countingLanguage) Nodes(text string) ([]backend.NodeSpec, error) {
	*c.parses++
	return c.language.Nodes(text)
}

func numbered(format string, count int) string {
	var b strings.Builder
	for i := range count {
		fmt.Fprintf(&b, format, i)
	}
	return b.String()
}

func TestOversizedTopologyIsNotParsed(t *testing.T) {
	replicas := numbered("node r%d replica-of=node-1\n", 300)
	for _, c := range []struct{ text, want string }{
		{"node node-1 master\n" + replicas, "…line 251: more than 250 nodes"},
		{"topology cluster:100,1\n" + replicas, "…line 52: more than 250 nodes"},
		{"# \xe9\nnode node-1 master\n" + replicas, "…line 252: more than 250 nodes"},
		{"node a" + numbered(",r%d", 300) + " master\n", "…line 1: more than 250 nodes"},
		{"topology single\nnode node-1 x=" + strings.Repeat("y", 1<<20), "…line 2: …larger than the limit of 1 MB…"},
	} {
		parses := 0
		_, err := scenario.Parse(c.text, countingLanguage{parses: &parses})
		testkit.Match(t, "error", err, c.want)
		testkit.Equal(t, "parses", parses, 0)
	}
	_, err := topology.Parse("single\n" + replicas)
	testkit.Match(t, "topology.Parse", err, "more than 250 nodes")
	_, err = scenario.Parse("topology single\n"+numbered("node node-1,r%d master\n", 249), language{})
	testkit.Match(t, "250 nodes", err, "<nil>")
}

func TestErrorHidesAPasswordOfALaterLine(t *testing.T) {
	_, err := scenario.Parse("topology single\nopen-sesame dance\n1s @node-1 AUTH open-sesame\n", language{})
	testkit.Match(t, "error", err, `scenario, line 2: "(hidden)" is not a time…`)
}

func TestMistakeInALongTopologyNeedsFewParses(t *testing.T) {
	parses := 0
	text := "topology single\n" + numbered("node node-1 hz=%d\n", 100) + "node node-1 dance\nnode node-1 hz=1\n"
	_, err := scenario.Parse(text, countingLanguage{parses: &parses})
	testkit.Match(t, "error", err, `scenario, line 102: …"dance"…`)
	if parses > 10 {
		t.Errorf("parses = %d, want at most 10", parses)
	}
}
