package explore

import (
	"context"
	"slices"
	"time"

	"redislab/lab/backend"
)

// A node that returns right after a failover cures a stuck client: it sends a redirect, or closes the old connections. So some faults last
// for as long as the program works.
const (
	lastingTime    = 150 * time.Second // beyond the failure timeout; longer than the timers of clients, yet a program that needs all nodes goes on
	maxLastingTime = 8 * time.Minute   // longer than the sentinels' pause after a split vote
	lastingStep    = 2 * time.Second
)

// canFailOver reports whether each master has a replica that would replace it.
func (s Settings) canFailOver() bool {
	return (s.hasSentinels() || s.isCluster()) && !s.hasNode(func(m backend.NodeSpec) bool {
		return !m.Sentinel && m.Follows == "" && !s.hasNode(func(n backend.NodeSpec) bool { return n.Follows == m.ID })
	})
}

// lastingFaults returns the faults that may last. Without a failover, a long outage is no program's fault, so only programs that wait for
// the recovery get them there.
func (s Settings) lastingFaults(p Profile) []Fault {
	if !s.canFailOver() && !p.AwaitsRecovery {
		return nil
	}
	has := func(f Fault) bool { return slices.Contains(s.Faults, f) }
	// What a replaced master hasn't synced doesn't matter. Its power failure is a kill that is as silent as a pause.
	vanishes := has(Kill) && has(Pause) && s.canFailOver() && !slices.Contains(s.excludedFaults, PowerOff)
	return slices.DeleteFunc([]Fault{Kill, PowerOff, Pause}, func(f Fault) bool { return !has(f) && !(f == PowerOff && vanishes) })
}

// lastingSteps returns each lasting fault on each node that the program uses.
func (g *scheduleGenerator) lastingSteps(moments []CommandMoment, at time.Duration) (steps []Step) {
	for _, f := range g.lastingFaults {
		for _, m := range moments {
			if !slices.ContainsFunc(steps, func(s Step) bool { return s.Fault == f && s.Aim.Node == m.Node }) {
				steps = append(steps, Step{Fault: f, After: at.Truncate(time.Millisecond), Target: targetAim,
					For: g.outlastFailover(), IsLasting: true, Choice: g.rand.Uint64(), Aim: m})
			}
		}
	}
	return steps
}

// prolong decides about a lasting fault that is due, and reports whether it goes on. If the program waits for the recovery and Redis
// serves without the node, the strike loses its end: only Settle repairs it then.
func (p *faultPlayer) prolong(ctx context.Context, s *Strike) bool {
	isOver := p.isSettling || s.For >= lastingTime+p.settings.failureTimeout()
	// A client that is stuck on a frozen sentinel may need many minutes to get through its work.
	awaitsRecovery := p.awaitsRecovery || s.Fault == pauseHost && p.job.Calm.AwaitsRecovery
	if isOver || awaitsRecovery {
		serves := len(stateOf(ctx, p.lab).Missing) == 0
		if serves && awaitsRecovery && !p.isSettling {
			s.End, isOver = nil, true
		} else if !serves && s.Fault == PowerOff && p.settings.canFailOver() && s.For < maxLastingTime {
			isOver = false // it would return as the master, without what it hasn't synced
		}
	}
	if !isOver {
		s.For += lastingStep
		return true
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.outcome.Strikes[s.lastingIndex-1].For, p.outcome.Strikes[s.lastingIndex-1].End = s.For, s.End
	return false
}
