package script

import (
	"fmt"
	"math"

	lua "github.com/yuin/gopher-lua"
)

// The table "cjson" is the library Lua CJSON 2.1.0.

// jsonSettings are the settings that a script can change. They stay changed for later scripts.
type jsonSettings struct {
	null *lua.LUserData

	sparseConvert           bool
	sparseRatio, sparseSafe int
	maxEncodeDepth          int
	maxDecodeDepth          int
	precision               int
	keepBuffer              bool
	encodeInvalid           int // 0 off, 1 on, 2 null
	decodeInvalid           bool
	readsMarks, marksArrays bool // the encoder looks for arrayMark, and the decoder sets it
}

// arrayMark is the field of a metatable that makes its table an array in JSON, even if it is empty.
const arrayMark = "__is_cjson_array"

func (e *Engine) openJSON() {
	null := &lua.LUserData{Metatable: lua.LNil}
	functions, values := e.jsonLibrary(null)
	e.newReadOnlyLibrary("cjson", functions, values)
}

func (e *Engine) jsonLibrary(null *lua.LUserData) (map[string]lua.LGFunction, map[string]lua.LValue) {
	s := &jsonSettings{null: null, sparseRatio: 2, sparseSafe: 10, maxEncodeDepth: 1000, maxDecodeDepth: 1000, precision: 14, keepBuffer: true, decodeInvalid: true}
	functions := map[string]lua.LGFunction{
		"encode": func(L *lua.LState) int { return e.encodeJSON(L, s) }, "decode": func(L *lua.LState) int { return e.decodeJSON(L, s) },
		"encode_sparse_array": func(L *lua.LState) int {
			checkMaxArgs(L, 3)
			s.sparseConvert = switchOption(L, s.sparseConvert)
			s.sparseRatio = numberOption(L, 2, s.sparseRatio, 0, math.MaxInt32)
			s.sparseSafe = numberOption(L, 3, s.sparseSafe, 0, math.MaxInt32)
			L.Push(lua.LBool(s.sparseConvert))
			L.Push(lua.LNumber(s.sparseRatio))
			L.Push(lua.LNumber(s.sparseSafe))
			return 3
		},
		"encode_invalid_numbers": func(L *lua.LState) int {
			checkMaxArgs(L, 1)
			if L.Get(1) == lua.LString("null") {
				s.encodeInvalid = 2
			} else if L.Get(1) != lua.LNil {
				s.encodeInvalid = map[bool]int{true: 1}[switchOption(L, false)]
			}
			if s.encodeInvalid == 2 {
				L.Push(lua.LString("null"))
			} else {
				L.Push(lua.LBool(s.encodeInvalid == 1))
			}
			return 1
		},
		"encode_max_depth": numberSetting(&s.maxEncodeDepth, math.MaxInt32), "decode_max_depth": numberSetting(&s.maxDecodeDepth, math.MaxInt32),
		"encode_number_precision": numberSetting(&s.precision, 14), "encode_keep_buffer": switchSetting(&s.keepBuffer),
		"decode_invalid_numbers": switchSetting(&s.decodeInvalid), "new": e.newJSON,
	}
	if s.readsMarks = e.version.Behaves(markedArraysSince); s.readsMarks {
		functions["decode_array_with_array_mt"] = switchSetting(&s.marksArrays)
	}
	return functions, map[string]lua.LValue{"null": null, "_NAME": lua.LString("cjson"), "_VERSION": lua.LString("2.1.0")}
}

// newJSON returns a table with the same functions, but settings of its own.
func (e *Engine) newJSON(L *lua.LState) int {
	null := e.backingTable(e.globals.RawGetString("cjson").(*lua.LTable)).RawGetString("null").(*lua.LUserData)
	functions, values := e.jsonLibrary(null)
	t := L.NewTable()
	for name, f := range functions {
		t.RawSetString(name, L.NewFunction(f))
	}
	for name, v := range values {
		t.RawSetString(name, v)
	}
	L.Push(t)
	return 1
}

func checkMaxArgs(L *lua.LState, count int) {
	if L.GetTop() > count {
		argError(L, count+1, "found too many arguments")
	}
}

func numberSetting(setting *int, high int) lua.LGFunction {
	return func(L *lua.LState) int {
		checkMaxArgs(L, 1)
		*setting = numberOption(L, 1, *setting, 1, high)
		L.Push(lua.LNumber(*setting))
		return 1
	}
}

func numberOption(L *lua.LState, n, now, low, high int) int {
	if L.Get(n) == lua.LNil {
		return now
	}
	value := checkInt(L, n)
	if value < low || value > high {
		argError(L, 1, fmt.Sprintf("expected integer between %d and %d", low, high))
	}
	return value
}

func switchSetting(setting *bool) lua.LGFunction {
	return func(L *lua.LState) int {
		checkMaxArgs(L, 1)
		*setting = switchOption(L, *setting)
		L.Push(lua.LBool(*setting))
		return 1
	}
}

func switchOption(L *lua.LState, now bool) bool {
	if L.Get(1) == lua.LNil {
		return now
	}
	if on, ok := L.Get(1).(lua.LBool); ok {
		return bool(on)
	}
	switch word := checkString(L, 1); word {
	case "on", "off":
		return word == "on"
	default:
		argError(L, 1, "invalid option '"+word+"'")
		return false
	}
}

// jsonEncoder writes a value as JSON.
type jsonEncoder struct {
	*jsonSettings
	e   *Engine
	L   *lua.LState
	out []byte
}

func (e *Engine) encodeJSON(L *lua.LState, s *jsonSettings) int {
	if L.GetTop() != 1 {
		argError(L, 1, "expected 1 argument")
	}
	enc := jsonEncoder{jsonSettings: s, e: e, L: L}
	enc.encodeValue(L.Get(1), 0)
	L.Push(lua.LString(enc.out))
	return 1
}

func (enc *jsonEncoder) raiseUnserializable(v lua.LValue, why string) {
	raiseError(enc.L, "Cannot serialise "+v.Type().String()+": "+why)
}

func (enc *jsonEncoder) encodeValue(v lua.LValue, depth int) {
	enc.e.checkStringLen(enc.L, len(enc.out))
	enc.e.guard.step(enc.L)
	switch v := v.(type) {
	case lua.LString:
		enc.encodeString(string(v))
	case lua.LNumber:
		enc.encodeNumber(v)
	case lua.LBool:
		enc.out = append(enc.out, v.String()...)
	case *lua.LTable:
		if depth++; depth > enc.maxEncodeDepth || depth > maxJSONDepth {
			raiseError(enc.L, fmt.Sprintf("Cannot serialise, excessive nesting (%d)", depth))
		}
		t := enc.e.backingTable(v)
		if meta, ok := t.Metatable.(*lua.LTable); ok && enc.readsMarks && lua.LVAsBool(meta.RawGetString(arrayMark)) {
			enc.encodeArray(t, t.Len(), depth)
		} else if size := enc.arraySize(t); size > 0 {
			enc.encodeArray(t, size, depth)
		} else {
			enc.encodeObject(t, depth)
		}
	default:
		if v != lua.LNil && v != enc.null {
			enc.raiseUnserializable(v, "type not supported")
		}
		enc.out = append(enc.out, "null"...)
	}
}

// maxJSONDepth is how deeply values may be nested on Lua's stack.
const maxJSONDepth = 2_600

var jsonEscapes = map[byte]string{
	'\b': `\b`, '\t': `\t`, '\n': `\n`, '\f': `\f`, '\r': `\r`, '"': `\"`, '/': `\/`, '\\': `\\`, 127: `\u007f`,
}

func (enc *jsonEncoder) encodeString(s string) {
	out := append(enc.out, '"')
	for i := range len(s) {
		c := s[i]
		if c >= ' ' && c != '"' && c != '/' && c != '\\' && c != 127 {
			out = append(out, c)
		} else if escape := jsonEscapes[c]; escape != "" {
			out = append(out, escape...)
		} else {
			out = fmt.Appendf(out, `\u%04x`, c)
		}
	}
	enc.out = append(out, '"')
}

func (enc *jsonEncoder) encodeNumber(v lua.LNumber) {
	f := float64(v)
	if math.IsInf(f, 0) || f != f {
		switch {
		case enc.encodeInvalid == 0:
			enc.raiseUnserializable(v, "must not be NaN or Inf")
		case enc.encodeInvalid == 2:
			enc.out = append(enc.out, "null"...)
			return
		case f != f:
			enc.out = append(enc.out, "nan"...)
			return
		}
	}
	enc.out = appendNumber(enc.out, f, enc.precision)
}

// arraySize returns the greatest index of a table that is an array, or -1 for other tables.
func (enc *jsonEncoder) arraySize(t *lua.LTable) int {
	greatest, count := 0, 0
	for k, _ := t.Next(lua.LNil); k != lua.LNil; k, _ = t.Next(k) {
		n, ok := k.(lua.LNumber)
		if !ok || n < 1 || float64(n) != math.Floor(float64(n)) {
			return -1
		}
		if n <= math.MaxInt32 { // greater numbers do not count as indices
			greatest = max(greatest, int(n))
		}
		count++
	}
	if enc.sparseRatio > 0 && greatest > count*enc.sparseRatio && greatest > enc.sparseSafe {
		if !enc.sparseConvert {
			enc.raiseUnserializable(t, "excessively sparse array")
		}
		return -1
	}
	return greatest
}

func (enc *jsonEncoder) encodeArray(t *lua.LTable, size, depth int) {
	enc.out = append(enc.out, '[')
	for i := range size {
		if i > 0 {
			enc.out = append(enc.out, ',')
		}
		enc.encodeValue(t.RawGet(lua.LNumber(i+1)), depth)
	}
	enc.out = append(enc.out, ']')
}

func (enc *jsonEncoder) encodeObject(t *lua.LTable, depth int) {
	enc.out = append(enc.out, '{')
	comma := false
	for k, v := t.Next(lua.LNil); k != lua.LNil; k, v = t.Next(k) {
		if comma {
			enc.out = append(enc.out, ',')
		}
		comma = true
		switch k := k.(type) {
		case lua.LNumber:
			enc.out = append(enc.out, '"')
			enc.encodeNumber(k)
			enc.out = append(enc.out, '"')
		case lua.LString:
			enc.encodeString(string(k))
		default:
			enc.raiseUnserializable(k, "table key must be a number or string")
		}
		enc.out = append(enc.out, ':')
		enc.encodeValue(v, depth)
	}
	enc.out = append(enc.out, '}')
}
