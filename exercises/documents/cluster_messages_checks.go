package documents

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab/view"
	"redislab/node/redis/event"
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

// expectReadOnlyOnRequest expects a replica to redirect a read to its master, except after READONLY.
func expectReadOnlyOnRequest(replica, master, key string) kit.Check {
	name := kit.Textf("%s redirects GET %s to %s, but serves it after READONLY",
		"%s 把 GET %s 重定向到 %s，先发 READONLY 则返回值", replica, key, master)
	return expect.Provided(expectReadAfterReadOnly(replica, key), expect.Moved(replica, master, "GET", key)).
		Named(name.En, name.Zh)
}

// othersHavePublication reports whether each other node has got a PUBLISH packet.
func othersHavePublication(ctx context.Context, r *kit.Run) (bool, error) {
	for _, id := range without(fiveNodes(), node1) {
		if received, err := expect.BusMessages(ctx, r, id, "publish_received"); received == 0 {
			return false, err
		}
	}
	return true, nil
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

// expectHigherEpoch expects node-1 to know a higher epoch of one master than of another.
func expectHigherEpoch(master, other string) kit.Check {
	return kit.Check{Probe: func(ctx context.Context, r *kit.Run) (string, error) {
		higher, err := expect.Member(ctx, r, node1, master)
		if err != nil {
			return "", err
		}
		lower, err := expect.Member(ctx, r, node1, other)
		if err != nil {
			return "", err
		}
		return "", expect.ErrorIf(r, higher.Epoch <= lower.Epoch, "%s has epoch %d, but %s has %d",
			"%s 的纪元是 %d，而 %s 是 %d", master, higher.Epoch, other, lower.Epoch)
	}}
}

// expectThirdMasterFailed expects most masters to have failed node-3 in time, and the cluster to be down.
func expectThirdMasterFailed() kit.Check {
	failed := expect.Provided(expect.Considers(node4, node3, view.HealthFail),
		expectSuspectedOnTime(node3, quickTimeout), expectDownUntilElection())
	return withBusRules(failed, failNeedsBothMasters(node3, node1, node2), failIsBroadcast(node3, fiveNodes()...)).
		Named("most masters suspect node-3, so node-4 marks it fail, and reads fail",
			"过半主节点怀疑 node-3，node-4 将它标记为 fail，读取失败")
}

// expectDownUntilElection expects the masters to refuse reads, unless the learner has let a replica take over.
func expectDownUntilElection() kit.Check {
	judge := func(ctx context.Context, r *kit.Run, owner string) (string, error) {
		if owner == node3 || owner == "" {
			return onRunning([]string{node1, node2}, expectNoReads).Probe(ctx, r)
		}
		_, wasAsked := expect.FirstEvent(r, func(e view.Event) bool { return e.Kind == event.ClusterManual })
		mustWait := expect.Holds(ctx, r, expect.Config(owner, noFailover, "yes"))
		wasHeldBack := mustWait && !wasAsked && hasOneDisturbance(r)
		return "", expect.ErrorIf(r, wasHeldBack, "%s has taken over despite %s", "%s 无视 %s 接管了槽", owner, noFailover)
	}
	return clusterkit.AboutOwner(borderSlot+1, "", "", judge)
}

// expectFailureShown expects node-1 to show node-3's failure in the three places that the routine looks at.
func expectFailureShown() kit.Check {
	flagsWaiting := kit.Check{Probe: func(ctx context.Context, r *kit.Run) (string, error) {
		if !expect.Holds(ctx, r, expect.Config(node5, noFailover, "yes")) {
			return "", nil
		}
		m, err := expect.Member(ctx, r, node1, node5)
		if err != nil {
			return "", err
		}
		return "", expect.ErrorIf(r, !slices.Contains(m.Flags, "nofailover"),
			"node-5 lacks the flag nofailover", "node-5 没有 nofailover 标志")
	}}
	logs := kit.Check{Probe: func(_ context.Context, r *kit.Run) (string, error) {
		isOfFailure := func(line string) bool {
			return strings.Contains(line, "as failing") || strings.Contains(line, "FAIL message received")
		}
		hasMarked := slices.ContainsFunc(clusterkit.EventsOfKind(r, event.ClusterFail, node3),
			func(e view.Event) bool { return e.Node == node1 }) // otherwise the lab was restored since
		isLogged := slices.ContainsFunc(r.Logs(r.Lab.MustNode(node1)), isOfFailure)
		return "", expect.ErrorIf(r, hasMarked && !isLogged, "its log doesn't have the failure", "它的日志里没有这次故障")
	}}
	return expect.Provided(expect.Considers(node1, node3, view.HealthFail), flagsWaiting, logs,
		expectSlotsCounted(node1, "cluster_slots_ok", view.HealthOK),
		expectSlotsCounted(node1, "cluster_slots_fail", view.HealthFail),
	).Named("node-1 considers node-3 fail, and shows each node's flags and slots",
		"node-1 认为 node-3 已 fail，并列出各节点的标志和槽")
}
