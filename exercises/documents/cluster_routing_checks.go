package documents

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab/view"
	"redislab/node/redis/version"
)

func slotByFormula(key string) int { return int(clusterkit.CRC16(key)) % view.SlotCount }

// expectFormulaOn expects nodes to compute the slot of a key by the formula. Other keys try every bit of the result.
func expectFormulaOn(key string, nodes ...string) kit.Check {
	keys := []string{key, "foo", "hello", "A", strings.Repeat("long-key:", 30)}
	name := kit.Textf("%s hashes to slot %d", "%s 属于槽 %d", key, slotByFormula(key))
	return expect.That(name.En, name.Zh, func(ctx context.Context, r *kit.Run) (string, error) {
		for _, node := range nodes {
			for _, k := range keys {
				got, err := expect.Ask(ctx, r, node, "CLUSTER", "KEYSLOT", k)
				if err != nil {
					return "", err
				}
				if want := slotByFormula(k); got != strconv.Itoa(want) {
					return got, r.Errorf("the formula gives %d for %.20s", "按公式，%.20[2]s 的槽是 %[1]d", want, k)
				}
				if k == key {
					r.Cite(ctx, "", fmt.Sprintf("CRC16(%q) %% 16384", key))
				}
			}
		}
		return strconv.Itoa(slotByFormula(key)), nil
	})
}

// expectStoredBySlot expects a key on the master of the slot that the formula gives, and on no other master.
func expectStoredBySlot(key, asked string) kit.Check {
	judge := func(ctx context.Context, r *kit.Run, l clusterkit.Layout) (string, error) {
		for _, id := range without(l.Masters(), l.Owner(slotByFormula(key))) {
			if expect.Holds(ctx, r, clusterkit.KeyOn(id, key)) {
				return "", r.Errorf("%s has %s too", "%s 上也有 %s", id, key)
			}
		}
		return "", nil
	}
	onNoOther := clusterkit.AboutLayout("", "", judge).In(0)
	name := kit.Textf("%s hashes to slot %d, and only that slot's master has it", "%s 属于槽 %d，且只在这个槽的主节点上",
		key, slotByFormula(key))
	return expect.Provided(clusterkit.Stored(key), expectFormulaOn(key, asked), onNoOther).Named(name.En, name.Zh)
}

// expectAskTo is like expect.Moved for ASK.
func expectAskTo(source, target, key string) kit.Check {
	return kit.Check{Probe: func(ctx context.Context, r *kit.Run) (string, error) {
		reply, err := expect.Send(ctx, r, source, "GET", key)
		if err != nil {
			return "", err
		}
		want := fmt.Sprintf("ASK %d %s", view.SlotOf(key), r.Lab.MustNode(target).Addr())
		return reply.String(), expect.ErrorIf(r, reply.Text != want, "not %s", "不是 %s", want)
	}}
}

// expectRefusedWithAsk expects the source of a move to send the learner to the target.
func expectRefusedWithAsk(source, target, key string) kit.Check {
	name := kit.Textf("%s has refused your command with ASK, which points to %s",
		"%s 用 ASK 拒绝了你的命令，并指向 %s", source, target)
	return expect.Provided(expect.Refused(source, "ASK"), expectAskTo(source, target, key)).Named(name.En, name.Zh)
}

// expectAskingForOneCommand expects the target of a move to redirect a read once any command has followed ASKING.
func expectAskingForOneCommand(target, key string) kit.Check {
	return kit.Check{Probe: func(ctx context.Context, r *kit.Run) (string, error) {
		get := []string{"GET", key}
		for _, between := range [][]string{get, {"PING"}} {
			reply, err := clusterkit.SendOnOneConnection(ctx, r, target, []string{"ASKING"}, between, get)
			if err != nil {
				return "", err
			}
			if !strings.HasPrefix(reply.Text, "MOVED") {
				return reply.String(), r.Errorf("ASKING still counts after %s", "%s 之后 ASKING 仍然有效", between[0])
			}
		}
		return "", nil
	}}
}

// expectMovedTo returns a sighting's check that also needs the node's MOVED to name the key's master.
func expectMovedTo(sighting kit.Check, node, master, key string) kit.Check {
	return expect.Provided(sighting, expect.Moved(node, master, "GET", key)).
		Named(sighting.Name.En+" to "+master, sighting.Name.Zh+"，并指向 "+master)
}

// expectOnlyDatabaseZero expects a node to refuse SELECT 1 because it is in a cluster.
func expectOnlyDatabaseZero(node string) kit.Check {
	return kit.Check{Probe: func(ctx context.Context, r *kit.Run) (string, error) {
		reply, err := expect.Send(ctx, r, node, "SELECT", "1")
		if err != nil {
			return "", err
		}
		want := "ERR SELECT is not allowed in cluster mode"
		if r.Version().Behaves(version.Valkey90) { // a cluster may have more databases, but has one by default
			want = "ERR DB index is out of range"
		}
		return reply.String(), expect.ErrorIf(r, reply.Text != want, "not %s", "不是 %s", want)
	}}
}

// expectDownWithoutSlots expects a node to refuse a key, unless the learner has assigned all slots already.
func expectDownWithoutSlots(node, key string) kit.Check {
	return clusterkit.AboutLayout("", "", func(ctx context.Context, r *kit.Run, l clusterkit.Layout) (string, error) {
		if l.Owner(view.SlotOf(key)) != "" {
			return "", nil
		}
		return expect.Fails(node, "CLUSTERDOWN", "GET", key).Probe(ctx, r)
	})
}

// expectNoReplicaTrees asks one replica to replicate another. It does so only if the first knows that the second is a
// replica, since the command would succeed otherwise.
func expectNoReplicaTrees() kit.Check {
	judge := func(ctx context.Context, r *kit.Run, l clusterkit.Layout) (string, error) {
		replicas := l.Where(func(id string) bool { return l.MasterOf(id) != "" })
		if len(replicas) < shardCount {
			return "", r.Errorf("there are too few replicas to try it", "从节点还不够，无法尝试")
		}
		asked, other := replicas[0], replicas[1]
		v, err := expect.ClusterNodes(ctx, r)
		if err != nil {
			return "", err
		}
		if known := v.Node(asked).Cluster.Member(other); known == nil || known.MasterID == "" {
			return "", r.Errorf("%s still considers %s a master", "%s 仍认为 %s 是主节点", asked, other)
		}
		id, err := expect.Ask(ctx, r, other, "CLUSTER", "MYID")
		if err != nil {
			return "", err
		}
		seen, err := expect.Fails(asked, "ERR I can only replicate", "CLUSTER", "REPLICATE", id).Probe(ctx, r)
		r.Cite(ctx, "", r.Say("about %s", "关于 %s", other))
		return seen, err
	}
	return clusterkit.AboutLayout("a replica refuses to replicate another replica", "从节点拒绝复制另一个从节点", judge)
}

// expectSlotLists expects a master to list keys in their slot, and to count as many as it lists.
func expectSlotLists(node string, keys ...string) kit.Check {
	return kit.Check{Probe: func(ctx context.Context, r *kit.Run) (string, error) {
		n, err := r.Node(node)
		if err != nil {
			return "", err
		}
		slot := view.SlotOf(keys[0])
		count, err := n.Client().ClusterCountKeysInSlot(ctx, slot).Result()
		if err != nil {
			return "", err
		}
		listed, err := n.Client().ClusterGetKeysInSlot(ctx, slot, int(count)+1).Result()
		if err != nil {
			return "", err
		}
		isMissing := func(key string) bool { return !slices.Contains(listed, key) }
		return "", expect.ErrorIf(r, len(listed) != int(count) || slices.ContainsFunc(keys, isMissing),
			"slot %d counts %d, and lists %q", "槽 %d 的计数是 %d，列出的键是 %q", slot, count, listed)
	}}
}
