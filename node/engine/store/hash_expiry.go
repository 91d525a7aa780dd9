package store

import (
	"iter"
	"slices"
)

// fieldExpiries holds the times at which the fields of a hash expire, in milliseconds of Unix time. A Hash does not compare them with the
// clock: an expired field stays until DB.DeleteExpired removes it.
type fieldExpiries struct {
	// packedTimes has the times of a small hash's first pairs. As in Redis ("listpackex"), the pairs that expire come first, the earliest in front.
	packedTimes []int64
	schedule    *expirySchedule // nil while the hash is small
	// nextCheckAt is when the active expiry has to look at the hash, 0 for never. No field expires earlier. The field that was to expire then may be
	// gone by now.
	nextCheckAt int64
}

func (t *fieldExpiries) size() int {
	if t == nil {
		return 0
	}
	const own = 48 + deadlineSize // with its place in the database's schedule
	return own + 8*cap(t.packedTimes) + deadlineSize*t.schedule.len()
}

func (t *fieldExpiries) clone() *fieldExpiries {
	if t == nil {
		return nil
	}
	c := &fieldExpiries{packedTimes: slices.Clone(t.packedTimes), nextCheckAt: t.nextCheckAt}
	if t.schedule != nil {
		c.schedule = t.schedule.clone()
	}
	return c
}

// readOnlyView is for the times of a large hash.
func (t *fieldExpiries) readOnlyView(l *Loans) *fieldExpiries {
	if t == nil {
		return nil
	}
	return &fieldExpiries{schedule: t.schedule.readOnlyView(l), nextCheckAt: t.nextCheckAt}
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
	case len(t.packedTimes) > 0:
		return t.packedTimes[0]
	case t.schedule.len() > 0:
		return t.schedule.earliest().at
	}
	return 0
}

// Due returns when the active expiry will look at the hash, 0 for never. That may be before FirstExpiry, but not after it.
func (h *Hash) Due() int64 {
	if h.expiries == nil {
		return 0
	}
	return h.expiries.nextCheckAt
}

// ExpireAt returns the time at which a field expires, 0 if it doesn't or does not exist.
func (h *Hash) ExpireAt(field []byte) int64 {
	if h.expiries == nil {
		return 0
	}
	if h.dict != nil {
		return h.expiries.schedule.get(unsafeString(field))
	}
	if i, ok := h.expiryIndex(field); ok {
		return h.expiries.packedTimes[i]
	}
	return 0
}

// expiryIndex returns the index of a small hash's pair, if it has an expiry.
func (h *Hash) expiryIndex(field []byte) (i int, ok bool) {
	pos := h.packed.headroom
	for i := range h.expiries.packedTimes {
		name, next := h.packed.at(pos)
		if string(name) == string(field) {
			return i, true
		}
		_, pos = h.packed.at(next)
	}
	return 0, false
}

// SetExpire sets the time at which an existing field expires. at must be positive. If the hash is in a database, DB.ScheduleFields must
// follow.
func (h *Hash) SetExpire(field []byte, at int64) {
	if h.expiries == nil {
		h.expiries = new(fieldExpiries)
		if h.dict != nil {
			h.expiries.schedule = new(expirySchedule)
		}
	}
	t := h.expiries
	if t.nextCheckAt == 0 || at < t.nextCheckAt {
		t.nextCheckAt = at
	}
	if h.dict != nil {
		t.schedule.set(h.dict.Find(field).Key(), at)
		return
	}
	value := h.removeSmall(field)
	i, _ := slices.BinarySearch(t.packedTimes, at)
	t.packedTimes = slices.Insert(t.packedTimes, i, at)
	h.packed.insert(h.packed.seek(2*i), field)
	h.packed.insert(h.packed.seek(2*i+1), value)
}

// Persist removes a field's expiry and reports whether it had one.
func (h *Hash) Persist(field []byte) bool {
	switch {
	case h.expiries == nil:
		return false
	case h.dict != nil:
		return h.expiries.schedule.remove(unsafeString(field))
	}
	_, had := h.expiryIndex(field)
	if had {
		value := h.removeSmall(field)
		h.packed.pushBack(field)
		h.packed.pushBack(value)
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
		h.expiries.schedule.remove(unsafeString(field))
	} else if i, ok := h.expiryIndex(field); ok {
		h.expiries.packedTimes = slices.Delete(h.expiries.packedTimes, i, i+1)
	}
}

// convertExpiries moves the times of a hash that has just become large. old has its former pairs.
func (h *Hash) convertExpiries(old *packedList) {
	t, pos := h.expiries, old.headroom
	t.schedule = new(expirySchedule)
	for _, at := range t.packedTimes {
		field, next := old.at(pos)
		t.schedule.set(h.dict.Find(field).Key(), at)
		_, pos = old.at(next)
	}
	t.packedTimes = nil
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
			case t.schedule != nil:
				f.ExpireAt = t.schedule.get(unsafeString(name))
			case i < len(t.packedTimes):
				f.ExpireAt = t.packedTimes[i]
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
		return unsafeBytes(h.expiries.schedule.earliest().name)
	}
	name, _ := h.packed.at(h.packed.headroom)
	return slices.Clone(name)
}
