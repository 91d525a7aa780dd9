package script_test

import (
	"fmt"
	"strings"
	"testing"

	"redislab/node/engine/script"
	"redislab/node/redis/version"
	"redislab/node/resp"
	"redislab/node/testkit/testset"
)

// echoHost knows one command: ECHO.
type echoHost struct {
	reply resp.Writer
	log   []string
	busy  func() error
}

func (h *echoHost) Call(argv [][]byte, resp3 bool) (reply []byte, refused string) {
	if string(argv[0]) != "echo" {
		return nil, "Unknown Redis command called from script"
	}
	h.reply.Reset()
	h.reply.Bulk(argv[1])
	return h.reply.Buf, ""
}
func (h *echoHost) Allows(argv [][]byte) (allowed, known bool) {
	return true, string(argv[0]) == "echo"
}
func (h *echoHost) Log(level int, text string) { h.log = append(h.log, fmt.Sprint(level, " ", text)) }
func (h *echoHost) Replicate(int)              {}
func (h *echoHost) Busy() error {
	if h.busy != nil {
		return h.busy()
	}
	return nil
}

func run(t *testing.T, e *script.Engine, text string, keys ...string) string {
	t.Helper()
	s, err := e.Load([]byte(text))
	if err != nil {
		return "-" + err.Error()
	}
	w := resp.Writer{Proto: 2}
	call := script.Call{Script: s, Reply: &w}
	for _, k := range keys {
		call.Keys = append(call.Keys, []byte(k))
	}
	e.Run(call)
	return string(w.Buf)
}

// TestSharedEnvironmentStays tries to change the global variables of other scripts, in a version that has setfenv.
func TestSharedEnvironmentStays(t *testing.T) {
	e := script.New(script.Config{Host: &echoHost{}, Speaks: version.Redis74})
	for _, text := range []string{
		"setfenv(0, {})", "setfenv(redis.call, {})", "setfenv(loadstring, {})", "getfenv(0).type = nil", "rawset(getfenv(type), 'type', 1)",
		"setmetatable(getfenv(), nil)", "getmetatable(cjson.null).x = 1", "newproxy(cjson.null)",
	} {
		if got := run(t, e, text); !strings.HasPrefix(got, "-") {
			t.Errorf("%s: got %q, want the prefix %q", text, got, "-")
		}
	}
	run(t, e, "setfenv(1, {})")
	if got := run(t, e, "return _G.type(1)"); got != "$6\r\nnumber\r\n" {
		t.Errorf("afterwards: got %q, want %q", got, "$6\r\nnumber\r\n")
	}
}

// TestScriptResourceLimits checks that each of these scripts ends with an error, and that the process goes on.
func TestScriptResourceLimits(t *testing.T) {
	testset.All.Only(t)
	e := script.New(script.Config{Host: &echoHost{}, MaxMemoryGrowth: 16 << 20})
	for _, c := range []struct{ text, want string }{
		{"local function f() return 1 + f() end return f()", "stack overflow"},
		{"local function f() return pcall(f) end return f()", ""},
		{"local function f() return string.gsub('a', 'a', f) end return f()", "overflow"},
		{"local t = setmetatable({}, {__index = function(t, k) return t[k] end}) return t.x", "overflow"},
		{"local t = {} while true do t[#t+1] = ('x'):rep(1e6) .. #t end", "not enough memory"},
		{"local t = {} while true do t = {t} end", "not enough memory"},
		{"local t = {} for i = 1, 1e9 do t[i] = i end", "not enough memory"},
		{"local t = {} while true do t[#t+1] = coroutine.create(function() end) end", "not enough memory"},
		{"local t = {} while true do t[#t+1] = {} t[#t][1e6] = 1 end", "not enough memory"},
		{"local s = 'x' while true do s = s .. s end", "not enough memory"},
		{"return ('x'):rep(1e10)", "not enough memory"},
		{"return ('x'):rep(1e9):rep(1e9)", "not enough memory"},
		{"local t = {} for i = 1, 100 do t = {t, t} end return t", "not enough memory"},
		{"local t = {} for i = 1, 100 do t = {t, t} end return cjson.encode(t)", "not enough memory"},
		{"local t = {} t[1] = t return t", "lua stack limit"},
		{"return ('a'):rep(1e6):find(('a?'):rep(1e6))", "too complex"},
		{"return loadstring(('('):rep(1e6))", ""},
		{"return loadstring('return ' .. ('{'):rep(1e6))", ""},
		{"return loadstring('return ' .. ('1+'):rep(1e6) .. '1')", ""},
		{"return loadstring('return f' .. ('()'):rep(1e6))", ""},
		{"return loadstring('return ' .. ('not '):rep(1e6) .. '1')", ""},
		{"return cjson.decode(('['):rep(1e6))", "too many nested"},
		{"return cmsgpack.unpack(('\\145'):rep(1e6))", "stack overflow"},
		{"local f = ('b'):rep(8e6) return struct.unpack(f, f)", "not enough memory"},
		{"return cmsgpack.unpack(('\\1'):rep(8e6))", "not enough memory"},
		{"return cjson.decode('[' .. ('[],'):rep(2e6) .. '1]')", "not enough memory"},
		{"return loadstring('if a then ' .. ('elseif a then '):rep(5e5) .. 'end')", "not enough memory"},
		{"return {unpack({}, 1, 1e8)}", "too many results"},
		{"return string.format('%99999d', 1)", "too long"},
	} {
		got := run(t, e, c.text)
		if !strings.Contains(got, c.want) {
			t.Errorf("%s\n%.200s\nwant %s", c.text, got, c.want)
		}
		if got := run(t, e, "return KEYS[1]", "still here"); got != "$10\r\nstill here\r\n" {
			t.Fatalf("after %s\n%q\nwant %q", c.text, got, "$10\r\nstill here\r\n")
		}
	}
}

// TestSandboxHasNoEscape checks that a script can reach nothing outside its sandbox, and no other script.
func TestSandboxHasNoEscape(t *testing.T) {
	e := script.New(script.Config{Host: &echoHost{}})
	for _, name := range []string{
		"io",
		"debug",
		"package",
		"require",
		"module",
		"dofile",
		"loadfile",
		"print",
		"getfenv",
		"setfenv",
		"newproxy",
		"channel",
	} {
		if got := run(t, e, "return "+name); !strings.Contains(got, "nonexistent global variable '"+name+"'") {
			t.Errorf("%s: got %q, want an error about a nonexistent global", name, got)
		}
	}
	if got := run(t, e, "local all = '' for name in pairs(os) do all = all .. name end return all"); got != "$5\r\nclock\r\n" {
		t.Errorf("os has %q, want %q", got, "$5\r\nclock\r\n")
	}
	for _, text := range []string{
		"os.clock = nil", "server.call = nil",
		"getmetatable('').__index.format = nil", "getmetatable(_G).__index = nil", "getmetatable('').__index = nil",
		"rawset(string, 'format', 1)", "table.insert(redis, 1)", "table.sort({1, 2, redis}, rawset)", "setmetatable(string, nil)", "redis.call = nil",
		"_G._G = nil", "string.format = nil", "for k in pairs(_G) do _G[k] = nil end", "next(_G) = 1",
		"return string.dump(function() end)", "KEYS = nil", "cjson.null.x = 1",
	} {
		if got := run(t, e, text); !strings.HasPrefix(got, "-") {
			t.Errorf("%s: got %q, want the prefix %q", text, got, "-")
		}
	}
	if got := run(t, e, "return string.format('%s %s', type(redis.call), #KEYS)", "a"); got != "$10\r\nfunction 1\r\n" {
		t.Errorf("the libraries have changed: %q; want %q", got, "$10\r\nfunction 1\r\n")
	}
}

// TestScriptsWithMuchData runs programs that have a lot of data in their text.
func TestScriptsWithMuchData(t *testing.T) {
	testset.All.Only(t)
	e := script.New(script.Config{Host: &echoHost{}})
	var texts, numbers, names, calls []string
	for i := range 60_000 {
		texts = append(texts, fmt.Sprintf("'s%d'", i))
		numbers = append(numbers, fmt.Sprint(3*i))
		names = append(names, fmt.Sprintf("n%d=%d", i, i))
		if i < 10_000 {
			calls = append(calls, fmt.Sprintf("s = s + %d redis.call('echo', 'c%d' .. f('x%d'))", i, i, i))
		}
	}
	for _, c := range []struct{ text, want string }{
		{"local t = {" + join(texts) + "} return #t .. t[1] .. t[30000] .. t[#t]", "60000s0s29999s59999"},
		{"local t = {" + join(numbers) + "} return #t .. ' ' .. t[30000] .. ' ' .. t[#t]", "60000 89997 179997"},
		{"local t = {" + join(names) + "} return t.n0 .. t['n7'] .. t.n59999 .. KEYS[1]", "0759999k"},
		{"local s = 0 local function f(x) return x == 'x5' and 1 or -2 end " + join(calls, " ") + " return s .. 'end' .. 2 * 3", "49995000end6"},
	} {
		want := fmt.Sprintf("$%d\r\n%s\r\n", len(c.want), c.want)
		if got := run(t, e, c.text, "k"); got != want {
			t.Errorf("%.60s…\n%.300q\nwant %q", c.text, got, want)
		}
	}
}

func join(items []string, with ...string) string {
	return strings.Join(items, append(with, ",")[0])
}
