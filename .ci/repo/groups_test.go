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

// TestManualMapsEveryFolder compares the architecture's tables with what the folders say of themselves.
func TestManualMapsEveryFolder(t *testing.T) {
	m := readModule(t)
	for _, name := range []string{"node", "lab", "tui"} {
		table := "| folder | what it does | packages below it |\n| --- | --- | --- |\n"
		for _, folder := range m.mainFolders(name) {
			table += fmt.Sprintf("| `%s` | %s | %s |\n", folder, m.purposeOf(t, folder), m.namesBelow(folder))
		}
		generatedSection{".github/ARCHITECTURE.md", "folders of " + name, table}.check(t)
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

// mainFolders returns the folders with Go code that lie directly in one of the five, or in its folder internal.
func (m modulePackages) mainFolders(topFolder string) (folders []string) {
	for _, name := range m.names() {
		parts := strings.Split(name, "/")
		if parts[0] != topFolder || len(parts) == 1 {
			continue
		}
		depth := 2
		if parts[1] == "internal" {
			depth = 3
		}
		folders = append(folders, path.Join(parts[:depth]...))
	}
	return slices.Compact(folders)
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
		return words[2]
	}
	readme, _ := os.ReadFile(fromTop(folder + "/README.md")) // a missing file has no such sentence either
	_, sentence, ok := strings.Cut(string(readme), groupSentence)
	if !ok {
		t.Fatalf(`%s needs a README.md with one sentence that begins "This group holds"`, folder)
	}
	return strings.TrimSpace(sentence)
}

// namesBelow lists the packages below a folder, by their last names.
func (m modulePackages) namesBelow(folder string) string {
	var names []string
	for _, name := range m.names() {
		if strings.HasPrefix(name, folder+"/") {
			names = append(names, path.Base(name))
		}
	}
	return strings.Join(names, ", ")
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
