package documents

import (
	"context"
	"slices"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

// SlotsAndSettingsID is the ID of the lesson for the second document's first two sections.
const SlotsAndSettingsID = ChapterID + "/slots-and-settings"

// slotsAndSettingsLesson: the learner meets the limits of a running cluster, and loses a whole shard.
func slotsAndSettingsLesson() kit.Exercise {
	master := clusterkit.OwnerRole("hello-master", node1, lab.SlotOf("hello"))
	return kit.Exercise{
		ID: SlotsAndSettingsID, Chapter: ChapterID,
		Topology: func() lab.Topology { return clusterkit.WithGossipTimeout(lab.Cluster(shardCount, 1)) },
		Steps:    append(slotLimitSteps(master), clusterSettingSteps(master)...),
	}
}

func slotLimitSteps(master kit.Role) []kit.Step {
	id := master.String()
	refusesTwoSlots := expect.Fails(id, "CROSSSLOT", "MGET", "hello", "bar")
	return []kit.Step{
		{
			Name:    "batch",
			Roles:   []kit.Role{master},
			Needs:   healthyCluster(),
			Allowed: kit.Allow("refused"),
			Answer:  expect.Answer("works", expect.If(refusesTwoSlots, "refused")),
			Commands: []kit.Cmd{
				kit.At(id, "mset hello world bar 1"), kit.At(id, "mset hello world {hello}bar 1"), cli(id, "select 1"),
			},
			Checks: []kit.Check{expect.RefusedByAny("CROSSSLOT"), clusterkit.Stored("hello"), clusterkit.Stored("{hello}bar")},
		},
	}
}

func clusterSettingSteps(master kit.Role) []kit.Step {
	const coverage, allowReads = clusterkit.FullCoverageDirective, "cluster-allow-reads-when-down"
	const factor, barrier = "cluster-slave-validity-factor", clusterkit.MigrationBarrierDirective
	id, shard := master.String(), newLostShard()
	roles := []kit.Role{master, shard.master, shard.replica}
	needSetting := func(name, value string) kit.Need {
		changed := kit.Unmetf("this step needs %s %s on %s", "这一步需要 %[3]s 设置 %[1]s %[2]s", name, value, id)
		return expect.Needed(expect.Config(id, name, value), changed.RepairedBy(cli(id, "config set "+name+" "+value)))
	}
	withoutShard := clusterkit.Needs(shard.needOthers, shard.needDead)
	refusesReads := expect.Fails(id, "CLUSTERDOWN", "GET", "hello").In(clusterkit.ElectionTimeout)
	return []kit.Step{
		{
			Name:   "settings",
			Roles:  []kit.Role{master},
			Needs:  append(healthyCluster(), needSetting(barrier, "1")),
			Look:   []kit.Cmd{kit.At(id, "config get "+factor), kit.At(id, "config get "+barrier)},
			Checks: []kit.Check{expect.Config(id, barrier, "1")},
		},
		{
			Name:     "shard",
			Roles:    roles,
			Needs:    append(clusterkit.Needs(shard.needOthers), needSetting(coverage, "yes"), needSetting(allowReads, "no")),
			Allowed:  kit.Allow("nothing"),
			Answer:   expect.Answer("reads", expect.If(refusesReads, "nothing")),
			Commands: []kit.Cmd{shard.kill(), kit.AtLab("wait 7s"), kit.At(id, "get hello")},
			Checks: []kit.Check{
				expectBothDown(shard.master.String(), shard.replica.String()), expectFailed(id, shard.master), refusesReads,
			},
		},
		clusterRoutineStep(id, expectFailed(id, shard.master), roles, withoutShard),
		clusterFilesStep(id, shard.master, roles, withoutShard),
		{
			Name:  "coverage",
			Roles: roles,
			Needs: withoutShard,
			Commands: []kit.Cmd{ // a master that has just been restored refuses writes for 2 s
				kit.At(id, "config set "+coverage+" no"), kit.AtLab("wait 3s"), kit.At(id, "set hello again"),
			},
			Checks: []kit.Check{expect.Config(id, coverage, "no"), expect.Get(id, "hello", "again")},
		},
	}
}

// lostShard is the master of the last slot with its replica, which the learner kills together.
type lostShard struct{ master, replica kit.Role }

func newLostShard() lostShard {
	master := clusterkit.OwnerRole("lost-master", node3, lab.SlotCount-1)
	replica := clusterkit.Role("lost-replica", node4, func(r *kit.Run, l clusterkit.Layout) []string {
		down := without(l.Members, l.Where(l.Runs)...)
		return firstFilled(l.Replicas(master.In(r)), without(down, master.In(r)))
	})
	return lostShard{master, replica}
}

func (s lostShard) nodes(r *kit.Run) []string { return []string{s.replica.In(r), s.master.In(r)} }

func (s lostShard) kill() kit.Cmd {
	return kit.AtLab("kill " + s.replica.String() + " " + s.master.String())
}

// needOthers needs a cluster in which only nodes of the shard are down.
func (s lostShard) needOthers(ctx context.Context, r *kit.Run, l clusterkit.Layout) error {
	if err := expect.Running(without(sixNodes(), s.nodes(r)...)...)(ctx, r); err != nil {
		return err
	}
	if l.Runs(s.master.In(r)) && l.Runs(s.replica.In(r)) {
		return clusterkit.HealthyExcept(s.master)(ctx, r, l)
	}
	return needKillableTogether(s.replica.In(r), s.master.In(r))(ctx, r)
}

func (s lostShard) needDead(_ context.Context, r *kit.Run, l clusterkit.Layout) error {
	nodes := s.nodes(r)
	i := slices.IndexFunc(nodes, l.Runs)
	if i < 0 {
		return nil
	}
	return kit.Unmetf("%s runs, but this step needs its whole shard down", "%s 在运行，但这一步需要它所在的分片全部宕机", nodes[i]).
		RepairedBy(kit.AtLab("kill " + nodes[i]))
}
