package lab_test

import (
	"io/fs"
	"maps"
	"os"
	"path"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"
)

const maxManualWords = 28_000

func TestManualIsShort(t *testing.T) {
	pages, total := manualWords(t, os.DirFS("..")), 0
	for _, words := range pages {
		total += words
	}
	t.Logf("%d words: %v", total, pages)
	if total > maxManualWords {
		t.Errorf("the manual has %d words, want at most %d: cut what another page, --help or go doc says", total, maxManualWords)
	}
}

func TestManualWordsAreCounted(t *testing.T) {
	page := &fstest.MapFile{Data: []byte("# Title\n\n| cell |\n")}
	got := manualWords(t, fstest.MapFS{
		"README.md": page, ".github/A.md": page, "lab/new/b.md": page,
		"redislab-summary-1.md": page, "bin/README.md": page, "lab/a.go": page, "lab/testdata/a.md": page,
		"exercises/a.en.md": page, "exercises/a.zh.md": page, "exercises/own/examples/README.md": page,
	})
	if want := map[string]int{"README.md": 5, ".github/A.md": 5, "lab/new/b.md": 5}; !maps.Equal(got, want) {
		t.Errorf("words = %v, want %v", got, want)
	}
}

var (
	// The top level is fixed, so anything else there is a user's own, such as a saved summary or an export.
	manualRoots  = regexp.MustCompile(`^(\.|README\.md|\.ci|\.github|docker|exercises|lab|node|tui)(/|$)`)
	notTheManual = regexp.MustCompile(`(/testdata|^exercises/own/examples|\.(en|zh)\.md)$`)
)

// manualWords returns the number of words on each page of the manual, as wc -w counts them.
func manualWords(t *testing.T, root fs.FS) map[string]int {
	t.Helper()
	pages := map[string]int{}
	err := fs.WalkDir(root, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		skip := !manualRoots.MatchString(name) || notTheManual.MatchString(name)
		if skip && d.IsDir() {
			return fs.SkipDir
		}
		if skip || path.Ext(name) != ".md" {
			return nil
		}
		text, err := fs.ReadFile(root, name)
		pages[name] = len(strings.Fields(string(text)))
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return pages
}
