//go:build !unix

package host

import "os"

// sizeIfSame returns the size of the file with that name, if it is still the one that opened describes.
func sizeIfSame(name string, opened os.FileInfo) (size int64, same bool) {
	now, err := os.Stat(name)
	if err != nil {
		return 0, false
	}
	return now.Size(), os.SameFile(now, opened)
}
