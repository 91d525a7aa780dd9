package documents

import (
	"context"
	"time"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab/message"
	"redislab/lab/view"
)

func sixNodes() []string { return []string{node1, node2, node3, node4, node5, node6} }

func inClusterMode(node string) kit.Check {
	return expect.Info(node, "cluster", "cluster_enabled", "1")
}

func startSixNodesStep() kit.Step {
	return kit.Step{
		Name:  "start",
		Needs: []kit.Need{expect.NoFaults, clusterkit.InClusterMode},
		Commands: []kit.Cmd{
			program.Each(6, program.Append("node-$i/redis.conf", "cluster-enabled yes")),
			program.Each(6, program.Server("node-$i")),
			kit.AtLab("cat node-1/nodes.conf"),
		},
		Look:   []kit.Cmd{kit.AtLab("cat node-1/redis.conf")},
		Checks: []kit.Check{expectNewClusterNodes()},
	}
}

func expectNewClusterNodes() kit.Check {
	each := func(node string) kit.Check {
		return expect.Provided(inClusterMode(node), expectOwnNodesFile(node), expectUsualBusPort(node))
	}
	return expect.EachNode(each).
		Named("each node is in cluster mode, with its own nodes.conf and bus port", "每个节点都处于集群模式，有自己的 nodes.conf 和总线端口")
}

func createCommand() kit.Cmd { return kit.AtLab(program.Create(sixNodes()...).Line + " --cluster-yes") }

func createStep() kit.Step {
	started := []kit.Need{expect.Running(sixNodes()...), expect.NoFaults, clusterkit.InClusterMode}
	return kit.Step{
		Name:     "create",
		Needs:    append(started, clusterkit.Needs(needCreatable)...),
		Do:       noteDefaultTimeout,
		Commands: []kit.Cmd{createCommand()},
		Messages: []kit.Messages{kit.See(message.Meet).First(2)},
		Checks: []kit.Check{
			expect.Provided(expectThreeMasters(), triedBefore("create", tryDecliningCreate)), expectReplicaForEach(),
			clusterkit.AllReport("cluster_state", "ok"),
		},
	}
}

// suspicionsAndFail doesn't wait long for all four suspicions, since one may be enough for FAIL.
func suspicionsAndFail() []kit.Messages {
	return []kit.Messages{kit.See(message.Suspicion).First(4).In(time.Second), kit.See(message.Fail).First(1)}
}

// pingAndPong names the two kinds separately, since a node's first two packets may both be pings.
func pingAndPong(node string) []kit.Messages {
	return []kit.Messages{
		kit.See(message.Ping).From(node).WithRepeats().WithGossip().First(1).In(expect.GossipWithin),
		kit.See(message.Pong).To(node).WithRepeats().WithGossip().First(1).In(expect.GossipWithin),
	}
}

func expectThreeMasters() kit.Check {
	return clusterkit.ExpectGroup("three masters share all the slots", "三个主节点分担所有的槽",
		func(r *kit.Run, l clusterkit.Layout) ([]string, error) {
			if !l.IsCovered() {
				return l.Masters(), r.Errorf("slots without a master: %d", "没有主节点的槽：%d 个", l.Slots(""))
			}
			return l.Masters(), expect.ErrorIf(r, len(l.Masters()) != shardCount, "not three masters", "不是三个主节点")
		})
}

func expectReplicaForEach() kit.Check {
	return clusterkit.ExpectGroup("each master has a replica", "每个主节点都有从节点",
		func(r *kit.Run, l clusterkit.Layout) (replicas []string, err error) {
			for _, master := range l.Masters() {
				if len(l.Replicas(master)) == 0 {
					return nil, r.Errorf("%s has no replica", "%s 没有从节点", master)
				}
				replicas = append(replicas, l.Replicas(master)...)
			}
			return replicas, expect.ErrorIf(r, len(replicas) == 0, "no node is a replica", "还没有从节点")
		})
}

// awaitReplicasInSync waits until each replica has its master's data. Otherwise it could not take over.
func awaitReplicasInSync(ctx context.Context, r *kit.Run) error {
	v, err := expect.ClusterNodes(ctx, r)
	if err != nil {
		return err
	}
	for _, n := range v.Nodes {
		if n.Role != view.Replica || r.Lab.MustNode(n.MasterID).State() != view.StateUp {
			continue
		}
		if err := expect.CaughtUp(n.MasterID, n.ID)(ctx, r); err != nil {
			return err
		}
	}
	return nil
}

// expectReplaced expects most nodes to name another master for a key than the old one.
func expectReplaced(old kit.Role, key string) kit.Check {
	slot := view.SlotOf(key)
	name := kit.Textf("slot %d has a new master in place of %s", "槽 %d 有了新的主节点，不再是 %s", slot, old.String())
	judge := func(ctx context.Context, r *kit.Run, owner string) (string, error) {
		if owner == old.In(r) || owner == "" {
			return "", r.Errorf("no replica has been elected yet", "还没有从节点当选")
		}
		return clusterkit.SlotTakenOver(slot, owner).Probe(ctx, r)
	}
	return clusterkit.AboutOwner(slot, name.En, name.Zh, judge).In(clusterkit.ElectionTimeout)
}

func needReplicaForSlotOf(key string) clusterkit.Rule {
	return func(ctx context.Context, r *kit.Run, l clusterkit.Layout) error {
		return clusterkit.HasReplica(l.Owner(view.SlotOf(key)))(ctx, r, l)
	}
}

// expectPong expects one of six members to get a PONG during the step.
func expectPong(node string) kit.Check {
	pong, knowsAll := expect.BusMessagesRise(node, "pong_received"), expect.ClusterInfo(node, "cluster_known_nodes", "6")
	return expect.Both(pong, knowsAll).
		Named(node+" knows 6 nodes, and has received another PONG", node+" 认识 6 个节点，且又收到了 PONG")
}
