package repo

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// Go ignores -X, -gcflags and patterns for packages that don't exist, so a script's stale path would go unnoticed.
func TestScriptsNameRealPaths(t *testing.T) {
	root := os.DirFS(top)
	scripts := []string{
		"Makefile", ".ci/run", ".ci/system-packages", ".ci/generate", ".ci/lint", ".ci/like-mac", ".ci/one-address",
		".ci/harness/check", ".ci/harness/export", ".github/workflows/ci.yml", ".github/workflows/release.yml",
	}
	for _, script := range scripts {
		for _, name := range missingPaths(root, textOf(t, root, script)) {
			t.Errorf("%s names %s, which doesn't exist", script, name)
		}
	}
}

func TestMissingPathsAreFound(t *testing.T) {
	text := "-X redislab/lab/gone.Stamp -X redislab/lab/view.Name ./lab/... ./tui/gone/... lab/README.md. /usr/lab/x"
	got := missingPaths(os.DirFS(top), text)
	if want := []string{"lab/gone", "tui/gone"}; !slices.Equal(got, want) {
		t.Errorf("missing paths = %q, want %q", got, want)
	}
}

// repositoryPath matches a path below one of the five folders. Its group leaves out a file's extension or a Go name.
var repositoryPath = regexp.MustCompile(
	`(?:redislab/|\./|[^\w./-])((?:docker|exercises|lab|node|tui)(?:/[\w-]+)+)(\.[a-z]+\b)?`)

// missingPaths returns the files and packages that a text names, and that don't exist.
func missingPaths(root fs.FS, text string) (missing []string) {
	for _, m := range repositoryPath.FindAllStringSubmatch(text, -1) {
		name := path.Clean(strings.Join(m[1:], ""))
		if _, err := fs.Stat(root, name); err != nil {
			missing = append(missing, name)
		}
	}
	return missing
}
