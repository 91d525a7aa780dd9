package play_test

import (
	"strings"
	"testing"

	"redislab/exercises/play"
	"redislab/lab"
)

func TestPlaygroundTextsFitTheTopology(t *testing.T) {
	for text, want := range map[string]string{
		"cluster:100,1": "A cluster of 200 nodes @node-2 CLUSTER NODES",
		"cluster":       "A cluster of six nodes @node-2 CLUSTER NODES",
		"node a master\nnode s sentinel watches=orders:a": "Sentinels: 1, masters: 1, replicas: 0 @s SENTINEL GET-MASTER-ADDR-BY-NAME orders",
	} {
		topology, err := lab.ParseTopology(text)
		if err != nil {
			t.Fatal(err)
		}
		ex := play.On(topology, lab.Scenario{})
		look := ex.Steps[0].Look[1]
		if got := strings.Join([]string{ex.Title.En, "@" + look.Node, look.Line}, " "); got != want {
			t.Errorf("%q: title and command = %q, want %q", text, got, want)
		}
	}
}
