package data

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"redislab/node/engine/command"
	"redislab/node/engine/store"
	"redislab/node/redis/glob"
	"redislab/node/redis/slot"
	"redislab/node/redis/version"
)

const (
	// unsignedCursorsSince is the release since which a cursor may begin with blanks, and can't be empty or a negative integer.
	unsignedCursorsSince = version.Redis74 | version.Valkey80
	// earlyTypeFilterSince is the release since which SCAN refuses an unknown TYPE, and doesn't look keys up to learn their type.
	earlyTypeFilterSince = version.Valkey80
)

// scanOptions are the options of SCAN, SSCAN, HSCAN and ZSCAN.
type scanOptions struct {
	count      int
	pattern    string // "" takes everything
	typeName   string // of SCAN's TYPE
	hasType    bool   // TYPE was given
	hasPattern bool
	noValues   bool // NOVALUES or NOSCORES
	slot       int  // of CLUSTERSCAN's SLOT, or anySlot
}

// parseScan reads the options from argument i on. Only a scan of keys has TYPE. ok is false if parseScan has replied with an
// error.
func parseScan(c *command.Ctx, i int, keys bool) (opt scanOptions, ok bool) {
	opt.count, opt.slot = 10, anySlot
	for ; i < len(c.Argv); i += 2 {
		a, more := c.Argv[i], i+1 < len(c.Argv)
		switch {
		case more && isWord(a, "count"):
			n, ok := boundedIntArg(c, i+1, 1, math.MaxInt64, command.ErrSyntax)
			if !ok {
				return opt, false
			}
			opt.count = int(min(n, math.MaxInt32))
		case more && isWord(a, "match"):
			opt.pattern = string(c.Argv[i+1])
			opt.hasPattern = opt.pattern != "*"
		case more && keys && isWord(a, "type"):
			opt.hasType = true
			if opt.typeName, ok = typeArg(c, i+1); !ok {
				return opt, false
			}
		case more && isWord(a, "slot") && c.Spec.Name == "clusterscan":
			if !opt.parseSlot(c, i+1) {
				return opt, false
			}
		case isNoValuesOption(c, a):
			opt.noValues = true
			i-- // it has no value
		default:
			return opt, false
		}
	}
	return opt, true
}

// typeArg reads the name of a type. ok is false if typeArg has replied with an error.
func typeArg(c *command.Ctx, i int) (kind string, ok bool) {
	name, _, _ := strings.Cut(c.Arg(i), "\x00")
	kind = strings.ToLower(name)
	strict := c.Speaks.Behaves(earlyTypeFilterSince) || c.Spec.Name == "clusterscan"
	if strict && !slices.Contains([]string{"string", "list", "set", "zset", "hash", "stream"}, kind) {
		c.Error(fmt.Sprintf(command.ErrScanTypeF, name))
		return "", false
	}
	return kind, true
}

// matches reports whether an element passes MATCH.
func (o *scanOptions) matches(element string) bool {
	return !o.hasPattern || glob.Match(o.pattern, element, false)
}

// cursorArg reads a cursor like strtoul: a sign is allowed, and "" is 0.
func cursorArg(c *command.Ctx, i int) (cursor uint64, ok bool) {
	s, _, _ := strings.Cut(string(c.Argv[i]), "\x00")
	if n, ok := store.ParseInt([]byte(s)); (s == "" || ok && n < 0) && isStrictSince(c, unsignedCursorsSince) {
		c.Error(command.ErrCursor)
		return 0, false
	}
	if s == "" {
		return 0, true
	}
	if c.Speaks.Behaves(unsignedCursorsSince) {
		s = strings.TrimLeft(s, " \t\n\v\f\r")
	}
	digits, negative := strings.CutPrefix(s, "-")
	if !negative {
		digits = strings.TrimPrefix(s, "+")
	}
	cursor, err := strconv.ParseUint(digits, 10, 64)
	if err != nil || digits[0] == '+' {
		c.Error(command.ErrCursor)
		return 0, false
	}
	if negative {
		cursor = -cursor
	}
	return cursor, true
}

func scan(c *command.Ctx) {
	cursor, ok := cursorArg(c, 1)
	if !ok {
		return
	}
	opt, ok := parseScan(c, 2, true)
	if !ok {
		return
	}
	cursor, keys := scanKeys(c, &opt, cursor, anySlot)
	replyScan(c, strconv.FormatUint(cursor, 10), keys)
}

// scanKeys returns the next cursor, and the keys before it that pass the options. The scan ends after lastSlot, unless that is anySlot.
func scanKeys(c *command.Ctx, opt *scanOptions, cursor uint64, lastSlot int) (uint64, []string) {
	var found []string
	for steps := 10 * opt.count; ; steps-- {
		cursor = c.DB.ScanKeys(cursor, func(key string) { found = append(found, key) })
		if lastSlot != anySlot && int(cursor%slot.Count) > lastSlot {
			cursor = 0
		}
		if cursor == 0 || steps == 0 || len(found) >= opt.count {
			break
		}
	}
	kept := found[:0]
	for _, key := range found {
		inRange := lastSlot == anySlot || slot.Of([]byte(key)) <= lastSlot // ScanKeys skips empty slots
		if inRange && opt.matches(key) && scanTypeMatches(c, opt, key) && c.DB.Exists([]byte(key)) {
			kept = append(kept, key)
		}
	}
	return cursor, kept
}

func replyScan(c *command.Ctx, cursor string, keys []string) {
	c.Array(2)
	c.BulkString(cursor)
	c.StringArray(keys)
}

func scanTypeMatches(c *command.Ctx, opt *scanOptions, key string) bool {
	if !opt.hasType {
		return true
	}
	if c.Speaks.Behaves(earlyTypeFilterSince) { // a key of another type is not even expired
		mode := c.Keys.Expiry
		c.Keys.Expiry = store.ExpiryIgnore
		o := c.DB.Peek([]byte(key))
		c.Keys.Expiry = mode
		return o != nil && o.Kind().String() == opt.typeName
	}
	o := c.DB.Look([]byte(key)) // it counts as a hit
	return o != nil && o.Kind().String() == opt.typeName
}
