package documents

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/message"
)

const sentinel1, sentinel2, sentinel3 = "sentinel-1", "sentinel-2", "sentinel-3"

// failoverWithin leaves room for Redis's default down-after of 30 s, and for several elections without a winner.
const failoverWithin = 3 * time.Minute

// sentinelsLesson: the learner configures three sentinels, and they replace a dead master.
func sentinelsLesson() kit.Exercise {
	master := watchedMasterRole()
	return kit.Exercise{
		ID: SentinelsID, Chapter: ChapterID,
		Topology:  sentinelsWithDefaults,
		ExtraTime: failoverWithin,
		Begin:     program.Unstarted("sentinel", sentinel1, sentinel2, sentinel3),
		Steps:     append(monitoringSteps(master), sentinelFailoverSteps(master)...),
	}
}

func monitoringSteps(master kit.Role) []kit.Step {
	const file = "sentinel-$i/sentinel.conf"
	id := master.String()
	needs := []kit.Need{
		expect.NoFaults, expect.Running(threeNodes()...), needMonitoring(master), needOneMaster(id, reconfigureTime),
	}
	return []kit.Step{
		{
			Name:  "start",
			Roles: []kit.Role{master},
			Needs: append([]kit.Need{needStartableSentinels}, needs...),
			Commands: []kit.Cmd{
				program.Each(3, program.Append(file, "sentinel monitor mymaster {host:"+id+"} {port:"+id+"} 2")),
				program.Each(3, program.Sentinel("sentinel-$i")),
			},
			Checks: []kit.Check{
				expect.Provided(onEverySentinel("port", "{port:"+id+"}"), sentinelsObeyTheirFiles()),
				onEverySentinel("num-other-sentinels", "2"),
			},
		},
		{
			Name:     "ask",
			Roles:    []kit.Role{master},
			Needs:    append([]kit.Need{needStartableSentinels, expect.Running(threeSentinels()...)}, needs...),
			Allowed:  kit.Allow("both"),
			Answer:   expect.Answer("none", expect.If(onEverySentinel("num-slaves", "2"), "both")),
			Commands: []kit.Cmd{cli(id, "set name king"), cli(sentinel1, "info sentinel | grep mymaster")},
			Look:     []kit.Cmd{cli(sentinel1, "sentinel master mymaster")},
			Checks: []kit.Check{
				expectKeyOnAllThree(),
				expect.Provided(onEverySentinel("num-slaves", "2"), infoSumsUp(sentinel1, id)),
				onEverySentinel("num-other-sentinels", "2"),
			},
		},
	}
}

func sentinelFailoverSteps(master kit.Role) []kit.Step {
	victim, returning := watchedVictimRole(master), returningVictimRole(master)
	id := victim.String()
	needs := append([]kit.Need{expect.NoFaults}, watchedFailoverNeeds(master, victim)...)
	needs = append(needs, needData(master.String()))
	return []kit.Step{
		{
			Name:     "kill",
			Roles:    []kit.Role{master, victim},
			Needs:    needs,
			Do:       expect.Sequence(shortenFailovers, shortenDownAfter),
			Commands: []kit.Cmd{kit.AtLab("kill " + id)},
			Look:     []kit.Cmd{cli(sentinel1, "sentinel master mymaster")},
			Messages: []kit.Messages{kit.See(message.Promote).First(1), kit.See(message.Repoint).First(1)},
			Checks:   []kit.Check{expect.Down(id), expectSentinelFailover(victim), expectKeyOnNewMaster()},
		},
		{
			Name:     "return",
			Roles:    []kit.Role{master, returning},
			Needs:    slices.Concat(needs, []kit.Need{needSuccessor(victim, master)}),
			Allowed:  kit.Allow("replica"),
			Answer:   expect.Answer("master", expect.If(expect.LinkUp(id), "replica")),
			Commands: []kit.Cmd{cli(sentinel1, "sentinel get-master-addr-by-name mymaster"), program.Server(id)},
			Look:     []kit.Cmd{cli(id, "info replication")},
			Messages: []kit.Messages{kit.See(message.Repoint).To(id).First(1)},
			Checks: []kit.Check{
				expect.Provided(expect.LinkUp(id).In(failoverWithin), demotedInTime()),
				expectCopy(id, master.String()),
			},
		},
	}
}

// shortenFailovers lets a second election begin within failoverWithin, also with the document's own configuration.
func shortenFailovers(ctx context.Context, r *kit.Run) error {
	for _, id := range threeSentinels() {
		if _, err := expect.Ask(ctx, r, id, "SENTINEL", "SET", lab.MyMaster, "failover-timeout", "10000"); err != nil {
			return err
		}
	}
	return nil
}

func expectKeyOnAllThree() kit.Check {
	return expect.That("the master and both replicas have your key", "主节点和两个从节点上都有你写入的键",
		func(ctx context.Context, r *kit.Run) (string, error) {
			return probeEach(ctx, r, threeNodes(), expectAnyKey)
		}).In(expect.SyncWithin)
}

// sentinelsWithDefaults returns the document's topology. Its sentinels know each other only until the lesson empties
// their files. So the lab starts without waiting for them, and the learner's step is the first test of their discovery.
func sentinelsWithDefaults() lab.Topology { return lab.Sentinel(3, 2) }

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

func expectSentinelsNameSuccessor(old kit.Role) kit.Check {
	return expect.That("all sentinels name the same new master", "所有哨兵都给出同一个新的主节点",
		func(ctx context.Context, r *kit.Run) (master string, err error) {
			for _, s := range r.Lab.Sentinels() {
				named, err := expect.ReportedMaster(ctx, r, s.ID(), lab.MyMaster)
				if err != nil {
					return "", err
				}
				if named == old.In(r) || master != "" && named != master {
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
			var addr *redis.StringSliceCmd // ReportedMaster would cite the address, but the proof is the key
			err := r.CallSentinel(sentinel1, func(c *redis.SentinelClient) redis.Cmder {
				addr = c.GetMasterAddrByName(ctx, lab.MyMaster)
				return addr
			})
			if err != nil {
				return "", err
			}
			return expectAnyKey(expect.NodeAt(r, strings.Join(addr.Val(), ":"))).Probe(ctx, r)
		})
}
