package main

import (
	"cmp"
	"fmt"
	"os"
	"strings"
	"testing"

	"redislab/node/testkit/testset"
)

// trial is a package whose test does what its body says. In a second run, first is false.
const trial = `package trial

import (
	"os"
	"testing"
)

func TestTrial(t *testing.T) {
	first := os.Mkdir("ran", 0o755) == nil
	peer := func(t *testing.T) { t.Log(%q, "sh") }
	miss := func(t *testing.T) { t.Skip(%q, "no-such-server") }
	_, _, _ = first, peer, miss
	%s
}
`

type trialCase struct {
	name, body string
	flags      []string
	want       string // a part of the output
	unwanted   string
	counts     string // the last line
}

func (c trialCase) check(t *testing.T) {
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{
		"go.mod":        "module trial\ngo 1.27.0\n",
		"trial_test.go": fmt.Sprintf(trial, testset.UsesPeerLog, testset.MissingPeerLog, c.body),
	} {
		if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	var out strings.Builder
	r := runner{goProgram: "go", out: &out, needsPeers: true}
	passed := r.run(append([]string{".", "-vet=off"}, c.flags...))

	got := out.String()
	if passed != strings.Contains(c.counts, " 0 failed") || !strings.HasSuffix(got, "\n"+c.counts+"\n") {
		t.Errorf("passed = %v, want the last line %q in:\n%s", passed, c.counts, got)
	}
	if unwanted := cmp.Or(c.unwanted, "=== RUN"); !strings.Contains(got, c.want) || strings.Contains(got, unwanted) {
		t.Errorf("want %q and no %q in:\n%s", c.want, unwanted, got)
	}
}

const oneFailure = "0 passed, 1 failed, 0 skipped"

func TestRunEndsWithTheCounts(t *testing.T) {
	for _, c := range testset.Variants(2, []trialCase{
		{
			name: "a failure",
			body: `t.Run("a", func(t *testing.T) { t.Log("quiet") }); t.Run("b", (*testing.T).SkipNow); t.Error("loud")`,
			want: "loud", unwanted: "quiet", counts: "1 passed, 1 failed, 1 skipped",
		},
		{name: "no compilation", body: `nonsense()`, want: "undefined: nonsense", counts: oneFailure},
		{name: "a pass", want: "[1/1] ok    trial", counts: "1 passed, 0 failed, 0 skipped"},
		{name: "an exit", body: `t.Log("last words"); os.Exit(3)`, want: "last words", counts: oneFailure},
		{name: "a wrong flag", flags: []string{"-p=x"}, want: "FAILED: go test", counts: oneFailure},
		{
			name: "-count", body: `if first { t.Fail() }`, flags: []string{"-count=2"},
			counts: "1 passed, 1 failed, 0 skipped",
		},
		{
			name: "-v", body: `t.Log("quiet")`, flags: []string{"-v"},
			want: "quiet", unwanted: "[1/1]", counts: "1 passed, 0 failed, 0 skipped",
		},
	}) {
		t.Run(c.name, c.check)
	}
}

func TestOnlyAFailureAgainstAPeerIsForgiven(t *testing.T) {
	testset.All.Only(t)
	for _, c := range []trialCase{
		{
			name: "peer", body: `peer(t); t.Run("a+b/c", func(t *testing.T) { if first { t.Fail() } })`,
			want: "FLAKY", counts: "2 passed, 0 failed, 0 skipped",
		},
		{name: "peer twice", body: `peer(t); t.Fail()`, want: "the second time either", counts: oneFailure},
		{name: "no peer", body: `if first { t.Fail() }`, counts: oneFailure},
		{
			name: "peer of another test", body: `t.Run("a", peer); if first { t.Fail() }`,
			counts: "1 passed, 1 failed, 0 skipped",
		},
		{
			name: "gone the second time", body: `peer(t); if first { t.Run("a", (*testing.T).Fail) }`,
			counts: "0 passed, 2 failed, 0 skipped",
		},
		{name: "panic", body: `peer(t); if first { panic("once") }`, want: "no second run", counts: oneFailure},
		{name: "panic of a server", body: `peer(t); if first { t.Error("it wrote: panic: once") }`, counts: oneFailure},
		{name: "race", body: `peer(t); if first { println("WARNING: DATA RACE"); t.Fail() }`, counts: oneFailure},
		{name: "missing peer", body: `miss(t)`, want: "missing peer: trial TestTrial: no-such-server", counts: oneFailure},
	} {
		t.Run(c.name, c.check)
	}
}
