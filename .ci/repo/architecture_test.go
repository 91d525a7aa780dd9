package repo

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"strings"
	"testing"
)

func TestManualArchitectureNamesRealCode(t *testing.T) {
	root := os.DirFS(top)
	page, err := fs.ReadFile(root, ".github/ARCHITECTURE.md")
	if err != nil {
		t.Fatal(err)
	}
	// A path, perhaps after a function that it holds: "`Exec` in `lab/command.go`".
	mentions := regexp.MustCompile("(?:`(\\w+)` in )?`((?:docker|exercises|lab|node|tui)/[\\w./-]+)`").FindAllStringSubmatch(string(page), -1)
	if len(mentions) == 0 {
		t.Fatal("the page names no paths")
	}
	for _, m := range mentions {
		function, name := m[1], m[2]
		if _, err := fs.Stat(root, name); err != nil {
			t.Errorf("the page names %s: %v", name, err)
		} else if function != "" {
			code, err := fs.ReadFile(root, name)
			if err != nil || !regexp.MustCompile(`(?m)^func (\(.*?\) )?`+function+`\(`).Match(code) {
				t.Errorf("the page says that %s has the function %s, but it doesn't (%v)", name, function, err)
			}
		}
	}
}

func TestDocsListEverySubpackage(t *testing.T) {
	labInternals, err := os.ReadFile(fromTop("lab/internal/README.md"))
	if err != nil {
		t.Fatal(err)
	}
	for _, topFolder := range []string{"docker", "exercises", "lab", "node", "tui"} {
		folder := os.DirFS(fromTop(topFolder))
		doc, err := fs.ReadFile(folder, "doc.go")
		if err != nil {
			t.Fatal(err)
		}
		seen := map[string]bool{".": true}
		err = fs.WalkDir(folder, ".", func(name string, _ fs.DirEntry, err error) error {
			if base := path.Base(name); base == "testdata" || base == "examples" {
				return fs.SkipDir
			}
			if dir := path.Dir(name); path.Ext(name) == ".go" && !seen[dir] {
				seen[dir] = true
				page, list, entry := "doc.go", doc, "//\t"+dir+" "
				if topFolder == "lab" && strings.Contains(dir, "internal/") { // go doc ./lab is for users
					page, list, entry = "lab/internal/README.md", labInternals, "| `"+dir+"` |"
				}
				if !strings.Contains(string(list), entry) {
					t.Errorf("%s/%s does not list %s, want a line for every sub-package", topFolder, page, dir)
				}
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}
