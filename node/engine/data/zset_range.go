package data

import (
	"redislab/node/engine/command"
	"redislab/node/engine/store"
	"redislab/node/redis/version"
)

// rangeType is what the ends of a range mean.
type rangeType int

const (
	byAny rangeType = iota // the command has the options BYSCORE and BYLEX; without them, by rank
	byRank
	byScore
	byLex
)

// direction is the order in which a range is given.
type direction int

const (
	anyOrder direction = iota // the command has the option REV; without it, forward
	forward
	reverse
)

// rangeFinder finds a run of members in a sorted set.
type rangeFinder func(z *store.ZSet) store.Span

// rangeArgs reads the ends of a range from arguments i and j. ok is false if rangeArgs has replied with an error.
func rangeArgs(c *command.Ctx, by rangeType, i, j int) (find rangeFinder, ok bool) {
	switch by {
	case byScore:
		r, ok := parseScoreRange(c.Speaks, c.Argv[i], c.Argv[j])
		if !ok {
			c.Error(command.ErrMinMaxFloat)
		}
		return func(z *store.ZSet) store.Span { return z.ByScore(&r) }, ok
	case byLex:
		r, ok := parseLexRange(c.Argv[i], c.Argv[j])
		if !ok {
			c.Error(command.ErrMinMaxLex)
		}
		return func(z *store.ZSet) store.Span { return z.ByLex(&r) }, ok
	}
	start, ok := intArg(c, i)
	if !ok {
		return nil, false
	}
	stop, ok := intArg(c, j)
	return func(z *store.ZSet) store.Span {
		from, to, _ := normalizeRankRange(start, stop, z.Len())
		return store.Span{First: from, End: to}
	}, ok
}

func zcount(c *command.Ctx, by rangeType) {
	find, ok := rangeArgs(c, by, 2, 3)
	if !ok {
		return
	}
	o, ok := lookupRead(c, c.Argv[1], store.KindZSet)
	if !ok {
		return
	}
	n := 0
	if o != nil {
		n = find(zsetOf(o)).Len()
	}
	c.Int(int64(n))
}

func zremrange(c *command.Ctx, by rangeType, event string) {
	find, ok := rangeArgs(c, by, 2, 3)
	if !ok {
		return
	}
	o, ok := lookupWrite(c, c.Argv[1], store.KindZSet)
	if !ok {
		return
	}
	n := 0
	if o != nil {
		z := zsetOf(o)
		span := find(z)
		if n = span.Len(); n > 0 {
			z.DeleteSpan(span)
			afterRemoval(c, 'z', event, c.Argv[1], z, n)
		}
	}
	c.Int(int64(n))
}

// zrangeOptions is what the name of a ZRANGE command determines, and what its options say.
type zrangeOptions struct {
	store         bool // ZRANGESTORE destination source …
	by            rangeType
	order         direction
	withScores    bool
	offset, limit int64
}

const (
	errLimitNeedsBy = "ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX"
	errScoresByLex  = "ERR syntax error, WITHSCORES not supported in combination with BYLEX"
)

// parse reads the options from argument i on.
func (f *zrangeOptions) parse(c *command.Ctx, i int) (ok bool) {
	f.limit = -1
	for ; i < len(c.Argv); i++ {
		switch a := c.Argv[i]; {
		case !f.store && isWord(a, "withscores"):
			f.withScores = true
		case isWord(a, "limit") && i+2 < len(c.Argv):
			if f.offset, f.limit, ok = intPairArg(c, i+1); !ok {
				return false
			}
			i += 2
		case f.order == anyOrder && isWord(a, "rev"):
			f.order = reverse
		case f.by == byAny && isWord(a, "bylex"):
			f.by = byLex
		case f.by == byAny && isWord(a, "byscore"):
			f.by = byScore
		default:
			c.Error(command.ErrSyntax)
			return false
		}
	}
	if f.by == byAny {
		f.by = byRank
	}
	if f.by == byRank && f.limit == -1 {
		f.offset = 0 // LIMIT offset -1 is allowed here, and the offset is ignored
	}
	switch {
	case f.limit != -1 && f.by == byRank:
		c.Error(errLimitNeedsBy)
	case f.withScores && f.by == byLex:
		c.Error(errScoresByLex)
	default:
		return true
	}
	return false
}

func zrange(c *command.Ctx, f zrangeOptions) {
	src := 1
	if f.store {
		src = 2
	}
	if !f.parse(c, src+3) {
		return
	}
	low, high := src+1, src+2
	if f.order == reverse && f.by != byRank {
		low, high = high, low
	}
	find, ok := rangeArgs(c, f.by, low, high)
	if !ok {
		return
	}
	o, ok := lookupRead(c, c.Argv[src], store.KindZSet)
	if !ok {
		return
	}
	var z *store.ZSet
	var start, n int
	if o != nil {
		z = zsetOf(o)
		start, n = f.applyLimit(z, find, c.Speaks.Behaves(negativeOffsetSince) && !c.Speaks.Behaves(version.Redis88) && z.Encoding() == "skiplist")
	}
	if f.store {
		storeRange(c, f, z, start, n)
		return
	}
	writePairsHeader(c, n, f.withScores)
	f.walk(z, start, n, func(cur *store.Cursor) {
		writePairHeader(c, f.withScores)
		c.Bulk(cur.Member())
		if f.withScores {
			c.Double(cur.Score())
		}
	})
}

// negativeOffsetSince is the release since which a negative offset of LIMIT counts from the end of the range, though only in a skiplist.
// Redis 8.8 has dropped that again.
const negativeOffsetSince = version.Redis74 | version.Valkey80

// applyLimit returns where the range begins, in its order, and how many members of it LIMIT leaves.
func (f *zrangeOptions) applyLimit(z *store.ZSet, find rangeFinder, fromEnd bool) (start, n int) {
	span := find(z)
	if f.order == reverse && f.by == byRank {
		span = store.Span{First: z.Len() - span.End, End: z.Len() - span.First}
	}
	n = span.Len()
	offset := f.offset
	if offset < 0 && fromEnd {
		offset += int64(n)
	}
	if offset < 0 || offset >= int64(n) {
		return 0, 0
	}
	skip := int(offset)
	if n -= skip; f.limit >= 0 {
		n = int(min(int64(n), f.limit))
	}
	if f.order == reverse {
		return span.End - 1 - skip, n
	}
	return span.First + skip, n
}

// walk visits n members from rank start on in the range's order.
func (f *zrangeOptions) walk(z *store.ZSet, start, n int, fn func(cur *store.Cursor)) {
	if n == 0 {
		return
	}
	for cur := z.At(start); n > 0; n-- {
		fn(&cur)
		if f.order == reverse {
			cur.Prev()
		} else {
			cur.Next()
		}
	}
}

// storeRange stores the range for ZRANGESTORE.
func storeRange(c *command.Ctx, f zrangeOptions, z *store.ZSet, start, n int) {
	lim := &c.Keys.Limits
	longest := 0
	if f.by == byRank && n > lim.ZSetEntries {
		longest = lim.ZSetValue + 1 // Redis knows the length beforehand only here
	}
	result := store.NewZSet(lim, longest)
	f.walk(z, start, n, func(cur *store.Cursor) { result.Set(lim, cur.Member(), cur.Score()) })
	storeResult(c, c.Argv[1], result, 'z', "zrangestore")
}
