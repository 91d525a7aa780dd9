package headless_test

import (
	"errors"
	"io"
	"regexp"
	"strings"
	"testing"

	"redislab/exercises/kit"
	"redislab/lab/inproc"
	"redislab/tui/headless"
)

func TestUpListsHowToReachEachNode(t *testing.T) {
	for text, want := range map[string]string{
		"one-to-one":             `node-2 +replica of node-1 +127\.0\.0\.1:\d+ +redis-cli -p \d+\n`,
		"sentinel:1,1 zones=2":   `sentinel watching mymaster \(node-1, quorum 1\) \[zone-a/host-1\]`,
		"single endpoint=master": `endpoint +in front of the master`,
	} {
		inproc.Bubble(t, func(t *testing.T) {
			topology, err := headless.ParseTopology(nil, text)
			if err != nil {
				t.Fatal(err)
			}
			l, err := headless.StartTopology(t.Context(), io.Discard, topology, inproc.Sim(), kit.En)
			if err != nil {
				t.Fatal(err)
			}
			var out strings.Builder
			err = errors.Join(headless.PrintNodes(&out, l, nil, kit.En), l.Close())
			if err != nil || !regexp.MustCompile(want+`(?s:.*)(?i:ready)`).MatchString(out.String()) {
				t.Errorf("%s: output = %s, %v; want %s", text, &out, err, want)
			}
		})
	}
}
