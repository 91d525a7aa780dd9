package clusterwork

import (
	"context"
	"slices"
	"strings"
	"time"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab/view"
	"redislab/node/redis/event"
)

// failoverLesson: a master dies. The other nodes notice, agree and elect its replica.
func failoverLesson() kit.Exercise {
	return clusterkit.WithLessonDefaults(kit.Exercise{
		ID: "clusterwork/failover", Items: []int{64, 106, 120, 164, 165, 167, 168, 241, 307, 313},
		Topology: clusterkit.SixNodes,
		Steps: []kit.Step{
			{
				Name:     "kill",
				Answer:   expect.AnswerWhen("timeout", "at-once", timeToElection().IsLongEnough),
				Do:       clusterkit.StartWriter,
				Commands: []kit.Cmd{kit.AtLab("kill " + node1)},
				Look:     []kit.Cmd{kit.At(node2, "CLUSTER NODES"), kit.At(node5, "ROLE")},
				Checks: []kit.Check{
					clusterkit.SlotTakenOver(clusterkit.FirstSlot1, node5).For(64, 106),
					expect.Considers(node2, node1, view.HealthFail).For(164, 307),
					clusterkit.MastersVoted(node1).For(165),
					expectOneVoteEach().For(241, 313),
					timeToElection().Check("the election came after cluster-node-timeout", "当选发生在 cluster-node-timeout 之后").For(120),
					expectHigherEpoch().For(167),
				},
			},
			{
				Name:     "return",
				Answer:   expect.AnswerWhen("master", "replica", clusterkit.IsMaster(node1)),
				Commands: []kit.Cmd{program.Server(node1)},
				Look:     []kit.Cmd{kit.At(node1, "ROLE"), kit.At(node1, "CLUSTER NODES")},
				Checks: []kit.Check{
					expect.Follows(node1, node5).For(168).In(clusterkit.ElectionTimeout),
					expect.HasSlot(node5, clusterkit.FirstSlot1).For(168),
				},
			},
		},
	})
}

// expectOneVoteEach expects that no master has voted twice in an epoch.
func expectOneVoteEach() kit.Check {
	return expect.That("no master votes twice in one epoch", "没有主节点在一个纪元里投两次票",
		func(_ context.Context, r *kit.Run) (string, error) {
			var votes []string
			for _, e := range clusterkit.EventsOfKind(r, event.ClusterVote, "") {
				vote := r.Say("%s in epoch %s", "%s（纪元 %s）", e.Node, e.Fields["epoch"])
				if slices.Contains(votes, vote) {
					return vote, r.Errorf("%s voted twice in epoch %s", "%s 在纪元 %s 投了两次票", e.Node, e.Fields["epoch"])
				}
				votes = append(votes, vote)
			}
			if len(votes) == 0 {
				return "", r.Errorf("no master has voted yet", "还没有主节点投票")
			}
			return r.Say("%s in all: %s", "共 %s 票：%s", kit.Count(len(votes), "vote", "votes"), strings.Join(votes, ", ")), nil
		})
}

// timeToElection is the time between the fault and the replica's election.
func timeToElection() clusterkit.MeasuredInterval {
	return clusterkit.MeasuredInterval{
		Name: kit.T("from kill to election", "从杀死主节点到从节点当选"), Key: "elected-after",
		Min: func(timeout time.Duration) time.Duration { return timeout - clusterkit.EventTimeTolerance },
		Read: func(r *kit.Run) (time.Duration, error) {
			f, err := clusterkit.LatestFailover(r, node1)
			if err != nil {
				return 0, err
			}
			took, ok := f.Between(view.StageFault, view.StageElected)
			if !ok {
				return 0, r.Errorf("no replica is elected yet", "还没有从节点当选")
			}
			return took, nil
		},
	}
}

// expectHigherEpoch expects the new master to have a higher config epoch than all others. This is why they accept it.
func expectHigherEpoch() kit.Check {
	return expect.That(node5+" has the highest config epoch", node5+" 的配置纪元最高",
		func(ctx context.Context, r *kit.Run) (string, error) {
			v, err := expect.ClusterNodes(ctx, r)
			if err != nil {
				return "", err
			}
			epochs := expect.Counts{}
			for _, id := range []string{node1, node2, node3, node5} {
				m := v.Node(node2).Cluster.Member(id)
				if m == nil {
					return "", r.Errorf("%s does not know %s", "%s 不认识 %s", node2, id)
				}
				epochs[id] = int(m.Epoch)
			}
			r.CiteFrom(ctx, node2, "…", r.Say("epochs of %s", "纪元：%s", epochs))
			for id, e := range epochs {
				if id != node5 && e >= epochs[node5] {
					return epochs.String(), r.Errorf("the epoch of %s is not lower", "%s 的纪元并不更低", id)
				}
			}
			return epochs.String(), nil
		})
}
