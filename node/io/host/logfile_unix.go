//go:build unix

package host

import (
	"os"
	"syscall"
)

// sizeIfSame returns the size of the file with that name, if it is still the one that opened describes.
//
// It avoids os.Stat because it runs for each line of a log. Under go test, the go command notes every os.Stat, and resolves the path
// twice more to decide whether it may cache the test's result.
func sizeIfSame(name string, opened os.FileInfo) (size int64, same bool) {
	var now syscall.Stat_t
	before, ok := opened.Sys().(*syscall.Stat_t)
	if !ok || syscall.Stat(name, &now) != nil {
		return 0, false
	}
	return now.Size, now.Dev == before.Dev && now.Ino == before.Ino
}
