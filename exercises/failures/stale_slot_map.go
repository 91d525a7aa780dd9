package failures

import (
	"context"
	"fmt"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/view"
)

// staleMapLesson: clients still reach a master that the other nodes have replaced.
func staleMapLesson() kit.Exercise {
	return clusterkit.WithLessonDefaults(kit.Exercise{
		ID: "failures/stale-map", Items: []int{333},
		After:    []string{"clusterwork/partition", "cluster/client-map"},
		Needs:    []backend.Capability{backend.CanFault},
		Topology: clusterkit.SixNodes,
		Steps: []kit.Step{
			{
				Name:     "cut-off",
				Answer:   expect.AnswerWhen("itself", "new", oldMasterClaimsSlot),
				Commands: []kit.Cmd{kit.AtLab("isolate " + node1 + " bus")},
				Look:     []kit.Cmd{kit.At(node1, "CLUSTER SLOTS"), kit.At(node2, "CLUSTER SLOTS")},
				Checks: []kit.Check{
					clusterkit.SlotTakenOver(clusterkit.FirstSlot1, node5),
					expectReportsOwner(node2, node5).For(333), expectReportsOwner(node1, node1).For(333),
					expect.Fails(node1, "CLUSTERDOWN", "GET", view.KeyIn(clusterkit.FirstSlot1)).In(clusterkit.ElectionTimeout),
				},
			},
			{
				Name:   "client",
				Answer: expect.AnswerByValue(writeResultVal(node1), func(reply string) bool { return reply == "OK" }, "works", "fails"),
				Do:     writeFromTwoSeedNodes,
				Checks: []kit.Check{
					expectWriteResult(node1, "CLUSTERDOWN").For(333), expectWriteResult(node2, "OK").For(333),
					expect.Get(node5, view.KeyIn(clusterkit.FirstSlot1), "v"),
				},
			},
			{
				Name:     "heal",
				Commands: []kit.Cmd{kit.AtLab("heal")},
				Look:     []kit.Cmd{kit.At(node1, "CLUSTER SLOTS"), kit.At(node1, "ROLE")},
				Checks:   []kit.Check{expectReportsOwner(node1, node5).In(clusterkit.ElectionTimeout), expect.Follows(node1, node5).In(clusterkit.ElectionTimeout)},
				Pitfalls: []kit.Pitfall{{Name: "restart", Commands: []kit.Cmd{kit.AtLab("stop " + node1), kit.AtLab("restart " + node1)}}},
			},
		},
	})
}

// slotOwnerSeenBy returns the owner of slot 0 according to one node.
func slotOwnerSeenBy(ctx context.Context, r *kit.Run, observer string) (string, error) {
	n, err := r.Node(observer)
	if err != nil {
		return "", err
	}
	//nolint:staticcheck // clients use this command, and the lesson is about it
	rows, err := n.Client().ClusterSlots(ctx).Result()
	if err != nil {
		return "", err
	}
	for _, row := range rows {
		if row.Start <= clusterkit.FirstSlot1 && clusterkit.FirstSlot1 <= row.End && len(row.Nodes) > 0 {
			owner := expect.NodeAt(r, row.Nodes[0].Addr)
			r.Cite(ctx, fmt.Sprintf("%d-%d %s", row.Start, row.End, row.Nodes[0].Addr), owner)
			return owner, nil
		}
	}
	return "", r.Errorf("%s names no owner", "%s 没有给出槽的主节点", observer)
}

func expectReportsOwner(observer, owner string) kit.Check {
	return expect.Is(fmt.Sprintf("in the CLUSTER SLOTS of %s, slot 0 belongs to %s", observer, owner),
		fmt.Sprintf("%s 的 CLUSTER SLOTS 中，槽 0 属于 %s", observer, owner), owner,
		func(ctx context.Context, r *kit.Run) (string, error) { return slotOwnerSeenBy(ctx, r, observer) })
}

func oldMasterClaimsSlot(ctx context.Context, r *kit.Run) (bool, error) {
	owner, err := slotOwnerSeenBy(ctx, r, node1)
	return owner == node1, err
}

func writeResultVal(node string) kit.Key[string] { return kit.Key[string]("written-from-" + node) }

// writeFromTwoSeedNodes writes the same key with two clients that start from different nodes.
func writeFromTwoSeedNodes(ctx context.Context, r *kit.Run) error {
	for _, first := range []string{node1, node2} {
		n, err := r.Node(first)
		if err != nil {
			return err
		}
		c := r.Lab.ClusterClient(func(o *redis.ClusterOptions) {
			o.Addrs = []string{n.Addr()}
			o.ClusterStateReloadInterval = time.Hour // if the write takes long, the client would get a new map from any node between two tries
		})
		answer, err := c.Set(ctx, view.KeyIn(clusterkit.FirstSlot1), "v", 0).Result()
		if err != nil {
			answer = lab.ErrorKind(err)
		}
		writeResultVal(first).Set(r, answer)
		_ = c.Close()
	}
	return nil
}

func expectWriteResult(first, want string) kit.Check {
	return expect.Stored(writeResultVal(first), fmt.Sprintf("the client that began at %s got %s", first, want),
		fmt.Sprintf("从 %s 开始的客户端得到 %s", first, want),
		func(r *kit.Run, got string) (string, error) {
			return r.Say("its write, starting from %s, ended with %s", "它从 %s 开始写入，结果是 %s", first, got),
				expect.ErrorIf(r, got != want, "not %v", "不是 %v", want)
		})
}
