//go:build unix

package files_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"redislab/node/base/files"
)

func TestReplaceHonoursUmask(t *testing.T) {
	path := filepath.Join(t.TempDir(), "file")
	defer syscall.Umask(syscall.Umask(0))
	for _, c := range []struct {
		umask int
		opts  files.ReplaceOptions
		want  fs.FileMode
	}{
		{0o002, files.ReplaceOptions{}, 0o664},
		{0o077, files.ReplaceOptions{Perm: 0o644}, 0o600},
		{0o022, files.ReplaceOptions{Perm: files.Private}, 0o600},
		{0o077, files.ReplaceOptions{Perm: 0o664, IgnoreUmask: true}, 0o664},
		{0o027, files.ReplaceOptions{IgnoreUmask: true}, 0o640},
	} {
		syscall.Umask(c.umask)
		if err := files.Replace(path, strings.NewReader("text"), c.opts); err != nil {
			t.Fatal(err)
		}
		info, err := os.Stat(path)
		if err != nil {
			t.Fatal(err)
		}
		if got := info.Mode().Perm(); got != c.want {
			t.Errorf("umask %03o, %+v: mode = %v, want %v", c.umask, c.opts, got, c.want)
		}
	}
}
