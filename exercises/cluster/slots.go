package cluster

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
)

// slotsLesson: a key's slot is computed, and a slot's node is agreed on.
func slotsLesson() kit.Exercise {
	return kit.Exercise{
		ID: "cluster/slots", Chapter: chapterID, Items: []int{68, 69, 72, 74, 97, 108},
		After:    []string{"single/first-node"},
		Topology: clusterkit.ThreeMasters,
		Steps: []kit.Step{
			{
				Name:   "number",
				Answer: answerByCheck(expect.EachNode(func(node string) kit.Check { return expectKeySlot(node, "foo", 12182) }), "same", "own"),
				Look: []kit.Cmd{
					kit.At(node1, "CLUSTER KEYSLOT foo"), kit.At(node2, "CLUSTER KEYSLOT foo"), kit.At(node1, "CLUSTER KEYSLOT hello"),
				},
				Checks: []kit.Check{
					expectKeySlot(node1, "foo", 12182).For(68, 97), expectKeySlot(node2, "hello", 866).For(68, 97),
					expectKeySlot(node3, "mykey1", 1860).For(68, 97),
					expectKeySlot(node1, "123456789", 0x31C3).For(108),
					expectSlotIsCRC16().For(68, 108),
				},
			},
			{
				Name: "share",
				Look: []kit.Cmd{kit.At(node1, "CLUSTER SLOTS"), kit.At(node2, "CLUSTER NODES"), kit.At(node3, "CLUSTER INFO")},
				Checks: []kit.Check{
					expectSlotsPerMaster(5461, 5462, 5461).For(69),
					expectSameSlotMap().For(74),
				},
			},
			{
				Name:     "together",
				Answer:   answerByReply(node1, "MGET hello mykey1", "MOVED", "moved", "CROSSSLOT", "refused", "", "values"),
				Commands: []kit.Cmd{kit.At(node1, "MGET hello mykey1")},
				Checks: []kit.Check{
					expect.Refused(node1, "CROSSSLOT").For(72),
				},
			},
			{
				Name:     "tag",
				Commands: []kit.Cmd{kit.At(node1, "MSET mykey1:{100} a mykey2:{100} b")},
				Look: []kit.Cmd{
					kit.At(node1, "CLUSTER KEYSLOT mykey1:{100}"), kit.At(node1, "MGET mykey1:{100} mykey2:{100}"),
					kit.At(node1, "CLUSTER KEYSLOT a{}{100}"), kit.At(node1, "CLUSTER KEYSLOT a{{100}}"),
				},
				Checks: []kit.Check{
					expectKeySlot(node1, "mykey1:{100}", 339).For(72), expectKeySlot(node1, "mykey2:{100}", 339).For(72),
					expect.Reply(node1, "[a b]", "MGET", "mykey1:{100}", "mykey2:{100}").For(72),
					expectSameSlot("a{100}{200}", "100", "the first pair of braces counts", "以第一对花括号为准").For(72),
					expectSameSlot("a{{100}}", "{100", "from the first { to the first } after it", "从第一个 { 到其后第一个 }").For(72),
					expectSameSlot("a{}{100}", "a{}{100}", "", "").For(72).Named("a{}{100} has no tag: with nothing in the first braces the whole key counts",
						"a{}{100} 没有标签：第一对花括号里是空的，就按整个键计算"),
				},
			},
		},
	}
}

func expectKeySlot(node, key string, want int) kit.Check {
	return expect.Reply(node, strconv.Itoa(want), "CLUSTER", "KEYSLOT", key)
}

// expectSlotIsCRC16 computes the slots of some keys bit by bit, and compares them with the node's
// replies.
func expectSlotIsCRC16() kit.Check {
	return expect.That("the slot is the key's CRC16, modulo 16384", "槽就是键的 CRC16 对 16384 取模",
		func(ctx context.Context, r *kit.Run) (string, error) {
			const keys = 20
			for i := range keys {
				key := fmt.Sprint("user:", i)
				if got, err := clusterkit.VerifySlot(ctx, r, key, key); err != nil {
					return key + ": " + got, err
				}
			}
			return r.Say("%d keys, all as computed", "%d 个键，都与计算一致", keys), nil
		})
}

// expectSameSlot expects a key to be in the slot of another text. en and zh say why.
func expectSameSlot(key, as, en, zh string) kit.Check {
	return expect.That(fmt.Sprintf("%s has the slot of %s: %s", key, as, en), fmt.Sprintf("%s 与 %s 同槽：%s", key, as, zh),
		func(ctx context.Context, r *kit.Run) (string, error) { return clusterkit.VerifySlot(ctx, r, key, as) })
}

// slotCounts returns how many slots each node of the lab has, according to one node.
func slotCounts(ctx context.Context, r *kit.Run, node string) (map[string]int, string, error) {
	n, err := r.Node(node)
	if err != nil {
		return nil, "", err
	}
	//nolint:staticcheck // clients use this command, and the lesson is about it
	slots, err := n.Client().ClusterSlots(ctx).Result()
	count := map[string]int{}
	var all []string
	for _, s := range slots {
		owner := expect.NodeAt(r, s.Nodes[0].Addr)
		count[owner] += s.End - s.Start + 1
		all = append(all, fmt.Sprintf("%d–%d %s", s.Start, s.End, owner))
	}
	return count, strings.Join(all, ", "), err
}

// expectSlotsPerMaster expects the masters, in order, to have these numbers of slots.
func expectSlotsPerMaster(want ...int) kit.Check {
	return expect.That(fmt.Sprintf("the masters have %v slots", want), fmt.Sprintf("各主节点的槽数是 %v", want),
		func(ctx context.Context, r *kit.Run) (string, error) {
			count, seen, err := slotCounts(ctx, r, node1)
			if err != nil {
				return "", err
			}
			for i, n := range want {
				if id := fmt.Sprint("node-", i+1); count[id] != n {
					return seen, r.Errorf("%s has %d", "%s 有 %d 个", id, count[id])
				}
			}
			return seen, nil
		}).In(expect.SyncWithin)
}

// expectSameSlotMap expects all nodes to report the same slot owners.
func expectSameSlotMap() kit.Check {
	return expect.That("CLUSTER SLOTS returns the same owners on every node", "每个节点的 CLUSTER SLOTS 给出的归属都相同",
		func(ctx context.Context, r *kit.Run) (string, error) {
			var first string
			for i, n := range r.Lab.Nodes() {
				_, seen, err := slotCounts(ctx, r, n.ID())
				if err != nil {
					return "", err
				}
				if i == 0 {
					first = seen
				}
				if seen != first {
					return seen, r.Errorf("%s names other owners", "%s 给出的归属不同", n.ID())
				}
			}
			return first, nil
		}).In(expect.SyncWithin)
}
