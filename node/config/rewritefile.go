package config

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"redislab/node/command"
	"redislab/node/files"
)

// RewriteFile applies CONFIG REWRITE to the file given at the start. The file is replaced in one step, so that a crash leaves the
// old one or the new one. The error's text is Redis's reply without the leading '-'.
func (s *Set) RewriteFile() error { return s.rewriteFile(s.Rewrite) }

// RewriteWhole is like RewriteFile, but also adds lines for directives at their defaults.
func (s *Set) RewriteWhole() error {
	return s.rewriteFile(func(old []byte) []byte {
		r := s.readOld(string(old))
		r.all = true
		return s.rewritten(r, func(*rewriter) {})
	})
}

func (s *Set) rewriteFile(change func(old []byte) []byte) error {
	if s.file == "" {
		return errors.New(command.ErrConfigNoFile)
	}
	if err := ReplaceFile(s.file, s.NoSync, change); err != nil {
		return fmt.Errorf(command.ErrConfigRewriteFailedF, osReason(err))
	}
	return nil
}

// ReplaceFile writes change(old content) to a new file beside path and renames that to path. A missing file counts as empty. The
// new file has the permissions of the old one, because it may contain passwords. With noSync it need not survive a power failure.
func ReplaceFile(path string, noSync bool, change func(old []byte) []byte) (err error) {
	old, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	mode := fs.FileMode(0o644)
	if info, err := os.Stat(path); err == nil {
		mode = info.Mode().Perm()
	}
	tmp, err := os.CreateTemp(filepath.Dir(path), filepath.Base(path)+".*")
	if err != nil {
		return err
	}
	defer func() {
		if err != nil {
			tmp.Close() // a second Close only returns an error
			files.Remove(tmp.Name())
		}
	}()
	if _, err = tmp.Write(change(old)); err != nil {
		return err
	}
	if err = tmp.Chmod(mode); err != nil {
		return err
	}
	if !noSync {
		if err = tmp.Sync(); err != nil {
			return err
		}
	}
	if err = tmp.Close(); err != nil {
		return err
	}
	if err = files.Rename(tmp.Name(), path); err != nil || noSync {
		return err
	}
	return files.SyncDir(filepath.Dir(path))
}
