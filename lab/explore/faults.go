package explore

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/lab"
	"redislab/lab/backend"
)

// Fault is a kind of step in a schedule.
type Fault string

// The faults.
const (
	Kill       Fault = "kill"        // a node dies, and starts again with what is on its disk
	Stop       Fault = "stop"        // a node shuts down in order, and starts again
	Wipe       Fault = "wipe"        // a node dies, and starts again without data
	Pause      Fault = "pause"       // a node freezes
	Isolate    Fault = "isolate"     // a node loses all other nodes, and sometimes its clients too
	Cut        Fault = "cut"         // a node loses one other node, in one direction or both
	Partition  Fault = "partition"   // some nodes lose some others
	Delay      Fault = "delay"       // a node's links to other nodes are slow
	Drop       Fault = "drop"        // a node's links to other nodes lose packets
	CutClient  Fault = "cut-client"  // a client loses a node, in one direction or both
	LoseReply  Fault = "lose-reply"  // a node runs a command, and the connection breaks before the reply
	FillMemory Fault = "fill-memory" // a node reaches its maxmemory
	FillDisk   Fault = "fill-disk"   // a node can't write its files
	SlowDisk   Fault = "slow-disk"   // a node with an append-only file waits for each write
	Failover   Fault = "failover"    // an operator asks for a failover
	Reshard    Fault = "reshard"     // a slot that the program uses moves to another master
	ClockJump  Fault = "clock-jump"  // the clocks of all nodes jump ahead, so keys expire early; only within Anything
)

// Faults returns the faults that a search has on every topology where they are possible. See also [DeploymentFaults].
func Faults() []Fault { return namesOf(basicFaultKinds()) }

func namesOf(kinds []faultKind) (names []Fault) {
	for _, k := range kinds {
		names = append(names, k.name)
	}
	return names
}

// faultKind describes a fault. A new fault needs a constant and a row in kinds.
type faultKind struct {
	name               Fault
	weight             int                      // how often it is drawn
	needs              func(Settings) bool      // nil: it is always possible
	comesWith          func(Settings) bool      // of a deployment's fault: the search has it without being asked
	isOneEvent         bool                     // it fits any budget if nothing else is damaged, however many nodes it hits
	canHitSentinels    bool                     // it can hit sentinels too
	isExclusivePerNode bool                     // it changes the node itself, so a node has one such fault at a time
	plan               func(planContext) Strike // sets Damages, Begin and End; without Begin the fault is not possible now
}

func faultKinds() []faultKind { return append(basicFaultKinds(), deploymentFaultKinds()...) }

func hasSeveralNodes(s Settings) bool { return len(s.Topology.Nodes) > 1 }

func basicFaultKinds() []faultKind {
	several := hasSeveralNodes
	logs := func(s Settings) bool {
		return s.hasNode(func(n lab.NodeSpec) bool { return strings.EqualFold(lastSettingValue(n, "appendonly"), "yes") })
	}
	return []faultKind{
		{name: Kill, weight: 8, canHitSentinels: true, isExclusivePerNode: true, plan: planKill},
		{name: Stop, weight: 2, canHitSentinels: true, isExclusivePerNode: true, plan: planCommands("stop", "restart")},
		{name: Wipe, weight: 2, isExclusivePerNode: true, plan: planCommands("kill", "wipe", "restart")},
		{name: Pause, weight: 4, canHitSentinels: true, isExclusivePerNode: true, plan: planCommands("pause", "resume")},
		{name: Isolate, weight: 6, needs: several, canHitSentinels: true, plan: planIsolate},
		{name: Cut, weight: 3, needs: several, canHitSentinels: true, plan: planCut},
		{name: Partition, weight: 4, needs: several, canHitSentinels: true, plan: planPartition},
		{name: Delay, weight: 2, needs: several, canHitSentinels: true, plan: planLinkFault("delay", "20ms", "200ms", "1s", "3s")},
		{name: Drop, weight: 1, needs: several, canHitSentinels: true, plan: planLinkFault("drop", "0.1", "0.3", "0.6")},
		{name: CutClient, weight: 3, canHitSentinels: true, plan: planCutClient},
		{name: LoseReply, weight: 4, plan: planLoseReply},
		{name: FillMemory, weight: 1, isExclusivePerNode: true, plan: planCommands("fill-memory", "repair")},
		{name: FillDisk, weight: 1, isExclusivePerNode: true, plan: planCommands("fill-disk", "repair")},
		{name: SlowDisk, weight: 1, needs: logs, isExclusivePerNode: true, plan: planSlowDisk},
		{name: Failover, weight: 2, needs: Settings.canHandOver, plan: planFailover},
		{name: Reshard, weight: 3, needs: Settings.isCluster, isOneEvent: true, plan: planReshard},
		{name: ClockJump, weight: 1, needs: func(s Settings) bool { return s.Budget == Anything }, plan: planClockJump},
	}
}

func faultKindOf(f Fault) faultKind {
	for _, k := range faultKinds() {
		if k.name == f {
			return k
		}
	}
	return faultKind{}
}

// planContext is the lab at the moment when a step strikes.
type planContext struct {
	view     lab.View
	topology lab.Topology
	target   lab.NodeView // the step's target
	rand     *rand.Rand
	baseline Profile
	budget   Budget
	lastKey  string // the last one that a client has used
}

func pickRandom[T any](r *rand.Rand, from ...T) T { return from[r.IntN(len(from))] }

// nodeIDsWhere returns the IDs of the nodes for which is returns true.
func (s planContext) nodeIDsWhere(is func(lab.NodeView) bool) (ids []string) {
	for _, n := range s.view.Nodes {
		if is(n) {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

func (s planContext) otherNodeIDs() []string {
	return s.nodeIDsWhere(func(n lab.NodeView) bool { return n.ID != s.target.ID })
}

// strikeTarget returns a strike that damages the target.
func (s planContext) strikeTarget(begin string, end ...string) Strike {
	return Strike{Damages: []string{s.target.ID}, Begin: []string{begin}, End: end}
}

// planCommands plans a fault that one command begins and others end.
func planCommands(begin string, end ...string) func(planContext) Strike {
	return func(s planContext) Strike {
		strike := s.strikeTarget(begin + " " + s.target.ID)
		for _, verb := range end {
			strike.End = append(strike.End, verb+" "+s.target.ID)
		}
		return strike
	}
}

func planLinkFault(verb string, sizes ...string) func(planContext) Strike {
	return func(s planContext) Strike {
		return s.strikeTarget(verb+" "+s.target.ID+" * "+pickRandom(s.rand, sizes...), "heal "+s.target.ID+" *")
	}
}

func planIsolate(s planContext) Strike {
	strike := s.strikeTarget("isolate "+s.target.ID, "heal "+s.target.ID+" *")
	if s.rand.IntN(4) == 0 {
		strike.Begin = append(strike.Begin, "cut client "+s.target.ID)
		strike.End = append(strike.End, "heal client "+s.target.ID)
	}
	return strike
}

// cutCommand returns a line that cuts the link between two ends, in one direction or both.
func (s planContext) cutCommand(a, b string) string {
	return pickRandom(s.rand, "cut "+a+" "+b, "cut "+a+" "+b, "cut-one-way "+a+" "+b, "cut-one-way "+b+" "+a)
}

func planCut(s planContext) Strike {
	other := pickRandom(s.rand, s.otherNodeIDs()...)
	return s.strikeTarget(s.cutCommand(s.target.ID, other), "heal "+s.target.ID+" "+other)
}

// planPartition cuts the target off from some nodes, or, if the budget allows it, the target and some nodes from the rest.
func planPartition(s planContext) Strike {
	side, rest := []string{s.target.ID}, s.otherNodeIDs()
	s.rand.Shuffle(len(rest), func(i, j int) { rest[i], rest[j] = rest[j], rest[i] })
	with := s.rand.IntN((len(rest) + 1) / 2)
	if s.budget != OneNode && s.rand.IntN(3) > 0 {
		side = append(side, rest[:with]...)
	}
	rest = rest[with:]
	slices.Sort(side)
	slices.Sort(rest)
	return Strike{Damages: side, Begin: []string{"partition " + strings.Join(side, ",") + " " + strings.Join(rest, ",")}, End: []string{"heal"}}
}

func planCutClient(s planContext) Strike {
	client := pickRandom(s.rand, s.baseline.Clients...)
	return Strike{Begin: []string{s.cutCommand(client, s.target.ID)}, End: []string{"heal " + client + " " + s.target.ID}}
}

func planLoseReply(s planContext) Strike {
	return Strike{Begin: []string{"lose-reply " + s.target.ID + " " + pickRandom(s.rand, s.baseline.Commands...)}}
}

func planSlowDisk(s planContext) Strike {
	return s.strikeTarget("slow-disk "+s.target.ID+" "+pickRandom(s.rand, "100ms", "1s", "4s"), "repair "+s.target.ID)
}

// canHandOver reports whether an operator can replace a master in a way that clients can follow.
func (s Settings) canHandOver() bool {
	return s.hasSentinels() || s.isCluster() || s.hasNode(func(n lab.NodeSpec) bool { return n.Follows != "" && n.Uses(backend.EndpointSetting) })
}

// planFailover has the target replaced if it is a master, and otherwise its master.
func planFailover(s planContext) Strike {
	master := s.target.ID
	if s.target.Role == lab.Replica {
		master = s.target.MasterID
	}
	var lines []string
	for _, n := range s.view.Nodes {
		switch {
		case n.State != lab.StateUp:
		case n.Cluster != nil && n.MasterID == master:
			lines = append(lines, "@"+n.ID+" CLUSTER FAILOVER")
		case n.Sentinel != nil && len(n.Sentinel.Masters) > 0:
			lines = append(lines, "@"+n.ID+" SENTINEL FAILOVER "+pickRandom(s.rand, n.Sentinel.Masters...).Name)
		}
	}
	if settings := (Settings{Topology: s.topology}); !settings.hasSentinels() && !settings.isCluster() { // as a managed service does it
		lines = []string{"@" + master + " FAILOVER TIMEOUT 5000"}
	}
	if master == "" || len(lines) == 0 {
		return Strike{}
	}
	return Strike{Damages: []string{master}, Begin: []string{pickRandom(s.rand, lines...)}}
}

func planReshard(s planContext) Strike {
	slot, from := lab.SlotOf(s.lastKey), ""
	for _, o := range s.view.SlotMap() {
		if o.First <= slot && slot <= o.Last {
			from = o.Node
		}
	}
	others := s.nodeIDsWhere(func(n lab.NodeView) bool { return n.Role == lab.Master && n.State == lab.StateUp && n.ID != from })
	if s.lastKey == "" || from == "" || len(others) == 0 {
		return Strike{}
	}
	to, number := pickRandom(s.rand, others...), strconv.Itoa(slot)
	return Strike{
		Damages: []string{from, to},
		Begin:   []string{"open-slot " + number + " " + to, "move-keys " + number + " 1"}, End: []string{"close-slot " + number + " " + to},
	}
}

func planClockJump(s planContext) Strike {
	return Strike{Begin: []string{fmt.Sprint("advance ", pickRandom(s.rand, time.Second, 10*time.Second, 10*time.Minute))}}
}
