package savedtest_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/lesson/savedtest"
)

// savedModule holds many saved tests, so that they are compiled once.
type savedModule struct {
	t       *testing.T
	dir     string
	tests   int
	mutants []string // the names of the tests that must fail
}

// newSavedModule returns a module as Save writes it. It uses the clone instead of its copy of the lab, which Go would compile again.
func newSavedModule(t *testing.T) *savedModule {
	dir := t.ArtifactDir() // -artifacts keeps the tests
	saved := saveWithLab(t, dir, savedtest.Test{Source: "package saved\n"})
	m := &savedModule{t: t, dir: filepath.Join(dir, filepath.Dir(saved.File))}
	mustRun(t, m.dir, fmt.Sprintf("rm -r third_party; go mod edit -replace redislab=%q", savedtest.FindClone()))
	return m
}

func saveWithLab(t *testing.T, dir string, test savedtest.Test) savedtest.Saved {
	testset.Peer(t, "bash")
	saved, err := savedtest.Save(t.Context(), dir, savedtest.FindClone(), test)
	if err != nil || len(saved.Commands) != 1 {
		t.Fatalf("Save: commands %q, %v; want a test that runs with one command", saved.Commands, err)
	}
	return saved
}

func (m *savedModule) write(file, text string) {
	if err := os.WriteFile(filepath.Join(m.dir, file), []byte(text), 0o644); err != nil {
		m.t.Fatal(err)
	}
}

// add adds a test that must pass with the client that it suggests, and versions of it that must fail.
func (m *savedModule) add(name, source string, mutants []string) {
	m.tests++
	withClient := strings.NewReplacer("// client := ", "client := ", "// l.Adopt(client)", "l.Adopt(client)")
	addTest(m.t, m.dir, "Whole"+name, withClient.Replace(source))
	for i, mutant := range mutants {
		m.mutants = append(m.mutants, fmt.Sprint("Without", name, "Fault", i))
		addTest(m.t, m.dir, m.mutants[len(m.mutants)-1], strings.Replace(mutant, "20 * time.Minute", "time.Minute", 1))
	}
}

// run runs each whole test count times, and each mutant once.
func (m *savedModule) run(count int) {
	mustRun(m.t, m.dir, "go vet && go test -c -vet=off -o saved.test")
	if out, err := runIn(m.dir, fmt.Sprint("./saved.test -test.run=Whole -test.count=", count)); err != nil {
		m.t.Errorf("the saved tests fail: %v\n%s", err, out)
	}
	out, _ := runIn(m.dir, "./saved.test -test.run=Without")
	for _, name := range m.mutants {
		if !strings.Contains(out, "--- FAIL: TestSaved"+name+" ") {
			m.t.Errorf("%s doesn't fail", name)
		}
	}
	m.t.Logf("%d tests run %d times, %d faults removed", m.tests, count, len(m.mutants))
}

func mustRun(t *testing.T, dir string, lines ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "bash", "-ec", strings.Join(lines, "\n"))
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%q: %v\n%s", lines, err, out)
	}
	return string(out)
}

// TestSavedFolderCanBeMoved follows the screen's commands, with a clone and without one. It compiles the lab only in the release set.
func TestSavedFolderCanBeMoved(t *testing.T) {
	testset.All.Only(t)
	dir, shop := t.TempDir(), t.TempDir()
	test := saveSession(t, t.TempDir(), play.Demo(), kit.En, user.takeTour).Test
	saved := saveWithLab(t, dir, test)
	folder := filepath.Dir(saved.File)
	mustRun(t, shop, fmt.Sprintf("mv %q .", filepath.Join(dir, folder)))
	mod := mustRun(t, shop, "cat "+folder+"/go.mod")
	if strings.Count(mod, "\n") > 25 || strings.Contains(mod, "charmbracelet") || !strings.Contains(mod, "=> ./third_party/redislab\n") {
		t.Errorf("want a short go.mod with only the lab's dependencies and a relative path, got:\n%s", mod)
	}
	mustRun(t, shop, "GOPROXY=off go -C "+folder+" list -deps -test >/dev/null", fmt.Sprintf("! grep -rlF %q .", savedtest.FindClone()+"/"))
	if !testset.Release.Runs() {
		return
	}
	mustRun(t, shop, saved.Commands...)
	mustRun(t, shop, "go mod init example.com/shop", strings.Join(saved.Adopt, "\n"), "go test ./... | grep '^ok.*example.com/shop/'")

	mustRun(t, shop, "rm -r go.* "+folder)
	guest, err := savedtest.Save(t.Context(), shop, "", test)
	if err != nil {
		t.Fatal(err)
	}
	mustRun(t, shop, strings.ReplaceAll(strings.Join(guest.Commands, "\n"), savedtest.ClonePlaceholder, savedtest.FindClone()))
}
