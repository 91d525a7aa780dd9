package holdings

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"time"
)

// Gap is what some holders aren't shown to have of another copy. Each list is sorted.
type Gap struct {
	Missing   []Key
	Different []Key // a holder has another value or expiry
	Unknown   []Key // a holder has the key, but the values can't be compared
}

// Keys returns all keys of the gap.
func (g Gap) Keys() []Key { return slices.Concat(g.Missing, g.Different, g.Unknown) }

// IsEmpty reports whether the holders have everything.
func (g Gap) IsEmpty() bool { return len(g.Keys()) == 0 }

// Compare looks for each wanted key at the holders. It leaves out the keys that have expired by the time of now.
func Compare(wanted Digests, holders []Contents, now func() time.Time) (Gap, error) {
	open, others := maps.Clone(wanted), Digests{}
	for _, contents := range holders {
		keys := open.Unexpired(now())
		if len(keys) == 0 {
			break
		}
		held, err := contents(keys)
		if err != nil {
			return Gap{}, err
		}
		readAt := now().UnixMilli()
		for key, found := range held {
			if open[key].isSameAs(found, readAt) {
				delete(open, key)
			} else {
				others[key] = found
			}
		}
	}
	var g Gap
	for _, key := range open.Unexpired(now()) {
		other, exists := others[key]
		switch {
		case !exists:
			g.Missing = append(g.Missing, key)
		case open[key].value == unknownValue || other.value == unknownValue:
			g.Unknown = append(g.Unknown, key)
		default:
			g.Different = append(g.Different, key)
		}
	}
	return g, nil
}

// Unexpired returns the keys that still exist at a time, in order.
func (d Digests) Unexpired(now time.Time) (keys []Key) {
	for key, s := range d {
		if !s.hasExpired(now.UnixMilli()) {
			keys = append(keys, key)
		}
	}
	slices.SortFunc(keys, func(a, b Key) int { return cmp.Or(cmp.Compare(a.DB, b.DB), cmp.Compare(a.Name, b.Name)) })
	return keys
}

// All returns the digests of all keys and libraries of a copy.
func (c Copy) All() (Digests, error) {
	if c.Contents == nil {
		return nil, errors.ErrUnsupported
	}
	return c.Contents(nil)
}

// hasKeysOf reports whether c is shown to have each key and library of another copy, with the same value.
func (c Copy) hasKeysOf(other Copy) bool {
	if c.Contents == nil {
		return false
	}
	theirs, err := other.All()
	if err != nil {
		return false
	}
	beforeAnyExpiry := func() time.Time { return time.UnixMilli(0) }
	gap, err := Compare(theirs, []Contents{c.Contents}, beforeAnyExpiry)
	return err == nil && gap.IsEmpty()
}
