package script

import (
	"math"

	lua "github.com/yuin/gopher-lua"
)

func (e *Engine) openMath() {
	functions := map[string]lua.LGFunction{
		"atan2": binaryMathFunc(math.Atan2), "fmod": binaryMathFunc(math.Mod), "mod": binaryMathFunc(math.Mod), "pow": binaryMathFunc(math.Pow),
		"frexp": func(L *lua.LState) int {
			fraction, exponent := math.Frexp(checkNumber(L, 1))
			L.Push(lua.LNumber(fraction))
			L.Push(lua.LNumber(exponent))
			return 2
		},
		"ldexp": func(L *lua.LState) int {
			exponent := checkInt(L, 2)
			L.Push(lua.LNumber(math.Ldexp(checkNumber(L, 1), exponent)))
			return 1
		},
		"modf": func(L *lua.LState) int {
			whole, fraction := math.Modf(checkNumber(L, 1))
			if math.IsInf(whole, 0) {
				fraction = 0
			}
			L.Push(lua.LNumber(whole))
			L.Push(lua.LNumber(fraction))
			return 2
		},
		"max": minMaxFunc(func(a, b float64) bool { return a > b }), "min": minMaxFunc(func(a, b float64) bool { return a < b }),
		"random": e.randomNumber, "randomseed": e.randomSeed,
	}
	for name, compute := range map[string]func(float64) float64{
		"abs": math.Abs, "acos": math.Acos, "asin": math.Asin, "atan": math.Atan, "ceil": math.Ceil, "cos": math.Cos,
		"cosh": math.Cosh, "deg": func(x float64) float64 { return x / (math.Pi / 180) }, "exp": math.Exp, "floor": math.Floor,
		"log": math.Log, "log10": math.Log10, "rad": func(x float64) float64 { return x * (math.Pi / 180) }, "sin": math.Sin,
		"sinh": math.Sinh, "sqrt": math.Sqrt, "tan": math.Tan, "tanh": math.Tanh,
	} {
		functions[name] = func(L *lua.LState) int {
			L.Push(lua.LNumber(compute(checkNumber(L, 1))))
			return 1
		}
	}
	e.newReadOnlyLibrary("math", functions, map[string]lua.LValue{"pi": lua.LNumber(math.Pi), "huge": lua.LNumber(math.Inf(1))})
}

func binaryMathFunc(compute func(a, b float64) float64) lua.LGFunction {
	return func(L *lua.LState) int {
		b := checkNumber(L, 2) // C checks this one first
		L.Push(lua.LNumber(compute(checkNumber(L, 1), b)))
		return 1
	}
}

func minMaxFunc(better func(a, b float64) bool) lua.LGFunction {
	return func(L *lua.LState) int {
		best := checkNumber(L, 1)
		for i := 2; i <= L.GetTop(); i++ {
			if n := checkNumber(L, i); better(n, best) {
				best = n
			}
		}
		L.Push(lua.LNumber(best))
		return 1
	}
}

// Random is the sequence of C's lrand48, which is the same on all systems. It continues from one script to the next.
type Random struct{ state uint64 }

// NewRandom returns the sequence from its beginning.
func NewRandom() *Random { return &Random{initialSeed} }

const (
	initialSeed = 0x1234abcd330e
	maxRandom   = math.MaxInt32
)

func (r *Random) seed(seed int32) { r.state = uint64(uint32(seed))<<16 | 0x330e }

func (r *Random) next() int32 {
	r.state = (r.state*0x5deece66d + 0xb) & (1<<48 - 1)
	return int32(r.state >> 17)
}

func (e *Engine) randomSeed(L *lua.LState) int {
	e.random.seed(int32(checkInt(L, 1)))
	return 0
}

func (e *Engine) randomNumber(L *lua.LState) int {
	r := float64(e.random.next()%maxRandom) / maxRandom
	switch L.GetTop() {
	case 0:
		L.Push(lua.LNumber(r))
	case 1:
		high := checkInt(L, 1)
		if high < 1 {
			argError(L, 1, "interval is empty")
		}
		L.Push(lua.LNumber(math.Floor(r*float64(high)) + 1))
	case 2:
		low, high := checkInt(L, 1), checkInt(L, 2)
		if low > high {
			argError(L, 2, "interval is empty")
		}
		L.Push(lua.LNumber(math.Floor(r*float64(high-low+1)) + float64(low)))
	default:
		raiseError(L, "wrong number of arguments")
	}
	return 1
}
