// Package keptdir guards the data in a folder that outlives its lab. It keeps two labs from sharing a node's folder,
// and notes how far each node had got at the end. A start doesn't predict what it will erase: it sets the nodes' files
// aside, and drops that copy only when the masters are seen to have its data.
//
//	err := locks.Acquire(nodeFolder)
//	start, err := keptdir.SetAside(dir, nodes) // before any node starts
//	notices, err := start.Review(masters)      // when the roles have settled
//	start.Confirm()                            // when the user has got the notices
//	folder.WriteNote(ending)                   // after the node has ended
package keptdir

import (
	"io/fs"
	"os"
	"path/filepath"

	"redislab/lab/internal/nodes/holdings"
	"redislab/lab/say"
)

// Folder is where a node keeps its data.
type Folder struct {
	Path string
	holdings.Layout
}

func (f Folder) fs() fs.FS { return os.DirFS(f.Path) }

func (f Folder) join(name string) string { return filepath.Join(f.Path, filepath.FromSlash(name)) }

// HasFiles reports whether the folder has the snapshot or the append-only file that its layout names.
func (f Folder) HasFiles() bool {
	return exists(f.join(f.Snapshot)) || exists(f.join(f.AOFPrefix)) || exists(f.join(f.Manifest()))
}

// Notice tells the user what has become of a node's data. Node is "" if it is about a whole copy.
type Notice struct {
	Node string
	Text say.Text
}
