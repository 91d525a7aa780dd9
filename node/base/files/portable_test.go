package files_test

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"redislab/node/base/files"
)

func TestReplacingAHeldFile(t *testing.T) {
	for _, strict := range []string{"", "1"} {
		t.Setenv(files.StrictVariable, strict)
		dir := t.TempDir()
		from, to := filepath.Join(dir, "from"), filepath.Join(dir, "to")
		err := errors.Join(os.WriteFile(from, nil, 0o600), os.WriteFile(to, nil, 0o600))
		release := files.Hold(to)
		err = errors.Join(err, files.Rename(from, to), files.SyncDir(dir))
		release()
		files.Unlink(to)
		isLeft := files.Remove(to) == nil
		want := strict != "" || runtime.GOOS == "windows"
		if err != nil || isLeft != want {
			t.Errorf("strict %q: file is left after Unlink = %v, %v; want %v", strict, isLeft, err, want)
		}
		if files.SyncDir(to) == nil && runtime.GOOS != "windows" {
			t.Error("SyncDir of a missing folder = nil, want an error")
		}
	}
}
