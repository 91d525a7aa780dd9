package documents

import (
	"context"
	"fmt"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

func sixNodes() []string { return []string{node1, node2, node3, node4, node5, node6} }

func startSixNodesStep() kit.Step {
	inClusterMode := func(node string) kit.Check { return expect.Info(node, "cluster", "cluster_enabled", "1") }
	return kit.Step{
		Name: "start",
		Commands: []kit.Cmd{
			program.Each(6, program.Append("node-$i/redis.conf", "cluster-enabled yes")),
			program.Each(6, program.Server("node-$i")),
		},
		Look:   []kit.Cmd{kit.AtLab("cat node-1/redis.conf"), kit.AtLab("cat node-1/nodes.conf")},
		Checks: []kit.Check{expect.EachNode(inClusterMode)},
	}
}

func createCommand() kit.Cmd { return kit.AtLab(program.Create(sixNodes()...).Line + " --cluster-yes") }

func createStep() kit.Step {
	isUp := func(node string) kit.Check { return expect.ClusterInfo(node, "cluster_state", "ok") }
	return kit.Step{
		Name:     "create",
		Commands: []kit.Cmd{createCommand()},
		Checks: []kit.Check{
			expect.HasSlot(node1, clusterkit.FirstSlot1),
			expect.HasSlot(node2, clusterkit.FirstSlot2),
			expect.HasSlot(node3, clusterkit.FirstSlot3),
			expect.EachNode(isUp),
		},
	}
}

// awaitReplicasInSync waits until each replica has its master's data. Otherwise it could not take over.
func awaitReplicasInSync(ctx context.Context, r *kit.Run) error {
	v, err := expect.ClusterNodes(ctx, r)
	if err != nil {
		return err
	}
	for _, n := range v.Nodes {
		if n.Role != lab.Replica || r.Lab.MustNode(n.MasterID).State() != lab.StateUp {
			continue
		}
		if err := expect.CaughtUp(n.MasterID, n.ID)(ctx, r); err != nil {
			return err
		}
	}
	return nil
}

// expectReplaced expects most nodes to name another master for a key than the old one.
func expectReplaced(old, key string) kit.Check {
	slot := lab.SlotOf(key)
	en := fmt.Sprintf("a replica has taken slot %d over from %s", slot, old)
	zh := fmt.Sprintf("一个从节点接管了 %s 的槽 %d", old, slot)
	return expect.That(en, zh, func(ctx context.Context, r *kit.Run) (string, error) {
		owner, err := expect.SlotOwner(ctx, r, slot)
		if err != nil {
			return "", err
		}
		if owner.Node == old || owner.Node == "" {
			return "", r.Errorf("no replica has been elected yet", "还没有从节点当选")
		}
		return clusterkit.SlotTakenOver(slot, owner.Node).Probe(ctx, r)
	}).In(clusterkit.ElectionTimeout)
}

// expectStored expects a key to have a value on its present master. It sends MGET, so that other checks can count the
// learner's GET.
func expectStored(key, want string) kit.Check {
	en, zh := fmt.Sprintf("the master of %s has the value %q", key, want), fmt.Sprintf("%s 的主节点上，它的值是 %q", key, want)
	return expect.That(en, zh, func(ctx context.Context, r *kit.Run) (string, error) {
		owner, err := expect.SlotOwner(ctx, r, lab.SlotOf(key))
		if err != nil {
			return "", err
		}
		expect.CiteSlotOwner(ctx, r, lab.SlotOf(key), owner.Node)
		return expect.Reply(owner.Node, "["+want+"]", "MGET", key).Probe(ctx, r)
	}).In(expect.GossipWithin)
}
