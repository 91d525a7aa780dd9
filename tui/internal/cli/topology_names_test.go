package cli

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"redislab/lab"
)

func TestHelpHasEveryTopologyName(t *testing.T) {
	var got []string
	for _, k := range topologyKinds() {
		got = append(got, k.name)
		if _, err := lab.ParseTopology(k.name); err != nil {
			t.Error(err)
		}
	}
	want := slices.DeleteFunc(regexp.MustCompile(`[a-z-]+`).FindAllString(lab.TopologyNames, -1),
		func(word string) bool { return word == "also" || word == "or" })
	if !slices.Equal(got, want) {
		t.Errorf("names = %q, want %q", got, want)
	}
}

func TestTopologyNamesComplete(t *testing.T) {
	for _, command := range []string{"up", "play", "drill", "explore"} {
		for words, want := range map[string]string{"mas": "master-replica master-slave", "single mas": "", "./": ""} {
			var out, hints strings.Builder
			args := append([]string{"__completeNoDesc", command}, strings.Fields(words)...)
			execute(t.Context(), args, &out, &hints)
			names, _, _ := strings.Cut(out.String(), ":")
			if got := strings.Join(strings.Fields(names), " "); got != want {
				t.Errorf("%s %s completes to %q, want %q", command, words, got, want)
			}
		}
	}
}
