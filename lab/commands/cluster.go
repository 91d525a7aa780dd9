package commands

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/lab/internal/nodes/topology"
	"redislab/lab/internal/part/faults"
	"redislab/lab/internal/part/reshape"
	"redislab/lab/say"
	"redislab/lab/view"
)

// parsePlan parses "plan", which shows the cluster that would be made of the lab's nodes, or of one node on each of the hosts named.
func parsePlan(args []string) (commandFunc, error) {
	if len(args) == 0 {
		return nil, say.Errorf("want a number of replicas for each master", "需要每个主节点的从节点数")
	}
	replicas, err := parseReplicaCount(args[0])
	return func(_ context.Context, p *Part) (string, error) {
		nodes := p.fleet.Plan()
		if hosts := args[1:]; len(hosts) > 0 {
			nodes = topology.Cluster(len(hosts), 0).WithHosts(hosts...)
		}
		plan, err := nodes.Planned(replicas)
		summary, fields := planEvent(plan, err)
		p.fleet.Publish("", view.EventPlan, summary, fields)
		if err != nil {
			return "refused: " + err.Error(), nil // a refusal is an answer too
		}
		return plan.PlanText(), nil
	}, err
}

func parseReplicaCount(word string) (int, error) {
	n, err := strconv.Atoi(word)
	if err != nil || n < 0 {
		return 0, say.Errorf("%q is not a number of replicas", "%q 不是从节点数", word)
	}
	return n, nil
}

// parseCreate parses "create", which makes a cluster of nodes that don't know each other yet: as in the topology, or as "plan" shows it
// for the given number of replicas.
func parseCreate(args []string) (commandFunc, error) {
	switch len(args) {
	case 0:
		return replyingOK(func(ctx context.Context, p *Part) error { return p.reshape.CreateCluster(ctx, p.fleet.Plan()) }), nil
	case 1:
		replicas, err := parseReplicaCount(args[0])
		return replyingOK(func(ctx context.Context, p *Part) error {
			plan, err := p.fleet.Plan().Planned(replicas)
			if err != nil {
				return err
			}
			return p.reshape.CreateCluster(ctx, plan)
		}), err
	}
	return nil, say.Errorf("want a number of replicas for each master, or nothing", "需要每个主节点的从节点数，也可以不写")
}

// parseReshard parses "reshard 1000 node-1 node-2", which may end in "over 15s" for a move that is slow enough to watch.
// The word "atomic" after the nodes asks for an atomic move.
func parseReshard(args []string) (commandFunc, error) {
	var over time.Duration
	at := slices.Index(args, "atomic")
	atomic := at >= 3
	if atomic {
		args = slices.Concat(args[:at], args[at+1:])
	}
	if len(args) == 5 && args[3] == "over" {
		var err error
		if over, err = faults.ParseDuration(args[4]); err != nil {
			return nil, err
		}
		if over < 0 {
			return nil, say.Errorf("the duration %s is negative", "时长 %s 是负数", args[4])
		}
		args = args[:3]
	}
	if len(args) != 3 {
		return nil, say.Errorf("want a number of slots, the master that has them and the one that will get them",
			"需要槽的数量、现在的主节点和接收槽的主节点")
	}
	count, err := strconv.Atoi(args[0])
	if err != nil || count < 1 || count > view.SlotCount {
		return nil, say.Errorf("%q is not a number of slots", "%q 不是槽的数量", args[0])
	}
	return replyingOK(func(ctx context.Context, p *Part) error {
		from, to, _, err := p.faults.ResolveLinks(args[1], args[2])
		if err != nil {
			return err
		}
		_, err = p.reshape.MoveSlots(ctx, reshape.Move{Count: count, From: from, To: to, Over: over, Atomic: atomic})
		return err
	}), nil
}

// planEvent returns the text and fields of the event for a plan, or for its refusal. Lessons check these events.
func planEvent(plan topology.Plan, err error) (say.Text, map[string]string) {
	if err != nil {
		return say.Textf("no plan: %s", "无法规划：%s", err), map[string]string{"refused": err.Error()}
	}
	var masters []string
	for _, s := range plan.Nodes {
		if len(s.Slots) > 0 {
			masters = append(masters, s.ID)
		}
	}
	beside := strings.Join(plan.Beside(), " ")
	return say.Textf("a plan with %d masters", "有 %d 个主节点的方案", len(masters)),
		map[string]string{"masters": strings.Join(masters, " "), "beside": beside}
}

// withSlot returns the parser of a command that does something to one slot.
func withSlot(f func(ctx context.Context, p *Part, slot int, arg string) error) commandParser {
	return func(args []string) (commandFunc, error) {
		if len(args) != 2 {
			return nil, say.Errorf("want two words", "需要两个参数")
		}
		slot, err := strconv.Atoi(args[0])
		if err != nil || slot < 0 || slot >= view.SlotCount {
			return nil, say.Errorf("%q is not a slot: use 0 to %d", "%q 不是槽的编号：请使用 0 到 %d", args[0], view.SlotCount-1)
		}
		return replyingOK(func(ctx context.Context, p *Part) error { return f(ctx, p, slot, args[1]) }), nil
	}
}

// beginSlotMove begins to move a slot to another master.
func beginSlotMove(ctx context.Context, p *Part, slot int, to string) error {
	n, err := p.fleet.FindNode(ctx, to)
	if err != nil {
		return err
	}
	_, err = p.reshape.OpenSlot(ctx, slot, n.ID())
	return err
}

// moveKeys moves some keys of an open slot.
func moveKeys(ctx context.Context, p *Part, slot int, text string) error {
	count, err := strconv.Atoi(text)
	if err != nil || count < 1 {
		return say.Errorf("%q is not a number of keys", "%q 不是键的数量", text)
	}
	m, err := p.reshape.FindMove(ctx, slot)
	if err != nil {
		return err
	}
	moved, err := m.Keys(ctx, count)
	if err == nil && moved == 0 {
		err = say.Errorf("slot %d has no key left at %s", "槽 %d 在 %s 上已没有键", slot, m.From.ID())
	}
	return err
}

// closeSlot ends the move of an open slot at one of its two masters: that one gets all the keys, and then the slot.
func closeSlot(ctx context.Context, p *Part, slot int, at string) error {
	m, err := p.reshape.FindMove(ctx, slot)
	if err != nil {
		return err
	}
	switch at {
	case m.To.ID():
		_, err = m.Finish(ctx)
	case m.From.ID():
		err = m.Undo(ctx)
	default:
		err = say.Errorf("slot %d can be closed at %s or %s", "槽 %d 只能在 %s 或 %s 上结束迁移", slot, m.From.ID(), m.To.ID())
	}
	return err
}

func fixSlots(ctx context.Context, p *Part) (string, error) { return p.reshape.FixSlots(ctx) }
