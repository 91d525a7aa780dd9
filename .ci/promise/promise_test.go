// Package promise tests that Go programs which follow the manual of the release 81459557 keep working.
//
// names_test.go lists the import paths and names that the manual shows. The other files hold frozen copies of its
// examples. Don't update a copy when today's manual changes: if it fails, users' tests fail too. A copy has gained
// only what it needs to run here. Those in real time belong to make test-all, and the searches to make test-release.
//
// The examples that need Docker are in docker/testdata/released-examples.txt, beside the code that runs them.
package promise

import (
	"go/build"
	"os"
	"os/exec"
	"strings"
	"testing"

	"redislab/node/testkit/testset"
)

// ownProcess is the environment variable that names the one example that this process runs.
const ownProcess = "REDISLAB_PROMISED_EXAMPLE"

func TestMain(m *testing.M) {
	testset.OneThreadIfQuick()
	if os.Getenv(ownProcess) == "TestSharedLab" {
		sharedLabMain(m)
		return
	}
	m.Run()
}

// runInOwnProcess runs this test again, for an example that fails on purpose or has a TestMain. It returns the output.
func runInOwnProcess(t *testing.T, flags ...string) (string, error) {
	example := t.Name()
	cmd := exec.CommandContext(t.Context(), os.Args[0], append(flags, "-test.v", "-test.run=^"+example+"$")...)
	cmd.Env = append(os.Environ(), ownProcess+"="+example)
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func isInOwnProcess(t *testing.T) bool { return os.Getenv(ownProcess) == t.Name() }

func TestRedeemFailsAsShown(t *testing.T) {
	if isInOwnProcess(t) {
		redeemExample(t)
		return
	}
	out, err := runInOwnProcess(t)
	for _, want := range []string{"--- FAIL: " + t.Name() + "/node-1,DECRBY,1,lose-reply", "40 points are left"} {
		if err == nil || !strings.Contains(out, want) {
			t.Errorf("got %v, want a failure with %q:\n%s", err, want, out)
		}
	}
}

func TestSharedLab(t *testing.T) {
	testset.All.Only(t)
	if isInOwnProcess(t) {
		orderExample(t)
		return
	}
	out, err := runInOwnProcess(t, "-test.count=2") // the second run needs the master back
	if err != nil || strings.Count(out, "--- PASS: TestSharedLab ") != 2 {
		t.Errorf("got %v, want two passes:\n%s", err, out)
	}
}

// The manual passes these paths to go build and go install.
func TestProgramsKeepTheirPaths(t *testing.T) {
	for _, dir := range []string{"tui/redislab", "node/cmd/redislab-node", "docker/relay/redislab-relay"} {
		if p, err := build.ImportDir("../../"+dir, 0); err != nil || !p.IsCommand() {
			t.Errorf("%s has package %q (%v), want main", dir, p.Name, err)
		}
	}
}
