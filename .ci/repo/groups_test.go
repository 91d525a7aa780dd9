package repo

import (
	"fmt"
	"go/doc"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"testing"
)

// TestManualMapsEveryFolder compares the architecture's lists with what the folders say of themselves.
func TestManualMapsEveryFolder(t *testing.T) {
	m := readModule(t)
	for _, name := range []string{"node", "lab", "exercises", "tui", "docker"} {
		list := ""
		for _, folder := range m.foldersBelow(name) {
			list += fmt.Sprintf("%s- `%s` %s\n", indentOf(folder), folder, m.purposeOf(t, folder))
		}
		generatedSection{".github/ARCHITECTURE.md", "folders of " + name, list}.check(t)
	}
}

// noPromise ends the comment of a package that others can import, although the manual doesn't show it.
const noPromise = "The manual doesn't show this package's names, so it promises nothing."

func TestUnshownPackagesSayThatTheyPromiseNothing(t *testing.T) {
	m, promised := readModule(t), textOf(t, os.DirFS(top), ".ci/promise/names_test.go")
	for _, name := range m.names() {
		p := m[name]
		isLibrary := len(p.files) > 0 && p.files[0].Name.Name != "main"
		isImportable := isLibrary && !strings.Contains(name, "/internal/") && name != "docker/kubernetes" // a module
		isPromised := strings.Contains(promised, `"redislab/`+name+`"`) ||
			name == "exercises/practice/shop" // learners get a copy of its files
		if want := isImportable && !isPromised; strings.Contains(p.comment(), noPromise) != want {
			t.Errorf("%s: its comment should have %q: %t", name, noPromise, want)
		}
	}
}

func TestFoldersStayFew(t *testing.T) {
	for folder, limit := range map[string]int{"node": 10, "tui": 2, "tui/internal": 9, "lab/internal": 8} {
		entries, err := os.ReadDir(fromTop(folder))
		if err != nil {
			t.Fatal(err)
		}
		entries = slices.DeleteFunc(entries, func(e fs.DirEntry) bool { return !e.IsDir() || e.Name() == "testdata" })
		if len(entries) > limit {
			t.Errorf("%s has %d folders, want at most %d: put a new package into a group", folder, len(entries), limit)
		}
	}
}

// foldersBelow returns the packages and groups below a folder, in the order of a tree.
func (m modulePackages) foldersBelow(topFolder string) (folders []string) {
	for name := range m {
		if !strings.HasPrefix(name, topFolder+"/") || !isOnMap(name) {
			continue
		}
		for ; name != topFolder; name = path.Dir(name) {
			if isOnMap(name) {
				folders = append(folders, name)
			}
		}
	}
	slices.SortFunc(folders, func(a, b string) int {
		return slices.Compare(strings.Split(a, "/"), strings.Split(b, "/"))
	})
	return slices.Compact(folders)
}

// isOnMap reports whether a folder needs a sentence. Examples, other modules and folders named internal don't.
func isOnMap(folder string) bool {
	_, err := os.Stat(fromTop(folder + "/go.mod"))
	isExample := strings.Contains(folder, "/examples/")
	return err != nil && !isExample && path.Base(folder) != "internal"
}

// indentOf returns the spaces that put a folder below its group in a Markdown list.
func indentOf(folder string) string {
	return strings.Repeat("  ", strings.Count(strings.ReplaceAll(folder, "/internal/", "/"), "/")-1)
}

// groupSentence begins the sentence in a group's README.md.
const groupSentence = "\nThis group "

// purposeOf returns the sentence in which a package or a group says what it is for, without its subject.
func (m modulePackages) purposeOf(t *testing.T, folder string) string {
	t.Helper()
	if p := m[folder]; p != nil {
		words := strings.SplitN(new(doc.Package).Synopsis(p.comment()), " ", 3)
		if len(words) < 3 {
			t.Fatalf("%s has no package comment", folder)
		}
		return strings.TrimSuffix(strings.TrimSuffix(words[2], "."), ":") + "."
	}
	readme, _ := os.ReadFile(fromTop(folder + "/README.md")) // a missing file has no such sentence either
	_, sentence, ok := strings.Cut(string(readme), groupSentence)
	if !ok {
		t.Fatalf(`%s needs a README.md with one sentence that begins "This group holds"`, folder)
	}
	return strings.TrimSpace(sentence)
}

// comment returns the package's comment.
func (p *goPackage) comment() string {
	for _, f := range p.files {
		if f.Doc != nil {
			return f.Doc.Text()
		}
	}
	return ""
}
