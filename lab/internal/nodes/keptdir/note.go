package keptdir

import (
	"encoding/json"
	"maps"
	"os"
	"slices"

	"redislab/lab/base/textfile"
	"redislab/lab/internal/nodes/holdings"
	"redislab/node/base/files"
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

	// AOFSizes has the size of each part of the append-only file that has the memory; nil if there is none.
	AOFSizes map[string]int64 `json:"aof_sizes"`
	// AOF is that file. Earlier releases have noted only its sizes.
	AOF fingerprint `json:"aof,omitempty"`
	// Snapshot is the snapshot that has the memory; "" if there is none.
	Snapshot fingerprint `json:"snapshot,omitempty"`
	// Earlier are data sets that the memory has replaced. They matter only if the memory's own files aren't served.
	Earlier []fingerprint `json:"earlier,omitempty"`
	// MayHaveOwnWrites means that a client may have made the replica writable for a while.
	MayHaveOwnWrites bool `json:"may_have_own_writes,omitempty"`
	// MayHaveDrifted means that the node may have other values than its history gives, from this run or an earlier
	// one. A partial resync doesn't correct those.
	MayHaveDrifted bool `json:"may_have_drifted,omitempty"`
}

// describesAOF reports whether an append-only file is still the one that had the memory.
func (n note) describesAOF(s *dataSet) bool {
	return maps.Equal(n.AOFSizes, s.folder.sizes(s.names())) && (n.AOF == "" || n.AOF == s.fingerprint())
}

// SnapshotAge says what a node's snapshot has, compared with its memory at the end.
type SnapshotAge int

// The ages of a snapshot.
const (
	SnapshotUnrelated SnapshotAge = iota // as far as anybody knows
	SnapshotEarlier
	SnapshotCurrent
)

// Ending is what is known of a node that has ended.
type Ending struct {
	Memory   holdings.Copy
	Snapshot SnapshotAge
	Served   []Stamp // see Start.Served; none if the node has restarted since

	MayHaveOwnWrites bool // although Memory isn't known to be writable
	MaySkipWrites    bool // it is a replica, and may not know all commands of its master
}

// WriteNote records a node's ending. If f.UsesAOF, the append-only file must have the memory. Without the note, the
// next start is only more careful, so there is no error.
func (f Folder) WriteNote(e Ending) {
	n := note{Version: noteVersion, Memory: e.Memory, MayHaveOwnWrites: e.MayHaveOwnWrites}
	driftsNow := e.Memory.IsWritable || e.MayHaveOwnWrites || e.MaySkipWrites
	n.MayHaveDrifted = driftsNow || f.readNote().MayHaveDrifted
	var aofParts []string
	if f.UsesAOF {
		aofParts, _ = f.LoadedNames(f.fs()) // a broken manifest keeps the node from starting
		n.AOFSizes, n.AOF = f.sizes(aofParts), f.fingerprint(aofParts...)
	}
	switch {
	case e.Snapshot == SnapshotCurrent:
		n.Snapshot = f.fingerprint(f.Snapshot)
	case e.Snapshot == SnapshotEarlier && f.UsesAOF:
		n.Earlier = append(n.Earlier, f.fingerprint(f.Snapshot))
	}
	hasSavedMemory := f.UsesAOF || n.Snapshot != ""
	for _, s := range e.Served {
		if hasSavedMemory && !slices.Equal(s.names(), aofParts) && s.isUnchangedIn(f) {
			n.Earlier = append(n.Earlier, f.fingerprint(s.names()...))
		}
	}
	if f.writeNote(n) != nil {
		_ = files.Remove(f.join(noteName)) // half a note, or an old one
	}
}

func (f Folder) writeNote(n note) error {
	text, err := json.Marshal(n)
	if err != nil {
		return err
	}
	return os.WriteFile(f.join(noteName), append(text, '\n'), 0o644)
}

// readNote returns a note that claims nothing, if there is none that this release can read.
func (f Folder) readNote() note {
	text, err := textfile.ReadBytes(f.join(noteName), textfile.MaxSize)
	var n note
	if err != nil || json.Unmarshal(text, &n) != nil || n.Version != noteVersion {
		return note{Version: noteVersion, Memory: holdings.Unreadable()}
	}
	return n
}

func (f Folder) sizes(names []string) map[string]int64 {
	sizes := map[string]int64{}
	for _, name := range names {
		if info, err := os.Stat(f.join(name)); err == nil {
			sizes[name] = info.Size()
		}
	}
	return sizes
}

// Loads returns the copy that the node would start with.
func (f Folder) Loads() holdings.Copy {
	stored, _ := f.Read(f.fs()) // it is then unreadable
	s := &dataSet{Stored: stored, folder: f, isAOF: f.UsesAOF}
	s.learnFrom(f.readNote())
	return s.Copy
}

// Saved returns the copy in the node's snapshot, whether or not it would load that.
func (f Folder) Saved() holdings.Copy {
	f.UsesAOF = false
	stored, _ := f.Read(f.fs()) // it is then unreadable
	return stored.Copy
}
