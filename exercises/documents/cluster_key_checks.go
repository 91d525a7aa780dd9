package documents

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab/view"
	"redislab/node/resp"
)

// expectHashed expects the slot of each key to be the CRC16 of a text.
func expectHashed(text string, keys ...string) kit.Check {
	return kit.Check{Probe: func(ctx context.Context, r *kit.Run) (seen string, err error) {
		for _, key := range keys {
			if seen, err = clusterkit.VerifySlot(ctx, r, key, text); err != nil {
				return r.Say("%s: %s", "%s：%s", key, seen), err
			}
		}
		return seen, nil
	}}
}

// expectSlotByCRC expects node-1 to name the slot that the formula gives for a key without a hash tag.
func expectSlotByCRC(key string) kit.Check {
	name := kit.Textf("%s hashes to slot %d", "%s 属于槽 %d", key, view.SlotOf(key))
	return expectHashed(key, key).Named(name.En, name.Zh)
}

// expectCRCForAnyKey tries keys of all lengths and alphabets, whose slots lie all over the range.
func expectCRCForAnyKey() kit.Check {
	var checks []kit.Check
	for _, key := range []string{"a", myKey2, myKey3, "User:1000", "键", strings.Repeat("long-key:", 20)} {
		checks = append(checks, expectSlotByCRC(key))
	}
	return allOf(checks...)
}

// expectStoredTogether expects one master to return two keys of a slot for one command.
func expectStoredTogether(first, second string) kit.Check {
	name := kit.Textf("one master has both %s and %s", "%s 和 %s 在同一个主节点上", first, second)
	judge := func(ctx context.Context, r *kit.Run, owner string) (string, error) {
		values, err := expect.Ask(ctx, r, owner, "MGET", first, second)
		if err != nil {
			return "", err
		}
		r.Cite(ctx, "", r.Say("the master of their slot, %d", "它是槽 %d 的主节点", view.SlotOf(first)))
		lacksKey := strings.Contains(values, "<nil>")
		return values, expect.ErrorIf(r, lacksKey, "a key is missing on %s", "%s 上缺少一个键", owner)
	}
	return clusterkit.AboutOwner(view.SlotOf(first), name.En, name.Zh, judge).In(expect.GossipWithin)
}

// expectStoredInShard expects a key on the master of its slot and on that master's replicas, and on no other node.
func expectStoredInShard(key string) kit.Check {
	name := kit.Textf("only the master of %s and its replicas have that key", "只有 %s 的主节点及其从节点上有这个键", key)
	copies := aboutLayout(func(ctx context.Context, r *kit.Run, l clusterkit.Layout) (string, error) {
		owner := l.Owner(view.SlotOf(key))
		return probeEach(ctx, r, l.Where(l.Runs), func(id string) kit.Check {
			if id == owner || l.MasterOf(id) == owner {
				return clusterkit.KeyOn(id, key)
			}
			return expectNoKeyInSlot(id, key)
		})
	})
	return expect.Provided(clusterkit.Stored(key), copies).Named(name.En, name.Zh)
}

func expectNoKeyInSlot(node, key string) kit.Check {
	return expect.Reply(node, "0", "CLUSTER", "COUNTKEYSINSLOT", strconv.Itoa(view.SlotOf(key)))
}

// expectRedirected expects the learner to get a MOVED. The other master must name the key's slot and its owner, and
// keep no copy.
func expectRedirected(other, owner kit.Role, key string) kit.Check {
	namesOwner := expect.Moved(other.String(), owner.String(), "GET", key)
	keepsNoCopy := expectNoKeyInSlot(other.String(), key)
	c := expect.Provided(expect.RefusedByAny("MOVED"), namesOwner, keepsNoCopy, expectSlotByCRC(key))
	return remarking(c, "it names the slot's master", "它给出槽的主节点")
}

// tryReadOnly wants a replica to serve only the connection that has sent READONLY, and only until READWRITE.
func tryReadOnly(replica, key string) clusterTrial {
	return func(ctx context.Context, r *kit.Run) (kit.Text, error) {
		conn, err := r.Wire(ctx, replica)
		if err != nil {
			return noFlaw, err
		}
		defer func() { _ = conn.Close() }()
		if _, err := conn.Do("READONLY"); err != nil {
			return noFlaw, err
		}
		other, err := expect.Send(ctx, r, replica, "GET", key)
		if err != nil || !isMoved(other) {
			return kit.T("READONLY also applies to other connections", "READONLY 对其他连接也生效了"), err
		}
		if _, err := conn.Do("READWRITE"); err != nil {
			return noFlaw, err
		}
		after, err := conn.Do("GET", key)
		return flawIf(!isMoved(after), "READWRITE doesn't undo READONLY", "READWRITE 没有撤销 READONLY"), err
	}
}

func isMoved(reply resp.Value) bool { return strings.HasPrefix(reply.Text, "MOVED") }

// tryTwoSlotsInTransaction wants a master to refuse a transaction that reads keys of two slots.
func tryTwoSlotsInTransaction(master, first, second string) clusterTrial {
	return func(ctx context.Context, r *kit.Run) (kit.Text, error) {
		commands := [][]string{{"MULTI"}, {"GET", first}, {"GET", second}, {"EXEC"}}
		reply, err := clusterkit.SendOnOneConnection(ctx, r, master, commands...)
		return flawIf(reply.Err() == nil, "a transaction has used two slots", "一个事务用到了两个槽"), err
	}
}

// expectDownIfStrict expects a node that knows of a lost slot to be down, if it requires full coverage.
func expectDownIfStrict(node string) kit.Check {
	return kit.Check{Probe: func(ctx context.Context, r *kit.Run) (string, error) {
		isStrict, err := expect.ConfigValue(ctx, r, node, clusterkit.FullCoverageDirective)
		if err != nil || isStrict != "yes" {
			return "", err
		}
		return expect.ClusterInfo(node, "cluster_state", "fail").Probe(ctx, r)
	}}
}

// keyOfMaster returns a key that belongs to a master, and that no lesson writes. The master must have slots.
func keyOfMaster(l clusterkit.Layout, master string) string {
	slots := slotsOf(l, master)
	for i := 0; ; i++ {
		key := "lab:trial:" + strconv.Itoa(i)
		if _, found := slices.BinarySearch(slots, view.SlotOf(key)); found {
			return key
		}
	}
}
