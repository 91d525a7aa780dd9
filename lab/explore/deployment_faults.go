package explore

import (
	"regexp"
	"slices"
	"strings"

	"redislab/lab/backend"
	"redislab/lab/internal/faults/fault"
	"redislab/lab/view"
)

// The faults of a deployment. A search has them if the topology has the setting that is named, or if [With] or [Only] asks for them.
const (
	KillZone    Fault = "kill-zone"    // zones: all nodes of a zone die, and start again
	IsolateZone Fault = "isolate-zone" // zones: a zone loses all other nodes
	KillHost    Fault = "kill-host"    // hosts: likewise for a host
	IsolateHost Fault = "isolate-host" // hosts
	NewIP       Fault = "new-ip"       // ips or names: a node starts again under a new IP
	TakeIP      Fault = "take-ip"      // ips or names: another node gets the IP that it has given up; damages both
	DNS         Fault = "dns"          // names: the answer for a node's name is stale, missing or slow
	Bandwidth   Fault = "bandwidth"    // bandwidth or dataset: a node's links to other nodes are narrow
	Rollout     Fault = "rollout"      // orchestrator: a rolling update
	CutEndpoint Fault = "cut-endpoint" // endpoint: the endpoint loses a node
	PowerOff    Fault = "power-off"    // only if asked for: a node dies, and loses what it has not synced
)

// DeploymentFaults returns the faults that a search doesn't have on every topology.
func DeploymentFaults() []Fault { return namesOf(faultKinds()[len(basicFaultKinds()):]) }

// With adds faults of [DeploymentFaults] that the topology doesn't bring.
func With(faults ...Fault) Option {
	return func(s *Settings) { s.Faults = append(s.Faults, faults...) }
}

func deploymentFaultKinds() []faultKind {
	uses := func(settings ...string) func(Settings) bool {
		return func(s Settings) bool {
			return s.hasNode(func(n backend.NodeSpec) bool { return slices.ContainsFunc(settings, n.Uses) })
		}
	}
	// Only a text counts: the hosts of lab.Cluster and the racks of WithHosts say nothing about what a test expects to survive.
	names := func(word string) func(Settings) bool {
		return func(s Settings) bool { return regexp.MustCompile(`\s` + word + `s?=`).MatchString(s.Topology.Text) }
	}
	has := func(place func(string) string) func(Settings) bool {
		return func(s Settings) bool { return s.hasNode(func(n backend.NodeSpec) bool { return place(n.Host) != "" }) }
	}
	ownIPs, orchestrated, endpoint := uses(backend.IPsSetting, backend.NamesSetting), uses(backend.OrchestratorSetting), uses(backend.EndpointSetting)
	return []faultKind{
		{name: KillZone, Search: fault.Search{Weight: 4}, needs: has(zoneOf), comesWith: names("zone"), isOneEvent: true, plan: planKillPlace(zoneOf)},
		{name: IsolateZone, Search: fault.Search{Weight: 3}, needs: has(zoneOf), comesWith: names("zone"), isOneEvent: true, plan: planIsolatePlace(zoneOf)},
		{name: KillHost, Search: fault.Search{Weight: 4}, needs: has(hostOf), comesWith: names("host"), isOneEvent: true, plan: planKillPlace(hostOf)},
		{name: IsolateHost, Search: fault.Search{Weight: 3}, needs: has(hostOf), comesWith: names("host"), isOneEvent: true, plan: planIsolatePlace(hostOf)},
		{name: NewIP, comesWith: ownIPs},
		{name: TakeIP, needs: func(s Settings) bool { return ownIPs(s) && s.Budget != OneNode }, comesWith: ownIPs, plan: planTakeIP},
		{name: DNS, needs: uses(backend.NamesSetting), comesWith: uses(backend.NamesSetting), plan: planDNS},
		{name: Bandwidth, needs: hasSeveralNodes, comesWith: uses(backend.BandwidthSetting, backend.DataSetSetting)},
		{name: Rollout, needs: orchestrated, comesWith: orchestrated, isOneEvent: true, plan: func(s planContext) Strike { return s.strikeTarget("rollout") }},
		{name: CutEndpoint, Search: fault.Search{Weight: 2}, needs: endpoint, comesWith: endpoint, plan: planCutEndpoint},
		{name: PowerOff},
	}
}

// faultsOfTopology returns the deployment's faults that come with the topology.
func (s Settings) faultsOfTopology() []Fault {
	return namesOf(slices.DeleteFunc(deploymentFaultKinds(), func(k faultKind) bool { return k.comesWith == nil || !k.comesWith(s) }))
}

func zoneOf(label string) string { return label[:max(0, strings.Index(label, "/"))] }

func hostOf(label string) string { return label[strings.Index(label, "/")+1:] }

// placeOfTarget returns the name of the target's zone or host, and the nodes there; no nodes if it has none.
func (s planContext) placeOfTarget(of func(string) string) (name string, ids []string) {
	name = of(s.target.Host)
	return name, s.nodeIDsWhere(func(n view.NodeView) bool { return name != "" && of(n.Host) == name })
}

func planKillPlace(of func(string) string) func(planContext) Strike {
	return func(s planContext) Strike {
		name, ids := s.placeOfTarget(of)
		if len(ids) == 0 {
			return Strike{}
		}
		return s.leaveRestartToOrchestrator(Strike{Damages: ids, Begin: []string{"kill " + name}, End: []string{"restart " + name}})
	}
}

func planIsolatePlace(of func(string) string) func(planContext) Strike {
	return func(s planContext) Strike {
		name, ids := s.placeOfTarget(of)
		if len(ids) == 0 {
			return Strike{}
		}
		return Strike{Damages: ids, Begin: []string{"isolate " + name}, End: []string{"heal " + name + " *"}}
	}
}

func planKill(s planContext) Strike {
	return s.leaveRestartToOrchestrator(s.strikeWith(Kill))
}

// leaveRestartToOrchestrator returns the strike without its end if an orchestrator will start all its nodes.
func (s planContext) leaveRestartToOrchestrator(strike Strike) Strike {
	if !slices.ContainsFunc(s.topology.Nodes, func(n backend.NodeSpec) bool {
		return slices.Contains(strike.Damages, n.ID) && !n.Uses(backend.OrchestratorSetting)
	}) {
		strike.End = nil
	}
	return strike
}

func planTakeIP(s planContext) Strike {
	others := s.nodeIDsWhere(func(n view.NodeView) bool {
		return n.ID != s.target.ID && n.State == view.StateUp && n.Role != view.SentinelRole
	})
	if len(others) == 0 {
		return Strike{}
	}
	other := pickRandom(s.rand, others...)
	return Strike{Damages: []string{s.target.ID, other}, Begin: []string{"new-ip " + s.target.ID, "take-ip " + other + " " + s.target.ID}}
}

func planDNS(s planContext) Strike {
	strike := s.strikeWith(DNS)
	if strings.HasSuffix(strike.Begin[0], "stale") { // harmless until the address changes
		strike.Begin = append(strike.Begin, "new-ip "+s.target.ID)
	}
	return strike
}

func planCutEndpoint(s planContext) Strike {
	return Strike{Begin: []string{"cut endpoint " + s.target.ID}, End: []string{"heal endpoint " + s.target.ID}}
}

// isTypical reports whether a single fault is one that the topology was described for. These are tried first.
func (s Settings) isTypical(f Fault) bool {
	return !slices.Contains(Faults(), f) || f == Kill && s.hasNode(func(n backend.NodeSpec) bool { return n.Uses(backend.OrchestratorSetting) })
}

// repeatedFaults returns schedules that kill a node in the same role again and again, with time to recover in between, and then the master.
// A node that returns under a new IP or without its disk may leave something behind that does no harm until it has added up.
func (g *scheduleGenerator) repeatedFaults(s Settings) (schedules [][]Step) {
	forgets := func(n backend.NodeSpec) bool {
		return n.Setting(backend.IPsSetting) == "changing" || n.Uses(backend.DiskSetting)
	}
	if !s.hasNode(forgets) || !slices.Contains(s.Faults, Kill) {
		return nil
	}
	kill := func(target Target) Step {
		return Step{Fault: Kill, After: 2*g.outlastFailover() + momentTimeout, Target: target, For: g.outlastFailover(), Choice: g.rand.Uint64()}
	}
	for _, target := range []Target{targetMaster, targetReplica, targetSentinel} {
		var steps []Step
		for range min(maxScheduleSteps, len(s.Topology.Nodes)) - 1 {
			steps = append(steps, kill(target))
		}
		steps = append(steps, kill(targetMaster))
		steps[0].After = g.baselineDuration / 2
		schedules = append(schedules, steps)
	}
	return schedules
}

// isStray reports whether a node is a master that has moved to an address where no sentinel looks for it. No client uses such a node.
func isStray(n view.NodeView, v view.View) bool {
	var watches []view.WatchView
	for _, o := range v.Nodes {
		if o.Sentinel != nil {
			watches = append(watches, o.Sentinel.Masters...)
		}
	}
	return n.Role == view.Master && len(n.FormerAddrs) > 0 && len(watches) > 0 &&
		!slices.ContainsFunc(watches, func(w view.WatchView) bool { return w.NodeID == n.ID })
}
