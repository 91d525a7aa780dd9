//go:build unix

package say_test

import (
	"testing"

	"redislab/lab/say"
)

func TestShellPath(t *testing.T) {
	for path, want := range map[string]string{
		"out/场景-1.txt": "out/场景-1.txt", "": "''", "my out": "'my out'", "it's": `'it'\''s'`, "$(x)": "'$(x)'", "~": "'~'", "-x": "./-x",
	} {
		if got := say.ShellPath(path); got != want {
			t.Errorf("ShellPath(%q) = %s, want %s", path, got, want)
		}
	}
}
