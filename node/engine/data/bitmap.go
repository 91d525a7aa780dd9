package data

import (
	"encoding/binary"
	"math/bits"

	"redislab/node/engine/command"
	"redislab/node/engine/store"
	"redislab/node/redis/version"
)

func bitmapHandlers() map[string]command.Handler {
	return map[string]command.Handler{
		"setbit": setbit, "getbit": getbit, "bitcount": bitcount, "bitpos": bitpos, "bitop": bitop,
		"bitfield": bitfield, "bitfield_ro": bitfieldRO,
	}
}

// bitOffsetArg reads argument i as the offset of a bit. If width is not 0, "#n" stands for the n-th field of that many bits.
func bitOffsetArg(c *command.Ctx, i int, width int64) (offset int64, ok bool) {
	a, scale := c.Argv[i], int64(1)
	if len(a) > 0 && a[0] == '#' && width > 0 {
		a, scale = a[1:], width
	}
	n, ok := store.ParseInt(a)
	offset = n * scale
	if !ok || offset < 0 || !c.Server.FromMaster(c) && offset>>3 >= c.Server.ConfigInt("proto-max-bulk-len") {
		c.Error(command.ErrBitOffset)
		return 0, false
	}
	return offset, true
}

// bitmapForWrite returns the string at a key for editing, long enough to hold bit `last`. grown means that the string was created or
// extended.
func bitmapForWrite(c *command.Ctx, key []byte, last int64) (b []byte, grown, ok bool) {
	o, ok := lookupWrite(c, key, store.KindString)
	if !ok {
		return nil, false, false
	}
	size := int(last>>3) + 1
	if o == nil {
		o = c.DB.Put(key, store.NewBuf(make([]byte, size)))
		return o.Buf().B, true, true
	}
	buf := o.Buf()
	grown = size > len(buf.B)
	buf.B = padWithZeros(buf.B, size)
	return buf.B, grown, true
}

func bitAt(b []byte, i int64) int {
	if i>>3 >= int64(len(b)) {
		return 0
	}
	return int(b[i>>3]>>(7-i&7)) & 1
}

func setbit(c *command.Ctx) {
	at, ok := bitOffsetArg(c, 2, 0)
	if !ok {
		return
	}
	on, ok := store.ParseInt(c.Argv[3])
	if !ok || on != 0 && on != 1 {
		c.Error(command.ErrBitValue)
		return
	}
	b, grown, ok := bitmapForWrite(c, c.Argv[1], at)
	if !ok {
		return
	}
	old := bitAt(b, at)
	if grown || old != int(on) {
		mask := byte(1) << (7 - at&7)
		b[at>>3] = b[at>>3]&^mask | byte(on)<<(7-at&7)
		c.Changed('$', "setbit", c.Argv[1])
	}
	c.Int(int64(old))
}

func getbit(c *command.Ctx) {
	at, ok := bitOffsetArg(c, 2, 0)
	if !ok {
		return
	}
	if o, ok := lookupRead(c, c.Argv[1], store.KindString); ok {
		c.Int(int64(bitAt(bytesOrNil(o), at)))
	}
}

// bitRange is a half-open range of bits.
type bitRange struct{ from, to int64 }

// parseBitUnit reads argument i, BIT or BYTE, and returns the number of bits in the unit. Without that argument the unit is a byte.
func parseBitUnit(c *command.Ctx, i int) (unit int64, ok bool) {
	switch {
	case i >= len(c.Argv), isWord(c.Argv[i], "byte"):
		return 8, true
	case isWord(c.Argv[i], "bit"):
		return 1, true
	}
	c.Error(command.ErrSyntax)
	return 0, false
}

const (
	rangeCheckedFirstSince   = version.Redis74 | version.Valkey80 // BITCOUNT and BITPOS check their range even if there is no string
	optionalBitcountEndSince = version.Valkey80                   // BITCOUNT needs no end; it also checks the unit before the end
)

// bitRangeArgs is the range that BITCOUNT or BITPOS names, with both ends included.
type bitRangeArgs struct{ start, end, unit int64 }

// lookupWithSpan looks up the command's key and reads its range with parse, in the order in which the version finds errors. o is
// nil if the key does not exist. ok is false if an error has been replied.
func lookupWithSpan(c *command.Ctx, parse func(*command.Ctx) (bitRangeArgs, bool)) (span bitRangeArgs, o *store.Object, ok bool) {
	if isStrictSince(c, rangeCheckedFirstSince) {
		if span, ok = parse(c); ok {
			o, ok = lookupRead(c, c.Argv[1], store.KindString)
		}
	} else if o, ok = lookupRead(c, c.Argv[1], store.KindString); o != nil {
		span, ok = parse(c)
	}
	return span, o, ok
}

// parse reads start [end [BIT|BYTE]] from argument i on, if they are there. unitFirst checks the unit before the end.
func (s *bitRangeArgs) parse(c *command.Ctx, i int, unitFirst bool) (ok bool) {
	*s = bitRangeArgs{0, -1, 8}
	if i == len(c.Argv) {
		return true
	}
	if s.start, ok = intArg(c, i); ok && unitFirst {
		s.unit, ok = parseBitUnit(c, i+2)
	}
	if ok && i+1 < len(c.Argv) {
		s.end, ok = intArg(c, i+1)
	}
	return ok
}

// toBitRange converts the range to bits of a string of n bytes. Negative ends count from the end of the string.
func (s bitRangeArgs) toBitRange(n int) bitRange {
	from, to := clampRange(s.start, s.end, int64(n)*8/s.unit)
	return bitRange{from * s.unit, to * s.unit}
}

// isReversed reports whether BITCOUNT takes the range for empty, however long the string is.
func (s bitRangeArgs) isReversed() bool { return s.start < 0 && s.end < 0 && s.start > s.end }

func bitcount(c *command.Ctx) {
	span, o, ok := lookupWithSpan(c, bitcountSpan)
	switch {
	case !ok:
	case o == nil, span.isReversed():
		c.Int(0)
	default:
		b := o.Bytes()
		c.Int(countBits(b, span.toBitRange(len(b))))
	}
}

func bitcountSpan(c *command.Ctx) (span bitRangeArgs, ok bool) {
	if len(c.Argv) > 5 || len(c.Argv) == 3 && !c.Speaks.Offers(optionalBitcountEndSince) {
		c.Error(command.ErrSyntax)
		return span, false
	}
	if !span.parse(c, 2, c.Speaks.Behaves(optionalBitcountEndSince)) {
		return span, false
	}
	if span.isReversed() && !isStrictSince(c, rangeCheckedFirstSince) {
		return span, true // even if the unit is invalid
	}
	span.unit, ok = parseBitUnit(c, 4)
	return span, ok
}

func countBits(b []byte, r bitRange) (n int64) {
	if r.from >= r.to {
		return 0
	}
	first, last := r.from>>3, (r.to-1)>>3
	head := byte(0xff) >> (r.from & 7)
	tail := byte(0xff) << (7 - (r.to-1)&7)
	if first == last {
		return int64(bits.OnesCount8(b[first] & head & tail))
	}
	n = int64(bits.OnesCount8(b[first]&head) + bits.OnesCount8(b[last]&tail))
	middle := b[first+1 : last]
	for ; len(middle) >= 8; middle = middle[8:] {
		n += int64(bits.OnesCount64(binary.NativeEndian.Uint64(middle)))
	}
	for _, x := range middle {
		n += int64(bits.OnesCount8(x))
	}
	return n
}

func bitpos(c *command.Ctx) {
	bit, ok := boundedIntArg(c, 2, 0, 1, "ERR The bit argument must be 1 or 0.")
	if !ok {
		return
	}
	span, o, ok := lookupWithSpan(c, bitposSpan)
	if !ok {
		return
	}
	if o == nil {
		c.Int(-bit) // an absent string counts as endless zeros
		return
	}
	b := o.Bytes()
	r := span.toBitRange(len(b))
	at := findBit(b, r, int(bit))
	// Without an end argument the string counts as followed by zeros.
	if at < 0 && bit == 0 && len(c.Argv) < 5 && r.from < r.to {
		at = r.to
	}
	c.Int(at)
}

func bitposSpan(c *command.Ctx) (span bitRangeArgs, ok bool) {
	if len(c.Argv) > 6 {
		c.Error(command.ErrSyntax)
		return span, false
	}
	ok = span.parse(c, 3, true)
	return span, ok
}

// findBit returns the position of the first such bit in r, -1 if there is none.
func findBit(b []byte, r bitRange, bit int) int64 {
	skip := byte(0)
	if bit == 0 {
		skip = 0xff
	}
	for i := r.from; i < r.to; {
		if i&7 == 0 && i+8 <= r.to && b[i>>3] == skip {
			i += 8
			continue
		}
		if bitAt(b, i) == bit {
			return i
		}
		i++
	}
	return -1
}
