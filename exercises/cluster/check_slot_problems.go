package cluster

import (
	"context"
	"errors"
	"strings"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
)

const clusterDownReply = "CLUSTERDOWN The cluster is down"

// clusterCheckLesson: the three things that can be wrong with a cluster's slots. The learner causes and repairs each.
func clusterCheckLesson() kit.Exercise {
	return kit.Exercise{
		ID: "cluster/check", Chapter: chapterID, Items: []int{140, 141, 142},
		After:    []string{"cluster/by-hand"},
		Topology: clusterkit.ThreeMasters, Short: clusterkit.WithGossipTimeout,
		Steps: []kit.Step{
			{
				Name:     "disagree",
				Answer:   answerByReply(node2, "GET hello", "MOVED", "node-1", "", "nobody"),
				Commands: []kit.Cmd{kit.At(node1, "CLUSTER DELSLOTS 866")},
				Look:     []kit.Cmd{program.Check(node1), kit.At(node1, "GET hello"), kit.At(node2, "GET hello"), kit.At(node2, "CLUSTER INFO")},
				Checks: []kit.Check{
					expect.Fails(node1, clusterkit.SlotNotServedReply, "GET", "hello").For(140),
					expectReadyConditionUnmet("nodes agree", "the nodes do not agree", "节点之间的记录不一致").For(140),
				},
			},
			{
				Name:     "missing",
				Answer:   answerByReply(node1, "GET mykey1", clusterDownReply, "down", clusterkit.SlotNotServedReply, "not-served", "", "value"),
				Commands: []kit.Cmd{kit.At(node2, "CLUSTER DELSLOTS 866"), kit.At(node3, "CLUSTER DELSLOTS 866")},
				Look:     []kit.Cmd{program.Check(node1), kit.At(node1, "GET hello"), kit.At(node1, "GET mykey1"), kit.At(node2, "GET foo")},
				Checks: []kit.Check{
					expect.Fails(node3, clusterkit.SlotNotServedReply, "GET", "hello").In(expect.GossipWithin),
					expect.Fails(node2, clusterkit.SlotNotServedReply, "GET", "hello").In(expect.GossipWithin).For(142),
					expect.Fails(node1, clusterDownReply, "GET", "mykey1").In(expect.GossipWithin).For(142),
					expect.Fails(node2, clusterDownReply, "GET", "foo").In(expect.GossipWithin).For(142),
					expectReadyConditionUnmet("slots served", "the check finds a slot without a master", "检查发现有一个槽没有主节点").For(140, 141),
				},
			},
			{
				Name: "partial",
				Commands: []kit.Cmd{
					kit.At(node1, "CONFIG SET cluster-require-full-coverage no"), kit.At(node2, "CONFIG SET cluster-require-full-coverage no"),
					kit.At(node3, "CONFIG SET cluster-require-full-coverage no"),
				},
				Look: []kit.Cmd{program.Check(node1), kit.At(node1, "GET hello"), kit.At(node1, "GET mykey1"), kit.At(node2, "GET foo")},
				Checks: []kit.Check{
					expect.Config(node3, "cluster-require-full-coverage", "no"),
					expect.Reply(node1, expect.Nil, "GET", "mykey1").In(expect.GossipWithin).For(142),
					expect.Moved(node2, node3, "GET", "foo").In(expect.GossipWithin).For(142),
					expect.Fails(node1, clusterkit.SlotNotServedReply, "GET", "hello").For(142),
				},
			},
			{
				Name:     "open",
				Answer:   answerWhatTheStateWas,
				Do:       leaveSlotOpen,
				Commands: []kit.Cmd{kit.At(node1, "CLUSTER SETSLOT 0 STABLE"), kit.At(node2, "CLUSTER SETSLOT 0 STABLE"), kit.At(node1, "CLUSTER ADDSLOTS 866")},
				Look:     []kit.Cmd{program.Check(node1), kit.At(node1, "CLUSTER NODES"), kit.At(node2, "CLUSTER NODES")},
				Checks: []kit.Check{
					expectReadyConditionMet("nodes agree", "所有节点的记录一致").For(140, 141),
					expectReadyConditionMet("open slots", "没有未迁移完的槽").For(140),
					expectReadyConditionMet("slots served", "16384 个槽都有主节点服务").For(140, 141),
					expect.HasSlot(node1, 866),
				},
			},
		},
	}
}

const stateWithOpenSlotVal kit.Key[string] = "state-with-open-slot"

// leaveSlotOpen leaves a slot open, as an interrupted resharding does, and stores the cluster state that the node
// then reports.
func leaveSlotOpen(ctx context.Context, r *kit.Run) error {
	err := errors.Join(clusterkit.SendHidden(ctx, r, node2, "CLUSTER SETSLOT 0 IMPORTING {id:node-1}"), clusterkit.SendHidden(ctx, r, node1, "CLUSTER SETSLOT 0 MIGRATING {id:node-2}"))
	if err != nil {
		return err
	}
	state, err := expect.ClusterField(ctx, r, node1, "cluster_state")
	stateWithOpenSlotVal.Set(r, state)
	return err
}

func answerWhatTheStateWas(_ context.Context, r *kit.Run) (string, error) {
	return stateWithOpenSlotVal.Get(r)
}

// expectReadyConditionMet expects one of the lab's conditions for a ready cluster. They are the same that redis-cli --cluster check tests.
func expectReadyConditionMet(condition, zh string) kit.Check {
	return expectClusterCheckFinds(condition, true, "the check finds: "+condition, "检查结果："+zh)
}

// expectReadyConditionUnmet expects such a condition not to hold.
func expectReadyConditionUnmet(condition, en, zh string) kit.Check {
	return expectClusterCheckFinds(condition, false, en, zh)
}

func expectClusterCheckFinds(condition string, ok bool, en, zh string) kit.Check {
	return expect.That(en, zh, func(_ context.Context, r *kit.Run) (string, error) {
		r.CiteSource(kit.FromView)
		for _, p := range r.Lab.Parts().Launch.Conditions() {
			switch {
			case !strings.HasPrefix(p.Name, condition):
				continue
			case ok && !p.OK:
				return p.Name, errors.New(p.Detail)
			case !ok && p.OK:
				return p.Name, r.Errorf("the check finds nothing wrong there", "检查没有发现这方面的问题")
			}
			return strings.TrimSuffix(p.Name+": "+p.Detail, ": "), nil
		}
		return "", r.Errorf("the nodes have not met", "节点之间还不认识")
	}).In(expect.GossipWithin)
}
