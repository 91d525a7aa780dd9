package testset

import (
	"os"
	"runtime"
	"runtime/debug"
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

// OneThread is for the TestMain of a package whose tests run in simulated time. Simulated nodes take turns, so a second thread only spins.
// In the set Quick, it gives this process and its children one thread, and calls [KeepMemory]. The larger sets and the race detector keep
// real parallelism, and so does a process whose environment sets GOMAXPROCS.
func OneThread() {
	if All.Runs() || os.Getenv("GOMAXPROCS") != "" {
		return
	}
	runtime.GOMAXPROCS(1)
	_ = os.Setenv("GOMAXPROCS", "1") // the names are valid
	_ = os.Setenv("GOGC", "400")
	KeepMemory()
}

// KeepMemory is for the TestMain of a package whose tests start many nodes. In the set Quick, it makes Go collect
// garbage less often. A higher percentage costs more in page faults than it saves.
func KeepMemory() {
	if !All.Runs() {
		debug.SetGCPercent(400)
	}
}
