package workspace

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"redislab/exercises/practice"
)

const source = "../../../.."

func open(t testing.TB, dir string) *Workspace {
	t.Helper()
	w, err := Open(t.Context(), dir, source)
	if err != nil {
		t.Fatal(err)
	}
	return w
}

func write(t testing.TB, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

func read(t testing.TB, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestOpenKeepsTheLearnersWork(t *testing.T) {
	w, all := open(t, filepath.Join(t.TempDir(), "my practice")), practice.Exercises()
	goMod := filepath.Join(w.Dir, "go.mod")
	write(t, w.Path(all[0]), "my work")
	write(t, goMod, "module shop\nrequire example.com/mine v1.0.0\nreplace redislab => /moved/away\n")
	if err := os.Remove(w.Path(all[1])); err != nil {
		t.Fatal(err)
	}

	open(t, w.Dir)

	if got := read(t, w.Path(all[0])); got != "my work" {
		t.Errorf("the edited file has %q, want the learner's work", got)
	}
	if got := read(t, w.Path(all[1])); got != practice.Files()[all[1].File] {
		t.Errorf("the deleted file has %q, want the starter", got)
	}
	if want, _ := filepath.Abs(source); w.Source() != want || !strings.Contains(read(t, goMod), "example.com/mine") {
		t.Errorf("go.mod has:\n%s\nwant the learner's requirement, and the lab in %s", read(t, goMod), want)
	}
}

func TestOpenSaysWhatIsMissing(t *testing.T) {
	project, fresh := t.TempDir(), filepath.Join(t.TempDir(), "new")
	write(t, filepath.Join(project, "go.mod"), "module mine\n")
	wantError := func(dir, source, want string) {
		t.Helper()
		if _, err := Open(t.Context(), dir, source); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("Open(%s, %q): %v, want an error with %q", dir, source, err, want)
		}
	}
	wantError(project, source, "has other Go code")
	wantError(fresh, "", "--source")
	wantError(fresh, project, "--source")
	t.Setenv("PATH", "")
	wantError(fresh, source, "https://go.dev/dl")
	if entries, _ := os.ReadDir(project); len(entries) != 1 {
		t.Errorf("the other project now has %v, want only its go.mod", entries)
	}
}

func TestOpenOnlyRaisesDependencies(t *testing.T) {
	dir := open(t, t.TempDir()).Dir
	goMod := filepath.Join(dir, "go.mod")
	write(t, goMod, "module shop\ngo 1.26.0\n"+
		"require github.com/redis/go-redis/v9 v9.100.0\nrequire golang.org/x/sys v0.9.0\n")
	open(t, dir)
	got := read(t, goMod)
	if !strings.Contains(got, "v9.100.0") || strings.Contains(got, "sys v0.9.0") {
		t.Errorf("go.mod has:\n%s\nwant the learner's go-redis, and the lab's x/sys", got)
	}
	labsGo := regexp.MustCompile(`(?m)^go .*`).FindString(read(t, "../../../../go.mod"))
	if !strings.Contains(got, labsGo) {
		t.Errorf("go.mod has:\n%s\nwant the lab's %s", got, labsGo)
	}
}

func TestCompareVersions(t *testing.T) {
	rising := []string{"v1.9.0", "v1.9.1-0.20260101000000-abc", "v1.10.0-rc.2", "v1.10.0-rc.10", "v1.10.0", "v2.0.0+x"}
	for i, a := range rising {
		for j, b := range rising {
			got := compareVersions(a, b)
			if got != cmp.Compare(i, j) {
				t.Errorf("compareVersions(%s, %s) = %d, want %d", a, b, got, cmp.Compare(i, j))
			}
		}
	}
}
