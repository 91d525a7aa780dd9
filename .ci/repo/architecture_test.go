package repo

import (
	"io/fs"
	"os"
	"regexp"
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
