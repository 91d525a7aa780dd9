package script_test

import (
	"errors"
	"slices"
	"testing"
	"time"

	"redislab/node/engine/script"
	"redislab/node/resp"
	"redislab/node/testkit/mutate"
)

const protectedLibrary = "#!lua name=kept\nredis.register_function('kept', function(keys, args) return string.upper(keys[1]) .. #args .. cjson.encode({1}) end)"

// libraryFixture is an engine with a library that no other library may change.
type libraryFixture struct {
	*script.Engine
	kept script.Functions
	host *echoHost
}

// newLibraries returns an engine whose clock advances whenever it is read, so that a library that never ends is soon stopped.
func newLibraries(t *testing.T) *libraryFixture {
	l := &libraryFixture{host: &echoHost{}}
	now := time.Duration(0)
	l.Engine = script.New(script.Config{Host: l.host, Functions: true, MaxMemoryGrowth: 64 << 20, Clock: func() time.Duration {
		now += time.Millisecond
		return now
	}})
	if _, err := l.LoadLibrary(&l.kept, []byte(protectedLibrary), false); err != nil {
		t.Fatal(err)
	}
	return l
}

// call runs a function. It stops the function after a hundred calls of busy.
func (l *libraryFixture) call(f *script.Function) string {
	asked := 0
	l.host.busy = func() error {
		if asked++; asked > 100 {
			return errors.New("ended")
		}
		return nil
	}
	w := resp.Writer{Proto: 2}
	l.Run(script.Call{Script: &f.Script, Keys: [][]byte{[]byte("k")}, Args: [][]byte{[]byte("a"), []byte("b")}, Reply: &w})
	l.host.log = nil
	return string(w.Buf)
}

// FuzzLibrary loads any text as a library. If it is refused, nothing may have changed. Otherwise its functions must run, it must load
// again, and the other library must work as before.
func FuzzLibrary(f *testing.F) {
	for _, body := range []string{
		"redis.register_function('f', function(keys, args) return redis.call('echo', args[1]) end)",
		"local n = 0\nredis.register_function{function_name='g', callback=function(k, a) n = n + #k return {n, {ok='x'}, false} end, flags={'no-writes'}, description='d'}",
		"local t = setmetatable({}, {__index=function(t, k) return k end})\nfor i = 1, 3 do redis.register_function('f' .. i, function(k) return t[i] .. string.format('%5s', k[1]) end) end",
		"local function f(k, a) while #k < 9 do k[#k+1] = a[1]:rep(2) end return cjson.encode(k) end redis.register_function('f', f) redis.log(3, 'x')",
		"redis.register_function('f', function(k, a) local ok, e = pcall(error, {err='E x'}) string.upper = nil return cmsgpack.unpack(cmsgpack.pack(e, a)) end)",
	} {
		f.Add("#!lua name=x\n" + body)
	}
	engines := mutate.Reuse(1000, newLibraries)
	mutate.Fuzz(f, func(t *testing.T, code string) {
		l := engines(t)
		var all script.Functions
		_ = all.Join(&l.kept, false)
		name, err := l.LoadLibrary(&all, []byte(code), false)
		if err != nil {
			if texts := all.Texts(); !slices.Equal(texts, []string{protectedLibrary}) {
				t.Fatalf("%v, but there are %q; want only the earlier library", err, texts)
			}
			return
		}
		for _, library := range all.Libraries() {
			for _, function := range library.Functions {
				if got := l.call(function); got == "" || library.Name == "kept" && got != "$5\r\nK2[1]\r\n" {
					t.Fatalf("%s of %s, with %s beside it: %q", function.SHA, library.Name, name, got)
				}
			}
		}
	})
}
