package failures

import (
	"context"
	"strings"
	"time"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
)

// rollingRestartLesson: all nodes are restarted, one after the other, and a program that writes all the time notices nothing.
func rollingRestartLesson() kit.Exercise {
	return clusterkit.WithLessonDefaults(kit.Exercise{
		ID: "failures/rolling", Items: []int{249, 325},
		After:    []string{"clusterwork/manual-failover"},
		Topology: clusterkit.SixNodes,
		Short:    clusterkit.WithRestartTimeout,
		Steps: []kit.Step{
			{
				Name:     "plain",
				Answer:   expect.AnswerWhen("some", "none", haveWritesFailed),
				Do:       clusterkit.StartWriter,
				Commands: []kit.Cmd{kit.AtLab("stop " + node1), program.Server(node1)},
				Look:     []kit.Cmd{kit.At(node1, "CLUSTER INFO")},
				Checks:   []kit.Check{expectRestarted(node1), expectSomeWritesFailed().For(325), expect.ClusterInfo(node1, "cluster_state", "ok").In(clusterkit.ElectionTimeout)},
			},
			{
				Name:  "rolling",
				Do:    clusterkit.IgnoreOutages,
				Solve: rollingRestart,
				Commands: []kit.Cmd{
					kit.AtLab("stop " + node5), program.Server(node5), kit.At(node5, "CLUSTER FAILOVER"),
					kit.AtLab("stop " + node1), program.Server(node1),
				},
				Look:     []kit.Cmd{kit.At(node2, "CLUSTER NODES")},
				Checks:   []kit.Check{expectRestarted(node1, node2, node3, node4, node5, node6).For(325), clusterkit.NoFailedWrites(stablePeriod).For(249, 325), clusterkit.NoWritesLost().For(325)},
				Pitfalls: []kit.Pitfall{{Name: "in-order", Commands: restartCommands(node1, node2, node3, node4, node5, node6)}},
			},
		},
	})
}

// restartCommands returns the commands that restart nodes in this order, whatever their roles are.
func restartCommands(nodes ...string) (lines []kit.Cmd) {
	for _, n := range nodes {
		lines = append(lines, kit.AtLab("stop "+n), program.Server(n))
	}
	return lines
}

// stablePeriod is how long writes must have worked after the last restart. A restarted master refuses writes for two seconds.
const stablePeriod = 3 * time.Second

// rollingRestart restarts each replica, promotes it, and then restarts the old master.
func rollingRestart(ctx context.Context, r *kit.Run) error {
	for _, pair := range [][2]string{{node1, node5}, {node2, node6}, {node3, node4}} {
		master, replica := pair[0], pair[1]
		err := expect.Sequence(
			restartReplica(replica, master),
			expect.TypeLines(kit.At(replica, "CLUSTER FAILOVER")),
			expect.Await(expect.Follows(master, replica).In(clusterkit.ElectionTimeout)),
			// A node may already know that the old master is a replica, but not yet who has its slots. Then it replies "Hash slot not served".
			awaitReady,
			awaitWritesEverywhere,
			restartReplica(master, replica),
		)(ctx, r)
		if err != nil {
			return err
		}
	}
	return nil
}

// restartReplica returns a part of a solution that restarts a replica and waits until it is in sync with its master.
func restartReplica(replica, master string) func(context.Context, *kit.Run) error {
	return expect.Sequence(
		expect.TypeLines(restartCommands(replica)...),
		expect.Await(expect.Follows(replica, master).In(clusterkit.ElectionTimeout)),
		awaitReady, // the others have to reconnect to the replica before they can vote for it
	)
}

func awaitReady(ctx context.Context, r *kit.Run) error { return r.Lab.WaitReady(ctx) }

// awaitWritesEverywhere waits until the program has written to every master again and so has found the new one. The program may be
// slower than the cluster.
func awaitWritesEverywhere(ctx context.Context, r *kit.Run) error {
	before := r.Lab.Ledger().Report().Acknowledged
	return r.Until(ctx, clusterkit.ElectionTimeout, r.Say("the program writes to the new master", "程序写入新的主节点"), func(context.Context) error {
		n := r.Lab.Ledger().Report().Acknowledged - before
		return expect.ErrorIf(r, n <= len(clusterkit.Masters()),
			"%s so far", "目前写入 %s 次", kit.Count(n, "write", "writes"))
	})
}

// expectRestarted expects that these nodes were started during this step.
func expectRestarted(nodes ...string) kit.Check {
	c := expect.Restarted(nodes[0])
	c.Begin = expect.Sequence(expect.MarkTurn, c.Begin)
	if len(nodes) == 1 {
		return c
	}
	for _, n := range nodes[1:] {
		c.Begin = expect.Sequence(c.Begin, expect.Restarted(n).Begin)
	}
	c.Probe = func(ctx context.Context, r *kit.Run) (string, error) {
		var missing []string
		for _, n := range nodes {
			if _, err := expect.Restarted(n).Probe(ctx, r); err != nil {
				missing = append(missing, n)
			}
		}
		seen := r.Say("a new run_id on %d of %d nodes", "%d 个节点有新的 run_id（共 %d 个）", len(nodes)-len(missing), len(nodes))
		return seen, expect.ErrorIf(r, len(missing) > 0, "not yet: %s", "还没有重启：%s", strings.Join(missing, ", "))
	}
	return c.Named("all nodes were restarted", "所有节点都重启过")
}

const writeOutageVal kit.Key[string] = "writes-failed-for"

// expectSomeWritesFailed expects that the program's writes failed for a while and now work again.
func expectSomeWritesFailed() kit.Check {
	return expect.That("writes failed for a while", "有一段时间写入失败", func(_ context.Context, r *kit.Run) (string, error) {
		if err := clusterkit.WritesRecovered(r); err != nil {
			return "", err
		}
		program, err := expect.Program.Get(r)
		if err != nil {
			return "", err
		}
		took := program.Unwritable()
		writeOutageVal.Set(r, kit.Seconds(took))
		r.Measure("writes failed for", "写入失败的时间", took)
		return r.Say("writes failed for %s, and work again", "写入失败了 %s，现已恢复", kit.Seconds(took)), nil
	}).In(clusterkit.ElectionTimeout)
}

func haveWritesFailed(_ context.Context, r *kit.Run) (bool, error) {
	_, found, err := clusterkit.WriterOutages(r)
	return len(found) > 0, err
}
