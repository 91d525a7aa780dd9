package textfile

import (
	"io"
	"io/fs"
	"os"

	"redislab/lab/say"
)

// The size limits of files, in bytes.
const (
	MaxSize    = 1 << 20  // a file that a person writes: a lesson, a plan, a list of keys
	MaxLogSize = 16 << 20 // a file that grows with use: a scenario, a learner's record
)

// CheckSize returns an error if size is above limit, which is a whole number of megabytes.
func CheckSize(size, limit int64) error {
	if size <= limit {
		return nil
	}
	return say.Errorf("larger than the limit of %d MB: check that it is the right file, or split it",
		"超过了 %d MB 的上限：请确认文件是否正确，或把它拆开", limit>>20)
}

// ReadBytes returns the bytes of a file, or an error if it has more than limit. Its errors are like those of [Read].
func ReadBytes(path string, limit int64) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, readError(path, err)
	}
	defer f.Close()
	data, err := ReadAll(f, limit)
	if _, ofSystem := err.(*fs.PathError); ofSystem {
		return nil, readError(path, err)
	}
	if err != nil {
		return nil, say.Errorf("%s: %w", "%s：%w", path, err)
	}
	return data, nil
}

// ReadAll reads an open file of up to limit bytes. It refuses a larger one without reading it, and a pipe once the limit is passed.
func ReadAll(f fs.File, limit int64) ([]byte, error) {
	if info, err := f.Stat(); err == nil && info.Mode().IsRegular() && info.Size() > limit {
		return nil, CheckSize(info.Size(), limit)
	}
	data, err := io.ReadAll(io.LimitReader(f, limit+1))
	if err == nil {
		err = CheckSize(int64(len(data)), limit)
	}
	if err != nil {
		return nil, err
	}
	return data, nil
}
