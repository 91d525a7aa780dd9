package keptdir

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"redislab/node/base/files"
	"redislab/node/redis/rdb"
)

// fileKind says how a node's file is set aside.
type fileKind int

const (
	leftOut     fileKind = iota
	description          // a configuration, a manifest or the note: it goes with the data
	appendedTo           // a server may write into it
	snapshot             // a server only replaces it, so a link keeps its content
)

const manifestSuffix = ".manifest"

// kindOf goes by a file's content too, since the settings may have named it anything.
func (f Folder) kindOf(name string) (fileKind, error) {
	base, ext := path.Base(name), path.Ext(name)
	if ext == ".aof" || base == f.AOFPrefix {
		if strings.HasPrefix(base, "temp-rewriteaof-") { // the files that it would replace have its data
			return leftOut, nil
		}
		return appendedTo, nil
	}
	head, err := readHead(f.join(name))
	switch {
	case rdb.HasSignature(head) || ext == ".rdb" || name == f.Snapshot:
		return snapshot, err
	case isTemporary(name) && ext != ".incr": // the increment of a first append-only file has writes of its own
		return leftOut, nil
	case ext == ".conf" || ext == manifestSuffix || name == noteName:
		return description, err
	case ext == ".incr" || strings.HasPrefix(string(head), "*"):
		return appendedTo, err
	case errors.Is(err, fs.ErrPermission): // no node of this user wrote it
		return leftOut, nil
	}
	return leftOut, err
}

// isTemporary reports whether a name is like those of the files that a server has yet to finish.
func isTemporary(name string) bool { return strings.HasPrefix(path.Base(name), "temp-") }

func readHead(path string) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }() // it was only read
	return io.ReadAll(io.LimitReader(file, int64(rdb.SignatureLen)))
}

// fileNames returns the regular files in and below a subfolder, also behind links. It doesn't descend from a linked
// subfolder, which may be anywhere.
func (f Folder) fileNames(dir string, descends bool) (names []string, err error) {
	entries, err := os.ReadDir(f.join(dir))
	for _, e := range entries {
		name := path.Join(dir, e.Name())
		info, statErr := os.Stat(f.join(name))
		switch {
		case errors.Is(statErr, fs.ErrNotExist): // a link to nothing
		case statErr != nil:
			return nil, statErr
		case info.Mode().IsRegular():
			names = append(names, name)
		case info.IsDir() && descends:
			below, err := f.fileNames(name, e.IsDir())
			if err != nil && !errors.Is(err, fs.ErrPermission) { // as for lost+found
				return nil, err
			}
			names = append(names, below...)
		}
	}
	return names, err
}

// listing returns the files that are worth setting aside; none if the folder has no data file.
func (f Folder) listing() (map[string]fileKind, error) {
	names, err := f.fileNames(".", true)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	kinds := map[string]fileKind{}
	for _, name := range names {
		kind, err := f.kindOf(name)
		if err != nil {
			return nil, err
		}
		if kind != leftOut {
			kinds[name] = kind
		}
	}
	if !slices.ContainsFunc(names, func(name string) bool { return kinds[name] > description }) {
		return nil, nil
	}
	return kinds, nil
}

// copyTo links or copies the files of a listing.
func (f Folder) copyTo(target Folder, listing map[string]fileKind) error {
	for name, kind := range listing {
		from, to := f.join(name), target.join(name)
		if kind == snapshot && linkFile(from, to) == nil {
			continue
		}
		if err := copyFile(from, to); err != nil {
			return err
		}
	}
	return nil
}

func linkFile(from, to string) error {
	from, err := filepath.EvalSymlinks(from)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(to), 0o755); err != nil {
		return err
	}
	if err := os.Link(from, to); err != nil {
		return err
	}
	return files.SyncDir(filepath.Dir(to))
}

// detachFrom gives each file that is a link to the original's a content of its own.
func (f Folder) detachFrom(original Folder) error {
	names, err := f.fileNames(".", true)
	if err != nil {
		return err
	}
	for _, name := range names {
		ours, _ := os.Stat(f.join(name)) // nil is the same as no other file
		theirs, _ := os.Stat(original.join(name))
		if !os.SameFile(ours, theirs) {
			continue
		}
		if err := copyFile(original.join(name), f.join(name)); err != nil {
			return err
		}
	}
	return nil
}

// copyFile keeps the file's time, and lets nobody read the copy who can't read the original.
func copyFile(from, to string) error {
	source, err := os.Open(from)
	if err != nil {
		return err
	}
	defer func() { _ = source.Close() }() // it was only read
	info, err := source.Stat()
	if err != nil {
		return err
	}
	if err := writeFile(to, source, info.Mode().Perm()|files.Private); err != nil {
		return err
	}
	return os.Chtimes(to, info.ModTime(), info.ModTime())
}

// writeFile also makes the file's folder. perm may be 0 for the usual mode.
func writeFile(name string, content io.Reader, perm fs.FileMode) error {
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		return err
	}
	return files.Replace(name, content, files.ReplaceOptions{Perm: perm})
}
