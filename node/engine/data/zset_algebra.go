package data

import (
	"fmt"
	"math"
	"slices"

	"redislab/node/engine/command"
	"redislab/node/engine/store"
)

// zsetOpKind is one of ZUNION, ZINTER and ZDIFF.
type zsetOpKind int

const (
	zUnion zsetOpKind = iota
	zInter
	zDiff
)

// zsetOp is a command that combines sorted sets (and sets, whose members count as score 1).
type zsetOp struct {
	kind       zsetOpKind
	storeEvent string // event of a …STORE command, "" for the others
	countOnly  bool   // ZINTERCARD
	sources    []zsetSource
	counts     bool // AGGREGATE COUNT: each score counts as 1
	aggregate  func(a, b float64) float64
	withScores bool
	limit      int64
}

// zsetSource is one input with its weight; an absent key has neither zset nor set.
type zsetSource struct {
	value  store.Value // nil when the key is absent
	zset   *store.ZSet
	set    *store.Set
	weight float64
}

func (s *zsetSource) len() int {
	if s.value == nil {
		return 0
	}
	return s.value.Len()
}

// score returns a member's own score, without the weight.
func (s *zsetSource) score(member []byte) (float64, bool) {
	switch {
	case s.zset != nil:
		return s.zset.Score(member)
	case s.set != nil:
		return 1, s.set.Has(member)
	}
	return 0, false
}

// each visits all members until fn returns false.
func (s *zsetSource) each(fn func(member []byte, score float64) bool) {
	switch {
	case s.zset != nil:
		s.zset.All()(fn)
	case s.set != nil:
		for m := range s.set.All() {
			if !fn(m, 1) {
				return
			}
		}
	}
}

// sumScores adds scores. The sum of infinities with different signs is 0.
func sumScores(a, b float64) float64 { return zeroForNaN(a + b) }

func zeroForNaN(f float64) float64 {
	if math.IsNaN(f) {
		return 0
	}
	return f
}

func minScore(a, b float64) float64 {
	if b < a {
		return b
	}
	return a
}

func maxScore(a, b float64) float64 {
	if b > a {
		return b
	}
	return a
}

// parse reads numkeys key … and the options; numkeys is argument i.
func (op *zsetOp) parse(c *command.Ctx, i int) (ok bool) {
	n, ok := intArg(c, i)
	if !ok {
		return false
	}
	if n < 1 {
		c.Error(fmt.Sprintf("ERR at least 1 input key is needed for '%s' command", c.Spec.FullName()))
		return false
	}
	if n > int64(len(c.Argv)-i-1) {
		c.Error(command.ErrSyntax)
		return false
	}
	options := i + 1 + int(n)
	for _, key := range c.Argv[i+1 : options] {
		s := zsetSource{weight: 1}
		if o := c.DB.Get(key); o != nil {
			switch v := o.Value().(type) {
			case *store.ZSet:
				s.value, s.zset = v, v
			case *store.Set:
				s.value, s.set = v, v
			default:
				c.Error(command.ErrWrongType)
				return false
			}
		}
		op.sources = append(op.sources, s)
	}
	op.aggregate = sumScores
	return op.parseOptions(c, options)
}

func (op *zsetOp) parseOptions(c *command.Ctx, i int) (ok bool) {
	weighted := op.kind != zDiff && !op.countOnly
	for i < len(c.Argv) {
		a, left := c.Argv[i], len(c.Argv)-i
		switch {
		case weighted && left > len(op.sources) && isWord(a, "weights"):
			for j := range op.sources {
				if op.sources[j].weight, ok = parseDouble(c.Speaks, c.Argv[i+1+j]); !ok {
					c.Error("ERR weight value is not a float")
					return false
				}
			}
			i += 1 + len(op.sources)
		case weighted && left >= 2 && isWord(a, "aggregate"):
			if op.counts = isWord(c.Argv[i+1], "count") && c.Speaks.Offers(command.AggregateCount); op.counts {
				op.aggregate = sumScores
			} else if op.aggregate = aggregateOf(c.Argv[i+1]); op.aggregate == nil {
				c.Error(command.ErrSyntax)
				return false
			}
			i += 2
		case op.storeEvent == "" && !op.countOnly && isWord(a, "withscores"):
			op.withScores = true
			i++
		case op.countOnly && left >= 2 && isWord(a, "limit"):
			if op.limit, ok = nonNegativeArg(c, i+1, command.ErrNegLimit); !ok {
				return false
			}
			i += 2
		default:
			c.Error(command.ErrSyntax)
			return false
		}
	}
	return true
}

func (op *zsetOp) weighted(score, weight float64) float64 {
	if op.counts {
		return weight
	}
	return score * weight
}

func aggregateOf(word []byte) func(a, b float64) float64 {
	switch {
	case isWord(word, "sum"):
		return sumScores
	case isWord(word, "min"):
		return minScore
	case isWord(word, "max"):
		return maxScore
	}
	return nil
}

func zsetOpHandler(c *command.Ctx, op zsetOp) {
	numkeys := 1
	if op.storeEvent != "" {
		numkeys = 2
	}
	if !op.parse(c, numkeys) {
		return
	}
	if op.countOnly {
		n := int64(0)
		op.intersect(func([]byte, float64) bool {
			n++
			return n != op.limit
		})
		c.Int(n)
		return
	}
	result := op.result(&c.Keys.Limits)
	if op.storeEvent != "" {
		result.Compact(&c.Keys.Limits)
		storeResult(c, c.Argv[1], result, 'z', op.storeEvent)
		return
	}
	writePairsHeader(c, result.Len(), op.withScores)
	for m, score := range result.All() {
		writePairHeader(c, op.withScores)
		if c.Bulk(m); op.withScores {
			c.Double(score)
		}
	}
}

// result computes the combination in the large encoding.
func (op *zsetOp) result(lim *store.Limits) *store.ZSet {
	out := store.NewZSet(lim, lim.ZSetValue+1)
	switch op.kind {
	case zInter:
		op.intersect(func(m []byte, score float64) bool {
			out.Set(lim, m, score)
			return true
		})
	case zUnion:
		op.sortBySize()
		for _, s := range op.sources {
			s.each(func(m []byte, score float64) bool {
				score = zeroForNaN(op.weighted(score, s.weight))
				out.Change(lim, m, func(old float64, exists bool) (float64, bool) {
					if exists {
						score = op.aggregate(old, score)
					}
					return score, true
				})
				return true
			})
		}
	case zDiff:
		op.subtract(func(m []byte, score float64) { out.Set(lim, m, score) })
	}
	return out
}

// sortBySize sorts the sources into the order in which Redis adds up scores, because the order matters for floats.
func (op *zsetOp) sortBySize() {
	slices.SortStableFunc(op.sources, func(a, b zsetSource) int { return a.len() - b.len() })
}

// intersect visits the members that all sources have until fn returns false.
func (op *zsetOp) intersect(fn func(member []byte, score float64) bool) {
	op.sortBySize()
	first := op.sources[0]
	first.each(func(m []byte, own float64) bool {
		score := zeroForNaN(op.weighted(own, first.weight))
		for _, s := range op.sources[1:] {
			other, exists := own, true
			if s.value != first.value { // a value must not be read while it is being walked
				other, exists = s.score(m)
			}
			if !exists {
				return true
			}
			score = op.aggregate(score, op.weighted(other, s.weight))
		}
		return fn(m, score)
	})
}

// subtract visits the members of the first source that no other has.
func (op *zsetOp) subtract(fn func(member []byte, score float64)) {
	first, others := op.sources[0], op.sources[1:]
	if first.value == nil || slices.ContainsFunc(others, func(s zsetSource) bool { return s.value == first.value }) {
		return
	}
	first.each(func(m []byte, score float64) bool {
		if !slices.ContainsFunc(others, func(s zsetSource) bool { _, exists := s.score(m); return exists }) {
			fn(m, score)
		}
		return true
	})
}
