package data

import (
	"bytes"
	"fmt"

	"github.com/zeebo/xxh3"

	"redislab/node/engine/command"
	"redislab/node/engine/store"
)

// valueCondition is a condition on the string at a key: IFEQ, IFNE, IFDEQ or IFDNE.
type valueCondition struct {
	operandIndex int // index of the argument to compare with, 0 if there is no condition
	byDigest     bool
	negated      bool
}

// parseValueCondition reads argument i. found is false if it is not a condition of this version, or if nothing follows it.
func parseValueCondition(c *command.Ctx, i int) (t valueCondition, found bool) {
	a, since := c.Argv[i], command.SetIfOthers
	switch {
	case isWord(a, "ifeq"):
		since = command.SetIfEqual
	case isWord(a, "ifne"):
		t.negated = true
	case isWord(a, "ifdeq"):
		t.byDigest = true
	case isWord(a, "ifdne"):
		t.byDigest, t.negated = true, true
	default:
		return t, false
	}
	t.operandIndex = i + 1
	return t, t.operandIndex < len(c.Argv) && c.Speaks.Offers(since)
}

// mayReplace reports whether SET takes the condition although it already has one. Redis takes the last of the same kind.
func (t valueCondition) mayReplace(c *command.Ctx, old valueCondition) bool {
	return !c.Speaks.IsValkey() && t.byDigest == old.byDigest && t.negated == old.negated
}

// digestLength is the number of hexadecimal digits in a digest.
const digestLength = 16

// holds reports whether a value meets the condition. o is nil for a missing key, which equals nothing. ok is false if holds has
// replied with an error.
func (t valueCondition) holds(c *command.Ctx, o *store.Object) (met, ok bool) {
	operand := c.Argv[t.operandIndex]
	switch {
	case o == nil:
		return t.negated, true
	case o.Kind() != store.KindString:
		c.Error(command.ErrWrongType)
		return false, false
	case !t.byDigest:
		return bytes.Equal(o.Bytes(), operand) != t.negated, true
	}
	if len(operand) != digestLength {
		c.Error(command.ErrDigestFormat)
		return false, false
	}
	return isWord(operand, digestOf(o)) != t.negated, true
}

func digestOf(o *store.Object) string { return fmt.Sprintf("%0*x", digestLength, xxh3.Hash(o.Bytes())) }

func digest(c *command.Ctx) {
	o, ok := lookupRead(c, c.Argv[1], store.KindString)
	switch {
	case !ok:
	case o == nil:
		c.Null()
	default:
		c.BulkString(digestOf(o))
	}
}

func delex(c *command.Ctx) {
	if len(c.Argv) == 2 {
		deleteIf(c, valueCondition{})
		return
	}
	if len(c.Argv) != 4 {
		c.Error(command.WrongArity("delex"))
		return
	}
	t, found := parseValueCondition(c, 2)
	switch o := c.DB.Peek(c.Argv[1]); {
	case o == nil:
		c.Int(0)
	case o.Kind() != store.KindString:
		c.Error(command.ErrDelexType)
	case !found:
		c.Error(command.ErrDelexCondition)
	default:
		deleteIf(c, t)
	}
}

func delifeq(c *command.Ctx) { deleteIf(c, valueCondition{operandIndex: 2}) }

// deleteIf deletes the command's key if its value meets the condition. Without a condition, the value may have any type.
func deleteIf(c *command.Ctx, t valueCondition) {
	key := c.Argv[1]
	o, met, ok := c.DB.Peek(key), true, true
	if t.operandIndex > 0 {
		met, ok = t.holds(c, o)
	}
	switch {
	case !ok:
	case met && o != nil:
		c.DB.Delete(key)
		c.Changed('g', "del", key)
		if t.operandIndex > 0 || !c.Speaks.Writes(c.Spec.Added()) {
			c.Propagate([]byte("DEL"), key)
		}
		c.Int(1)
	default:
		c.Int(0)
	}
}
