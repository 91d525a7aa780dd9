package documents

import (
	"context"
	"fmt"
	"maps"
	"strconv"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

const replicaPriority, usualPriority = "replica-priority", "100"

func storePriority(node kit.Role, priority string) expect.Action {
	return kit.Lines(lasting(node.String(), "config set "+replicaPriority+" "+priority)...)
}

// priorityOf returns false if the node doesn't answer.
func priorityOf(ctx context.Context, r *kit.Run, node string) (priority int, ok bool) {
	if _, ok := answering(r, node); !ok {
		return 0, false
	}
	text, err := expect.ConfigValue(ctx, r, node, replicaPriority)
	if err != nil {
		return 0, false
	}
	priority, err = strconv.Atoi(text)
	return priority, err == nil
}

// priorityTable has the priorities of some nodes.
type priorityTable map[string]int

// favours reports whether both priorities are known, and let a replica win or tie against its rival.
func (p priorityTable) favours(replica, rival string) bool {
	theirs, isKnown := p[rival]
	return isKnown && p[replica] > 0 && (theirs == 0 || p[replica] <= theirs)
}

// sentinelReport is what one sentinel knows.
type sentinelReport struct {
	master     string
	priorities priorityTable // of its replicas
}

// askSentinels returns the reports of those of the three sentinels that answer. The helpers of package expect would
// enter the trace of whichever check is running.
func askSentinels(ctx context.Context, r *kit.Run) (reports []sentinelReport) {
	for _, sentinel := range threeSentinels() {
		n, ok := answering(r, sentinel)
		if !ok {
			continue
		}
		master := redis.NewMapStringStringCmd(ctx, "sentinel", "master", lab.MyMaster)
		replicas := redis.NewMapStringStringSliceCmd(ctx, "sentinel", "replicas", lab.MyMaster)
		if n.Client().Process(ctx, master) != nil || n.Client().Process(ctx, replicas) != nil {
			continue
		}
		report := sentinelReport{nodeAt(r, master.Val()["ip"], master.Val()["port"]), priorityTable{}}
		for _, fields := range replicas.Val() {
			if priority, err := strconv.Atoi(fields["slave-priority"]); err == nil {
				report.priorities[nodeAt(r, fields["ip"], fields["port"])] = priority
			}
		}
		reports = append(reports, report)
	}
	return reports
}

// candidacy is how a node stood at the lab's last look.
type candidacy struct {
	master     string        // the node that it would replace, whose own priority plays no part
	priorities priorityTable // the last that each node has told the lab
	isPromoted bool
}

// rulePrioritiesDecide forbids promoting a node while the other replica has a better priority, as by killing that one.
// What counts is the last look before the promotion, and the first after it.
func rulePrioritiesDecide(wanted, firstMaster kit.Role) kit.Check {
	const last kit.Key[candidacy] = "candidacy"
	begin := func(ctx context.Context, r *kit.Run) error {
		last.Set(r, candidacy{master: firstMaster.In(r)}.next(ctx, r, wanted.In(r)))
		return nil
	}
	find := func(ctx context.Context, r *kit.Run) (proof kit.Text, isBroken bool) {
		id, before := wanted.In(r), last.Or(r, candidacy{})
		now := before.next(ctx, r, id)
		last.Set(r, now)
		rival := without(threeNodes(), id, now.master)[0]
		isFavoured := before.priorities.favours(id, rival) || now.priorities.favours(id, rival)
		if before.isPromoted || !now.isPromoted || isFavoured {
			return proof, false
		}
		return kit.Textf("%s became the master with priority %d, while %s had %d",
			"%s 成为主节点时优先级是 %d，而 %s 是 %d", id, now.priorities[id], rival, now.priorities[rival]), true
	}
	name := kit.Textf("%s isn't promoted against the priorities", "%s 的提升不违背优先级", wanted.String())
	return rule(name.En, name.Zh, begin, find)
}

// next looks at a node again. It returns c if that node doesn't answer.
func (c candidacy) next(ctx context.Context, r *kit.Run, id string) candidacy {
	n, ok := answering(r, id)
	if !ok {
		return c
	}
	reports := askSentinels(ctx, r) // before the role, so that a replica's reports are from before its promotion
	role := n.Client().InfoMap(ctx, "replication").Item("Replication", "role")
	if role == "" {
		return c
	}
	now := candidacy{master: c.master, priorities: priorityTable{}, isPromoted: role == "master"}
	maps.Copy(now.priorities, c.priorities)
	for _, node := range threeNodes() {
		if priority, ok := priorityOf(ctx, r, node); ok {
			now.priorities[node] = priority
		}
	}
	if len(reports) > 0 && !now.isPromoted && reports[0].master != id {
		now.master = reports[0].master
	}
	return now
}

// ruleKeepPriorities also asks the sentinels. A priority that has influenced them stays in their replies for a second
// or more, however quickly the learner sets it back.
func ruleKeepPriorities(a, b kit.Role) kit.Check {
	find := func(ctx context.Context, r *kit.Run) (proof kit.Text, isBroken bool) {
		reports := askSentinels(ctx, r)
		for _, id := range []string{a.In(r), b.In(r)} {
			for _, priority := range knownPriorities(ctx, r, id, reports) {
				if fmt.Sprint(priority) != usualPriority {
					return kit.Textf("%s had the priority %d", "%s 的优先级曾被改为 %d", id, priority), true
				}
			}
		}
		return proof, false
	}
	name := kit.Textf("%s and %s keep the priority 100", "%s 和 %s 的优先级一直是 100", a.String(), b.String())
	return rule(name.En, name.Zh, nil, find)
}

// knownPriorities returns what a replica and the sentinels say about its priority, as far as they answer.
func knownPriorities(ctx context.Context, r *kit.Run, replica string, reports []sentinelReport) (all []int) {
	if own, ok := priorityOf(ctx, r, replica); ok {
		all = append(all, own)
	}
	for _, report := range reports {
		if priority, ok := report.priorities[replica]; ok {
			all = append(all, priority)
		}
	}
	return all
}
