package caller_test

import (
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"redislab/lab/internal/caller"
	"redislab/lab/internal/testkit"
)

func TestIgnoresResult(t *testing.T) {
	file := filepath.Join(t.TempDir(), "x.go")
	for code, want := range map[string]bool{
		"l.Kill()": true, "(l.Kill())": true, "l.Node().Kill()": true, "l.Kill()\n_ = l.Kill()": true,
		"_ = l.Kill()": false, "check(l.Kill())": false, "l.Kill(); _ = l.Kill()": false,
		"l.Stop()": false, "Kill()": false, "l.Kill(": false,
	} {
		testkit.Must(t, os.WriteFile(file, []byte("package x\nfunc f() {"+code+"}"), 0o600))
		testkit.Equal(t, code, caller.IgnoresResult(runtime.Frame{File: file, Line: 2}, "Kill"), want)
	}
}

func TestPositionIsTheFirstFrameOutsideTheLab(t *testing.T) {
	method, at := caller.CalledLabMethod()
	testkit.Equal(t, "method", method, "")
	testkit.Match(t, "position", caller.FormatPosition(at), "caller_test.go:…: ")
	testkit.Equal(t, "unknown position", caller.FormatPosition(runtime.Frame{}), "")
}
