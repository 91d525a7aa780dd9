package data

import (
	"fmt"
	"math"
	"slices"
	"strconv"

	"redislab/node/engine/command"
	"redislab/node/engine/store"
	"redislab/node/redis/version"
)

const (
	verbatimPXATSince      = version.Redis72                    // SET with PXAT is propagated as it came
	pastExpiryDeletesSince = version.Valkey80 | version.Redis88 // SET with a time in the past deletes the key, instead of storing one that has expired
	pastExpiryExpiresSince = version.Valkey91                   // a key that gets a time in the past counts as expired, not as deleted
)

// setOptions are the options of SET, MSETEX and GETEX, and of their relatives for hashes.
type setOptions struct {
	nx, xx, get, keepTTL, persist bool
	fnx, fxx                      bool // of HSETEX
	expireArgIndex                int  // index of the argument with the time, 0 if there is none
	unit                          byte // 'e' EX, 'p' PX, 'E' EXAT, 'P' PXAT
	condition                     valueCondition
}

// setVariant is the command whose options are read.
type setVariant uint8

const (
	variantSet setVariant = iota
	variantMsetex
	variantGetex
	variantHsetex
)

func set(c *command.Ctx) {
	if len(c.Argv) == 3 {
		putString(c, c.Argv[1], c.Argv[2])
		c.OK()
		return
	}
	opt, ok := parseSetOptions(c, 3, len(c.Argv), variantSet)
	if ok {
		setWithOptions(c, opt, 2)
	}
}

func setex(c *command.Ctx)  { setWithOptions(c, setOptions{expireArgIndex: 2, unit: 'e'}, 3) }
func psetex(c *command.Ctx) { setWithOptions(c, setOptions{expireArgIndex: 2, unit: 'p'}, 3) }

// setWithOptions implements SET with options. value is the index of the value among the arguments.
func setWithOptions(c *command.Ctx, opt setOptions, value int) {
	var at int64
	if opt.expireArgIndex > 0 {
		var ok bool
		if at, ok = parseExpireTime(c, opt); !ok {
			return
		}
	}
	key := c.Argv[1]
	met := !opt.forbidsSet(c, key)
	if met && opt.condition.operandIndex > 0 { // before GET replies, because the test may reply with an error
		var ok bool
		if met, ok = opt.condition.holds(c, c.DB.Peek(key)); !ok {
			return
		}
	}
	if opt.get && !replyString(c, key) {
		return
	}
	if !met {
		if !opt.get {
			c.Null()
		}
		return
	}
	if opt.expireArgIndex > 0 && c.Speaks.Behaves(pastExpiryDeletesSince) && alreadyExpired(c, at) {
		deleteAsExpired(c, key)
	} else {
		opt.store(c, key, c.Argv[value], at)
		opt.propagate(c, key, c.Argv[value], at)
	}
	if !opt.get {
		c.OK()
	}
}

// forbidsSet reports whether NX or XX forbids setting a key.
func (o *setOptions) forbidsSet(c *command.Ctx, key []byte) bool {
	return o.nx && c.DB.Exists(key) || o.xx && !c.DB.Exists(key)
}

// store sets a key. at is its expiry, if the options have one.
func (o *setOptions) store(c *command.Ctx, key, value []byte, at int64) {
	if o.keepTTL {
		c.DB.PutKeepTTL(key, c.Keys.NewString(value))
	} else {
		c.DB.Put(key, c.Keys.NewString(value))
	}
	timed := o.expireArgIndex > 0
	setFirst := !timed || c.Spec.Name != "msetex" || c.Speaks.IsValkey()
	if setFirst {
		c.Changed('$', "set", key)
	}
	if timed {
		c.DB.SetExpire(key, at)
		c.Notify('g', "expire", key)
	}
	if !setFirst {
		c.Changed('$', "set", key)
	}
}

// propagate replaces a SET that must not be propagated as it came.
func (o *setOptions) propagate(c *command.Ctx, key, value []byte, at int64) {
	switch {
	case o.condition.operandIndex > 0 && !c.Speaks.Writes(command.SetIfEqual):
		o.propagatePlain(c, key, value, at)
	case o.unit == 'P' && c.Speaks.Writes(verbatimPXATSince) && c.ClientTime() == 0:
	case o.expireArgIndex > 0:
		o.propagatePlain(c, key, value, at)
	case o.get:
		propagateWithoutGet(c)
	}
}

// propagatePlain propagates a SET that has no condition, and whose expiry is the same whenever it runs.
func (o *setOptions) propagatePlain(c *command.Ctx, key, value []byte, at int64) {
	switch {
	case o.expireArgIndex > 0:
		c.Propagate([]byte("SET"), key, value, []byte("PXAT"), strconv.AppendInt(nil, at, 10))
	case o.keepTTL:
		c.Propagate([]byte("SET"), key, value, []byte("KEEPTTL"))
	default:
		c.Propagate([]byte("SET"), key, value)
	}
}

// withAbsoluteTime returns the command's arguments with PXAT at in place of its own time, unless that already is what a replica needs.
func (o *setOptions) withAbsoluteTime(c *command.Ctx, at int64) [][]byte {
	if o.expireArgIndex == 0 || o.unit == 'P' && c.ClientTime() == 0 {
		return c.Argv
	}
	argv := slices.Clone(c.Argv)
	argv[o.expireArgIndex-1], argv[o.expireArgIndex] = []byte("PXAT"), formatInt(at)
	return argv
}

// propagateWithoutGet drops the GET option: nobody reads a replica's reply.
func propagateWithoutGet(c *command.Ctx) {
	argv := make([][]byte, 0, len(c.Argv))
	for i, a := range c.Argv {
		if i < 3 || !isWord(a, "get") {
			argv = append(argv, a)
		}
	}
	c.Propagate(argv...)
}

func msetex(c *command.Ctx) {
	badCount, tooFew := command.ErrPairCount, command.ErrPairsMissing
	if c.Speaks.IsValkey() {
		badCount, tooFew = command.ErrPairCountValkey, command.ErrSyntax
	}
	n, ok := intArgInRange(c, 1, 1, math.MaxInt32, badCount)
	if !ok {
		return
	}
	if n > int64(len(c.Argv)-2)/2 {
		c.Error(tooFew)
		return
	}
	end := 2 + 2*int(n)
	opt, ok := parseSetOptions(c, end, len(c.Argv), variantMsetex)
	var at int64
	if ok && opt.expireArgIndex > 0 {
		at, ok = parseExpireTime(c, opt)
	}
	if !ok {
		return
	}
	for i := 2; i < end; i += 2 {
		if opt.forbidsSet(c, c.Argv[i]) {
			c.Int(0)
			return
		}
	}
	known := c.Speaks.Writes(c.Spec.Added()) // by the replicas
	for i := 2; i < end; i += 2 {
		if opt.store(c, c.Argv[i], c.Argv[i+1], at); !known {
			opt.propagatePlain(c, c.Argv[i], c.Argv[i+1], at)
		}
	}
	if known && (opt.unit != 'E' || c.Speaks.IsValkey() || c.ClientTime() != 0) { // Redis leaves EXAT as it is
		c.Propagate(opt.withAbsoluteTime(c, at)...)
	}
	c.Int(1)
}

func getex(c *command.Ctx) {
	opt, ok := parseSetOptions(c, 2, len(c.Argv), variantGetex)
	if !ok {
		return
	}
	if opt.expireArgIndex > 0 && c.Speaks.Behaves(version.Valkey91) { // it checks the time before the key
		if _, ok = parseExpireTime(c, opt); !ok {
			return
		}
	}
	key := c.Argv[1]
	o, ok := lookupRead(c, key, store.KindString)
	if !ok {
		return
	}
	if o == nil {
		c.Null()
		return
	}
	var at int64
	if opt.expireArgIndex > 0 {
		if at, ok = parseExpireTime(c, opt); !ok {
			return
		}
	}
	c.Bulk(o.Bytes())
	switch {
	case (opt.unit == 'E' || opt.unit == 'P') && alreadyExpired(c, at):
		deleteAsExpired(c, key)
	case opt.expireArgIndex > 0:
		c.DB.SetExpire(key, at)
		c.Changed('g', "expire", key)
		c.Propagate([]byte("PEXPIREAT"), key, strconv.AppendInt(nil, at, 10))
	case opt.persist && c.DB.Persist(key):
		c.Changed('g', "persist", key)
		c.Propagate([]byte("PERSIST"), key)
	}
}

// alreadyExpired reports whether a command that sets an expiry should delete the key at once. A replica or a server that is
// loading leaves that to the master's DEL.
func alreadyExpired(c *command.Ctx, at int64) bool {
	return at <= c.Now && c.Keys.Expiry == store.ExpiryDelete
}

// deleteAsExpired deletes a key whose expiry was set to the past, if it exists.
func deleteAsExpired(c *command.Ctx, key []byte) {
	if !c.DB.Exists(key) {
		return
	}
	if c.DB.Delete(key); c.Speaks.Behaves(pastExpiryExpiresSince) {
		c.Keys.Stats.Expired++
		c.Changed('x', "expired", key)
	} else {
		c.Changed('g', "del", key)
	}
	name := "DEL"
	if c.Server.ConfigBool("lazyfree-lazy-expire") {
		name = "UNLINK"
	}
	c.Propagate([]byte(name), key)
}

// parseSetOptions reads the options from argument i up to argument end.
func parseSetOptions(c *command.Ctx, i, end int, form setVariant) (opt setOptions, ok bool) {
	getex := form == variantGetex
	for ; i < end; i++ {
		a := c.Argv[i]
		timed, compares := opt.expireArgIndex > 0, opt.condition.operandIndex > 0
		exclusive := compares && c.Speaks.IsValkey() // Redis takes NX and XX after a condition, though not before one
		switch {
		case !getex && isWord(a, "nx") && !opt.xx && !exclusive:
			opt.nx = true
		case !getex && isWord(a, "xx") && !opt.nx && !exclusive:
			opt.xx = true
		case form == variantHsetex && isWord(a, "fnx") && !opt.fxx:
			opt.fnx = true
		case form == variantHsetex && isWord(a, "fxx") && !opt.fnx:
			opt.fxx = true
		case form == variantSet && isWord(a, "get"):
			opt.get = true
		case !getex && isWord(a, "keepttl") && !timed:
			opt.keepTTL = true
		case getex && isWord(a, "persist") && !timed:
			opt.persist = true
		default:
			unit := expireUnit(a)
			if unit == 0 && form == variantSet && !opt.nx && !opt.xx {
				if t, found := parseValueCondition(c, i); found && (!compares || t.mayReplace(c, opt.condition)) {
					opt.condition = t
					i++
					continue
				}
			}
			if unit == 0 || i+1 == end || opt.keepTTL || opt.persist || timed && unit != opt.unit {
				c.Error(command.ErrSyntax)
				return opt, false
			}
			i++
			opt.expireArgIndex, opt.unit = i, unit
		}
	}
	return opt, true
}

func expireUnit(a []byte) byte {
	switch {
	case isWord(a, "ex"):
		return 'e'
	case isWord(a, "px"):
		return 'p'
	case isWord(a, "exat"):
		return 'E'
	case isWord(a, "pxat"):
		return 'P'
	}
	return 0
}

// parseExpireTime reads the time of an EX, PX, EXAT or PXAT option and returns it in milliseconds of Unix time. ok is false if
// parseExpireTime has replied with an error.
func parseExpireTime(c *command.Ctx, opt setOptions) (at int64, ok bool) {
	at, ok = intArg(c, opt.expireArgIndex)
	if !ok {
		return 0, false
	}
	seconds := opt.unit == 'e' || opt.unit == 'E'
	if at <= 0 || seconds && at > math.MaxInt64/1000 {
		return 0, replyBadExpireTime(c)
	}
	if seconds {
		at *= 1000
	}
	if opt.unit == 'e' || opt.unit == 'p' {
		at += c.Now
	} else {
		at += c.ClientTime()
	}
	if at <= 0 { // the sum has overflowed
		return 0, replyBadExpireTime(c)
	}
	return at, true
}

func replyBadExpireTime(c *command.Ctx) bool {
	c.Error(fmt.Sprintf(command.ErrExpireF, c.Spec.FullName()))
	return false
}
