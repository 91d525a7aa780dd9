package clusterwork

import (
	"context"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab/view"
	"redislab/node/redis/event"
)

// manualFailoverLesson: the three forms of CLUSTER FAILOVER, and which safety steps each leaves out.
func manualFailoverLesson() kit.Exercise {
	return clusterkit.WithLessonDefaults(kit.Exercise{
		ID: "clusterwork/manual-failover", Items: []int{169, 324, 327},
		After:    []string{"clusterwork/no-majority"},
		Topology: clusterkit.SixNodes,
		Steps: []kit.Step{
			{
				Name:     "planned",
				Answer:   expect.AnswerWhen("some", "none", clusterkit.IsAnythingLost),
				Do:       clusterkit.StartWriter,
				Commands: []kit.Cmd{kit.At(node5, "CLUSTER FAILOVER")},
				Look:     []kit.Cmd{kit.At(node5, "ROLE"), kit.At(node1, "ROLE")},
				Checks: []kit.Check{
					clusterkit.SlotTakenOver(clusterkit.FirstSlot1, node5).For(169),
					expect.Follows(node1, node5).For(169),
					clusterkit.NoWritesLost().For(169),
					clusterkit.NeverMarkedFailing(node1, event.ClusterPFail, event.ClusterFail).For(324),
				},
			},
			{
				Name:     "dead",
				Do:       clusterkit.DisableFailover(node6),
				Commands: []kit.Cmd{kit.AtLab("kill " + node2)},
				Look:     []kit.Cmd{kit.At(node6, "CLUSTER FAILOVER")},
				Checks: []kit.Check{
					expect.Considers(node6, node2, view.HealthFail).In(clusterkit.ElectionTimeout),
					expectPlainFailoverRefused(),
				},
			},
			{
				Name:     "force",
				Commands: []kit.Cmd{kit.At(node6, "CLUSTER FAILOVER FORCE")},
				Checks:   []kit.Check{clusterkit.SlotTakenOver(clusterkit.FirstSlot2, node6).For(326), expectElectedByVotes(node6, true).For(326)},
			},
			{
				Name:     "takeover",
				Do:       killTwoMasters,
				Commands: []kit.Cmd{kit.At(node4, "CLUSTER FAILOVER TAKEOVER")},
				Look:     []kit.Cmd{kit.At(node4, "CLUSTER NODES")},
				Checks:   []kit.Check{clusterkit.SlotTakenOver(clusterkit.FirstSlot3, node4).For(327), expectElectedByVotes(node4, false).For(327)},
			},
		},
	})
}

// expectPlainFailoverRefused tries CLUSTER FAILOVER, but only once the master is down. Before that, the command
// would succeed.
func expectPlainFailoverRefused() kit.Check {
	return expect.That(node6+" refuses CLUSTER FAILOVER, because its master can't take part",
		node6+" 拒绝 CLUSTER FAILOVER，因为主节点无法配合",
		func(ctx context.Context, r *kit.Run) (string, error) {
			if _, err := expect.Considers(node6, node2, view.HealthFail).Probe(ctx, r); err != nil {
				return "", err
			}
			return expect.Fails(node6, "ERR Master is down or failed", "CLUSTER", "FAILOVER").Probe(ctx, r)
		}).In(clusterkit.ElectionTimeout)
}

// expectElectedByVotes expects that a replica became master with votes of other masters, or without any.
func expectElectedByVotes(node string, some bool) kit.Check {
	en, zh := "nobody voted for "+node, "没有人给 "+node+" 投票"
	if some {
		en, zh = "a majority of the masters voted for "+node, "过半的主节点给 "+node+" 投了票"
	}
	return expect.That(en, zh, func(_ context.Context, r *kit.Run) (string, error) {
		votes := len(clusterkit.EventsOfKind(r, event.ClusterVote, node))
		seen := r.Say("%d of the 3 masters", "3 个主节点中的 %d 个", votes)
		switch {
		case some && votes < 2:
			return seen, r.Errorf("two votes are needed", "需要两票")
		case !some && votes > 0:
			return seen, r.Errorf("there should be none", "不应该有投票")
		}
		return seen, nil
	})
}

// killTwoMasters kills two of three masters, one of which is node-4's. Then it waits until node-4 has noticed.
func killTwoMasters(ctx context.Context, r *kit.Run) error {
	return expect.Sequence(
		clusterkit.DisableFailover(node4),
		kit.Lines(kit.AtLab("kill "+node3+" "+node6)),
		expect.Await(expect.Considers(node4, node3, view.HealthPFail).In(clusterkit.ElectionTimeout)),
	)(ctx, r)
}
