package seal

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"regexp"

	"redislab/node/base/files"
)

var backupName = regexp.MustCompile(`\.redislab-\d+\.bak$`)

// IsBackup reports whether a file has a name that BackUp gives.
func IsBackup(path string) bool { return backupName.MatchString(path) }

// BackUp copies a file to PATH.redislab-1.bak, or the next free number, unless it is missing, empty or [Intact].
// It never saves the same content twice. Only the user can read a copy, which may hold passwords.
func BackUp(path string) error {
	_, err := BackUpNamed(path)
	return err
}

// BackUpNamed is like BackUp, and returns the name of the copy, or "" if the file needs none.
func BackUpNamed(path string) (string, error) {
	content, err := os.ReadFile(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return "", nil
	case err != nil:
		return "", err
	case len(content) == 0 || Check(string(content)) == Intact:
		return "", nil
	}
	for n := 1; ; n++ {
		backup := fmt.Sprintf("%s.redislab-%d.bak", path, n)
		if err := create(backup, content); !errors.Is(err, fs.ErrExist) {
			return backup, err
		}
		earlier, _ := os.ReadFile(backup) // an unreadable file counts as different
		if bytes.Equal(earlier, content) {
			return backup, nil
		}
	}
}

// create writes a whole new file, or none.
func create(path string, content []byte) error {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = file.Write(content)
	if err = errors.Join(err, file.Close()); err != nil {
		return errors.Join(err, files.Remove(path))
	}
	return nil
}
