package keptdir

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"redislab/node/aof"
	"redislab/node/files"
)

// backUpAll copies the folders of the nodes at risk, and of the masters whose data is about to be replaced.
func backUpAll(risks []risk, backup string) error {
	for _, r := range risks {
		if err := r.node.copyTo(filepath.Join(backup, r.node.ID)); err != nil {
			return err
		}
		if r.kind != masterIsBehind {
			continue
		}
		if err := r.master.copyTo(filepath.Join(backup, r.master.ID)); err != nil {
			return err
		}
	}
	return nil
}

// copyTo copies the folder's files, except for logs and unfinished files.
func (f Folder) copyTo(target string) error {
	return fs.WalkDir(f.fs(), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || strings.HasPrefix(entry.Name(), "temp-") || path.Ext(name) == ".log" {
			return err
		}
		info, err := os.Stat(f.join(name)) // a data file may be a link
		if err != nil || !info.Mode().IsRegular() {
			return nil
		}
		return copyFile(f.join(name), filepath.Join(target, filepath.FromSlash(name)))
	})
}

// replaceData makes the node load the data of another one. Until its last step, the node still has its own.
func (s *starter) replaceData(donor *starter) error {
	parts := donor.data.Files
	if !s.UsesAOF {
		return copyFile(donor.join(parts[0].Name), s.join(s.Snapshot))
	}
	manifest, err := s.emptyManifest()
	if err != nil {
		return err
	}
	for i, part := range parts {
		var target aof.File
		if i == 0 {
			target = manifest.AddBase(s.AOFPrefix, part.IsSnapshot)
		} else {
			target = manifest.AddIncr(s.AOFPrefix)
		}
		if err := copyFile(donor.join(part.Name), s.join(path.Join(s.AOFDir, target.Name))); err != nil {
			return err
		}
	}
	return writeFile(s.join(s.Manifest()), bytes.NewReader(manifest.Append(nil)))
}

// emptyManifest returns a manifest whose new files get other names than the present ones. The node deletes those when
// it starts.
func (f Folder) emptyManifest() (*aof.Manifest, error) {
	text, err := os.ReadFile(f.join(f.Manifest()))
	if errors.Is(err, fs.ErrNotExist) {
		return new(aof.Manifest), nil
	}
	if err != nil {
		return nil, err
	}
	manifest, err := aof.ParseManifest(text)
	if err == nil {
		manifest.RetireIncr(0)
	}
	return manifest, err
}

// copyFile keeps the file's time, which tells a fresh snapshot from a stale one.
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
	if err := writeFile(to, source); err != nil {
		return err
	}
	return os.Chtimes(to, info.ModTime(), info.ModTime())
}

// writeFile replaces a file at once, and returns when it is on the disk.
func writeFile(name string, content io.Reader) error {
	dir := filepath.Dir(name)
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	temp, err := os.OpenFile(filepath.Join(dir, "temp-"+filepath.Base(name)), os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o644)
	if err != nil {
		return err
	}
	_, err = io.Copy(temp, content)
	if err = errors.Join(err, temp.Sync(), temp.Close()); err == nil {
		err = files.Rename(temp.Name(), name)
	}
	if err != nil {
		_ = files.Remove(temp.Name()) // the first error says more
		return err
	}
	return files.SyncDir(dir)
}
