package failures

import (
	"context"
	"time"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
)

const (
	firstPromotedVal kit.Key[string] = "heir" // the first replica that took over
	lastReplicaVal   kit.Key[string] = "last" // the other replica
)

// threeElectionsTimeout allows three elections. Two replicas with the same data may ask at the same moment and get one vote each, and then the next
// election is a minute later. After the third one, their data is too old for another.
const threeElectionsTimeout = 3 * time.Minute

// cascadingFailoverLesson: the new master dies right after its election.
func cascadingFailoverLesson() kit.Exercise {
	return clusterkit.WithLessonDefaults(kit.Exercise{
		ID: "failures/cascade", Items: []int{339},
		After:    []string{"clusterwork/which-replica", "clusterwork/no-majority"},
		Topology: clusterkit.SixNodesPlusReplica,
		Steps: []kit.Step{
			{
				Name:     "first",
				Commands: []kit.Cmd{kit.AtLab("kill " + node1)},
				Look:     []kit.Cmd{kit.At(node2, "CLUSTER NODES")},
				Checks:   []kit.Check{expectOneTakesOver(), expectOtherReplicaFollows()},
			},
			{
				Name:     "second",
				Answer:   expect.AnswerWhen("last", "nobody", hasRunningSlotOwner),
				Commands: []kit.Cmd{kit.AtLab("kill {val:heir}")},
				Look:     []kit.Cmd{kit.At(node2, "CLUSTER NODES")},
				Checks:   []kit.Check{expectLastReplicaTakesOver().For(339), expect.ClusterInfo(node2, "cluster_state", "ok").In(clusterkit.ElectionTimeout).For(339)},
				Pitfalls: []kit.Pitfall{{Name: "two-masters-at-once", Commands: []kit.Cmd{kit.AtLab("kill {val:heir} " + node2)}}},
			},
		},
	})
}

// expectOneTakesOver expects one of the two replicas to have become master, and stores which.
func expectOneTakesOver() kit.Check {
	return expect.That("one of node-1's replicas is master", "node-1 的一个从节点成为主节点", func(ctx context.Context, r *kit.Run) (string, error) {
		n, err := r.Lab.FindOwner(ctx, clusterkit.FirstSlot1)
		if err != nil {
			return "", err
		}
		left := map[string]string{node5: node7, node7: node5}[n.ID()]
		if left == "" {
			return "", r.Errorf("the master is %s", "主节点是 %s", n.ID())
		}
		firstPromotedVal.Set(r, n.ID())
		lastReplicaVal.Set(r, left)
		return r.Say("%s, a former replica of node-1, owns slot %d", "node-1 原来的从节点 %s 负责槽 %d",
			n.ID(), clusterkit.FirstSlot1), nil
	}).In(threeElectionsTimeout)
}

// expectOtherReplicaFollows expects the other replica to be in sync with the new master. Nobody votes for a replica that has been without a master for
// too long.
func expectOtherReplicaFollows() kit.Check {
	return expect.That("the other replica follows it", "另一个从节点改为复制它", func(ctx context.Context, r *kit.Run) (string, error) {
		return expect.Follows(lastReplicaVal.Or(r, node5), firstPromotedVal.Or(r, node7)).Probe(ctx, r)
	}).In(clusterkit.ElectionTimeout)
}

func expectLastReplicaTakesOver() kit.Check {
	return expect.That("the last replica is master of slot 0", "最后一个从节点成为槽 0 的主节点", func(ctx context.Context, r *kit.Run) (string, error) {
		return clusterkit.SlotTakenOver(clusterkit.FirstSlot1, lastReplicaVal.Or(r, node5)).Probe(ctx, r)
	}).In(clusterkit.ElectionTimeout)
}

// hasRunningSlotOwner reports whether slot 0 has a master that runs.
func hasRunningSlotOwner(ctx context.Context, r *kit.Run) (bool, error) {
	_, err := r.Lab.FindOwner(ctx, clusterkit.FirstSlot1)
	return err == nil, err
}
