//go:build unix

package output_test

import (
	"io"
	"os"
	"testing"

	"redislab/lab/base/output"
)

func TestWriteFollowsALinkInAnotherFolder(t *testing.T) {
	t.Chdir(t.TempDir())
	must(t, os.Mkdir("dir", 0o700), os.Symlink("target", "dir/link"))
	for _, name := range []string{"", "dir/link"} { // without a name, nothing is written
		f, err := output.Check(name, outputKind)
		must(t, err, f.Write(func(w io.Writer) error {
			_, err := io.WriteString(w, "result")
			return err
		}))
	}
	text, _ := os.ReadFile("dir/target")
	if string(text) != "result" {
		t.Errorf("target = %q, want %q", text, "result")
	}
}
