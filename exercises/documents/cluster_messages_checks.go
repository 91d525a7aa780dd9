package documents

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
)

// expectAllAcquainted expects every handshake to be complete. cluster_known_nodes alone also counts those under way.
func expectAllAcquainted() kit.Check {
	return clusterkit.AboutLayout("all 5 nodes know each other", "5 个节点都互相认识",
		func(ctx context.Context, r *kit.Run, l clusterkit.Layout) (string, error) {
			for _, id := range fiveNodes() {
				if len(l.WhoKnows(id)) < len(fiveNodes()) {
					return "", r.Errorf("some nodes don't know %s yet", "还有节点不认识 %s", id)
				}
			}
			return probeKnownNodes(ctx, r, fiveNodes())
		})
}

// probeKnownNodes fails unless each of the nodes knows as many nodes as they are.
func probeKnownNodes(ctx context.Context, r *kit.Run, nodes []string) (string, error) {
	return probeEach(ctx, r, nodes, func(id string) kit.Check {
		return expect.ClusterInfo(id, "cluster_known_nodes", fmt.Sprint(len(nodes)))
	})
}

func askingAppliesOnce(ctx context.Context, r *kit.Run) (bool, error) {
	get := []string{"GET", borderKey}
	reply, err := clusterkit.SendOnOneConnection(ctx, r, node2, []string{"ASKING"}, get, get)
	return strings.HasPrefix(reply.Text, "MOVED"), err
}

// expectBothReplicasKnown expects node-4 and node-5 to replicate node-3, and the later voters to know that.
func expectBothReplicasKnown() kit.Check {
	return expect.That("node-4 and node-5 replicate node-3", "node-4 和 node-5 都在复制 node-3",
		func(ctx context.Context, r *kit.Run) (seen string, err error) {
			for _, replica := range []string{node4, node5} {
				for _, check := range []kit.Check{
					expect.Follows(replica, node3),
					expect.KnowsMaster(node2, replica, node3),
					expect.KnowsMaster(node1, replica, node3),
				} {
					seen, err = check.Probe(ctx, r)
					if err != nil {
						return seen, err
					}
				}
			}
			return seen, nil
		}).In(expect.GossipWithin)
}

func expectReadAfterReadOnly(replica, key string) kit.Check {
	name := kit.Textf("after READONLY, %s returns the value of %s", "先发 READONLY，%s 就会返回 %s 的值", replica, key)
	return expect.That(name.En, name.Zh,
		func(ctx context.Context, r *kit.Run) (string, error) {
			reply, err := clusterkit.SendOnOneConnection(ctx, r, replica, []string{"READONLY"}, []string{"GET", key})
			if err != nil {
				return "", err
			}
			if reply.Null {
				return reply.String(), r.Errorf("%s has no value", "%s 没有值", key)
			}
			return reply.String(), reply.Err()
		}).In(expect.SyncWithin)
}

// othersHavePublication reports whether node-1 has sent a PUBLISH packet for each other node.
func othersHavePublication(ctx context.Context, r *kit.Run) (bool, error) {
	sent, err := expect.BusMessages(ctx, r, node1, "publish_sent")
	return sent >= int64(len(fiveNodes())-1), err
}

// expectHandedOver expects a slot on its target. The source keeps its mark until it is told too.
func expectHandedOver(target string, slot int) kit.Check {
	name := kit.Textf("every node has slot %d on %s, and none has it open", "每个节点都认为槽 %d 属于 %s，且不再迁移", slot, target)
	return expect.Both(expect.HasSlot(target, slot), expectSlotClosed(slot)).Named(name.En, name.Zh)
}

func expectSlotClosed(slot int) kit.Check {
	return clusterkit.AboutLayout("the slot is closed", "槽已关闭",
		func(ctx context.Context, r *kit.Run, l clusterkit.Layout) (string, error) {
			if slices.Contains(l.OpenSlots(), slot) {
				return "", r.Errorf("a node still marks the slot as moving", "还有节点把这个槽标记为迁移中")
			}
			for _, id := range l.Where(l.Runs) {
				r.CiteFrom(ctx, id, "myself", r.Say("no mark [%d->-…] or [%[1]d-<-…]", "没有 [%d->-…] 或 [%[1]d-<-…] 标记", slot))
			}
			return "", nil
		})
}
