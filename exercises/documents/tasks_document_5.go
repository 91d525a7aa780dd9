package documents

import (
	"context"

	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab/view"
)

func tasks5() taskTable {
	return taskTable{
		ArrangeID: {arrangeTask()}, DeployID: deployDiagnosis(),
		AssembleID: {assembleTask()}, OperateID: {operateTask()},
	}
}

// arrangeTask: a tree leads around the cut, and min-slaves-to-write counts only the master's own replicas.
func arrangeTask() kit.Step {
	link := plannedCut{[]string{node1}, []string{node3}, view.ReplicationLink}
	detour, write := cli(node3, slaveOf(node2)), cli(node1, "set route detour")
	require := func(count string) kit.Cmd { return cli(node1, "config set min-slaves-to-write "+count) }
	return safeEnd{}.of(kit.Step{
		Name: "task",
		Needs: []kit.Need{
			link.needNoOtherFault, expect.Running(threeNodes()...), leadsPSync, copiesNode1(node2), link.needMade,
		},
		// A restart may have lost these settings.
		Do:       kit.Lines(kit.At(node1, "config set min-slaves-to-write 2 min-slaves-max-lag 2")),
		Commands: []kit.Cmd{detour, require("1"), write},
		Checks: []kit.Check{
			expect.Both(expect.Follows(node3, node2), expect.Follows(node2, node1)).
				Named("node-3 gets the data of node-1 without a direct link", "node-3 不直连 node-1，也能得到它的数据"),
			expect.Both(expectOneReplicaSuffices(), expectTimelyLagLimit(node1)),
			expect.Both(expect.Get(node1, "route", "detour"), expect.Get(node3, "route", "detour")).
				Named(`route is "detour" on node-1 and on node-3`, `node-1 和 node-3 上 route 的值都是 "detour"`).
				In(expect.SyncWithin),
			ruleStayCut(link),
		},
		OtherRoutes: []kit.Route{{Name: "write-first-and-restart", Commands: []kit.Cmd{
			cli(node1, "config set min-replicas-to-write 1 min-replicas-max-lag 10"), write,
			kit.AtLab("stop node-3"), program.Append("node-3/redis.conf", slaveOf(node2)), program.Server(node3),
		}}},
		Pitfalls: []kit.Pitfall{
			{Name: "only-tree", Commands: []kit.Cmd{detour, waitForSync(), write}},
			{Name: "no-limit", Commands: []kit.Cmd{detour, require("0"), write}},
			{Name: "no-lag-limit", Commands: []kit.Cmd{
				detour, cli(node1, "config set min-slaves-to-write 1 min-slaves-max-lag 0"), write,
			}},
			{Name: "lag-of-days", Commands: []kit.Cmd{
				detour, cli(node1, "config set min-slaves-to-write 1 min-slaves-max-lag 1000000"), write,
			}},
			{Name: "heal", Commands: []kit.Cmd{kit.AtLab("heal"), require("1"), write}},
			{Name: "heal-undone", Commands: []kit.Cmd{kit.AtLab("heal"), link.command(), detour, require("1"), write}},
			{Name: "write-on-replica", Commands: []kit.Cmd{
				detour, require("1"), waitForSync(),
				cli(node3, "config set slave-read-only no"), cli(node3, "set route detour"),
			}},
		},
	})
}

func expectOneReplicaSuffices() kit.Check {
	return expect.That("node-1 accepts writes, but only while it has a replica", "node-1 接受写入，但前提是至少有一个从节点",
		func(ctx context.Context, r *kit.Run) (string, error) {
			info, err := expect.Section(ctx, r, node1, "replication")
			if err != nil {
				return "", err
			}
			good, isLimited := info["min_slaves_good_slaves"] // it is missing if either setting is 0
			if !isLimited {
				return "", r.Errorf("it would accept writes without any replica", "即使没有从节点，它也会接受写入")
			}
			required, err := expect.ConfigValue(ctx, r, node1, "min-slaves-to-write")
			if err != nil {
				return "", err
			}
			seen := r.Say("replicas: %s (%s needed)", "从节点：%s 个（需要 %s 个）", good, required)
			return seen, expect.ErrorIf(r, required != "1" || good == "0",
				"it should need one, and have one", "应该只要求一个，并且确实有一个")
		}).In(expect.SyncWithin)
}
