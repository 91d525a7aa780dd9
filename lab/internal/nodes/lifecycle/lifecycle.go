// Package lifecycle keeps track of whether a node runs, how often it was launched, and who ended it.
package lifecycle

import (
	"sync"

	"redislab/lab/backend"
	"redislab/lab/internal/runtime/simtime"
	"redislab/lab/view"
)

// Status is a node's life cycle at one time.
type Status struct {
	State      view.NodeState
	Instance   backend.Instance // the current or last one; nil before the first
	Generation int              // the number of the last launch, whether or not it succeeded
	EndedByLab bool             // the lab ended this generation itself
}

// IsRunning reports whether the node is up or paused.
func (s Status) IsRunning() bool { return s.State == view.StateUp || s.State == view.StatePaused }

// Process is the life cycle of one node. Its methods are safe for concurrent use.
type Process struct {
	changing simtime.Mutex

	mu                sync.Mutex
	status            Status
	generationAtReset int
}

// New returns the life cycle of a node that has not started yet.
func New() *Process { return &Process{status: Status{State: view.StateStopped}} }

// Lock keeps other callers from launching, ending, pausing or resuming the node. It doesn't block Status or Exited.
func (p *Process) Lock() { p.changing.Lock() }

// Unlock undoes Lock.
func (p *Process) Unlock() { p.changing.Unlock() }

// Status returns the present status. It doesn't wait for a change that is under way.
func (p *Process) Status() Status {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.status
}

func (p *Process) update(change func(*Status)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	change(&p.status)
}

// BeginLaunch counts a launch. isFresh reports whether it is the first one since New or Reset.
func (p *Process) BeginLaunch() (generation int, isFresh bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.status.Generation++
	p.status.EndedByLab = false
	return p.status.Generation, p.status.Generation == p.generationAtReset+1
}

// Launched records that the launch has succeeded.
func (p *Process) Launched(inst backend.Instance) {
	p.update(func(s *Status) { s.Instance, s.State = inst, view.StateUp })
}

// LaunchFailed records that the given generation has died, even if it failed before BeginLaunch.
func (p *Process) LaunchFailed(generation int) {
	p.update(func(s *Status) { s.Generation, s.EndedByLab = generation, false })
}

// SetPaused records that the node was frozen or resumed. A node that has ended meanwhile keeps its state.
func (p *Process) SetPaused(isPaused bool) {
	p.update(func(s *Status) {
		switch {
		case !s.IsRunning():
		case isPaused:
			s.State = view.StatePaused
		default:
			s.State = view.StateUp
		}
	})
}

// End calls end with the instance. If end succeeds, the node gets the given state, and its exit counts as expected.
func (p *Process) End(state view.NodeState, end func(backend.Instance) error) error {
	p.update(func(s *Status) { s.EndedByLab = true })
	if err := end(p.Status().Instance); err != nil {
		p.update(func(s *Status) { s.EndedByLab = false })
		return err
	}
	p.SetEnded(state, true)
	return nil
}

// SetEnded records that the node doesn't run. It leaves the instance alone.
func (p *Process) SetEnded(state view.NodeState, byLab bool) {
	p.update(func(s *Status) { s.State, s.EndedByLab = state, byLab })
}

// Exited records that the instance of a generation has ended with err. It reports whether that is news.
func (p *Process) Exited(generation int, err error) bool {
	if err != nil {
		return p.noteEnd(generation, view.StateKilled, false)
	}
	return p.noteEnd(generation, view.StateStopped, false)
}

// EndedFromOutside is like Exited, for an end that counts as the lab's own.
func (p *Process) EndedFromOutside(generation int, state view.NodeState) bool {
	return p.noteEnd(generation, state, true)
}

func (p *Process) noteEnd(generation int, state view.NodeState, byLab bool) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.status.Generation != generation || p.status.EndedByLab || !p.status.IsRunning() {
		return false
	}
	p.status.State, p.status.EndedByLab = state, byLab
	return true
}

// MarkLaunchedBefore records that a new node has run in an earlier lab, so its next launch is not fresh.
func (p *Process) MarkLaunchedBefore() {
	p.update(func(s *Status) { s.Generation = max(s.Generation, 1) })
}

// Reset makes the next launch fresh. Generations keep counting, so that Exited still ignores older instances.
func (p *Process) Reset() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.generationAtReset = p.status.Generation
}

// Restarts returns how many launches have followed the last fresh one.
func (p *Process) Restarts() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return max(0, p.status.Generation-p.generationAtReset-1)
}
