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
	"redislab/lab/base/lists"
	"redislab/lab/commands"
	"redislab/lab/internal/faults/fault"
	"redislab/lab/view"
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
	return lists.Map(kinds, func(k faultKind) Fault { return k.name })
}

// faultKind is a fault of the search. Most are a command of the same name in [lab.Commands]. The lists here add on which topologies they
// are possible, and fix their order, on which a seed's schedules depend.
type faultKind struct {
	fault.Search // set here only for a fault that is not a command
	name         Fault
	needs        func(Settings) bool      // nil: it is always possible
	comesWith    func(Settings) bool      // of a deployment's fault: the search has it without being asked
	isOneEvent   bool                     // it fits any budget if nothing else is damaged, however many nodes it hits
	plan         func(planContext) Strike // sets Damages, Begin and End; without Begin the fault is not possible now
}

// faultKinds completes the lists from the table of commands. A fault that only the table has comes last, and a search has it if asked.
func faultKinds() []faultKind {
	kinds := append(basicFaultKinds(), deploymentFaultKinds()...)
	for _, c := range commands.All() {
		if c.Search.Weight == 0 {
			continue
		}
		name := Fault(c.Name)
		i := slices.IndexFunc(kinds, func(k faultKind) bool { return k.name == name })
		if i < 0 {
			i, kinds = len(kinds), append(kinds, faultKind{name: name})
		}
		kinds[i].Search = c.Search
		if kinds[i].plan == nil {
			kinds[i].plan = func(s planContext) Strike { return s.strikeWith(name) }
		}
	}
	return kinds
}

func hasSeveralNodes(s Settings) bool { return len(s.Topology.Nodes) > 1 }

func basicFaultKinds() []faultKind {
	several := hasSeveralNodes
	logs := func(s Settings) bool {
		return s.hasNode(func(n backend.NodeSpec) bool { return strings.EqualFold(lastSettingValue(n, "appendonly"), "yes") })
	}
	return []faultKind{
		{name: Kill, plan: planKill},
		{name: Stop},
		{name: Wipe, plan: planWipe},
		{name: Pause},
		{name: Isolate, needs: several, plan: planIsolate},
		{name: Cut, needs: several, plan: planCut},
		{name: Partition, needs: several, plan: planPartition},
		{name: Delay, needs: several},
		{name: Drop, needs: several},
		{name: CutClient, Search: fault.Search{Weight: 3, HitsSentinels: true}, plan: planCutClient},
		{name: LoseReply, plan: planLoseReply},
		{name: FillMemory},
		{name: FillDisk},
		{name: SlowDisk, needs: logs},
		{name: Failover, Search: fault.Search{Weight: 2, OneOff: true}, needs: Settings.canHandOver, plan: planFailover},
		{name: Reshard, needs: Settings.isCluster, isOneEvent: true, plan: planReshard},
		{name: ClockJump, Search: fault.Search{Weight: 1, OneOff: true}, needs: func(s Settings) bool { return s.Budget == Anything }, plan: planClockJump},
	}
}

func faultKindOf(f Fault) faultKind {
	if f == pauseHost {
		return pauseHostKind()
	}
	return lists.First(faultKinds(), func(k faultKind) bool { return k.name == f })
}

// planContext is the lab at the moment when a step strikes.
type planContext struct {
	view     view.View
	topology lab.Topology
	target   view.NodeView // the step's target
	rand     *rand.Rand
	baseline Profile
	budget   Budget
	lastKey  string // the last one that a client has used
	sentinel string // see Step.Sentinel
}

func pickRandom[T any](r *rand.Rand, from ...T) T { return from[r.IntN(len(from))] }

// nodeIDsWhere returns the IDs of the nodes for which is returns true.
func (s planContext) nodeIDsWhere(is func(view.NodeView) bool) (ids []string) {
	return lists.Map(lists.Filter(s.view.Nodes, is), func(n view.NodeView) string { return n.ID })
}

func (s planContext) otherNodeIDs() []string {
	return s.nodeIDsWhere(func(n view.NodeView) bool { return n.ID != s.target.ID })
}

// strikeTarget returns a strike that damages the target.
func (s planContext) strikeTarget(begin string, end ...string) Strike {
	return Strike{Damages: []string{s.target.ID}, Begin: []string{begin}, End: end}
}

// strikeWith returns a strike that applies a command to the target and undoes it, as the table of commands says.
func (s planContext) strikeWith(command Fault) Strike {
	c, _ := commands.Lookup(string(command))
	line := c.Name + " " + s.target.ID
	if c.Search.Endings != nil {
		line += " " + pickRandom(s.rand, c.Search.Endings...)
	}
	if c.Undo == "" {
		return s.strikeTarget(line)
	}
	return s.strikeTarget(line, c.UndoFor(s.target.ID))
}

func planWipe(s planContext) Strike {
	return s.strikeTarget("kill "+s.target.ID, "wipe "+s.target.ID, "restart "+s.target.ID)
}

func planIsolate(s planContext) Strike {
	strike := s.strikeWith(Isolate)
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

// canHandOver reports whether an operator can replace a master in a way that clients can follow.
func (s Settings) canHandOver() bool {
	return s.hasSentinels() || s.isCluster() || s.hasNode(func(n backend.NodeSpec) bool { return n.Follows != "" && n.Uses(backend.EndpointSetting) })
}

// planFailover has the target replaced if it is a master, and otherwise its master.
func planFailover(s planContext) Strike {
	master := s.target.ID
	if s.target.Role == view.Replica {
		master = s.target.MasterID
	}
	var lines []string
	for _, n := range s.view.Nodes {
		switch {
		case n.State != view.StateUp:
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
	slot, from := view.SlotOf(s.lastKey), ""
	for _, o := range s.view.SlotMap() {
		if o.First <= slot && slot <= o.Last {
			from = o.Node
		}
	}
	others := s.nodeIDsWhere(func(n view.NodeView) bool { return n.Role == view.Master && n.State == view.StateUp && n.ID != from })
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
