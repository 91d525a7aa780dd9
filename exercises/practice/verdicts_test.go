package practice_test

import (
	"encoding/json"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"redislab/exercises/practice"
	"redislab/node/testset"
)

var runs = flag.Int("runs", 1, "how often each attempt is tested")

// attempt is a version of an exercise's file, and the verdict that it deserves.
type attempt struct {
	source  string
	failure string // a part of the test's message; "" if it must pass
}

// starterFailures has the reason for which each starter must fail.
var starterFailures = map[string]string{
	"pipeline":        "one without a price: redis: nil",
	"deadline":        "Left with a deadline of 500ms has not returned",
	"retry":           "the balance is 700, want 800",
	"leak":            "connections open",
	"lock":            "has released the next holder's lock",
	"own-write":       "while the replicas lag",
	"wait-connection": "Place confirmed order 9",
	"wait-reply":      `Record = "safe", want "at risk"`,
	"failover":        "Add after a failover",
	"sentinel-down":   "starting while only sentinel-3 is up",
	"silent-master":   "Next after a failover",
	"noscript":        "NOSCRIPT",
	"resubscribe":     `shows "Sale", want "New teas"`,
	"jobs":            `Mails went to ["ann" "cat" "dan" "eve"]`,
	"hash-tags":       "CROSSSLOT",
	"mget":            "CROSSSLOT",
	"scan":            "want the 1000 sessions",
	"slot-map":        "Rate after the election",
	"reshard":         "TRYAGAIN",
	"search":          "after these faults",
	"your-test":       "losesOrders = false, want true",
}

func starter(_ *testing.T, ex practice.Exercise) attempt {
	return attempt{practice.Files()[ex.File], starterFailures[ex.ID]}
}

func solution(_ *testing.T, ex practice.Exercise) attempt { return attempt{source: ex.Solution()} }

func TestStartersFail(t *testing.T)   { checkVerdicts(t, "sim", starter) }
func TestWrongFixesFail(t *testing.T) { checkVerdicts(t, "sim", wrongFix) }

func TestNearMissesFail(t *testing.T) {
	testset.All.Only(t)
	checkVerdicts(t, "sim", nearMiss)
}

// TestSolutionsPass repeats what package shop tests once.
func TestSolutionsPass(t *testing.T) {
	testset.All.Only(t)
	checkVerdicts(t, "sim", solution)
}

func TestVerdictsOnRealRedis(t *testing.T) {
	testset.Peer(t, "redis-server")
	testset.Release.Only(t)
	t.Run("starters", func(t *testing.T) { checkVerdicts(t, "redis", starter) })
	t.Run("wrong fixes", func(t *testing.T) { checkVerdicts(t, "redis", wrongFix) })
	t.Run("solutions", func(t *testing.T) { checkVerdicts(t, "redis", solution) })
}

// checkVerdicts builds the shop with an attempt at each exercise, and runs each exercise's test.
func checkVerdicts(t *testing.T, backend string, attemptAt func(*testing.T, practice.Exercise) attempt) {
	if testing.Short() {
		t.Skip("it builds another test program, which has no race detector")
	}
	program := buildShop(t, attemptAt)
	for _, ex := range practice.Exercises() {
		if backend == "redis" && ex.ID == "search" {
			continue // the search needs the lab's own server
		}
		want := attemptAt(t, ex).failure
		for range *runs {
			cmd := exec.CommandContext(t.Context(), program, "-test.run=^"+ex.Test+"$")
			cmd.Dir = t.TempDir()
			cmd.Env = append(cmd.Environ(), "REDISLAB_BACKEND="+backend, "REDISLAB_LOGS=")
			out, err := cmd.CombinedOutput()
			if (err == nil) != (want == "") || !strings.Contains(string(out), want) {
				t.Errorf("%s: want the failure %q, got %v:\n%s", ex.ID, want, err, out)
			}
			if lines := strings.Count(string(out), "\n"); backend == "sim" && lines > 24 {
				t.Errorf("%s prints %d lines, want at most 24:\n%s", ex.ID, lines, out)
			}
		}
	}
}

func buildShop(t *testing.T, attemptAt func(*testing.T, practice.Exercise) attempt) (program string) {
	dir, replace := t.TempDir(), map[string]string{}
	write := func(name, text string) string {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		return filepath.Join(dir, name)
	}
	for _, ex := range practice.Exercises() {
		replace[filepath.Join("shop", ex.File)] = write(ex.File, attemptAt(t, ex).source)
	}
	overlay, err := json.Marshal(map[string]map[string]string{"Replace": replace})
	if err != nil {
		t.Fatal(err)
	}
	program = filepath.Join(dir, "shop.test.exe")
	args := []string{"test", "-c", "-vet=off", "-ldflags=-s -w", "-overlay", write("overlay.json", string(overlay))}
	out, err := exec.CommandContext(t.Context(), "go", append(args, "-o", program, "./shop")...).CombinedOutput()
	if err != nil {
		t.Fatalf("building the shop: %v\n%s", err, out)
	}
	return program
}
