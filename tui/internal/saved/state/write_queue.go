package state

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"syscall"
	"time"

	"redislab/lab/base/clock"
	"redislab/lab/base/output"
	"redislab/lab/say"
)

// WriteQueue writes state files. What it can't write, because the disk is full or for another reason, stays in memory until it can. All stores of
// a program share one WriteQueue, so a student who logs in again finds everything. It is safe for concurrent use, and the zero value is ready.
type WriteQueue struct {
	// OnErrorChange is called with the reason when something can't be written, and with nil when everything is written again. It may be nil, and
	// must not use the WriteQueue.
	OnErrorChange func(reason error)

	mu            sync.Mutex
	pendingByPath map[string]*pendingWrite // by path
	write         writeFunc                // nil except in tests
	replace       func(path string) error  // likewise
}

type writeFunc func(*os.File, []byte) (int, error)

// pendingWrite is what a file lacks. Only one of the first three fields is set.
type pendingWrite struct {
	attempts []Attempt             // of a record
	changes  []func(*progressFile) // of a progress file
	content  []byte                // of any other file
	err      error                 // why the last write failed
}

// IsDiskFull reports whether an error means that there is no room on a disk.
func IsDiskFull(err error) bool {
	const handleDiskFull, diskFull = 39, 112 // on Windows
	code, _ := errors.AsType[syscall.Errno](err)
	return code == syscall.ENOSPC || code == syscall.EDQUOT || runtime.GOOS == "windows" && (code == handleDiskFull || code == diskFull)
}

// ReplaceFile replaces a file that holds no secret, now or as soon as possible.
func (b *WriteQueue) ReplaceFile(path string, content []byte) {
	_ = b.add(path, func(u *pendingWrite) { u.content = content }) // Changed has the error
}

// add changes what a file lacks, and tries to write it.
func (b *WriteQueue) add(path string, change func(*pendingWrite)) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	defer b.notifyChange(len(b.pendingByPath))
	if b.pendingByPath == nil {
		b.pendingByPath = map[string]*pendingWrite{}
	}
	if b.pendingByPath[path] == nil {
		b.pendingByPath[path] = &pendingWrite{}
	}
	change(b.pendingByPath[path])
	if err := b.writePending(path); err != nil {
		return say.Errorf("progress is not saved yet, but kept in memory: %w", "进度尚未保存，暂存在内存中：%w", err)
	}
	return nil
}

// pendingFor returns what a file lacks. The caller holds mu.
func (b *WriteQueue) pendingFor(path string) pendingWrite {
	return *cmp.Or(b.pendingByPath[path], &pendingWrite{})
}

// notifyChange calls OnErrorChange if the first file has begun to wait, or the last one was written. The caller holds mu.
func (b *WriteQueue) notifyChange(waitedBefore int) {
	if b.OnErrorChange != nil && (waitedBefore == 0) != (len(b.pendingByPath) == 0) {
		b.OnErrorChange(b.firstError())
	}
}

func (b *WriteQueue) pendingPaths() []string { return slices.Sorted(maps.Keys(b.pendingByPath)) }

// firstError returns why the first file can't be written, or nil. The caller holds mu.
func (b *WriteQueue) firstError() error {
	if len(b.pendingByPath) == 0 {
		return nil
	}
	return b.pendingByPath[b.pendingPaths()[0]].err
}

// Err returns why something is not written yet, or nil if everything is.
func (b *WriteQueue) Err() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.firstError()
}

// Flush tries to write everything, and then returns what Err does.
func (b *WriteQueue) Flush() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	defer b.notifyChange(len(b.pendingByPath))
	for _, path := range b.pendingPaths() {
		_ = b.writePending(path) // reason has the error
	}
	return b.firstError()
}

// retryInterval is the time between two tries to write.
const retryInterval = 2 * time.Second

// RetryLoop calls Flush regularly until ctx ends.
func (b *WriteQueue) RetryLoop(ctx context.Context) {
	for (clock.Wall{}).Sleep(ctx, retryInterval) == nil {
		_ = b.Flush() // OnErrorChange has the error
	}
}

// writePending writes what a file lacks. The caller holds mu.
func (b *WriteQueue) writePending(path string) error {
	u := b.pendingByPath[path]
	if u.err = rootCause(b.writeFile(path, u)); u.err == nil {
		delete(b.pendingByPath, path)
	}
	return u.err
}

func (b *WriteQueue) writeFile(path string, u *pendingWrite) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil { // a full disk may have had no room for it
		return err
	}
	if u.attempts != nil {
		return appendLines(path, u.encodeAttempts(), b.writer())
	}
	content, err := u.fullContent(path)
	if err != nil {
		return err
	}
	if b.replace != nil {
		return b.replace(path)
	}
	return output.Replace(path, content, u.perm())
}

func (b *WriteQueue) writer() writeFunc {
	if b.write == nil {
		return (*os.File).Write
	}
	return b.write
}

// rootCause removes the name of a temporary file from an error, and puts the usual cause into words that both languages have.
func rootCause(err error) error {
	if IsDiskFull(err) {
		return errDiskFull
	}
	if code, ok := errors.AsType[syscall.Errno](err); ok {
		return code
	}
	return err
}

var errDiskFull = say.Errorf("the disk is full", "磁盘已满")

func (u *pendingWrite) perm() fs.FileMode {
	if u.changes != nil {
		return 0o600
	}
	return 0 // left to the umask
}

// encodeAttempts returns the attempts as lines of a record.
func (u *pendingWrite) encodeAttempts() (lines []byte) {
	for _, a := range u.attempts {
		line, _ := json.Marshal(a) // fails only for a year beyond 9999
		lines = append(append(lines, line...), '\n')
	}
	return lines
}

// fullContent returns the content that a file should have.
func (u *pendingWrite) fullContent(path string) ([]byte, error) {
	switch {
	case u.attempts != nil:
		old, err := os.ReadFile(path)
		if _, missing := os.Stat(path); missing == nil && err != nil {
			return nil, err
		}
		return append(repaired(old), u.encodeAttempts()...), nil
	case u.changes != nil:
		doc, err := u.updatedProgress(path)
		if err != nil && !errors.Is(err, errDamaged) { // a newer redislab may have written the file, and this version would lose data that it doesn't know
			return nil, err
		}
		doc.Version = formatVersion
		content, err := json.MarshalIndent(doc, "", "  ")
		return append(content, '\n'), err
	}
	return u.content, nil
}

// updatedProgress reads a progress file and applies the changes. It reads the file each time, so that two running programs don't undo each other's
// changes.
func (u pendingWrite) updatedProgress(path string) (progressFile, error) {
	doc, err := readProgress(path)
	for _, change := range u.changes {
		change(&doc)
	}
	return doc, err
}
