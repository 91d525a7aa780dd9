// Package logfile finds the files to which a node logs, whatever its configuration calls them.
//
//	h.Add(logfile.Resolve(labDir, nodeDir, "./", "8002.log"))
package logfile

import (
	"os"
	"path/filepath"
	"slices"
	"sync"

	"redislab/lab/base/textfile"
)

// Resolve returns the file that the directives dir and logfile name for a node that starts in nodeDir. It returns "" unless that is a
// regular file inside labDir, or can become one.
func Resolve(labDir, nodeDir, dir, name string) string {
	path := nodeDir
	for _, step := range []string{dir, name} {
		if filepath.IsAbs(step) {
			path = ""
		}
		path = filepath.Join(path, step)
	}
	root, err1 := filepath.EvalSymlinks(labDir)
	folder, err2 := filepath.EvalSymlinks(filepath.Dir(path))
	inside, err3 := filepath.Rel(root, folder)
	if name == "" || err1 != nil || err2 != nil || err3 != nil || !filepath.IsLocal(inside) {
		return ""
	}
	if info, err := os.Lstat(path); err == nil && !info.Mode().IsRegular() {
		return ""
	}
	return path
}

// History lists the log files of a node's starts. The zero value is empty. It is safe for concurrent use.
type History struct {
	mu    sync.Mutex
	paths []string
	marks map[string]int64 // the sizes of the files at the last Mark
}

// Add makes a file the latest.
func (h *History) Add(path string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.paths = append(slices.DeleteFunc(h.paths, func(p string) bool { return p == path }), path)
}

// All returns the files, the latest last. Before the first start, it returns only fallback.
func (h *History) All(fallback string) []string {
	h.mu.Lock()
	defer h.mu.Unlock()
	if len(h.paths) == 0 {
		return []string{fallback}
	}
	return slices.Clone(h.paths)
}

// Mark makes Recent leave out what the files have now.
func (h *History) Mark(fallback string) {
	marks := map[string]int64{}
	for _, path := range h.All(fallback) {
		if info, err := os.Stat(path); err == nil {
			marks[path] = info.Size()
		}
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.marks = marks
}

// Recent returns the whole lines in the last maxBytes of the latest file, without those before the last Mark.
func (h *History) Recent(fallback string, maxBytes int64) []string {
	path := h.Latest(fallback)
	h.mu.Lock()
	mark := h.marks[path]
	h.mu.Unlock()
	return textfile.ReadEnd(path, mark, maxBytes)
}

// Latest returns the last file of All.
func (h *History) Latest(fallback string) string {
	all := h.All(fallback)
	return all[len(all)-1]
}
