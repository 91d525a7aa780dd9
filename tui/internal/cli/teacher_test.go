//go:build linux

package cli

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"

	"redislab/node/testkit/testset"
	"redislab/tui/internal/ui/i18n"
)

// startTeacherScreen runs redislab serve in a terminal, with a plan. It returns the address and the state folder too.
func startTeacherScreen(t *testing.T, plan string) (p *terminal, cmd *exec.Cmd, addr, dir string) {
	t.Helper()
	dir = t.TempDir()
	for name, text := range map[string]string{"password": "sesame", "plan": plan} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	p = newTerminal(t)
	cmd = p.start(dir, "serve", "--addr", "127.0.0.1:0", "--web", "127.0.0.1:0", "--state-dir", dir,
		"--password-file", filepath.Join(dir, "password"), "--plan", filepath.Join(dir, "plan"))
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	})
	addr = "127.0.0.1:" + p.waitForMatch(`ssh -p (\d+) `)[1]
	p.waitForMatch("0 of 40 places")
	return p, cmd, addr, dir
}

// A student gets stuck in the first lesson of the plan. The teacher sees that and steps in; then the server is killed, and nothing is lost.
func TestTeacherWatchesAndControls(t *testing.T) {
	testset.All.Only(t)
	t.Parallel()
	teacher, server, addr, dir := startTeacherScreen(t, "mode do\nsingle/first-node")
	anna := loginStudent(t, addr, "anna")
	anna.waitForText(i18n.TypeItHint.En)
	anna.press("\r")
	teacher.waitForMatch(`anna .* 1/3 +1 `)
	for _, typo := range []string{"sett", "ste", "seet"} {
		anna.press(typo + " k v\r")
		anna.waitForText("unknown command '" + typo)
	}
	teacher.waitForMatch(`! anna .*3 typos in a row`)

	teacher.press("\r")
	anna.waitForText("Your teacher sees this screen")
	teacher.waitForMatch("unknown command 'seet")
	teacher.press("p")
	anna.waitForText("paused all screens")
	teacher.press("mIt is SET\r")
	anna.waitForText("It is SET")

	if err := server.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_, out, errOut := runProgram(t, programCmd(t, "report", "--format", "csv", dir))
	if !regexp.MustCompile(`\nanna,0,0 of 0,1,.*,single/first-node,1 of 3\n`).MatchString(out) {
		t.Errorf("the report:\n%s%s\nwant a match for `\\nanna,0,0 of 0,1,.*,single/first-node,1 of 3\\n`", out, errOut)
	}
}
