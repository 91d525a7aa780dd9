package script_test

import (
	"errors"
	"fmt"
	"runtime"
	"strings"
	"testing"

	"redislab/node/engine/script"
	"redislab/node/redis/version"
	"redislab/node/resp"
	"redislab/node/testkit/testset"
)

func liveHeap() int64 {
	var stats runtime.MemStats
	runtime.GC()
	runtime.GC() // only the second collection frees what earlier tests have left in a sync.Pool
	runtime.ReadMemStats(&stats)
	return int64(stats.HeapAlloc)
}

// libraryWithBody returns a library whose function f runs body. The table t stays between calls, and big returns a new string of 1 MB.
func libraryWithBody(body string) []byte {
	return []byte("#!lua name=keeper\nlocal t = {}\nlocal function big() return string.rep('x', 2^20) end\n" +
		"redis.register_function('f', function() " + body + " end)")
}

func fcall(e *script.Engine, set *script.Functions) string {
	w := resp.Writer{Proto: 2}
	e.Run(script.Call{Script: &set.Function([]byte("f")).Script, Reply: &w})
	return string(w.Buf)
}

// wantHeap checks that RetainedBytes grows about as much as the heap while work runs.
func wantHeap(t *testing.T, e *script.Engine, work func()) {
	t.Helper()
	e.MeasureIfDue()
	heap, kept := liveHeap(), e.RetainedBytes()
	work()
	e.MeasureIfDue()
	heap, kept = liveHeap()-heap, e.RetainedBytes()-kept
	const noise = 200 << 10
	if kept < heap/2-noise || kept > max(heap, 0)*2+noise {
		t.Errorf("Kept grew by %d bytes, and the heap by %d; want the two within a factor of 2", kept, heap)
	}
	runtime.KeepAlive(e)
}

func TestRetainedBytesFollowTheHeap(t *testing.T) {
	testset.All.Only(t)
	for name, body := range map[string]string{
		"string":          "t[1] = big()",
		"shared string":   "local s = big() for i = 1, 100 do t[i] = s end",
		"key":             "t[big()] = 1",
		"deleted key":     "local s = big() t[s] = 1 t[s] = nil",
		"removed item":    "t[1] = big() table.remove(t)",
		"sparse array":    "t[100000] = 1",
		"numbers":         "for i = 1, 200000 do local n = i + 0.5 if i % 40 == 0 then t[#t+1] = n end end",
		"chain of tables": "for i = 1, 2000 do t = {next = t} end",
		"fields":          "for i = 1, 1000 do t[i] = {} t[i].a = 1 end",
		"closure":         "local s = big() t[1] = function() return s end",
		"returned call":   "local s = big() local function g() return #s end g()",
		"metatable":       "setmetatable(t, {big()})",
		"coroutine":       "t[1] = coroutine.create(function() local s = big() coroutine.yield() return s end) coroutine.resume(t[1])",
		"wrapped":         "t[1] = coroutine.wrap(function() local s = big() coroutine.yield() return s end) t[1]()",
		"idle coroutines": "for i = 1, 50 do t[i] = coroutine.create(big) end",
		"gmatch":          "t[1] = big():gmatch('x')",
		"sub":             "t[1] = big():sub(1, 2)",
		"capture":         "t[1] = big():match('xx')",
		"struct":          "t[1] = struct.unpack('c2', big())",
		"cmsgpack":        "t[1] = cmsgpack.unpack(cmsgpack.pack('ab', big()))",
		"cjson":           `t[1] = cjson.decode('["ab","' .. big() .. '"]')[1]`,
		"loadstring":      "t[1] = loadstring('return name --' .. big())",
		"error":           "error(big())",
	} {
		t.Run(name, func(t *testing.T) {
			var set script.Functions
			e := script.New(script.Config{Host: &echoHost{}, Functions: true, Libraries: &set})
			if _, err := e.LoadLibrary(&set, libraryWithBody(body), false); err != nil {
				t.Fatal(err)
			}
			wantHeap(t, e, func() {
				if reply := fcall(e, &set); (reply[0] == '-') != (name == "error") {
					t.Errorf("reply = %.200q, want an error: %v", reply, name == "error")
				}
			})
			set.Delete("keeper")
			if e.MeasureIfDue(); e.RetainedBytes() > 2*script.EmptyEngineBytes {
				t.Errorf("%d bytes are kept without the library, want at most %v", e.RetainedBytes(), 2*script.EmptyEngineBytes)
			}
		})
	}
}

func TestMemoryRetainedByScripts(t *testing.T) {
	for _, text := range []string{"local k = KEYS k[1] = string.rep('x', 2^20) return #_G.KEYS", "setfenv(1, {string.rep('x', 2^20)})"} {
		e := script.New(script.Config{Host: &echoHost{}, Speaks: version.Redis72})
		wantHeap(t, e, func() {
			if reply := run(t, e, text); reply[0] == '-' {
				t.Errorf("%s: %s; want no error", text, reply)
			}
		})
	}
}

func TestRoomForLibraries(t *testing.T) {
	const room = 4 << 20
	var set script.Functions
	var e *script.Engine
	e = script.New(script.Config{Host: &echoHost{}, Functions: true, Libraries: &set, HasRoom: func() bool { return e.RetainedBytes() < room }})
	if _, err := e.LoadLibrary(&set, libraryWithBody("t[#t+1] = big() return #t"), false); err != nil {
		t.Fatal(err)
	}
	for i, want := range []string{":1", ":2", ":3", "-OOM", ":1"} {
		if got := fcall(e, &set); !strings.HasPrefix(got, want) || e.RetainedBytes() > room {
			t.Fatalf("call %d: reply = %q with %d bytes kept, want %s", i+1, got, e.RetainedBytes(), want)
		}
	}
	greedy := "#!lua name=keeper\nlocal s = ('x'):rep(5000000) redis.register_function('f', function() return #s end)"
	if _, err := e.LoadLibrary(&set, []byte(greedy), true); !errors.Is(err, script.ErrNoRoom) {
		t.Errorf("loading a library that keeps 5 MB: %v, want ErrNoRoom", err)
	}
	if got := fcall(e, &set); got != ":2\r\n" {
		t.Errorf("reply of the library that was to be replaced = %q, want 2", got)
	}
}

func TestMeasuringLeavesCoroutinesIntact(t *testing.T) {
	var set script.Functions
	e := script.New(script.Config{Host: &echoHost{}, Functions: true, Libraries: &set})
	deeper := `t[1] = t[1] or coroutine.wrap(function()
		local function down(n) coroutine.yield(n) if n < 20 then down(n + 1) end coroutine.yield(n) end
		down(1)
	end) return t[1]()`
	if _, err := e.LoadLibrary(&set, libraryWithBody(deeper), false); err != nil {
		t.Fatal(err)
	}
	for call := 1; call <= 40; call++ {
		if got, want := fcall(e, &set), fmt.Sprintf(":%d\r\n", min(call, 41-call)); got != want {
			t.Fatalf("call %d: reply = %q, want %q", call, got, want)
		}
		e.MeasureIfDue()
	}
}
