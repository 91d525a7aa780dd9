package data

import (
	"strconv"

	"redislab/node/engine/command"
	"redislab/node/engine/store"
	"redislab/node/redis/glob"
	"redislab/node/redis/version"
	"redislab/node/resp"
)

// scanFunc visits the elements of a collection at a cursor and returns the next cursor. It writes the elements for which take
// returns true to w, with their values or scores unless bare is true.
type scanFunc func(w *resp.Writer, o *store.Object, cursor uint64, bare bool, take func(element []byte) bool) uint64

// isNoValuesOption reports whether a word asks for elements without their values or scores, and the command takes it. Otherwise it replies with
// the error for an unknown option of SCAN and its relatives.
func isNoValuesOption(c *command.Ctx, word []byte) bool {
	only, problem := "", command.ErrSyntax
	switch {
	case isWord(word, "novalues") && c.Speaks.Offers(version.Redis74|version.Valkey80):
		only, problem = "hscan", command.ErrNoValues
	case isWord(word, "noscores") && c.Speaks.Offers(version.Valkey80):
		only, problem = "zscan", command.ErrNoScores
	}
	if c.Spec.Name != only {
		c.Error(problem)
	}
	return c.Spec.Name == only
}

// scanCollection implements HSCAN, SSCAN and ZSCAN. Each element has width entries in the reply.
func scanCollection(c *command.Ctx, kind store.Kind, width int, walk scanFunc) {
	cursor, ok := cursorArg(c, 2)
	if !ok {
		return
	}
	o, ok := lookupRead(c, c.Argv[1], kind)
	if !ok {
		return
	}
	if o == nil {
		replyScan(c, "0", nil)
		return
	}
	opt, ok := parseScan(c, 3, false)
	if !ok {
		return
	}
	if opt.noValues {
		width = 1
	}
	found := resp.Writer{Proto: c.Proto}
	met, taken := 0, 0
	take := func(e []byte) bool {
		met++
		if opt.hasPattern && !glob.Match(opt.pattern, string(e), false) {
			return false
		}
		taken++
		return true
	}
	for steps := 10 * opt.count; ; steps-- {
		cursor = walk(&found, o, cursor, opt.noValues, take)
		if cursor == 0 || steps == 0 || met >= opt.count {
			break
		}
	}
	c.Array(2)
	c.BulkString(strconv.FormatUint(cursor, 10))
	c.Array(taken * width)
	c.Raw(found.Buf)
}

func hscan(c *command.Ctx) {
	scanCollection(c, store.KindHash, 2, func(w *resp.Writer, o *store.Object, cursor uint64, bare bool, take func([]byte) bool) uint64 {
		h := hashOf(o)
		stale := c.Keys.Passed(h.FirstExpiry())
		return h.Scan(cursor, func(field, value []byte) {
			if stale && c.Keys.Passed(h.ExpireAt(field)) || !take(field) {
				return
			}
			if w.Bulk(field); !bare {
				w.Bulk(value)
			}
		})
	})
}

func sscan(c *command.Ctx) {
	scanCollection(c, store.KindSet, 1, func(w *resp.Writer, o *store.Object, cursor uint64, _ bool, take func([]byte) bool) uint64 {
		return setOf(o).Scan(cursor, func(member []byte) {
			if take(member) {
				w.Bulk(member)
			}
		})
	})
}

func zscan(c *command.Ctx) {
	scanCollection(c, store.KindZSet, 2, func(w *resp.Writer, o *store.Object, cursor uint64, bare bool, take func([]byte) bool) uint64 {
		z := zsetOf(o)
		small := z.Encoding() == "listpack"
		return z.Scan(cursor, func(member []byte, score float64) {
			if !take(member) {
				return
			}
			if w.Bulk(member); !bare {
				replyScanScore(w, score, small, c.Speaks.Behaves(command.ShortDoubles))
			}
		})
	})
}

// replyScanScore writes a score as ZSCAN shows it: as text, in the form in which it is stored. A listpack stores whole numbers as
// integers, which therefore have no exponent.
func replyScanScore(w *resp.Writer, score float64, small, short bool) {
	const most = 1<<62 - 1 // half of the largest integer
	if small && score >= -most && score <= most && score == float64(int64(score)) {
		w.BulkInt(int64(score))
		return
	}
	var tmp [40]byte
	if small && short {
		w.Bulk(resp.AppendShortDouble(tmp[:0], score))
		return
	}
	w.Bulk(resp.AppendDouble(tmp[:0], score))
}
