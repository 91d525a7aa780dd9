package suite_test

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"redislab/exercises/suite"
)

func TestExampleLessons(t *testing.T) { suite.RunFolder(t, "../own/examples") }

func TestEmptyFolder(t *testing.T) {
	if os.Getenv("TEST_IS_CHILD") == "" {
		wantOutput(t, "TestEmptyFolder", "sim", "--- FAIL")
		return
	}
	suite.RunFolder(t, t.TempDir())
}

// wantOutput runs a test of this package on a backend, with nothing on PATH.
func wantOutput(t *testing.T, test, backend string, want ...string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.v", "-test.run=^"+test+"$")
	cmd.Env = append(os.Environ(), suite.BackendVariable+"="+backend, "PATH=", "REDISLAB_SERVER=", "TEST_IS_CHILD=1")
	out, _ := cmd.CombinedOutput() // the output has the verdict
	for _, text := range want {
		if !strings.Contains(string(out), text) {
			t.Errorf("on %s, the output lacks %q:\n%s", backend, text, out)
		}
	}
}

func TestOutputShowsCommandsAndChecks(t *testing.T) {
	wantOutput(t, "TestExampleLessons", "sim", "node-1> SET ", "✓ ", " — saw: ", "--- PASS: TestExampleLessons ")
}

func TestMissingBackendFails(t *testing.T) {
	for backend, want := range map[string]string{"redis": "redis-server", "proc": "make build", "reddis": "use sim"} {
		wantOutput(t, "TestExampleLessons", backend, want, "--- FAIL: TestExampleLessons ")
	}
}
