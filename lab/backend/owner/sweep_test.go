package owner

import (
	"os"
	"path/filepath"
	"testing"

	"redislab/lab/internal/tests/testkit"
)

// Package conformance tests the sweep of a dead lab, which kills processes.
func TestRemoveLeftoversKeepsOtherFiles(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"me-1", "redislab-me", "redislab-other-1"} {
		testkit.Must(t, os.Mkdir(filepath.Join(dir, name), 0o700))
	}
	testkit.Must(t, os.WriteFile(filepath.Join(dir, "redislab-me-1"), nil, 0o600))
	RemoveLeftovers(dir, "me")
	left, _ := os.ReadDir(dir)
	testkit.Equal(t, "entries left", len(left), 4)
	var asked []string
	sweepFolder(dir, func(owner string) bool {
		asked = append(asked, owner)
		return false
	})
	testkit.Match(t, "owners of folders", asked, "[other]")
}
