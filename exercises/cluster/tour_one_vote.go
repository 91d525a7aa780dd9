package cluster

import (
	"context"
	"slices"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab/view"
)

// tourOneVoteStep comes last, because it leaves the cluster down.
func tourOneVoteStep() kit.Step {
	first := clusterkit.Fixed(clusterkit.OwnerRole("first-lost", node1, clusterkit.FirstSlot1))
	second := clusterkit.Fixed(clusterkit.OtherMasterRole("second-lost", node2, first))
	survivor := clusterkit.Fixed(clusterkit.Role("survivor", node4, func(r *kit.Run, l clusterkit.Layout) []string {
		return slices.DeleteFunc(l.Masters(), func(id string) bool { return id == first.In(r) || id == second.In(r) })
	}))
	candidate := clusterkit.Fixed(clusterkit.ReplicaRole("candidate", node5, first))
	return kit.Step{
		Name:    "one-vote",
		Roles:   []kit.Role{first, second, survivor, candidate},
		Needs:   clusterkit.Needs(needOneVoter(survivor, candidate, first, second)),
		Allowed: kit.Allow("no"),
		Answer:  expect.AnswerWhen("living", "no", clusterkit.IsMaster(candidate.String())),
		Commands: []kit.Cmd{
			kit.AtLab("kill " + first.String() + " " + second.String()),
			kit.At(candidate.String(), "CLUSTER FAILOVER FORCE"),
		},
		Look:   []kit.Cmd{kit.At(survivor.String(), "CLUSTER NODES")},
		Checks: []kit.Check{expectOneVoteInVain(candidate.String()), expectOnlySuspected(survivor, first, second)},
	}
}

// needOneVoter needs three masters, of which only the lost ones may be down, and the candidate as a replica.
func needOneVoter(survivor, candidate, first, second kit.Role) clusterkit.Rule {
	return func(ctx context.Context, r *kit.Run, l clusterkit.Layout) error {
		if err := expect.Running(survivor.In(r), candidate.In(r))(ctx, r); err != nil {
			return err
		}
		masters := []string{first.In(r), second.In(r), survivor.In(r)}
		if !slices.Equal(slices.Sorted(slices.Values(l.Masters())), slices.Sorted(slices.Values(masters))) {
			return kit.Unmetf("this step needs %s, %s and %s as the only masters", "这一步需要主节点恰好是 %s、%s 和 %s",
				first, second, survivor).Lasting(clusterkit.CommandTime)
		}
		if l.MasterOf(candidate.In(r)) != first.In(r) {
			return kit.Unmetf("%s doesn't replicate %s", "%s 没有复制 %s", candidate, first).
				RepairedBy(program.Replicate(candidate.In(r), first.In(r))).Lasting(clusterkit.CommandTime)
		}
		if !l.Runs(first.In(r)) && l.Runs(second.In(r)) { // the step's line would fail at the first
			return kit.Unmetf("%s is down, but %s still runs", "%s 已宕机，但 %s 还在运行", first, second).
				RepairedBy(kit.AtLab("kill " + second.In(r))).Lasting(clusterkit.CommandTime / 4)
		}
		return nil
	}
}

func expectOnlySuspected(survivor, first, second kit.Role) kit.Check {
	suspects := func(node string) kit.Check { return expect.Considers(survivor.String(), node, view.HealthPFail) }
	name := kit.Textf("%s and %s are down, but %s only suspects them", "%s 和 %s 都已不在运行，但 %s 只是怀疑它们下线",
		first.String(), second.String(), survivor.String())
	return expect.Provided(expect.OfRole(first, suspects),
		expect.OfRole(second, suspects), expect.Down(first.String()), expect.Down(second.String()),
		expect.ClusterInfo(survivor.String(), "cluster_state", "fail"), hasHadTimeToAgree(),
	).Named(name.En, name.Zh)
}

// hasHadTimeToAgree waits for a round of gossip after the suspicion, where waiting costs nothing.
func hasHadTimeToAgree() kit.Check {
	return expect.Condition(func(_ context.Context, r *kit.Run) error {
		kills := clusterkit.EventsOfKind(r, view.EventKilled, "")
		isRecent := len(kills) > 0 && r.Lab.Clock().Now().Sub(kills[len(kills)-1].At) < 2*tourNodeTimeout
		return expect.ErrorIf(r, isRecent && r.Simulated(), "the nodes still gossip about it", "节点还在互相通报")
	})
}

// expectOneVoteInVain reads the role after the vote. A replica counts a vote as soon as it arrives.
func expectOneVoteInVain(candidate string) kit.Check {
	return expect.Provided(expect.BusMessagesRise(candidate, "auth-ack_received"), expect.Role(candidate, "slave")).
		Named(candidate+" got a vote, but is still a replica", candidate+" 得到了一票，但仍是从节点")
}
