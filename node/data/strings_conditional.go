package data

import (
	"bytes"
	"fmt"
	"strconv"

	"github.com/zeebo/xxh3"

	"redislab/node/command"
	"redislab/node/store"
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
	sum, err := strconv.ParseUint(string(operand), 16, 64)
	if err != nil || len(operand) != digestLength {
		c.Error(command.ErrDigestFormat)
		return false, false
	}
	return (xxh3.Hash(o.Bytes()) == sum) != t.negated, true
}

func digest(c *command.Ctx) {
	o, ok := lookupRead(c, c.Argv[1], store.KindString)
	switch {
	case !ok:
	case o == nil:
		c.Null()
	default:
		c.BulkString(fmt.Sprintf("%0*x", digestLength, xxh3.Hash(o.Bytes())))
	}
}

func delex(c *command.Ctx) {
	switch len(c.Argv) {
	case 2:
		deleteIf(c, valueCondition{})
	case 4:
		if t, found := parseValueCondition(c, 2); found {
			deleteIf(c, t)
		} else {
			c.Error(command.ErrSyntax)
		}
	default:
		c.Error(command.WrongArity("delex"))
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
		c.Propagate([]byte("DEL"), key)
		c.Int(1)
	default:
		c.Int(0)
	}
}
