package explore

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/commands"
	"redislab/lab/internal/clients/traffic"
	"redislab/lab/internal/faults/fault"
	"redislab/lab/say"
	"redislab/lab/view"
)

// drillFault is the failure of a row.
type drillFault struct {
	fault.Failure
	shard int // which master it hits, counted from the one that the program uses most
}

func (f drillFault) isControl() bool { return len(f.Acts) == 0 }

const maxDrilledShards = 3

// faults returns the failures that make sense on the topology. The first is the control, which has no fault.
func (d Drill) faults() []drillFault {
	all := []drillFault{{Failure: fault.Failure{Name: "control", Title: say.Textf("no fault", "没有故障")}}}
	for _, f := range d.Settings.standardFailures(d.Outage) {
		all = append(all, drillFault{Failure: f})
		for shard := 1; f.HitsEachShard && shard < min(d.Settings.shardCount(), maxDrilledShards); shard++ {
			other := drillFault{f, shard}
			other.Name, other.Title = f.Name+"-"+strconv.Itoa(shard+1), say.Textf("%s (%d)", "%s（%d）", f.Title, shard+1)
			all = append(all, other)
		}
	}
	return all
}

// strike returns a failure as it hits the nodes that the program uses most, or the first ones if it has no habits yet. sentinel is the
// one that the program has asked last.
func (d Drill) strike(f drillFault, v view.View, habits []traffic.Habit, sentinel string) (s Strike) {
	weight := map[string]int{sentinel: 1}
	for _, h := range habits {
		weight[h.Node]++
	}
	for _, act := range f.Acts {
		nodes := lists.Filter(v.Nodes, func(n view.NodeView) bool { return n.Role == act.On })
		slices.SortStableFunc(nodes, func(a, b view.NodeView) int { return weight[b.ID] - weight[a.ID] })
		c := planContext{view: v, topology: d.Settings.Topology, rand: rand.New(rand.NewPCG(0, 0))}
		if f.shard < len(nodes) {
			c.target = nodes[f.shard]
		} else if act.On != "" {
			return Strike{}
		}
		part := planAct(act, c, habits)
		if act.AfterRecovery {
			s.For, s.End = 3*time.Second, []string{"wait-ready 1m", "wait 2s", act.Verb + " " + successorOf(c)}
			continue
		}
		if s.Begin = append(s.Begin, part.Begin...); act.Lasts != fault.ForGood {
			s.End, s.For = append(s.End, part.End...), d.lengthOf(act)
		}
	}
	return s
}

func planAct(act fault.Act, c planContext, habits []traffic.Habit) Strike {
	switch act.Verb {
	case "disconnect":
		return planDisconnect(c, habits)
	case string(Failover):
		return planFailover(c)
	case string(Reshard):
		return planMoveAll(c, habits)
	}
	command, _ := commands.Lookup(act.Verb)
	node := cmp.Or(c.target.ID, "*")
	return c.strikeTarget(act.Verb+" "+node, command.UndoFor(node))
}

// lengthOf returns how long an act lasts on the lab's clock.
func (d Drill) lengthOf(act fault.Act) time.Duration {
	switch speed := d.Settings.Speed; act.Lasts {
	case fault.Briefly:
		return time.Duration(float64(briefFaultTime) * speed)
	case fault.PastFailover:
		return d.Settings.failureTimeout()*3/2 + 5*time.Second
	case fault.ForOutage:
		return time.Duration(float64(d.Outage) * speed)
	}
	return 0
}

// successorOf returns how a later line names whichever node has replaced the target.
func successorOf(c planContext) string {
	for _, o := range c.view.SlotMap() {
		if o.Node == c.target.ID {
			return "slot:" + strconv.Itoa(o.First)
		}
	}
	return "master"
}

func planDisconnect(c planContext, habits []traffic.Habit) (s Strike) {
	for _, n := range c.view.Nodes {
		if slices.ContainsFunc(habits, func(h traffic.Habit) bool { return h.Node == n.ID }) {
			s.Begin = append(s.Begin, "@"+n.ID+" CLIENT KILL TYPE pubsub", "@"+n.ID+" CLIENT KILL TYPE normal")
		}
	}
	return s
}

// planMoveAll moves a slot of each of the program's habits.
func planMoveAll(c planContext, habits []traffic.Habit) (s Strike) {
	moved := map[int]bool{}
	for _, h := range habits {
		key := cmp.Or(h.Key, "any") // as for KEYS, which asks all masters
		if slot := view.SlotOf(key); !moved[slot] {
			moved[slot], c.lastKey = true, key
			move := planReshard(c)
			s.Begin, s.End = append(s.Begin, move.Begin[:min(1, len(move.Begin))]...), append(s.End, move.End...)
		}
	}
	return s
}
