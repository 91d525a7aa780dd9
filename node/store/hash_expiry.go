package store

import (
	"iter"
	"slices"
)

// fieldExpiries holds the times at which the fields of a hash expire, in milliseconds of Unix time. A Hash does not compare them with the
// clock: an expired field stays until DB.DeleteExpired removes it.
type fieldExpiries struct {
	// small has the times of a small hash's first pairs. As in Redis ("listpackex"), the pairs that expire come first, the earliest in front.
	small []int64
	large *expirySchedule // nil while the hash is small
	// due is when the active expiry has to look at the hash, 0 for never. No field expires earlier. The field that was to expire then may be
	// gone by now.
	due int64
}

func (t *fieldExpiries) size() int {
	if t == nil {
		return 0
	}
	const own = 48 + deadlineSize // with its place in the database's schedule
	return own + 8*cap(t.small) + deadlineSize*t.large.len()
}

func (t *fieldExpiries) clone() *fieldExpiries {
	if t == nil {
		return nil
	}
	c := &fieldExpiries{small: slices.Clone(t.small), due: t.due}
	if t.large != nil {
		c.large = t.large.clone()
	}
	return c
}

// lend is for the times of a large hash.
func (t *fieldExpiries) lend(l *Loans) *fieldExpiries {
	if t == nil {
		return nil
	}
	return &fieldExpiries{large: t.large.lend(l), due: t.due}
}

// PrepareExpiry gives a small hash the encoding "listpackex", which it keeps even if no field expires.
func (h *Hash) PrepareExpiry() {
	if h.expiries == nil && h.dict == nil {
		h.expiries = new(fieldExpiries)
	}
}

// FirstExpiry returns the earliest time at which a field expires, 0 if none does.
func (h *Hash) FirstExpiry() int64 {
	switch t := h.expiries; {
	case t == nil:
	case len(t.small) > 0:
		return t.small[0]
	case t.large.len() > 0:
		return t.large.first().at
	}
	return 0
}

// Due returns when the active expiry will look at the hash, 0 for never. That may be before FirstExpiry, but not after it.
func (h *Hash) Due() int64 {
	if h.expiries == nil {
		return 0
	}
	return h.expiries.due
}

// ExpireAt returns the time at which a field expires, 0 if it doesn't or does not exist.
func (h *Hash) ExpireAt(field []byte) int64 {
	if h.expiries == nil {
		return 0
	}
	if h.dict != nil {
		return h.expiries.large.get(unsafeString(field))
	}
	if i, ok := h.expiryIndex(field); ok {
		return h.expiries.small[i]
	}
	return 0
}

// expiryIndex returns the index of a small hash's pair, if it has an expiry.
func (h *Hash) expiryIndex(field []byte) (i int, ok bool) {
	pos := h.small.head
	for i := range h.expiries.small {
		name, next := h.small.at(pos)
		if string(name) == string(field) {
			return i, true
		}
		_, pos = h.small.at(next)
	}
	return 0, false
}

// SetExpire sets the time at which an existing field expires. at must be positive. If the hash is in a database, DB.ScheduleFields must
// follow.
func (h *Hash) SetExpire(field []byte, at int64) {
	if h.expiries == nil {
		h.expiries = new(fieldExpiries)
		if h.dict != nil {
			h.expiries.large = new(expirySchedule)
		}
	}
	t := h.expiries
	if t.due == 0 || at < t.due {
		t.due = at
	}
	if h.dict != nil {
		t.large.set(h.dict.Find(field).key, at)
		return
	}
	value := h.removeSmall(field)
	i, _ := slices.BinarySearch(t.small, at)
	t.small = slices.Insert(t.small, i, at)
	h.small.insert(h.small.seek(2*i), field)
	h.small.insert(h.small.seek(2*i+1), value)
}

// Persist removes a field's expiry and reports whether it had one.
func (h *Hash) Persist(field []byte) bool {
	switch {
	case h.expiries == nil:
		return false
	case h.dict != nil:
		return h.expiries.large.remove(unsafeString(field))
	}
	_, had := h.expiryIndex(field)
	if had {
		value := h.removeSmall(field)
		h.small.pushBack(field)
		h.small.pushBack(value)
	}
	return had
}

// removeSmall removes an existing field from a small hash, and returns a copy of its value.
func (h *Hash) removeSmall(field []byte) []byte {
	value, _ := h.Get(field)
	value = slices.Clone(value)
	h.Delete(field)
	return value
}

// dropExpiry forgets the expiry of a field that is about to be deleted.
func (h *Hash) dropExpiry(field []byte) {
	if h.dict != nil {
		h.expiries.large.remove(unsafeString(field))
	} else if i, ok := h.expiryIndex(field); ok {
		h.expiries.small = slices.Delete(h.expiries.small, i, i+1)
	}
}

// convertExpiries moves the times of a hash that has just become large. old has its former pairs.
func (h *Hash) convertExpiries(old *pack) {
	t, pos := h.expiries, old.head
	t.large = new(expirySchedule)
	for _, at := range t.small {
		field, next := old.at(pos)
		t.large.set(h.dict.Find(field).key, at)
		_, pos = old.at(next)
	}
	t.small = nil
}

// Field is a field of a hash. ExpireAt is 0 if it does not expire.
type Field struct {
	Name, Value []byte
	ExpireAt    int64
}

// Fields is All with the times at which the fields expire.
func (h *Hash) Fields() iter.Seq[Field] {
	return func(yield func(Field) bool) {
		i := 0
		for name, value := range h.All() {
			f := Field{Name: name, Value: value}
			switch t := h.expiries; {
			case t == nil:
			case t.large != nil:
				f.ExpireAt = t.large.get(unsafeString(name))
			case i < len(t.small):
				f.ExpireAt = t.small[i]
			}
			if i++; !yield(f) {
				return
			}
		}
	}
}

// firstToExpire returns the name of the field whose time FirstExpiry returns. It stays valid.
func (h *Hash) firstToExpire() []byte {
	if h.dict != nil {
		return unsafeBytes(h.expiries.large.first().name)
	}
	name, _ := h.small.at(h.small.head)
	return slices.Clone(name)
}
