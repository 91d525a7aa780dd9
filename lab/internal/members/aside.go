package members

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"redislab/lab/internal/holdings"
	"redislab/lab/say"
	"redislab/node/files"
)

// AsideName is the subfolder of a lab that keeps files of removed nodes. Later ones end in -2, -3 and so on.
const AsideName = "before-remove"

const (
	pendingPrefix    = ".removing-"      // of a whole copy that is neither kept nor dropped yet
	unfinishedPrefix = ".temp-removing-" // of a copy that is being made or deleted
)

// Source names the data files of a node.
type Source struct {
	ID, Folder string
	Layout     holdings.Layout // the snapshot and the append-only file are both copied, if they exist
}

// Aside is a copy of data files, with a subfolder for each node. Until it is kept or dropped, the next start keeps it.
type Aside struct {
	dir, id string
}

// SetAside copies files into the lab's folder dir, for the removal of the node id. It returns when they are on disk.
func SetAside(dir, id string, sources []Source) (Aside, error) {
	a := Aside{dir, id}
	if err := a.fill(sources); err != nil {
		_ = files.RemoveAll(a.path(unfinishedPrefix)) // the next start tries again
		return a, say.Errorf("copying its files in %s: %w", "在 %s 中复制它的文件：%w", dir, err)
	}
	return a, nil
}

func (a Aside) path(prefix string) string { return filepath.Join(a.dir, prefix+a.id) }

func (a Aside) fill(sources []Source) error {
	const maxTries = 3 // a rewrite may replace the parts of an append-only file meanwhile
	unfinished := a.path(unfinishedPrefix)
	if err := os.MkdirAll(unfinished, 0o755); err != nil {
		return err
	}
	for _, s := range sources {
		target := filepath.Join(unfinished, s.ID)
		err := s.copyTo(target)
		for try := 1; errors.Is(err, fs.ErrNotExist) && try < maxTries; try++ {
			err = s.copyTo(target)
		}
		if err != nil {
			return err
		}
	}
	if err := errors.Join(files.SyncDir(unfinished), files.Rename(unfinished, a.path(pendingPrefix))); err != nil {
		return err
	}
	return files.SyncDir(a.dir)
}

// Drop deletes the copy.
func (a Aside) Drop() error {
	if err := files.Rename(a.path(pendingPrefix), a.path(unfinishedPrefix)); err != nil {
		return err
	}
	return files.RemoveAll(a.path(unfinishedPrefix))
}

// Keep leaves the copy to the user, and returns its folder.
func (a Aside) Keep() string {
	kept := filepath.Join(a.dir, AsideName)
	for n := 2; exists(kept); n++ {
		kept = filepath.Join(a.dir, fmt.Sprint(AsideName, "-", n))
	}
	if files.Rename(a.path(pendingPrefix), kept) != nil {
		return a.path(pendingPrefix)
	}
	return kept
}

// KeepInterruptedCopies keeps and names the copies of removals that the end of an earlier lab has cut short.
func KeepInterruptedCopies(dir string) (notices []Notice) {
	entries, _ := os.ReadDir(dir) // without them, the start fails anyway
	for _, e := range entries {
		if strings.HasPrefix(e.Name(), unfinishedPrefix) {
			_ = files.RemoveAll(filepath.Join(dir, e.Name())) // it only wastes room
		}
		if id, ok := strings.CutPrefix(e.Name(), pendingPrefix); ok {
			text := say.Textf("the last run ended while it removed %s, so some of its keys may be missing; "+
				"its earlier files are in %s",
				"上次运行在移除 %s 的过程中结束，它的部分键可能已缺失；它原来的文件在 %s", id, Aside{dir, id}.Keep())
			notices = append(notices, Notice{id, text})
		}
	}
	return notices
}

// HasFiles reports whether the node has a snapshot or an append-only file.
func (s Source) HasFiles() bool { return len(s.entryFiles()) > 0 }

// entryFiles returns those files that a node opens first, if they exist.
func (s Source) entryFiles() (names []string) {
	for _, name := range []string{s.Layout.Snapshot, s.Layout.AOFPrefix, s.Layout.Manifest()} {
		if name != "" && exists(filepath.Join(s.Folder, name)) {
			names = append(names, name)
		}
	}
	return names
}

func (s Source) copyTo(target string) error {
	if err := s.copyFiles(s.entryFiles(), target); err != nil {
		return err
	}
	if !exists(filepath.Join(target, s.Layout.Manifest())) {
		return nil
	}
	s.Layout.UsesAOF = true
	parts, err := s.Layout.LoadedNames(os.DirFS(target)) // those of the copied manifest
	if err != nil {
		return err
	}
	return s.copyFiles(parts, target)
}

func (s Source) copyFiles(names []string, target string) error {
	for _, name := range names {
		if err := copyFile(filepath.Join(s.Folder, name), filepath.Join(target, name)); err != nil {
			return err
		}
	}
	return nil
}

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
	if err := os.MkdirAll(filepath.Dir(to), 0o755); err != nil {
		return err
	}
	return files.Replace(to, source, files.ReplaceOptions{Perm: info.Mode().Perm()})
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}
