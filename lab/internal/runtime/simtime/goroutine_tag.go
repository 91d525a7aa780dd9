package simtime

import (
	"context"
	"runtime/pprof"
	"unsafe"
)

// Tag marks a goroutine and all goroutines that it starts, also where a library drops the caller's context.
// It is a profiler label, because goroutines inherit nothing else.
type Tag struct {
	labels context.Context
	id     unsafe.Pointer
}

// NewTag returns a tag that differs from all others. Profiles show its name.
func NewTag(name string) Tag {
	made := make(chan Tag)
	go func() { // so that the caller keeps its labels
		labels := pprof.WithLabels(context.Background(), pprof.Labels("redislab", name))
		pprof.SetGoroutineLabels(labels)
		made <- Tag{labels, profilerLabels()}
	}()
	return <-made
}

// Do calls f with the tag. Afterwards, the goroutine has the profiler labels of ctx, as with pprof.Do.
func (t Tag) Do(ctx context.Context, f func()) {
	defer pprof.SetGoroutineLabels(ctx)
	pprof.SetGoroutineLabels(t.labels)
	f()
}

// IsOnCaller reports whether the calling goroutine has the tag.
func (t Tag) IsOnCaller() bool { return profilerLabels() == t.id }

// profilerLabels is one of the functions that the runtime keeps open to other modules. Its result is only compared.
//
//go:linkname profilerLabels runtime/pprof.runtime_getProfLabel
func profilerLabels() unsafe.Pointer
