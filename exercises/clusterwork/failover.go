package clusterwork

import (
	"context"
	"slices"
	"strings"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/node/event"
)

// failover: a master dies. The other nodes notice, agree and elect its replica.
func failover() kit.Exercise {
	return lesson(kit.Exercise{
		ID: "clusterwork/failover", Items: []int{64, 106, 120, 164, 165, 167, 168, 241, 307, 313},
		Topology: classic,
		Steps: []kit.Step{
			{
				Name:     "kill",
				Answer:   expect.AnswerWhen("timeout", "at-once", untilElection().isLong),
				Do:       startWriter,
				Commands: []kit.Cmd{kit.AtLab("kill " + node1)},
				Look:     []kit.Cmd{kit.At(node2, "CLUSTER NODES"), kit.At(node5, "ROLE")},
				Checks: []kit.Check{
					replaced(slotsOf1, node5).For(64, 106),
					expect.Considers(node2, node1, lab.HealthFail).For(164, 307),
					mastersVoted(node1).For(165),
					oneVoteEach().For(241, 313),
					untilElection().check("the election came after cluster-node-timeout", "当选发生在 cluster-node-timeout 之后").For(120),
					higherEpoch().For(167),
				},
			},
			{
				Name:     "return",
				Answer:   expect.AnswerWhen("master", "replica", isMaster(node1)),
				Commands: []kit.Cmd{kit.AtLab("restart " + node1)},
				Look:     []kit.Cmd{kit.At(node1, "ROLE"), kit.At(node1, "CLUSTER NODES")},
				Checks: []kit.Check{
					expect.Follows(node1, node5).For(168).In(electedWithin),
					expect.HasSlot(node5, slotsOf1).For(168),
				},
			},
		},
	})
}

// mastersVoted expects that exactly the other two masters have voted for the replica of a dead master.
func mastersVoted(dead string) kit.Check {
	others := slices.DeleteFunc(masters(), func(id string) bool { return id == dead })
	return expect.That("the other masters voted for it, and only they", "只有另外两个主节点投了票",
		func(_ context.Context, r *kit.Run) (string, error) {
			voters, err := votersAgainst(r, dead)
			if err == nil && !slices.Equal(voters, others) {
				err = r.Errorf("votes of %s and %s are needed, and no others", "需要 %s 和 %s 的投票，不能有别的", others[0], others[1])
			}
			return strings.Join(voters, ", "), err
		})
}

// votersAgainst lists the nodes that voted to replace a master, sorted by name.
func votersAgainst(r *kit.Run, master string) (voters []string, err error) {
	f, err := failoverOf(r, master)
	for _, s := range f.Stages {
		if s.Name == lab.StageVote {
			voters = append(voters, s.Node)
		}
	}
	slices.Sort(voters)
	return slices.Compact(voters), err
}

// oneVoteEach expects that no master has voted twice in an epoch.
func oneVoteEach() kit.Check {
	return expect.That("each master has one vote in each epoch", "每个主节点在每个纪元只有一票", func(_ context.Context, r *kit.Run) (string, error) {
		var votes []string
		for _, e := range events(r, event.ClusterVote, "") {
			vote := e.Node + ": " + e.Fields["epoch"]
			if slices.Contains(votes, vote) {
				return vote, r.Errorf("%s voted twice in epoch %s", "%s 在纪元 %s 投了两次票", e.Node, e.Fields["epoch"])
			}
			votes = append(votes, vote)
		}
		if len(votes) == 0 {
			return "", r.Errorf("no master has voted yet", "还没有主节点投票")
		}
		return strings.Join(votes, ", "), nil
	})
}

// untilElection is the time between the fault and the replica's election.
func untilElection() period {
	return period{
		name: kit.T("from kill to election", "从杀死主节点到从节点当选"), key: "elected-after",
		least: func(timeout time.Duration) time.Duration { return timeout - tolerance },
		read: func(r *kit.Run) (time.Duration, error) {
			f, err := failoverOf(r, node1)
			if err != nil {
				return 0, err
			}
			took, ok := f.Between(lab.StageFault, lab.StageElected)
			if !ok {
				return 0, r.Errorf("no replica is elected yet", "还没有从节点当选")
			}
			return took, nil
		},
	}
}

// higherEpoch expects the new master to have a higher config epoch than all others. This is why they accept it.
func higherEpoch() kit.Check {
	return expect.That(node5+" has the highest config epoch", node5+" 的配置纪元最高",
		func(ctx context.Context, r *kit.Run) (string, error) {
			epochs := expect.Counts{}
			for _, id := range []string{node1, node2, node3, node5} {
				m, err := expect.Member(ctx, r, node2, id)
				if err != nil {
					return "", err
				}
				epochs[id] = int(m.Epoch)
			}
			for id, e := range epochs {
				if id != node5 && e >= epochs[node5] {
					return epochs.String(), r.Errorf("the epoch of %s is not lower", "%s 的纪元并不更低", id)
				}
			}
			return epochs.String(), nil
		})
}
