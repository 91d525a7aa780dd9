package data

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"redislab/node/engine/command"
	"redislab/node/redis/version"
)

// optionsAfterFieldsSince is the release since which the options of HEXPIRE and its variants may follow the fields.
const optionsAfterFieldsSince = version.Redis88

// fieldOptions are the arguments of HEXPIRE and its variants, HGETEX and HSETEX.
type fieldOptions struct {
	setOptions
	expireAt int64 // 0 if the command has no time
	cond     expireConditions
	fieldsAt int      // index of the word FIELDS
	fields   [][]byte // for HSETEX, with their values
}

// parseCounted reads FIELDS, which must be argument i, and the count after it. The remaining arguments are the fields. badCount is the error for
// a count that is not positive.
func (o *fieldOptions) parseCounted(c *command.Ctx, i int, badCount string) bool {
	if i+1 >= len(c.Argv) || !isWord(c.Argv[i], "fields") {
		c.Error(command.ErrFieldsMissing)
		return false
	}
	count, ok := intArgInRange(c, i+1, 1, math.MaxInt64, badCount)
	if o.fieldsAt, o.fields = i, c.Argv[i+2:]; ok && int64(len(o.fields)) != count {
		c.Error(command.ErrFieldsMismatch)
		return false
	}
	return ok
}

// parseInAnyOrder reads options and "FIELDS count …" from argument i on, as Redis 8.8 does. Each field has width arguments. option returns how
// many arguments the option at an index has, or 0 if it is unknown.
func (o *fieldOptions) parseInAnyOrder(c *command.Ctx, i, width int, badCount string, option func(i int) (used int, ok bool)) bool {
	for i < len(c.Argv) {
		used, ok := 0, true
		if isWord(c.Argv[i], "fields") {
			used, ok = o.parseFieldsBlock(c, i, width, badCount)
		} else if used, ok = option(i); ok && used == 0 {
			word, _, _ := strings.Cut(c.Arg(i), "\x00")
			c.Error(fmt.Sprintf(command.ErrUnknownArgumentF, word))
		}
		if !ok || used == 0 {
			return false
		}
		i += used
	}
	if o.fields == nil {
		c.Error(command.ErrFieldsAbsent)
	}
	return o.fields != nil
}

func (o *fieldOptions) parseFieldsBlock(c *command.Ctx, i, width int, badCount string) (used int, ok bool) {
	switch left := len(c.Argv) - i - 1; {
	case o.fields != nil:
		c.Error(command.ErrFieldsTwice)
	case left < 2 && badCount == command.ErrFieldsCountToSet:
		c.Error(command.ErrFieldsEmpty)
	case left < 1:
		c.Error(command.WrongArity(c.Spec.Name))
	default:
		count, ok := intArgInRange(c, i+1, 1, math.MaxInt32, badCount)
		if ok && count*int64(width) >= int64(left) {
			c.Error(command.ErrFieldsTooFew)
		} else if ok {
			used = 2 + int(count)*width
			o.fieldsAt, o.fields = i, c.Argv[i+2:i+used]
		}
	}
	return used, used > 0
}

// parseExpire reads the arguments of HEXPIRE and its variants as Redis does. The time is relative to base, and unit is in milliseconds.
func (o *fieldOptions) parseExpire(c *command.Ctx, base, unit int64) (ok bool) {
	if o.expireAt, ok = fieldTimeArg(c, 2, base, unit); !ok {
		return false
	}
	if !c.Speaks.Behaves(optionsAfterFieldsSince) {
		if o.cond.add(c.Argv[3]) {
			return o.parseCounted(c, 4, command.ErrFieldsCountToSet)
		}
		return o.parseCounted(c, 3, command.ErrFieldsCountToSet)
	}
	ok = o.parseInAnyOrder(c, 3, 1, command.ErrFieldsCountToSet, func(i int) (int, bool) {
		if o.cond.add(c.Argv[i]) {
			return 1, true
		}
		return 0, true
	})
	if e := o.cond; ok && (e.nx && e.xx || e.gt && e.lt || (e.nx || e.xx) && (e.gt || e.lt)) {
		c.Error(command.ErrFieldsConditions)
		return false
	}
	return ok
}

// parseGetOrSet reads the arguments of HSETEX (sets) or HGETEX as Redis does. The default version also takes Valkey's NX and XX.
func (o *fieldOptions) parseGetOrSet(c *command.Ctx, sets bool) bool {
	untimed, twice, width := "persist", command.ErrGetFieldsExpiries, 1
	if sets {
		untimed, twice, width = "keepttl", command.ErrSetFieldsExpiries, 2
	}
	return o.parseInAnyOrder(c, 2, width, command.ErrFieldsCountInvalid, func(i int) (used int, ok bool) {
		word := c.Argv[i]
		condition := sets && (isWord(word, "fnx") || isWord(word, "fxx"))
		switch unit := expireUnit(word); {
		case condition && (o.fnx || o.fxx):
			c.Error(command.ErrSetFieldsConditions)
		case condition:
			o.fnx, o.fxx = isWord(word, "fnx"), isWord(word, "fxx")
			return 1, true
		case sets && c.Speaks.Offers(version.Valkey90) && (isWord(word, "nx") && !o.xx || isWord(word, "xx") && !o.nx):
			o.nx, o.xx = isWord(word, "nx"), isWord(word, "xx")
			return 1, true
		case unit == 0 && !isWord(word, untimed):
			return 0, true
		case o.expireAt != 0 || o.persist || o.keepTTL:
			c.Error(twice)
		case unit == 0:
			o.persist, o.keepTTL = !sets, sets
			return 1, true
		case i+1 == len(c.Argv):
			c.Error(command.ErrFieldsNoTime)
		default:
			o.expireArgIndex, o.unit = i+1, unit
			return 2, o.resolveTime(c)
		}
		return 0, false
	})
}

// resolveTime sets expireAt from the option EX, PX, EXAT or PXAT, if there is one.
func (o *fieldOptions) resolveTime(c *command.Ctx) (ok bool) {
	if o.expireArgIndex == 0 {
		return true
	}
	base, unit := c.ClientTime(), int64(1)
	if o.unit == 'e' || o.unit == 'p' {
		base = c.Now
	}
	if o.unit == 'e' || o.unit == 'E' {
		unit = 1000
	}
	o.expireAt, ok = fieldTimeArg(c, o.expireArgIndex, base, unit)
	return ok
}

// parseValkey reads options from argument i up to the first FIELDS, and the fields after it. options gets the index of FIELDS.
func (o *fieldOptions) parseValkey(c *command.Ctx, i, width int, options func(end int) bool) bool {
	at := slices.IndexFunc(c.Argv[i:len(c.Argv)-1], func(a []byte) bool { return isWord(a, "fields") })
	if at < 0 {
		c.Error(command.ErrFieldsCountValkey)
		return false
	}
	return options(i+at) && o.parseValkeyCount(c, i+at, width, command.ErrFieldsCountValkey)
}

// parseValkeyCount reads the count after argument i and the remaining arguments. Valkey doesn't check that argument i is FIELDS.
func (o *fieldOptions) parseValkeyCount(c *command.Ctx, i, width int, mismatch string) bool {
	count, ok := intArg(c, i+1)
	if o.fieldsAt, o.fields = i, c.Argv[i+2:]; ok && (count == 0 || len(o.fields)%width != 0 || int64(len(o.fields)/width) != count) {
		c.Error(mismatch)
		return false
	}
	return ok
}

// maxFieldExpiry is the latest time at which Redis lets a field expire.
const maxFieldExpiry = 1<<46 - 1

// fieldTimeArg reads argument i as a time relative to base. unit is the length of its unit in milliseconds.
func fieldTimeArg(c *command.Ctx, i int, base, unit int64) (at int64, ok bool) {
	latest := int64(maxFieldExpiry)
	if c.Speaks.IsValkey() {
		latest = math.MaxInt64
	}
	n, ok := intArg(c, i)
	switch {
	case !ok:
		return 0, false
	case n < 0 && !c.Speaks.IsValkey():
		c.Error(command.ErrFieldExpiry)
		return 0, false
	case n < 0 || n > (latest-max(base, 0))/unit:
		return 0, replyBadExpireTime(c)
	}
	return max(base+n*unit, 1), true // 0 would mean never
}
