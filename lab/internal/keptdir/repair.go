package keptdir

import (
	"redislab/lab/internal/holdings"
)

// Repair guards the data while a lab repairs its faults.
type Repair struct {
	backup *backup
	loaded map[string]*dataSet
}

// BeforeRepair lets copyData fill a new subfolder of dir. If the lab dies before the copy is dropped or kept, the
// next start reviews it.
func BeforeRepair(dir string, copyData func(path string) error) (*Repair, error) {
	b, err := makeBackup(dir, beforeRepair, copyData)
	return &Repair{b, map[string]*dataSet{}}, err
}

// Path returns the copy's folder.
func (r *Repair) Path() string { return r.backup.path }

// NoteRestart says that a node which had ended starts again, with this layout.
func (r *Repair) NoteRestart(id string, layout holdings.Layout) {
	r.loaded[id] = r.backup.loadedBy(id, layout)
}

// IsServed reports whether the masters are known to have all data of the copy.
func (r *Repair) IsServed(now Served) bool {
	j := newJudge(now, r.loaded)
	return len(j.doubts(r.backup, func(*nodeCopy, *dataSet) bool { return false })) == 0
}

// Keep leaves the copy to the user.
func (r *Repair) Keep() error { return r.backup.keep() }

// Drop deletes the copy.
func (r *Repair) Drop() error { return r.backup.drop() }
