package product

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
)

// Mark is the last line of a copy of redislab-node that `redislab programs` wrote. Systems ignore what follows a program's code, and cp
// keeps it, so the copy needs no other file and no environment variable.
//
// The signature that Go gives a program for macOS covers only the bytes before it, so its hashes stay valid. The strict
// validation of codesign refuses trailing bytes, though: a copy can't be signed again.
type Mark struct {
	Name   string // the program that the copy stands in for, such as "redis-cli"
	Speaks string // the name of a version, such as "7.2"
}

// String returns the text to append to the program. Later releases must still recognize it, or they won't replace the file.
func (m Mark) String() string {
	return fmt.Sprintf("\nredislab programs: %s speaks %s\n", m.Name, m.Speaks)
}

var markPattern = regexp.MustCompile(`\nredislab programs: (\S+) speaks (\S+)\n$`)

const maxMarkSize = 128

// ReadMark returns the mark of a file. A file that can't be read has none.
func ReadMark(path string) (m Mark, found bool) {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() { // opening a named pipe would block
		return m, false
	}
	file, err := os.Open(path)
	if err != nil {
		return m, false
	}
	defer file.Close()
	tail := make([]byte, min(info.Size(), maxMarkSize))
	n, _ := file.ReadAt(tail, info.Size()-int64(len(tail))) // a short read matches nothing
	words := markPattern.FindStringSubmatch(string(tail[:n]))
	if words == nil {
		return m, false
	}
	return Mark{Name: words[1], Speaks: words[2]}, true
}

// ErrNotReal is wrapped in the error of [LookReal] if it finds only programs with a [Mark].
var ErrNotReal = errors.New("written by redislab programs, not real Redis")

// LookReal is like exec.LookPath, but skips programs with a [Mark]. If there are no others, it returns the first of them and [ErrNotReal].
func LookReal(name string) (string, error) {
	first, err := exec.LookPath(name)
	if _, marked := ReadMark(first); err != nil || !marked {
		return first, err
	}
	if filepath.Base(name) == name {
		for _, dir := range filepath.SplitList(os.Getenv("PATH")) {
			if !filepath.IsAbs(dir) { // exec.LookPath refuses these too
				continue
			}
			path, err := exec.LookPath(filepath.Join(dir, name))
			if _, marked := ReadMark(path); err == nil && !marked {
				return path, nil
			}
		}
	}
	return first, fmt.Errorf("%s: %w", first, ErrNotReal)
}
