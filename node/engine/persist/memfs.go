package persist

import (
	"errors"
	"io"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync"
	"syscall"
	"time"
)

// Memory is an FS that keeps files in memory and can crash. It stops at a chosen byte: everything before it is written, nothing after it.
// Restart returns what the machine finds when it starts again.
type Memory struct {
	mu              sync.Mutex
	names           map[string]*inode
	durableNames    map[string]*inode // names that are on the disk for certain
	unsyncedChanges []nameChange      // since durableNames was set
	stepsLeft       int64             // steps until the stop, -1 for never
	writeErr        error             // returned by every write, nil when all is well
}

// inode is a file or a directory. A directory never has data.
type inode struct {
	isDir      bool
	data       []byte
	syncedData []byte
}

// nameChange adds or removes the name of a content, or does both to rename it.
type nameChange struct {
	remove, add string
	c           *inode
}

// ErrStopped is returned by every change after the stop.
var ErrStopped = errors.New("the machine has stopped")

// NewMemory returns a file system in which the folder dir exists.
func NewMemory(dir string) *Memory {
	root := &inode{isDir: true}
	return &Memory{names: map[string]*inode{dir: root}, durableNames: map[string]*inode{dir: root}, stepsLeft: -1}
}

// StopAfter stops the machine after the given number of steps. Each byte written is a step, and so is each other change.
func (m *Memory) StopAfter(steps int64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.stepsLeft = steps
}

// Fail makes every write fail, as on a full disk, until it is called with nil.
func (m *Memory) Fail(err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.writeErr = err
}

// Stopped reports whether the machine has stopped.
func (m *Memory) Stopped() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.stepsLeft == 0
}

// Restart returns the files that are left after the stop. A killed process, for which r is nil, leaves everything that it had written. A
// power failure loses some of what was never synced, as r decides: the ends of files, and the latest changes of names.
func (m *Memory) Restart(r *rand.Rand) *Memory {
	m.mu.Lock()
	defer m.mu.Unlock()
	next := &Memory{names: map[string]*inode{}, stepsLeft: -1}
	names := m.names
	if r != nil {
		names = maps.Clone(m.durableNames)
		for _, c := range m.unsyncedChanges[:r.IntN(len(m.unsyncedChanges)+1)] {
			c.apply(names)
		}
	}
	for name, c := range names {
		data := c.data
		if r != nil {
			data = c.afterPowerFailure(r)
		}
		next.names[name] = &inode{isDir: c.isDir, data: append([]byte(nil), data...), syncedData: append([]byte(nil), data...)}
	}
	next.durableNames = maps.Clone(next.names)
	return next
}

// afterPowerFailure returns what a power failure leaves of a file: at least what was synced, unless the file was truncated since.
func (c *inode) afterPowerFailure(r *rand.Rand) []byte {
	if len(c.data) < len(c.syncedData) {
		if r.IntN(2) == 0 {
			return c.syncedData
		}
		return c.data
	}
	return c.data[:survivingSize(len(c.syncedData), len(c.data), r)]
}

func (c nameChange) apply(names map[string]*inode) {
	delete(names, c.remove)
	if c.add != "" {
		names[c.add] = c.c
	}
}

// takeSteps takes up to n steps and returns how many it took.
func (m *Memory) takeSteps(n int64) (done int64, err error) {
	if m.stepsLeft >= 0 && n > m.stepsLeft {
		n, err = m.stepsLeft, ErrStopped
	}
	if m.stepsLeft >= 0 {
		m.stepsLeft -= n
	}
	return n, err
}

func (m *Memory) change(c nameChange) error {
	if _, err := m.takeSteps(1); err != nil {
		return err
	}
	c.apply(m.names)
	m.unsyncedChanges = append(m.unsyncedChanges, c)
	return nil
}

// OpenFile opens a file as os.OpenFile does.
func (m *Memory) OpenFile(name string, flag int, _ fs.FileMode) (File, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	name = filepath.Clean(name)
	c := m.names[name]
	if c == nil {
		if parent := m.names[filepath.Dir(name)]; flag&os.O_CREATE == 0 || parent == nil {
			return nil, &fs.PathError{Op: "open", Path: name, Err: syscall.ENOENT}
		}
		c = &inode{}
		if err := m.change(nameChange{add: name, c: c}); err != nil {
			return nil, err
		}
	}
	if flag&os.O_TRUNC != 0 && len(c.data) > 0 {
		if _, err := m.takeSteps(1); err != nil {
			return nil, err
		}
		c.data = nil
	}
	return &memoryFile{m: m, c: c}, nil
}

// Stat returns the size of a file.
func (m *Memory) Stat(name string) (fs.FileInfo, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	name = filepath.Clean(name)
	c := m.names[name]
	if c == nil {
		return nil, &fs.PathError{Op: "stat", Path: name, Err: syscall.ENOENT}
	}
	return memoryFileInfo{filepath.Base(name), int64(len(c.data)), c.isDir}, nil
}

// Rename renames a file.
func (m *Memory) Rename(from, to string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	from, to = filepath.Clean(from), filepath.Clean(to)
	c := m.names[from]
	if c == nil {
		return &fs.PathError{Op: "rename", Path: from, Err: syscall.ENOENT}
	}
	return m.change(nameChange{remove: from, add: to, c: c})
}

// Remove removes a file.
func (m *Memory) Remove(name string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	name = filepath.Clean(name)
	if m.names[name] == nil {
		return &fs.PathError{Op: "remove", Path: name, Err: syscall.ENOENT}
	}
	return m.change(nameChange{remove: name})
}

// Mkdir creates a directory.
func (m *Memory) Mkdir(name string, _ fs.FileMode) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	name = filepath.Clean(name)
	if m.names[name] != nil {
		return &fs.PathError{Op: "mkdir", Path: name, Err: syscall.EEXIST}
	}
	return m.change(nameChange{add: name, c: &inode{isDir: true}})
}

// SyncDir makes all changes of names so far survive a power failure, in every directory, as a journal does.
func (m *Memory) SyncDir(string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if _, err := m.takeSteps(1); err != nil {
		return err
	}
	m.durableNames, m.unsyncedChanges = maps.Clone(m.names), nil
	return nil
}

type memoryFile struct {
	m   *Memory
	c   *inode
	pos int
}

func (f *memoryFile) Read(p []byte) (int, error) {
	f.m.mu.Lock()
	defer f.m.mu.Unlock()
	if f.pos >= len(f.c.data) {
		return 0, io.EOF
	}
	n := copy(p, f.c.data[f.pos:])
	f.pos += n
	return n, nil
}

// Write appends to the file, whatever the position of Read.
func (f *memoryFile) Write(p []byte) (int, error) {
	f.m.mu.Lock()
	defer f.m.mu.Unlock()
	if f.m.writeErr != nil {
		return 0, f.m.writeErr
	}
	n, err := f.m.takeSteps(int64(len(p)))
	f.c.data = append(f.c.data, p[:n]...)
	return int(n), err
}

func (f *memoryFile) Truncate(size int64) error {
	f.m.mu.Lock()
	defer f.m.mu.Unlock()
	if _, err := f.m.takeSteps(1); err != nil {
		return err
	}
	f.c.data = f.c.data[:size:size]
	return nil
}

func (f *memoryFile) Sync() error {
	f.m.mu.Lock()
	defer f.m.mu.Unlock()
	if _, err := f.m.takeSteps(1); err != nil {
		return err
	}
	f.c.syncedData = f.c.data[:len(f.c.data):len(f.c.data)]
	return nil
}

func (f *memoryFile) Close() error { return nil }

type memoryFileInfo struct {
	name string
	size int64
	dir  bool
}

func (i memoryFileInfo) Name() string       { return i.name }
func (i memoryFileInfo) Size() int64        { return i.size }
func (i memoryFileInfo) IsDir() bool        { return i.dir }
func (i memoryFileInfo) ModTime() time.Time { return time.Time{} }
func (i memoryFileInfo) Sys() any           { return nil }
func (i memoryFileInfo) Mode() fs.FileMode {
	if i.dir {
		return fs.ModeDir | 0o755
	}
	return 0o644
}
