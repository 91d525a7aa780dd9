package keptdir

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"syscall"

	"redislab/lab/say"
	"redislab/node/base/process"
)

// Locks are the node folders that one lab uses. The zero value is ready to use, and safe for concurrent use.
type Locks struct {
	mu         sync.Mutex
	held       map[string]*os.File // by the lock file's path
	isReleased bool

	lock func(*os.File) error // nil for process.Lock
}

// Acquire returns an error if another running lab uses a node's folder, which need not exist yet, or if it can't find
// that out. Where the file system says that it has no locks, it succeeds.
//
// The lock file lies beside the folder, since wipe empties that. It stays there: deleting it could give two labs a lock
// each.
func (l *Locks) Acquire(folder string) error {
	if real, err := filepath.EvalSymlinks(folder); err == nil {
		folder = real
	} else if parent, err := filepath.EvalSymlinks(filepath.Dir(folder)); err == nil {
		folder = filepath.Join(parent, filepath.Base(folder))
	}
	path := filepath.Join(filepath.Dir(folder), "."+filepath.Base(folder)+".lock")
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.held[path] != nil || l.isReleased {
		return nil
	}
	file, err := openLockFile(path, folder)
	if err != nil {
		return say.Errorf("can't lock %s against other labs: %w; check its permissions, or name another folder",
			"无法锁定 %s 以防其他实验环境使用：%w；请检查权限，或指定其他文件夹", folder, err)
	}
	if l.lock == nil {
		l.lock = process.Lock
	}
	if err := l.lock(file); err != nil && !isUnsupported(err) {
		_ = file.Close() // it was never written
		return lockError(folder, file.Name(), err)
	}
	if l.held == nil {
		l.held = map[string]*os.File{}
	}
	l.held[path] = file
	return nil
}

// openLockFile opens the file for writing if it may, since NFS locks no other file. Where nobody has been able to
// create the file, as beside a mounted volume, the folder itself takes its place.
func openLockFile(path, folder string) (*os.File, error) {
	file, writeErr := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o644)
	if writeErr == nil {
		return file, nil
	}
	file, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		file, err = os.Open(folder)
	}
	if err != nil {
		return nil, writeErr
	}
	return file, nil
}

func lockError(folder, file string, err error) error {
	if isHeldElsewhere(err) {
		return say.Errorf("another running lab uses %s: end that lab first, or name another folder",
			"另一个运行中的实验环境正在使用 %s：请先结束它，或指定其他文件夹", folder)
	}
	return say.Errorf("can't tell whether another lab uses %s: locking %s: %w; "+
		"check that you can write to it, or move the data to a local disk",
		"无法确定是否有其他实验环境在使用 %s：锁定 %s：%w；请确认你有写入权限，或把数据移到本地磁盘", folder, file, err)
}

// isUnsupported reports whether the file system has no locks. ENOLCK doesn't count: NFS also returns it while its lock
// service is down, and another lab may hold the lock then.
func isUnsupported(err error) bool {
	const windowsInvalidFunction = syscall.Errno(1)
	if runtime.GOOS == "windows" && errors.Is(err, windowsInvalidFunction) {
		return true
	}
	return errors.Is(err, errors.ErrUnsupported)
}

func isHeldElsewhere(err error) bool {
	const windowsLockViolation = syscall.Errno(33)
	if runtime.GOOS == "windows" {
		return errors.Is(err, windowsLockViolation)
	}
	return errors.Is(err, syscall.EWOULDBLOCK)
}

// Release frees all folders for other labs. After that, Acquire does nothing.
func (l *Locks) Release() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, file := range l.held {
		process.Unlock(file)
		_ = file.Close() // it was never written
	}
	l.held, l.isReleased = nil, true
}
