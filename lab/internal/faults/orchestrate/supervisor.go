// Package orchestrate is a small orchestrator: it restarts nodes, kills those that fail a liveness probe, and replaces pods in a rolling
// update. [Supervisor] and [Next] decide, without a clock or network of their own, and an [Orchestrator] carries that out.
//
//	s := orchestrate.Supervisor{RestartDelay: 2 * time.Second}
//	action, delay := s.Step(now, life, orchestrate.Dead) // Schedule, 2s
//	action, _ = s.Step(now.Add(delay), life, orchestrate.Dead) // Restart
package orchestrate

import "time"

// State is what an orchestrator knows about a node's process.
type State int

// The states.
const (
	Running State = iota // it may be frozen
	Dead                 // it was killed, has exited, or has failed to start
	Stopped              // somebody wants it to stay down
)

// Action is what to do with a node now.
type Action int

// The actions.
const (
	None     Action = iota
	Schedule        // the node was found dead, and its restart is due after a delay
	Restart
	Probe // send PING, and pass the result to Supervisor.Probed
)

// The back-off of a node that keeps dying. The limit and the reset are those of Kubernetes.
const (
	minBackOff   = 500 * time.Millisecond
	maxBackOff   = 5 * time.Minute
	backOffReset = 10 * time.Minute // a node that has run for this long begins again with the first delay
)

// ProbePeriod is the time between two probes, and how long each waits for its answer.
const ProbePeriod = time.Second

// Supervisor keeps one node running.
type Supervisor struct {
	RestartDelay time.Duration // of the first restart; it doubles with each further one
	Liveness     time.Duration // how long probes may fail; 0 for no probes

	life         int
	bornAt       time.Time
	deaths       int
	delay        time.Duration // of the last restart
	restartAt    time.Time     // zero until the death of this life is noticed
	probedAt     time.Time
	failingSince time.Time // zero while probes succeed
}

// Step returns what to do with the node now. life must change with every attempt to start the node, whoever makes it. With Schedule,
// Step also returns the delay of the restart.
func (s *Supervisor) Step(now time.Time, life int, state State) (Action, time.Duration) {
	if life != s.life || s.bornAt.IsZero() {
		s.life, s.bornAt, s.probedAt, s.restartAt, s.failingSince = life, now, now, time.Time{}, time.Time{}
	}
	switch {
	case state == Running && s.Liveness > 0 && now.Sub(s.probedAt) >= ProbePeriod:
		s.probedAt = now
		return Probe, 0
	case state == Dead && s.restartAt.IsZero():
		s.backOff(now)
		return Schedule, s.delay
	case state == Dead && !now.Before(s.restartAt):
		return Restart, 0
	}
	return None, 0
}

func (s *Supervisor) backOff(now time.Time) {
	if s.deaths == 0 || now.Sub(s.bornAt) >= backOffReset {
		s.deaths, s.delay = 0, s.RestartDelay
	} else {
		s.delay = max(min(2*s.delay, maxBackOff), minBackOff, s.RestartDelay)
	}
	s.deaths++
	s.restartAt = now.Add(s.delay)
}

// Deaths returns how often the node has died since it last ran for ten minutes.
func (s *Supervisor) Deaths() int { return s.deaths }

// Probed takes the result of the probe that Step has asked for, and reports whether the node must be killed.
func (s *Supervisor) Probed(now time.Time, answered bool) (kill bool) {
	if answered {
		s.failingSince = time.Time{}
		return false
	}
	if s.failingSince.IsZero() {
		s.failingSince = s.probedAt
	}
	return now.Sub(s.failingSince) >= s.Liveness
}
