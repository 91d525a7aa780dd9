package keptdir

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"syscall"

	"redislab/lab/say"
	"redislab/node/process"
)

// Locks are the node folders that one lab uses. The zero value is ready to use, and safe for concurrent use.
type Locks struct {
	mu         sync.Mutex
	held       map[string]*os.File // by the lock file's path
	isReleased bool
}

// Acquire returns an error if another running lab uses a node's folder, which need not exist yet. Where the file system
// has no locks, it succeeds.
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
	file, err := os.OpenFile(path, os.O_RDONLY|os.O_CREATE, 0o644)
	if err != nil {
		return nil // if the node can't write there either, it says so itself
	}
	if err := process.Lock(file); isHeldElsewhere(err) {
		_ = file.Close() // it was never written
		return say.Errorf("another running lab uses %s: end that lab first, or name another folder",
			"另一个运行中的实验环境正在使用 %s：请先结束它，或指定其他文件夹", folder)
	}
	if l.held == nil {
		l.held = map[string]*os.File{}
	}
	l.held[path] = file
	return nil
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
