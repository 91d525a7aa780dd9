package cli

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"redislab/node/testkit/testset"
	"redislab/tui/internal/lesson/headless"
)

func TestRunWithACommand(t *testing.T) {
	testset.All.Only(t)
	if _, err := exec.LookPath("sh"); err != nil {
		t.Skip("needs sh")
	}
	t.Chdir(t.TempDir())
	if err := os.WriteFile("a.txt", []byte("topology single\n1s end\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	run := func(args ...string) (int, string, string) {
		var out, errOut bytes.Buffer
		return execute(t.Context(), append([]string{"run", "--lang", "en"}, args...), &out, &errOut), out.String(), errOut.String()
	}
	for _, c := range []struct {
		args string
		code int
		says string
	}{
		{"a.txt -- true", 1, "true sent no Redis command"},
		{"--speed 10 a.txt -- printenv REDISLAB_SPEED", 1, "10\na.txt"},
		{"--timeout 1s a.txt -- sleep 1000", 1, "not done within 1s"},
		{"a.txt -- no-such-program", 2, "can't run no-such-program"},
		{"single/first-node -- true", 2, "exactly one scenario file"},
		{"--backend sim a.txt -- true", 2, "simulated time"},
		{"--junit " + filepath.Join("a.txt", "x") + " a.txt", 1, "--junit: open"},
		{"-- single/first-node", 0, "1 lesson passed"},
		{"single/first-node -- single/first-node", 0, "1 lesson passed"},
	} {
		if code, out, errOut := run(strings.Fields(c.args)...); code != c.code || !strings.Contains(out+errOut, c.says) {
			t.Errorf("run %s: exit status %d, want %d and %q in\n%s%s", c.args, code, c.code, c.says, out, errOut)
		}
	}

	code, out, errOut := run("--json", "--junit", "r.xml", "a.txt", "--", "sh", "-c", "echo hello; exit 5")
	var sum headless.Summary
	if err := json.Unmarshal([]byte(out), &sum); err != nil || code != 5 || sum.OK || sum.CommandStatus() != 5 || errOut != "hello\n" {
		t.Errorf("exit status %d, stderr %q, %v in\n%s\nwant 5, hello and JSON with that status", code, errOut, err, out)
	}
	if report, err := os.ReadFile("r.xml"); !bytes.Contains(report, []byte(`<failure message="sh: exit status 5"`)) {
		t.Errorf("JUnit report = %s, %v; want the command's failure", report, err)
	}
}
