package script

import (
	"encoding/binary"
	"fmt"
	"math"
	"slices"

	lua "github.com/yuin/gopher-lua"
)

// The table "struct" is the library struct 0.2: C's structures as strings, on a machine with 64 bits.

func (e *Engine) openStruct() {
	e.newReadOnlyLibrary("struct", map[string]lua.LGFunction{"pack": e.structPack, "unpack": e.structUnpack, "size": structSize}, nil)
}

// structFormat steps through a format.
type structFormat struct {
	L         *lua.LState
	format    string
	pos       int
	bigEndian bool
	alignment int

	option byte
	size   int
}

const (
	maxStructIntSize = 32
	defaultAlignment = 8
)

func newStructFormat(L *lua.LState) *structFormat {
	return &structFormat{L: L, format: cutAtNUL(checkString(L, 1)), alignment: 1}
}

// nextOption reads the next option and its size. It returns false at the end of the format.
func (l *structFormat) nextOption() bool {
	if l.pos == len(l.format) {
		return false
	}
	l.option, l.size = l.format[l.pos], 0
	l.pos++
	switch l.option {
	case 'B', 'b', 'x':
		l.size = 1
	case 'H', 'h':
		l.size = 2
	case 'f':
		l.size = 4
	case 'L', 'l', 'T', 'd':
		l.size = 8
	case 'c':
		l.size = l.readNumber(1)
	case 'i', 'I':
		if l.size = l.readNumber(4); l.size > maxStructIntSize {
			raiseError(l.L, fmt.Sprintf("integral size %d is larger than limit of %d", l.size, maxStructIntSize))
		}
	}
	return true
}

func (l *structFormat) readNumber(def int) int {
	if l.pos == len(l.format) || !isDigit(l.format[l.pos]) {
		return def
	}
	n := 0
	for ; l.pos < len(l.format) && isDigit(l.format[l.pos]); l.pos++ {
		if n = n*10 + int(l.format[l.pos]-'0'); n > math.MaxInt32 {
			raiseError(l.L, "integral size overflow")
		}
	}
	return n
}

// padding returns how many bytes must come before the option at a position.
func (l *structFormat) padding(position int) int {
	size := min(l.size, l.alignment)
	if size == 0 || l.option == 'c' {
		return 0
	}
	return (size - position&(size-1)) & (size - 1)
}

// applyControlOption handles an option that has no value.
func (l *structFormat) applyControlOption() {
	switch l.option {
	case ' ':
	case '>':
		l.bigEndian = true
	case '<':
		l.bigEndian = false
	case '!':
		n := l.readNumber(defaultAlignment)
		if n <= 0 || n&(n-1) != 0 {
			raiseError(l.L, fmt.Sprintf("alignment %d is not a power of 2", n))
		}
		l.alignment = n
	default:
		argError(l.L, 1, "invalid format option '"+string([]byte{l.option})+"'")
	}
}

// applyByteOrder converts bytes between the order with the lowest first and the order that the format asks for.
func (l *structFormat) applyByteOrder(b []byte) []byte {
	if l.bigEndian {
		slices.Reverse(b)
	}
	return b
}

func (e *Engine) structPack(L *lua.LState) int {
	l := newStructFormat(L)
	L.Push(lua.LNil) // this is how the library marks the end of the arguments
	var out []byte
	argument := 2
	for l.nextOption() {
		out = append(out, make([]byte, l.padding(len(out)))...)
		switch l.option {
		case 'b', 'B', 'h', 'H', 'l', 'L', 'T', 'i', 'I':
			out = append(out, l.applyByteOrder(integerBytes(checkNumber(L, argument), l.size))...)
		case 'x':
			out = append(out, 0)
			continue
		case 'f':
			out = append(out, l.applyByteOrder(binary.LittleEndian.AppendUint32(nil, math.Float32bits(float32(checkNumber(L, argument)))))...)
		case 'd':
			out = append(out, l.applyByteOrder(binary.LittleEndian.AppendUint64(nil, math.Float64bits(checkNumber(L, argument))))...)
		case 'c', 's':
			s := checkString(L, argument)
			if l.size == 0 {
				l.size = len(s)
			}
			if len(s) < l.size {
				argError(L, argument+1, "string too short")
			}
			out = append(out, s[:l.size]...)
			if l.option == 's' {
				out = append(out, 0)
			}
		default:
			l.applyControlOption()
			continue
		}
		argument++
		e.checkStringLen(L, len(out))
	}
	L.Push(lua.LString(out))
	return 1
}

// integerBytes returns the bytes of a number, the lowest first. Those beyond 64 bits are zero.
func integerBytes(n float64, size int) []byte {
	value := toCUnsignedLong(n)
	b := make([]byte, size)
	for i := range b {
		b[i] = byte(value >> (8 * i))
	}
	return b
}

func (e *Engine) structUnpack(L *lua.LState) int {
	l := newStructFormat(L)
	data := checkString(L, 2)
	at := optionalLong(L, 3, 1) - 1
	if at == -1 {
		argError(L, 3, "offset must be 1 or greater")
	} else if at < 0 {
		at = math.MaxInt32 // as an unsigned number
	}
	var values []lua.LValue
	for l.nextOption() {
		e.guard.step(L)
		at += l.padding(at)
		if l.option == 'c' && l.size == 0 {
			l.size, values = previousSize(L, values)
		}
		if l.size > len(data) || at > len(data)-l.size {
			argError(L, 2, "data string too short")
		}
		field := data[at : at+l.size]
		switch l.option {
		case 'b', 'B', 'h', 'H', 'l', 'L', 'T', 'i', 'I', 'f', 'd':
			values = append(values, l.decodeValue(l.applyByteOrder([]byte(field))))
		case 'c':
			values = append(values, copySubstring(field))
		case 's':
			field = cutAtNUL(data[at:])
			if l.size = len(field) + 1; at+l.size > len(data) {
				raiseError(L, "unfinished string in data")
			}
			values = append(values, copySubstring(field))
		case 'x':
		default:
			l.applyControlOption()
		}
		at += l.size
	}
	for _, v := range values {
		L.Push(v)
	}
	L.Push(lua.LNumber(at + 1))
	return len(values) + 1
}

// previousSize returns the size for "c0", which is the value before it, and removes that value.
func previousSize(L *lua.LState, values []lua.LValue) (int, []lua.LValue) {
	if len(values) > 0 {
		if n, ok := toNumber(values[len(values)-1]); ok {
			size := toCLong(n)
			if size < 0 {
				size = math.MaxInt64 // no string is that long
			}
			return int(size), values[:len(values)-1]
		}
	}
	raiseError(L, "format 'c0' needs a previous size")
	return 0, nil
}

func (l *structFormat) decodeValue(b []byte) lua.LValue {
	switch l.option {
	case 'f':
		return lua.LNumber(math.Float32frombits(binary.LittleEndian.Uint32(b)))
	case 'd':
		return lua.LNumber(math.Float64frombits(binary.LittleEndian.Uint64(b)))
	}
	value := uint64(0)
	for i, c := range b[:min(len(b), 8)] {
		value |= uint64(c) << (8 * i)
	}
	if l.option < 'a' {
		return lua.LNumber(value)
	}
	unused := 64 - 8*min(len(b), 8)
	return lua.LNumber(int64(value<<unused) >> unused)
}

func structSize(L *lua.LState) int {
	l := newStructFormat(L)
	at := 0
	for l.nextOption() {
		at += l.padding(at)
		switch {
		case l.option == 's':
			argError(L, 1, "option 's' has no fixed size")
		case l.option == 'c' && l.size == 0:
			argError(L, 1, "option 'c0' has no fixed size")
		case !isDigit(l.option) && (l.option|0x20 < 'a' || l.option|0x20 > 'z'):
			l.applyControlOption()
		}
		at += l.size
	}
	L.Push(lua.LNumber(at))
	return 1
}
