package textfile_test

import (
	"io/fs"
	"strings"
	"testing"

	"redislab/lab/base/textfile"
)

// endlessFile is a file without a size and without an end.
type endlessFile struct {
	fs.File
	bytesRead int
}

func (p *endlessFile) Stat() (fs.FileInfo, error) { return nil, fs.ErrInvalid }

func (p *endlessFile) Read(b []byte) (int, error) {
	p.bytesRead += len(b)
	return len(b), nil
}

func TestReadAllStopsAtTheLimit(t *testing.T) {
	var p endlessFile
	if _, err := textfile.ReadAll(&p, textfile.MaxSize); err == nil || !strings.Contains(err.Error(), "1 MB") || p.bytesRead != textfile.MaxSize+1 {
		t.Errorf("error = %v after %d bytes, want the limit", err, p.bytesRead)
	}
}
