package store

// Loans counts the readers that may read lent values without the keyspace's lock.
type Loans struct {
	openCount  int
	generation uint32 // changes when the last reader ends: values lent before may then be changed in place again
}

func (l *Loans) begin() { l.openCount++ }

func (l *Loans) end() {
	if l.openCount--; l.openCount == 0 {
		l.generation++
	}
}

// minLentValueSize is the size in bytes from which a collection is lent. Serialising a smaller one takes only a few microseconds.
const minLentValueSize = 4 << 10

// LendValue returns a read-only view of a collection as it is now. It may be read without any lock until the running snapshot ends. However
// large the collection is, lending costs next to nothing: the object keeps its data, and copies the small parts that change. ok is false
// for small collections and for strings, which have Lend.
func (o *Object) LendValue(l *Loans) (lent Object, ok bool) {
	v := o.Value()
	if v == nil || v.Size() < minLentValueSize {
		return Object{}, false
	}
	return newBoxed(v.Lend(l), o.Kind()), true
}

// loanState is what a Dict knows about readers without the lock. They use the buckets and entries as they were when Lend was called. The Dict
// writes to none of these until the readers have ended: see copyOnWritePage.
type loanState struct {
	loans      *Loans // nil if the Dict is not lent
	generation uint32
}

// Lend returns a read-only view of the Dict as it is now: see Object.LendValue.
func (d *Dict[V]) Lend(l *Loans) *Dict[V] {
	again := d.isLent()
	for t := range d.tables {
		ht := &d.tables[t]
		if again {
			ht.buckets = append([]*Entry[V](nil), ht.buckets...)
			ht.mergePages()
		}
		if len(ht.buckets) > 0 { // a later resize makes a table that is not lent
			ht.pages = make([]*copyOnWritePage[V], (len(ht.buckets)+bucketsPerPage-1)/bucketsPerPage)
		}
	}
	d.lent = loanState{l, l.generation}
	lent := &Dict[V]{tables: d.tables, rehashPauses: 1} // a look-up must not advance a resize
	lent.tables[0].pages, lent.tables[1].pages = nil, nil
	return lent
}

// isLent reports whether somebody may still read what Lend returned. If not, it makes the Dict an ordinary one again.
func (d *Dict[V]) isLent() bool {
	if d.lent.loans == nil {
		return false
	}
	if d.lent.generation == d.lent.loans.generation {
		return true
	}
	d.lent = loanState{}
	d.tables[0].mergePages()
	d.tables[1].mergePages()
	return false
}

// copyOnWritePage holds the current state of some neighbouring buckets of a lent table. It is created when the first of these buckets changes. The
// entries of a bucket are copied when the first of them changes.
type copyOnWritePage[V any] struct {
	heads  [bucketsPerPage]*Entry[V]
	copied [bucketsPerPage]bool // the entries are copies, or new ones
}

const bucketsPerPage = 128

func (t *table[V]) pagedHead(at int) *Entry[V] {
	if p := t.pages[at/bucketsPerPage]; p != nil {
		return p.heads[at%bucketsPerPage]
	}
	return t.buckets[at]
}

func (t *table[V]) mutablePagedHead(at int) **Entry[V] {
	p := t.pages[at/bucketsPerPage]
	if p == nil {
		p = new(copyOnWritePage[V])
		copy(p.heads[:], t.buckets[at&^(bucketsPerPage-1):])
		t.pages[at/bucketsPerPage] = p
	}
	at %= bucketsPerPage
	if !p.copied[at] {
		p.copied[at] = true
		for n := &p.heads[at]; *n != nil; n = &(*n).next {
			*n = (*n).clone()
		}
	}
	return &p.heads[at]
}

// mergePages copies the changed buckets back into the table.
func (t *table[V]) mergePages() {
	for i, p := range t.pages {
		if p != nil {
			copy(t.buckets[i*bucketsPerPage:], p.heads[:])
		}
	}
	t.pages = nil
}
