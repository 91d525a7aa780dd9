package keptdir

import (
	"encoding/json"
	"maps"
	"os"
	"slices"

	"redislab/lab/internal/holdings"
	"redislab/node/files"
)

const (
	noteName    = ".last-position"
	noteVersion = 1
)

// note is what a node had when its lab ended. Its files don't always say that: an append-only file has no replication
// offset, and a node without save points leaves no trace of a FLUSHALL.
type note struct {
	Version int           `json:"version"`
	Memory  holdings.Copy `json:"memory"`

	// AOFSizes has the size of each part of the append-only file. It is nil if the node didn't write one.
	AOFSizes map[string]int64 `json:"aof_sizes"`
}

// WriteNote records what a node had, after it has ended. Without the note, the next start is only more careful, so
// there is no error.
func (f Folder) WriteNote(memory holdings.Copy) {
	n := note{Version: noteVersion, Memory: memory}
	if f.UsesAOF {
		n.AOFSizes = f.aofSizes()
	}
	text, err := json.Marshal(n)
	if err != nil || os.WriteFile(f.join(noteName), append(text, '\n'), 0o644) != nil {
		_ = files.Remove(f.join(noteName)) // half a note, or an old one
	}
}

// readNote returns nil if there is no note that this release can read.
func (f Folder) readNote() *note {
	text, err := os.ReadFile(f.join(noteName))
	var n note
	if err != nil || json.Unmarshal(text, &n) != nil || n.Version != noteVersion {
		return nil
	}
	return &n
}

func (f Folder) aofSizes() map[string]int64 {
	sizes := map[string]int64{}
	names, _ := f.LoadedNames(f.fs()) // a broken manifest keeps the node from starting
	for _, name := range names {
		if info, err := os.Stat(f.join(name)); err == nil {
			sizes[name] = info.Size()
		}
	}
	return sizes
}

// keptData is what a folder holds for a node's next start.
type keptData struct {
	holdings.Stored
	note *note

	skipped *holdings.Copy // a snapshot that has newer data, but that the node won't load
	isGuess bool           // the position relies on the files' times, which copying a folder changes
}

// Loads returns the copy that the node would start with.
func (f Folder) Loads() holdings.Copy { return f.read().Copy }

// Saved returns the copy in the node's snapshot, whether or not it would load that.
func (f Folder) Saved() holdings.Copy { return f.readSnapshot().Copy }

func (f Folder) readSnapshot() holdings.Stored {
	f.UsesAOF = false
	stored, _ := f.Read(f.fs()) // it is then unreadable
	return stored
}

func (f Folder) read() keptData {
	stored, _ := f.Read(f.fs()) // it is then unreadable
	d := keptData{Stored: stored, note: f.readNote()}
	if f.UsesAOF {
		f.locateAOF(&d)
	}
	d.IsWritable = d.note != nil && d.note.Memory.IsWritable
	return d
}

// locateAOF gives an append-only file its position, from the note or else from a snapshot that is no older.
func (f Folder) locateAOF(d *keptData) {
	snapshot := f.readSnapshot()
	wasAOFOff := d.note != nil && d.note.AOFSizes == nil
	switch {
	case len(d.Files) == 0, wasAOFOff:
		d.skipped = &snapshot.Copy
	case d.note != nil && maps.Equal(d.note.AOFSizes, f.aofSizes()):
		d.Copy = d.note.Memory
		if snapshot.ID == d.ID && snapshot.Offset >= d.Offset && snapshot.Keys == d.Keys { // it was saved at the end
			d.Copy = snapshot.Copy
			d.IsCurrent = d.note.Memory.IsCurrent
		}
	case isNoOlder(snapshot, d.Stored) && !d.IsEmpty():
		d.Copy, d.isGuess = snapshot.Copy, true
	}
}

func isNoOlder(snapshot, other holdings.Stored) bool {
	if len(snapshot.Files) == 0 {
		return false
	}
	savedAt := snapshot.Files[0].Info.ModTime()
	return !slices.ContainsFunc(other.Files, func(f holdings.DataFile) bool { return f.Info.ModTime().After(savedAt) })
}
