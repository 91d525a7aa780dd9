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
// In the set Quick, it gives this process and its children one thread and fewer garbage collections. The larger sets and the race
// detector keep real parallelism.
func OneThread() {
	if All.Runs() {
		return
	}
	// The names are valid, so Setenv can't fail. What the environment says already stays.
	if os.Getenv("GOMAXPROCS") == "" {
		runtime.GOMAXPROCS(1)
		_ = os.Setenv("GOMAXPROCS", "1")
	}
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(400)
		_ = os.Setenv("GOGC", "400")
	}
}
