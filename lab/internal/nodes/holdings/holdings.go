// Package holdings is the lab's judge of data, which says whether another node has every write of a node. It says
// whether one copy of a data set has every write of another one, deletions included. A copy is a node's memory, or some
// of its files.
//
//	saved, err := holdings.LayoutOf(setting).Read(os.DirFS(folder))
//	if holdings.Has(holdings.InMemory(master), saved.Copy) != holdings.Yes {
//		// deleting the files may lose data
//	}
package holdings

import (
	"slices"

	"redislab/lab/view"
)

// Answer is what the judge can say. Callers treat Unknown like No before they erase something.
type Answer int

// The answers.
const (
	Unknown Answer = iota
	No
	Yes
)

// String returns "unknown", "no" or "yes".
func (a Answer) String() string { return [...]string{"unknown", "no", "yes"}[a] }

// Position is how far a copy follows a replication history.
type Position struct {
	ID       string `json:"id"` // master_replid; "" if unknown
	Offset   int64  `json:"offset"`
	FormerID string `json:"former_id,omitempty"` // the history that this one continues
	ForkedAt int64  `json:"forked_at,omitempty"` // the first offset that isn't part of the former history
}

// Copy is one copy of a data set.
type Copy struct {
	Position
	Keys      int64 `json:"keys"`                // negative if unknown
	Libraries int64 `json:"libraries,omitempty"` // of functions, as far as they are known

	// IsCurrent means that no copy of its history is ahead, whatever the offsets say. That holds for the master that
	// writes the history, and for a replica that keeps up with that master.
	IsCurrent bool `json:"is_current,omitempty"`
	// IsWritable means that it is from a replica that may have taken writes of its own. No history has those.
	IsWritable bool `json:"is_writable,omitempty"`
	// MayHaveMore means that it may have taken writes since Offset and Keys were read.
	MayHaveMore bool `json:"-"`

	Contents Contents `json:"-"` // nil if they can't be read
}

// Unreadable returns a copy of which nothing is known.
func Unreadable() Copy { return Copy{Keys: -1} }

// InMemory returns the copy that a node had when it last answered.
func InMemory(n view.NodeView) Copy {
	return Copy{
		Position:    Position{ID: n.ReplID, Offset: n.Offset, FormerID: n.OldReplID, ForkedAt: n.OldReplIDTo},
		Keys:        n.Keys,
		IsCurrent:   n.Role == view.Master,
		MayHaveMore: n.LoadedPercent > 0,
	}
}

// IsEmpty reports whether the copy is known to have no keys, and has no library.
func (c Copy) IsEmpty() bool { return c.hasNoKeys() && c.Libraries == 0 }

func (c Copy) hasNoKeys() bool { return c.Keys == 0 && !c.MayHaveMore }

// Has answers whether holder has every write that other has. It compares their histories, and reads their contents
// only if the histories leave a doubt.
func Has(holder, other Copy) Answer {
	byHistory := holder.includes(other)
	needsNoKeys := other.hasNoKeys() && !holder.mayLackDeletionsOf(other)
	switch {
	case needsNoKeys && (other.Libraries == 0 || holder.hasKeysOf(other)):
		return Yes
	case byHistory != Yes && holder.hasSameDataAs(other):
		return Yes
	case byHistory == Yes && other.IsWritable && !holder.hasKeysOf(other):
		return Unknown // the holder may also have changed those keys since
	}
	return byHistory
}

// AnyHas reports whether one of the holders is known to have every write of a copy.
func AnyHas(holders []Copy, c Copy) bool {
	return slices.ContainsFunc(holders, func(holder Copy) bool { return Has(holder, c) == Yes })
}

// HasByHistory reports whether the histories alone show that holder has every write of another copy.
func HasByHistory(holder, other Copy) bool { return !other.IsWritable && holder.includes(other) == Yes }

// includes is Has by the histories alone.
func (c Copy) includes(other Copy) Answer {
	isSameHistory := c.ID == other.ID
	hasOwnKeys := isSameHistory && c.Offset == other.Offset && c.Keys >= 0 && c.Keys < other.Keys
	switch {
	case c.IsEmpty() && c.ID == "" && other.Keys > 0:
		return No
	case c.ID == "" || other.ID == "":
		return Unknown
	case hasOwnKeys:
		return No
	case isSameHistory && c.IsCurrent:
		return Yes
	case other.MayHaveMore:
		return Unknown
	case c.Offset >= other.Offset && c.sharesUpTo(other.Position, other.Offset):
		return Yes
	case c.isRelatedTo(other.Position) || c.IsEmpty():
		return No
	}
	return Unknown // a node remembers only two histories, and a restart may begin a new one with the same data
}

// mayLackDeletionsOf reports whether c may still have keys that an empty copy has deleted.
func (c Copy) mayLackDeletionsOf(empty Copy) bool {
	hasTakenWrites := empty.ID != "" && empty.Offset > 0
	return hasTakenWrites && !c.hasNoKeys() && (c.ID == "" || c.isRelatedTo(empty.Position))
}

func (c Copy) hasSameDataAs(other Copy) bool {
	hasSameCounts := c.Keys >= 0 && c.Keys == other.Keys && c.Libraries <= other.Libraries
	return hasSameCounts && !other.MayHaveMore && c.hasKeysOf(other)
}

// sharesUpTo reports whether two histories are known to be the same up to an offset.
func (p Position) sharesUpTo(other Position, offset int64) bool {
	theirs := other.idsAt(offset)
	return slices.ContainsFunc(p.idsAt(offset), func(id string) bool { return id != "" && slices.Contains(theirs, id) })
}

func (p Position) isRelatedTo(other Position) bool { return p.sharesUpTo(other, 0) }

// idsAt returns the IDs of the histories that an offset is part of.
func (p Position) idsAt(offset int64) []string {
	if offset < p.ForkedAt {
		return []string{p.ID, p.FormerID}
	}
	return []string{p.ID}
}
