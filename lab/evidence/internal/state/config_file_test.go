package state

import (
	"path/filepath"
	"slices"
	"testing"

	"redislab/lab/base/lists"
)

func TestConfigFilePaths(t *testing.T) {
	f := ConfigFile{Path: "a/b/redis.conf", Settings: []Setting{
		{Name: "dir", Args: []string{"data"}}, {Name: "include", Args: []string{"base*.conf"}},
		{Name: "logfile", Args: []string{"first"}}, {Name: "logfile", Args: []string{"last"}},
	}}
	got, want := lists.Map(f.Paths("logfile", nil), filepath.ToSlash), []string{"a/b/data/last", "a/data/last"}
	if !slices.Equal(got, want) {
		t.Errorf("got paths %q, want %q", got, want)
	}
	for path, want := range map[string]bool{f.Path: true, "base-1.conf": true, "other.conf": false} {
		if f.Reads(path) != want {
			t.Errorf("Reads(%s): got %v, want %v", path, !want, want)
		}
	}
}
