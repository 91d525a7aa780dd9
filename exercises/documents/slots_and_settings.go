package documents

import (
	"context"
	"errors"
	"slices"
	"strings"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/view"
)

// SlotsAndSettingsID is the ID of the lesson for the second document's first two sections.
const SlotsAndSettingsID = ChapterID + "/slots-and-settings"

const allowReadsDirective = "cluster-allow-reads-when-down"

// slotsAndSettingsLesson: the learner meets the limits of a running cluster, and loses a whole shard.
func slotsAndSettingsLesson() kit.Exercise {
	master := clusterkit.OwnerRole("hello-master", node1, view.SlotOf("hello"))
	return kit.Exercise{
		ID: SlotsAndSettingsID, Chapter: ChapterID,
		Topology: func() lab.Topology { return clusterkit.WithGossipTimeout(lab.Cluster(shardCount, 1)) },
		Steps:    append(slotLimitSteps(master), clusterSettingSteps(master)...),
	}
}

func slotLimitSteps(master kit.Role) []kit.Step {
	id := master.String()
	refusesTwoSlots := expect.Fails(id, "CROSSSLOT", "MGET", "hello", "bar")
	inTransaction := triedBefore("transaction", tryTwoSlotsInTransaction(id, "hello", "bar"))
	isRefused := expect.Provided(expect.RefusedByAny("CROSSSLOT"), inTransaction)
	shareSlot := expect.Provided(expectStoredTogether("hello", "{hello}bar"), expectHashed("hello", "hello", "{hello}bar"),
		expectSlotByCRC("bar"))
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
			Checks: []kit.Check{
				remarking(isRefused, "a transaction too", "事务也一样"),
				remarking(expect.Provided(shareSlot, expect.Fails(id, "ERR", "SELECT", "1")),
					"SELECT 1 is refused", "SELECT 1 被拒绝"),
			},
		},
	}
}

func clusterSettingSteps(master kit.Role) []kit.Step {
	const coverage, allowReads = clusterkit.FullCoverageDirective, allowReadsDirective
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
			Name:  "settings",
			Roles: []kit.Role{master},
			Needs: append(healthyCluster(), needSetting(barrier, "1")),
			Look:  []kit.Cmd{kit.At(id, "config get "+factor), kit.At(id, "config get "+barrier)},
			Checks: []kit.Check{
				expectOldName(id, factor, clusterkit.ValidityFactorDirective), expect.Config(id, barrier, "1"),
			},
		},
		{
			Name:     "shard",
			Roles:    roles,
			Needs:    append(clusterkit.Needs(shard.needOthers), needSetting(coverage, "yes"), needSetting(allowReads, "no")),
			Do:       shard.saveNodesFile,
			Allowed:  kit.Allow("nothing"),
			Answer:   answerWhatIsServed(master),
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
			Checks: []kit.Check{expect.Config(id, coverage, "no"), expectServesAlone(id)},
		},
	}
}

// expectOldName expects CONFIG GET to know a setting by the name that the document uses.
func expectOldName(node, old, current string) kit.Check {
	name := kit.Textf("%s has the setting %s", "%s 有配置项 %s", node, old)
	return expect.That(name.En, name.Zh, func(ctx context.Context, r *kit.Run) (string, error) {
		want, err := expect.ConfigValue(ctx, r, node, current)
		if err != nil {
			return "", err
		}
		return expect.Config(node, old, want).Probe(ctx, r)
	})
}

// answerWhatIsServed tries a read and a write while a shard is lost. If both are refused, it also tries the exception
// that the explanation names.
func answerWhatIsServed(master kit.Role) func(context.Context, *kit.Run) (string, error) {
	return func(ctx context.Context, r *kit.Run) (string, error) {
		id := master.In(r)
		reads, readErr := isServed(ctx, r, id, "GET", "hello")
		writes, writeErr := isServed(ctx, r, id, "DEL", "{hello}no-such-key")
		switch err := errors.Join(readErr, writeErr); {
		case err != nil:
			return "", err
		case writes:
			return "all", nil
		case reads:
			return "reads", nil
		}
		return "nothing", tryReadsWhenDown(context.WithoutCancel(ctx), r, id)
	}
}

func isServed(ctx context.Context, r *kit.Run, node string, args ...string) (bool, error) {
	reply, err := expect.Send(ctx, r, node, args...)
	return !strings.HasPrefix(reply.Text, "CLUSTERDOWN"), err
}

// tryReadsWhenDown allows reads for a moment. It takes another master than the step's, whose needs forbid that setting.
func tryReadsWhenDown(ctx context.Context, r *kit.Run, except string) error {
	l, err := clusterkit.ReadLayout(ctx, r)
	others := runningOf(r, without(l.Masters(), except)...)
	if err != nil || len(others) == 0 {
		return err
	}
	id := others[0]
	before, err := expect.ConfigValue(ctx, r, id, allowReadsDirective)
	if err != nil {
		return err
	}
	set := func(value string) error {
		return clusterkit.SendHidden(ctx, r, id, "config set "+allowReadsDirective+" "+value)
	}
	setErr := set("yes")
	reads, readErr := isServed(ctx, r, id, "GET", keyOfMaster(l, id))
	if err := errors.Join(setErr, readErr, set(before)); err != nil {
		return err
	}
	return expect.ErrorIf(r, !reads, "%s refuses reads despite %s yes", "%s 在 %s yes 下仍拒绝读请求", id, allowReadsDirective)
}

// expectServesAlone expects a master to have the learner's write, while masters that require full coverage stay down.
func expectServesAlone(master string) kit.Check {
	c := expect.Get(master, "hello", "again")
	others := aboutLayout(func(ctx context.Context, r *kit.Run, l clusterkit.Layout) (string, error) {
		return probeEach(ctx, r, runningOf(r, l.Masters()...), expectDownIfStrict)
	})
	return remarking(expect.Provided(c, others), "other masters need the setting too", "其他主节点也要设置")
}

// lostShard is the master of the last slot with its replica, which the learner kills together.
type lostShard struct{ master, replica kit.Role }

func newLostShard() lostShard {
	master := clusterkit.OwnerRole("lost-master", node3, view.SlotCount-1)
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

// saveNodesFile has the master write the file that a later step reads. Until then, that may be the one from the lab.
func (s lostShard) saveNodesFile(ctx context.Context, r *kit.Run) error {
	if !isRunning(r, s.master.In(r)) {
		return nil
	}
	return clusterkit.SendHidden(ctx, r, s.master.In(r), "cluster saveconfig")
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
