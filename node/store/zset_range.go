package store

// ScoreRange is an interval of scores. MinEx and MaxEx exclude the bounds.
type ScoreRange struct {
	Min, Max     float64
	MinEx, MaxEx bool
}

func (r *ScoreRange) below(score float64) bool {
	return score < r.Min || r.MinEx && score == r.Min
}

func (r *ScoreRange) upTo(score float64) bool {
	return score < r.Max || !r.MaxEx && score == r.Max
}

func (r *ScoreRange) empty() bool {
	return r.Min > r.Max || r.Min == r.Max && (r.MinEx || r.MaxEx)
}

// LexBound is one end of an interval of members. It is Text if Inf is 0. Inf -1 stands before all strings, and 1 after them. Ex excludes
// the bound.
type LexBound struct {
	Inf  int
	Text string
	Ex   bool
}

// compare compares a member with the bound, as strings.Compare does.
func (b *LexBound) compare(member string) int {
	switch {
	case b.Inf != 0:
		return -b.Inf
	case member < b.Text:
		return -1
	case member > b.Text:
		return 1
	}
	return 0
}

// LexRange is an interval of members.
type LexRange struct{ Min, Max LexBound }

func (r *LexRange) below(member string) bool {
	c := r.Min.compare(member)
	return c < 0 || c == 0 && r.Min.Ex
}

func (r *LexRange) upTo(member string) bool {
	c := r.Max.compare(member)
	return c < 0 || c == 0 && !r.Max.Ex
}

func (r *LexRange) empty() bool {
	switch {
	case r.Min.Inf > 0 || r.Max.Inf < 0:
		return true
	case r.Min.Inf < 0 || r.Max.Inf > 0:
		return false
	}
	return r.Min.Text > r.Max.Text || r.Min.Text == r.Max.Text && (r.Min.Ex || r.Max.Ex)
}

// Span is a run of neighbouring members: the ranks from First up to, but not including, End.
type Span struct{ First, End int }

// Len returns the number of members in the span.
func (s Span) Len() int { return s.End - s.First }

// ByScore returns the members whose scores are in the interval.
func (z *ZSet) ByScore(r *ScoreRange) Span {
	if r.empty() {
		return Span{}
	}
	return z.span(func(_ string, score float64) bool { return r.below(score) },
		func(_ string, score float64) bool { return r.upTo(score) })
}

// ByLex returns the members in the interval. The result is meaningful only if all scores are equal.
func (z *ZSet) ByLex(r *LexRange) Span {
	if r.empty() {
		return Span{}
	}
	return z.span(func(m string, _ float64) bool { return r.below(m) },
		func(m string, _ float64) bool { return r.upTo(m) })
}

func (z *ZSet) span(below, upTo func(string, float64) bool) Span {
	first, end := z.countWhile(below), z.countWhile(upTo)
	return Span{first, max(first, end)}
}

// countWhile returns the number of members at the start of the set for which is returns true.
func (z *ZSet) countWhile(is func(member string, score float64) bool) int {
	if z.list != nil {
		_, rank := z.list.lowerBound(is)
		return rank
	}
	rank := 0
	for pos := z.small.head; pos < len(z.small.buf); rank++ {
		e, next := z.small.at(pos)
		if !is(unsafeString(e[8:]), entryScore(e)) {
			break
		}
		pos = next
	}
	return rank
}

// Cursor is a position in a sorted set. It is valid until the set changes.
type Cursor struct {
	z    *ZSet
	node *skipNode
	pos  int // position in the block, -1 for none
}

// At returns a cursor at a rank. The cursor is not Valid if the rank is out of range.
func (z *ZSet) At(rank int) Cursor {
	c := Cursor{z: z, pos: -1}
	switch {
	case z.list != nil:
		c.node = z.list.at(rank)
	case rank >= 0 && rank < z.small.n:
		c.pos = z.small.seek(rank)
	}
	return c
}

// Valid reports whether there is a member at the cursor.
func (c *Cursor) Valid() bool { return c.node != nil || c.pos >= 0 }

// Member returns the member at the cursor.
func (c *Cursor) Member() []byte {
	if c.node != nil {
		return unsafeBytes(c.node.member)
	}
	e, _ := c.z.small.at(c.pos)
	return e[8:]
}

// Score returns the score at the cursor.
func (c *Cursor) Score() float64 {
	if c.node != nil {
		return c.node.score
	}
	e, _ := c.z.small.at(c.pos)
	return entryScore(e)
}

// Next moves to the next member.
func (c *Cursor) Next() {
	if c.node != nil {
		c.node = c.node.next()
		return
	}
	if _, c.pos = c.z.small.at(c.pos); c.pos == c.z.small.end() {
		c.pos = -1
	}
}

// Prev moves to the previous member.
func (c *Cursor) Prev() {
	switch {
	case c.node != nil:
		c.node = c.node.prev
	case c.pos == c.z.small.first():
		c.pos = -1
	default:
		c.pos = c.z.small.before(c.pos)
	}
}

// DeleteSpan removes a run of members.
func (z *ZSet) DeleteSpan(s Span) {
	if s.Len() <= 0 {
		return
	}
	if z.list == nil {
		from := z.small.seek(s.First)
		to := from
		for range s.Len() {
			_, to = z.small.at(to)
		}
		z.small.remove(from, to, s.Len())
		return
	}
	n := z.list.at(s.First)
	var path [maxLevel]*skipNode
	z.list.findPath(n.score, n.member, &path)
	for range s.Len() {
		next := n.next()
		z.list.unlink(n, &path)
		z.dict.DeleteString(n.member)
		z.bytes -= zsetEntryBytes + len(n.member)
		n = next
	}
}
