package freeport

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// fixedPortPattern matches what connects to a loopback port whose number is written out, or tells others to.
var fixedPortPattern = regexp.MustCompile(`(?i)\b(replicaof|slaveof|meet|migrate|failover\W+to|(monitor|known-\w+)\W+\w+|dial\w*\(.*)\W+` +
	`(127\.0\.0\.1|localhost|\{host:[\w-]+\})[ :",]+[1-9]\d{0,4}\b|announce-(bus-)?port [1-9]|BusPort: [1-9],`)

// neverDialled has the files and folders whose fixed ports nobody connects to, with the reason.
var neverDialled = map[string]string{
	"lab/evidence":                                        "it reads texts, and has no network",
	"lab/explore/player_test.go":                          "simulated network",
	"lab/twin/internal/deploy":                            "it reads files, and has no network",
	"lab/internal/nodes/nodeconf":                         "expected text",
	"lab/internal/clients/story":                          "it reads texts, and has no network",
	"node/cmd/bench/failover_test.go":                     "expected text",
	"node/machine/cluster":                                "no sockets; a real server gets recording.ReservePorts",
	"node/internal/wiretest/cluster_compat_test.go":       "refused in cluster mode",
	"node/internal/wiretest/cluster_mode_test.go":         "refused in cluster mode",
	"node/cmd/redislab-node/sentinel_test.go":             "refused file",
	"node/cmd/redislab-node/supervise_test.go":            "recording.ReservePorts",
	"node/internal/wiretest/compat_acl_test.go":           "MIGRATE without keys",
	"node/internal/wiretest/compat_server_test.go":        "MIGRATE without keys",
	"node/engine/config":                                  "no sockets; a real server gets recording.ReservePorts",
	"node/internal/wiretest/replication_compat_test.go":   "port out of range",
	"node/internal/wiretest/replication_failover_test.go": "not a replica's address",
	"node/internal/wiretest/replication_loading_test.go":  "refused while loading",
	"node/machine/sentinel":                               "no sockets; a real server gets recording.ReservePorts",
	"node/internal/wiretest/sentinel_compat_test.go":      "recording.ReservePorts",
	"node/internal/wiretest/sentinel_mode_test.go":        "refused file",
	"tui/internal/cli/watch_test.go":                      "a network namespace of its own",
	"tui/internal/page/follow/follow_test.go":             "simulated network",
}

// Somebody else's server may listen on any port that a test or lesson has not reserved.
func TestNoFixedPortIsDialled(t *testing.T) {
	root := os.DirFS("../../..")
	err := fs.WalkDir(root, ".", func(name string, d fs.DirEntry, err error) error {
		lesson := strings.HasPrefix(name, "exercises/") && path.Ext(name) == ".go"
		switch {
		case err != nil:
			return err
		case d.IsDir() && (d.Name() == ".git" || d.Name() == "testdata" || neverDialled[name] != ""):
			return fs.SkipDir
		case !lesson && !strings.HasSuffix(name, "_test.go"), neverDialled[name] != "":
			return nil
		}
		text, err := fs.ReadFile(root, name)
		for i, line := range strings.Split(string(text), "\n") {
			has := func(word string) bool { return strings.Contains(line, word) } // much faster than the regular expression
			if slices.ContainsFunc([]string{"127.0.0.1", "localhost", "{host:", "announce-", "BusPort"}, has) && fixedPortPattern.MatchString(line) {
				t.Errorf("%s:%d: %q names a fixed port: use freeport.Unused, or {port:nobody} in a lesson", name, i+1, fixedPortPattern.FindString(line))
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestUnusedPortsAreNeverTaken(t *testing.T) {
	first, second := Unused(1), Unused(2)
	if first == second || Unused(1) != first {
		t.Errorf("Unused(1) = %s and then %s, Unused(2) = %s; want stable and distinct ports", first, Unused(1), second)
	}
	processRange.mu.Lock()
	defer processRange.mu.Unlock()
	wrapped := portRange{lock: processRange.lock, first: processRange.unused[0] - 1, unused: processRange.unused} // a range that begins anew at that port
	if port, err := wrapped.next(); err != nil || port == processRange.unused[0] || port == processRange.unused[1] {
		t.Errorf("next = %d, %v; reserved are %v; want a port that is not reserved", port, err, processRange.unused)
	}
}
