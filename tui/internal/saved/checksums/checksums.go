// Package checksums remembers what was written to files that can't hold a checksum themselves, such as CSV files.
//
// Each checksum is kept twice. The copy in the state folder still works after the file was moved. The copy beside the
// file works for another user, machine or container.
package checksums

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"redislab/lab/base/output"
)

// listName is the file that maps the names in its folder to their checksums, in JSON.
const listName = ".redislab-checksums"

var listStart = regexp.MustCompile(`^\{".*":"[0-9a-f]{64}"`)

// Store keeps checksums. It ignores errors, because a missing checksum only makes a file count as edited.
type Store struct {
	StateDir string // "" if there is none
}

// folder has a file for each path, which holds that path's checksum.
func (s Store) folder() string { return filepath.Join(s.StateDir, "checksums") }

// IsUnedited reports whether text, the content of the file at path, was recorded under this or any other name.
func (s Store) IsUnedited(path, text string) bool {
	sum := checksum(text)
	beside := slices.Collect(maps.Values(readList(path)))
	if slices.Contains(beside, sum) {
		return true
	}
	if s.StateDir == "" {
		return false
	}
	entries, _ := os.ReadDir(s.folder())
	return slices.ContainsFunc(entries, func(e os.DirEntry) bool {
		recorded, _ := os.ReadFile(filepath.Join(s.folder(), e.Name()))
		return string(recorded) == sum
	})
}

// Record notes that text was written to path.
func (s Store) Record(path, text string) {
	sum := checksum(text)
	if info, err := os.Lstat(path); err == nil && info.Mode().IsRegular() { // not beside /dev/stdout
		list := readList(path)
		list[filepath.Base(path)] = sum
		encoded, _ := json.Marshal(list)
		_ = output.Save(listPath(path), listStart, string(encoded))
	}
	if s.StateDir != "" && os.MkdirAll(s.folder(), 0o700) == nil {
		absolute, _ := filepath.Abs(path)
		_ = os.WriteFile(filepath.Join(s.folder(), checksum(absolute)), []byte(sum), 0o600)
	}
}

func listPath(beside string) string { return filepath.Join(filepath.Dir(beside), listName) }

// readList never returns nil.
func readList(beside string) (list map[string]string) {
	encoded, _ := os.ReadFile(listPath(beside))
	if json.Unmarshal(encoded, &list) != nil || list == nil {
		return map[string]string{}
	}
	return list
}

func checksum(text string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(text))) }
