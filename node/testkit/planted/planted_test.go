package planted

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestOverlayHasEveryBug(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFile(t, "go.mod", []byte("module m\n"))
	writeFile(t, "m.go", []byte("package m\nfunc f() bool { save(); return n > 1 }"))
	dir := t.TempDir()
	writeOverlay(t, dir, []Bug{
		{Name: "no save", File: "m.go", Right: "save()"},
		{Name: "one is enough", File: "m.go", Right: "n > 1", Wrong: "n > 0"},
	})
	first, _ := os.ReadFile(filepath.Join(dir, "0.go"))
	second, _ := os.ReadFile(filepath.Join(dir, "1.go"))
	got := string(first) + string(second)
	const want = `{ if planted("no save", true, false) { save() }; return planted("one is enough", n > 1, n > 0) }`
	if !strings.Contains(got, want) || strings.Count(got, "package m\n") != 2 {
		t.Errorf("overlay = %s, want two files of package m, one with %s", got, want)
	}
}

func TestBugsMayShareTheirPlace(t *testing.T) {
	dir := t.TempDir()
	writeFile(t, filepath.Join(dir, "m.go"), []byte("func f() { use(n > 1) }; func g() { use(n > 1) }"))
	got := plant(t, dir, []Bug{
		{Name: "a", File: "m.go", After: "func g", Right: "n > 1", Wrong: "true"},
		{Name: "b", File: "m.go", After: "func g", Right: "n > 1", Wrong: "false"},
		{Name: "c", File: "m.go", After: "func g", Right: "use(n > 1)"},
		{Name: "d", File: "m.go", After: "func g", Right: "use(", Extra: "return"},
	})["m.go"]
	const want = `func f() { use(n > 1) }; func g() { if planted("d", false, true) { return }; ` +
		`if planted("c", true, false) { use(planted("a", planted("b", n > 1, false), true)) } }`
	if got != want {
		t.Errorf("source = %s, want %s", got, want)
	}
}

// The test runs itself as the program with the bugs.
func TestRunEnablesOneBug(t *testing.T) {
	switch os.Getenv("PLANTED") {
	case "caught":
		t.Fatal("the bug was caught")
	case "missed":
		return
	}
	for bug, want := range map[string]bool{"caught": false, "missed": true} {
		passed, out := Tests{os.Args[0]}.Run(t, bug, "-test.run", t.Name())
		if passed != want {
			t.Errorf("Run(%s) = %v, %q; want %v", bug, passed, out, want)
		}
	}
}
