package files

import (
	"cmp"
	"crypto/rand"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
)

// Private is the mode of a file that may hold a password.
const Private fs.FileMode = 0o600

// ReplaceOptions describe the file that replaces another one. The zero value suits most files.
type ReplaceOptions struct {
	// Perm is the mode before the umask; 0 means 0666.
	Perm fs.FileMode
	// IgnoreUmask gives the file exactly Perm. It is for keeping a mode that the user has chosen.
	IgnoreUmask bool
	// TempPrefix and TempSuffix surround the random part of the temporary name. The default prefix is "temp-".
	TempPrefix, TempSuffix string
	// NoSync skips waiting for the disk, for a file that need not survive a power failure.
	NoSync bool
}

// Replace writes a file so that a crash, a power failure or a full disk leaves either its old content or the new one.
// It returns when the new content is on the disk.
func Replace(path string, content io.Reader, opts ReplaceOptions) error {
	r, err := NewReplacement(path, opts)
	if err != nil {
		return err
	}
	defer r.Discard()
	if _, err := io.Copy(r.File, content); err != nil {
		return err
	}
	if err := cmp.Or(r.Sync(), r.Close()); err != nil {
		return err
	}
	if err := r.Rename(); err != nil {
		return err
	}
	return r.SyncDir()
}

// Replacement is a temporary file that is going to replace another file. It offers the steps of [Replace] to a caller
// that has work to do between them: write, Sync, Close, Rename and SyncDir, or Discard after an error.
type Replacement struct {
	*os.File
	target  string
	noSync  bool
	renamed bool
}

// NewReplacement creates an empty temporary file in the folder of path, open for reading and writing.
func NewReplacement(path string, opts ReplaceOptions) (*Replacement, error) {
	const randomLetters = 12
	dir, _ := filepath.Split(path) // not cleaned, because ".." may follow a link
	name := dir + cmp.Or(opts.TempPrefix, "temp-") + rand.Text()[:randomLetters] + opts.TempSuffix
	file, err := os.OpenFile(name, os.O_RDWR|os.O_CREATE|os.O_EXCL, cmp.Or(opts.Perm, 0o666))
	if err != nil {
		return nil, err
	}
	if opts.IgnoreUmask && opts.Perm != 0 {
		_ = file.Chmod(opts.Perm) // some file systems have no permissions
	}
	return &Replacement{File: file, target: path, noSync: opts.NoSync}, nil
}

// Sync waits until the content is on the disk, if the file system can tell.
func (r *Replacement) Sync() error {
	if r.noSync {
		return nil
	}
	if err := r.File.Sync(); !errors.Is(err, errors.ErrUnsupported) {
		return err
	}
	return nil
}

// Rename gives the file its final name. If [Strict], the caller must have closed it.
func (r *Replacement) Rename() error {
	err := Rename(r.Name(), r.target)
	r.renamed = err == nil
	return err
}

// SyncDir waits until the final name is on the disk. Until then, a power failure may bring the old file back.
func (r *Replacement) SyncDir() error {
	if r.noSync {
		return nil
	}
	dir, _ := filepath.Split(r.target)
	return SyncDir(cmp.Or(dir, "."))
}

// Discard closes the file, and removes it unless Rename has succeeded. It may be deferred.
func (r *Replacement) Discard() {
	_ = r.Close() // it may be closed already
	if !r.renamed {
		_ = Remove(r.Name()) // the error that led here says more
	}
}
