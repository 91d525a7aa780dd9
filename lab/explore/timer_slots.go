package explore

import "time"

// Go runs timers that are due at the same instant of simulated time in random order. So each timer gets a place of its own within a tenth of a
// millisecond, and two runs of a schedule go the same way.
const (
	timerSlotPeriod      = 100 * time.Microsecond
	timerSlotsPerNode    = 1000 // for each node, and for all connections of clients
	firstClientTimerSlot = 98 * timerSlotsPerNode
	programTimerSlot     = 99 * timerSlotsPerNode
)

// Apart lengthens a wait that begins now by less than a tenth of a millisecond, so that it ends at the given place, counted in nanoseconds.
func Apart(d time.Duration, place int) time.Duration {
	return d + (time.Duration(place)+timerSlotPeriod-time.Duration(time.Now().Add(d).UnixNano())%timerSlotPeriod)%timerSlotPeriod
}

// NodePlace returns the place for a node's timer, by the numbers of both.
func NodePlace(node, timer int) int {
	return (node*timerSlotsPerNode + timer%timerSlotsPerNode) % firstClientTimerSlot
}
