package textfile_test

import (
	"io/fs"
	"strings"
	"testing"

	"redislab/lab/textfile"
)

// pipe is a file without a size and without an end.
type pipe struct {
	fs.File
	read int
}

func (p *pipe) Stat() (fs.FileInfo, error) { return nil, fs.ErrInvalid }

func (p *pipe) Read(b []byte) (int, error) {
	p.read += len(b)
	return len(b), nil
}

func TestReadAllStopsAtTheLimit(t *testing.T) {
	var p pipe
	if _, err := textfile.ReadAll(&p, textfile.MaxSize); err == nil || !strings.Contains(err.Error(), "1 MB") || p.read != textfile.MaxSize+1 {
		t.Errorf("error = %v after %d bytes, want the limit", err, p.read)
	}
}
