// Package nodesconf locks, reads and writes the file in which a cluster node keeps its state.
package nodesconf

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"redislab/node/base/files"
	"redislab/node/base/process"
	"redislab/node/base/syserr"
	"redislab/node/internal/part/core/option"
	"redislab/node/machine/cluster"
	"redislab/node/redis/version"
)

// File is nodes.conf. The node keeps the file locked while it runs, so that no second node uses the same one.
type File struct {
	name, path string // the value of the directive, and the path of the file
	noSync     bool
	lockedFile *os.File
	size       int
}

// At returns the file at path, which errors call name. With noSync, it need not survive a power failure.
func At(path, name string, noSync bool) File { return File{path: path, name: name, noSync: noSync} }

var errLocked = errors.New("another node has locked the cluster config file")

// lock opens and locks the file, or creates it if there is none.
func (f *File) lock() error {
	file, err := os.OpenFile(f.path, os.O_RDWR|os.O_CREATE, 0o644)
	if err != nil {
		return fmt.Errorf("Can't open %s in order to acquire a lock: %w", f.name, syserr.Plain(err))
	}
	if process.Lock(file) != nil {
		file.Close()
		return errLocked
	}
	f.lockedFile = file
	return nil
}

// Open locks and reads the file, or creates it if there is none. A file that cannot be used stays as it is. The
// errors have Redis's words. If there is an image, its state counts instead of the file's.
func (f *File) Open(v version.Version, image *option.Image) (state cluster.State, err error) {
	if err = f.lock(); errors.Is(err, errLocked) {
		kind := "Redis Cluster"
		if v.IsValkey() {
			kind = "Cluster"
		}
		return state, fmt.Errorf("Sorry, the cluster configuration file %s is already used by a different %s node. "+
			"Please make sure that different nodes use different cluster configuration files.", f.name, kind)
	}
	if err != nil {
		return state, err
	}
	text, err := io.ReadAll(f.lockedFile)
	f.size = len(text)
	if image != nil {
		text = []byte(image.NodesConf)
	}
	if err == nil {
		state, err = cluster.LoadAs(v, text)
	}
	if err != nil {
		f.Close()
	}
	return state, err
}

// Save writes the file. With out.Sync, the text must survive a power failure, so it goes into a new file that replaces
// the old one. Otherwise Save overwrites the old file, as Redis does: slots are moved by the thousand, and a new file
// takes much longer.
func (f *File) Save(out cluster.Save) error {
	if !out.Sync {
		return f.overwrite(out.Text)
	}
	opts := files.ReplaceOptions{Perm: 0o644, TempPrefix: filepath.Base(f.path) + ".tmp-", NoSync: f.noSync}
	file, err := files.NewReplacement(f.path, opts)
	if err != nil {
		return fmt.Errorf("Could not open temp cluster config file: %w", syserr.Plain(err))
	}
	if err := f.replace(file, out.Text); err != nil {
		file.Discard()
		return err
	}
	f.size = len(out.Text)
	if files.Strict() {
		return f.lock()
	}
	f.Close()
	f.lockedFile = file.File
	return nil
}

// overwrite replaces the old text in a single write. If the lengths differ, the file has empty lines at its end for a moment. A longer
// text takes its space before the write, so that a full disk damages nothing; after a shorter text the rest is cut off.
func (f *File) overwrite(text []byte) error {
	emptyLines := func(count int) []byte { return bytes.Repeat([]byte{'\n'}, max(count, 0)) }
	if more := emptyLines(len(text) - f.size); len(more) > 0 {
		if _, err := f.lockedFile.WriteAt(more, int64(f.size)); err != nil {
			_ = f.lockedFile.Truncate(int64(f.size))
			return fmt.Errorf("Failed making room in the cluster config file: %w", syserr.Plain(err))
		}
	}
	_, err := f.lockedFile.WriteAt(append(text[:len(text):len(text)], emptyLines(f.size-len(text))...), 0)
	if err == nil && len(text) < f.size {
		err = f.lockedFile.Truncate(int64(len(text)))
	}
	if err != nil {
		return fmt.Errorf("Failed after writing to the cluster config file: %w", syserr.Plain(err))
	}
	f.size = len(text)
	return nil
}

// replace writes the new file and puts it in the place of the old one. It locks the new file before that, so that
// no other node can take it. Where open files can't be renamed, it closes both, and the caller must lock the file again.
func (f *File) replace(file *files.Replacement, text []byte) error {
	if err := process.Lock(file.File); err != nil {
		return fmt.Errorf("preparing the new cluster config file: %w", err)
	}
	if _, err := file.Write(text); err != nil {
		return fmt.Errorf("Failed after writing to the cluster config file: %w", syserr.Plain(err))
	}
	if err := file.Sync(); err != nil {
		return fmt.Errorf("Could not sync tmp cluster config file: %w", syserr.Plain(err))
	}
	if files.Strict() {
		process.Unlock(file.File)
		file.Close()
		f.Close()
	}
	if err := file.Rename(); err != nil {
		return fmt.Errorf("Could not rename tmp cluster config file: %w", syserr.Plain(err))
	}
	if err := file.SyncDir(); err != nil {
		return fmt.Errorf("Could not sync cluster config file dir: %w", syserr.Plain(err))
	}
	return nil
}

// Close releases the lock.
func (f *File) Close() {
	if f.lockedFile != nil {
		process.Unlock(f.lockedFile)
		f.lockedFile.Close()
		f.lockedFile = nil
	}
}
