package expect

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"redislab/exercises/kit"
)

// CallsDuring returns how often a node runs a command while do is carried out.
func CallsDuring(ctx context.Context, r *kit.Run, node, command string, do func() error) (int64, error) {
	n, err := r.Node(node)
	if err != nil {
		return 0, err
	}
	before, err := n.Calls(ctx, command)
	if err != nil {
		return 0, err
	}
	if err := do(); err != nil {
		return 0, err
	}
	after, err := n.Calls(ctx, command)
	r.CiteFrom(ctx, n.ID(), callsPart(command, after), r.Say("was %d", "之前为 %d", before))
	return after - before, err
}

// SlotCount expects a master to report this number of slots.
func SlotCount(node string, want int) kit.Check {
	return That(fmt.Sprintf("slots of %s: %d", node, want), fmt.Sprintf("%s 有 %d 个槽", node, want),
		func(ctx context.Context, r *kit.Run) (string, error) {
			m, err := Member(ctx, r, node, node)
			if err != nil {
				return "", err
			}
			n := 0
			for _, s := range m.Slots {
				n += s.Last - s.First + 1
			}
			return r.Say("%s has %s", "%s 有 %s 个槽", m.Addr, kit.Count(n, "slot", "slots")), ErrorIf(r, n != want, "not %d", "不是 %d", want)
		})
}

// KnowsMaster expects a node to know the master of a replica.
func KnowsMaster(observer, replica, master string) kit.Check {
	return That(fmt.Sprintf("%s considers %s a replica of %s", observer, replica, master),
		fmt.Sprintf("%s 认为 %s 是 %s 的从节点", observer, replica, master),
		func(ctx context.Context, r *kit.Run) (string, error) {
			m, err := Member(ctx, r, observer, replica)
			if err != nil {
				return "", err
			}
			if m.MasterID == "" {
				return "", r.Errorf("%s still considers %s a master", "%s 仍认为 %s 是主节点", observer, replica)
			}
			seen := r.Say("%s says that %s replicates %s", "%s 认为 %s 复制 %s", observer, replica, m.MasterID)
			return seen, ErrorIf(r, m.MasterID != master, "not %s", "不是 %s", master)
		})
}

// Counts has a number for each node.
type Counts map[string]int

// Keys counts the keys of each node.
func Keys(ctx context.Context, r *kit.Run, nodes ...string) (Counts, error) {
	c := Counts{}
	for _, id := range nodes {
		n, err := r.Node(id)
		if err != nil {
			return nil, err
		}
		keys, err := n.Client().DBSize(ctx).Result()
		if err != nil {
			return nil, fmt.Errorf("%s: %w", id, err)
		}
		c[id] = int(keys)
	}
	return c, nil
}

// String lists the nodes in order: "node-1: 3, node-2: 5".
func (c Counts) String() string {
	var list []string
	for _, node := range slices.Sorted(maps.Keys(c)) {
		list = append(list, fmt.Sprintf("%s: %d", node, c[node]))
	}
	return strings.Join(list, ", ")
}

// Sum returns the total of all nodes.
func (c Counts) Sum() (sum int) {
	for _, n := range c {
		sum += n
	}
	return sum
}

// Even reports whether no node is more than percent % above the average.
func (c Counts) Even(percent int) bool {
	for _, n := range c {
		if n*len(c)*100 > c.Sum()*(100+percent) {
			return false
		}
	}
	return true
}
