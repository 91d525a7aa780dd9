//go:build linux

package cli

import (
	"strings"
	"syscall"
	"testing"

	"redislab/node/testkit/testset"
)

func TestExplainInTerminal(t *testing.T) {
	testset.All.Only(t)
	const log = "1:X 03 Mar 2026 10:00:01.000 # -failover-abort-no-good-slave master shop 10.0.0.1 6379\n"
	for _, flag := range []string{"--all", "--step"} {
		p := newTerminal(t)
		cmd := p.command(t.TempDir(), "explain", "--lang=en", flag)
		cmd.Stdin, cmd.SysProcAttr = strings.NewReader(log), &syscall.SysProcAttr{Setsid: true, Setctty: true, Ctty: 1}
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = cmd.Process.Kill() }) // it has ended unless the test has failed
		if flag == "--step" {
			p.waitForMatch("event 1 of 1")
			p.press("l")
			p.waitForMatch("end of the evidence")
			p.press("q")
		} else {
			p.waitForMatch("Add --step")
		}
		if err := cmd.Wait(); cmd.ProcessState.ExitCode() != exitFailed {
			t.Errorf("explain %s ended with %v, want status %d", flag, err, exitFailed)
		}
	}
}
