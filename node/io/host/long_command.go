package host

// A long command stays inside but must let others in now and then: callers that want to pause or end the node, and clients that have waited
// long enough to be told that the node is busy.
//
//	h.BeginLongCommand() // until EndLongCommand, nobody enters in passing
//	for work() {
//		if late() {
//			h.AdmitClients()
//		}
//		if !h.RunUnlocked(func() {}) {
//			break // the node has ended
//		}
//	}
//	h.EndLongCommand()

// BeginLongCommand begins a long command. Like the methods below, it must be called inside.
func (h *Host) BeginLongCommand() { h.Freeze() }

// AdmitClients also lets clients in, from the next RunUnlocked until EndLongCommand.
func (h *Host) AdmitClients() {
	h.admitsClients = true
	h.wakeWaiters() // waiting callers must check again
}

// RunUnlocked lets waiting callers in, and runs f without the lock meanwhile. f may block. RunUnlocked returns when all
// have left and the node is not paused, and reports whether the node still runs.
func (h *Host) RunUnlocked(f func()) bool { return h.RunUnlockedOrPause(f, func() {}) }

// RunUnlockedOrPause is like RunUnlocked, but calls paused inside before it waits for the end of a pause. A pause may last forever, so paused must
// release whatever others wait for.
func (h *Host) RunUnlockedOrPause(f, paused func()) bool {
	h.unlock() // a caller that has waited for a millisecond gets the lock before us
	f()
	h.lock()
	for h.paused && !h.ended {
		paused()
		h.waitAtGate()
		h.lock()
	}
	h.onEnter()
	return !h.ended
}

// EndLongCommand ends a long command.
func (h *Host) EndLongCommand() {
	h.admitsClients = false
	if h.ended {
		return
	}
	h.freezeDepth--
	h.wakeWaiters()
}
