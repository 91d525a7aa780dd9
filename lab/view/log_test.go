package view

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"redislab/node/redis/event"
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

// TestSyncsOverTwoConnections reads what a master and its replica logged during a full sync, a partial one, a full one that CLIENT KILL broke
// off, and the full one after that. The master's INFO had sync_full:3.
func TestSyncsOverTwoConnections(t *testing.T) {
	for side, want := range map[string]map[string]int{
		"master":  {event.PSync: 4, event.ReplicaOnline: 2, event.ReplicaGone: 3},
		"replica": {event.PSyncSent: 4, event.FullSync: 3, event.Continue: 1, event.LinkUp: 3, event.LinkDown: 2},
	} {
		for _, server := range []string{"redis-8.8-dev", "valkey-9.1.0"} {
			text, err := os.ReadFile("testdata/two-connections/" + server + "-" + side + ".log")
			if err != nil {
				t.Fatal(err)
			}
			if got := countEvents(string(text)); !maps.Equal(got, want) {
				t.Errorf("events of the %s of %s = %v, want %v", side, server, got, want)
			}
		}
	}
}

func TestSecondConnectionThatNeverComes(t *testing.T) {
	const (
		asks    = "1:M 26 Dec 2026 23:05:00.000 * Replica 127.0.0.1:7002 asks for synchronization\n"
		capable = "1:M 26 Dec 2026 23:05:00.000 * Replica 127.0.0.1:7002 is capable of rdb channel synchronization, and partial sync isn't possible.\n"
	)
	if got := countEvents(asks + capable + asks + capable + asks)[event.PSync]; got != 2 {
		t.Errorf("%d requests, want 2: one that broke off, and one over two connections", got)
	}
}

func countEvents(log string) map[string]int {
	var r LogReader
	count := map[string]int{}
	for line := range strings.SplitSeq(log, "\n") {
		if o, ok := r.Parse(line, time.Now()); ok {
			count[o.Kind]++
		}
	}
	return count
}

func TestCheckSyncEvents(t *testing.T) {
	const ready, psync, full, up = event.Ready, event.PSync, event.FullSync, event.LinkUp
	for _, c := range []struct {
		name, info string
		kinds      []string
		agree      bool
	}{
		{"master", "sync_full:1 sync_partial_ok:1", []string{psync, ready, psync, psync}, true},
		{"a request counted twice", "sync_full:1", []string{ready, psync, psync}, false},
		{"a request missed", "sync_full:2", []string{ready, psync}, false},
		{"counters reset", "sync_full:0 cmdstat_config|resetstat:calls=1", []string{ready, psync}, true},
		{"Valkey's two connections", "valkey_version:9.1.0 sync_full:1 sync_partial_ok:1", []string{ready, psync}, true},
		{"replica", "master_link_status:up", []string{ready, full, full, up}, true},
		{"a sync that began before the node was ready", "master_link_status:up", []string{full, ready, up}, true},
		{"a sync before the restart", "master_link_status:up", []string{ready, full, up, EventKilled, ready, up}, false},
		{"a full sync missed", "master_link_status:up", []string{ready, up}, false},
		{"its end missed", "master_link_status:up", []string{ready, full}, false},
	} {
		var events []Event
		for _, kind := range c.kinds {
			events = append(events, Event{Node: "a", Kind: kind}, Event{Node: "other", Kind: psync})
		}
		if err := CheckSyncEvents("a", events, ParseInfo(strings.ReplaceAll(c.info, " ", "\r\n"))); (err == nil) != c.agree {
			t.Errorf("%s: error = %v, want agreement = %v", c.name, err, c.agree)
		}
	}
}

func TestLinesOfOneMillisecondHaveOneTime(t *testing.T) {
	line := "1:M " + time.Now().UTC().Format("02 Jan 2006 15:04:05.000") + " * Ready to accept connections"
	first, _ := ParseLogLine(line, time.Now())
	for range 100 {
		if next, ok := ParseLogLine(line, time.Now()); !ok || !next.At.Equal(first.At) {
			t.Fatalf("time = %v, want %v", next.At, first.At)
		}
	}
}
