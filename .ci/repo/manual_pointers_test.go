package repo

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

func TestPagesSendOnlyGoReadersToGoDoc(t *testing.T) {
	for _, problem := range misplacedGoDocs(t, os.DirFS(top)) {
		t.Error(problem)
	}
}

func TestCodeNamesRealPages(t *testing.T) {
	for _, problem := range brokenPageNames(t, os.DirFS(top)) {
		t.Error(problem)
	}
}

func TestIndexListsEveryPage(t *testing.T) {
	root := os.DirFS(top)
	var listed []string
	for _, page := range []string{"README.md", "lab/docs/INDEX.md"} { // the first lists the guides
		links, _ := linksAndAnchors(t, root, page)
		for _, link := range links {
			listed = append(listed, path.Join(path.Dir(page), link))
		}
	}
	for _, page := range manualPages(t, root) {
		isOfGroup := strings.Contains(textOf(t, root, page), groupSentence) // the architecture quotes it
		if !isOfGroup && !slices.Contains(listed, page) {
			t.Errorf("lab/docs/INDEX.md has no link to %s", page)
		}
	}
}

func TestBadPointersAreFound(t *testing.T) {
	root := fstest.MapFS{}
	for name, text := range map[string]string{
		"lab/a.go": "// See lab/docs/TESTS.md#go, lab/docs/TESTS.md#gone and lab/GONE.md.\npackage lab\n" +
			"type T int\nfunc (*T) M() {}\nconst C = 1",
		"tui/main.go": "package main\nfunc F() {}\nconst help = `see go doc ./lab`",
		"lab/docs/TESTS.md": "# Go\n`go doc redislab/lab T.M` `go doc redislab/lab.C` `go doc -all redislab/lab`\n" +
			"`go doc redislab/lab` `go doc redislab/lab T.N` `go doc ./tui F` `go doc ./gone T`",
		"tui/CLASS.md":            "```\n# go doc redislab/lab T\n```\n",
		".github/CONTRIBUTING.md": "`go doc ./tui`, or just `go doc`",
	} {
		root[name] = &fstest.MapFile{Data: []byte(text)}
	}
	got := slices.Concat(misplacedGoDocs(t, root), brokenPageNames(t, root))
	want := []string{
		"lab/docs/TESTS.md: go doc redislab/lab names no function or type",
		"lab/docs/TESTS.md: go doc redislab/lab T.N names nothing that the package has",
		"lab/docs/TESTS.md: go doc ./tui F names a program, whose users read the manual",
		"lab/docs/TESTS.md: go doc ./gone T names no package",
		"tui/CLASS.md: go doc redislab/lab T is for readers who write no Go",
		"tui/main.go: go doc ./lab is for readers who write no Go",
		"lab/a.go: lab/docs/TESTS.md#gone has no such heading",
		"lab/a.go: lab/GONE.md is not there",
	}
	if !slices.Equal(got, want) {
		t.Errorf("problems:\n%s\nwant:\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// isForGoProgrammers reports whether a page has sections for readers who write Go.
func isForGoProgrammers(page string) bool {
	return isForContributors(page) || slices.Contains([]string{
		"docker/TESTS.md", "exercises/REFERENCE.md", "lab/docs/EXPLORE.md", "lab/docs/INDEX.md", "lab/docs/SWEEP.md", "lab/docs/TESTS.md",
		"lab/explore/libraries/README.md", "node/README.md",
	}, page)
}

func isForContributors(page string) bool { return strings.HasPrefix(page, ".github/") }

// goDocCommand matches "go doc [-all] PACKAGE [NAME]". Its groups are the flag, the package's folder and the name.
var goDocCommand = regexp.MustCompile(`go doc (-all )?(?:\./|redislab/)([a-z0-9/-]+)(?:[ .]([A-Z]\w*(?:\.\w+)?))?`)

// misplacedGoDocs lists the go doc commands that lead to something other than Go code, or that stand in the pages or
// the program for people who write no Go.
func misplacedGoDocs(t *testing.T, root fs.FS) (problems []string) {
	t.Helper()
	program := slices.DeleteFunc(productionFiles(t, root), func(name string) bool {
		return !strings.HasPrefix(name, "tui/")
	})
	for _, name := range slices.Concat(manualPages(t, root), program) {
		for _, m := range goDocCommand.FindAllStringSubmatch(textOf(t, root, name), -1) {
			if flaw := flawOfGoDoc(t, root, name, m); flaw != "" {
				problems = append(problems, fmt.Sprintf("%s: %s %s", name, m[0], flaw))
			}
		}
	}
	return problems
}

// flawOfGoDoc says what is wrong with a match of goDocCommand in a file, or returns "".
func flawOfGoDoc(t *testing.T, root fs.FS, file string, match []string) string {
	showsAll, folder, name := match[1] != "", match[2], match[3]
	if !isForGoProgrammers(file) {
		return "is for readers who write no Go"
	}
	pkg, names := declaredNames(t, root, folder)
	switch {
	case pkg == "":
		return "names no package"
	case name != "" && !slices.Contains(names, name):
		return "names nothing that the package has"
	case isForContributors(file):
		return ""
	case pkg == "main":
		return "names a program, whose users read the manual"
	case name == "" && !showsAll: // a package's comment alone isn't the place for the details of a page
		return "names no function or type"
	}
	return ""
}

// declaredNames returns the name of the package in a folder, and its top-level names. A method is "Type.Method".
func declaredNames(t *testing.T, root fs.FS, folder string) (pkg string, names []string) {
	t.Helper()
	files, err := fs.Glob(root, folder+"/*.go")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range files {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, textOf(t, root, name), parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		pkg = file.Name.Name
		ast.Inspect(file, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.FuncDecl:
				names = append(names, receiverPrefix(n)+n.Name.Name)
				return false
			case *ast.TypeSpec:
				names = append(names, n.Name.Name)
			case *ast.ValueSpec:
				for _, id := range n.Names {
					names = append(names, id.Name)
				}
			}
			return true
		})
	}
	return pkg, names
}

// receiverPrefix returns "Type." for a method, and "" for a function.
func receiverPrefix(f *ast.FuncDecl) string {
	if f.Recv == nil {
		return ""
	}
	return strings.TrimPrefix(types.ExprString(f.Recv.List[0].Type), "*") + "."
}

// pageName matches a page of the manual as code names it: from the top of the repository, perhaps with an anchor.
var pageName = regexp.MustCompile(`((?:\.github|docker|exercises|lab|node|tui)/(?:[a-z]+/)*[A-Z]+\.md)(?:#([\w-]+))?`)

// brokenPageNames lists the pages and sections that the code names, and that don't exist.
func brokenPageNames(t *testing.T, root fs.FS) (problems []string) {
	t.Helper()
	for _, name := range productionFiles(t, root) {
		text := textOf(t, root, name)
		if !strings.Contains(text, ".md") {
			continue
		}
		for _, m := range pageName.FindAllStringSubmatch(text, -1) {
			if flaw := flawOfLink(t, root, m[1], m[2]); flaw != "" {
				problems = append(problems, fmt.Sprintf("%s: %s %s", name, m[0], flaw))
			}
		}
	}
	return problems
}

// manualPages returns the Markdown files in the repository's folders whose names are in capitals. The others are
// lessons, or a user's own files.
func manualPages(t *testing.T, root fs.FS) []string {
	return slices.DeleteFunc(filesEndingIn(t, root, ".md"), func(name string) bool {
		isPage := name == "README.md" || pageName.FindString(name) == name
		return !isPage
	})
}

func productionFiles(t *testing.T, root fs.FS) []string {
	return slices.DeleteFunc(filesEndingIn(t, root, ".go"), func(name string) bool {
		return strings.HasSuffix(name, "_test.go")
	})
}

func textOf(t *testing.T, root fs.FS, name string) string {
	t.Helper()
	text, err := fs.ReadFile(root, name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
