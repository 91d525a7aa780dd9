package kept

import (
	"os"
	"path/filepath"
	"time"
)

// Elsewhere is a run of a lesson on another backend. Its nodes can start only there.
type Elsewhere struct {
	Backend string
	Current Checkpoint // none if the nodes were never saved
}

// Elsewhere returns the lesson's last run, if that was on another backend.
func (h *History) Elsewhere() (found Elsewhere, ok bool) {
	root, lesson := filepath.Dir(filepath.Dir(h.dir)), filepath.Base(h.dir)
	backends, _ := os.ReadDir(root) // without the folder, nothing was kept
	latest := h.lastUsed()
	for _, backend := range backends {
		other := History{Lesson: h.Lesson, dir: filepath.Join(root, backend.Name(), lesson)}
		used := other.lastUsed()
		if other.dir != h.dir && used.After(latest) {
			found, latest = Elsewhere{backend.Name(), other.Current()}, used
		}
	}
	return found, found.Backend != ""
}

// lastUsed returns when a lab last began or was saved; the zero time if none ever has.
func (h *History) lastUsed() time.Time {
	info, err := os.Stat(h.path(noteName))
	if err != nil { // exports have no note
		return h.newest().At
	}
	return info.ModTime()
}
