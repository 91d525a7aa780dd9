package documents

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/view"
	"redislab/node/redis/event"
)

func sentinelSays(names ...string) expect.Match {
	return func(e view.Event) bool {
		return e.Kind == view.EventSentinel && slices.Contains(names, e.Fields["name"])
	}
}

// expectSentinelFailover expects what the routes say of a failover: when it begins, who may lead it, and how it ends.
func expectSentinelFailover(old kit.Role) kit.Check {
	noticed := noticedInTime("master")
	return expect.Provided(expectSentinelsNameSuccessor(old), noticed, electedByTheRules(), followNewMaster(old)).
		Named("all sentinels name a new master, and its replicas follow it", "所有哨兵都给出新的主节点，从节点也改为复制它")
}

// noticedInTime expects the 3 s of the prose. They count from the last reply, or from the next ping. role is "master"
// or "slave", as in the event: another sentinel may only now notice what the last step has killed.
func noticedInTime(role string) kit.Check {
	isNotice := func(e view.Event) bool {
		return sentinelSays(event.SDown)(e) && strings.HasPrefix(e.Fields["payload"], role+" ")
	}
	return expect.Takes(isNotice, 1700*time.Millisecond, 4500*time.Millisecond)
}

// demotedInTime expects an old master to stay one for about ten seconds.
func demotedInTime() kit.Check {
	return expect.Takes(sentinelSays(event.ConvertToReplica), 5*time.Second, 25*time.Second)
}

// electedByTheRules expects a quorum for each o_down, one vote per sentinel and epoch, and a majority for each leader.
func electedByTheRules() kit.Check {
	c := expect.Condition(func(_ context.Context, r *kit.Run) error {
		voted := map[string]bool{} // by voter and epoch
		for _, e := range expect.Events(r, sentinelSays(event.ODown, event.VoteForLeader, event.ElectedLeader)) {
			payload := e.Fields["payload"]
			switch e.Fields["name"] {
			case event.ODown:
				if !hasQuorum(payload) {
					return r.Errorf("%s said o_down without its quorum", "%s 没有达到 quorum 就判定了客观下线", e.Node)
				}
			case event.VoteForLeader:
				_, epoch, _ := strings.Cut(payload, " ")
				if voted[e.Node+" "+epoch] {
					return r.Errorf("%s voted twice in epoch %s", "%s 在纪元 %s 投了两次票", e.Node, epoch)
				}
				voted[e.Node+" "+epoch] = true
			case event.ElectedLeader:
				votes, known := votesForLeader(r.Logs(r.Lab.MustNode(e.Node)))
				if known && 2*votes <= len(r.Lab.Sentinels()) {
					return r.Errorf("%s was elected without a majority", "%s 没有得到过半选票就当选了", e.Node)
				}
			}
		}
		return nil
	})
	c.Begin = expect.MarkTurn
	return c
}

// votesForLeader counts the votes that a sentinel had when it was last elected, its own included. Only its log has the
// order. known is false if the log no longer has that election, or if somebody forced the failover.
func votesForLeader(log []string) (votes int, known bool) {
	counted, isForced := 0, false
	for _, line := range log {
		switch {
		case strings.Contains(line, "user requested FAILOVER"):
			isForced = true
		case strings.Contains(line, event.TryFailover):
			counted = 1
		case strings.Contains(line, " voted for ") && counted > 0:
			counted++
		case strings.Contains(line, event.ElectedLeader):
			votes, known = counted, counted > 0 && !isForced
		}
	}
	return votes, known
}

// hasQuorum reads the end of the event +odown: "#quorum 2/2".
func hasQuorum(payload string) bool {
	var agreeing, quorum int
	_, counts, _ := strings.Cut(payload, "#quorum ")
	_, err := fmt.Sscanf(counts, "%d/%d", &agreeing, &quorum)
	return err == nil && agreeing >= quorum
}

// followNewMaster expects the named node to be a master, and the other running nodes but the old master to follow it.
func followNewMaster(old kit.Role) kit.Check {
	return expect.Condition(func(ctx context.Context, r *kit.Run) error {
		named, err := expect.ReportedMaster(ctx, r, sentinel1, lab.MyMaster)
		if err != nil {
			return err
		}
		follows := func(id string) kit.Check { return expect.Follows(id, named) }
		_, err = allOf(expectMaster(named), onRunning(without(threeNodes(), named, old.In(r)), follows)).Probe(ctx, r)
		return err
	})
}

// startsNoFailover expects that no sentinel has tried a failover in this step.
func startsNoFailover() kit.Check {
	c := expect.Condition(func(_ context.Context, r *kit.Run) error {
		e, found := expect.FirstEvent(r, sentinelSays(event.TryFailover))
		return expect.ErrorIf(r, found, "%s has begun a failover", "%s 发起了故障转移", e.Node)
	})
	c.Begin = expect.MarkTurn
	return c
}

// lostMajorityStep: two of four sentinels see the master die, and have a replica, but can't promote it. If the
// learner kills the master too early, its successor takes over the role.
func lostMajorityStep(master kit.Role) kit.Step {
	return kit.Step{
		Name:  "majority",
		Roles: []kit.Role{master},
		Needs: []kit.Need{
			expect.NoFaults, expect.Running(sentinel1, sentinel2), needKillableTogether(sentinel3, sentinel4),
			needMonitoring(master), needFourVoters,
		},
		Do:      bringBackReplica(master),
		Allowed: kit.Allow("no"),
		Answer:  expect.Answer("yes", expect.If(expectNoLeader(), "no")),
		Commands: []kit.Cmd{
			kit.AtLab("kill sentinel-3 sentinel-4"), kit.AtLab("kill " + master.String()),
		},
		Look: []kit.Cmd{cli(sentinel1, "sentinel ckquorum mymaster")},
		Checks: []kit.Check{
			expect.Provided(expectNoLeader(), expect.Down(master.String())).
				Named(master.String()+" is down for sentinel-1, but no leader is elected",
					"sentinel-1 判定 "+master.String()+" 已下线，但没有选出领头哨兵"),
			expect.Provided(expectNoQuorum(), expectBothDown(sentinel3, sentinel4)).
				Named("sentinel-3 and sentinel-4 are down, so sentinel-1 lacks a majority",
					"sentinel-3 和 sentinel-4 都已不在运行，sentinel-1 得不到多数"),
		},
	}
}

// expectNoQuorum cites the first sentence of a long refusal, which has the count.
func expectNoQuorum() kit.Check {
	refusal := expect.Fails(sentinel1, "NOQUORUM", "SENTINEL", "CKQUORUM", lab.MyMaster)
	return kit.Check{Within: expect.GossipWithin, Probe: func(ctx context.Context, r *kit.Run) (string, error) {
		seen, err := refusal.Probe(ctx, r)
		count, _, _ := strings.Cut(seen, ". ")
		r.Cite(ctx, count, "")
		return count, err
	}}
}

// needFourVoters is unmet once a sentinel has forgotten the dead ones, as it does with the master's name.
func needFourVoters(ctx context.Context, r *kit.Run) error {
	for _, id := range []string{sentinel1, sentinel2} {
		forgot := kit.Unmetf("%s no longer knows all three other sentinels", "%s 已不认识全部三个其他哨兵", id)
		knowsAll := expectSentinelReports(id, "num-other-sentinels", "3")
		if err := expect.Needed(knowsAll, forgot.Lasting(expect.GossipWithin))(ctx, r); err != nil {
			return err
		}
	}
	return nil
}

// bringBackReplica gives a running master a replica, if it has none.
func bringBackReplica(master kit.Role) expect.Action {
	return func(ctx context.Context, r *kit.Run) error {
		others := without(threeNodes(), master.In(r))
		if !isRunning(r, master.In(r)) || len(runningOf(r, others...)) > 0 {
			return nil
		}
		id := others[len(others)-1]
		if err := r.Lab.MustNode(id).Repair(ctx); err != nil {
			return err
		}
		attach := kit.Lines(kit.At(id, slaveOf(master.In(r))), kit.At(id, "config rewrite"))
		return expect.Sequence(attach, expect.Await(expect.Follows(id, master.In(r))))(ctx, r)
	}
}

// expectNoLeader watches sentinel-1 while it finds the master objectively down. An election takes less than a second,
// and simulated time also covers the next one, after a split vote.
func expectNoLeader() kit.Check {
	c := replkit.AboutMaster(sentinel1, lab.MyMaster, "", "",
		func(ctx context.Context, r *kit.Run, fields map[string]string) (string, error) {
			seen := "flags: " + fields["flags"]
			r.Cite(ctx, seen, "")
			watch := 3 * time.Second
			if r.Simulated() {
				watch = 15 * time.Second
			}
			return seen, expect.ErrorIf(r, flagAge(fields, "o_down") < watch,
				"the lab waits until it has been o_down for %s", "实验环境要等它客观下线满 %s", kit.Seconds(watch))
		})
	return c.In(reconfigureTime)
}

// runningLeaders returns the running masters. If they are dead, it returns the nodes that could replace them.
func runningLeaders(ctx context.Context, r *kit.Run) ([]string, error) {
	leaders, err := leadingNodes(ctx, r)
	return firstFilled(runningOf(r, leaders...), runningOf(r, threeNodes()...)), err
}

// forceFailoverTo replaces the master that the last step has left dead. Restarting that master could bring it back
// empty, and erase its replica's data.
func forceFailoverTo(successor kit.Role) expect.Action {
	return func(ctx context.Context, r *kit.Run) error {
		isNamed := expectAddressOf(successor)
		return r.Until(ctx, reconfigureTime, r.Expand(isNamed.Name.In(r.Lang)), func(ctx context.Context) error {
			named, err := expect.ReportedMaster(ctx, r, sentinel1, lab.MyMaster)
			if err != nil {
				return err
			}
			if isRunning(r, named) {
				kit.Key[string](successor.Name).Set(r, named) // the sentinel may have had two replicas to choose from
				return nil
			}
			_, err = expect.Ask(ctx, r, sentinel1, "SENTINEL", "FAILOVER", lab.MyMaster) // refused while one is under way
			return cmp.Or(err, r.Errorf("no failover yet", "还没有发生故障转移"))
		})
	}
}
