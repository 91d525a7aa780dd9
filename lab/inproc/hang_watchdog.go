package inproc

import (
	"fmt"
	"os"
	"reflect"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"redislab/lab/explore"
)

// A bubble in which somebody waits for a lock does not end: its time stands still, and with it everything that could release the lock.
// Nobody inside can report that. So the watchdog runs outside, on wall time, and looks at the goroutines.
const (
	idleChecksUntilHang = 3                // looks in a row that must find no running goroutine
	busyWarningDelay    = 20 * time.Second // of wall time after which it says who has been running all the time
)

// checkInterval is the wall time between two checks of a watchdog. It begins to look when five times as long has gone by, in which not a second passed inside.
type checkInterval time.Duration

const (
	defaultCheckInterval = checkInterval(time.Second)
	workerCheckInterval  = checkInterval(20 * time.Millisecond) // some schedules hang in go-redis, and the search must go on soon
)

// hangWatchdog ends the test binary when a bubble hangs.
type hangWatchdog struct {
	testName         string
	interval         checkInterval
	bubbleName       atomic.Pointer[string] // the bubble's name in stack traces: "synctest bubble 7"
	simulatedSeconds atomic.Int64           // seconds that have passed inside
	done             chan struct{}
}

// startWatchdog starts a watchdog for a test. Call it, and the function that it returns, outside of the bubble.
func startWatchdog(t *testing.T, interval checkInterval) (w *hangWatchdog, stop func()) {
	w = &hangWatchdog{testName: t.Name(), interval: interval, done: make(chan struct{})}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		w.watch()
	}()
	return w, func() {
		close(w.done)
		<-ended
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

func (w *hangWatchdog) watch() {
	last, since, still, warned := int64(0), time.Now(), 0, false
	for {
		select {
		case <-w.done:
			return
		case <-time.After(time.Duration(w.interval)):
		}
		if now := w.simulatedSeconds.Load(); now != last {
			last, since, still = now, time.Now(), 0
			continue
		}
		if time.Since(since) < 5*time.Duration(w.interval) {
			continue
		}
		blockers, alive := w.findBlockers()
		if alive && !warned && time.Since(since) > busyWarningDelay && len(blockers) > 0 {
			warned = true // it may be long work, so the test continues
			fmt.Fprintf(os.Stderr, "%s: simulated time has stood still for %s. It passes only while everybody waits, and this runs:\n%s\n",
				w.testName, busyWarningDelay, strings.Join(blockers, "\n"))
		}
		// A goroutine that waits for the system may only be slow, so such a wait gets the usual timeout at any pace.
		slow := time.Since(since) < 5*time.Duration(defaultCheckInterval) && slices.ContainsFunc(blockers, func(c string) bool { return !strings.Contains(c, "waits (sync.") })
		if alive || len(blockers) == 0 || slow {
			still = 0
			continue
		}
		if still++; still == idleChecksUntilHang {
			panic(fmt.Sprintf("%s hangs: %s, as not everybody waits in a way that lets it pass.\n\n%s", w.testName, explore.StandsStill, strings.Join(blockers, "\n")))
		}
	}
}

// findBlockers describes the goroutines that keep the bubble's time from passing, and reports whether any goroutine of the bubble runs. If one does, it
// describes only those of the program that run, as far as their stacks can be read.
func (w *hangWatchdog) findBlockers() (blockers []string, alive bool) {
	name := w.bubbleName.Load()
	if name == nil {
		return nil, true
	}
	var running []string
	buf := make([]byte, 4<<20)
	buf = buf[:runtime.Stack(buf, true)]
	for stack := range strings.SplitSeq(string(buf), "\n\n") {
		head, frames, _ := strings.Cut(stack, "\n")
		if bubbleNameIn(head) != *name || strings.Contains(head, "(durable)") {
			continue
		}
		if strings.Contains(head, "[running") || strings.Contains(head, "[runnable") {
			if alive = true; strings.Contains(frames, "testing.tRunner") {
				running = append(running, userStackFrames(frames)+"\n  A loop that waits for time to pass must sleep.")
			}
			continue
		}
		blockers = append(blockers, describeBlockedGoroutine(head, frames))
	}
	if alive {
		return running, true
	}
	return blockers, false
}

var bubblePattern = regexp.MustCompile(`synctest bubble \d+`)

func bubbleNameIn(text string) string { return bubblePattern.FindString(text) }

// describeBlockedGoroutine says what a goroutine waits for, where it does so, and which rule that breaks.
func describeBlockedGoroutine(head, frames string) string {
	state := head[strings.IndexByte(head, '[')+1:]
	state, _, _ = strings.Cut(state, ",")
	state = strings.TrimSuffix(state, "]:")
	return fmt.Sprintf("%s waits (%s)\n  %s\n  %s", head[:max(0, strings.IndexByte(head, '[')-1)], state, userStackFrames(frames), brokenSimulationRule(state, frames))
}

// brokenSimulationRule returns the rule in the package comment that is broken by a goroutine in this state.
func brokenSimulationRule(state, frames string) string {
	switch inClient := strings.Index(frames, "/go-redis/"); {
	case inClient >= 0 && strings.HasPrefix(state, "sync."):
		return "go-redis holds this lock while it greets the server. Let the client connect (Ping) before its links get slow or lossy."
	case strings.HasPrefix(state, "sync.") || strings.HasPrefix(state, "semacquire"):
		return "No lock is held while waiting for the network or for time: whoever holds this one does."
	case strings.HasPrefix(state, "IO wait") || strings.HasPrefix(state, "syscall"):
		return "Clients dial by the lab (Lab.Dialer): this is a real connection, on which nobody answers in simulated time."
	}
	return "What is waited for was made outside the bubble: make channels, timers and clients inside it."
}

// userStackFrames returns where a goroutine is, without the lines in Go's own packages and in go-redis.
func userStackFrames(frames string) string {
	lines := strings.Split(strings.TrimSpace(frames), "\n")
	std := stdlibDir()
	var own []string
	for i := 0; i+1 < len(lines); i += 2 {
		file, _, _ := strings.Cut(strings.TrimSpace(lines[i+1]), " ")
		if !strings.HasPrefix(file, std) && !strings.Contains(file, "/go-redis/") {
			own = append(own, file+" in "+strings.TrimSuffix(lines[i], "(...)"))
		}
	}
	if len(own) == 0 {
		return strings.Join(lines[:min(len(lines), 4)], "\n  ")
	}
	return strings.Join(own[:min(len(own), 3)], "\n  ")
}

// stdlibDir returns the folder of Go's own packages, as stack traces show it.
func stdlibDir() string {
	pc := reflect.ValueOf(strings.Cut).Pointer()
	file, _ := runtime.FuncForPC(pc).FileLine(pc)
	return strings.TrimSuffix(file, "strings/strings.go")
}
