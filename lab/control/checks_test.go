package control_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/commands"
	"redislab/lab/control"
	"redislab/lab/verdict"
	"redislab/lab/view"
)

func summarize(c control.Checks) string {
	return fmt.Sprintf("%s: %s", c.Verdict, strings.Join(append(c.Failures, c.Slips...), "; "))
}

func TestCheckFailsForASlipOnlyIfStrict(t *testing.T) {
	t.Setenv("REDISLAB_STRICT", "")
	const slip = `not judged: "cut node-2 node-3" met no connection and no dial`
	for isStrict, wantStatus := range map[bool]int{false: 200, true: 409} {
		a := serve(t, "one-to-many:2", control.Options{Strict: isStrict, KeepChecks: true})
		if got := a.do("cut node-1 node-2", "heal node-1 node-2", "check").Checks.Verdict; got != verdict.Passed {
			t.Errorf("after a cut that has struck: verdict = %s, want passed", got)
		}
		a.do("cut node-2 node-3")
		status, r := a.post("check")
		if got := summarize(*r.Checks); status != wantStatus || !strings.HasPrefix(got, slip) {
			t.Errorf("strict = %v: got %d %s, want %d %s", isStrict, status, got, wantStatus, slip)
		}
		if got := a.do("reset", "check").Checks.Verdict; got != verdict.Passed {
			t.Errorf("after reset: verdict = %s, want passed", got)
		}
		if c, err := a.Check(t.Context()); err != nil || !strings.HasPrefix(summarize(c), slip) {
			t.Errorf("the whole life: got %s, %v, want %s", summarize(c), err, slip)
		}
	}
}

func TestCheckLeavesAScenariosSlipsToItsPlayer(t *testing.T) {
	t.Setenv("REDISLAB_STRICT", "")
	a := serve(t, "single", control.Options{Strict: true})
	if err := (lab.Scenario{Lines: []commands.TypedLine{{Line: "fill-disk node-1"}}}).Play(t.Context(), a.lab); err != nil {
		t.Fatal(err)
	}
	if got := a.do("check").Checks.Verdict; got != verdict.Passed {
		t.Errorf("verdict = %s, want passed", got)
	}
}

func TestFinalCheck(t *testing.T) {
	const write, lost = "@master SET k v; acked k; ", "failed: lost 1 of 1 acknowledged writes: k"
	for lines, want := range map[string]string{
		write + "heal":                         "passed: ",
		write + "kill node-1":                  lost,
		write + "kill node-1; reset":           lost,
		write + "check; kill node-1":           lost,
		write + "check; @master DEL k; heal":   "passed: ",
		write + "check; @master DEL k; reset":  "passed: ",
		write + "check; acked j":               "failed: lost 1 of 2 acknowledged writes: j",
		"ran job; ran job; reset; check":       "failed: job has run twice",
		"pause node-1; resume node-1; ran job": "passed: ",

		// What check has returned is the program's business, and nothing else is.
		write + "kill node-1; check":                  "passed: ",
		write + "kill node-1; check; reset":           "passed: ",
		write + "kill node-1; check; kill node-1":     "passed: ",
		write + "kill node-1; check; acked k":         "failed: lost 1 of 2 acknowledged writes: k",
		"ran job; ran job; check; reset; check":       "passed: ",
		"ran job; ran job; check; ran mail; ran mail": "failed: mail has run twice",
	} {
		a := serve(t, "single", control.Options{KeepChecks: true, TrustChecks: true})
		for line := range strings.SplitSeq(lines, "; ") {
			a.post(line)
		}
		if c, err := a.Check(t.Context()); err != nil || summarize(c) != want {
			t.Errorf("%s: got %s, %v, want %s", lines, summarize(c), err, want)
		}
	}
}

func TestCheckThatTimesOutKeepsTheBrokenRules(t *testing.T) {
	a := serve(t, "single", control.Options{CheckTimeout: time.Millisecond})
	a.lab.Meanwhile(func(ctx context.Context) error { // settle waits for this
		select {
		case <-ctx.Done():
		case <-t.Context().Done():
		}
		return nil
	})
	a.do("acked k", "ran job")
	if c, err := a.Check(t.Context()); !errors.Is(err, context.DeadlineExceeded) || c.Verdict != verdict.NotJudged {
		t.Errorf("got %s, %v, want not judged for a timeout", summarize(c), err)
	}
	a.post("ran job")
	if c, _ := a.Check(t.Context()); summarize(c) != "failed: job has run twice" {
		t.Errorf("got %s, want the broken rule", summarize(c))
	}
}

// disturbances returns how often the lab has started, resumed or healed something.
func (a api) disturbances() (n int) {
	for _, e := range a.lab.Events() {
		if e.Kind == view.EventStarted || e.Kind == view.EventResumed || e.Kind == view.EventHealed {
			n++
		}
	}
	return n
}

// inspectUntilJudged repeats Inspect while it sees a risk, for up to a minute. A late reply of the master is such a
// risk. It follows a stall of the machine, and each failover: a sentinel may need a second to reach the new master.
func (a api) inspectUntilJudged() (control.Checks, error) {
	deadline := time.After(time.Minute)
	for {
		c, err := a.Inspect(a.t.Context())
		if c.Verdict != verdict.NotJudged {
			return c, err
		}
		select {
		case <-deadline:
			return c, err
		case <-time.After(10 * time.Millisecond):
		}
	}
}

func TestInspectOnlyReads(t *testing.T) {
	const (
		write    = "@node-1 SET k v; acked k; wait-ready; "
		sentinel = "sentinel:3,2 down-after-milliseconds=2000 failover-timeout=5000"
		failover = "speed 20; kill node-1; wait-failover; wait-recovered; speed 1"
	)
	for _, c := range []struct {
		topology, lines string
		want            verdict.Verdict
		reason          string
	}{
		{"one-to-one", write + "heal", verdict.Passed, ""},
		{"one-to-one", write + "kill node-2", verdict.Passed, ""},
		{"one-to-one", write + "delay client node-1 1ms", verdict.Passed, ""},
		{"one-to-one", write + "kill node-1", verdict.NotJudged, "no master answers"},
		{"one-to-one", write + "pause node-2", verdict.NotJudged, "node-2 is paused"},
		{"one-to-one", write + "fill-memory node-1", verdict.NotJudged, "memory of node-1"},
		{"one-to-one", write + "@node-2 REPLICAOF NO ONE", verdict.NotJudged, "2 masters"},
		{"one-to-one", write + "cut node-1 node-2; kill node-1; restart node-1", verdict.Failed, ""},
		{sentinel, write + failover, verdict.Passed, ""},
		{sentinel, "isolate node-1; @node-1 SET k v; acked k", verdict.NotJudged, "node-1"},
		{sentinel, "cut node-1 node-2; @node-1 SET k v; acked k", verdict.NotJudged, `"cut node-1 node-2" is in force`},
		{"cluster:3,0", "@key:k SET k v; acked k", verdict.Passed, ""},
		{"cluster:3,0", "@key:k SET k v; acked k; isolate key:k", verdict.NotJudged, "could still be lost"},
	} {
		t.Run(c.lines, func(t *testing.T) {
			a := serve(t, c.topology, control.Options{})
			a.lab.MayBeEmpty(func() { a.do(strings.Split(c.lines, "; ")...) })
			before := a.disturbances()
			got, err := a.Inspect(t.Context())
			if got.Verdict == verdict.NotJudged && c.want == verdict.Passed {
				got, err = a.inspectUntilJudged()
			}
			hasReason := (err == nil) == (c.reason == "") && strings.Contains(fmt.Sprint(err), c.reason)
			if got.Verdict != c.want || !hasReason {
				t.Errorf("got %s, %v; want %s, %q", summarize(got), err, c.want, c.reason)
			}
			if after := a.disturbances(); after != before {
				t.Errorf("Inspect has made %d repairs, want none", after-before)
			}
		})
	}
}

func TestResetsRepairOnlyIfReadingCantJudge(t *testing.T) {
	a := serve(t, "single", control.Options{KeepChecks: true, ReadsFirst: true})
	a.do("acked lost", "reset")
	if slices.ContainsFunc(a.lab.Events(), func(e view.Event) bool { return e.Kind == view.EventSettling }) {
		t.Error("the lab has settled, want no repair")
	}
	a.do("@node-1 SET k v", "acked k", "kill node-1", "reset", "reset")
	a.do("@node-1 SET safe v", "acked safe", "pause node-1")
	got, err := a.Check(t.Context())
	if want := "failed: lost 2 of 3 acknowledged writes: lost, k"; summarize(got) != want || err != nil {
		t.Errorf("got %s, %v; want %s", summarize(got), err, want)
	}
}

func TestRefusedResetRepairsAndHidesNothing(t *testing.T) {
	t.Setenv("REDISLAB_STRICT", "")
	a := serve(t, "single", control.Options{KeepChecks: true}, lab.Dir(t.TempDir()))
	a.do("resume node-1", "acked k", "kill node-1")
	if _, r := a.post("reset"); !strings.Contains(r.Error, "would delete the data") {
		t.Fatalf("reset = %+v, want a refusal", r)
	}
	if got := a.lab.MustNode("node-1").State(); got != view.StateKilled {
		t.Errorf("node-1 is %s, want killed", got)
	}
	if _, r := a.post("check"); len(r.Checks.Slips) != 1 {
		t.Errorf("slips = %q, want the one from before the refusal", r.Checks.Slips)
	}
}
