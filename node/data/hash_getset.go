package data

import (
	"slices"

	"redislab/node/command"
	"redislab/node/store"
	"redislab/node/version"
)

// fieldOptions are the arguments of HGETEX and HSETEX.
type fieldOptions struct {
	expireAt         int64 // 0 without EX, PX, EXAT and PXAT
	persistOrKeepTTL bool  // PERSIST or KEEPTTL
	fnx, fxx         bool
	fields           [][]byte // for HSETEX, with their values
}

// parseFieldOptions reads the arguments of HSETEX (sets) or HGETEX.
func parseFieldOptions(c *command.Ctx, sets bool) (opt fieldOptions, ok bool) {
	untimed, twice, width := "persist", command.ErrGetFieldsExpiries, 1
	if sets {
		untimed, twice, width = "keepttl", command.ErrSetFieldsExpiries, 2
	}
	for i := 2; ; i++ {
		var word []byte
		if i+1 < len(c.Argv) {
			word = c.Argv[i]
		}
		base, unit := timeOptionBaseAndUnit(c, word)
		condition := sets && (isWord(word, "fnx") || isWord(word, "fxx"))
		switch {
		case condition && (opt.fnx || opt.fxx):
			c.Error(command.ErrSetFieldsConditions)
			return opt, false
		case condition:
			opt.fnx, opt.fxx = isWord(word, "fnx"), isWord(word, "fxx")
		case unit == 0 && !isWord(word, untimed):
			opt.fields, ok = fieldsArg(c, i, width, command.ErrFieldsCount)
			return opt, ok
		case opt.expireAt != 0 || opt.persistOrKeepTTL:
			c.Error(twice)
			return opt, false
		case unit == 0:
			opt.persistOrKeepTTL = true
		default:
			i++
			if opt.expireAt, ok = fieldTimeArg(c, i, base, unit); !ok {
				return opt, false
			}
		}
	}
}

// timeOptionBaseAndUnit returns from when and in which unit the time after EX, PX, EXAT or PXAT counts. unit is 0 for other words.
func timeOptionBaseAndUnit(c *command.Ctx, word []byte) (base, unit int64) {
	switch {
	case isWord(word, "ex"):
		return c.Now, 1000
	case isWord(word, "px"):
		return c.Now, 1
	case isWord(word, "exat"):
		return c.ClientTime(), 1000
	case isWord(word, "pxat"):
		return c.ClientTime(), 1
	}
	return 0, 0
}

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
	o, ok := lookupWrite(c, c.Argv[1], store.KindHash)
	if !ok {
		return
	}
	names, ok := fieldsArg(c, 2, 1, command.ErrFieldsCount)
	if !ok {
		return
	}
	deleted := replyAndUpdateFields(c, o, names, func(name []byte) bool { return hashOf(o).Delete(name) })
	if len(deleted) > 0 {
		c.Propagate(append([][]byte{[]byte("HDEL"), c.Argv[1]}, deleted...)...)
		afterRemoval(c, 'h', "hdel", c.Argv[1], hashOf(o), len(deleted))
	}
}

func hgetex(c *command.Ctx) {
	o, ok := lookupWrite(c, c.Argv[1], store.KindHash)
	if !ok {
		return
	}
	opt, ok := parseFieldOptions(c, false)
	if !ok {
		return
	}
	changed := replyAndUpdateFields(c, o, opt.fields, func(name []byte) bool {
		if opt.expireAt != 0 {
			return expireField(c, o, name, opt.expireAt, fieldCondition{}) >= fieldChanged
		}
		return opt.persistOrKeepTTL && hashOf(o).Persist(name)
	})
	switch {
	case len(changed) == 0:
	case opt.persistOrKeepTTL:
		c.Changed('h', "hpersist", c.Argv[1])
		propagateFields(c, [][]byte{[]byte("HPERSIST"), c.Argv[1], []byte("FIELDS")}, changed)
	case alreadyExpired(c, opt.expireAt):
		recordFieldsExpired(c, hashOf(o), changed)
	default:
		recordFieldExpiry(c, len(changed))
		propagateFieldExpiry(c, opt.expireAt, changed...)
	}
}

func hsetex(c *command.Ctx) {
	opt, ok := parseFieldOptions(c, true)
	if !ok {
		return
	}
	o, ok := lookupWrite(c, c.Argv[1], store.KindHash)
	if !ok {
		return
	}
	r := newFieldReader(c, c.Argv[1], o)
	var names [][]byte
	existing := 0
	for pair := range slices.Chunk(opt.fields, 2) {
		names = append(names, pair[0])
		if _, exists := r.get(pair[0]); exists {
			existing++
		}
	}
	r.notifyExpired()
	if opt.fnx && existing > 0 || opt.fxx && existing < len(names) {
		c.Int(0)
		return
	}
	h, made := r.h, r.h == nil
	if made {
		h = store.NewHash()
	}
	for pair := range slices.Chunk(opt.fields, 2) {
		if opt.persistOrKeepTTL {
			h.SetKeepTTL(&c.Keys.Limits, pair[0], pair[1])
		} else {
			h.Set(&c.Keys.Limits, pair[0], pair[1])
		}
	}
	commitHash(c, "hset", h, made)
	if made && opt.expireAt != 0 {
		c.DB.Edit(c.Argv[1]) // the expiry changes its size
	}
	c.Dirty += len(names) - 1
	c.Int(1)
	expireSetFields(c, h, &opt, names)
}

// expireSetFields gives the fields that HSETEX has set their expiry, and propagates the command.
func expireSetFields(c *command.Ctx, h *store.Hash, opt *fieldOptions, names [][]byte) {
	switch {
	case opt.expireAt == 0:
	case alreadyExpired(c, opt.expireAt):
		recordFieldsExpired(c, h, slices.DeleteFunc(names, func(name []byte) bool { return !h.Delete(name) }))
		return
	default:
		for _, name := range names {
			h.SetExpire(name, opt.expireAt)
		}
		recordFieldExpiry(c, 1)
	}
	switch {
	case c.Unheard:
	case !c.Speaks.Writes(version.Redis80):
		c.Propagate(append([][]byte{[]byte("HSET"), c.Argv[1]}, opt.fields...)...)
		if opt.expireAt != 0 {
			propagateFieldExpiry(c, opt.expireAt, names...)
		} else if opt.persistOrKeepTTL {
			propagateKeptExpiry(c, h, names...)
		}
	case opt.expireAt != 0:
		head := [][]byte{[]byte("HSETEX"), c.Argv[1], []byte("PXAT"), formatInt(opt.expireAt), []byte("FIELDS"), formatInt(int64(len(names)))}
		c.Propagate(append(head, opt.fields...)...)
	}
}

// propagateKeptExpiry follows a propagated HSET, which removes the expiry that these fields have kept here.
func propagateKeptExpiry(c *command.Ctx, h *store.Hash, names ...[]byte) {
	for _, name := range names {
		if at := h.ExpireAt(name); at != 0 {
			propagateFieldExpiry(c, at, name)
		}
	}
}
