package storage

import (
	"cmp"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"redislab/node/base/files"
	"redislab/node/base/syserr"
	"redislab/node/engine/persist"
)

// The modes of RDB files before the umask, as in Redis.
const (
	savedRDBPerm    = 0o666
	ReceivedRDBPerm = 0o644
)

// CreateTempFile creates a temporary file that is going to replace the RDB file at path.
func CreateTempFile(path string, perm fs.FileMode) (*files.Replacement, error) {
	opts := files.ReplaceOptions{Perm: perm, TempPrefix: tempFilePrefix(filepath.Base(path)), TempSuffix: ".rdb"}
	return files.NewReplacement(path, opts)
}

func tempFilePrefix(name string) string { return fmt.Sprintf("temp-%d-%s.", os.Getpid(), name) }

// RemoveStaleTempFiles removes the temporary files that a killed process left, if it had our process ID. In a container
// the ID is always 1, so the files would pile up.
func (disk *Disk) RemoveStaleTempFiles() {
	entries, _ := os.ReadDir(disk.Dir()) // an unreadable folder is reported when the node writes to it
	rdbPrefix := tempFilePrefix(disk.Directives.String("dbfilename"))
	for _, f := range entries {
		if strings.HasPrefix(f.Name(), rdbPrefix) || strings.HasPrefix(f.Name(), persist.TempBasePrefix()) {
			_ = files.Remove(disk.FilePath(f.Name()))
		}
	}
}

// runWithLockHeld is the place function of SaveFileAtomically for callers that hold the lock throughout.
func runWithLockHeld(rename func() error) error { return rename() }

// SaveFileAtomically lets write fill a temporary file in dir, and then renames it to name. place decides whether and
// when to rename it. The folder is synced after place has returned, so that clients need not wait for that.
func SaveFileAtomically(dir, name string, write func(io.Writer) error, place func(rename func() error) error) error {
	path := filepath.Join(dir, name)
	f, err := CreateTempFile(path, savedRDBPerm)
	if err != nil {
		return fmt.Errorf("Failed opening the temp RDB file in %s for saving: %w", dir, syserr.Plain(err))
	}
	defer f.Discard()
	err = write(f)
	if err == nil {
		err = cmp.Or(f.Sync(), f.Close())
	}
	if err == nil {
		defer files.Hold(path)()
		err = place(f.Rename)
	}
	if err != nil {
		return fmt.Errorf("Write error saving DB on disk: %w", err)
	}
	if err := f.SyncDir(); err != nil {
		return fmt.Errorf("Failed to fsync directory while saving DB: %w", syserr.Plain(err))
	}
	return nil
}
