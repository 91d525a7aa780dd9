package documents

import (
	"context"
	"slices"

	"redislab/exercises/internal/program"
	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
)

func deployedSentinels() []string { return append(threeSentinels(), sentinel4) }

// deployDiagnosis: the master is dead, and four sentinels don't replace it.
//
// A huge down-after-milliseconds is not among the faults. A sentinel that notices the master's death late considers
// all replicas too stale, so the right repair would bring no failover.
func deployDiagnosis() []kit.Step {
	master := kit.Role{Name: "dead-master", Default: node2, Candidates: runningLeaders, Follows: true}
	watched := watchedMasterRole()
	base := kit.Step{
		Roles: []kit.Role{watched, master},
		Needs: []kit.Need{
			expect.NoFaults, needStartableSentinels, expect.Running(master.String(), sentinel1, sentinel2),
			needMonitoring(watched),
		},
		Do:   expect.Sequence(forceFailoverTo(master), restoreDeployment(master), awaitDeploymentReady(master)),
		Look: []kit.Cmd{cli(sentinel1, "sentinel master mymaster")},
		Checks: []kit.Check{
			expectDeployedSuccessor(master), expectDeployedSentinelsReady(),
		},
	}
	return diagnosis(safeEnd{isDiagnosis: true}.of(base), deployFaults(master.String())...)
}

func deployFaults(master string) []fault {
	kill, symptom := kit.AtLab("kill "+master), replkit.SeesMasterDown(sentinel1)
	noQuorum := clue{sentinel1, "sentinel ckquorum mymaster", `NOQUORUM`}
	setQuorum := func(quorum string) []kit.Cmd { return replkit.SetQuorum(quorum, deployedSentinels()...) }
	monitor := func(sentinel string) kit.Cmd {
		return cli(sentinel, "sentinel monitor mymaster {host:"+master+"} {port:"+master+"} 2")
	}
	force := []kit.Cmd{cli(sentinel1, "sentinel failover mymaster"), kit.AtLab("wait 10s")}
	forced := func(repair ...kit.Cmd) []kit.Route {
		return []kit.Route{{Name: "force-then-repair", Commands: slices.Concat(force, repair)}}
	}
	inVain := func(name string, cmds ...kit.Cmd) []kit.Pitfall {
		return []kit.Pitfall{
			{Name: name, Commands: cmds},
			{Name: "only-force", Commands: force},
			{Name: "start-master", Commands: []kit.Cmd{program.Server(master)}},
		}
	}
	waitForDays := cli(sentinel4, "sentinel set mymaster down-after-milliseconds 1000000000")
	lowerQuorum := replkit.SetQuorum("1", sentinel1)
	return []fault{
		{
			name:    "quorum-of-five",
			breaks:  append(setQuorum("5"), kill),
			symptom: symptom, clue: noQuorum,
			repair: setQuorum("2"),
			others: forced(setQuorum("3")...),
			pitfalls: append(inVain("only-one-sentinel", replkit.SetQuorum("2", sentinel1)...),
				kit.Pitfall{Name: "down-after-of-days", Commands: slices.Concat(force, setQuorum("2"), []kit.Cmd{waitForDays})}),
		},
		{
			name:    "half-are-dead",
			breaks:  []kit.Cmd{kit.AtLab("kill sentinel-2 sentinel-3"), kill},
			symptom: symptom, clue: noQuorum,
			repair:   []kit.Cmd{program.Sentinel(sentinel2), program.Sentinel(sentinel3)},
			others:   forced(kit.AtLab("restart sentinel-3"), kit.AtLab("restart sentinel-2")),
			pitfalls: inVain("lower-quorum", lowerQuorum...),
		},
		{
			name: "half-monitor-nothing",
			breaks: []kit.Cmd{
				kit.At(sentinel2, "sentinel remove mymaster"), kit.At(sentinel4, "sentinel remove mymaster"), kill,
			},
			symptom:  symptom,
			clue:     clue{sentinel2, "sentinel master mymaster", `No such master`},
			repair:   []kit.Cmd{monitor(sentinel2), monitor(sentinel4)},
			others:   forced(monitor(sentinel4), monitor(sentinel2)),
			pitfalls: inVain("only-one-sentinel", monitor(sentinel2)),
		},
	}
}

// restoreDeployment starts what the lab has left dead. It attaches the replicas itself, which is faster than the
// sentinels are.
func restoreDeployment(master kit.Role) expect.Action {
	return func(ctx context.Context, r *kit.Run) error {
		all := slices.Concat(threeNodes(), deployedSentinels())
		for _, id := range without(all, runningOf(r, all...)...) {
			if err := r.Lab.MustNode(id).Repair(ctx); err != nil {
				return err
			}
		}
		var cmds []kit.Cmd
		for _, id := range without(threeNodes(), master.In(r)) {
			cmds = append(cmds, kit.At(id, slaveOf(master.In(r))), kit.At(id, "config rewrite"))
		}
		return kit.Lines(cmds...)(ctx, r)
	}
}

// awaitDeploymentReady waits until a failover would work, so that the fault is its only obstacle.
func awaitDeploymentReady(master kit.Role) expect.Action {
	return func(ctx context.Context, r *kit.Run) error {
		var waits []expect.Action
		for _, id := range without(threeNodes(), master.In(r)) {
			waits = append(waits, expect.Await(expect.Follows(id, master.In(r)).In(reconfigureTime)))
		}
		for _, id := range deployedSentinels() {
			waits = append(waits,
				expect.Await(replkit.ReachesBothReplicas(id)), expect.Await(replkit.ReachesQuorum(id)))
		}
		return expect.Sequence(waits...)(ctx, r)
	}
}

// deployedSuccessor returns the master that sentinel-1 names, unless that is still the old one.
func deployedSuccessor(ctx context.Context, r *kit.Run, old kit.Role) (string, error) {
	named, err := namedWithoutProof(ctx, r, sentinel1)
	if err != nil {
		return "", err
	}
	return named, expect.ErrorIf(r, named == old.In(r), "no failover yet", "还没有发生故障转移")
}

func expectDeployedSuccessor(old kit.Role) kit.Check {
	return expect.That("the sentinels name a new master, and it has a replica", "哨兵给出了新的主节点，且它有从节点",
		func(ctx context.Context, r *kit.Run) (string, error) {
			successor, err := deployedSuccessor(ctx, r, old)
			if err != nil {
				return "", err
			}
			if seen, err := expect.Role(successor, "master").Probe(ctx, r); err != nil {
				return seen, err
			}
			r.NextClause(ctx)
			for _, id := range runningOf(r, without(threeNodes(), successor)...) {
				if _, err := expect.Follows(id, successor).Probe(ctx, r); err == nil {
					return r.Say("%s replicates %s", "%s 复制 %s", id, successor), nil
				}
			}
			return "", r.Errorf("%s has no replica yet", "%s 还没有从节点", successor)
		}).In(failoverWithin)
}

func expectDeployedSentinelsReady() kit.Check {
	return expect.That("each of the four sentinels could lead the next failover", "四个哨兵都有条件主持下一次故障转移",
		func(ctx context.Context, r *kit.Run) (string, error) {
			master, err := namedWithoutProof(ctx, r, sentinel1)
			if err != nil {
				return "", err
			}
			for _, id := range deployedSentinels() {
				named, err := namedWithoutProof(ctx, r, id)
				if err == nil {
					_, err = replkit.ReachesQuorum(id).Probe(ctx, r)
				}
				if err != nil || named != master {
					return "", r.Errorf("%s couldn't", "%s 还做不到", id)
				}
				r.Cite(ctx, "", "")
			}
			if err := findFailoverObstacle(ctx, r, deployedSentinels()); err != nil {
				return "", err
			}
			return r.Say("all four reach a quorum and a majority", "四个哨兵都能达到 quorum 和多数"), nil
		}).In(reconfigureTime)
}
