// Package simtime has everything that bends the Go runtime for simulated time. [Run] is the entry point:
//
//	simtime.Run(t, simtime.Repeat, seed, func(t *testing.T) { time.Sleep(time.Hour) })
//
// Time is simulated in a testing/synctest bubble, or for a whole process that [Build] has made. Go promises little of what the tricks
// rely on, so check this list after an upgrade of Go or of a client library:
//
//   - Process time: with the undocumented build tag faketime, the clock jumps to the next timer when no goroutine can run, no system
//     call is under way and no socket is ready. selfTest checks that. [ReadLine] knows the header that the tag puts before each write.
//   - Telling simulated time from real time: a bubble begins in 2000, and process time in 2009.
//   - Repeatable runs: on one core and without garbage collection, goroutines run in the same order. go-redis draws from the global
//     source of math/rand, which can be seeded with GODEBUG=randseednop=0.
//   - flushTimerPool: go-redis keeps its timers in a sync.Pool, which two garbage collections empty.
//   - initProcessGlobals: Go's resolver makes its channel at the first look-up, and dials through net.DefaultResolver.Dial.
//   - allocateGCBallast: Go keeps free memory in proportion to the heap.
//   - The watchdog: runtime.Stack marks goroutines with "synctest bubble N" and "(durable)", and names what they wait for.
//   - [CallingDialer] and the watchdog's advice: the names of private functions in go-redis and rueidis.
//   - Package goredis: private fields of go-redis, and the layout of a method value.
//   - [Tag]: goroutines inherit profiler labels, and the runtime lets other modules link to their getter.
//   - [RefuseParallel] and [TopLevelTest]: private fields of testing.T. recoverMisuse: the texts of its panics.
//   - [Mutex]: waiting for a channel lets a bubble's time pass, and waiting for a sync.Mutex doesn't.
package simtime

import (
	"context"
	"math/rand"
	"net"
	"os"
	"runtime"
	"runtime/debug"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"redislab/lab/say"
	"redislab/node/base/files"
)

// Mode says how Run prepares the runtime.
type Mode int

// The modes. A test that uses Bubble, Repeat or Replay fails if it is parallel.
const (
	Bubble     Mode = iota // a bubble with a watchdog
	Repeat                 // the same on one core, so that a seed repeats the run
	Replay                 // like Repeat, with a limit on wall time
	Worker                 // no simulated time yet: body runs jobs in the next two modes, and the process does nothing else
	BubbleJob              // a bubble whose watchdog gives up soon
	ProcessJob             // process time; see WantsProcessTime
)

// How long simulated time continues after a test's clean-up, so that the timers and goroutines of clients can end.
const (
	bubbleDrainTime  = 5 * time.Minute
	processDrainTime = 10 * time.Second
)

// socketCheckInterval is how far process time may run ahead of bytes that the kernel delays. Each check takes a system call per open file.
const socketCheckInterval = 250 * time.Millisecond

// Run runs body in the given mode. seed is for the global source of math/rand; Bubble and Worker ignore it.
func Run(t *testing.T, mode Mode, seed int64, body func(t *testing.T)) {
	t.Helper()
	if mode == Bubble || mode == Repeat || mode == Replay {
		RefuseParallel(t)
	}
	if mode == Repeat || mode == Replay {
		t.Cleanup(makeDeterministic(t.Setenv))
	}
	if mode != Bubble && mode != Worker {
		seedGlobalRand(seed)
	}
	switch mode {
	case Bubble, Repeat:
		defer flushTimerPool() // the other modes leave it to makeDeterministic, after their last bubble
		runWatched(t, defaultCheckInterval, wallLimits{}, body)
	case Replay:
		runWatched(t, defaultCheckInterval, scheduleLimits(), body)
	case Worker:
		runWorker(t, body)
	case BubbleJob:
		runWatched(t, workerCheckInterval, scheduleLimits(), body)
	case ProcessJob:
		runtime.GC() // see runWorker
		t.Cleanup(func() { time.Sleep(processDrainTime) })
		go func(ctx context.Context) {
			for ; ctx.Err() == nil; time.Sleep(socketCheckInterval) {
				awaitSockets()
			}
		}(t.Context())
		body(t)
	}
}

// RunCase runs one of a sweep's many bubbles; see PrepareCases. It describes the goroutines that outlive body, if any.
func RunCase(t *testing.T, body func(t *testing.T)) (leftovers string) {
	t.Helper()
	seedGlobalRand(1)
	return runBubble(t, defaultCheckInterval, caseLimits(), func(t *testing.T) {
		ActivityOf(t).isSweep.Store(true)
		body(t)
	})
}

func runWatched(t *testing.T, interval checkInterval, limits wallLimits, body func(t *testing.T)) {
	t.Helper()
	leftovers := runBubble(t, interval, limits, body)
	if leftovers != "" {
		t.Error(leftovers)
	}
}

func runBubble(t *testing.T, interval checkInterval, limits wallLimits, body func(t *testing.T)) (leftovers string) {
	t.Helper()
	initProcessGlobals()
	watchdog, stop := startWatchdog(t, interval, limits)
	defer stop()
	if interval != workerCheckInterval { // a worker must end, or its leftovers would reach the next schedule
		defer recoverLeftovers(watchdog, &leftovers)
	}
	synctest.Test(t, func(t *testing.T) {
		t.Cleanup(func() { time.Sleep(bubbleDrainTime) }) // registered first, so done last
		t.Cleanup(watchdog.countSimulatedSeconds())
		defer recoverMisuse(t)
		body(t)
	})
	return ""
}

// recoverLeftovers turns synctest's panic about goroutines that outlive a test into a text that names them.
// Defer it.
func recoverLeftovers(w *hangWatchdog, text *string) {
	reason := recover()
	if err, ok := reason.(error); ok && strings.Contains(err.Error(), "blocked goroutines remain") {
		*text = w.describeLeftovers() + w.advice().leftovers
	} else if reason != nil {
		panic(reason)
	}
}

// initProcessGlobals creates, outside of the bubble, what the process has only once. If it came from one bubble, it would be fatal in the next.
func initProcessGlobals() {
	flushTimerPool()
	disableSimulatedDNS()
	_, _ = net.LookupHost("localhost") // go-redis looks up the "host" of each failover client; Go's resolver keeps a channel
}

// flushTimerPool empties the pool in which go-redis keeps timers for all clients of the process. A timer that was made inside a bubble is
// fatal outside of it and in the next bubble. A timer from outside keeps time from passing inside. A sync.Pool is empty after two garbage
// collections.
func flushTimerPool() {
	runtime.GC()
	runtime.GC()
}

// disableSimulatedDNS makes lookups of host names fail at once in simulated time, and changes nothing elsewhere. There, nobody can wait for a name
// server: time would stand still, and a lost packet would be waited for forever. go-redis asks for a name that doesn't exist whenever it makes a
// failover client.
var disableSimulatedDNS = sync.OnceFunc(func() {
	if net.DefaultResolver.Dial != nil {
		return
	}
	net.DefaultResolver.Dial = func(ctx context.Context, network, server string) (net.Conn, error) {
		if time.Now().Year() < 2020 { // in a synctest bubble, time begins on 1 January 2000
			return nil, say.Errorf("there is no name server in simulated time", "模拟时间中没有域名服务器")
		}
		return new(net.Dialer).DialContext(ctx, network, server)
	}
})

// makeDeterministic takes from the process what makes two runs of a schedule differ: a second core, and
// the seed of math/rand.
func makeDeterministic(setenv func(name, value string)) (undo func()) {
	setenv("GODEBUG", os.Getenv("GODEBUG")+",randseednop=0")
	cores := runtime.GOMAXPROCS(1)
	return func() {
		flushTimerPool()
		runtime.GOMAXPROCS(cores)
		seedGlobalRand(time.Now().UnixNano())
	}
}

// PrepareCases makes the process run the bubbles of RunCase fast and alike, until undo is called.
func PrepareCases(t *testing.T) (undo func()) {
	t.Helper()
	RefuseParallel(t)
	tempDir, debugging := os.Getenv("TMPDIR"), os.Getenv("GODEBUG")
	undoDeterminism := makeDeterministic(setenv)
	useTmpfs(setenv)
	ballast := allocateGCBallast()
	return func() {
		runtime.KeepAlive(ballast)
		undoDeterminism()
		setenv("TMPDIR", tempDir)
		setenv("GODEBUG", debugging)
	}
}

// setenv differs from t.Setenv in that t.Parallel doesn't panic, before or after.
func setenv(name, value string) { _ = os.Setenv(name, value) } // the names are valid

// useTmpfs puts temporary files into memory, where the system has a folder for that.
func useTmpfs(setenv func(name, value string)) {
	if dir, err := os.MkdirTemp(tmpfsDir, ""); err == nil && files.Remove(dir) == nil {
		setenv("TMPDIR", tmpfsDir)
	}
}

// seedGlobalRand seeds the source from which go-redis draws its pauses between retries and its choice of nodes.
func seedGlobalRand(seed int64) {
	//nolint:staticcheck // go-redis can't be given a source of its own
	rand.Seed(seed)
}

func runWorker(t *testing.T, body func(t *testing.T)) {
	if WantsProcessTime() {
		if err := selfTest(); err != nil {
			t.Fatalf("the self-test of Go's tag faketime has failed: %v", err)
		}
		disableSimulatedDNS()
	}
	t.Cleanup(makeDeterministic(setenv))
	useTmpfs(setenv)
	// Each bubble collects garbage before and after. A collection in between would take time, and change the order of goroutines.
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(ballastSize + workerGCLimitBytes))
	defer runtime.KeepAlive(allocateGCBallast())
	body(t)
}

const (
	tmpfsDir           = "/dev/shm" // on Linux its files are in memory, so nodes don't wait for a disk
	workerGCLimitBytes = 512 << 20  // bytes at which a worker collects garbage within a schedule
)

const ballastSize = 400 << 20

// allocateGCBallast returns memory that is never touched, so it takes addresses only. After a collection, Go returns free memory to the system except for a tenth of
// what is in use. With the ballast, that tenth is enough for the next schedule, which saves a third of a worker's time.
func allocateGCBallast() *strings.Builder {
	ballast := new(strings.Builder)
	ballast.Grow(ballastSize) // unlike make, it doesn't clear memory that was used before
	return ballast
}
