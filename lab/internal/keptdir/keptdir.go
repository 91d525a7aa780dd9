// Package keptdir guards the data in a folder that outlives its lab. It keeps two labs from sharing a node's folder,
// notes how far each node had got at the end, and keeps the next start from erasing a last copy.
//
//	err := locks.Acquire(nodeFolder)
//	notices, err := keptdir.Protect(dir, nodes) // before any node starts
//	folder.WriteNote(memory)                    // after the node has ended
package keptdir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"redislab/lab/internal/holdings"
)

// Folder is where a node keeps its data.
type Folder struct {
	Path string
	holdings.Layout
}

func (f Folder) fs() fs.FS { return os.DirFS(f.Path) }

func (f Folder) join(name string) string { return filepath.Join(f.Path, filepath.FromSlash(name)) }

// makeNumbered makes a new folder in dir, and returns its path. If the name is taken, it adds -2, -3 and so on.
func makeNumbered(dir, name string) (string, error) {
	path := filepath.Join(dir, name)
	err := os.Mkdir(path, 0o755)
	for n := 2; errors.Is(err, fs.ErrExist); n++ {
		path = filepath.Join(dir, fmt.Sprint(name, "-", n))
		err = os.Mkdir(path, 0o755)
	}
	return path, err
}
