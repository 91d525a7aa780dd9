package keptdir

import (
	"os"
	"path/filepath"
	"runtime"
	"syscall"
	"testing"

	"redislab/lab/internal/tests/testkit"
)

func TestLockIsTakenOnAWritableFile(t *testing.T) {
	locks := Locks{lock: func(f *os.File) error {
		_, err := f.WriteString("x")
		testkit.Match(t, "writing to the lock file", err, "<nil>")
		return nil
	}}
	defer locks.Release()
	testkit.Must(t, locks.Acquire(filepath.Join(t.TempDir(), "node-1")))
}

func TestOnlyUnsupportedLocksCountAsSuccess(t *testing.T) {
	const refusal = "can't tell whether another lab uses …node-1: locking …"
	for errno, want := range map[syscall.Errno]string{
		syscall.ENOTSUP: "<nil>", syscall.ENOSYS: "<nil>",
		syscall.EBADF: refusal, syscall.ENOLCK: refusal, syscall.EIO: refusal,
	} {
		locks := Locks{lock: func(*os.File) error { return errno }}
		testkit.Match(t, errno.Error(), locks.Acquire(filepath.Join(t.TempDir(), "node-1")), want)
		locks.Release()
	}
}

func TestFolderIsLockedIfNoLockFileCanBeMade(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("Windows locks no folders")
	}
	dir := t.TempDir()
	folder := filepath.Join(dir, "node-1")
	testkit.Must(t, os.Symlink("missing/file", filepath.Join(dir, ".node-1.lock"))) // even root can't create it
	var first, second Locks
	defer first.Release()
	defer second.Release()
	testkit.Match(t, "without the folder", first.Acquire(folder), "can't lock …")
	testkit.Must(t, os.Mkdir(folder, 0o755))
	testkit.Must(t, first.Acquire(folder))
	testkit.Match(t, "the second lab", second.Acquire(folder), "another running lab …")
}
