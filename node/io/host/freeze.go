package host

import "time"

// While a node is frozen, nobody can enter it. A caller that is already inside may finish, but takes no more input and sends no output: see
// Frozen.

// Pause stops the node as SIGSTOP stops a process: sockets stay open, nothing moves.
func (h *Host) Pause() {
	h.lock()
	defer h.unlock()
	if !h.ended {
		h.paused = true
		h.closeGate()
	}
}

// Resume undoes Pause, as SIGCONT does.
func (h *Host) Resume() {
	defer h.RecoverPanic()
	h.lock()
	if !h.paused {
		h.unlock()
		return
	}
	h.paused = false
	h.wakeWaiters()
	h.onEnter()
	h.onThaw()
	h.Leave()
}

// Freeze freezes the node from inside, for a command that would keep Redis's only thread busy. Reenter undoes it.
func (h *Host) Freeze() {
	if !h.ended {
		h.freezeDepth++
		h.closeGate()
	}
}

// Reenter undoes one Freeze and enters, ahead of callers that wait in Enter. If the node is also paused, it waits for Resume. It returns
// false, without the lock, when the node has ended.
func (h *Host) Reenter() bool {
	for {
		h.lock()
		switch {
		case h.ended:
			h.unlock()
			return false
		case !h.paused:
			h.freezeDepth--
			h.wakeWaiters()
			h.onEnter()
			h.onThaw()
			return true
		}
		h.waitAtGate()
	}
}

// Sleep freezes the node for a while. It is called inside and returns at once.
func (h *Host) Sleep(d time.Duration) { h.SleepThen(d, func() {}) }

// SleepThen is Sleep, and runs fn inside before anybody else gets in.
func (h *Host) SleepThen(d time.Duration, fn func()) {
	h.Freeze()
	h.armTimer(d, h.Reenter, fn)
}

// Frozen reports whether the node is frozen, by the caller itself or by a Pause meanwhile. It must be called inside.
func (h *Host) Frozen() bool { return h.gate != nil && (h.paused || !h.admitsClients) }

func (h *Host) closeGate() {
	if h.gate == nil {
		h.gate = make(chan struct{})
	}
}

// wakeWaiters wakes all waiting callers, so that they check again whether they may enter.
func (h *Host) wakeWaiters() {
	if h.gate != nil {
		close(h.gate)
		h.gate = nil
	}
	if h.paused || h.freezeDepth > 0 {
		h.closeGate()
	}
}

func (h *Host) onThaw() {
	if h.gate == nil && h.hooks.Thawed != nil {
		h.hooks.Thawed()
	}
}
