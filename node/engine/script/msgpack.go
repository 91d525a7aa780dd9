package script

import (
	"encoding/binary"
	"fmt"
	"math"

	lua "github.com/yuin/gopher-lua"
)

// The table "cmsgpack" is the library lua-cmsgpack 0.4.0. It writes values in the format MessagePack, as it was before it had binary
// strings.

func (e *Engine) openMsgpack() {
	e.newReadOnlyLibrary("cmsgpack", map[string]lua.LGFunction{
		"pack":   e.msgpackPack,
		"unpack": func(L *lua.LState) int { return e.msgpackUnpack(L, 0, 0, true) },
		"unpack_one": func(L *lua.LState) int {
			return e.msgpackUnpack(L, 1, optionalLong(L, 2, 0), false)
		},
		"unpack_limit": func(L *lua.LState) int {
			limit := checkLong(L, 2)
			return e.msgpackUnpack(L, limit, optionalLong(L, 3, 0), false)
		},
	}, map[string]lua.LValue{
		"_NAME": lua.LString("cmsgpack"), "_VERSION": lua.LString("lua-cmsgpack 0.4.0"),
		"_COPYRIGHT":   lua.LString("Copyright (C) 2012, " + e.textByVersion("Salvatore Sanfilippo", valkeyWordingSince, "Redis Ltd.")),
		"_DESCRIPTION": lua.LString("MessagePack C implementation for Lua"),
	})
}

// maxMsgpackDepth is how many levels of nested tables are packed. Tables below them become nil.
const maxMsgpackDepth = 16

func (e *Engine) msgpackPack(L *lua.LState) int {
	count := L.GetTop()
	if count == 0 {
		argError(L, 0, "MessagePack pack needs input.")
	}
	var out []byte
	for i := 1; i <= count; i++ {
		out = e.appendMsgpack(L, out, L.Get(i), 0)
	}
	L.Push(lua.LString(out))
	return 1
}

func (e *Engine) appendMsgpack(L *lua.LState, out []byte, v lua.LValue, level int) []byte {
	e.checkStringLen(L, len(out))
	switch v := v.(type) {
	case lua.LString:
		if len(v) >= 32 && len(v) <= math.MaxUint8 {
			return append(append(out, 0xd9, byte(len(v))), v...)
		}
		return append(appendMsgpackSize(out, len(v), 32, 0xa0, 0xda), v...)
	case lua.LBool:
		if v {
			return append(out, 0xc3)
		}
		return append(out, 0xc2)
	case lua.LNumber:
		return appendMsgpackNumber(out, float64(v))
	case *lua.LTable:
		if level < maxMsgpackDepth {
			return e.appendMsgpackTable(L, out, e.backingTable(v), level+1)
		}
	}
	return append(out, 0xc0)
}

// appendMsgpackSize appends a size. If it is below limit, it takes one byte. Otherwise it follows the code for two bytes, or the next code
// for four.
func appendMsgpackSize(out []byte, size, limit int, short, long byte) []byte {
	switch {
	case size < limit:
		return append(out, short|byte(size))
	case size <= math.MaxUint16:
		return binary.BigEndian.AppendUint16(append(out, long), uint16(size))
	}
	return binary.BigEndian.AppendUint32(append(out, long+1), uint32(size))
}

func appendMsgpackNumber(out []byte, f float64) []byte {
	n := toCLong(f)
	switch {
	case float64(n) != f || f >= 1<<63:
		if float64(float32(f)) == f {
			return binary.BigEndian.AppendUint32(append(out, 0xca), math.Float32bits(float32(f)))
		}
		return binary.BigEndian.AppendUint64(append(out, 0xcb), math.Float64bits(f))
	case n >= -32 && n <= math.MaxInt8:
		return append(out, byte(n))
	case n >= 0 && n <= math.MaxUint8:
		return append(out, 0xcc, byte(n))
	case n >= 0 && n <= math.MaxUint16:
		return binary.BigEndian.AppendUint16(append(out, 0xcd), uint16(n))
	case n >= 0 && n <= math.MaxUint32:
		return binary.BigEndian.AppendUint32(append(out, 0xce), uint32(n))
	case n >= 0:
		return binary.BigEndian.AppendUint64(append(out, 0xcf), uint64(n))
	case n >= math.MinInt8:
		return append(out, 0xd0, byte(n))
	case n >= math.MinInt16:
		return binary.BigEndian.AppendUint16(append(out, 0xd1), uint16(n))
	case n >= math.MinInt32:
		return binary.BigEndian.AppendUint32(append(out, 0xd2), uint32(n))
	}
	return binary.BigEndian.AppendUint64(append(out, 0xd3), uint64(n))
}

func (e *Engine) appendMsgpackTable(L *lua.LState, out []byte, t *lua.LTable, level int) []byte {
	count, greatest, isArray := 0, lua.LNumber(0), true
	for k, _ := t.Next(lua.LNil); k != lua.LNil; k, _ = t.Next(k) {
		n, ok := k.(lua.LNumber)
		isArray = isArray && ok && n > 0 && n == lua.LNumber(int32(toCLong(float64(n))))
		greatest = max(greatest, n)
		count++
	}
	if isArray && int(greatest) == count {
		out = appendMsgpackSize(out, count, 16, 0x90, 0xdc)
		for i := range count {
			out = e.appendMsgpack(L, out, t.RawGet(lua.LNumber(i+1)), level)
		}
		return out
	}
	out = appendMsgpackSize(out, count, 16, 0x80, 0xde)
	for k, v := t.Next(lua.LNil); k != lua.LNil; k, v = t.Next(k) {
		out = e.appendMsgpack(L, out, k, level)
		out = e.appendMsgpack(L, out, v, level)
	}
	return out
}

// msgpackUnpack returns up to limit values from a string, beginning at an offset. Unless it returns all, it first returns the offset of
// the next value.
func (e *Engine) msgpackUnpack(L *lua.LState, limit, offset int, all bool) int {
	data := checkString(L, 1)
	if offset < 0 || limit < 0 {
		raiseError(L, fmt.Sprintf("Invalid request to unpack with offset of %d and limit of %d.", offset, len(data)))
	}
	if offset > len(data) {
		raiseError(L, fmt.Sprintf("Start offset %d greater than input length %d.", offset, len(data)))
	}
	all = all || limit == 0 && offset == 0
	u := msgpackUnpacker{L: L, guard: &e.guard, data: data[offset:]}
	var values []lua.LValue
	for len(u.data) > 0 && (all || len(values) < limit) {
		values = append(values, u.readValue(0))
	}
	count := len(values)
	if !all {
		next := len(data) - len(u.data)
		if len(u.data) == 0 {
			next = -1
		}
		L.Push(lua.LNumber(next))
		count++
	}
	for _, v := range values {
		L.Push(v)
	}
	return count
}

type msgpackUnpacker struct {
	L     *lua.LState
	guard *resourceGuard
	data  string
}

// take removes the next bytes from the data and returns them.
func (u *msgpackUnpacker) take(count int) string {
	if count > len(u.data) {
		raiseError(u.L, "Missing bytes in input.")
	}
	taken := u.data[:count]
	u.data = u.data[count:]
	return taken
}

func (u *msgpackUnpacker) readUint(size int) (n uint64) {
	for _, c := range []byte(u.take(size)) {
		n = n<<8 | uint64(c)
	}
	return n
}

// maxUnpackStack is how many values may wait on Lua's stack: the tables around the value that is being read, and the keys that it belongs to.
const maxUnpackStack = 8000

func (u *msgpackUnpacker) readValue(waiting int) lua.LValue {
	u.guard.step(u.L)
	if waiting >= maxUnpackStack {
		raiseError(u.L, "stack overflow (too many return values at once; use unpack_one or unpack_limit instead.)")
	}
	code := u.take(1)[0]
	switch {
	case code < 0x80:
		return lua.LNumber(code)
	case code >= 0xe0:
		return lua.LNumber(int8(code))
	case code < 0x90:
		return u.readTable(int(code&0xf), true, waiting)
	case code < 0xa0:
		return u.readTable(int(code&0xf), false, waiting)
	case code < 0xc0:
		return copySubstring(u.take(int(code & 0x1f)))
	}
	switch code {
	case 0xc0:
		return lua.LNil
	case 0xc2, 0xc3:
		return lua.LBool(code == 0xc3)
	case 0xca:
		return lua.LNumber(math.Float32frombits(uint32(u.readUint(4))))
	case 0xcb:
		return lua.LNumber(math.Float64frombits(u.readUint(8)))
	case 0xcc, 0xcd, 0xce, 0xcf:
		return lua.LNumber(int64(u.readUint(1 << (code - 0xcc))))
	case 0xd0, 0xd1, 0xd2, 0xd3:
		size := 1 << (code - 0xd0)
		unused := 64 - 8*size
		return lua.LNumber(int64(u.readUint(size)<<unused) >> unused)
	case 0xd9, 0xda, 0xdb:
		return copySubstring(u.take(int(u.readUint(1 << (code - 0xd9)))))
	case 0xdc, 0xdd:
		return u.readTable(int(u.readUint(2<<(code-0xdc))), false, waiting)
	case 0xde, 0xdf:
		return u.readTable(int(u.readUint(2<<(code-0xde))), true, waiting)
	}
	raiseError(u.L, "Bad data format in input.")
	return nil
}

func (u *msgpackUnpacker) readTable(count int, isMap bool, waiting int) lua.LValue {
	t := &lua.LTable{Metatable: lua.LNil}
	for i := range count {
		if !isMap && waiting+2 >= maxUnpackStack {
			raiseError(u.L, "stack overflow (in function mp_decode_to_lua_array)")
		}
		var k lua.LValue = lua.LNumber(i + 1)
		if isMap {
			k = u.readValue(waiting + 1)
		}
		v := u.readValue(waiting + 2)
		switch n, ok := k.(lua.LNumber); {
		case k == lua.LNil:
			u.L.Error(lua.LString("table index is nil"), 0)
		case ok && n != n:
			u.L.Error(lua.LString("table index is NaN"), 0)
		}
		t.RawSet(k, v)
	}
	return t
}
