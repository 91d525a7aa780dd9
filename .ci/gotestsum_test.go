package ci

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"redislab/node/testkit/testset"
)

// trial is a test whose first run goes wrong as its body says. Its second run passes.
const trial = `package trial

import (
	"os"
	"testing"

	"redislab/node/testkit/testset"
)

func TestTrial(t *testing.T) {
	err := os.Mkdir("ran", 0o755)
	first := err == nil
	peer := func() { testset.Uses(t, "sh", nil) }
	_, _ = first, peer
	%s
}
`

func TestOnlyAFailureAgainstAPeerIsForgiven(t *testing.T) {
	testset.All.Only(t)
	script, err := filepath.Abs("gotestsum")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name, body, want string
		passes           bool
	}{
		{"no failure", ``, "DONE 1 tests", true},
		{"peer", `peer(); t.Run("a+b/c", func(t *testing.T) { if first { t.Fail() } })`, "FLAKY", true},
		{"peer twice", `peer(); t.Fail()`, "2 failures", false},
		{"no peer", `if first { t.Fail() }`, "uses no real peer", false},
		{"peer of another test", `t.Run("a", func(t *testing.T) { testset.Uses(t, "sh", nil) }); if first { t.Fail() }`, "uses no real peer", false},
		{"gone the second time", `peer(); if first { t.Run("a", (*testing.T).Fail) }`, "did not run again", false},
		{"panic", `peer(); if first { panic("once") }`, "panic", false},
		{"panic of a server", `peer(); if first { t.Error("the server wrote: panic: once") }`, "reports a panic", false},
		{"race", `peer(); if first { n, done := 0, make(chan int); go func() { n++; done <- n }(); n++; <-done }`, "DATA RACE", false},
		{"missing peer", `testset.Peer(t, "no-such-server")`, "SKIPPED for a missing peer:\n    trial TestTrial", false},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			cmd := exec.CommandContext(t.Context(), script, ".", "-vet=off")
			cmd.Dir, cmd.Env = t.TempDir(), append(os.Environ(), "CI=true")
			if c.name == "race" {
				cmd.Args, cmd.Env = append(cmd.Args, "-race"), append(cmd.Env, "CGO_ENABLED=1")
			}
			for name, text := range map[string]string{
				"go.mod": fmt.Sprintf("module trial\ngo 1.27.0\nrequire redislab v0.0.0\nreplace redislab => %q\n",
					filepath.Join(script, "../..")),
				"trial_test.go": fmt.Sprintf(trial, c.body),
			} {
				if err := os.WriteFile(filepath.Join(cmd.Dir, name), []byte(text), 0o644); err != nil {
					t.Fatal(err)
				}
			}
			out, err := cmd.CombinedOutput()
			if (err == nil) != c.passes || !strings.Contains(string(out), c.want) {
				t.Errorf("error = %v, want passes = %v and %q in:\n%s", err, c.passes, c.want, out)
			}
		})
	}
}
