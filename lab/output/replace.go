package output

import (
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"redislab/node/files"
)

// tempPrefix begins the name of a file that is still being written.
const tempPrefix = ".redislab-temp-"

// Replace writes a file so that a crash, a power cut or a full disk leaves either its old content or the new one.
// It doesn't look at what it replaces. A perm of 0 leaves the mode to the umask.
func Replace(path string, data []byte, perm fs.FileMode) error {
	temp, err := createBeside(path, perm)
	if err != nil {
		return err
	}
	if perm != 0 {
		_ = temp.Chmod(perm) // some file systems have no permissions
	}
	_, err = temp.Write(data)
	if err == nil {
		err = syncFile(temp)
	}
	if err = errors.Join(err, temp.Close()); err == nil { // Windows can't rename an open file
		err = files.Rename(temp.Name(), path)
	}
	if err != nil {
		_ = files.Remove(temp.Name()) // the first error says more
		return err
	}
	if dir, err := os.Open(filepath.Dir(path)); err == nil {
		_ = errors.Join(dir.Sync(), dir.Close()) // not every system can sync a folder
	}
	return nil
}

// syncFile syncs a file, if its file system can.
func syncFile(f *os.File) error {
	if err := f.Sync(); !errors.Is(err, errors.ErrUnsupported) {
		return err
	}
	return nil
}

// createBeside creates a temporary file in the folder of path.
func createBeside(path string, perm fs.FileMode) (*os.File, error) {
	if perm == 0 {
		perm = 0o666
	}
	dir, _ := filepath.Split(path)
	return os.OpenFile(dir+tempPrefix+rand.Text(), os.O_WRONLY|os.O_CREATE|os.O_EXCL, perm)
}

// RemoveUnfinished removes what programs have left in a folder when they were killed during [Replace]. It spares files
// younger than a minute, because a program may still write them.
func RemoveUnfinished(dir string) {
	entries, _ := os.ReadDir(dir) // what can't be found or removed does no harm
	for _, e := range entries {
		if !strings.HasPrefix(e.Name(), tempPrefix) {
			continue
		}
		if info, err := e.Info(); err == nil && time.Since(info.ModTime()) > time.Minute {
			_ = files.Remove(filepath.Join(dir, e.Name()))
		}
	}
}
