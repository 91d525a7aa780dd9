package workspace

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"redislab/exercises/practice"
	"redislab/node/testkit/testset"
)

func folderOf(t *testing.T, edition practice.Edition) *Workspace {
	w := &Workspace{Dir: t.TempDir()}
	for name, text := range edition.Files() {
		write(t, filepath.Join(w.Dir, name), text)
	}
	return w
}

func remove(t testing.TB, w *Workspace, pattern string) {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join(w.Dir, pattern))
	for _, path := range paths {
		err = errors.Join(err, os.Remove(path))
	}
	if err != nil {
		t.Fatal(err)
	}
}

func wantFiles(t *testing.T, dir string, files map[string]string) {
	t.Helper()
	for name, want := range files {
		got := read(t, filepath.Join(dir, name))
		if got != want {
			t.Errorf("%s has:\n%s\nwant:\n%s", filepath.Join(dir, name), got, want)
		}
	}
}

func TestDeletedFilesComeFromTheFoldersEdition(t *testing.T) {
	for edition := practice.First; edition <= practice.Latest; edition++ {
		w := folderOf(t, edition)
		for _, pattern := range []string{"*_test.go", "2*", editionFile} {
			remove(t, w, pattern)
			if err := w.addMissingFiles(w.Edition()); err != nil || w.Edition() != edition {
				t.Fatalf("without %s: edition %d, %v; want %d", pattern, w.Edition(), err, edition)
			}
			wantFiles(t, w.Dir, edition.Files())
		}
	}
}

func TestNewContractsKeepTheLearnersLines(t *testing.T) {
	const (
		before = "package p\n\n// Pay pays.\nfunc (w *W) Pay() {}\n\ntype W int\n"
		after  = "package p\n\n// Pay pays once.\nfunc (w *W) Pay() {}\n\n// W is new.\ntype W int\n"
		mine   = "package p\n\ntype W bool\n\n// Pay pays.\n// Mine.\nfunc (x W) Pay() { f() }\n\nfunc Pay() {}\n"
		merged = "package p\n\n// W is new.\ntype W bool\n\n" +
			"// Pay pays once.\n// Mine.\nfunc (x W) Pay() { f() }\n\nfunc Pay() {}\n"
	)
	crlf := strings.NewReplacer("\n", "\r\n").Replace
	for source, want := range map[string]string{mine: merged, merged: merged, crlf(mine): crlf(merged), "oops": "oops"} {
		got := withNewContracts(source, before, after)
		if got != want {
			t.Errorf("withNewContracts(%q) = %q, want %q", source, got, want)
		}
	}
}

func TestUpgradeRefusesAnOldLab(t *testing.T) {
	w := folderOf(t, practice.First)
	write(t, filepath.Join(w.Dir, "go.mod"), "replace redislab => "+t.TempDir())
	if _, err := w.Upgrade(t.Context()); err == nil || !strings.Contains(err.Error(), "git pull") {
		t.Errorf("Upgrade: %v, want the advice to get newer source code", err)
	}
}

func TestUpgradeLosesNothing(t *testing.T) {
	testset.All.Only(t)
	w, all := open(t, folderOf(t, practice.First).Dir), practice.Exercises()
	before := practice.First.Files()
	before[all[0].File] = all[0].Solution() + "\n// My note.\n"
	before["setup_test.go"] += "\nfunc myHelper() {}\n"
	before[progressFile] = "pipeline\nretry\n"
	for name, text := range before {
		write(t, filepath.Join(w.Dir, name), text)
	}
	write(t, filepath.Join(w.Dir, "my_test.go"), "package shop\n\nvar _ = myHelper\n")
	if _, err := w.Upgrade(t.Context()); err == nil || !strings.Contains(err.Error(), "undefined: myHelper") {
		t.Errorf("Upgrade: %v, want a refusal that names the helper", err)
	}
	wantFiles(t, w.Dir, before)

	remove(t, w, "my_test.go")
	got, err := w.Upgrade(t.Context())
	want := Upgraded{filepath.Join(w.Dir, "_edition1"), []string{"setup_test.go"}, []string{"03_retry.go"}}
	if !reflect.DeepEqual(got, want) || err != nil || w.Edition() != practice.Latest {
		t.Fatalf("Upgrade = %v, %v, to edition %d; want %v", got, err, w.Edition(), want)
	}
	after := practice.Files()
	after[all[0].File], after[progressFile] = before[all[0].File], "pipeline\n"
	wantFiles(t, w.Dir, after)
	wantFiles(t, got.Backup, before)
}

// A learner's code may mix the editions: they keep it in an upgrade, and an old folder shows the latest solutions.
func TestEditionsFitEachOther(t *testing.T) {
	testset.Release.Only(t)
	for edition := practice.First; edition < practice.Latest; edition++ {
		t.Run(fmt.Sprint(edition), func(t *testing.T) { checkFitsLatest(t, edition) })
	}
}

func checkFitsLatest(t *testing.T, edition practice.Edition) {
	old, latest := open(t, folderOf(t, edition).Dir), open(t, t.TempDir())
	var fitting, others []practice.Exercise
	for _, ex := range edition.Exercises() {
		write(t, latest.Path(ex), read(t, old.Path(ex)))
		if edition.FitsSolution(ex) {
			fitting = append(fitting, ex)
			write(t, old.Path(ex), ex.Solution())
		} else {
			others = append(others, ex)
		}
	}
	if _, err := latest.tryOut(t.Context(), nil); err != nil {
		t.Errorf("the old starters with the latest tests: %v", err)
	}
	_, err := old.RunEach(t.Context(), fitting, func(ex practice.Exercise, a Attempt) {
		if a.Outcome != Passed {
			t.Errorf("the latest %s with the old tests: %s: %q", ex.File, a.Verdict(), a.Output)
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, ex := range others {
		write(t, old.Path(ex), ex.Solution())
		if a, err := old.Run(t.Context(), ex); a.Outcome == Passed || err != nil {
			t.Errorf("the latest %s: %s, %v; want it to need the upgrade", ex.File, a.Verdict(), err)
		}
		write(t, old.Path(ex), edition.Files()[ex.File])
	}
}
