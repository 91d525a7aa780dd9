package state

import (
	"errors"
	"io"
	"os"
)

// appendLines appends all lines to a record, or none. It closes the file before it shortens it, as Windows requires.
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
