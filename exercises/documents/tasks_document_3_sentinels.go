package documents

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/internal/program"
	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

// findTheMasterTask: a client of sentinel-1 can't write.
func findTheMasterTask() []kit.Step {
	master := taskRole("first-master", node2, leadingNodes)
	replica := taskRole("first-replica", node3, func(_ context.Context, r *kit.Run) ([]string, error) {
		return runningOf(r, without(threeNodes(), master.In(r))...), nil
	})
	third := thirdNodeRole("third-node", node1, master, replica)
	return diagnosis(
		safeEnd{isDiagnosis: true}.of(kit.Step{
			Roles: []kit.Role{master, replica, third},
			Needs: []kit.Need{
				expect.NoFaults, needStartableSentinels, expect.Running(threeSentinels()...),
				expect.Running(master.String(), replica.String()), needMonitoring(master),
				needOneMaster(master.String(), reconfigureTime),
			},
			Do:   expect.Sequence(shortenDownAfter, shortenFailovers, completeWatchedGroup(master)),
			Look: []kit.Cmd{cli(sentinel1, "sentinel get-master-addr-by-name mymaster")},
			Checks: []kit.Check{
				aboutNamedMaster(`all three sentinels name the same working master, which has "order"`,
					"三个哨兵给出同一个可用的主节点，它上面有 order",
					func(id string) kit.Check {
						return expect.Both(expect.Role(id, "master"), expect.Get(id, "order", "1042"))
					}),
				expectOneMasterWithReplicas(),
				expectSentinelsCanAgree(),
				ruleKeepMarked("order"),
			},
		}),
		clientOfSentinelFaults(master.String(), replica.String(), third.String())...,
	)
}

func clientOfSentinelFaults(master, replica, third string) []fault {
	const forget = "sentinel remove mymaster"
	monitor := func(id string) string { return "sentinel monitor mymaster {host:" + id + "} {port:" + id + "} 2" }
	onEach := func(lines ...string) (cmds []kit.Cmd) {
		for _, line := range lines {
			for _, id := range threeSentinels() {
				cmds = append(cmds, kit.At(id, line))
			}
		}
		return cmds
	}
	promote := cli(replica, "replicaof no one")
	monitorThen := func(name string, cmds ...kit.Cmd) kit.Pitfall {
		return kit.Pitfall{Name: name, Commands: append([]kit.Cmd{cli(sentinel1, monitor(master))}, cmds...)}
	}
	bar := func(id string) kit.Cmd { return cli(id, "config set "+replicaPriority+" 0") }
	return []fault{
		{
			name:    "unknown-master",
			breaks:  []kit.Cmd{kit.At(sentinel1, forget)},
			symptom: expect.Fails(sentinel1, "ERR", "SENTINEL", "MASTER", lab.MyMaster),
			clue:    clue{sentinel1, "info sentinel", `^sentinel_masters:0`},
			repair:  []kit.Cmd{cli(sentinel2, "sentinel get-master-addr-by-name mymaster"), cli(sentinel1, monitor(master))},
			others: []kit.Route{{Name: "file", Commands: []kit.Cmd{
				kit.AtLab("stop " + sentinel1), program.Append("sentinel-1/sentinel.conf", monitor(master)),
				program.Sentinel(sentinel1),
			}}, {Name: "five-minutes", Commands: append([]kit.Cmd{cli(sentinel1, monitor(master)), bar(third)},
				onEach("sentinel set mymaster down-after-milliseconds 300000 failover-timeout 300000")...)}},
			pitfalls: []kit.Pitfall{
				{Name: "restart", Commands: []kit.Cmd{kit.AtLab("stop " + sentinel1), program.Sentinel(sentinel1)}},
				{Name: "flush", Commands: []kit.Cmd{cli(master, "flushall"), cli(sentinel1, monitor(master))}},
				monitorThen("typed-again-with-ttl", cli(master, "flushall"), cli(master, "set order 1042 ex 1000")),
				monitorThen("down-after-of-days", cli(sentinel2, "sentinel set mymaster down-after-milliseconds 1000000000")),
				monitorThen("retry-after-days", cli(sentinel3, "sentinel set mymaster failover-timeout 1000000000")),
				monitorThen("no-candidate", bar(replica), bar(third)),
			},
		},
		{
			name:    "replica-monitored",
			breaks:  onEach(forget, monitor(replica)),
			symptom: expectSentinelReports(sentinel1, "role-reported", "slave"),
			clue:    clue{replica, "set test 1", `READONLY`},
			repair:  onEach(forget, monitor(master)),
			others: []kit.Route{
				{Name: "promote-it", Commands: []kit.Cmd{promote, attach(master, replica), attach(third, replica)}},
			},
			pitfalls: []kit.Pitfall{
				{Name: "two-masters", Commands: []kit.Cmd{promote}},
				{Name: "writable", Commands: []kit.Cmd{cli(replica, "config set replica-read-only no")}},
				{Name: "one-sentinel", Commands: []kit.Cmd{cli(sentinel1, forget), cli(sentinel1, monitor(master))}},
			},
		},
		{
			name:    "no-election",
			breaks:  append(onEach("sentinel set mymaster quorum 4"), kit.AtLab("stop "+master)),
			symptom: replkit.SeesMasterDown(sentinel1),
			clue:    clue{sentinel1, "sentinel ckquorum mymaster", `NOQUORUM`},
			repair:  onEach("sentinel set mymaster quorum 2"),
			others: []kit.Route{{Name: "old-master", Commands: slices.Concat(
				[]kit.Cmd{program.Server(master), kit.AtLab("wait 5s")}, onEach("sentinel set mymaster quorum 3"),
			)}},
			pitfalls: []kit.Pitfall{
				{Name: "promote", Commands: []kit.Cmd{promote}},
				{Name: "only-restart", Commands: []kit.Cmd{program.Server(master)}},
			},
		},
	}
}

// completeWatchedGroup brings a dead node back as a replica, and gives all three nodes the key order.
func completeWatchedGroup(master kit.Role) expect.Action {
	return func(ctx context.Context, r *kit.Run) error {
		id := master.In(r)
		actions := []expect.Action{kit.Lines(kit.At(id, setMarked("order", "1042")))}
		for _, replica := range without(threeNodes(), id) {
			actions = append(actions,
				startUnlessRunning(replica),
				kit.Lines(kit.At(replica, slaveOf(id)), kit.At(replica, "config rewrite")),
				expect.Await(expect.Both(expect.Follows(replica, id), expect.Get(replica, "order", "1042"))))
		}
		return expect.Sequence(actions...)(ctx, r)
	}
}

// aboutNamedMaster returns a check of the node that all three sentinels give to clients.
func aboutNamedMaster(en, zh string, check func(master string) kit.Check) kit.Check {
	return expect.That(en, zh, func(ctx context.Context, r *kit.Run) (string, error) {
		master := ""
		for _, id := range threeSentinels() {
			named, err := namedWithoutProof(ctx, r, id)
			if err != nil {
				return "", err
			}
			if master != "" && named != master {
				return "", r.Errorf("sentinel-1 names %s, but %s names %s", "sentinel-1 给出 %s，%s 却给出 %s", master, id, named)
			}
			master = named
		}
		return check(master).Probe(ctx, r)
	}).In(failoverWithin)
}

// namedWithoutProof is like expect.ReportedMaster, for a check whose proof is what that master says.
func namedWithoutProof(ctx context.Context, r *kit.Run, sentinel string) (string, error) {
	var addr *redis.StringSliceCmd
	err := r.CallSentinel(sentinel, func(c *redis.SentinelClient) redis.Cmder {
		addr = c.GetMasterAddrByName(ctx, lab.MyMaster)
		return addr
	})
	if errors.Is(err, redis.Nil) {
		return "", r.Errorf("%s does not know %s", "%s 不认识 %s", sentinel, lab.MyMaster)
	} else if err != nil {
		return "", err
	}
	return expect.NodeAt(r, strings.Join(addr.Val(), ":")), nil
}

// expectOneMasterWithReplicas asks no sentinel, so that it also holds while the sentinels are wrong.
func expectOneMasterWithReplicas() kit.Check {
	return expect.That("one master runs, and the other running nodes, at least one, replicate it",
		"只有一个主节点，其他运行中的节点（至少一个）都在复制它",
		func(ctx context.Context, r *kit.Run) (string, error) {
			masters, err := leadingNodes(ctx, r)
			if err != nil {
				return "", err
			}
			others := runningOf(r, without(threeNodes(), masters...)...)
			if len(slices.Compact(masters)) != 1 || len(others) == 0 {
				return "", r.Errorf("not one master with replicas", "还不是一个主节点带着从节点")
			}
			return probeEach(ctx, r, others, func(id string) kit.Check { return expect.Follows(id, masters[0]) })
		}).In(failoverWithin)
}

func expectSentinelsCanAgree() kit.Check {
	return expect.That("each sentinel could start the next failover", "每个哨兵都能发起下一次故障转移",
		func(ctx context.Context, r *kit.Run) (string, error) {
			for _, id := range threeSentinels() {
				_, err := expect.Ask(ctx, r, id, "SENTINEL", "CKQUORUM", lab.MyMaster)
				if err != nil { // its text would name the cause
					return "", r.Errorf("%s couldn't", "%s 还不能", id)
				}
				r.Cite(ctx, "Quorum and failover authorization can be reached", "")
			}
			return "OK", findFailoverObstacle(ctx, r, threeSentinels())
		}).In(expect.GossipWithin)
}
