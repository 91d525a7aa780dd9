package transport

import "time"

// busyPoller decides whether the event loop polls for the next requests or sleeps at once. Waking an idle processor often takes longer than the
// pause between two requests. But fruitless polling takes the processor away from the clients that would send the next request. The zero value
// sleeps, until a sleep was short.
type busyPoller struct {
	lastSleepShort bool // the last sleep was short
	lastClient     int32
	singleClient   bool // the same single client sent the last two requests: it may need the processor in between
	backoffRounds  int  // rounds to skip after a fruitless poll; doubles each time
	roundsToSkip   int  // rounds still to skip
}

// maxPollTime is the longest time that the loop polls. Polling longer answers only a little sooner and costs much more processor time.
const maxPollTime = 12 * time.Microsecond

// shortSleepThreshold is the length below which a sleep was hardly worth it.
const shortSleepThreshold = 50 * time.Microsecond

// maxSkippedRounds limits the cost of fruitless polling: it is the most rounds that are skipped between two polls.
const maxSkippedRounds = 63

// poll calls ready until it returns true, as long as that promises to be faster than a sleep. It reports whether ready returned true.
func (e *busyPoller) poll(ready func() bool) bool {
	if !e.lastSleepShort || e.singleClient {
		return false
	}
	if e.roundsToSkip > 0 {
		e.roundsToSkip--
		return false
	}
	for began := time.Now(); ; {
		if ready() { // checks at least once: the thread may have lost the processor for longer than maxPollTime
			e.backoffRounds = 0
			return true
		}
		if time.Since(began) >= maxPollTime {
			break
		}
	}
	e.backoffRounds = min(2*e.backoffRounds+1, maxSkippedRounds)
	e.roundsToSkip = e.backoffRounds
	return false
}

// recordRequests records that a round began with requests from this many clients. one is the descriptor of one of them.
func (e *busyPoller) recordRequests(clients int, one int32) {
	e.singleClient, e.lastClient = clients == 1 && one == e.lastClient, one
}

// recordSleep records how long the loop slept after poll found nothing.
func (e *busyPoller) recordSleep(d time.Duration) { e.lastSleepShort = d < shortSleepThreshold }
