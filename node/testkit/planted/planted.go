// Package planted injects deliberate bugs to check that a package's tests catch them. The test binary is built once with all the bugs compiled in,
// and each run enables one of them. The module's source files are not modified.
//
//	tests := planted.Build(t, []planted.Bug{{
//		Name: "one vote is enough", File: "node/machine/cluster/election.go", Right: "e.votes < m.health.majority()", Wrong: "e.votes < 1",
//	}})
//	passed, out := tests.Run(t, "one vote is enough", "-test.run", "^TestChaos$")
//
// Only tests import it.
//
// The manual doesn't show this package's names, so it promises nothing.
package planted

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"redislab/node/testkit/testset"
)

// Bug is a mistake: a wrong expression in place of the right one, statements too many, or else a missing statement.
type Bug struct {
	Name  string
	File  string // relative to the module's root
	Right string // must occur once in the file, unless After is set
	After string // occurs once in the file, and the first Right after its beginning is meant
	Wrong string // both expressions are evaluated
	Extra string // statements that run before the statement that begins with Right; they may return
}

// Variable is the environment variable that names the enabled bug. A test may change it while its nodes run.
const Variable = "PLANTED"

// Tests are the built tests of a package.
type Tests struct{ program string }

// Build builds the tests of the package whose test calls it. It puts the test into [testset.All], and skips it in a short run and if there is no Go.
func Build(t *testing.T, bugs []Bug) Tests {
	t.Helper()
	testset.All.Only(t)
	if _, err := exec.LookPath("go"); testing.Short() || err != nil {
		t.Skip("it builds the package")
	}
	dir := t.TempDir()
	program := filepath.Join(dir, "planted.test")
	if out, err := exec.Command("go", "test", "-c", "-vet=off", "-o", program, "-overlay", writeOverlay(t, dir, bugs), ".").CombinedOutput(); err != nil {
		t.Fatalf("%v:\n%s", err, out)
	}
	return Tests{program}
}

// Run runs tests with one of the bugs, and reports whether they pass.
func (p Tests) Run(t *testing.T, bug string, args ...string) (passed bool, out string) {
	t.Helper()
	c := exec.CommandContext(t.Context(), p.program, args...)
	c.Env = append(os.Environ(), Variable+"="+bug)
	text, err := c.CombinedOutput()
	var failed *exec.ExitError
	if err != nil && !errors.As(err, &failed) {
		t.Fatal(err)
	}
	return err == nil, string(text)
}

// bugSwitchSource is added to each package that has bugs.
const bugSwitchSource = `package %s

import "os"

func planted[T any](bug string, right, wrong T) T {
	if os.Getenv("` + Variable + `") == bug {
		return wrong
	}
	return right
}
`

// writeOverlay writes the changed files to dir. It returns the file that makes go build use them in place of the module's files.
func writeOverlay(t *testing.T, dir string, bugs []Bug) string {
	t.Helper()
	root := moduleRoot(t)
	changed := map[string]string{}
	for file, text := range plant(t, root, bugs) {
		name := filepath.Join(root, filepath.FromSlash(file))
		changed[name] = text
		of := regexp.MustCompile(`(?m)^package (\w+)`).FindStringSubmatch(text)
		changed[filepath.Join(filepath.Dir(name), "planted_bug.go")] = fmt.Sprintf(bugSwitchSource, of[1])
	}
	replace := map[string]string{}
	for name, text := range changed {
		replace[name] = filepath.Join(dir, fmt.Sprint(len(replace), ".go"))
		writeFile(t, replace[name], []byte(text))
	}
	list, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		t.Fatal(err)
	}
	name := filepath.Join(dir, "overlay.json")
	writeFile(t, name, list)
	return name
}

func moduleRoot(t *testing.T) string {
	t.Helper()
	out, err := exec.Command("go", "env", "GOMOD").Output()
	if err != nil {
		t.Fatal(err)
	}
	return filepath.Dir(strings.TrimSpace(string(out)))
}

func writeFile(t *testing.T, name string, text []byte) {
	t.Helper()
	if err := os.WriteFile(name, text, 0o600); err != nil {
		t.Fatal(err)
	}
}
