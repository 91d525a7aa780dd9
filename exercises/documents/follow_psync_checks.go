package documents

import (
	"context"
	"fmt"

	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab/view"
)

// psyncNeeds returns the needs that node-1 runs as a master, with these replicas.
func psyncNeeds(replicas ...string) []kit.Need {
	needs := []kit.Need{expect.NoFaults, expect.Running(node1), leadsPSync}
	for _, id := range replicas {
		needs = append(needs, expect.Running(id), copiesNode1(id))
	}
	return needs
}

// restartNeeds is psyncNeeds for a step that stops and starts node-2.
func restartNeeds() []kit.Need { return append(psyncNeeds(), ifRunning(node2, copiesNode1(node2))) }

func ifRunning(node string, need kit.Need) kit.Need {
	return func(ctx context.Context, r *kit.Run) error {
		if !isRunning(r, node) {
			return nil
		}
		return need(ctx, r)
	}
}

func leadsPSync(ctx context.Context, r *kit.Run) error {
	unmet := kit.Unmetf("node-1 isn't a master any more", "node-1 已经不是主节点").RepairedBy(cli(node1, "replicaof no one"))
	return expect.Needed(expect.Role(node1, "master"), unmet)(ctx, r)
}

// copiesNode1 returns the need that a node is a replica of node-1. It waits for the link, so that a step doesn't count
// the resync after a restore as the learner's.
func copiesNode1(node string) kit.Need {
	return func(ctx context.Context, r *kit.Run) error {
		info, err := expect.Section(ctx, r, node, "replication")
		if err != nil {
			return err
		}
		if info["master_port"] != fmt.Sprint(r.Lab.MustNode(node1).Port()) {
			return kit.Unmetf("%s isn't a replica of node-1", "%s 不是 node-1 的从节点", node).
				Erasing(node).RepairedBy(attach(node, node1), cli(node, "config rewrite"))
		}
		noLink := kit.Unmetf("%s can't sync with node-1", "%s 无法与 node-1 同步", node).Lasting(2 * expect.SyncWithin)
		return ifRunning(node1, expect.Needed(expect.LinkUp(node), noLink))(ctx, r)
	}
}

// siblingsUntilPromotion is the need that node-3 has the history of node-2, until the learner begins the failover.
func siblingsUntilPromotion(ctx context.Context, r *kit.Run) error {
	role, err := expect.Field(ctx, r, node2, "replication", "role")
	if err != nil || role == "master" {
		return err
	}
	if _, err := sharesHistory(node3, node2).Probe(ctx, r); err == nil {
		return nil
	}
	for _, need := range psyncNeeds(node2, node3) {
		if err := need(ctx, r); err != nil {
			return err
		}
	}
	return nil
}

// replicaHasNotStopped is unmet if node-2 would have to catch up from a backlog that a restore has emptied.
func replicaHasNotStopped(_ context.Context, r *kit.Run) error {
	if !hasEnded(r, node2) {
		return nil
	}
	return kit.Unmetf("node-1 lost its backlog when your nodes restarted, so start node-2 and take the step again",
		"节点重启时 node-1 丢失了积压缓冲区，请启动 node-2，再重做这一步").RepairedBy(program.Server(node2))
}

// promotionHasNotBegun is unmet if a restore has cost node-2 the backlog or the ID with which node-3 could continue.
func promotionHasNotBegun(ctx context.Context, r *kit.Run) error {
	lost := kit.Unmetf("your nodes restarted during the promotion, which changes how node-3 resyncs",
		"节点在提升过程中重启过，这会改变 node-3 的同步方式")
	if hasEnded(r, node1) {
		return lost
	}
	isAsBefore := expect.Both(expect.Role(node2, "slave"), expect.Info(node2, "stats", "sync_full", "0"))
	return ifRunning(node2, expect.Needed(isAsBefore, lost))(ctx, r)
}

func hasEnded(r *kit.Run, node string) bool {
	state := r.Lab.MustNode(node).State()
	return state == view.StateStopped || state == view.StateKilled
}

func masterLacksStray() kit.Need {
	unmet := kit.Unmetf("node-1 has the key stray, but only node-3 should", "node-1 上有键 stray，但它只应该在 node-3 上")
	return expect.Needed(expect.NoKey(node1, "stray"), unmet.RepairedBy(cli(node1, "del stray")))
}

func offsetGrows() kit.Check {
	return expect.Rises(node1, "replication", "master_repl_offset", 1).
		Named("node-1 has passed on a new write", "node-1 转发了新的写入")
}

func expectOffsetGrowsByBytes(replica string) kit.Check {
	return expect.Provided(offsetGrows(), expectOffsetCountsBytes(replica)).
		Named("the offset of node-1 has grown by the bytes sent to "+replica, "node-1 的偏移量增加了发给 "+replica+" 的字节数")
}

// expectCaughtUp expects a replica to have both the offset and the data of node-1.
func expectCaughtUp(replica string) kit.Check {
	return expect.Provided(expect.InSync(replica, node1), expectCopy(replica, node1))
}

// expectReplacedData expects a replica to have the data of node-1 in place of its own.
func expectReplacedData(replica string) kit.Check {
	return expect.Provided(expect.NoKey(replica, "stray"), expectCopy(replica, node1)).
		Named(replica+" has no key stray, only the data of node-1", replica+" 上没有键 stray，只有 node-1 的数据")
}

// hasNewRunID expects a node to have started during the step. The node may be down when the step begins.
func hasNewRunID(node string) kit.Check {
	read := func(ctx context.Context, r *kit.Run) (string, error) {
		if !isRunning(r, node) {
			return "", nil
		}
		return expect.Field(ctx, r, node, "server", "run_id")
	}
	judge := func(r *kit.Run, before, now string) (string, error) {
		return "run_id:" + now, expect.ErrorIf(r, now == "" || now == before, "it hasn't started again", "它还没有重新启动")
	}
	return expect.Compare(node+" has restarted, with a new run ID", node+" 已重启，有了新的 run id", read, judge)
}

func sharesHistory(replica, master string) kit.Check {
	probe := func(ctx context.Context, r *kit.Run) (string, error) {
		want, err := expect.Field(ctx, r, master, "replication", "master_replid")
		if err != nil {
			return "", err
		}
		return expect.Info(replica, "replication", "master_replid", want).Probe(ctx, r)
	}
	en, zh := replica+" has the replication ID of "+master, replica+" 的复制 ID 与 "+master+" 相同"
	return expect.That(en, zh, probe).In(expect.SyncWithin)
}

// masterRunsReads sends the master a GET, and reports whether the master has counted it as its own work.
func masterRunsReads(ctx context.Context, r *kit.Run) (bool, error) {
	calls, err := expect.CallsDuring(ctx, r, node1, "get", func() error {
		_, err := r.Ask(ctx, node1, "GET", "name")
		return err
	})
	return calls > 0, err
}
