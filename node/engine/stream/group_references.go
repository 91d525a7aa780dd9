package stream

import (
	"cmp"
	"slices"
)

// Needed reports whether some group has not received an entry yet, or has not acknowledged it.
func (s *Stream) Needed(id ID) bool {
	return s.isUnreadByAnyGroup(id) || slices.ContainsFunc(s.groups, func(g *Group) bool { return g.Find(id) != nil })
}

func (s *Stream) isUnreadByAnyGroup(id ID) bool {
	return slices.ContainsFunc(s.groups, func(g *Group) bool { return g.Last.Before(id) })
}

// Unneeded returns what a trim removes if it must keep the entries that are Needed: a number of entries at the front, and the scattered
// ones that follow a needed entry. It changes nothing. As in Redis, it ends with the first block that the trim may not remove as a whole, even if
// that leaves the stream too long.
func (s *Stream) Unneeded(t Trim) (front int, scattered []ID) {
	left, kept, last, in := s.length, false, false, position{part: -1}
	for r := s.Range(ID{}, MaxID); r.Next() && !s.isUnreadByAnyGroup(r.ID); {
		if t.stopsAt(left, r.ID) {
			break
		}
		if r.block != in {
			in = r.block
			live, _ := r.b.entryCounts()
			whole := t.dropsBlock(left, s.blocks.at(in).id, r.b, uint64(live))
			if last || t.Limit > 0 && int64(s.length-left)+live > t.Limit || t.Approx && !whole {
				break
			}
			last = !whole
		}
		switch {
		case s.Needed(r.ID):
			kept = true
			continue
		case kept:
			scattered = append(scattered, r.ID)
		default:
			front++
		}
		left--
	}
	return front, scattered
}

// Idle returns the pending entries that still exist and were delivered at least minIdle ago, the longest idle first. It returns at most
// count of them, or all if count is 0. It looks at every pending entry.
func (g *Group) Idle(now, minIdle, count int64) (ids []ID) {
	var idle []item[Pending]
	g.Between(ID{}, MaxID, func(id ID, p *Pending) bool {
		if p.Idle(now) >= minIdle {
			idle = append(idle, item[Pending]{*p, id})
		}
		return true
	})
	slices.SortFunc(idle, func(a, b item[Pending]) int {
		return cmp.Or(cmp.Compare(a.val.Time, b.val.Time), cmp.Compare(a.val.order, b.val.order))
	})
	for _, it := range idle {
		if !g.s.Has(it.id) {
			continue
		}
		if ids = append(ids, it.id); int64(len(ids)) == count {
			break
		}
	}
	return ids
}

// UntilIdle returns the time until one more pending entry has been idle for minIdle, or 0 if all have.
func (g *Group) UntilIdle(now, minIdle int64) (soonest int64) {
	g.Between(ID{}, MaxID, func(_ ID, p *Pending) bool {
		if left := minIdle - p.Idle(now); left > 0 && (soonest == 0 || left < soonest) {
			soonest = left
		}
		return true
	})
	return soonest
}

// Idle returns the time since the last delivery.
func (p *Pending) Idle(now int64) int64 { return max(now-p.Time, 0) }
