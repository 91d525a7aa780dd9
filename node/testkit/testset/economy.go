package testset

import (
	"os"
	"runtime"
	"runtime/debug"
	"strconv"
)

// Count returns how many seeds or rounds a test takes: quick in the set Quick, and all in the larger sets.
func Count(quick, all int) int {
	if All.Runs() {
		return all
	}
	return quick
}

// Variants returns the first few variants of one behaviour in the set Quick, and all of them in the larger sets.
func Variants[T any](quick int, all []T) []T {
	return all[:Count(quick, len(all))]
}

// SampleSize returns how many seeds a long sweep takes: full in the set Release, and sample in the smaller sets.
func SampleSize(sample, full int) int {
	if Release.Runs() {
		return full
	}
	return sample
}

// Sample returns the cases of a long sweep: all of them in the set Release, and every nth in the smaller sets.
func Sample[T any](n int, all []T) (some []T) {
	if Release.Runs() {
		return all
	}
	for i := 0; i < len(all); i += n {
		some = append(some, all[i])
	}
	return some
}

// OneThread is for the TestMain of a package whose tests run in simulated time. Simulated nodes take turns, so a second
// thread only spins. It gives this process and its children one thread, and makes them collect garbage less often. The
// set Release keeps real parallelism, and so does a process with GOMAXPROCS set, as under the race detector.
func OneThread() {
	if Release.Runs() || os.Getenv("GOMAXPROCS") != "" {
		return
	}
	runtime.GOMAXPROCS(1)
	debug.SetGCPercent(gcPercent)
	_ = os.Setenv("GOMAXPROCS", "1") // the names are valid
	_ = os.Setenv("GOGC", strconv.Itoa(gcPercent))
}

// OneThreadIfQuick is [OneThread] for a package whose tests in the set All put load on nodes in real time.
func OneThreadIfQuick() {
	if !All.Runs() {
		OneThread()
	}
}

// gcPercent is a GOGC above which page faults cost more than the collections that it saves.
const gcPercent = 400

// KeepMemory is for the TestMain of a package whose tests start many nodes. In the set Quick, it makes Go collect
// garbage less often.
func KeepMemory() {
	if !All.Runs() {
		debug.SetGCPercent(gcPercent)
	}
}
