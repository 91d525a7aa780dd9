package explore

import (
	"slices"
	"time"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/internal/faults/fault"
	"redislab/lab/view"
)

// standardFailures returns the standard failures that make sense on the topology.
func (s Settings) standardFailures(outage time.Duration) []fault.Failure {
	groups := s.Topology.Groups()
	has := map[fault.Need]bool{
		fault.Failover:      s.canFailOver(),
		fault.NoFailover:    !s.canFailOver(),
		fault.Handover:      s.canHandOver() && s.hasNode(func(n backend.NodeSpec) bool { return n.Follows != "" }),
		fault.SpareSentinel: slices.ContainsFunc(groups, func(g view.Group) bool { return len(g.Sentinels) > 2 }),
		fault.Shards:        s.shardCount() > 1,
		fault.OneGroup:      len(groups) <= 1,
	}
	var lacks fault.Need
	for need, isMet := range has {
		if !isMet {
			lacks |= need
		}
	}
	return lists.Filter(fault.Standard(outage), func(f fault.Failure) bool { return len(f.Acts) > 0 && f.Needs&lacks == 0 })
}

func (s Settings) shardCount() int {
	return len(lists.Filter(s.Topology.Nodes, func(n backend.NodeSpec) bool { return len(n.Slots) > 0 }))
}

// recoveryPause is how long a program gets to follow one act of a failure before the next one.
const recoveryPause = 5 * time.Second

// standardSchedules returns the standard failures that fit the search, for each node that the program uses. Those that leave a node
// away come first, since clients get stuck in them most often.
func (g *scheduleGenerator) standardSchedules(s Settings, moments []CommandMoment, at time.Duration) (schedules [][]Step) {
	lasts := func(f fault.Failure) bool { return f.Acts[len(f.Acts)-1].Lasts == fault.ForGood }
	all := s.standardFailures(0)
	all = append(lists.Filter(all, lasts), slices.DeleteFunc(all, lasts)...)
	var nodes []string
	for _, m := range moments {
		if slices.Contains(nodes, m.Node) {
			continue
		}
		nodes = append(nodes, m.Node)
		for _, f := range all {
			if steps := g.stepsOf(f, s, m); steps != nil {
				steps[0].After = at.Truncate(time.Millisecond)
				schedules = append(schedules, steps)
			}
		}
	}
	return schedules
}

// stepsOf returns a failure as a schedule that aims at a moment's node. It returns nil if the search may not play that failure.
func (g *scheduleGenerator) stepsOf(f fault.Failure, s Settings, aim CommandMoment) (steps []Step) {
	for i, act := range f.Acts {
		step := Step{Fault: Fault(act.Verb), Target: Target(act.On), For: briefFaultTime, IsLasting: act.Lasts == fault.ForGood, Aim: aim}
		isWanted := slices.Contains(namesOf(s.possibleFaultKinds()), step.Fault)
		if step.IsLasting {
			isWanted = slices.Contains(g.lastingFaults, step.Fault)
		}
		isTooMuch := act.On == "" || i > 0 && !act.AfterRecovery && s.Budget == OneNode
		if !isWanted || isTooMuch || f.PrecedesStart || act.On == view.SentinelRole && !faultKindOf(step.Fault).HitsSentinels {
			return nil
		}
		if act.Lasts >= fault.PastFailover {
			step.For = g.outlastFailover()
		}
		if act.AfterRecovery {
			step.After = recoveryPause
		}
		steps = append(steps, step)
	}
	return steps
}
