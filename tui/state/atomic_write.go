package state

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"redislab/node/files"
)

// Both ways to write close a file before they rename or shorten it, because Windows allows neither for an open file.

// WriteAtomically writes a file of a state folder in one step, so that a crash or a full disk leaves either the old or the new content.
func WriteAtomically(path string, data []byte, perm fs.FileMode) error {
	return replaceFile(path, data, perm, (*os.File).Write)
}

func replaceFile(path string, data []byte, perm fs.FileMode, write writeFunc) error {
	tmp, err := os.CreateTemp(filepath.Dir(path), tempFilePattern)
	if err != nil {
		return err
	}
	_ = tmp.Chmod(perm) // some file systems have no permissions
	_, err = write(tmp, data)
	if err = errors.Join(err, tmp.Close()); err == nil {
		err = files.Rename(tmp.Name(), path)
	}
	if err != nil {
		return errors.Join(err, os.Remove(tmp.Name()))
	}
	return nil
}

// appendLines appends all lines to a record, or none.
func appendLines(path string, lines []byte, write writeFunc) error {
	if !endsWithNewline(path) {
		if err := repairRecord(path); err != nil {
			return err
		}
	}
	f, err := os.OpenFile(path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	size, err := f.Seek(0, io.SeekEnd)
	if err != nil {
		return errors.Join(err, f.Close())
	}
	n, err := write(f, lines) // a single write, so that the lines of two running programs don't mix
	if err = errors.Join(err, f.Close()); err != nil && n > 0 {
		return errors.Join(err, os.Truncate(path, size))
	}
	return err
}

// endsWithNewline reports whether a file ends with a whole line of JSON in UTF-8.
func endsWithNewline(path string) bool {
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	defer f.Close()
	var end [2]byte
	if _, err = f.Seek(-int64(len(end)), io.SeekEnd); err == nil {
		_, err = io.ReadFull(f, end[:])
	}
	return err == nil && string(end[:]) == "}\n"
}
