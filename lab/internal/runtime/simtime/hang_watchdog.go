package simtime

import (
	"fmt"
	"maps"
	"os"
	"reflect"
	"regexp"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"redislab/lab/internal/runtime/caller"
)

// A bubble in which somebody waits for a lock does not end: its time stands still, and with it everything that could release the lock.
// Nobody inside can report that. So the watchdog runs outside, on wall time, and looks at the goroutines.
const (
	checksUntilLook     = 5                // checks without progress after which it looks at the goroutines
	idleChecksUntilHang = 3                // looks in a row that must find no running goroutine
	busyWarningDelay    = 20 * time.Second // of wall time after which it says who has been running all the time
)

// wallLimits says how much wall time a bubble may take. The zero value sets no limit.
type wallLimits struct {
	perSecond time.Duration // for one second of simulated time
	total     time.Duration
	verdict   string // begins the message about a hang
}

// caseLimits returns the limits of a sweep's case. They are far above what a busy machine needs.
func caseLimits() wallLimits { return wallLimits{perSecond: time.Minute, verdict: "not judged: "} }

// scheduleLimits returns the limits of one schedule or replay, which usually takes less than a second.
func scheduleLimits() wallLimits {
	return wallLimits{perSecond: 10 * time.Second, total: 2 * time.Minute}
}

// StandsStill begins each message about a stall.
const StandsStill = "simulated time stands still"

// RealTimeHint ends each message about a stall.
const RealTimeHint = "If you can't change that, give inproc.Explore or inproc.Replay the option explore.InProcessTime() or explore.InRealTime(10),\n" +
	"or use inproc.Run in place of inproc.Simulate."

// checkInterval is the wall time between two checks of a watchdog. It begins to look when five times as long has gone by, in which not a second passed inside.
type checkInterval time.Duration

const (
	defaultCheckInterval = checkInterval(time.Second)
	workerCheckInterval  = checkInterval(20 * time.Millisecond) // the search must go on soon after a stall
)

// hangWatchdog ends the test binary when a bubble hangs.
type hangWatchdog struct {
	testName         string
	interval         checkInterval
	limits           wallLimits
	bubbleName       atomic.Pointer[string] // the bubble's name in stack traces: "synctest bubble 7"
	simulatedSeconds atomic.Int64           // seconds that have passed inside
	done             chan struct{}
	activity         Activity
	progress         progress
}

// startWatchdog starts a watchdog for a test. Call it, and the function that it returns, outside of the bubble.
func startWatchdog(t *testing.T, interval checkInterval, limits wallLimits) (w *hangWatchdog, stop func()) {
	w = &hangWatchdog{testName: t.Name(), interval: interval, limits: limits, done: make(chan struct{})}
	activities.Store(w.testName, &w.activity)
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		hang := w.watch()
		if hang != "" {
			panic(w.describeHang(hang))
		}
	}()
	return w, func() {
		close(w.done)
		<-ended
		activities.Delete(w.testName)
	}
}

// countSimulatedSeconds starts counting the seconds that pass in the bubble, and returns a function that ends this. Call both inside the bubble.
func (w *hangWatchdog) countSimulatedSeconds() (leave func()) {
	buf := make([]byte, 1<<10)
	name := bubbleNameIn(string(buf[:runtime.Stack(buf, false)]))
	w.bubbleName.Store(&name)
	var left atomic.Bool
	var count func()
	count = func() {
		if w.simulatedSeconds.Add(1); !left.Load() {
			time.AfterFunc(time.Second, count)
		}
	}
	count()
	return func() { left.Store(true) }
}

// watch returns why the bubble hangs, or "" when the bubble has ended.
func (w *hangWatchdog) watch() string {
	var total, stoodFor time.Duration
	last, lastCheck, still, warned := int64(0), time.Now(), 0, false
	var work uint64 // between the checks, whose own allocations don't count
	for {
		before := allocations()
		select {
		case <-w.done:
			return ""
		case <-time.After(time.Duration(w.interval)):
		}
		work += allocations() - before
		passed := min(time.Since(lastCheck), time.Duration(w.interval)+time.Second) // a stop in a debugger doesn't count
		total, stoodFor, lastCheck = total+passed, stoodFor+passed, time.Now()
		if w.limits.total > 0 && total > w.limits.total {
			return fmt.Sprintf("%s, or nearly: only %d s have passed in %s of wall time.\n\n%s", StandsStill, last, w.limits.total, w.findSpinners())
		}
		if now := w.simulatedSeconds.Load(); now != last {
			last, stoodFor, still, work = now, 0, 0, 0
		}
		if stuck := w.findStuckClient(stoodFor, work); stuck != "" {
			return stuck
		}
		if stoodFor < checksUntilLook*time.Duration(w.interval) {
			continue
		}
		blockers, alive := w.findBlockers()
		if alive && w.limits.perSecond > 0 && stoodFor > w.limits.perSecond {
			return fmt.Sprintf("%s: not a second has passed in %s of wall time.\n\n%s", StandsStill, w.limits.perSecond, w.findSpinners())
		}
		if alive && !warned && stoodFor > busyWarningDelay {
			warned = true // it may be long work, so the test continues
			fmt.Fprintf(os.Stderr, "%s: simulated time has stood still for %s.\n%s\n", w.testName, busyWarningDelay, w.findSpinners())
		}
		// A goroutine that waits for the system may only be slow, so such a wait gets the usual timeout at any pace.
		slow := stoodFor < 5*time.Duration(defaultCheckInterval) && slices.ContainsFunc(blockers, func(c string) bool { return !strings.Contains(c, "waits (sync.") })
		if alive || len(blockers) == 0 || slow {
			still = 0
			continue
		}
		if still++; still == idleChecksUntilHang {
			return fmt.Sprintf("%s, because a goroutine waits for something other than a timer, a channel or the lab's network.\n\n%s", StandsStill, strings.Join(blockers, "\n"))
		}
	}
}

// goroutine is an entry of a stack dump.
type goroutine struct {
	name   string // "goroutine 7"
	state  string // "sync.Mutex.Lock"
	frames string
}

// isRunning reports whether the goroutine goes on by itself. A node's work on its files counts: a reshard writes
// nodes.conf thousands of times at one simulated instant, so on a busy machine every look may find a write.
func (g goroutine) isRunning() bool {
	isInFileCall := strings.HasPrefix(g.state, "syscall") && strings.Contains(g.frames, "\nos.")
	if isInFileCall {
		return caller.NodeParts.Has(firstCaller(g.frames))
	}
	return strings.HasPrefix(g.state, "runn") || strings.HasPrefix(g.state, "GC ") || g.state == "preempted"
}

// goroutines returns the goroutines of the bubble.
func (w *hangWatchdog) goroutines() (all []goroutine) {
	bubble := w.bubbleName.Load()
	if bubble == nil {
		return nil
	}
	buf := make([]byte, 4<<20)
	for stack := range strings.SplitSeq(string(buf[:runtime.Stack(buf, true)]), "\n\n") {
		head, frames, _ := strings.Cut(stack, "\n")
		if bubbleNameIn(head) == *bubble {
			name, state, _ := strings.Cut(head, " [")
			state, _, _ = strings.Cut(state, ",")
			all = append(all, goroutine{name, state, frames})
		}
	}
	return all
}

// activeGoroutines returns the goroutines of the bubble that keep its time from passing.
func (w *hangWatchdog) activeGoroutines() []goroutine {
	return slices.DeleteFunc(w.goroutines(), func(g goroutine) bool { return strings.Contains(g.state, "(durable)") })
}

// findBlockers reports whether any goroutine of the bubble runs. If none does, it describes those that keep time from passing, one for each place.
func (w *hangWatchdog) findBlockers() (blockers []string, alive bool) {
	active := w.activeGoroutines()
	if slices.ContainsFunc(active, goroutine.isRunning) {
		return nil, true
	}
	seen := map[string]bool{}
	for _, g := range active {
		if place := userStackFrames(g.frames); !seen[place] {
			seen[place] = true
			rule := w.advice().brokenSimulationRule(g.state, g.frames)
			blockers = append(blockers, fmt.Sprintf("%s waits (%s)\n  %s\n  %s", g.name, g.state, place, rule))
		}
	}
	return blockers, false
}

const (
	spinSamples     = 20
	maxSamplingTime = time.Second // a dump of thousands of goroutines is slow
	maxSpinners     = 2
)

// findSpinners looks at the bubble repeatedly, and describes the goroutines that run most often, whoever started them. The lab's own come last, since
// they mostly answer a program that spins.
func (w *hangWatchdog) findSpinners() string {
	counts, latest := map[string]int{}, map[string]goroutine{}
	samples := 0
	for began := time.Now(); samples < spinSamples && time.Since(began) < maxSamplingTime; samples++ {
		for _, g := range w.activeGoroutines() {
			if g.isRunning() {
				counts[g.name], latest[g.name] = counts[g.name]+1, g
			}
		}
		time.Sleep(time.Millisecond)
	}
	rank := func(name string) int {
		if latest[name].isStartedByLab() {
			return counts[name]
		}
		return counts[name] + spinSamples
	}
	names := slices.SortedFunc(maps.Keys(counts), func(a, b string) int { return rank(b) - rank(a) })
	var text strings.Builder
	for _, name := range names[:min(len(names), maxSpinners)] {
		fmt.Fprintf(&text, "%s runs in %d of %d samples\n  %s\n", name, counts[name], samples, userStackFrames(latest[name].frames))
	}
	return text.String() + "Time passes only while every goroutine waits, so a loop that polls or retries must sleep."
}

// isStartedByLab reports whether the lab or a node has started the goroutine.
func (g goroutine) isStartedByLab() bool {
	_, creator, _ := strings.Cut(g.frames, "created by ")
	return caller.IsOfLabOrNode(creator)
}

var bubblePattern = regexp.MustCompile(`synctest bubble \d+`)

func bubbleNameIn(text string) string { return bubblePattern.FindString(text) }

const adoptAdvice = "  Lab.Adopt prevents that, if it gets the client before its first dial. With MinIdleConns, a\n" +
	"  client dials as soon as it is made: then let a millisecond pass before the first fault."

// brokenSimulationRule returns the rule in package inproc's comment that is broken by a goroutine in this state.
func (a advice) brokenSimulationRule(state, frames string) string {
	isLock := strings.HasPrefix(state, "sync.") || strings.HasPrefix(state, "semacquire")
	isSystem := strings.HasPrefix(state, "IO wait") || strings.HasPrefix(state, "syscall")
	switch first := firstCaller(frames); {
	case isLock && strings.Contains(first, "/go-redis/") &&
		(strings.Contains(first, "(*PubSub)") || strings.Contains(first, "(*channel)")):
		return "go-redis holds a subscriber's lock while it connects, and the node or a sentinel doesn't answer at once.\n" +
			"  Receive with PubSub.Channel on an adopted client, and change subscriptions only while the node answers."
	case isLock && strings.HasSuffix(first, "(*sentinelFailover).Close"):
		return "Close waits for a lock that the client holds while it looks for the master.\n" +
			"  Don't close the client yourself during a fault: the lab closes an adopted client."
	case isLock && strings.Contains(first, "(*sentinelFailover)"):
		return "The client holds this lock while it looks for the master, and a sentinel doesn't answer at once.\n" +
			adoptAdvice
	case isLock && strings.Contains(first, "(*sentinelClient)"):
		return "The client holds this lock while it looks for the master, and a sentinel or the master doesn't answer at once."
	case isLock && strings.Contains(first, "/go-redis/") && strings.Contains(frames, "/go-redis/v9@v9.7."),
		isLock && strings.Contains(first, "(*cmdsInfoCache)"):
		return "This version of go-redis holds the lock while it connects, even after Lab.Adopt.\n" +
			"  Upgrade it: go get github.com/redis/go-redis/v9@latest"
	case isLock && strings.Contains(first, "/go-redis/"):
		return "go-redis holds this lock while it waits for a node, usually in the first handshake.\n" + adoptAdvice
	case isLock:
		return "Another goroutine holds this lock while it waits for the network or for time. Release the lock first, or use a channel as the lock."
	case isSystem && strings.Contains(frames, ").Accept("):
		return "This server listens on a real socket, as with httptest.NewServer or net.Listen. Give it a listener from Lab.Listen, and give its clients\n" +
			"  Lab.Dialer. `go doc " + caller.InModule("lab") + " Lab.Listen` has an example."
	case isSystem:
		return "This is a real connection or file, which can't be waited for in simulated time. " +
			"Give the client the lab's dialer, " + a.dialer + "."
	}
	return "This channel or timer was made outside of the bubble. Make channels, timers and clients inside it."
}

// stackFrame is a function call in a stack dump.
type stackFrame struct{ function, file string }

// framesOutsideStdlib returns the calls of a goroutine that are not in Go's own packages, the innermost first.
func framesOutsideStdlib(frames string) (calls []stackFrame) {
	lines := strings.Split(strings.TrimSpace(frames), "\n")
	for i := 0; i+1 < len(lines); i += 2 {
		function, _, _ := strings.Cut(lines[i], " in goroutine ")
		if strings.HasSuffix(function, ")") {
			function = function[:strings.LastIndexByte(function, '(')]
		}
		if file, _, _ := strings.Cut(strings.TrimSpace(lines[i+1]), " +0x"); !isInStdlib(file, stdlibDir()) {
			calls = append(calls, stackFrame{function, file})
		}
	}
	return calls
}

// firstCaller returns the innermost function that is not in Go's own packages.
func firstCaller(frames string) string {
	if calls := framesOutsideStdlib(frames); len(calls) > 0 {
		return calls[0].function
	}
	return ""
}

// userStackFrames returns where a goroutine is: its innermost call outside of Go's own packages, and the next ones that are not in go-redis or in the
// lab's network. A goroutine that has only Go's own code is described by its outermost function and its creator.
func userStackFrames(frames string) string {
	var own []string
	for i, call := range framesOutsideStdlib(frames) {
		if (i == 0 || !strings.Contains(call.function, "/go-redis/")) &&
			!caller.Network.Has(call.function) {
			own = append(own, call.function+" at "+call.file)
		}
	}
	if len(own) == 0 {
		lines := strings.Split(strings.TrimSpace(frames), "\n")
		return strings.Join(lines[max(0, len(lines)-4):], "\n  ")
	}
	return strings.Join(own[:min(len(own), 3)], "\n  ")
}

// isInStdlib reports whether a file of a stack trace belongs to Go. With -trimpath, dir is empty, and other files begin with their module.
func isInStdlib(file, dir string) bool {
	if dir != "" {
		return strings.HasPrefix(file, dir)
	}
	first, _, _ := strings.Cut(file, "/")
	info, ok := debug.ReadBuildInfo()
	return first != "" && !strings.Contains(first, ".") && !strings.Contains(file, "@") && !(ok && strings.HasPrefix(file, info.Main.Path+"/"))
}

// stdlibDir returns the folder of Go's own packages, as stack traces show it.
func stdlibDir() string {
	pc := reflect.ValueOf(strings.Cut).Pointer()
	file, _ := runtime.FuncForPC(pc).FileLine(pc)
	return strings.TrimSuffix(file, "strings/strings.go")
}
