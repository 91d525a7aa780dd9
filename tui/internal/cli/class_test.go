package cli

import (
	"runtime"
	"testing"
)

func TestReportCommandSurvivesTheShell(t *testing.T) {
	var c classroom
	c.lang, c.stateDir = "en", "class $1; b"
	want := `redislab report --lang en 'class $1; b'`
	if runtime.GOOS == "windows" {
		want = `redislab report --lang en "class $1; b"`
	}
	if got := c.reportCommandLine(); got != want {
		t.Errorf("command = %s, want %s", got, want)
	}
}
