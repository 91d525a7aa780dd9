package data

import (
	"strconv"

	"redislab/node/engine/command"
	"redislab/node/engine/store"
	"redislab/node/redis/version"
)

func hashHandlers() map[string]command.Handler {
	return map[string]command.Handler{
		"hset":         func(c *command.Ctx) { hset(c, false) },
		"hmset":        func(c *command.Ctx) { hset(c, true) },
		"hsetnx":       hsetnx,
		"hget":         hget,
		"hmget":        hmget,
		"hgetall":      func(c *command.Ctx) { hgetallHandler(c, true, true) },
		"hkeys":        func(c *command.Ctx) { hgetallHandler(c, true, false) },
		"hvals":        func(c *command.Ctx) { hgetallHandler(c, false, true) },
		"hdel":         hdel,
		"hlen":         lengthHandler(store.KindHash),
		"hstrlen":      hstrlen,
		"hexists":      hexists,
		"hincrby":      hincrby,
		"hincrbyfloat": hincrbyfloat,
		"hrandfield":   hrandfield,
		"hscan":        hscan,
	}
}

// hashOf returns the hash in an object that lookupRead has found.
func hashOf(o *store.Object) *store.Hash { return o.Value().(*store.Hash) }

// hashForWrite finds the hash at a key for editing. If there is none, made is true and h is a new hash, which commitHash must store
// after it has been filled.
func hashForWrite(c *command.Ctx, key []byte) (h *store.Hash, made, ok bool) {
	o, ok := lookupWrite(c, key, store.KindHash)
	if !ok {
		return nil, false, false
	}
	if o == nil {
		return store.NewHash(), true, true
	}
	return hashOf(o), false, true
}

// editedField is the field that a command is about to set, in a hash as hashForWrite returns it.
type editedField struct {
	h                   *store.Hash
	value               []byte
	hashCreated, exists bool
	propagateResult     bool // Valkey does that if a replica may still have an expired field
}

// fieldForWrite is hashForWrite for a command that sets one field, depending on its value.
func fieldForWrite(c *command.Ctx) (f editedField, ok bool) {
	o, ok := lookupWrite(c, c.Argv[1], store.KindHash)
	if !ok {
		return f, false
	}
	r := newFieldReader(c, c.Argv[1], o)
	f.value, f.exists = r.get(c.Argv[2])
	r.notifyExpiredOnRead()
	if f.h = r.h; f.h == nil {
		f.h, f.hashCreated = store.NewHash(), true
	}
	if f.propagateResult = c.Speaks.IsValkey() && f.h.FirstExpiry() != 0; !f.exists {
		dropExpiredFields(c, f.h, c.Argv[2:3], 1)
	}
	return f, true
}

// commitHash stores the hash if it is new, and records the change.
func commitHash(c *command.Ctx, event string, h *store.Hash, made bool) {
	if made {
		c.DB.Put(c.Argv[1], store.NewValue(h))
	}
	c.Changed('h', event, c.Argv[1])
}

func hset(c *command.Ctx, simple bool) {
	if len(c.Argv)%2 != 0 {
		replyArityError(c)
		return
	}
	h, made, ok := hashForWrite(c, c.Argv[1])
	if !ok {
		return
	}
	if c.Speaks.Behaves(version.Redis72) {
		h.Outgrow(&c.Keys.Limits, len(c.Argv)/2-1)
	}
	dropExpiredFields(c, h, c.Argv[2:], 2)
	added := int64(0)
	for i := 2; i < len(c.Argv); i += 2 {
		if h.Set(&c.Keys.Limits, c.Argv[i], c.Argv[i+1]) {
			added++
		}
	}
	commitHash(c, "hset", h, made)
	c.Dirty += len(c.Argv)/2 - 2
	if simple {
		c.OK()
		return
	}
	c.Int(added)
}

func hsetnx(c *command.Ctx) {
	f, ok := fieldForWrite(c)
	if !ok {
		return
	}
	if f.exists {
		c.Int(0)
		return
	}
	f.h.Set(&c.Keys.Limits, c.Argv[2], c.Argv[3])
	commitHash(c, "hset", f.h, f.hashCreated)
	if f.propagateResult {
		c.Propagate([]byte("HSET"), c.Argv[1], c.Argv[2], c.Argv[3])
	}
	c.Int(1)
}

func hget(c *command.Ctx) {
	if o, ok := lookupRead(c, c.Argv[1], store.KindHash); ok {
		r := newFieldReader(c, c.Argv[1], o)
		if value, exists := r.get(c.Argv[2]); exists {
			c.Bulk(value)
			return
		}
		r.notifyExpiredOnRead()
		c.Null()
	}
}

func hmget(c *command.Ctx) {
	o, ok := lookupRead(c, c.Argv[1], store.KindHash)
	if !ok {
		return
	}
	r := newFieldReader(c, c.Argv[1], o)
	r.deleteExpired(c.Argv[2:])
	if !r.lostOnlyLastField() || c.Speaks.Behaves(version.Redis88) { // Redis 7.4 publishes nothing in that case
		r.notifyExpiredOnRead()
	}
	c.Array(len(c.Argv) - 2)
	for _, name := range c.Argv[2:] {
		r.reply(name)
	}
}

// hgetallHandler implements HGETALL, HKEYS and HVALS. They leave expired fields out, but don't delete them.
func hgetallHandler(c *command.Ctx, fields, values bool) {
	o, ok := lookupRead(c, c.Argv[1], store.KindHash)
	if !ok {
		return
	}
	n := collectionLen(o)
	stale := n > 0 && c.Keys.Passed(hashOf(o).FirstExpiry())
	if stale {
		for f := range hashOf(o).Fields() {
			if c.Keys.Passed(f.ExpireAt) {
				n--
			}
		}
	}
	if fields && values {
		c.Map(n)
	} else {
		c.Array(n)
	}
	if n == 0 {
		return
	}
	h := hashOf(o)
	for f, v := range h.All() {
		if stale && c.Keys.Passed(h.ExpireAt(f)) {
			continue
		}
		if fields {
			c.Bulk(f)
		}
		if values {
			c.Bulk(v)
		}
	}
}

func hdel(c *command.Ctx) {
	o, ok := lookupWrite(c, c.Argv[1], store.KindHash)
	if !ok {
		return
	}
	removed := 0
	if o != nil {
		h := hashOf(o)
		for _, name := range c.Argv[2:] {
			if !isHidden(c, h, name) && h.Delete(name) {
				if removed++; h.Len() == 0 {
					break
				}
			}
		}
		if removed > 0 {
			afterRemoval(c, 'h', "hdel", c.Argv[1], h, removed)
		}
	}
	c.Int(int64(removed))
}

// replyFieldNumber replies with a number about a field's value, or 0 if the hash or the field does not exist.
func replyFieldNumber(c *command.Ctx, number func(value []byte) int64) {
	o, ok := lookupRead(c, c.Argv[1], store.KindHash)
	if !ok {
		return
	}
	n := int64(0)
	if v, ok := getUnexpiredField(c, c.Argv[1], o, c.Argv[2]); ok {
		n = number(v)
	}
	c.Int(n)
}

func hstrlen(c *command.Ctx) {
	replyFieldNumber(c, func(v []byte) int64 { return int64(len(v)) })
}

func hexists(c *command.Ctx) {
	replyFieldNumber(c, func([]byte) int64 { return 1 })
}

func hincrby(c *command.Ctx) {
	by, ok := intArg(c, 3)
	if !ok {
		return
	}
	f, ok := fieldForWrite(c)
	if !ok {
		return
	}
	var old int64
	if f.exists {
		if old, ok = store.ParseInt(f.value); !ok {
			c.Error(command.ErrHashInt)
			return
		}
	}
	sum := old + by
	if (by > 0) != (sum > old) && by != 0 {
		c.Error(command.ErrOverflow)
		return
	}
	var tmp [20]byte
	f.h.SetKeepTTL(&c.Keys.Limits, c.Argv[2], strconv.AppendInt(tmp[:0], sum, 10))
	c.Int(sum)
	commitHash(c, "hincrby", f.h, f.hashCreated)
	if f.propagateResult {
		propagateIncrement(c, f.h, strconv.FormatInt(sum, 10))
	}
}

const errIncrementNotFinite = "ERR value is NaN or Infinity"

func hincrbyfloat(c *command.Ctx) {
	by, ok := parseLongDouble(c.Arg(3))
	if !ok {
		c.Error(command.ErrNotFloat)
		return
	}
	if by.IsInf() {
		c.Error(errIncrementNotFinite)
		return
	}
	f, ok := fieldForWrite(c)
	if !ok {
		return
	}
	old := newLongDouble()
	if f.exists {
		if old, ok = parseLongDouble(string(f.value)); !ok {
			c.Error(command.ErrHashFloat)
			return
		}
	}
	sum, ok := addLongDouble(old, by)
	if !ok {
		c.Error(command.ErrNaNOrInf)
		return
	}
	f.h.SetKeepTTL(&c.Keys.Limits, c.Argv[2], []byte(sum))
	c.BulkString(sum)
	commitHash(c, "hincrbyfloat", f.h, f.hashCreated)
	propagateIncrement(c, f.h, sum)
}

func hrandfield(c *command.Ctx) {
	count, values, ok := randomCountArg(c, "withvalues")
	if !ok {
		return
	}
	o, ok := lookupLiveHash(c)
	switch single := len(c.Argv) == 2; {
	case !ok:
	case single && o == nil:
		c.Null()
	case single:
		f, _ := hashOf(o).Random(c.Keys.Rand)
		c.Bulk(f)
	case o == nil || count == 0:
		c.Array(0)
	default:
		replyRandomPairs(c, hashOf(o), count, values, c.Bulk)
	}
}
