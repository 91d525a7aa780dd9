package store

import "strings"

// ScoreRange is an interval of scores. MinEx and MaxEx exclude the bounds.
type ScoreRange struct {
	Min, Max     float64
	MinEx, MaxEx bool
}

func (r *ScoreRange) isBelowMin(score float64) bool {
	return score < r.Min || r.MinEx && score == r.Min
}

func (r *ScoreRange) isWithinMax(score float64) bool {
	return score < r.Max || !r.MaxEx && score == r.Max
}

func (r *ScoreRange) isEmpty() bool {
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
	if b.Inf != 0 {
		return -b.Inf
	}
	return strings.Compare(member, b.Text)
}

// LexRange is an interval of members.
type LexRange struct{ Min, Max LexBound }

func (r *LexRange) isBelowMin(member string) bool {
	c := r.Min.compare(member)
	return c < 0 || c == 0 && r.Min.Ex
}

func (r *LexRange) isWithinMax(member string) bool {
	c := r.Max.compare(member)
	return c < 0 || c == 0 && !r.Max.Ex
}

func (r *LexRange) isEmpty() bool {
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
	if r.isEmpty() {
		return Span{}
	}
	return z.rankSpan(func(_ string, score float64) bool { return r.isBelowMin(score) },
		func(_ string, score float64) bool { return r.isWithinMax(score) })
}

// ByLex returns the members in the interval. The result is meaningful only if all scores are equal.
func (z *ZSet) ByLex(r *LexRange) Span {
	if r.isEmpty() {
		return Span{}
	}
	return z.rankSpan(func(m string, _ float64) bool { return r.isBelowMin(m) },
		func(m string, _ float64) bool { return r.isWithinMax(m) })
}

func (z *ZSet) rankSpan(below, upTo func(string, float64) bool) Span {
	first, end := z.countWhile(below), z.countWhile(upTo)
	return Span{first, max(first, end)}
}

// countWhile returns the number of members at the start of the set for which is returns true.
func (z *ZSet) countWhile(is func(member string, score float64) bool) int {
	if z.skiplist != nil {
		_, rank := z.skiplist.lowerBound(is)
		return rank
	}
	rank := 0
	for pos := z.packed.headroom; pos < len(z.packed.buf); rank++ {
		e, next := z.packed.at(pos)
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
	case z.skiplist != nil:
		c.node = z.skiplist.at(rank)
	case rank >= 0 && rank < z.packed.n:
		c.pos = z.packed.seek(rank)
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
	e, _ := c.z.packed.at(c.pos)
	return e[8:]
}

// Score returns the score at the cursor.
func (c *Cursor) Score() float64 {
	if c.node != nil {
		return c.node.score
	}
	e, _ := c.z.packed.at(c.pos)
	return entryScore(e)
}

// Next moves to the next member.
func (c *Cursor) Next() {
	if c.node != nil {
		c.node = c.node.next()
		return
	}
	if _, c.pos = c.z.packed.at(c.pos); c.pos == c.z.packed.endPos() {
		c.pos = -1
	}
}

// Prev moves to the previous member.
func (c *Cursor) Prev() {
	switch {
	case c.node != nil:
		c.node = c.node.prev
	case c.pos == c.z.packed.firstPos():
		c.pos = -1
	default:
		c.pos = c.z.packed.prevPos(c.pos)
	}
}

// DeleteSpan removes a run of members.
func (z *ZSet) DeleteSpan(s Span) {
	if s.Len() <= 0 {
		return
	}
	if z.skiplist == nil {
		from := z.packed.seek(s.First)
		to := from
		for range s.Len() {
			_, to = z.packed.at(to)
		}
		z.packed.remove(from, to, s.Len())
		return
	}
	n := z.skiplist.at(s.First)
	var path [maxSkiplistLevel]*skipNode
	z.skiplist.findPath(n.score, n.member, &path)
	for range s.Len() {
		next := n.next()
		z.skiplist.unlink(n, &path)
		z.dict.DeleteString(n.member)
		z.bytes -= memberSize(n.member)
		n = next
	}
}
