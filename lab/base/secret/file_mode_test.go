package secret_test

import (
	"io/fs"
	"testing"

	"redislab/lab/base/secret"
)

func TestFileMode(t *testing.T) {
	for text, want := range map[string]fs.FileMode{
		"topology single requirepass=sesame\n":                  0o600,
		"topology single\n@node-1 CONFIG SET masterauth sesame": 0o600,
		"topology single\n@node-1 SET k v":                      0o644,
	} {
		if got := secret.FileMode(text); got != want {
			t.Errorf("FileMode(%q) = %v, want %v", text, got, want)
		}
	}
}
