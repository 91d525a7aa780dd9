package holdings

import (
	"io/fs"
	"os"
)

// Ending is how a node has ended. The zero value is that of a node which has saved nothing for sure.
type Ending struct {
	HadAOF        bool
	HadSavePoints bool
	WasClean      bool // it was stopped, not killed
	HadDiskFault  bool // its disk was full or slow, or lost its power
}

func (e Ending) hasSavedAll() bool {
	if e.HadDiskFault {
		return false
	}
	return e.HadAOF || (e.WasClean && e.HadSavePoints)
}

// NextStart is what is known of the files that a node would start with.
type NextStart struct {
	LoadsAOF                    bool
	MayHaveSnapshot, MayHaveAOF bool
	Loads                       *Copy // nil if the files can't be read
}

// AfterRestart returns the copy that a node which has ended would start with. memory is what it had at its end.
// If its files don't say, the node's ending must show that they have all of that.
func AfterRestart(memory Copy, e Ending, next NextStart) Copy {
	if next.Loads != nil && (next.Loads.ID != "" || next.Loads.IsEmpty()) {
		return *next.Loads
	}
	findsFiles := next.MayHaveSnapshot
	if next.LoadsAOF {
		findsFiles = next.MayHaveAOF
	}
	if e.hasSavedAll() && e.HadAOF == next.LoadsAOF && findsFiles {
		return memory
	}
	return Unreadable()
}

// CachedReader reads what one node would load, but only when that has changed. The zero value is ready to use.
type CachedReader struct {
	layout Layout
	stored *Stored
}

// Read is like [Layout.Read], but returns nil if the files can't be read.
func (r *CachedReader) Read(folder fs.FS, l Layout) *Copy {
	if r.stored == nil || r.layout != l || !r.isUpToDate(folder) {
		stored, err := l.Read(folder)
		if err != nil {
			r.stored = nil
			return nil
		}
		r.layout, r.stored = l, &stored
	}
	return &r.stored.Copy
}

func (r *CachedReader) isUpToDate(folder fs.FS) bool {
	names, err := r.layout.LoadedNames(folder)
	if err != nil || len(names) != len(r.stored.Files) {
		return false
	}
	for i, name := range names {
		was := r.stored.Files[i].Info
		now, err := fs.Stat(folder, name)
		if err != nil || !os.SameFile(was, now) || was.Size() != now.Size() || !was.ModTime().Equal(now.ModTime()) {
			return false
		}
	}
	return true
}
