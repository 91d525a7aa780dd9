package stream

// Counting is a set of rules for how many entries a group has read, and how many are left. Both are known only if no entry in between was deleted.
type Counting uint8

// The rules of some releases.
const (
	CountingOfRedis70 Counting = iota
	CountingOfValkey91
	CountingOfRedis88
)

// Deliver records that a group has received an entry.
func (c Counting) Deliver(g *Group, id ID) {
	if !g.Last.Before(id) {
		return
	}
	gapless := !c.hasDeletionsFrom(g.s, id)
	if c != CountingOfRedis70 {
		gapless = !g.Last.Before(g.s.firstID) && !c.hasDeletionsFrom(g.s, g.Last)
	}
	switch {
	case g.Read != Unknown && gapless:
		g.Read++
	case g.s.Added > 0:
		g.Read = c.distance(g.s, id)
	}
	g.Last = id
}

// Lag returns how many entries are still to be delivered to a group. ok is false if that is unknown.
func (c Counting) Lag(g *Group) (lag int64, ok bool) {
	added := int64(g.s.Added)
	if added == 0 {
		return 0, true
	}
	if s := g.s; c == CountingOfRedis88 && (s.length == 0 || g.Last.Before(s.firstID) && s.MaxDeleted.Before(s.firstID)) {
		return int64(s.length), true
	}
	if g.Read != Unknown && !c.hasDeletionsFrom(g.s, g.Last) {
		return added - g.Read, true
	}
	read := c.distance(g.s, g.Last)
	return added - read, read != Unknown
}

// hasDeletionsFrom reports whether an entry at or after id may have been deleted.
func (c Counting) hasDeletionsFrom(s *Stream, id ID) bool {
	if s.length == 0 || s.MaxDeleted.IsZero() || c == CountingOfRedis70 && s.MaxDeleted.Before(s.firstID) {
		return false
	}
	return !s.MaxDeleted.Before(id)
}

func (c Counting) distance(s *Stream, id ID) int64 {
	if c != CountingOfRedis70 && s.Added > 0 && s.length > 0 && !id.IsZero() && id.Before(s.MaxDeleted) {
		return Unknown
	}
	return s.Distance(id)
}

// Distance returns how many entries the stream has ever had up to id, or Unknown.
func (s *Stream) Distance(id ID) int64 {
	added, length := int64(s.Added), int64(s.length)
	switch {
	case added == 0:
		return 0
	case length == 0 && !s.Last.Before(id), id == s.Last:
		return added
	case s.Last.Before(id):
		return Unknown
	}
	if s.MaxDeleted.IsZero() || s.MaxDeleted.Before(s.firstID) {
		switch id.Compare(s.firstID) {
		case -1:
			return added - length
		case 0:
			return added - length + 1
		}
	}
	return Unknown
}
