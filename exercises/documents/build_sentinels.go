package documents

import (
	"context"
	"time"

	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

const sentinel1, sentinel2, sentinel3 = "sentinel-1", "sentinel-2", "sentinel-3"

// failoverWithin leaves room for Redis's default down-after of 30 s, and for several elections without a winner.
const failoverWithin = 3 * time.Minute

// sentinelsLesson: the learner configures three sentinels, and they replace a dead master.
func sentinelsLesson() kit.Exercise {
	const file = "sentinel-$i/sentinel.conf"
	return kit.Exercise{
		ID: SentinelsID, Chapter: ChapterID,
		Topology:  sentinelsWithDefaults,
		ExtraTime: failoverWithin,
		Begin:     program.Unstarted("sentinel", sentinel1, sentinel2, sentinel3),
		Steps: []kit.Step{
			{
				Name: "start",
				Commands: []kit.Cmd{
					program.Each(3, program.Append(file, "sentinel monitor mymaster {host:node-1} {port:node-1} 2")),
					program.Each(3, program.Append(file, "sentinel failover-timeout mymaster 10000")),
					program.Each(3, program.Sentinel("sentinel-$i")),
				},
				Checks: []kit.Check{
					onEverySentinel("port", "{port:node-1}"), onEverySentinel("failover-timeout", "10000"),
				},
			},
			{
				Name:     "ask",
				Answer:   expect.Answer("none", expect.If(onEverySentinel("num-slaves", "2"), "both")),
				Commands: []kit.Cmd{cli(node1, "set name king")},
				Look:     []kit.Cmd{cli(sentinel1, "sentinel master mymaster")},
				Checks: []kit.Check{
					expect.Get(node2, "name", "king"), expect.Get(node3, "name", "king"),
					onEverySentinel("num-slaves", "2"), onEverySentinel("num-other-sentinels", "2"),
				},
			},
			{
				Name:     "kill",
				Commands: []kit.Cmd{kit.AtLab("kill " + node1)},
				Look:     []kit.Cmd{cli(sentinel1, "sentinel master mymaster")},
				Checks:   []kit.Check{expect.Down(node1), expectSentinelsNameSuccessor(), expectKeyOnNewMaster()},
			},
			{
				Name:     "return",
				Answer:   expect.Answer("master", expect.If(expect.LinkUp(node1), "replica")),
				Commands: []kit.Cmd{program.Server(node1)},
				Look:     []kit.Cmd{cli(node1, "info replication")},
				Checks:   []kit.Check{expect.LinkUp(node1).In(failoverWithin), expect.Get(node1, "name", "king")},
			},
		},
	}
}

// sentinelsWithDefaults returns the document's topology, whose sentinels have yet to discover anything.
func sentinelsWithDefaults() lab.Topology { return lab.Sentinel(3, 2).Unassembled() }

// onEverySentinel expects a field of SENTINEL MASTER to have a value, which may be a placeholder.
func onEverySentinel(field, want string) kit.Check {
	return expect.That("every sentinel reports "+field+" "+want, "每个哨兵都报告 "+field+" 为 "+want,
		func(ctx context.Context, r *kit.Run) (seen string, err error) {
			for _, s := range r.Lab.Sentinels() {
				fields, err := expect.SentinelMaster(ctx, r, s.ID(), lab.MyMaster)
				if err != nil {
					return "", err
				}
				seen = field + ": " + fields[field]
				if fields[field] != r.Expand(want) {
					return seen, r.Errorf("%s reports another value", "%s 报告的值不同", s.ID())
				}
				r.Cite(ctx, seen, "")
			}
			return seen, nil
		}).In(expect.GossipWithin)
}

func expectSentinelsNameSuccessor() kit.Check {
	return expect.That("all sentinels name the same new master", "所有哨兵都给出同一个新的主节点",
		func(ctx context.Context, r *kit.Run) (master string, err error) {
			for _, s := range r.Lab.Sentinels() {
				named, err := expect.ReportedMaster(ctx, r, s.ID(), lab.MyMaster)
				if err != nil {
					return "", err
				}
				if named == node1 || master != "" && named != master {
					return "", r.Errorf("%s names %s", "%s 给出的是 %s", s.ID(), named)
				}
				master = named
			}
			return master, nil
		}).In(failoverWithin)
}

func expectKeyOnNewMaster() kit.Check {
	return expect.That("the new master has your key", "新的主节点上有你写入的键",
		func(ctx context.Context, r *kit.Run) (string, error) {
			master, err := expect.ReportedMaster(ctx, r, sentinel1, lab.MyMaster)
			if err != nil {
				return "", err
			}
			return expect.Get(master, "name", "king").Probe(ctx, r)
		})
}
