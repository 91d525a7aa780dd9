package fault

import (
	"time"

	"redislab/lab/say"
	"redislab/lab/view"
)

// Failure is one of the standard failures. The drill has a row for each that has acts, and the search plays those first that fit its
// faults and budget. whatif plays those that have a Kind, on each node, host and zone.
type Failure struct {
	Name  string
	Title say.Text
	Needs Need
	Acts  []Act

	HitsEachShard bool // a program may write to one shard and wait at another
	PrecedesStart bool // the program starts while it lasts

	Kind string // its name in whatif
	Rank int    // its place in whatif's report
}

// Act is one fault of a failure.
type Act struct {
	Verb          string    // a command of the lab, or "failover", "reshard" or "disconnect"
	On            view.Role // of the node that the program uses most; "" for all nodes
	Lasts         Length
	AfterRecovery bool // it waits until Redis is back from the act before, and hits the node that has the role then
}

// Length says when an act is undone.
type Length int

// The lengths.
const (
	Once         Length = iota // there is nothing to undo
	Briefly                    // too short for a failover
	PastFailover               // when a failover has had time
	ForOutage                  // after the time that the user has chosen
	ForGood
)

// Need is a set of things that a topology must have.
type Need int

// The needs.
const (
	Failover      Need = 1 << iota // a replica would replace each master
	NoFailover                     // some master would not be replaced
	Handover                       // an operator can replace a master in a way that clients can follow
	SpareSentinel                  // the sentinels have a majority without one of them
	Shards                         // several masters have slots
	OneGroup                       // the sentinels watch one master at most
)

// Standard returns the standard failures. outage is the length of those that have no failover.
func Standard(outage time.Duration) []Failure {
	master := func(verb string, lasts Length) []Act { return []Act{{Verb: verb, On: view.Master, Lasts: lasts}} }
	killReplica := []Act{{Verb: "kill", On: view.Replica, Lasts: ForGood}}
	loseSentinel := []Act{{Verb: "power-off", On: view.SentinelRole, Lasts: ForGood}}
	seconds := outage.Seconds()
	return []Failure{
		{Name: "disconnect", Title: say.Textf("connections closed", "连接被关闭"), Acts: []Act{{Verb: "disconnect"}}},
		{Name: "restart", Title: say.Textf("master restarts", "主节点重启"), Acts: master("stop", Briefly), Kind: "restart", Rank: 3},
		{Name: "handover", Title: say.Textf("planned failover", "计划内的主从切换"), Needs: Handover, Acts: master("failover", Once)},
		{Name: "kill", Title: say.Textf("master dies for good", "主节点永久宕机"), Needs: Failover,
			Acts: master("kill", ForGood), HitsEachShard: true, Kind: "death", Rank: 1},
		{Name: "power-off", Title: say.Textf("master loses power for good", "主节点永久断电"), Needs: Failover,
			Acts: master("power-off", ForGood), HitsEachShard: true},
		{Name: "freeze", Title: say.Textf("master freezes for good", "主节点永久卡住"), Needs: Failover, Acts: master("pause", ForGood)},
		{Name: "isolate", Title: say.Textf("master isolated for good", "主节点被永久隔离"), Needs: Failover, Acts: master("isolate", ForGood)},
		{Name: "demote", Title: say.Textf("master isolated, then demoted", "主节点被隔离后降级"), Needs: Failover,
			Acts: master("isolate", PastFailover), Kind: "isolation", Rank: 2},
		{Name: "host", Title: say.Textf("master and a sentinel lose power", "主节点和一个哨兵断电"), Needs: Failover | SpareSentinel,
			Acts: append(loseSentinel, master("power-off", ForGood)...)},
		{Name: "reshard", Title: say.Textf("slots move", "槽迁移"), Needs: Shards, Acts: master("reshard", Briefly)},
		{Name: "replica", Title: say.Textf("replica dies for good", "从节点永久宕机"), Needs: Failover, Acts: killReplica},
		{Name: "stall", Title: say.Textf("master freezes for %g s", "主节点卡住 %g 秒", seconds), Needs: NoFailover, Acts: master("pause", ForOutage)},
		{Name: "reboot", Title: say.Textf("master loses power for %g s", "主节点断电 %g 秒", seconds), Needs: NoFailover,
			Acts: master("power-off", ForOutage)},
		{Name: "twice", Title: say.Textf("failover, then new master dies", "切换后新主节点宕机"), Needs: Failover | OneGroup,
			Acts: append(master("failover", Once), Act{Verb: "kill", On: view.Master, Lasts: ForGood, AfterRecovery: true}),
			Kind: "second-failover", Rank: 4},
		{Name: "outage", Title: say.Textf("all nodes down for %g s", "所有节点宕机 %g 秒", seconds), Acts: []Act{{Verb: "kill", Lasts: ForOutage}}},
		{Name: "no-sentinel", Title: say.Textf("starts without first sentinel", "启动时第一个哨兵已断电"), Needs: SpareSentinel,
			Acts: loseSentinel, PrecedesStart: true},
		{Name: "no-replica", Title: say.Textf("starts without a replica", "启动时一个从节点已宕机"), Needs: Failover,
			Acts: killReplica, PrecedesStart: true},
		{Name: "no-seed", Title: say.Textf("starts without first node", "启动时第一个节点已宕机"), Needs: Failover,
			Acts: master("kill", ForGood), PrecedesStart: true},
		{Name: "rolling", Kind: "rolling-restart", Rank: 5},
	}
}
