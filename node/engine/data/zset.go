package data

import (
	"redislab/node/engine/command"
	"redislab/node/engine/store"
)

func zsetHandlers() map[string]command.Handler {
	return map[string]command.Handler{
		"zadd":             func(c *command.Ctx) { zadd(c, zaddOptions{}) },
		"zincrby":          func(c *command.Ctx) { zadd(c, zaddOptions{incr: true}) },
		"zrem":             zrem,
		"zcard":            lengthHandler(store.KindZSet),
		"zscore":           zscore,
		"zmscore":          zmscore,
		"zrank":            func(c *command.Ctx) { zrank(c, false) },
		"zrevrank":         func(c *command.Ctx) { zrank(c, true) },
		"zcount":           func(c *command.Ctx) { zcount(c, byScore) },
		"zlexcount":        func(c *command.Ctx) { zcount(c, byLex) },
		"zremrangebyrank":  func(c *command.Ctx) { zremrange(c, byRank, "zremrangebyrank") },
		"zremrangebyscore": func(c *command.Ctx) { zremrange(c, byScore, "zremrangebyscore") },
		"zremrangebylex":   func(c *command.Ctx) { zremrange(c, byLex, "zremrangebylex") },
		"zrange":           func(c *command.Ctx) { zrange(c, zrangeOptions{}) },
		"zrangestore":      func(c *command.Ctx) { zrange(c, zrangeOptions{store: true}) },
		"zrevrange":        func(c *command.Ctx) { zrange(c, zrangeOptions{by: byRank, order: reverse}) },
		"zrangebyscore":    func(c *command.Ctx) { zrange(c, zrangeOptions{by: byScore, order: forward}) },
		"zrevrangebyscore": func(c *command.Ctx) { zrange(c, zrangeOptions{by: byScore, order: reverse}) },
		"zrangebylex":      func(c *command.Ctx) { zrange(c, zrangeOptions{by: byLex, order: forward}) },
		"zrevrangebylex":   func(c *command.Ctx) { zrange(c, zrangeOptions{by: byLex, order: reverse}) },
		"zpopmin":          func(c *command.Ctx) { zpop(c, false) },
		"zpopmax":          func(c *command.Ctx) { zpop(c, true) },
		"bzpopmin":         func(c *command.Ctx) { blockingZpop(c, false) },
		"bzpopmax":         func(c *command.Ctx) { blockingZpop(c, true) },
		"zmpop":            func(c *command.Ctx) { mpop(c, store.KindZSet, false) },
		"bzmpop":           func(c *command.Ctx) { mpop(c, store.KindZSet, true) },
		"zunion":           func(c *command.Ctx) { zsetOpHandler(c, zsetOp{kind: zUnion}) },
		"zinter":           func(c *command.Ctx) { zsetOpHandler(c, zsetOp{kind: zInter}) },
		"zdiff":            func(c *command.Ctx) { zsetOpHandler(c, zsetOp{kind: zDiff}) },
		"zunionstore":      func(c *command.Ctx) { zsetOpHandler(c, zsetOp{kind: zUnion, storeEvent: "zunionstore"}) },
		"zinterstore":      func(c *command.Ctx) { zsetOpHandler(c, zsetOp{kind: zInter, storeEvent: "zinterstore"}) },
		"zdiffstore":       func(c *command.Ctx) { zsetOpHandler(c, zsetOp{kind: zDiff, storeEvent: "zdiffstore"}) },
		"zintercard":       func(c *command.Ctx) { zsetOpHandler(c, zsetOp{kind: zInter, countOnly: true}) },
		"zrandmember":      zrandmember,
		"zscan":            zscan,
	}
}

// zsetOf returns the sorted set in an object that lookupRead has found.
func zsetOf(o *store.Object) *store.ZSet { return o.Value().(*store.ZSet) }

func zrem(c *command.Ctx) {
	o, ok := lookupWrite(c, c.Argv[1], store.KindZSet)
	if !ok {
		return
	}
	removed := 0
	if o != nil {
		z := zsetOf(o)
		for _, m := range c.Argv[2:] {
			if z.Remove(m) {
				if removed++; z.Len() == 0 {
					break
				}
			}
		}
		if removed > 0 {
			afterRemoval(c, 'z', "zrem", c.Argv[1], z, removed)
		}
	}
	c.Int(int64(removed))
}

// replyScore replies with a member's score, or null if the set or the member does not exist.
func replyScore(c *command.Ctx, o *store.Object, member []byte) {
	if o != nil {
		if s, ok := zsetOf(o).Score(member); ok {
			c.Double(s)
			return
		}
	}
	c.Null()
}

func zscore(c *command.Ctx) {
	if o, ok := lookupRead(c, c.Argv[1], store.KindZSet); ok {
		replyScore(c, o, c.Argv[2])
	}
}

func zmscore(c *command.Ctx) {
	o, ok := lookupRead(c, c.Argv[1], store.KindZSet)
	if !ok {
		return
	}
	c.Array(len(c.Argv) - 2)
	for _, m := range c.Argv[2:] {
		replyScore(c, o, m)
	}
}

// zrank implements ZRANK and ZREVRANK. Before Redis 7.2, their arity leaves no room for WITHSCORE.
func zrank(c *command.Ctx, backward bool) {
	withScore := len(c.Argv) == 4
	switch {
	case len(c.Argv) > 4:
		replyArityError(c)
		return
	case withScore && !isWord(c.Argv[3], "withscore"):
		c.Error(command.ErrSyntax)
		return
	}
	o, ok := lookupRead(c, c.Argv[1], store.KindZSet)
	if !ok {
		return
	}
	rank, found := 0, false
	if o != nil {
		if rank, found = zsetOf(o).Rank(c.Argv[2]); backward {
			rank = collectionLen(o) - 1 - rank
		}
	}
	switch {
	case !found && withScore:
		c.NullArray()
	case !found:
		c.Null()
	case withScore:
		c.Array(2)
		c.Int(int64(rank))
		replyScore(c, o, c.Argv[2])
	default:
		c.Int(int64(rank))
	}
}

func zrandmember(c *command.Ctx) {
	count, scores, ok := randomCountArg(c, "withscores")
	if !ok {
		return
	}
	o, ok := lookupRead(c, c.Argv[1], store.KindZSet)
	switch single := len(c.Argv) == 2; {
	case !ok:
	case single && o == nil:
		c.Null()
	case single:
		m, _ := zsetOf(o).Random(c.Keys.Rand)
		c.Bulk(m)
	case o == nil || count == 0:
		c.Array(0)
	default:
		replyRandomPairs(c, zsetOf(o), count, scores, c.Double)
	}
}
