package script_test

import (
	"runtime"
	"testing"
	"time"

	"redislab/node/engine/script"
)

// TestEmptyEngineBytes compares the memory of an engine with the figure in INFO.
func TestEmptyEngineBytes(t *testing.T) {
	const engines = 20
	var before, after runtime.MemStats
	kept := make([]*script.Engine, engines)
	runtime.GC()
	runtime.ReadMemStats(&before)
	start := time.Now()
	for i := range kept {
		kept[i] = script.New(script.Config{Host: &echoHost{}})
	}
	took := time.Since(start) / engines
	runtime.GC()
	runtime.ReadMemStats(&after)
	each := (int64(after.HeapAlloc) - int64(before.HeapAlloc)) / engines
	t.Logf("%d bytes, made in %v", each, took)
	if each < script.EmptyEngineBytes/2 || each > script.EmptyEngineBytes*2 {
		t.Errorf("an engine takes %d bytes, not about %d", each, script.EmptyEngineBytes)
	}
	runtime.KeepAlive(kept)
}
