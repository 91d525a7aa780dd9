package clusterkit

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/view"
)

// SendHidden sends commands to a node without showing them to the learner.
func SendHidden(ctx context.Context, r *kit.Run, node string, lines ...string) error {
	for _, line := range lines {
		if _, err := expect.Ask(ctx, r, node, strings.Fields(r.Expand(line))...); err != nil {
			return err
		}
	}
	return nil
}

// OtherRunningNodes lists the running nodes except one.
func OtherRunningNodes(r *kit.Run, except string) []string {
	var ids []string
	for _, n := range r.Lab.Nodes() {
		if n.State() == view.StateUp && n.ID() != except {
			ids = append(ids, n.ID())
		}
	}
	return ids
}

// AllReport expects a field of CLUSTER INFO to have this value on every node.
func AllReport(field, want string) kit.Check {
	return expect.EachNode(func(node string) kit.Check { return expect.ClusterInfo(node, field, want) })
}

// FormatByNode formats a number for each node as "node-1:1 node-2:2 …".
func FormatByNode[N int | int64](byNode map[string]N) string {
	return strings.TrimSuffix(strings.TrimPrefix(fmt.Sprint(byNode), "map["), "]")
}

// VerifySlot returns the slot that node-1 gives for a key, and an error if it is not the CRC16 of text.
func VerifySlot(ctx context.Context, r *kit.Run, key, text string) (string, error) {
	got, err := expect.Ask(ctx, r, node1, "CLUSTER", "KEYSLOT", key)
	want := int(CRC16(text)) % view.SlotCount
	if err == nil && got != strconv.Itoa(want) {
		err = r.Errorf("computed: %d", "计算得 %d", want)
	}
	r.Cite(ctx, "", fmt.Sprintf("CRC16(%q) %% 16384 = %d", text, want))
	return got, err
}

// CRC16 returns the checksum that XMODEM uses: polynomial 0x1021, initial value 0.
func CRC16(s string) uint16 {
	var crc uint16
	for _, b := range []byte(s) {
		crc ^= uint16(b) << 8
		for range 8 {
			carry := crc&0x8000 != 0
			crc <<= 1
			if carry {
				crc ^= 0x1021
			}
		}
	}
	return crc
}

// KnownToOthers expects that all other nodes know this node, or that none does.
func KnownToOthers(node string, known bool) kit.Check {
	en, zh := "no other node knows "+node+" any more", "其他节点都不再认识 "+node
	if known {
		en, zh = "six other nodes know "+node, "另外六个节点都认识 "+node
	}
	return expect.That(en, zh, func(ctx context.Context, r *kit.Run) (string, error) {
		v, err := expect.ClusterNodes(ctx, r)
		if err != nil {
			return "", err
		}
		var who []string
		for _, n := range v.Nodes {
			switch m := n.Cluster.Member(node); {
			case n.ID == node:
			case m != nil:
				who = append(who, n.ID)
				expect.CiteMember(ctx, r, n.ID, m)
			case !known:
				r.CiteFrom(ctx, n.ID, "…", r.Say("no line for %s", "没有 %s 这一行", node))
			}
		}
		seen := strings.Join(who, ", ")
		switch {
		case !slices.ContainsFunc(v.Nodes, func(n view.NodeView) bool { return n.ID != node }):
			return "", r.Errorf("no other node runs", "没有其他节点在运行")
		case known && len(who) < 6:
			return seen, r.Errorf("only %s %s", "只有 %s 个节点认识 %s", kit.Count(len(who), "node knows", "nodes know"), node)
		case !known && len(who) > 0:
			return seen, r.Errorf("%s still knows %s", "%s 仍然认识 %s", who[0], node)
		}
		return seen, nil
	})
}

// FillKeyCount is the number of keys that FillMasters writes.
const FillKeyCount = 3000

// FillMasters writes keys to all masters.
func FillMasters(ctx context.Context, r *kit.Run) error {
	return Pipeline(ctx, r, FillKeyCount, func(p redis.Pipeliner, i int) { p.Set(ctx, FillKeyName(i), i, 0) })
}

// FillKeyName returns the name of the i-th key that FillMasters writes.
func FillKeyName(i int) string { return fmt.Sprint("item:", i) }

// Pipeline sends n commands through a cluster client, in one pipeline.
func Pipeline(ctx context.Context, r *kit.Run, n int, command func(p redis.Pipeliner, i int),
	opts ...func(*redis.ClusterOptions),
) error {
	c := r.Lab.ClusterClient(opts...)
	defer func() { _ = c.Close() }()
	_, err := c.Pipelined(ctx, func(p redis.Pipeliner) error {
		for i := range n {
			command(p, i)
		}
		return nil
	})
	return err
}

// RestoreCommand is the command that a node gets for each key when a slot moves to it.
const RestoreCommand = "restore-asking"

// MoveInBulk returns a Step.Do that moves many slots quickly. redis-cli moves them one by one and can take a minute for thousands,
// so lessons leave only the last ones to the learner.
func MoveInBulk(m lab.Move) expect.Action {
	return func(ctx context.Context, r *kit.Run) error {
		if _, err := r.Lab.MoveSlots(ctx, m); err != nil {
			return err
		}
		return expect.Await(program.CheckPasses(m.To))(ctx, r)
	}
}
