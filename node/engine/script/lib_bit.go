package script

import (
	"math"
	"math/bits"
	"strconv"
	"strings"

	lua "github.com/yuin/gopher-lua"
)

// The table "bit" is the library Lua BitOp 1.0.2.

func (e *Engine) openBits() {
	e.newReadOnlyLibrary("bit", map[string]lua.LGFunction{
		"tobit": variadicBitOp(func(a, _ uint32) uint32 { return a }), "bnot": unaryBitOp(func(a uint32) uint32 { return ^a }),
		"bswap": unaryBitOp(bits.ReverseBytes32), "tohex": toHex,
		"band":    variadicBitOp(func(a, b uint32) uint32 { return a & b }),
		"bor":     variadicBitOp(func(a, b uint32) uint32 { return a | b }),
		"bxor":    variadicBitOp(func(a, b uint32) uint32 { return a ^ b }),
		"lshift":  shiftOp(func(a uint32, n int) uint32 { return a << n }),
		"rshift":  shiftOp(func(a uint32, n int) uint32 { return a >> n }),
		"arshift": shiftOp(func(a uint32, n int) uint32 { return uint32(int32(a) >> n) }),
		"rol":     shiftOp(bits.RotateLeft32),
		"ror":     shiftOp(func(a uint32, n int) uint32 { return bits.RotateLeft32(a, -n) }),
	}, nil)
}

// toBits32 returns the lowest 32 bits of a number, which it rounds first.
func toBits32(L *lua.LState, n int) uint32 {
	const shifting = 1<<52 + 1<<51 // moves the integer part to the lowest bits
	return uint32(math.Float64bits(checkNumber(L, n) + shifting))
}

func pushBits(L *lua.LState, b uint32) int {
	L.Push(lua.LNumber(int32(b)))
	return 1
}

func unaryBitOp(compute func(uint32) uint32) lua.LGFunction {
	return func(L *lua.LState) int { return pushBits(L, compute(toBits32(L, 1))) }
}

func variadicBitOp(compute func(a, b uint32) uint32) lua.LGFunction {
	return func(L *lua.LState) int {
		result := toBits32(L, 1)
		for i := L.GetTop(); i > 1; i-- {
			result = compute(result, toBits32(L, i))
		}
		return pushBits(L, result)
	}
}

func shiftOp(compute func(a uint32, n int) uint32) lua.LGFunction {
	return func(L *lua.LState) int { return pushBits(L, compute(toBits32(L, 1), int(toBits32(L, 2)&31))) }
}

func toHex(L *lua.LState) int {
	b, digits := toBits32(L, 1), 8
	if L.GetTop() > 1 {
		digits = int(int32(toBits32(L, 2)))
	}
	text := strconv.FormatUint(uint64(b)|1<<32, 16)[1:]
	if digits < 0 {
		digits, text = -digits, strings.ToUpper(text)
	}
	L.Push(lua.LString(text[8-min(digits, 8):]))
	return 1
}
