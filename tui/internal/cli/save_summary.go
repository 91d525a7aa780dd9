package cli

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"redislab/lab/base/textfile"
	"redislab/lab/say"
)

// maxSummaries limits the summaries in a folder, so that a student can't fill the teacher's disk.
const maxSummaries = 99

// saveSummary writes the summary of the path to the first folder that accepts it, and returns the file's absolute name. If none
// does, it returns the first folder's error.
func saveSummary(markdown string, folders ...string) (file string, first error) {
	for _, dir := range folders {
		file, err := saveNewFile(dir, markdown)
		if err == nil {
			return filepath.Abs(file)
		}
		first = cmp.Or(first, err)
	}
	return "", first
}

// saveNewFile never changes an existing file and leaves no partial one. If a summary with the same text exists, it returns that file.
func saveNewFile(dir, markdown string) (string, error) {
	for n := 1; n <= maxSummaries; n++ {
		file := filepath.Join(dir, fmt.Sprintf("redislab-summary-%d.md", n))
		f, err := os.OpenFile(file, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
		if errors.Is(err, fs.ErrExist) {
			if old, err := textfile.ReadBytes(file, textfile.MaxSize); err == nil && string(old) == markdown {
				return file, nil
			}
			continue
		}
		if err != nil {
			return "", err
		}
		_, err = f.WriteString(markdown)
		if err = errors.Join(err, f.Close()); err != nil {
			return "", errors.Join(err, os.Remove(file))
		}
		return file, nil
	}
	return "", say.Errorf("the folder already has %d summaries", "文件夹里已有 %d 份总结", maxSummaries)
}
