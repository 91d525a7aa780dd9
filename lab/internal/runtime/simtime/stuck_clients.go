package simtime

import (
	"cmp"
	"runtime/metrics"
	"slices"
	"strings"
	"time"

	"redislab/lab/internal/runtime/caller"
)

// maxBlockedTime is how long a whole test may wait, in simulated time, for a reply that has no deadline.
const maxBlockedTime = time.Hour

// minLoopWork is how many objects the program must allocate while time stands still, before that counts as a loop.
// Wall time can't tell: on a busy machine, a single command may take seconds.
const minLoopWork = 300_000

// allocations returns how many objects the program has allocated so far.
func allocations() uint64 {
	sample := []metrics.Sample{{Name: "/gc/heap/allocs:objects"}}
	metrics.Read(sample)
	return sample[0].Value.Uint64()
}

// progress is when the watchdog last saw a command work.
type progress struct {
	successes int64
	atSecond  int64 // of simulated time
	checksAgo int
}

// findStuckClient describes a client that keeps the test from ending, or returns "". stoodFor is the wall time for
// which simulated time has stood still, and work is how many objects the program has allocated meanwhile.
func (w *hangWatchdog) findStuckClient(stoodFor time.Duration, work uint64) string {
	now, last := w.simulatedSeconds.Load(), &w.progress
	if successes := w.activity.successes.Load(); successes != last.successes {
		*last = progress{successes: successes, atSecond: now}
	}
	last.checksAgo++
	if last.checksAgo <= checksUntilLook {
		return ""
	}
	if time.Duration(now-last.atSecond)*time.Second >= maxBlockedTime {
		if blocked := w.findEndlessReads(); blocked != "" {
			return blocked
		}
	}
	failure := w.activity.failure.Load()
	if failure == nil || work < minLoopWork || stoodFor < checksUntilLook*time.Duration(w.interval) {
		return ""
	}
	return w.findRetryLoop(*failure)
}

// findEndlessReads describes the test's goroutines if they all wait for a reply, or for each other.
func (w *hangWatchdog) findEndlessReads() string {
	var places []string
	for _, g := range w.goroutines() {
		switch {
		case strings.Contains(g.frames, "simtime.ReadWithoutDeadline") && g.userPlace() != "":
			places = append(places, g.userPlace())
		case strings.HasPrefix(g.state, "synctest.Run"), strings.HasPrefix(g.state, "sync.WaitGroup.Wait"):
		case g.userPlace() != "":
			return "" // it may still do something
		}
	}
	if len(places) == 0 {
		return ""
	}
	return "a read without a deadline has had no reply for a simulated hour, and nothing else is running:\n  " +
		strings.Join(distinct(places), "\n  ") +
		"\nGive the command a timeout. A context ends a read only through its deadline, and with ContextTimeoutEnabled."
}

// findRetryLoop describes the goroutines that are nearly always in a command, although time stands still.
func (w *hangWatchdog) findRetryLoop(failure string) string {
	const samples = 10
	counts, hasRun := map[string]int{}, map[string]bool{}
	for range samples {
		all := w.goroutines()
		if !slices.ContainsFunc(all, goroutine.isRunning) {
			continue // a lock may be the cause
		}
		for _, g := range all {
			isInCommand := g.isRunning() && strings.Contains(g.frames, "/go-redis/") ||
				strings.Contains(g.frames, "netfault.(*memConn).")
			place := cmp.Or(g.userPlace(), g.libraryPlace())
			if isInCommand && place != "" {
				counts[place]++
			}
			hasRun[place] = hasRun[place] || g.isRunning() // unlike a subscriber that only waits
		}
		time.Sleep(time.Millisecond)
	}
	var places []string
	for place, count := range counts {
		if count > samples/2 && hasRun[place] {
			places = append(places, place)
		}
	}
	if len(places) == 0 {
		return ""
	}
	return "a loop retries without a pause:\n  " + strings.Join(distinct(places), "\n  ") +
		"\nThe last error: " + failure +
		"\nSimulated time passes only while every goroutine waits, so sleep between tries.\n" + w.advice().retryLoop
}

// describeLeftovers says which goroutines and clients have outlived the test.
func (w *hangWatchdog) describeLeftovers() string {
	var places, creators []string
	for _, g := range w.goroutines() {
		if place := g.userPlace(); place != "" {
			places = append(places, "a goroutine is still in "+place)
		} else if calls := framesOutsideStdlib(g.frames); len(calls) > 0 {
			creators = append(creators, "a goroutine was "+calls[len(calls)-1].function)
		}
	}
	for _, origin := range w.activity.unclosedClients() {
		places = append(places, "a client is still open: it got its dialer at "+origin)
	}
	if len(places) == 0 {
		places = creators
	}
	return "goroutines are still running five simulated minutes after the test:\n" + strings.Join(distinct(places), "\n") +
		"\nClose each client and subscription; l.Adopt closes a client for you." +
		"\nEnd your goroutines when t.Context() ends."
}

// userPlace returns the innermost call in the user's own code, or "" if the goroutine has none.
func (g goroutine) userPlace() string {
	for _, call := range framesOutsideStdlib(g.frames) {
		function := strings.TrimPrefix(call.function, "created by ")
		isLab := caller.IsOurs(function) && !strings.Contains(call.file, "_test.go:")
		isLibrary := strings.Contains(call.file, "@v") || strings.Contains(function, "/go-redis/")
		if !isLab && !isLibrary && !strings.HasPrefix(call.file, "_testmain.go") {
			return function + " at " + call.file
		}
	}
	return ""
}

// libraryPlace returns the outermost call of a goroutine that a library other than go-redis runs, or "".
func (g goroutine) libraryPlace() string {
	for _, call := range slices.Backward(framesOutsideStdlib(g.frames)) {
		switch {
		case strings.HasPrefix(call.function, "created by "):
		case caller.IsOurs(call.function), strings.Contains(call.function, "/go-redis/"):
			return ""
		default:
			return call.function + " at " + call.file
		}
	}
	return ""
}

func distinct(texts []string) []string {
	slices.Sort(texts)
	texts = slices.Compact(texts)
	return texts[:min(len(texts), 5)]
}
