package documents

import (
	"context"
	"slices"
	"time"

	"redislab/exercises/internal/program"
	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/message"
)

// quickDownAfter is the down-after-milliseconds that the prose of the third and the fourth document states.
const quickDownAfter = "3000"

// sentinelMessagesLesson: the learner reads what sentinels say to the nodes and to each other.
func sentinelMessagesLesson() kit.Exercise {
	master := watchedMasterRole()
	return kit.Exercise{
		ID: SentinelMessagesID, Chapter: ChapterID,
		Needs:     []backend.Capability{backend.CanFault},
		Topology:  sentinelsWithDefaults,
		ExtraTime: failoverWithin,
		Begin:     program.Unstarted("sentinel", threeSentinels()...),
		Steps:     slices.Concat(discoveryMessageSteps(master), failoverMessageSteps(master)),
	}
}

func discoveryMessageSteps(master kit.Role) []kit.Step {
	id := master.String()
	needs := slices.Concat([]kit.Need{expect.NoFaults}, watchedGroupNeeds(master), []kit.Need{needQuorumOfTwo})
	hellos := sentinelRhythm{command: "publish", period: 2 * time.Second}
	monitor := program.Append("sentinel-$i/sentinel.conf", "sentinel monitor mymaster {host:"+id+"} {port:"+id+"} 2")
	return []kit.Step{
		{
			Name:     "links",
			Roles:    []kit.Role{master},
			Needs:    needs,
			Commands: []kit.Cmd{program.Each(3, monitor), program.Sentinel(sentinel1)},
			Look:     []kit.Cmd{cli(id, "client list | grep name=sentinel")},
			Messages: []kit.Messages{
				kit.See(message.Connect).From(sentinel1).To(id).First(3),
				kit.See(message.Info).Of(sentinel1, id).First(2),
			},
			Checks: []kit.Check{
				expectBothLinks(sentinel1, id),
				expectSentinelReports(sentinel1, "num-slaves", "2").
					Named("sentinel-1 has found 2 replicas", "sentinel-1 发现了 2 个从节点"),
			},
		},
		{
			Name:     "hello",
			Roles:    []kit.Role{master},
			Needs:    slices.Concat(needs, []kit.Need{expect.Running(sentinel1)}),
			Do:       hellos.count(master),
			Commands: []kit.Cmd{program.Sentinel(sentinel2), program.Sentinel(sentinel3)},
			Messages: []kit.Messages{
				kit.See(message.Hello).From(sentinel2).To(id).First(1),
				kit.See(message.Connect).From(sentinel1).To(sentinel2).First(1),
			},
			Checks: []kit.Check{
				expect.Provided(onEverySentinel("num-other-sentinels", "2"), hellos.isOnTime(), sentinelsAreLinked()),
			},
		},
	}
}

// needQuorumOfTwo needs the running sentinels to have the quorum that the prose states.
func needQuorumOfTwo(ctx context.Context, r *kit.Run) error {
	for _, id := range runningOf(r, threeSentinels()...) {
		unmet := kit.Unmetf("this lab needs a quorum of 2 on %s", "这个实验需要 %s 的 quorum 为 2", id).
			RepairedBy(cli(id, "sentinel set mymaster quorum 2"))
		if err := expect.Needed(expectSentinelReports(id, "quorum", "2"), unmet)(ctx, r); err != nil {
			return err
		}
	}
	return nil
}

func failoverMessageSteps(master kit.Role) []kit.Step {
	victim, returning := watchedVictimRole(master), returningVictimRole(master)
	id := victim.String()
	pings := sentinelRhythm{command: "ping", period: time.Second}
	stillUp := expectSentinelReports(sentinel2, "flags", "master").
		Named("sentinel-2 still considers the master up", "sentinel-2 仍认为主节点在线")
	return []kit.Step{
		{
			Name:  "opinion",
			Roles: []kit.Role{master},
			Needs: slices.Concat(
				[]kit.Need{cutBetween(sentinel1, master.String()).needNoOtherFault},
				watchedGroupNeeds(master),
				[]kit.Need{expect.Running(threeSentinels()...), needQuorumOfTwo},
			),
			Do:       expect.Sequence(shortenDownAfter, pings.count(master)),
			Allowed:  kit.Allow("stays"),
			Answer:   expect.Answer("failover", expect.If(stillUp, "stays")),
			Commands: []kit.Cmd{kit.AtLab("cut " + sentinel1 + " " + master.String())},
			Messages: []kit.Messages{kit.See(message.Opinion).Of(sentinel1, sentinel2).First(2)},
			Checks: []kit.Check{
				expect.Provided(expectOnlySubjectivelyDown(sentinel1), noticedInTime("master"), pings.isOnTime()), stillUp,
			},
		},
		{
			Name:     "elect",
			Roles:    []kit.Role{master, victim},
			Needs:    append([]kit.Need{cutBetween(sentinel1, id).needNoOtherFault}, watchedFailoverNeeds(master, victim)...),
			Do:       expect.Sequence(shortenDownAfter, shortenFailovers, reconnectFirstSentinel(victim)),
			Commands: []kit.Cmd{kit.AtLab("kill " + id)},
			Messages: []kit.Messages{
				kit.See(message.LeaderVote),
				kit.See(message.Promote).First(1),
				kit.See(message.Repoint).First(1),
			},
			Checks: []kit.Check{
				expect.Both(expectSentinelFailover(victim), expect.Down(id)).
					Named(id+" is down, and all sentinels name a new master", id+" 已不在运行，所有哨兵都给出新的主节点"),
			},
		},
		{
			Name:  "return",
			Roles: []kit.Role{master, returning},
			Needs: slices.Concat(
				[]kit.Need{expect.NoFaults}, watchedFailoverNeeds(master, victim), []kit.Need{needSuccessor(victim, master)},
			),
			Commands: []kit.Cmd{program.Server(id)},
			Messages: []kit.Messages{kit.See(message.Repoint).To(id).First(1)},
			Checks: []kit.Check{
				expect.Provided(expect.Follows(id, master.String()).In(failoverWithin), demotedInTime()),
			},
		},
	}
}

func shortenDownAfter(ctx context.Context, r *kit.Run) error {
	for _, id := range threeSentinels() {
		_, err := expect.Ask(ctx, r, id, "SENTINEL", "SET", lab.MyMaster, "down-after-milliseconds", quickDownAfter)
		if err != nil {
			return err
		}
	}
	return nil
}

// reconnectFirstSentinel heals the learner's cut, and waits until sentinel-1 hears from the master again.
func reconnectFirstSentinel(master kit.Role) expect.Action {
	return func(ctx context.Context, r *kit.Run) error {
		if err := r.Lab.Do(ctx, "heal"); err != nil {
			return err
		}
		if !isRunning(r, master.In(r)) {
			return nil
		}
		return expect.Await(expectSentinelReports(sentinel1, "flags", "master"))(ctx, r)
	}
}

// expectSentinelReports expects a value in one sentinel's reply to SENTINEL MASTER.
func expectSentinelReports(sentinel, field, want string) kit.Check {
	return replkit.AboutMaster(sentinel, lab.MyMaster,
		sentinel+" reports "+field+" "+want, sentinel+" 报告 "+field+" 为 "+want,
		func(ctx context.Context, r *kit.Run, fields map[string]string) (string, error) {
			seen := field + ": " + fields[field]
			r.Cite(ctx, seen, "")
			return seen, expect.ErrorIf(r, fields[field] != want, "not %s", "不是 %s", want)
		}).In(expect.GossipWithin)
}
