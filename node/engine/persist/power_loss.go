package persist

import (
	"errors"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"sync"
	"time"
)

// survivingSize returns how much of a file a power failure leaves: what was synced, and any part of the rest.
func survivingSize(synced, size int, r *rand.Rand) int { return synced + r.IntN(size-synced+1) }

// writebackDelay is how long Linux keeps written data in memory at most when nobody syncs it: vm.dirty_expire_centisecs.
const writebackDelay = 30 * time.Second

// PageCache is the operating system's FS, for files that are only appended to. It never waits for the disk. Instead it notes what would
// not be on the disk yet, so that LosePower can take that away.
type PageCache struct {
	OS
	now func() time.Time

	mu    sync.Mutex
	dirty map[string]*dirtyTail // by the file's name
}

// dirtyTail is the end of a file that is not on the disk.
type dirtyTail struct {
	size  int
	since time.Time
}

// NewPageCache returns a PageCache on a clock.
func NewPageCache(now func() time.Time) *PageCache {
	return &PageCache{OS: OS{NoSync: true}, now: now, dirty: map[string]*dirtyTail{}}
}

// OpenFile implements FS.
func (c *PageCache) OpenFile(name string, flag int, perm fs.FileMode) (File, error) {
	f, err := c.OS.OpenFile(name, flag, perm)
	if err != nil {
		return nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.dirty[name] == nil {
		c.dirty[name] = &dirtyTail{}
	}
	return cachedFile{f, c.dirty[name], c}, nil
}

// Rename implements FS.
func (c *PageCache) Rename(from, to string) error {
	if err := c.OS.Rename(from, to); err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if delete(c.dirty, to); c.dirty[from] != nil {
		c.dirty[to] = c.dirty[from]
	}
	delete(c.dirty, from)
	return nil
}

// Remove implements FS.
func (c *PageCache) Remove(name string) error {
	c.mu.Lock()
	delete(c.dirty, name)
	c.mu.Unlock()
	return c.OS.Remove(name)
}

type cachedFile struct {
	File
	tail  *dirtyTail
	cache *PageCache
}

func (f cachedFile) Write(p []byte) (int, error) {
	n, err := f.File.Write(p)
	now := f.cache.now()
	f.cache.mu.Lock()
	defer f.cache.mu.Unlock()
	if f.tail.size == 0 || now.Sub(f.tail.since) >= writebackDelay {
		*f.tail = dirtyTail{since: now}
	}
	f.tail.size += n
	return n, err
}

func (f cachedFile) Sync() error {
	f.cache.mu.Lock()
	defer f.cache.mu.Unlock()
	f.tail.size = 0
	return nil
}

// LosePower changes the files as a power failure does, and returns how many bytes are lost. Nobody may be writing. Each file keeps a
// part of what was not synced, as r decides. With torn, it keeps its length instead, and all of these bytes read as zeros: the file system had
// recorded the length, but not the data.
func (c *PageCache) LosePower(r *rand.Rand, torn bool) (lost int64, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	defer clear(c.dirty)
	for _, name := range slices.Sorted(maps.Keys(c.dirty)) {
		size, statErr := fileSize(c.OS, name)
		tail := c.dirty[name]
		if statErr != nil || tail.size == 0 || c.now().Sub(tail.since) >= writebackDelay {
			continue // it was removed, or written to the disk meanwhile
		}
		kept := max(0, int(size)-tail.size)
		if !torn {
			kept = survivingSize(kept, int(size), r)
		}
		lost += size - int64(kept)
		if err = errors.Join(err, os.Truncate(name, int64(kept))); torn {
			err = errors.Join(err, os.Truncate(name, size))
		}
	}
	return lost, err
}
