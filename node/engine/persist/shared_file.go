package persist

import "sync/atomic"

// sharedFile is a file that stays open until its last user has released it. Background jobs run in any order, so the
// one that retires an increment may end before an earlier fsync of that increment has begun.
type sharedFile struct {
	File
	users atomic.Int32
}

// share returns f with the caller as its only user.
func share(f File) *sharedFile { return (&sharedFile{File: f}).retain() }

// retain adds a user, and returns f.
func (f *sharedFile) retain() *sharedFile {
	f.users.Add(1)
	return f
}

// release removes a user, and closes the file after the last one. It needs no lock.
func (f *sharedFile) release() {
	if f.users.Add(-1) == 0 {
		_ = f.Close() // an fsync reports what hasn't reached the disk
	}
}
