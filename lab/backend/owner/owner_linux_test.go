package owner

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"redislab/lab/internal/tests/testkit"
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

func TestOnlyAWriterCountsAsAStartingScript(t *testing.T) {
	dir, err := filepath.EvalSymlinks(t.TempDir())
	testkit.Must(t, err)
	node := filepath.Join(dir, "sentinel-1")
	testkit.Must(t, os.Mkdir(node, 0o700))
	for name, c := range map[string]struct {
		cwd      string
		flag     int
		isKilled bool
	}{
		"a script":            {node, os.O_WRONLY | os.O_APPEND, true},
		"a pager":             {node, os.O_RDONLY, false},
		"an editor":           {node, os.O_RDWR, false},
		"a fork from outside": {t.TempDir(), os.O_WRONLY | os.O_APPEND, false},
	} {
		log, err := os.OpenFile(filepath.Join(node, "log"), c.flag|os.O_CREATE, 0o600)
		testkit.Must(t, err)
		child := exec.Command("cat")
		child.Dir, child.ExtraFiles = c.cwd, []*os.File{log}
		in, err := child.StdinPipe()
		testkit.Must(t, errors.Join(err, child.Start()))
		killOrphans(dir)
		testkit.Must(t, errors.Join(in.Close(), log.Close()))
		testkit.Equal(t, name+" is killed", child.Wait() != nil, c.isKilled)
	}
}
