package data

import (
	"math"

	"redislab/node/engine/command"
	"redislab/node/engine/store"
	"redislab/node/redis/version"
)

// zaddOptions are the options of ZADD; ZINCRBY is ZADD with INCR.
type zaddOptions struct {
	nx, xx, gt, lt, ch, incr bool
}

// parse reads options from argument i on and returns the index of the first score.
func (o *zaddOptions) parse(c *command.Ctx, i int) int {
	for ; i < len(c.Argv); i++ {
		switch a := c.Argv[i]; {
		case len(a) > 4 || len(a) < 2 || a[0] <= '9':
			return i
		case isWord(a, "nx"):
			o.nx = true
		case isWord(a, "xx"):
			o.xx = true
		case isWord(a, "gt"):
			o.gt = true
		case isWord(a, "lt"):
			o.lt = true
		case isWord(a, "ch"):
			o.ch = true
		case isWord(a, "incr"):
			o.incr = true
		default:
			return i
		}
	}
	return i
}

// conflictError returns the error for options that do not go together, "" if there is none.
func (o *zaddOptions) conflictError(pairs int) string {
	switch {
	case o.nx && o.xx:
		return "ERR XX and NX options at the same time are not compatible"
	case o.gt && o.nx || o.lt && o.nx || o.gt && o.lt:
		return "ERR GT, LT, and/or NX options at the same time are not compatible"
	case o.incr && pairs > 1:
		return "ERR INCR option supports a single increment-element pair"
	}
	return ""
}

func zadd(c *command.Ctx, opt zaddOptions) {
	first := opt.parse(c, 2)
	words := len(c.Argv) - first
	if words == 0 || words%2 != 0 {
		c.Error(command.ErrSyntax)
		return
	}
	if text := opt.conflictError(words / 2); text != "" {
		c.Error(text)
		return
	}
	var few [8]float64
	scores := few[:0]
	for i := first; i < len(c.Argv); i += 2 {
		s, ok := parseDouble(c.Speaks, c.Argv[i])
		if !ok {
			c.Error(command.ErrNotFloat)
			return
		}
		scores = append(scores, s)
	}
	o, ok := lookupWrite(c, c.Argv[1], store.KindZSet)
	switch {
	case !ok:
	case o == nil && opt.xx:
		zaddReply(c, opt, zaddResult{})
	case o == nil:
		z := store.NewZSet(&c.Keys.Limits, len(c.Argv[first+1]))
		if r, ok := zaddPairs(c, z, opt, first, scores); ok {
			c.DB.Put(c.Argv[1], store.NewValue(z))
			finishZadd(c, opt, r)
			zaddReply(c, opt, r)
		}
	default:
		r, ok := zaddPairs(c, zsetOf(o), opt, first, scores)
		finishZadd(c, opt, r)
		if ok {
			zaddReply(c, opt, r)
		}
	}
}

// zaddResult counts what ZADD did; score is the last one that was set, done reports whether any was.
type zaddResult struct {
	added, updated int
	score          float64
	hasScore       bool
}

// outgrowsListpack reports whether ZADD converts a sorted set before it looks at the pairs from argument first on.
func outgrowsListpack(c *command.Ctx, first int) bool {
	const byCount, byLength = version.Redis72, version.Valkey80
	lim := &c.Keys.Limits
	if c.Speaks.Behaves(byLength) {
		for i := first + 1; i < len(c.Argv); i += 2 {
			if len(c.Argv[i]) > lim.ZSetValue {
				return true
			}
		}
	}
	return (len(c.Argv)-first)/2 > lim.ZSetEntries && c.Speaks.Behaves(byCount)
}

// zaddPairs adds the pairs. If a sum is not a number, it replies with an error and returns false; the pairs before that one stay.
func zaddPairs(c *command.Ctx, z *store.ZSet, opt zaddOptions, first int, scores []float64) (r zaddResult, ok bool) {
	if outgrowsListpack(c, first) {
		z.Grow()
	}
	for i, given := range scores {
		s, sum := given, true
		z.Change(&c.Keys.Limits, c.Argv[first+2*i+1], func(old float64, exists bool) (float64, bool) {
			if !exists {
				if !opt.xx {
					r.score, r.hasScore = s, true
					r.added++
				}
				return s, !opt.xx
			}
			if opt.nx {
				return 0, false
			}
			if opt.incr {
				s += old
				sum = !math.IsNaN(s)
			}
			if !sum || opt.lt && s >= old || opt.gt && s <= old {
				return 0, false
			}
			if r.score, r.hasScore = s, true; s != old {
				r.updated++
			}
			return s, s != old
		})
		if !sum {
			c.Error(command.ErrNaNScore)
			return r, false
		}
	}
	return r, true
}

func finishZadd(c *command.Ctx, opt zaddOptions, r zaddResult) {
	if r.added+r.updated == 0 {
		return
	}
	event := "zadd"
	if opt.incr {
		event = "zincr"
	}
	c.Changed('z', event, c.Argv[1])
	c.Dirty += r.added + r.updated - 1
}

func zaddReply(c *command.Ctx, opt zaddOptions, r zaddResult) {
	switch {
	case opt.incr && r.hasScore:
		c.Double(r.score)
	case opt.incr:
		c.Null()
	case opt.ch:
		c.Int(int64(r.added + r.updated))
	default:
		c.Int(int64(r.added))
	}
}
