package explore

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/lab"
	"redislab/lab/internal/traffic"
	"redislab/lab/say"
	"redislab/lab/view"
)

// drillFault is one of a drill's standard failures.
type drillFault struct {
	name       string
	title      say.Text
	applies    bool
	begin, end string                                    // lines with ";" between them; MASTER, REPLICA and SENTINEL stand for nodes that the program uses
	lasts      time.Duration                             // on the machine's clock
	plan       func(planContext, []traffic.Habit) Strike // instead of begin and end
	rank       int                                       // of MASTER among the masters, by how much the program uses them
}

// drillFaults returns the failures that make sense on the topology. The first is the control, which has no fault.
func (s Settings) drillFaults(outage time.Duration) []drillFault {
	failsOver := s.canFailOver()
	outlasts := time.Duration(float64(s.failureTimeout()*3/2+5*time.Second) / s.Speed)
	masters := slices.DeleteFunc(slices.Clone(s.Topology.Nodes), func(n lab.NodeSpec) bool { return len(n.Slots) == 0 })
	hasReplicas := s.hasNode(func(n lab.NodeSpec) bool { return n.Follows != "" })
	all := []drillFault{
		{name: "control", title: say.Textf("no fault", "没有故障"), applies: true},
		{name: "disconnect", title: say.Textf("connections closed", "连接被关闭"), applies: true, plan: planDisconnect},
		{name: "restart", title: say.Textf("master restarts", "主节点重启"), applies: true, begin: "stop MASTER", end: "restart MASTER", lasts: time.Second},
		{name: "handover", title: say.Textf("planned failover", "计划内的主从切换"), applies: s.canHandOver() && hasReplicas,
			plan: func(c planContext, _ []traffic.Habit) Strike { return planFailover(c) }},
		{name: "kill", title: say.Textf("master dies for good", "主节点永久宕机"), applies: failsOver, begin: "kill MASTER"},
		{name: "power-off", title: say.Textf("master loses power for good", "主节点永久断电"), applies: failsOver, begin: "power-off MASTER"},
		{name: "freeze", title: say.Textf("master freezes for good", "主节点永久卡住"), applies: failsOver, begin: "pause MASTER"},
		{name: "isolate", title: say.Textf("master isolated for good", "主节点被永久隔离"), applies: failsOver, begin: "isolate MASTER"},
		{name: "demote", title: say.Textf("master isolated, then demoted", "主节点被隔离后降级"), applies: failsOver, begin: "isolate MASTER", end: "heal", lasts: outlasts},
		{name: "host", title: say.Textf("master and a sentinel lose power", "主节点和一个哨兵断电"), begin: "power-off SENTINEL;power-off MASTER",
			applies: failsOver && slices.ContainsFunc(s.Topology.Groups(), func(g view.Group) bool { return len(g.Sentinels) > 2 })},
		{name: "reshard", title: say.Textf("slots move", "槽迁移"), applies: len(masters) > 1, plan: planMoveAll},
		{name: "replica", title: say.Textf("replica dies for good", "从节点永久宕机"), applies: failsOver, begin: "kill REPLICA"},
		{name: "stall", title: say.Textf("master freezes for %g s", "主节点卡住 %g 秒", outage.Seconds()), applies: !failsOver, begin: "pause MASTER", end: "resume MASTER", lasts: outage},
		{name: "reboot", title: say.Textf("master loses power for %g s", "主节点断电 %g 秒", outage.Seconds()), applies: !failsOver, begin: "power-off MASTER", end: "power-on MASTER", lasts: outage},
		{name: "twice", title: say.Textf("failover, then new master dies", "切换后新主节点宕机"), applies: failsOver && len(s.Topology.Groups()) <= 1, plan: planSecondFailover},
		{name: "outage", title: say.Textf("all nodes down for %g s", "所有节点宕机 %g 秒", outage.Seconds()), applies: true, begin: "kill *", end: "restart *", lasts: outage},
	}
	all = slices.DeleteFunc(all, func(f drillFault) bool { return !f.applies })
	// A program may write to one shard and wait at another.
	for i, f := range slices.Backward(all) {
		if f.name != "kill" && f.name != "power-off" {
			continue
		}
		for rank := min(len(masters), maxDrilledShards) - 1; rank > 0; rank-- {
			other := f
			other.name, other.title, other.rank = f.name+"-"+strconv.Itoa(rank+1), say.Textf("%s (%d)", "%s（%d）", f.title, rank+1), rank
			all = slices.Insert(all, i+1, other)
		}
	}
	return all
}

const maxDrilledShards = 3

// strike returns the failure as it hits the nodes that the program uses most.
func (f drillFault) strike(v lab.View, s Settings, habits []traffic.Habit, sentinel string) Strike {
	weight := map[string]int{sentinel: 1}
	for _, h := range habits {
		weight[h.Node]++
	}
	pick := func(role lab.Role, rank int) (n lab.NodeView) {
		nodes := slices.DeleteFunc(slices.Clone(v.Nodes), func(n lab.NodeView) bool { return n.Role != role })
		slices.SortStableFunc(nodes, func(a, b lab.NodeView) int { return weight[b.ID] - weight[a.ID] })
		if rank < len(nodes) {
			n = nodes[rank]
		}
		return n
	}
	master := pick(lab.Master, f.rank)
	if f.plan != nil {
		return f.plan(planContext{view: v, topology: s.Topology, target: master, rand: rand.New(rand.NewPCG(0, 0))}, habits)
	}
	names := strings.NewReplacer("MASTER", master.ID, "REPLICA", pick(lab.Replica, 0).ID, "SENTINEL", pick(lab.SentinelRole, 0).ID)
	lines := func(text string) []string {
		return strings.FieldsFunc(names.Replace(text), func(r rune) bool { return r == ';' })
	}
	return Strike{Begin: lines(f.begin), End: lines(f.end), For: time.Duration(float64(f.lasts) * s.Speed)}
}

// planSecondFailover kills a master that the program has only known as a replica when it started.
func planSecondFailover(c planContext, _ []traffic.Habit) Strike {
	s, successor := planFailover(c), "master"
	for _, o := range c.view.SlotMap() {
		if o.Node == c.target.ID {
			successor = "slot:" + strconv.Itoa(o.First)
		}
	}
	s.For, s.End = 3*time.Second, []string{"wait-ready 1m", "wait 2s", "kill " + successor}
	return s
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
		if slot := lab.SlotOf(h.Key); !moved[slot] {
			moved[slot], c.lastKey = true, h.Key
			move := planReshard(c)
			s.Begin, s.End, s.For = append(s.Begin, move.Begin[:min(1, len(move.Begin))]...), append(s.End, move.End...), time.Second
		}
	}
	return s
}
