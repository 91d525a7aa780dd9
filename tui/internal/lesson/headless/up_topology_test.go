package headless_test

import (
	"errors"
	"io"
	"regexp"
	"strings"
	"testing"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/tui/internal/lesson/headless"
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

func TestUpSaysWhatIsOpenInAKeptFolder(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		dir := lab.Dir(t.TempDir())
		l := lab.Run(t, lab.Cluster(3, 0), inproc.Sim(), dir)
		if err := errors.Join(l.Do(t.Context(), "open-slot 866 node-2"), l.Close()); err != nil {
			t.Fatal(err)
		}
		var progress, out strings.Builder
		l, err := headless.StartTopology(t.Context(), &progress, lab.Cluster(3, 0), inproc.Sim(), kit.En, dir)
		if err != nil {
			t.Fatal(err)
		}
		if err := errors.Join(headless.PrintNodes(&out, l, nil, kit.En), l.Close()); err != nil {
			t.Fatal(err)
		}
		if strings.Count(progress.String(), "`fix-slots`") != 1 || strings.Contains(out.String(), "open slots") {
			t.Errorf("notices = %q, output = %q; want the open slot once, and not as ready", &progress, &out)
		}
	})
}
