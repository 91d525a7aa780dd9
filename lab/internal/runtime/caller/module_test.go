package caller

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"redislab/lab/internal/tests/testkit"
)

func TestEveryCodeIsWhereItsPathSays(t *testing.T) {
	root := os.DirFS("../../../..")
	for code, declaration := range map[Code]string{
		Sweep: "type Case struct", SweepCase: "type Case struct", Search: "func leakedGoroutines(",
		InProcess: "func Simulate(", Network: "type Fabric struct", NodeParts: "type Shell struct",
		PracticeShop: "func labEnv(", frontDoor: "type Lab struct", machinery: "type Orchestrator struct",
		parts: "type Fleet struct", language: "type Scenario struct",
	} {
		folder, _, isOnePackage := strings.Cut(string(code), ".")
		if !declares(t, root, path.Clean(folder), !isOnePackage, declaration) {
			t.Errorf("%q doesn't lead to %q: correct the constant in module.go", code, declaration)
		}
	}
}

// declares reports whether a Go file in a folder, or with isDeep in any folder below it, has a declaration.
func declares(t *testing.T, root fs.FS, folder string, isDeep bool, declaration string) (found bool) {
	t.Helper()
	testkit.Must(t, fs.WalkDir(root, folder, func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && name != folder && !isDeep:
			return fs.SkipDir
		case path.Ext(name) != ".go" || found:
			return nil
		}
		text, err := fs.ReadFile(root, name)
		found = strings.Contains(string(text), "\n"+declaration)
		return err
	}))
	return found
}

func TestModuleIsFoundAtAnyDepthAndUnderAnyPath(t *testing.T) {
	testkit.Equal(t, "this module", module, "redislab/")
	const team = "git.example.com/lab/redislab.git/"
	testkit.Equal(t, "a team's module", moduleOf(team+"lab/internal/a/b"), team)
}

func TestOnlyTheLabsOwnPartsAreMachinery(t *testing.T) {
	for _, c := range []struct {
		function, file string
		want           bool
	}{
		{"redislab/lab/internal/a/b.Restart", "restart.go", true},
		{"redislab/lab/internal/a/b.TestRestart", "restart_test.go", false},
		{"redislab/lab/inproc.Run", "run.go", false},
		{"example.com/lab/internal/a.Restart", "restart.go", false},
	} {
		call := Call{at: runtime.Frame{Function: c.function, File: filepath.Join("src", c.file)}}
		testkit.Equal(t, c.function, call.IsFromMachinery(), c.want)
	}
}
