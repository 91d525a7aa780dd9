package stream

import (
	"slices"
	"sort"
)

// sortedMap keeps values by their IDs, in parts of up to maxPartSize items. Most values are added at the end and removed from the front; some are
// changed in between. A place is valid until the next change.
type sortedMap[V cloner[V]] struct {
	segments  []mapSegment[V] // none is empty
	n         int
	loanStamp uint32
}

// mapSegment is a run of items. If its stamp differs from that of the sortedMap, it was lent and must not be changed: see makeMutable.
type mapSegment[V any] struct {
	items     []item[V]
	lastID    ID // of the last item: a search among parts reads no items, which are seldom in the processor's cache
	loanStamp uint32
}

// setItems makes items the content of a part. There must be at least one.
func (p *mapSegment[V]) setItems(items []item[V]) { p.items, p.lastID = items, items[len(items)-1].id }

type item[V any] struct {
	val V
	id  ID
}

// cloner returns a copy of a value. The copy can be changed while somebody reads the old one.
type cloner[V any] interface{ clone() V }

// maxPartSize is the size above which a part is split. Moving that many items costs no more than finding one.
const maxPartSize = 128

// position is the position of an item.
type position struct{ part, i int }

// at returns the item at a place. It returns nil beyond either end of all items, and beyond the end of a part that has become shorter.
func (m *sortedMap[V]) at(p position) *item[V] {
	if p.part < 0 || p.part >= len(m.segments) || p.i >= len(m.segments[p.part].items) {
		return nil
	}
	return &m.segments[p.part].items[p.i]
}

func (m *sortedMap[V]) first() position { return position{} }

func (m *sortedMap[V]) last() position {
	if m.n == 0 {
		return position{-1, 0}
	}
	return position{len(m.segments) - 1, len(m.segments[len(m.segments)-1].items) - 1}
}

func (m *sortedMap[V]) next(p position) position {
	if p.i++; p.i == len(m.segments[p.part].items) {
		return position{p.part + 1, 0}
	}
	return p
}

func (m *sortedMap[V]) prev(p position) position {
	if p.i--; p.i >= 0 {
		return p
	}
	if p.part--; p.part >= 0 {
		p.i = len(m.segments[p.part].items) - 1
	}
	return p
}

// seek returns the place of the first item whose ID is not less than id.
func (m *sortedMap[V]) seek(id ID) position {
	part := sort.Search(len(m.segments), func(i int) bool { return !m.segments[i].lastID.Before(id) })
	if part == len(m.segments) {
		return position{part, 0}
	}
	in := m.segments[part].items
	return position{part, sort.Search(len(in), func(i int) bool { return !in[i].id.Before(id) })}
}

// floor returns the place of the last item whose ID is not greater than id.
func (m *sortedMap[V]) floor(id ID) position {
	p := m.seek(id)
	if it := m.at(p); it != nil && it.id == id {
		return p
	}
	return m.prev(p)
}

// find returns the value of id, which must not be changed, or nil if there is none.
func (m *sortedMap[V]) find(id ID) *V {
	if it := m.at(m.seek(id)); it != nil && it.id == id {
		return &it.val
	}
	return nil
}

// mutableAt returns the item at a place, ready to be changed. There must be one.
func (m *sortedMap[V]) mutableAt(p position) *item[V] {
	m.makeMutable(p.part)
	return m.at(p)
}

// insert adds a value, unless there is already one with this ID. It returns the value that is now there, ready to be changed.
func (m *sortedMap[V]) insert(id ID, val V) (v *V, added bool) {
	p := m.last()
	if it := m.at(p); it == nil || it.id.Before(id) {
		return m.push(id, val), true
	}
	p = m.seek(id)
	if it := m.mutableAt(p); it.id == id {
		return &it.val, false
	}
	if in := m.segments[p.part].items; len(in) >= maxPartSize {
		half := len(in) / 2
		m.segments = slices.Insert(m.segments, p.part+1, mapSegment[V]{slices.Clone(in[half:]), m.segments[p.part].lastID, m.loanStamp})
		clear(in[half:])
		m.segments[p.part].setItems(in[:half])
		if p.i > half {
			p = position{p.part + 1, p.i - half}
		}
	}
	in := &m.segments[p.part]
	in.setItems(slices.Insert(in.items, p.i, item[V]{val, id}))
	m.n++
	return &in.items[p.i].val, true
}

// push adds a value after all others.
func (m *sortedMap[V]) push(id ID, val V) *V {
	last := len(m.segments) - 1
	if last < 0 || len(m.segments[last].items) >= maxPartSize {
		m.segments = append(m.segments, mapSegment[V]{loanStamp: m.loanStamp})
		last++
	}
	m.makeMutable(last)
	in := &m.segments[last]
	in.setItems(append(in.items, item[V]{val, id}))
	m.n++
	return &in.items[len(in.items)-1].val
}

// remove removes the item at a place.
func (m *sortedMap[V]) remove(p position) {
	m.makeMutable(p.part)
	in := slices.Delete(m.segments[p.part].items, p.i, p.i+1)
	m.n--
	switch {
	case len(in) == 0:
		m.segments = slices.Delete(m.segments, p.part, p.part+1)
	case len(in) < maxPartSize/4 && p.part+1 < len(m.segments) && len(m.segments[p.part+1].items) < maxPartSize/4:
		m.makeMutable(p.part + 1)
		m.segments[p.part].setItems(append(in, m.segments[p.part+1].items...))
		m.segments = slices.Delete(m.segments, p.part+1, p.part+2)
	default:
		m.segments[p.part].setItems(in)
	}
}

// delete removes an ID and reports whether it existed.
func (m *sortedMap[V]) delete(id ID) bool {
	p := m.seek(id)
	if it := m.at(p); it == nil || it.id != id {
		return false
	}
	m.remove(p)
	return true
}

// clone returns a copy of all items. copied must return a copy of a value.
func (m *sortedMap[V]) clone(copied func(V) V) (c sortedMap[V]) {
	c.n = m.n
	for _, old := range m.segments {
		own := slices.Clone(old.items)
		for i := range own {
			own[i].val = copied(own[i].val)
		}
		c.segments = append(c.segments, mapSegment[V]{items: own, lastID: old.lastID})
	}
	return c
}

// readOnlyView returns a read-only view of all items as they are now. Later changes do not affect it.
func (m *sortedMap[V]) readOnlyView() sortedMap[V] {
	m.loanStamp++
	return sortedMap[V]{segments: slices.Clone(m.segments), n: m.n}
}

// makeMutable must be called before something in a part is changed. If the part was lent, own replaces it by a copy.
func (m *sortedMap[V]) makeMutable(at int) {
	p := &m.segments[at]
	if p.loanStamp == m.loanStamp {
		return
	}
	clones := make([]item[V], len(p.items), cap(p.items))
	for i, it := range p.items {
		clones[i] = item[V]{it.val.clone(), it.id}
	}
	*p = mapSegment[V]{clones, p.lastID, m.loanStamp}
}
