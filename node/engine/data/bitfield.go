package data

import (
	"math"

	"redislab/node/engine/command"
	"redislab/node/engine/store"
)

// overflowMode says what BITFIELD does with a result that does not fit.
type overflowMode uint8

const (
	overflowWrap overflowMode = iota
	overflowSaturate
	overflowFail
)

// bitfieldOp is one operation of a BITFIELD.
type bitfieldOp struct {
	kind     byte // 'g' GET, 's' SET, 'i' INCRBY
	signed   bool
	width    int
	offset   int64
	arg      int64
	overflow overflowMode
}

func bitfield(c *command.Ctx)   { runBitfield(c, false) }
func bitfieldRO(c *command.Ctx) { runBitfield(c, true) }

func runBitfield(c *command.Ctx, readOnly bool) {
	ops, last, ok := parseBitfield(c)
	if !ok {
		return
	}
	key := c.Argv[1]
	var b []byte
	var grown bool
	if last < 0 {
		o, ok := lookupRead(c, key, store.KindString)
		if !ok {
			return
		}
		b = bytesOrNil(o)
	} else {
		if readOnly {
			c.Error("ERR BITFIELD_RO only supports the GET subcommand")
			return
		}
		if b, grown, ok = bitmapForWrite(c, key, last); !ok {
			return
		}
	}
	c.Array(len(ops))
	changes := 0
	for i := range ops {
		if ops[i].run(c, b, grown) {
			changes++
		}
	}
	if changes > 0 {
		c.Changed('$', "setbit", key)
		c.Dirty += changes - 1
	}
}

// parseBitfield reads the operations; last is the highest bit that is written, -1 without one.
func parseBitfield(c *command.Ctx) (ops []bitfieldOp, last int64, ok bool) {
	last = -1
	over := overflowWrap
	for i := 2; i < len(c.Argv); {
		a, left := c.Argv[i], len(c.Argv)-i-1
		if isWord(a, "overflow") && left >= 1 {
			if over, ok = parseOverflow(c, i+1); !ok {
				return nil, 0, false
			}
			i += 2
			continue
		}
		op := bitfieldOp{overflow: over}
		words := 4
		switch {
		case isWord(a, "get") && left >= 2:
			op.kind, words = 'g', 3
		case isWord(a, "set") && left >= 3:
			op.kind = 's'
		case isWord(a, "incrby") && left >= 3:
			op.kind = 'i'
		default:
			c.Error(command.ErrSyntax)
			return nil, 0, false
		}
		if !op.parse(c, i) {
			return nil, 0, false
		}
		if op.kind != 'g' {
			last = max(last, op.offset+int64(op.width)-1)
		}
		ops = append(ops, op)
		i += words
	}
	return ops, last, true
}

func parseOverflow(c *command.Ctx, i int) (overflowMode, bool) {
	switch a := c.Argv[i]; {
	case isWord(a, "wrap"):
		return overflowWrap, true
	case isWord(a, "sat"):
		return overflowSaturate, true
	case isWord(a, "fail"):
		return overflowFail, true
	}
	c.Error("ERR Invalid OVERFLOW type specified")
	return overflowWrap, false
}

// parse reads type, offset and value of the operation whose name is argument i.
func (op *bitfieldOp) parse(c *command.Ctx, i int) (ok bool) {
	t := c.Argv[i+1]
	if len(t) > 1 && (t[0] == 'i' || t[0] == 'u') {
		op.signed = t[0] == 'i'
		if n, isInt := store.ParseInt(t[1:]); isInt && n >= 1 && (n <= 63 || n == 64 && op.signed) {
			op.width = int(n)
		}
	}
	if op.width == 0 {
		c.Error("ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but i64 is.")
		return false
	}
	if op.offset, ok = bitOffsetArg(c, i+2, int64(op.width)); !ok || op.kind == 'g' {
		return ok
	}
	op.arg, ok = intArg(c, i+3)
	return ok
}

// read returns the field as a number. Bits beyond the end of b are zeros.
func (op *bitfieldOp) read(b []byte) int64 {
	var v uint64
	for i := range int64(op.width) {
		v = v<<1 | uint64(bitAt(b, op.offset+i))
	}
	return op.fitToWidth(v)
}

// fitToWidth truncates a number to the field's width. In a signed field the top bit is the sign.
func (op *bitfieldOp) fitToWidth(v uint64) int64 {
	unused := 64 - op.width
	if op.signed {
		return int64(v<<unused) >> unused
	}
	return int64(v << unused >> unused)
}

func (op *bitfieldOp) write(b []byte, v int64) {
	for i := range int64(op.width) {
		at := op.offset + i
		bit := byte(v>>(int64(op.width)-1-i)) & 1
		b[at>>3] = b[at>>3]&^(1<<(7-at&7)) | bit<<(7-at&7)
	}
}

// run carries out the operation and replies. It reports whether that counts as a change: the field was written, and either its
// value is another one now or the string was extended for it.
func (op *bitfieldOp) run(c *command.Ctx, b []byte, grown bool) (changed bool) {
	old := op.read(b)
	if op.kind == 'g' {
		c.Int(old)
		return false
	}
	v, ok := op.newValue(old)
	if !ok {
		c.Null()
		return false
	}
	if op.kind == 's' {
		c.Int(old)
	} else {
		c.Int(v)
	}
	op.write(b, v)
	return grown || op.fitToWidth(uint64(v)) != old
}

// newValue returns the field's value after the operation. ok is false if the value does not fit and must not be written.
func (op *bitfieldOp) newValue(old int64) (v int64, ok bool) {
	from, by := op.arg, int64(0)
	if op.kind == 'i' {
		from, by = old, op.arg
	}
	side := op.overflowDirection(from, by)
	switch {
	case side == 0:
		return from + by, true
	case op.overflow == overflowFail:
		return 0, false
	case op.overflow == overflowWrap:
		return op.fitToWidth(uint64(from + by)), true
	}
	low, high := op.limits()
	if side < 0 {
		return low, true
	}
	return high, true
}

func (op *bitfieldOp) limits() (low, high int64) {
	switch {
	case op.signed && op.width == 64:
		return math.MinInt64, math.MaxInt64
	case op.signed:
		return -1 << (op.width - 1), 1<<(op.width-1) - 1
	}
	return 0, 1<<op.width - 1
}

// overflowDirection reports on which side from+by leaves the field's limits: -1 below, +1 above, 0 if it fits. As in Redis, a negative
// value for an unsigned field counts as a huge one, and so does a value so far below a signed field that high-from overflows.
func (op *bitfieldOp) overflowDirection(from, by int64) int {
	low, high := op.limits()
	switch {
	case !op.signed && from < 0, from > high, by > 0 && from > high-by, op.signed && op.width < 64 && by > high-from:
		return 1
	case from < low, by < 0 && from >= 0 && from+by < low, by < 0 && from < 0 && from < low-by:
		return -1 // two forms, so that neither sum can overflow
	}
	return 0
}
