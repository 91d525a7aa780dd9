package data

import (
	"math"
	"slices"
	"strconv"

	"redislab/node/command"
	"redislab/node/store"
)

func fieldExpiryHandlers() map[string]command.Handler {
	return map[string]command.Handler{
		"hexpire":      func(c *command.Ctx) { hexpire(c, c.Now, 1000) },
		"hpexpire":     func(c *command.Ctx) { hexpire(c, c.Now, 1) },
		"hexpireat":    func(c *command.Ctx) { hexpire(c, c.ClientTime(), 1000) },
		"hpexpireat":   func(c *command.Ctx) { hexpire(c, c.ClientTime(), 1) },
		"httl":         func(c *command.Ctx) { httl(c, c.Now, 1000) },
		"hpttl":        func(c *command.Ctx) { httl(c, c.Now, 1) },
		"hexpiretime":  func(c *command.Ctx) { httl(c, c.ClientTime(), 1000) },
		"hpexpiretime": func(c *command.Ctx) { httl(c, c.ClientTime(), 1) },
		"hpersist":     hpersist,
		"hgetex":       hgetex,
		"hsetex":       hsetex,
		"hgetdel":      hgetdel,
	}
}

// The replies about one field.
const (
	fieldMissing         = -2
	fieldPersistent      = -1
	fieldConditionNotMet = 0 // by NX, XX, GT or LT
	fieldChanged         = 1
	fieldDeleted         = 2
)

// maxFieldExpiry is the latest time at which a field can be told to expire.
const maxFieldExpiry = 1<<46 - 1

// fieldReader looks up fields of the hash at a key. On a master, it deletes those that have expired, and the key with the last one.
type fieldReader struct {
	c              *command.Ctx
	key            []byte
	h              *store.Hash // nil if the key does not exist, or not any more
	deletedExpired bool        // a field was deleted
}

// newFieldReader returns the reader for what lookupRead has found.
func newFieldReader(c *command.Ctx, key []byte, o *store.Object) fieldReader {
	if o == nil {
		return fieldReader{c: c, key: key}
	}
	return fieldReader{c: c, key: key, h: hashOf(o)}
}

// get returns the value of a field. ok is false if it does not exist or has expired.
func (r *fieldReader) get(name []byte) (value []byte, ok bool) {
	if r.h == nil {
		return nil, false
	}
	if keys := r.c.Keys; !keys.Passed(r.h.Due()) || !keys.Passed(r.h.ExpireAt(name)) {
		return r.h.Get(name)
	}
	if r.c.Keys.Expiry == store.ExpiryDelete {
		r.deletedExpired = true
		if r.c.DB.DeleteExpired(r.key, name) {
			r.h = nil
		}
	}
	return nil, false
}

// deleteExpired deletes those of the fields that have expired. It must come before a reply of several values is begun: a client may be sent
// messages about the deletion, and they can't go into the middle of a reply.
func (r *fieldReader) deleteExpired(names [][]byte) {
	if r.h == nil || !r.c.Keys.Passed(r.h.Due()) {
		return
	}
	for _, name := range names {
		r.get(name)
	}
}

// reply replies with the value of a field, or null. It reports whether there is a value.
func (r *fieldReader) reply(name []byte) bool {
	value, ok := r.get(name)
	if ok {
		r.c.Bulk(value)
	} else {
		r.c.Null()
	}
	return ok
}

// notifyExpired publishes the events for what get has deleted.
func (r *fieldReader) notifyExpired() {
	if r.deletedExpired {
		NotifyExpiredFields(r.c.Server, r.c.DB, string(r.key), r.h == nil)
	}
}

// NotifyExpiredFields publishes the events for a hash that has lost expired fields. gone means that the key was deleted with the last one.
func NotifyExpiredFields(s command.Server, db *store.DB, key string, gone bool) {
	s.Notify('h', "hexpired", db.ID, key)
	if gone {
		s.Notify('g', "del", db.ID, key)
	}
}

// getUnexpiredField is get and notifyExpired for a single field.
func getUnexpiredField(c *command.Ctx, key []byte, o *store.Object, name []byte) (value []byte, ok bool) {
	r := newFieldReader(c, key, o)
	value, ok = r.get(name)
	r.notifyExpired()
	return value, ok
}

// lookupLiveHash is lookupRead for the command's hash. On a master, it first deletes all fields that have expired.
func lookupLiveHash(c *command.Ctx) (o *store.Object, ok bool) {
	o, ok = lookupRead(c, c.Argv[1], store.KindHash)
	if o == nil || hashOf(o).Due() == 0 {
		return o, ok
	}
	deleted, gone := c.DB.ExpireFields(c.Argv[1], math.MaxInt)
	if deleted > 0 {
		NotifyExpiredFields(c.Server, c.DB, c.Arg(1), gone)
	}
	if gone {
		return nil, true
	}
	return o, true
}

// fieldsArg reads FIELDS at argument i and the count after it, and returns the remaining arguments: width of them for each field. badCount is
// the error for a count that is not positive.
func fieldsArg(c *command.Ctx, i, width int, badCount string) (rest [][]byte, ok bool) {
	if i+1 >= len(c.Argv) || !isWord(c.Argv[i], "fields") {
		c.Error(command.ErrFieldsMissing)
		return nil, false
	}
	count, ok := intArgInRange(c, i+1, 1, math.MaxInt64, badCount)
	if !ok {
		return nil, false
	}
	if rest = c.Argv[i+2:]; len(rest)%width != 0 || int64(len(rest)/width) != count {
		c.Error(command.ErrFieldsMismatch)
		return nil, false
	}
	return rest, true
}

// fieldTimeArg reads argument i as a time relative to base. unit is the length of its unit in milliseconds.
func fieldTimeArg(c *command.Ctx, i int, base, unit int64) (at int64, ok bool) {
	n, ok := intArg(c, i)
	switch {
	case !ok:
		return 0, false
	case n < 0:
		c.Error(command.ErrFieldExpiry)
		return 0, false
	case n > (maxFieldExpiry-base)/unit:
		return 0, replyBadExpireTime(c)
	}
	return max(base+n*unit, 1), true // 0 would mean never
}

// hexpire implements HEXPIRE and its variants. Like Redis 7.4, it gives a new expiry even to a field that has expired but is still there.
func hexpire(c *command.Ctx, base, unit int64) {
	key := c.Argv[1]
	o, ok := lookupWrite(c, key, store.KindHash)
	if !ok {
		return
	}
	at, ok := fieldTimeArg(c, 2, base, unit)
	if !ok {
		return
	}
	word, fieldsAt := c.Argv[3], 3
	cond := fieldCondition{nx: isWord(word, "nx"), xx: isWord(word, "xx"), gt: isWord(word, "gt"), lt: isWord(word, "lt")}
	if cond != (fieldCondition{}) {
		fieldsAt++
	}
	names, ok := fieldsArg(c, fieldsAt, 1, command.ErrFieldsCountToSet)
	if !ok {
		return
	}
	if o != nil {
		hashOf(o).PrepareExpiry()
	}
	var changed [][]byte
	c.Array(len(names))
	for _, name := range names {
		outcome := expireField(c, o, name, at, cond)
		if c.Int(outcome); outcome >= fieldChanged {
			changed = append(changed, name)
		}
	}
	switch {
	case len(changed) == 0:
	case alreadyExpired(c, at):
		recordFieldsExpired(c, hashOf(o), changed)
	default:
		recordFieldExpiry(c, len(changed))
		name := c.Argv[0]
		if base != 0 || unit != 1 {
			name = []byte("HPEXPIREAT")
		}
		propagateFields(c, slices.Concat([][]byte{name, key, formatInt(at)}, c.Argv[3:fieldsAt+1]), changed)
	}
}

// fieldCondition says when a field may get an expiry. At most one is true.
type fieldCondition struct{ nx, xx, gt, lt bool }

// expireField sets the expiry of one field, or deletes the field if that time has passed. o may be nil.
func expireField(c *command.Ctx, o *store.Object, name []byte, at int64, cond fieldCondition) (outcome int64) {
	if o == nil {
		return fieldMissing
	}
	h := hashOf(o)
	if _, exists := h.Get(name); !exists {
		return fieldMissing
	}
	switch old := h.ExpireAt(name); {
	case cond.nx && old != 0, cond.xx && old == 0, cond.gt && (old == 0 || at <= old), cond.lt && old != 0 && at >= old:
		return fieldConditionNotMet
	case alreadyExpired(c, at):
		h.Delete(name)
		return fieldDeleted
	}
	h.SetExpire(name, at)
	return fieldChanged
}

// recordFieldExpiry records that n fields of the command's hash got an expiry.
func recordFieldExpiry(c *command.Ctx, n int) {
	c.DB.ScheduleFields(c.Argv[1])
	c.Changed('h', "hexpire", c.Argv[1])
	c.Dirty += n - 1
}

// recordFieldsExpired records that fields of the command's hash were deleted because they got an expiry in the past.
func recordFieldsExpired(c *command.Ctx, h *store.Hash, names [][]byte) {
	c.Keys.Stats.ExpiredFields += int64(len(names))
	for _, name := range names {
		c.Propagate([]byte("HDEL"), c.Argv[1], name)
	}
	afterRemoval(c, 'h', "hdel", c.Argv[1], h, len(names))
}

// propagateFields propagates a command that ends with a count and that many fields.
func propagateFields(c *command.Ctx, head, names [][]byte) {
	if !c.Unheard {
		c.Propagate(slices.Concat(head, [][]byte{formatInt(int64(len(names)))}, names)...)
	}
}

// propagateFieldExpiry propagates that fields of the command's hash expire at a time.
func propagateFieldExpiry(c *command.Ctx, at int64, names ...[]byte) {
	propagateFields(c, [][]byte{[]byte("HPEXPIREAT"), c.Argv[1], formatInt(at), []byte("FIELDS")}, names)
}

func formatInt(n int64) []byte { return strconv.AppendInt(nil, n, 10) }

// fieldExpiryOf returns the expiry of a field, fieldPersistent, or fieldMissing. It deletes nothing. o may be nil.
func fieldExpiryOf(c *command.Ctx, o *store.Object, name []byte) int64 {
	if o == nil {
		return fieldMissing
	}
	at := hashOf(o).ExpireAt(name)
	if _, exists := hashOf(o).Get(name); !exists || c.Keys.Passed(at) {
		return fieldMissing
	}
	if at == 0 {
		return fieldPersistent
	}
	return at
}

// httl implements HTTL and its variants. Unlike TTL, they round up.
func httl(c *command.Ctx, base, unit int64) {
	o, ok := lookupRead(c, c.Argv[1], store.KindHash)
	if !ok {
		return
	}
	names, ok := fieldsArg(c, 2, 1, command.ErrFieldsCount)
	if !ok {
		return
	}
	c.Array(len(names))
	for _, name := range names {
		switch at := fieldExpiryOf(c, o, name); {
		case at < 0:
			c.Int(at)
		case at <= c.Now && hashOf(o).Encoding() != "hashtable": // in its last millisecond, although it can still be read
			c.Int(fieldMissing)
		default:
			c.Int((at - base + unit - 1) / unit)
		}
	}
}

func hpersist(c *command.Ctx) {
	o, ok := lookupWrite(c, c.Argv[1], store.KindHash)
	if !ok {
		return
	}
	names, ok := fieldsArg(c, 2, 1, command.ErrFieldsCount)
	if !ok {
		return
	}
	var changed [][]byte
	skipped := false // a field that has expired
	c.Array(len(names))
	for _, name := range names {
		if at := fieldExpiryOf(c, o, name); at < 0 {
			skipped = skipped || o != nil && hashOf(o).ExpireAt(name) != 0
			c.Int(at)
			continue
		}
		hashOf(o).Persist(name)
		changed = append(changed, name)
		c.Int(fieldChanged)
	}
	if len(changed) == 0 {
		return
	}
	c.Changed('h', "hpersist", c.Argv[1])
	if skipped { // a replica would keep that field for good
		propagateFields(c, c.Argv[:3], changed)
	}
}
