package store

import "unsafe"

// stringBlockPool are the memory blocks of strings that have left the keyspace, kept for new strings. They matter where keys are evicted to make
// room for others, or are overwritten all the time. The garbage collector then has much less to do, and needs less memory beside the data:
// 100 MB and more with maxmemory 1gb. The price is a rule: whoever needs an Object's string after the command must copy it.
type stringBlockPool struct {
	released   []string // since the last Settle: the command may still read them
	freeBlocks [maxSpareSize/spareSizeStep + 1][]string
	bytes      int
}

const (
	spareSizeStep = 16
	minSpareSize  = 48       // shorter strings are cheap garbage
	maxSpareSize  = 1 << 10  // for longer ones, a collection frees more memory for the same work
	maxSpareBytes = 16 << 20 // kept in total
)

// NewString is like the function NewString, but reuses the block of a string that has left the keyspace, if there is one.
func (ks *Keyspace) NewString(b []byte) Object {
	if len(b) < minSpareSize || len(b) > maxSpareSize {
		return NewString(b)
	}
	size := allocationSize(len(b))
	list := &ks.stringPool.freeBlocks[size/spareSizeStep]
	last := len(*list) - 1
	if last < 0 {
		return NewString(b)
	}
	start := unsafe.StringData((*list)[last])
	(*list)[last] = ""
	*list = (*list)[:last]
	ks.stringPool.bytes -= size
	copy(unsafe.Slice(start, size), b)
	return newString(unsafe.String(start, len(b)), flagUnshared)
}

// LimitSpares lowers how many bytes of deleted strings are kept for reuse, for a process that has little memory.
func (ks *Keyspace) LimitSpares(bytes int) { ks.spareLimitReduction = max(maxSpareBytes-bytes, 0) }

// Borrow must be called before values that were lent to a snapshot are read without the caller's lock, and GiveBack afterwards. They are
// needed because an aborted snapshot may still be read for a moment.
func (ks *Keyspace) Borrow()   { ks.loans.begin() }
func (ks *Keyspace) GiveBack() { ks.loans.end() }

// Loans returns the argument that LendValue needs.
func (ks *Keyspace) Loans() *Loans { return &ks.loans }

// recycleString keeps the string of an object that has left the keyspace for reuse, unless it may have been lent.
func (ks *Keyspace) recycleString(o *Object) {
	size := len(o.Text())
	if o.flags&flagUnshared == 0 || size < minSpareSize || size > maxSpareSize || ks.stringPool.bytes > maxSpareBytes-ks.spareLimitReduction || ks.loans.openCount > 0 {
		return
	}
	ks.stringPool.released = append(ks.stringPool.released, o.Text())
	ks.stringPool.bytes += allocationSize(size)
}

// reclaim frees the blocks for reuse when the command that removed the strings is over. Under the race detector it also clears them, so that
// tests notice if somebody still reads them.
func (s *stringBlockPool) reclaim() {
	for i, str := range s.released {
		if poisonRecycledStrings {
			clear(unsafe.Slice(unsafe.StringData(str), len(str)))
		}
		list := &s.freeBlocks[allocationSize(len(str))/spareSizeStep]
		*list = append(*list, str)
		s.released[i] = ""
	}
	s.released = s.released[:0]
}
