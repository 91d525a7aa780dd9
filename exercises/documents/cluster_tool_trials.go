package documents

import (
	"context"
	"errors"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/view"
)

// These trials are about what redis-cli --cluster plans, refuses and reports.

const notEmpty = "is not empty"

// outputOf runs redis-cli, and returns all that it says. A refusal is no error here.
func outputOf(ctx context.Context, r *kit.Run, c kit.Cmd) string {
	output, err := r.Lab.Exec(ctx, r.Expand(c.Line))
	if err != nil && output == "" {
		return err.Error()
	}
	return output
}

// declined returns a command that only prints its plan.
func declined(c kit.Cmd) kit.Cmd {
	return program.Answering("no", kit.AtLab(strings.TrimSuffix(c.Line, " --cluster-yes")))
}

// numbersIn returns the numbers that a pattern's groups match, in their order.
func numbersIn(text string, pattern *regexp.Regexp) (numbers []int) {
	for _, match := range pattern.FindAllStringSubmatch(text, -1) {
		for _, digits := range match[1:] {
			number, _ := strconv.Atoi(digits) // the groups match only digits
			numbers = append(numbers, number)
		}
	}
	return numbers
}

var (
	plannedRangePattern = regexp.MustCompile(`\[\d+\] -> Slots (\d+) - (\d+)`)
	plannedMovePattern  = regexp.MustCompile(`Moving slot (\d+) from`)
)

// plannedRangesVal has the first and the last slot of each master in the plan of create.
const plannedRangesVal kit.Key[[]int] = "planned-ranges"

// tryDecliningCreate wants create to show its plan, to warn about a shared host, and to wait for a yes.
func tryDecliningCreate(ctx context.Context, r *kit.Run) (kit.Text, error) {
	output := outputOf(ctx, r, declined(createCommand()))
	ranges := numbersIn(output, plannedRangePattern)
	if strings.Contains(output, notEmpty) { // the learner has begun
		return noFlaw, nil
	}
	plannedRangesVal.Set(r, ranges)
	l, err := clusterkit.ReadLayout(ctx, r)
	if len(ranges) == 0 || len(l.Masters()) > 0 {
		return kit.T("create didn't stop at its plan after a no", "回答 no 之后，create 没有停在方案这一步"), err
	}
	isElsewhere := func(n *lab.Node) bool { return n.Host() != r.Lab.MustNode(node1).Host() }
	lacksWarning := !slices.ContainsFunc(r.Lab.Nodes(), isElsewhere) && !strings.Contains(output, "[WARNING]")
	return flawIf(lacksWarning, "create didn't warn that the nodes share a host", "create 没有警告这些节点在同一台主机上"), err
}

// expectPlannedRanges judges the plan, since the learner may have divided the slots by hand.
func expectPlannedRanges() kit.Check {
	return kit.Check{Probe: func(_ context.Context, r *kit.Run) (string, error) {
		var sizes []int
		for ends := range slices.Chunk(plannedRangesVal.Or(r, nil), 2) {
			sizes = append(sizes, ends[1]-ends[0]+1)
		}
		isWrong := len(sizes) > 0 && !slices.Equal(sizes, []int{5461, 5462, 5461})
		return "", expect.ErrorIf(r, isWrong, "redis-cli has planned %v slots", "redis-cli 的方案是 %v 个槽", sizes)
	}}
}

func isCreateRefused(ctx context.Context, r *kit.Run) (bool, error) {
	return strings.Contains(outputOf(ctx, r, createCommand()), notEmpty), ctx.Err()
}

func tryCreatingAgain(ctx context.Context, r *kit.Run) (kit.Text, error) {
	isRefused, err := isCreateRefused(ctx, r)
	return flawIf(!isRefused, "create didn't say that a node is not empty", "create 没有报告节点不是空的"), err
}

// tryCheckOnBrokenSlot opens slot 0 for a moment, and then leaves it without a master. Its keys stay where they are.
func tryCheckOnBrokenSlot(ctx context.Context, r *kit.Run) (kit.Text, error) {
	if err := expect.Await(program.CheckPasses(node1))(ctx, r); err != nil {
		return noFlaw, err
	}
	l, err := clusterkit.ReadLayout(ctx, r)
	if err != nil {
		return noFlaw, err
	}
	owner := l.Owner(0)
	send := func(line string) error { return clusterkit.SendHidden(ctx, r, owner, line) }

	err = send("cluster setslot 0 migrating {id:" + without(l.Masters(), owner)[0] + "}")
	report := outputOf(ctx, r, program.Check(node1))
	if err := errors.Join(err, send("cluster setslot 0 stable")); err != nil {
		return noFlaw, err
	}

	if err := send("cluster delslots 0"); err != nil {
		return noFlaw, err
	}
	report += outputOf(ctx, r, program.Check(node1))
	_, servesErr := expectDownIfStrict(owner).Probe(ctx, r)
	if err := send("cluster addslots 0"); err != nil {
		return noFlaw, err
	}

	for _, finding := range []string{"slots are open", "don't agree", "Not all 16384 slots"} {
		if !strings.Contains(report, finding) {
			return kit.Textf("on a broken cluster, check didn't say %q", "集群有问题时，check 没有报告 %q", finding), nil
		}
	}
	return flawIf(servesErr != nil, "%s kept serving while a slot had no master", "有槽没有主节点时，%s 仍在服务", owner), nil
}

// tryAddingMember wants add-node to refuse a node that knows others.
func tryAddingMember(member string) clusterTrial {
	return func(ctx context.Context, r *kit.Run) (kit.Text, error) {
		output := outputOf(ctx, r, program.AddNode(member, member))
		isAccepted := strings.Contains(output, "Send CLUSTER MEET")
		return flawIf(isAccepted, "add-node has accepted a node that isn't empty", "add-node 接受了一个非空的节点"), nil
	}
}

// tryUnknownMasterID wants add-node to look up the master's ID. The usual master has the fewest replicas, so redis-cli
// would also choose it without that ID. The node to add is a member, which redis-cli refuses next.
func tryUnknownMasterID(member string) clusterTrial {
	return func(ctx context.Context, r *kit.Run) (kit.Text, error) {
		options := " --cluster-slave --cluster-master-id " + strings.Repeat("0", 40)
		output := outputOf(ctx, r, kit.AtLab(program.AddNode(member, member).Line+options))
		isIgnored := strings.Contains(output, notEmpty)
		return flawIf(isIgnored, "add-node ignores --cluster-master-id", "add-node 忽略了 --cluster-master-id"), nil
	}
}

// tryPlanningReshard wants reshard to take a master's lowest slots. The learner may move others by hand.
func tryPlanningReshard(giver, taker kit.Role) clusterTrial {
	const count = 3
	return func(ctx context.Context, r *kit.Run) (kit.Text, error) {
		l, err := clusterkit.ReadLayout(ctx, r)
		if err != nil {
			return noFlaw, err
		}
		from := giver.In(r)
		reshard := program.ReshardVia(from, strconv.Itoa(count), from, taker.In(r))
		planned := numbersIn(outputOf(ctx, r, declined(reshard)), plannedMovePattern) // none while nodes disagree
		lowest := slotsOf(l, from)
		lowest = lowest[:min(count, len(lowest))]
		isWrong := len(planned) > 0 && !slices.Equal(planned, lowest)
		return flawIf(isWrong, "reshard would move the slots %v, not %v", "reshard 要迁移的槽是 %v，而不是 %v",
			planned, lowest), nil
	}
}

func slotsOf(l clusterkit.Layout, master string) (slots []int) {
	for slot := range view.SlotCount {
		if l.Owner(slot) == master {
			slots = append(slots, slot)
		}
	}
	return slots
}

// tryRemovingMaster wants del-node to refuse a master that has slots.
func tryRemovingMaster(master, entry kit.Role) clusterTrial {
	return func(ctx context.Context, r *kit.Run) (kit.Text, error) {
		id := master.In(r)
		own, err := expect.Member(ctx, r, id, id)
		if err != nil || len(own.Slots) == 0 {
			return noFlaw, err
		}
		isRefused := strings.Contains(outputOf(ctx, r, program.DelNode(id, entry.In(r))), notEmpty)
		return flawIf(!isRefused, "del-node didn't object to the slots of %s", "del-node 没有因 %s 持有槽而拒绝", id), nil
	}
}
