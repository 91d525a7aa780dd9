package output

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"redislab/lab/base/seal"
)

func TestSealedResultsAreNeverLost(t *testing.T) {
	actions := map[string]func(*File) error{
		"clear": (*File).Clear,
		"write": func(f *File) error { return f.WriteString("result 2\n") },
	}
	for _, c := range []struct {
		old, backup string
		err         error
	}{
		{old: seal.Add("result 1\n")},
		{old: "result 1\n", backup: "result 1\n"},
		{old: seal.Add("result 1\n") + "my note\n", err: ErrRefused},
		{old: seal.Add("another kind\n"), err: ErrRefused},
	} {
		for name, act := range actions {
			path := filepath.Join(t.TempDir(), "out")
			if err := os.WriteFile(path, []byte(c.old), 0o644); err != nil {
				t.Fatal(err)
			}
			file, err := CheckSealed(path, func(text string) bool { return strings.HasPrefix(text, "result") })
			if err == nil {
				err = act(file)
			}
			backup, _ := os.ReadFile(path + ".redislab-1.bak")
			if !errors.Is(err, c.err) || string(backup) != c.backup {
				t.Errorf("%s %q: error %v and backup %q, want %v and %q", name, c.old, err, backup, c.err, c.backup)
			}
		}
	}
}
