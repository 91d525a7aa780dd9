package output

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"redislab/node/base/files"
)

// tempPrefix begins the name of a file that is still being written.
const tempPrefix = ".redislab-temp-"

// Replace writes a file so that a crash, a power cut or a full disk leaves either its old content or the new one.
// It doesn't look at what it replaces. The file gets exactly perm, so pass 0 to leave the mode to the umask.
func Replace(path string, data []byte, perm fs.FileMode) error {
	opts := files.ReplaceOptions{Perm: perm, IgnoreUmask: true, TempPrefix: tempPrefix}
	return files.Replace(path, bytes.NewReader(data), opts)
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
