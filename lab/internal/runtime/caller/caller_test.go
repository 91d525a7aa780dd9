package caller

import (
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"redislab/lab/internal/tests/testkit"
)

func TestStatement(t *testing.T) {
	file := filepath.Join(t.TempDir(), "x.go")
	for code, want := range map[string]Use{
		"l.Kill()": Ignored, "(l.Kill())": Ignored, "l.Node().Kill()": Ignored, "l.Kill()\n_ = l.Kill()": Ignored,
		"_ = l.Kill()": Kept, "check(l.Kill())": Kept, "l.Kill(); _ = l.Kill()": Kept, "l.Kill(": Unknown,
		"defer l.Kill()": Lost, "defer func() { _ = l.Kill() }()": Kept,
		"kill()": Lost, "check(kill())": Kept, "_ = kill()": Kept,
	} {
		testkit.Must(t, os.WriteFile(file, []byte("package x\nfunc f() {"+code+"}"), 0o600))
		at, use := Call{Method: "Kill", at: runtime.Frame{File: file, Line: 2}}.Statement()
		testkit.Equal(t, code, use, want)
		testkit.Equal(t, "position", at, "x.go:2")
	}
}

func TestPositionIsTheFirstFrameOutsideTheLab(t *testing.T) {
	call := Find()
	testkit.Equal(t, "method", call.Method, "")
	testkit.Match(t, "position", call.Position(), "caller_test.go:…")
	testkit.Equal(t, "unknown position", Call{}.Position(), "")
}

func TestStatementsReadASourceOnce(t *testing.T) {
	file := filepath.Join(t.TempDir(), "x.go")
	testkit.Must(t, os.WriteFile(file, []byte("package x\nfunc f() {\ndefer l.Kill()\n}"), 0o600))
	call := Call{Method: "Kill", at: runtime.Frame{File: file, Line: 4}}
	var s Statements
	testkit.Equal(t, "position", s.Position(call), "x.go:3")
	testkit.Must(t, os.Remove(file))
	testkit.Equal(t, "position without the file", s.Position(call), "x.go:3")
	call.at.Line = 9
	testkit.Equal(t, "position of another call", s.Position(call), "x.go:9")
}
