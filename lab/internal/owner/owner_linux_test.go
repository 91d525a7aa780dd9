package owner

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"redislab/lab/internal/testkit"
)

func TestWritesInto(t *testing.T) {
	dir, err := filepath.EvalSymlinks(t.TempDir())
	testkit.Must(t, err)
	log, err := os.Create(filepath.Join(dir, "log"))
	testkit.Must(t, err)
	child := exec.Command("cat")
	child.Stderr = log
	in, err := child.StdinPipe()
	testkit.Must(t, errors.Join(err, child.Start()))
	testkit.Equal(t, "its folder", writesInto(child.Process.Pid, dir), true)
	testkit.Equal(t, "a prefix of its folder's name", writesInto(child.Process.Pid, dir[:len(dir)-1]), false)
	testkit.Must(t, errors.Join(in.Close(), child.Wait(), log.Close()))
}
