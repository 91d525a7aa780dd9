package data

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"redislab/node/engine/command"
	"redislab/node/engine/store"
	"redislab/node/redis/version"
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

// fieldReader looks up fields of the hash at a key. On a master, it deletes those that have expired, and the key with the last one.
// Valkey only hides them, until the active expiry deletes them or a command overwrites them.
type fieldReader struct {
	c       *command.Ctx
	key     []byte
	h       *store.Hash // nil if the key does not exist, or not any more
	expired int         // fields that it has deleted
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
	if r.c.Keys.Expiry == store.ExpiryDelete && !r.c.Speaks.IsValkey() {
		r.expired++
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
	if r.expired > 0 {
		NotifyExpiredFields(r.c.Server, r.c.DB, string(r.key), r.h == nil)
	}
}

// notifyExpiredOnRead is notifyExpired for the commands that are older than field expiry. In Redis 8.8, they publish no "hexpired" for a hash's last field.
func (r *fieldReader) notifyExpiredOnRead() {
	if r.lostOnlyLastField() && r.c.Speaks.Behaves(version.Redis88) {
		r.c.Notify('g', "del", r.key)
	} else {
		r.notifyExpired()
	}
}

func (r *fieldReader) lostOnlyLastField() bool { return r.expired == 1 && r.h == nil }

// NotifyExpiredFields publishes the events for a hash that has lost expired fields. gone means that the key was deleted with the last one.
func NotifyExpiredFields(s command.Server, db *store.DB, key string, gone bool) {
	class := byte('h')
	if strings.HasPrefix(s.ConfigString("speaks"), "valkey") { // only its active expiry gets here
		class = 'x'
	}
	s.Notify(class, "hexpired", db.ID, key)
	if gone {
		s.Notify('g', "del", db.ID, key)
	}
}

// isHidden reports whether a field counts as missing because it has expired, even for the commands that in Redis don't look at its expiry.
func isHidden(c *command.Ctx, h *store.Hash, name []byte) bool {
	return c.Speaks.IsValkey() && c.Keys.Passed(h.ExpireAt(name))
}

// dropExpiredFields deletes and returns the expired fields that a command is about to overwrite, if the node speaks Valkey. Each field has
// width arguments. The hash may be empty afterwards.
func dropExpiredFields(c *command.Ctx, h *store.Hash, args [][]byte, width int) (dropped [][]byte) {
	if !c.Speaks.IsValkey() || h.Due() == 0 {
		return nil
	}
	for field := range slices.Chunk(args, width) {
		if at := h.ExpireAt(field[0]); at != 0 && alreadyExpired(c, at) && h.Delete(field[0]) {
			dropped = append(dropped, field[0])
		}
	}
	if len(dropped) > 0 {
		c.Keys.Stats.ExpiredFields += int64(len(dropped))
		c.Notify('h', "hexpired", c.Argv[1])
	}
	return dropped
}

// getUnexpiredField is get and notifyExpired for a single field.
func getUnexpiredField(c *command.Ctx, key []byte, o *store.Object, name []byte) (value []byte, ok bool) {
	r := newFieldReader(c, key, o)
	value, ok = r.get(name)
	r.notifyExpiredOnRead()
	return value, ok
}

// lookupLiveHash is lookupRead for the command's hash. On a master, it first deletes all fields that have expired. For Valkey, it
// returns a copy without them.
func lookupLiveHash(c *command.Ctx) (o *store.Object, ok bool) {
	o, ok = lookupRead(c, c.Argv[1], store.KindHash)
	if o == nil || hashOf(o).Due() == 0 {
		return o, ok
	}
	if c.Speaks.IsValkey() {
		return withoutExpiredFields(c, o), true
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

// withoutExpiredFields returns a hash or, if some of its fields have expired, a copy without them. It returns nil if all have.
func withoutExpiredFields(c *command.Ctx, o *store.Object) *store.Object {
	if !c.Keys.Passed(hashOf(o).FirstExpiry()) {
		return o
	}
	live := store.NewHash()
	for f := range hashOf(o).Fields() {
		if !c.Keys.Passed(f.ExpireAt) {
			live.Set(&c.Keys.Limits, f.Name, f.Value)
		}
	}
	if live.Len() == 0 {
		return nil
	}
	copied := store.NewValue(live)
	return &copied
}

// lookupWithFields finds the hash of a command that has nothing but "FIELDS count field …" after its key, and returns those fields. mismatch
// is Valkey's error for a wrong count.
func lookupWithFields(c *command.Ctx, lookup func(*command.Ctx, []byte, store.Kind) (*store.Object, bool), mismatch string) (o *store.Object, names [][]byte, ok bool) {
	var opt fieldOptions
	if c.Speaks.IsValkey() && !opt.parseValkeyCount(c, 2, 1, mismatch) {
		return nil, nil, false
	}
	o, ok = lookup(c, c.Argv[1], store.KindHash)
	ok = ok && (c.Speaks.IsValkey() || opt.parseCounted(c, 2, command.ErrFieldsCount))
	return o, opt.fields, ok
}

// lookupForExpire reads the arguments of HEXPIRE and its variants and finds the hash, in the order in which the version reports errors.
func (o *fieldOptions) lookupForExpire(c *command.Ctx, base, unit int64) (hash *store.Object, ok bool) {
	if !c.Speaks.IsValkey() {
		if hash, ok = lookupWrite(c, c.Argv[1], store.KindHash); !ok || !o.parseExpire(c, base, unit) {
			return nil, false
		}
		if hash != nil {
			hashOf(hash).PrepareExpiry()
		}
		return hash, true
	}
	ok = o.parseValkey(c, 3, 1, func(end int) (ok bool) {
		o.cond, ok = parseExpireConditions(c, c.Argv[3:end])
		return ok
	})
	if ok {
		o.expireAt, ok = fieldTimeArg(c, 2, base, unit)
	}
	if !ok {
		return nil, false
	}
	return lookupWrite(c, c.Argv[1], store.KindHash)
}

// hexpire implements HEXPIRE and its variants. Redis gives a new expiry even to a field that has expired but is still there.
func hexpire(c *command.Ctx, base, unit int64) {
	var opt fieldOptions
	o, ok := opt.lookupForExpire(c, base, unit)
	if !ok {
		return
	}
	var changed [][]byte
	c.Array(len(opt.fields))
	for _, name := range opt.fields {
		outcome := expireField(c, o, name, opt.expireAt, opt.cond)
		if c.Int(outcome); outcome >= fieldChanged {
			changed = append(changed, name)
		}
	}
	switch {
	case len(changed) == 0:
	case alreadyExpired(c, opt.expireAt):
		recordFieldsExpired(c, hashOf(o), changed)
	default:
		recordFieldExpiry(c, len(changed))
		name := c.Argv[0]
		if base != 0 || unit != 1 {
			name = []byte("HPEXPIREAT")
		}
		if c.Speaks.IsValkey() {
			changed = opt.fields
		}
		head := slices.Concat([][]byte{name, c.Argv[1], formatInt(opt.expireAt)}, c.Argv[3:opt.fieldsAt+1])
		propagateFields(c, head, changed, c.Argv[opt.fieldsAt+2+len(opt.fields):]...)
	}
}

// expireField sets the expiry of one field, or deletes the field if that time has passed. o may be nil.
func expireField(c *command.Ctx, o *store.Object, name []byte, at int64, cond expireConditions) (outcome int64) {
	if o == nil {
		return fieldMissing
	}
	h := hashOf(o)
	if _, exists := h.Get(name); !exists || isHidden(c, h, name) {
		return fieldMissing
	}
	if old := h.ExpireAt(name); !cond.allow(old, old != 0, at) {
		return fieldConditionNotMet
	}
	return applyFieldExpiry(c, h, name, at)
}

// applyFieldExpiry is expireField for a field that exists.
func applyFieldExpiry(c *command.Ctx, h *store.Hash, name []byte, at int64) (outcome int64) {
	if alreadyExpired(c, at) {
		h.Delete(name)
		return fieldDeleted
	}
	if c.Speaks.IsValkey() { // it has no small encoding with expiry times
		h.Outgrow(&c.Keys.Limits, math.MaxInt)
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
	if !c.Speaks.IsValkey() {
		for _, name := range names {
			propagateHDEL(c, name)
		}
		afterRemoval(c, 'h', "hdel", c.Argv[1], h, len(names))
		return
	}
	if len(names) > 0 {
		propagateHDEL(c, names...)
	}
	afterRemoval(c, 'h', "hexpired", c.Argv[1], h, len(names))
}

// propagateFields propagates a command that has a count and that many fields between head and tail.
func propagateFields(c *command.Ctx, head, names [][]byte, tail ...[]byte) {
	if !c.Unheard {
		c.Propagate(slices.Concat(head, [][]byte{formatInt(int64(len(names)))}, names, tail)...)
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

// httl implements HTTL and its variants. In Redis they round up, unlike TTL.
func httl(c *command.Ctx, base, unit int64) {
	o, names, ok := lookupWithFields(c, lookupRead, command.ErrSyntax)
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
		case c.Speaks.IsValkey():
			c.Int((max(at-base, 0) + unit/2) / unit)
		default:
			c.Int((at - base + unit - 1) / unit)
		}
	}
}

func hpersist(c *command.Ctx) {
	o, names, ok := lookupWithFields(c, lookupWrite, command.ErrFieldsCountValkey)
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
	if c.Speaks.IsValkey() {
		c.Dirty += len(changed) - 1
	}
	if skipped && c.Speaks == version.All { // the replica of a real server keeps that field for good
		propagateFields(c, c.Argv[:3], changed)
	}
}
