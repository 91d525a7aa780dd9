package stream

// How many entries a group has read, and how many are left, is known only if no entry in between was deleted. The rules are those of Redis
// 7.0.

// Deliver records that the group has received an entry.
func (g *Group) Deliver(id ID) {
	if !g.Last.Before(id) {
		return
	}
	switch {
	case g.Read != Unknown && !g.s.hasDeletionsFrom(id):
		g.Read++
	case g.s.Added > 0:
		g.Read = g.s.Distance(id)
	}
	g.Last = id
}

// Lag returns how many entries are still to be delivered. ok is false if that is unknown.
func (g *Group) Lag() (lag int64, ok bool) {
	added := int64(g.s.Added)
	if added == 0 {
		return 0, true
	}
	if g.Read != Unknown && !g.s.hasDeletionsFrom(g.Last) {
		return added - g.Read, true
	}
	read := g.s.Distance(g.Last)
	return added - read, read != Unknown
}

// hasDeletionsFrom reports whether an entry at or after id may have been deleted.
func (s *Stream) hasDeletionsFrom(id ID) bool {
	if s.length == 0 || s.MaxDeleted.IsZero() || s.MaxDeleted.Before(s.firstID) {
		return false
	}
	return !s.MaxDeleted.Before(id)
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
