package documents

import (
	"context"
	"slices"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/message"
)

const sentinel4 = "sentinel-4"

// deployLesson: four sentinels lose a replica, the master, and then their majority.
func deployLesson() kit.Exercise {
	return kit.Exercise{
		ID: DeployID, Chapter: ChapterID,
		Topology: func() lab.Topology {
			return lab.Sentinel(4, 2,
				lab.Set("quorum", "2"), lab.Set("down-after-milliseconds", "3000"), lab.Set("failover-timeout", "5000"))
		},
		Steps: deploySteps(),
	}
}

func deploySteps() []kit.Step {
	master := watchedMasterRole()
	replica := roleToKill("replica", node3, func(r *kit.Run) []string { // not a master that was killed and replaced
		return runningOf(r, without(threeNodes(), master.In(r))...)
	})
	victim := roleToKill("victim", node1, func(r *kit.Run) []string { return []string{master.In(r)} })
	needSurvivor := func(ctx context.Context, r *kit.Run) error {
		return expect.Running(without(threeNodes(), replica.In(r), victim.In(r))...)(ctx, r)
	}
	watching := func(more ...kit.Need) []kit.Need {
		sentinels := expect.Running(sentinel1, sentinel2, sentinel3, sentinel4)
		return slices.Concat([]kit.Need{expect.NoFaults, sentinels}, more, []kit.Need{needMonitoring(master)})
	}
	stillLeads := expect.Role(master.String(), "master")
	return []kit.Step{
		{
			Name:    "replica-dies",
			Roles:   []kit.Role{master, replica},
			Needs:   watching(needOthersRunning(replica.String()), needOneMaster(master.String(), reconfigureTime)),
			Allowed: kit.Allow("mark"),
			Answer:  expect.Answer("promote", expect.If(stillLeads, "mark")),
			Commands: []kit.Cmd{
				kit.AtLab("kill " + replica.String()),
				kit.AtLab("wait 5s"),
				cli(sentinel1, "sentinel replicas mymaster | grep s_down"),
			},
			Checks: []kit.Check{
				expect.Down(replica.String()), expect.Provided(expectReplicaMarkedDown(replica), noticedInTime("slave")),
				expect.Provided(stillLeads, startsNoFailover()),
			},
		},
		{
			Name:     "master-dies",
			Roles:    []kit.Role{master, replica, victim},
			Needs:    watching(needSurvivor, needPromotableReplica(master)),
			Commands: []kit.Cmd{kit.AtLab("kill " + victim.String())},
			Messages: []kit.Messages{kit.See(message.Promote).First(1)},
			Checks:   []kit.Check{expect.Down(victim.String()), expectSentinelFailover(victim)},
		},
		sentinelRoutineStep([]kit.Role{master}, watching()),
		lostMajorityStep(master),
	}
}

// roleToKill follows its candidates until its node is down.
func roleToKill(name, usual string, candidates func(*kit.Run) []string) kit.Role {
	role := kit.Role{Name: name, Default: usual, Follows: true}
	role.Candidates = func(_ context.Context, r *kit.Run) ([]string, error) {
		taken := kit.Key[string](name).Or(r, "")
		if taken != "" && !isRunning(r, taken) {
			return nil, nil
		}
		return candidates(r), nil
	}
	return role
}

func expectReplicaMarkedDown(replica kit.Role) kit.Check {
	name := kit.Textf("sentinel-1 marks %s as s_down", "sentinel-1 把 %s 标记为 s_down", replica.String())
	return expect.That(name.En, name.Zh, func(ctx context.Context, r *kit.Run) (string, error) {
		replicas, err := expect.SentinelReplicas(ctx, r, sentinel1, lab.MyMaster)
		if err != nil {
			return "", err
		}
		fields := replicas[replica.In(r)]
		seen := "flags: " + fields["flags"]
		r.Cite(ctx, seen, r.Say("%s's entry", "%s 那一项", replica.In(r)))
		if expect.HasFlag(fields, "o_down") {
			return seen, r.Errorf("only a master can be o_down", "只有主节点才会被判定为客观下线")
		}
		return seen, expect.ErrorIf(r, !expect.HasFlag(fields, "s_down"), "not s_down yet", "还没有主观下线")
	}).In(expect.GossipWithin)
}
