package node

import (
	"io/fs"
	"os"
	"path"
	"strings"
	"testing"
)

func TestDocListsEverySubpackage(t *testing.T) {
	doc, err := os.ReadFile("doc.go")
	if err != nil {
		t.Fatal(err)
	}
	seen := map[string]bool{".": true}
	err = fs.WalkDir(os.DirFS("."), ".", func(name string, _ fs.DirEntry, err error) error {
		if path.Base(name) == "testdata" {
			return fs.SkipDir
		}
		if dir := path.Dir(name); path.Ext(name) == ".go" && !seen[dir] {
			seen[dir] = true
			if !strings.Contains(string(doc), "//\t"+dir+" ") {
				t.Errorf("doc.go does not list %s, want a line for every sub-package", dir)
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
