package data

import (
	"math"
	"strconv"
	"strings"

	"redislab/node/engine/command"
)

func expireHandlers() map[string]command.Handler {
	return map[string]command.Handler{
		"expire": expire, "pexpire": pexpire, "expireat": expireat, "pexpireat": pexpireat,
		"ttl": ttl, "pttl": pttl, "expiretime": expiretime, "pexpiretime": pexpiretime,
		"persist": persist,
	}
}

func expire(c *command.Ctx)    { setExpiry(c, c.Now, 1000) }
func pexpire(c *command.Ctx)   { setExpiry(c, c.Now, 1) }
func expireat(c *command.Ctx)  { setExpiry(c, c.ClientTime(), 1000) }
func pexpireat(c *command.Ctx) { setExpiry(c, c.ClientTime(), 1) }

// setExpiry implements EXPIRE and its variants. The time argument is relative to base, and unit is the length of its unit in milliseconds.
func setExpiry(c *command.Ctx, base, unit int64) {
	cond, ok := parseExpireConditions(c, c.Argv[3:])
	if !ok {
		return
	}
	at, ok := intArg(c, 2)
	if !ok {
		return
	}
	if at > math.MaxInt64/unit || at < math.MinInt64/unit || at*unit > math.MaxInt64-base {
		replyBadExpireTime(c)
		return
	}
	at = at*unit + base
	key := c.Argv[1]
	exists := c.DB.Exists(key)
	if old, has := c.DB.ExpireAt(key); !exists || !cond.allow(old, has, at) {
		c.Int(0)
		return
	}
	c.Int(1)
	if alreadyExpired(c, at) {
		deleteAsExpired(c, key)
		return
	}
	c.DB.SetExpire(key, at)
	c.Changed('g', "expire", key)
	if base == 0 && unit == 1 {
		return
	}
	argv := append([][]byte{[]byte("PEXPIREAT"), key, strconv.AppendInt(nil, at, 10)}, c.Argv[3:]...)
	c.Propagate(argv...)
}

// expireConditions say when an expiry may be set.
type expireConditions struct{ nx, xx, gt, lt bool }

// add adds the condition that a word names, and reports whether it names one.
func (e *expireConditions) add(word []byte) bool {
	switch {
	case isWord(word, "nx"):
		e.nx = true
	case isWord(word, "xx"):
		e.xx = true
	case isWord(word, "gt"):
		e.gt = true
	case isWord(word, "lt"):
		e.lt = true
	default:
		return false
	}
	return true
}

func parseExpireConditions(c *command.Ctx, words [][]byte) (e expireConditions, ok bool) {
	for _, a := range words {
		if !e.add(a) {
			name, _, _ := strings.Cut(string(a), "\x00")
			c.Error("ERR Unsupported option " + name)
			return e, false
		}
	}
	switch {
	case e.nx && (e.xx || e.gt || e.lt):
		c.Error("ERR NX and XX, GT or LT options at the same time are not compatible")
	case e.gt && e.lt:
		c.Error("ERR GT and LT options at the same time are not compatible")
	default:
		return e, true
	}
	return e, false
}

// allow reports whether the expiry at may replace the present one, now. No expiry counts as one that is infinitely late.
func (e expireConditions) allow(now int64, has bool, at int64) bool {
	switch {
	case e.nx && has, e.xx && !has:
		return false
	case e.gt && (!has || at <= now):
		return false
	case e.lt && has && at >= now:
		return false
	}
	return true
}

func ttl(c *command.Ctx)         { replyExpiry(c, c.Now, 1000) }
func pttl(c *command.Ctx)        { replyExpiry(c, c.Now, 1) }
func expiretime(c *command.Ctx)  { replyExpiry(c, c.ClientTime(), 1000) }
func pexpiretime(c *command.Ctx) { replyExpiry(c, c.ClientTime(), 1) }

// replyExpiry implements TTL and its variants. It replies -2 if there is no key and -1 if the key has no expiry.
func replyExpiry(c *command.Ctx, base, unit int64) {
	if c.DB.Look(c.Argv[1]) == nil {
		c.Int(-2)
		return
	}
	at, ok := c.DB.ExpireAt(c.Argv[1])
	if !ok {
		c.Int(-1)
		return
	}
	left := max(at-base, 0)
	c.Int((left + unit/2) / unit)
}

func persist(c *command.Ctx) {
	if !c.DB.Exists(c.Argv[1]) || !c.DB.Persist(c.Argv[1]) {
		c.Int(0)
		return
	}
	c.Changed('g', "persist", c.Argv[1])
	c.Int(1)
}
