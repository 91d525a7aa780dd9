// Package mutate runs fuzz targets on many mutated inputs in a plain loop. Without coverage tracking it is about ten times as fast as go test -fuzz,
// and gets through ten million inputs in minutes.
//
//	func FuzzParse(f *testing.F) {
//		f.Add([]byte("an input to begin with"))
//		mutate.Fuzz(f, func(t *testing.T, in []byte) { … })
//	}
//
// Without flags, or with -fuzz, Fuzz behaves like f.Fuzz. With -mutants N, it mutates each seed input N times:
//
//	go test ./node/redis/rdb -run FuzzDecode -mutants 1000000
//
// Pass -mutants-seed 2 to get a different set of mutations.
//
// Only tests import it.
//
// The manual doesn't show this package's names, so it promises nothing.
package mutate

import (
	"flag"
	"hash/crc32"
	"math/rand/v2"
	"reflect"
	"runtime/debug"
	"slices"
	"sync/atomic"
	"testing"
)

var (
	mutantCount = flag.Int("mutants", 0, "how often fuzz targets bend each input that they begin with")
	mutantSeed  = flag.Uint64("mutants-seed", 1, "of the random numbers that say how")
)

// Fuzz is f.Fuzz for a target that may also be run on mutants.
func Fuzz(f *testing.F, target any) {
	f.Helper()
	if *mutantCount == 0 {
		f.Fuzz(target)
		return
	}
	var seeds, total atomic.Int64
	f.Cleanup(func() { f.Logf("%d inputs, made of %d", total.Load(), seeds.Load()) })
	run := reflect.ValueOf(target)
	f.Fuzz(reflect.MakeFunc(run.Type(), func(args []reflect.Value) []reflect.Value {
		t := args[0].Interface().(*testing.T)
		r := rand.New(rand.NewPCG(uint64(crc32.ChecksumIEEE([]byte(t.Name()))), *mutantSeed)) // the same when it runs alone
		seeds.Add(1)
		in := args
		defer func() { logInput(t, in[1:], recover()) }()
		for i := 0; i < *mutantCount && !t.Failed(); i++ {
			if i%8 == 0 { // the others are mutated further
				in = args
			}
			in = mutateArgs(r, in)
			run.Call(in)
			total.Add(1)
		}
		return nil
	}).Interface())
}

// Reuse returns a function that returns the result of create, for things that take long to create. On mutants, a given number of inputs in a row
// share one result. Without -mutants, each input gets a new one, so that an input that fails also fails alone.
func Reuse[T any](uses int, create func(*testing.T) T) func(*testing.T) T {
	var last T
	var of *testing.T
	left := 0
	return func(t *testing.T) T {
		if *mutantCount == 0 || left == 0 || t != of {
			last, of, left = create(t), t, uses
		}
		left--
		return last
	}
}

// logInput prints the input of a target that failed or panicked.
func logInput(t *testing.T, in []reflect.Value, problem any) {
	if problem == nil && !t.Failed() {
		return
	}
	for _, v := range in {
		t.Logf("%#v", v.Interface())
	}
	if problem != nil {
		t.Errorf("panic: %v\n%s", problem, debug.Stack())
	}
}

// mutateArgs returns a copy of the arguments with one of them changed.
func mutateArgs(r *rand.Rand, args []reflect.Value) []reflect.Value {
	out := slices.Clone(args)
	at := 1 + r.IntN(len(args)-1)
	switch v := args[at].Interface().(type) {
	case []byte:
		out[at] = reflect.ValueOf(Bytes(r, v))
	case string:
		out[at] = reflect.ValueOf(string(Bytes(r, []byte(v))))
	case int:
		out[at] = reflect.ValueOf(r.IntN(64) - 1)
	case bool:
		out[at] = reflect.ValueOf(!v)
	}
	return out
}

// specialBytes are bytes that have a meaning in many formats.
const specialBytes = "\x00\x01\x7f\x80\xff\r\n\t \"'\\*$:-+0129()[]~&%@#<>|,="

// Bytes returns a copy of in with up to four changes.
func Bytes(r *rand.Rand, in []byte) []byte {
	out := append(make([]byte, 0, len(in)+32), in...)
	for range 1 + r.IntN(4) {
		if len(out) == 0 {
			return append(out, specialBytes[r.IntN(len(specialBytes))])
		}
		at := r.IntN(len(out))
		end := at + min(1+r.IntN(16), len(out)-at)
		switch r.IntN(8) {
		case 0:
			out[at] ^= 1 << r.IntN(8)
		case 1:
			out[at] = byte(r.Uint32())
		case 2, 3:
			out[at] = specialBytes[r.IntN(len(specialBytes))]
		case 4:
			out = slices.Delete(out, at, end)
		case 5: // the same once more, somewhere else
			out = slices.Insert(out, r.IntN(len(out)+1), slices.Clone(out[at:end])...)
		case 6:
			out = slices.Insert(out, at, specialBytes[r.IntN(len(specialBytes))])
		case 7:
			if r.IntN(4) == 0 {
				out = out[:at]
			} else {
				out[at] += byte(r.IntN(9)) - 4
			}
		}
	}
	return out
}
