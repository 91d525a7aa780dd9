package data

import (
	"slices"

	"redislab/node/engine/command"
	"redislab/node/engine/store"
	"redislab/node/redis/version"
)

// replyAndUpdateFields replies with the values of fields, and calls change for each one that exists. It returns those for which change reports
// true. The caller must delete the key if change has emptied the hash.
func replyAndUpdateFields(c *command.Ctx, o *store.Object, names [][]byte, change func(name []byte) bool) (changed [][]byte) {
	r := newFieldReader(c, c.Argv[1], o)
	r.deleteExpired(names)
	r.notifyExpired()
	c.Array(len(names))
	for _, name := range names {
		if r.reply(name) && change(name) {
			changed = append(changed, name)
		}
	}
	return changed
}

func hgetdel(c *command.Ctx) {
	o, names, ok := lookupWithFields(c, lookupWrite, command.ErrFieldsCountValkey)
	if !ok {
		return
	}
	deleted := replyAndUpdateFields(c, o, names, func(name []byte) bool { return hashOf(o).Delete(name) })
	if len(deleted) == 0 {
		return
	}
	if !c.Speaks.IsValkey() {
		propagateHDEL(c, names...)
	}
	afterRemoval(c, 'h', "hdel", c.Argv[1], hashOf(o), len(deleted))
}

func propagateHDEL(c *command.Ctx, names ...[]byte) {
	c.Propagate(append([][]byte{[]byte("HDEL"), c.Argv[1]}, names...)...)
}

// parseAndLookup reads the arguments of HSETEX (sets) or HGETEX and finds the hash, in the order in which the version reports errors. Valkey
// checks the time later, with resolveTime.
func (o *fieldOptions) parseAndLookup(c *command.Ctx, sets bool) (hash *store.Object, ok bool) {
	switch {
	case c.Speaks.IsValkey():
		form, width := variantGetex, 1
		if sets {
			form, width = variantHsetex, 2
		}
		ok = o.parseValkey(c, 2, width, func(end int) (ok bool) {
			o.setOptions, ok = parseSetOptions(c, 2, end, form)
			return ok
		})
	case sets:
		ok = o.parseGetOrSet(c, true)
	default:
		hash, ok = lookupWrite(c, c.Argv[1], store.KindHash)
		return hash, ok && o.parseGetOrSet(c, false)
	}
	if !ok {
		return nil, false
	}
	return lookupWrite(c, c.Argv[1], store.KindHash)
}

func hgetex(c *command.Ctx) {
	var opt fieldOptions
	o, ok := opt.parseAndLookup(c, false)
	if !ok || !opt.resolveTime(c) {
		return
	}
	if o != nil && (opt.expireAt != 0 || opt.persist) && !c.Speaks.IsValkey() {
		hashOf(o).PrepareExpiry()
	}
	changed := replyAndUpdateFields(c, o, opt.fields, func(name []byte) bool {
		if opt.expireAt != 0 {
			return expireField(c, o, name, opt.expireAt, expireConditions{}) >= fieldChanged
		}
		return opt.persist && hashOf(o).Persist(name)
	})
	propagated := opt.fields
	if c.Speaks.IsValkey() {
		propagated = changed
	}
	switch {
	case len(changed) == 0:
	case opt.persist:
		c.Changed('h', "hpersist", c.Argv[1])
		c.Dirty += len(changed) - 1
		propagateFields(c, [][]byte{[]byte("HPERSIST"), c.Argv[1], []byte("FIELDS")}, propagated)
	case alreadyExpired(c, opt.expireAt):
		recordFieldsExpired(c, hashOf(o), changed)
	default:
		recordFieldExpiry(c, len(changed))
		propagateFieldExpiry(c, opt.expireAt, propagated...)
	}
}

func hsetex(c *command.Ctx) {
	var opt fieldOptions
	o, ok := opt.parseAndLookup(c, true)
	switch {
	case !ok:
		return
	case opt.nx && o != nil, opt.xx && o == nil:
		c.Int(0)
		return
	case !opt.resolveTime(c):
		return
	}
	r := newFieldReader(c, c.Argv[1], o)
	var names [][]byte
	for pair := range slices.Chunk(opt.fields, 2) {
		if names = append(names, pair[0]); !opt.fnx && !opt.fxx {
			continue
		}
		if _, exists := r.get(pair[0]); exists == opt.fnx {
			r.notifyExpired()
			c.Int(0)
			return
		}
	}
	if r.expired > 0 { // without "del", even if the hash is gone
		c.Notify('h', "hexpired", c.Argv[1])
	}
	h := r.h
	if h == nil {
		h = store.NewHash()
		c.DB.Put(c.Argv[1], store.NewValue(h))
		c.DB.Edit(c.Argv[1])
	}
	if opt.expireAt != 0 && alreadyExpired(c, opt.expireAt) {
		opt.setExpiredFields(c, h, names)
	} else {
		opt.setFields(c, h, names)
	}
	c.Int(1)
}

// setFields stores the fields of HSETEX with their expiry.
func (o *fieldOptions) setFields(c *command.Ctx, h *store.Hash, names [][]byte) {
	if replaced := dropExpiredFields(c, h, o.fields, 2); len(replaced) > 0 && o.keepTTL {
		propagateHDEL(c, replaced...) // a replica would keep the old expiry
	}
	o.storeFields(c, h)
	c.Changed('h', "hset", c.Argv[1])
	c.Dirty += len(names) - 1
	if o.expireAt != 0 {
		c.DB.ScheduleFields(c.Argv[1])
		c.Notify('h', "hexpire", c.Argv[1])
	}
	switch {
	case c.Unheard:
	case c.Speaks.Writes(version.Redis80 | version.Valkey90):
		argv := o.withAbsoluteTime(c, o.expireAt)
		if c.Speaks.IsValkey() { // it leaves the conditions out
			options := slices.DeleteFunc(slices.Clone(argv[2:o.fieldsAt]), func(a []byte) bool {
				return isWord(a, "nx") || isWord(a, "xx") || isWord(a, "fnx") || isWord(a, "fxx")
			})
			argv = slices.Concat(argv[:2], options, argv[o.fieldsAt:])
		}
		c.Propagate(argv...)
	default:
		c.Propagate(append([][]byte{[]byte("HSET"), c.Argv[1]}, o.fields...)...)
		if o.expireAt != 0 {
			propagateFieldExpiry(c, o.expireAt, names...)
		} else if o.keepTTL {
			propagateKeptExpiry(c, h, names...)
		}
	}
}

// storeFields sets each field and gives it its expiry, which deletes the field again if that time has passed.
func (o *fieldOptions) storeFields(c *command.Ctx, h *store.Hash) {
	if !c.Speaks.IsValkey() {
		h.Outgrow(&c.Keys.Limits, len(o.fields)/2)
		if o.expireAt != 0 {
			h.PrepareExpiry()
		}
	}
	for pair := range slices.Chunk(o.fields, 2) {
		if o.keepTTL {
			h.SetKeepTTL(&c.Keys.Limits, pair[0], pair[1])
		} else {
			h.Set(&c.Keys.Limits, pair[0], pair[1])
		}
		if o.expireAt != 0 {
			applyFieldExpiry(c, h, pair[0], o.expireAt)
		}
	}
}

// setExpiredFields implements HSETEX with a time in the past, which deletes the fields.
func (o *fieldOptions) setExpiredFields(c *command.Ctx, h *store.Hash, names [][]byte) {
	key := c.Argv[1]
	if c.Notify('h', "hset", key); !c.Speaks.IsValkey() {
		o.storeFields(c, h)
		recordFieldsExpired(c, h, names)
		return
	}
	c.Notify('h', "hexpire", key)
	named := len(names)
	names = slices.DeleteFunc(names, func(name []byte) bool { return !h.Delete(name) })
	c.Keys.Stats.ExpiredFields += int64(named - len(names))
	recordFieldsExpired(c, h, names)
}

// propagateKeptExpiry follows a propagated HSET, which removes the expiry that these fields have kept here.
func propagateKeptExpiry(c *command.Ctx, h *store.Hash, names ...[]byte) {
	for _, name := range names {
		if at := h.ExpireAt(name); at != 0 {
			propagateFieldExpiry(c, at, name)
		}
	}
}

// propagateIncrement propagates the result of HINCRBY or HINCRBYFLOAT, so that a replica's own arithmetic and clock don't matter.
func propagateIncrement(c *command.Ctx, h *store.Hash, sum string) {
	switch at := h.ExpireAt(c.Argv[2]); {
	case c.Unheard:
	case c.Speaks.Writes(version.Redis88):
		c.PropagateStrings("HSETEX", c.Arg(1), "KEEPTTL", "FIELDS", "1", c.Arg(2), sum)
	case c.Speaks.IsValkey() && at != 0:
		c.PropagateStrings("HSETEX", c.Arg(1), "PXAT", string(formatInt(at)), "FIELDS", "1", c.Arg(2), sum)
	default:
		c.PropagateStrings("HSET", c.Arg(1), c.Arg(2), sum)
		if c.Speaks.Offers(version.Redis80) { // the replicas and the append-only file of Redis 7.4 lose the field's expiry
			propagateKeptExpiry(c, h, c.Argv[2])
		}
	}
}
