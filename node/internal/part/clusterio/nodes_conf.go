package clusterio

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

// clusterFile is nodes.conf. The node keeps the file locked while it runs, so that no second node uses the same one.
type clusterFile struct {
	name, path string // the value of the directive, and the path of the file
	noSync     bool   // the file need not survive a power failure
	lockedFile *os.File
	size       int
}

// errClusterSave ends a node that cannot write its nodes.conf: it could not keep the promises that it has given to other nodes.
var errClusterSave = errors.New("Fatal: can't update cluster config file.")

var errClusterLocked = errors.New("another node has locked the cluster config file")

// lock opens and locks the file, or creates it if there is none.
func (f *clusterFile) lock() error {
	file, err := os.OpenFile(f.path, os.O_RDWR|os.O_CREATE, 0o644)
	if err != nil {
		return fmt.Errorf("Can't open %s in order to acquire a lock: %w", f.name, syserr.Plain(err))
	}
	if process.Lock(file) != nil {
		file.Close()
		return errClusterLocked
	}
	f.lockedFile = file
	return nil
}

// open locks and reads the file, or creates it if there is none. A file that cannot be used stays as it is. The
// errors have Redis's words. If there is an image, its state counts instead of the file's.
func (f *clusterFile) open(v version.Version, image *option.Image) (state cluster.State, err error) {
	if err = f.lock(); errors.Is(err, errClusterLocked) {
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
		f.close()
	}
	return state, err
}

// save writes the file. With out.Sync, the text must survive a power failure, so it goes into a new file that replaces the old one.
// Otherwise save overwrites the old file, as Redis does: slots are moved by the thousand, and a new file takes much longer.
func (f *clusterFile) save(out cluster.Save) error {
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
	f.close()
	f.lockedFile = file.File
	return nil
}

// overwrite replaces the old text in a single write. If the lengths differ, the file has empty lines at its end for a moment. A longer
// text takes its space before the write, so that a full disk damages nothing; after a shorter text the rest is cut off.
func (f *clusterFile) overwrite(text []byte) error {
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
func (f *clusterFile) replace(file *files.Replacement, text []byte) error {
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
		f.close()
	}
	if err := file.Rename(); err != nil {
		return fmt.Errorf("Could not rename tmp cluster config file: %w", syserr.Plain(err))
	}
	if err := file.SyncDir(); err != nil {
		return fmt.Errorf("Could not sync cluster config file dir: %w", syserr.Plain(err))
	}
	return nil
}

// close releases the lock.
func (f *clusterFile) close() {
	if f.lockedFile != nil {
		process.Unlock(f.lockedFile)
		f.lockedFile.Close()
		f.lockedFile = nil
	}
}

// CloseNodesConf releases the lock on nodes.conf.
func (sh *Shell) CloseNodesConf() { sh.file.close() }
