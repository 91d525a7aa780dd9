package persist

import (
	"io"
	"os"
)

// Truncate cuts the file, and makes writes continue at its new end. On Windows, a file that was opened for appending either may not be cut
// or does not follow its end, depending on the other flags.
func (f osFile) Truncate(size int64) error {
	if err := os.Truncate(f.Name(), size); err != nil {
		return err
	}
	_, err := f.Seek(size, io.SeekStart)
	return err
}
