package view

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"redislab/node/event"
)

// TestLogsOfRealServers reads one line of each form that real servers wrote during resyncs and failovers. The same things happened to all
// of them, so each log must yield the same events.
func TestLogsOfRealServers(t *testing.T) {
	want := []string{
		event.Ready, event.PSync, event.PSyncSent, event.FullSync, event.Continue, event.LinkUp, event.LinkDown, event.ReplicaOnline,
		event.ReplicaGone, event.SaveBegin, event.SaveEnd, event.Role, event.ClusterState + "ok", event.ClusterPFail, event.ClusterFail,
		event.ClusterBack, event.ClusterDelay, event.ClusterElection, event.ClusterVote, event.ClusterWon, event.ClusterFollow, event.ClusterEpoch,
	}
	for _, state := range []string{"accepted", "forced", "takeover", "requested", "caught-up"} {
		want = append(want, event.ClusterManual+state)
	}
	id, number := regexp.MustCompile(`^[0-9a-f]{40}$`), regexp.MustCompile(`^\d+$`)
	forms := map[string]*regexp.Regexp{"node": id, "by": id, "epoch": number, "delay": number, "rank": number, "offset": number}
	files, _ := filepath.Glob("testdata/*.log")
	if len(files) == 0 {
		t.Fatal("found no logs in testdata, want some")
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		seen := map[string]bool{}
		for line := range strings.SplitSeq(strings.TrimSpace(string(text)), "\n") {
			o, ok := ParseLogLine(line, time.Now())
			if !ok {
				t.Errorf("%s: no event in %s", file, line)
			}
			seen[o.Kind+o.Fields["state"]] = true
			for name, value := range o.Fields {
				if form := forms[name]; form != nil && !form.MatchString(value) {
					t.Errorf("%s: %s is %q in %s, want a match of %s", file, name, value, line, form)
				}
			}
		}
		for _, kind := range want {
			if !seen[kind] {
				t.Errorf("%s: no event %s", file, kind)
			}
		}
	}
}
