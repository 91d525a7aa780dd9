package practice_test

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"redislab/exercises/practice"
	"redislab/node/testkit/testset"
)

var runs = flag.Int("runs", 1, "how often each attempt is tested")

// attempt is a version of an exercise's file, and the verdict that it deserves.
type attempt struct {
	exercise practice.Exercise
	name     string
	source   string
	failure  string // a part of the test's message; "" if it must pass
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
	"resubscribe":     `shows "Sale", want "Closed"`,
	"jobs":            `mails went to ["bob" "cat"]`,
	"hash-tags":       "CROSSSLOT",
	"mget":            "CROSSSLOT",
	"scan":            "want the 30 sessions",
	"slot-map":        "Rate after the election",
	"reshard":         "TRYAGAIN",
	"search":          "acknowledged writes",
	"your-test":       "losesOrders = false, want true",
	"your-sweep":      "cleared a service that loses the voucher",
	"key-slot":        `KeySlot("cart:{ann}") = `,
	"redirects":       "while the slot moves, GET cart:{ann} fails",
	"promote":         "after its restart, node-2 is a replica of node-1",
	"move-slot":       "of 150 keys are lost",
}

func starter(ex practice.Exercise) attempt {
	return attempt{ex, "starter", practice.Files()[ex.File], starterFailures[ex.ID]}
}

func solution(ex practice.Exercise) attempt { return attempt{ex, "solution", ex.Solution(), ""} }

func forEachExercise(attemptAt func(practice.Exercise) attempt) (attempts []attempt) {
	for _, ex := range practice.Exercises() {
		attempts = append(attempts, attemptAt(ex))
	}
	return attempts
}

func TestStartersFail(t *testing.T) {
	checkVerdicts(t, "sim", forEachExercise(starter))
}

// TestWrongFixesFail tries each exercise's first wrong fix in CI, and all of them before a release.
func TestWrongFixesFail(t *testing.T) {
	testset.All.Only(t)
	all := rounds(t, wrongFixes)
	for _, round := range all[:testset.SampleSize(1, len(all))] {
		checkVerdicts(t, "sim", round)
	}
}

// Such a client would have another name than the exercise's faults aim at.
func TestClientWithoutTheDialerStaysUnconnected(t *testing.T) {
	testset.All.Only(t)
	const withSpare = `spare := redis.NewClient(&redis.Options{Addr: env.Master})
	before := fmt.Sprintf("%p", spare.Options().Dialer)
	env.CloseAtExit(spare)
	if fmt.Sprintf("%p", spare.Options().Dialer) != before { panic("the lab has connected it") }
	return &Shelf`
	ex := practice.Exercises()[1]
	checkVerdicts(t, "sim", []attempt{right("spare client", solution, "return &Shelf", withSpare).apply(t, ex)})
}

func TestRightFixesPass(t *testing.T) {
	testset.Release.Only(t)
	for _, round := range rounds(t, rightFixes) {
		checkVerdicts(t, "sim", round)
	}
}

// TestSolutionsPass repeats what package shop tests once.
func TestSolutionsPass(t *testing.T) {
	testset.Release.Only(t)
	checkVerdicts(t, "sim", forEachExercise(solution))
}

func TestVerdictsOnRealRedis(t *testing.T) {
	testset.Peer(t, "redis-server")
	testset.Release.Only(t)
	t.Run("starters", func(t *testing.T) { checkVerdicts(t, "redis", forEachExercise(starter)) })
	t.Run("solutions", func(t *testing.T) { checkVerdicts(t, "redis", forEachExercise(solution)) })
}

// checkVerdicts builds the shop with attempts at different exercises, and runs their tests.
func checkVerdicts(t *testing.T, backend string, attempts []attempt) {
	if testing.Short() {
		t.Skip("it builds another test program, which has no race detector")
	}
	dir := t.TempDir()
	build := sync.OnceValues(func() (string, error) { return buildShop(t.Context(), dir, attempts) })
	for _, a := range attempts {
		t.Run(a.exercise.ID+"/"+a.name, func(t *testing.T) {
			program, err := build()
			if err != nil {
				t.Fatal(err)
			}
			if backend == "redis" {
				t.Parallel() // real time is mostly waiting
			}
			for range *runs {
				a.check(t, program, backend)
			}
		})
	}
}

func (a attempt) check(t *testing.T, program, backend string) {
	cmd := exec.CommandContext(t.Context(), program, "-test.run=^"+a.exercise.Test+"$")
	cmd.Dir = t.TempDir()
	cmd.Env = append(cmd.Environ(), "REDISLAB_BACKEND="+backend, "REDISLAB_LOGS=")
	out, err := cmd.CombinedOutput()
	if (err == nil) != (a.failure == "") || !strings.Contains(string(out), a.failure) {
		t.Fatalf("want the failure %q, got %v:\n%s", a.failure, err, out)
	}
	lines := strings.Count(string(out), "\n")
	if backend == "sim" && a.name == "starter" && lines > 24 {
		t.Fatalf("the test prints %d lines, want at most 24:\n%s", lines, out)
	}
}

func buildShop(ctx context.Context, dir string, attempts []attempt) (program string, err error) {
	replace := map[string]string{}
	for _, a := range attempts {
		file := filepath.Join(dir, a.exercise.File)
		replace[filepath.Join("shop", a.exercise.File)] = file
		if err := os.WriteFile(file, []byte(a.source), 0o644); err != nil {
			return "", err
		}
	}
	overlay := filepath.Join(dir, "overlay.json")
	text, _ := json.Marshal(map[string]map[string]string{"Replace": replace}) // strings can't fail
	if err := os.WriteFile(overlay, text, 0o644); err != nil {
		return "", err
	}
	program = filepath.Join(dir, "shop.test.exe")
	args := []string{"test", "-c", "-vet=off", "-ldflags=-s -w", "-overlay", overlay, "-o", program, "./shop"}
	out, err := exec.CommandContext(ctx, "go", args...).CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("building the shop: %w\n%s", err, out)
	}
	return program, nil
}
