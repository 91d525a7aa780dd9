package explore

import (
	"slices"
	"time"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/internal/faults/fault"
)

// pauseHost freezes a master and a sentinel at once, as when their host hangs. Only frozenHostSchedules uses it.
const pauseHost Fault = "pause-host"

func pauseHostKind() faultKind {
	return faultKind{name: pauseHost, isOneEvent: true, plan: planPauseHost}
}

// frozenHostSchedules returns the drill's failure "host", if the search may break a host or zone that has a master and
// a sentinel. Chance decides which sentinel a client uses, so there is a schedule for each. They take no random
// numbers, and so leave a seed's other schedules alone.
func (s Settings) frozenHostSchedules(baseline Outcome) (schedules [][]Step) {
	fits := slices.ContainsFunc(s.standardFailures(0), func(f fault.Failure) bool { return f.Name == "host" })
	if !fits || !slices.Contains(s.Faults, Pause) {
		return nil
	}
	for _, group := range s.Topology.Groups() {
		aim := lists.First(baseline.Moments, func(m CommandMoment) bool { return slices.Contains(group.Nodes, m.Node) })
		if aim.Node == "" || !slices.ContainsFunc(group.Nodes, s.failsWithASentinel) {
			continue
		}
		for _, sentinel := range group.Sentinels {
			schedules = append(schedules, []Step{{
				Fault: pauseHost, Target: targetMaster, Sentinel: sentinel, Aim: aim, IsLasting: true,
				After: earlyIn(baseline.Profile.Lasts).Truncate(time.Millisecond), For: s.failureTimeout() + recoveryPause,
			}})
		}
	}
	return schedules
}

// failsWithASentinel reports whether a node shares a host or zone with a sentinel, and the search may break that place.
func (s Settings) failsWithASentinel(id string) bool {
	label := lists.First(s.Topology.Nodes, func(n backend.NodeSpec) bool { return n.ID == id }).Host
	shares := func(f Fault, placeOf func(string) string) bool {
		isNeighbor := func(n backend.NodeSpec) bool { return n.Sentinel && placeOf(n.Host) == placeOf(label) }
		return slices.Contains(s.Faults, f) && placeOf(label) != "" && s.hasNode(isNeighbor)
	}
	return shares(KillHost, hostOf) || shares(KillZone, zoneOf)
}

func planPauseHost(s planContext) Strike {
	return Strike{
		Damages: []string{s.target.ID, s.sentinel},
		Begin:   []string{"pause " + s.sentinel, "pause " + s.target.ID},
		End:     []string{"resume " + s.sentinel, "resume " + s.target.ID},
	}
}
