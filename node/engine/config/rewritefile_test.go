package config

import (
	"os"
	"path/filepath"
	"testing"
)

// TestRewriteKeepsTheMode: a file with passwords that only its owner may read stays so. In Redis everybody can read it then.
func TestRewriteKeepsTheMode(t *testing.T) {
	path := filepath.Join(t.TempDir(), "redis.conf")
	for _, rewrite := range []func(s *Set) error{
		func(s *Set) error { return s.RewriteFile() },
		func(s *Set) error { return s.RewriteSentinel([]SentinelLine{{Text: "sentinel myid x"}}, nil) },
	} {
		for _, mode := range []os.FileMode{0o600, 0o640, 0o644} {
			if err := os.WriteFile(path, []byte("port 7000\n"), mode); err != nil {
				t.Fatal(err)
			}
			if err := os.Chmod(path, mode); err != nil {
				t.Fatal(err)
			}
			s, err := Parse([]string{path}, nil, os.ReadFile)
			if err == nil {
				err = rewrite(s)
			}
			info, statErr := os.Stat(path)
			if err != nil || statErr != nil || info.Mode() != mode {
				t.Errorf("%v became %v: %v, %v; want the same mode", mode, info.Mode(), err, statErr)
			}
		}
		if err := os.Remove(path); err != nil {
			t.Fatal(err)
		}
	}
}
