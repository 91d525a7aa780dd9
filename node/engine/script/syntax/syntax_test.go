package syntax_test

import (
	"fmt"
	"strings"
	"testing"

	"redislab/node/engine/script"
	"redislab/node/engine/script/syntax"
	"redislab/node/redis/version"
	"redislab/node/resp"
)

// eval runs a script with the key "k", and returns its reply.
func eval(text string) string {
	engine := script.New(script.Config{Host: idleHost{}, Speaks: version.Redis70})
	s, err := engine.Load([]byte(text))
	if err != nil {
		return strings.TrimPrefix(err.Error(), "Error compiling script (new function): user_script:")
	}
	w := resp.Writer{Proto: 2}
	engine.Run(script.Call{Script: s, Keys: [][]byte{[]byte("k")}, Reply: &w})
	reply, _, _ := resp.Parse(w.Buf)
	text, _, _ = strings.Cut(strings.Join(strings.Fields(reply.Raw()), " "), " script: ")
	return strings.TrimPrefix(text, "ERR user_script:")
}

type idleHost struct{ script.Host }

func (idleHost) Busy() error { return nil }

func TestPrograms(t *testing.T) {
	for _, c := range []struct{ text, want string }{
		{"return {1+2*3, 2^3^2, -2^2, 7-2-1, #'ab', 0x10, 1e+2, .5*4}", "7 512 -4 4 2 16 100 2"},
		{"local a = 2; return {-a, 1 .. a .. 3, not a or 5, a >= 2 and a ~= 3}", "-2 123 5 1"},
		{"--[==[ a\n]==] return --[ b\n{'\\0651\\'', #[[\na\r\n]], [=[]]]=], ('\\t\\\n'):byte(1, 2)}", "A1' 2 ]] 9 10"},
		{"local n = 0 for i = 5, '1', -2 do n = n + i end for _, v in ipairs{10} do n = n + v end return n", "19"},
		{"local n = 0 repeat local m = n n = n + 1 until m == 2 while 1 do break end return n", "3"},
		{"local a = 1 do local a = 2 end if a > 1 then return; elseif nil then return 2 else return a end", "1"},
		{"local t = {u = {1; ['y'] = 2}} function t.u:f(a, ...) return self.y, ... end return {t.u:f(3, 4)}", "2 4"},
		{"local function f() return 1, 2 end local a, b a, b = f() return {b, type'', (f())}", "2 string 1"},
		{"KEYS[1] = KEYS[1] .. 'x' return {KEYS[1], #KEYS, select('#', ...)}", "kx 1 0"},
		{"return _G.KEYS[1]", "k"},
		{"local t = {" + strings.Repeat("7,", 25_001) + "'z', x = 8} return {#t, t[1], t[#t], t.x}", "25002 7 z 8"},

		{"local a\nreturn 1 + a", "2: attempt to perform arithmetic on local 'a' (a nil value)"},
		{"local a return (function() return 1 .. 2 .. a end)()", "1: attempt to concatenate upvalue 'a' (a nil value)"},
		{"return ({})['x'].y", "1: attempt to index field 'x' (a nil value)"},
		{"KEYS = 1", "1: Attempt to modify a readonly table"},

		{"return 1 1", "1: '<eof>' expected near '1'"},
		{"do\r\n\n", "3: 'end' expected (to close 'do' at line 1) near '<eof>'"},
		{"return (1", "1: ')' expected near '<eof>'"},
		{"return 'a\n'", "1: unfinished string near ''a'"},
		{"return '\\256'", "1: escape sequence too large near '''"},
		{"return [=a", "1: invalid long string delimiter near '[='"},
		{"--[[", "1: unfinished long comment near '<eof>'"},
		{"return 1e", "1: malformed number near '1e'"},
		{"\x01", "1: unexpected symbol near 'char(1)'"},
		{"break", "1: no loop to break near '<eof>'"},
		{"(a) = 1", "1: syntax error near '='"},
		{"f\n()", "2: ambiguous syntax (function call x new statement) near '('"},
		{"return function() return ... end", "1: cannot use '...' outside a vararg function near '...'"},
		{strings.Repeat("local a ", 201), "1: main function has more than 200 local variables"},
		{strings.Repeat("do ", 201), "1: chunk has too many syntax levels"},
	} {
		got := eval(c.text)
		if got != c.want {
			t.Errorf("%.100q = %q, want %q", c.text, got, c.want)
		}
	}
}

func TestParseResolvesNames(t *testing.T) {
	for text, want := range map[string]string{
		"return KEYS[2], KEYS[2]":  "[{KEYS 2}] map[] []",
		"return KEYS[1], KEYS[5]":  "[{KEYS 0}] map[] []",
		"do local a = 1;\nf() end": "[] map[a~1:{1 2}] [f 0 f 1]",
		"return t.f()":             "[] map[] [t.f 0 t.f 2]",
	} {
		var builtins []any
		options := syntax.Options{Params: []string{"KEYS"}, WantScopes: true}
		options.BuiltinName = func(name string, use syntax.ResultUse) string {
			builtins = append(builtins, name, use)
			return name
		}
		chunk, err := syntax.Parse(text, options)
		if err != nil {
			t.Fatal(err)
		}
		got := fmt.Sprint(chunk.Params, chunk.Scopes, builtins)
		if got != want {
			t.Errorf("parameters, scopes and builtins of %q = %s, want %s", text, got, want)
		}
	}
}

func TestParseNumber(t *testing.T) {
	for text, want := range map[string]string{
		" -1.5\n": "-1.5 true", "0x1p4": "16 true", "1e999": "+Inf true", "-inf": "-Inf true", "nan": "NaN true",
		"": "0 false", "--1": "0 false", "0x": "0 false", "1_0": "0 false", "no": "0 false",
	} {
		got := fmt.Sprint(syntax.ParseNumber(text))
		if got != want {
			t.Errorf("ParseNumber(%q) = %s, want %s", text, got, want)
		}
	}
}
