package documents

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab/message"
	"redislab/lab/view"
)

func tasks3() taskTable {
	return taskTable{PSyncID: {lateWriteTask()}, FindTheMasterID: findTheMasterTask(), FindTheSlotID: {findTheSlotTask()}}
}

const (
	lateKey          = "late"
	slowSnapshotTime = 20 * time.Second // as the prose states

	lateWriteWasSeen kit.Key[bool] = "late-write-seen"
)

// lateWriteTask: a write arrives while the master makes the snapshot for a full resync.
func lateWriteTask() kit.Step {
	join, write := attach(node1, node2), cli(node2, "set late 1")
	brief, tooLong := kit.AtLab("wait 4s"), kit.AtLab("wait 40s")
	isAttached := expect.Follows(node1, node2).In(3 * slowSnapshotTime)
	leads := kit.Unmetf("node-2 isn't a master any more", "node-2 已经不是主节点").RepairedBy(cli(node2, "replicaof no one"))
	// An older snapshot would let node-1 continue after a restart.
	leaveHistory := kit.Lines(kit.At(node1, "replicaof no one"), kit.At(node1, "save"))
	return safeEnd{}.of(kit.Step{
		Name: "task",
		Needs: []kit.Need{
			expect.NoFaults, expect.Running(node2), expect.Needed(expect.Role(node2, "master"), leads), needData(node2),
		},
		Do:       expect.Sequence(startUnlessRunning(node1), leaveHistory, slowSnapshots),
		Commands: []kit.Cmd{join, brief, write},
		Look:     []kit.Cmd{infoLines(node1, "replication", "sync_in_progress")},
		Messages: []kit.Messages{kit.See(message.PSync, message.Snapshot, message.Write).Of(node1)},
		Checks: []kit.Check{
			expectLateWrite(),
			isAttached,
			expect.Both(expect.Reply(node1, "1", "EXISTS", lateKey), expectCopy(node1, node2)).
				Named("node-1 has late, and the same data as node-2", "node-1 上有 late，且数据与 node-2 相同"),
		},
		OtherRoutes: []kit.Route{
			{Name: "file", Commands: []kit.Cmd{
				kit.AtLab("kill " + node1), program.Append("node-1/redis.conf", slaveOf(node2)), program.Server(node1),
				brief, cli(node2, "rpush late a b"),
			}},
			{Name: "second-try", Commands: []kit.Cmd{
				join, tooLong, write, cli(node1, "replicaof no one"), join, brief, cli(node2, "set late 2"),
			}},
		},
		Pitfalls: []kit.Pitfall{
			{Name: "before", Commands: []kit.Cmd{write, join}},
			{Name: "after", Commands: []kit.Cmd{join, tooLong, write}},
			{Name: "other-key", Commands: []kit.Cmd{write, join, brief, cli(node2, "set city oslo")}},
			{Name: "other-master", Commands: []kit.Cmd{attach(node1, node3), brief, write, join}},
		},
	})
}

func startUnlessRunning(node string) expect.Action {
	return func(ctx context.Context, r *kit.Run) error {
		if isRunning(r, node) {
			return nil
		}
		return r.Lab.MustNode(node).Restart(ctx)
	}
}

// slowSnapshots makes a snapshot of node-2 last about slowSnapshotTime, however many keys the learner has.
func slowSnapshots(ctx context.Context, r *kit.Run) error {
	keys, err := expect.Keys(ctx, r, node2)
	if err != nil {
		return err
	}
	return setSnapshotDelay(ctx, r, slowSnapshotTime/time.Duration(max(1, keys.Sum())))
}

func setSnapshotDelay(ctx context.Context, r *kit.Run, perKey time.Duration) error {
	return r.Lab.MustNode(node2).Client().ConfigSet(ctx, "rdb-key-save-delay", fmt.Sprint(perKey.Microseconds())).Err()
}

func expectLateWrite() kit.Check {
	c := expect.That("late got a new value on node-2 during the full resync", "全量复制期间，node-2 上的 late 有了新值",
		func(ctx context.Context, r *kit.Run) (string, error) {
			wasSeen := lateWriteWasSeen.Or(r, false)
			if !wasSeen && expect.Holds(ctx, r, expect.Follows(node1, node2)) {
				return "", r.Errorf("node-1 is in sync already. Press /r to try again", "node-1 已经同步完毕。按 /r 再试一次")
			} else if !wasSeen {
				return "", r.Errorf("no such write during a full resync of node-1", "node-1 全量复制期间还没有这样的写入")
			}
			seen, err := expect.Reply(node2, "1", "EXISTS", lateKey).Probe(ctx, r)
			r.Cite(ctx, "", r.Say("it changed while node-1 reported a sync", "它在 node-1 报告正在同步期间变过"))
			return seen, err
		})
	c.Begin = func(_ context.Context, r *kit.Run) error {
		r.Background(func(ctx context.Context) { watchForLateWrite(ctx, r) })
		return nil
	}
	return c
}

// watchForLateWrite has to watch, since no reply says afterwards when a write came. Once it has seen the write, it ends
// the delay for later snapshots.
func watchForLateWrite(ctx context.Context, r *kit.Run) {
	var before lateWriteSample
	for r.Sleep(ctx, 200*time.Millisecond) == nil {
		now := sampleLateWrite(ctx, r)
		isNew := now.value != "" && now.value != before.value
		if before.isSyncing && now.isSyncing && isNew {
			lateWriteWasSeen.Set(r, true)
			_ = setSnapshotDelay(ctx, r, 0) // it fails only if node-2 has ended, which ends the delay too
			return
		}
		before = now
	}
}

// lateWriteSample is one look at both nodes. It is zero if either doesn't answer.
type lateWriteSample struct {
	value     string // of lateKey on node-2, as DUMP returns it
	isSyncing bool   // node-1 is in a full resync with node-2
}

func sampleLateWrite(ctx context.Context, r *kit.Run) lateWriteSample {
	if !isRunning(r, node1) || !isRunning(r, node2) {
		return lateWriteSample{}
	}
	master := r.Lab.MustNode(node2)
	info := r.Lab.MustNode(node1).Client().InfoMap(ctx, "replication")
	value, err := master.Client().Dump(ctx, lateKey).Result()
	if err != nil && !errors.Is(err, redis.Nil) {
		return lateWriteSample{}
	}
	source := nodeAt(r, info.Item("Replication", "master_host"), info.Item("Replication", "master_port"))
	return lateWriteSample{value, source == node2 && info.Item("Replication", "master_sync_in_progress") == "1"}
}

// findTheSlotTask: the learner finds a key's master, and kills it. No text may name that node.
func findTheSlotTask() kit.Step {
	const key = "order"
	slot := view.SlotOf(key)
	owner := taskRole("order-owner", node3, clusterkit.OwnerRole("", "", slot).Candidates)
	other := taskRole("order-entry", node1, clusterkit.OtherMasterRole("", "", owner).Candidates)
	at, via := owner.String(), other.String()
	write, kill, brief := clusterCLI(via, "set order paid"), kit.AtLab("kill "+at), kit.AtLab("wait 1s")
	isReplaced := func(r *kit.Run, l clusterkit.Layout) ([]string, error) {
		if l.Slots(owner.In(r)) > 0 || !l.Runs(l.Owner(slot)) {
			return nil, r.Errorf("no replica has taken over yet", "还没有从节点接管")
		}
		return []string{l.Owner(slot)}, nil
	}
	return safeEnd{victim: owner}.of(kit.Step{
		Name:     "task",
		Roles:    []kit.Role{owner, other},
		Needs:    healthyCluster(needReplicaForSlotOf(key)),
		Do:       awaitReplicasInSync,
		Commands: []kit.Cmd{cli(via, "cluster keyslot order"), cli(via, "cluster nodes | grep master"), write, brief, kill},
		Checks: []kit.Check{
			expectOldMasterDown(owner, key),
			clusterkit.Expect("its replica has taken over", "它的从节点已经接管", isReplaced).In(clusterkit.ElectionTimeout),
			expectValueOnOwner(key, "paid").Named("order has the value paid", "order 的值是 paid"),
			ruleEndNoOther(owner, key),
		},
		OtherRoutes: []kit.Route{
			{Name: "write-afterwards", Commands: []kit.Cmd{kit.AtLab("stop " + at), kit.AtLab("wait 30s"), write}},
		},
		Pitfalls: []kit.Pitfall{
			{Name: "other-master", Commands: []kit.Cmd{write, kit.AtLab("kill " + via)}},
			{Name: "two-masters", Commands: []kit.Cmd{write, kit.AtLab("kill " + via), kit.AtLab("wait 30s"), kill}},
			{Name: "not-redirected", Commands: []kit.Cmd{cli(via, "set order paid"), kill}},
		},
	})
}

// expectValueOnOwner expects a value on the key's present master. A failure names neither that node nor the value.
func expectValueOnOwner(key, want string) kit.Check {
	judge := func(ctx context.Context, r *kit.Run, owner string) (string, error) {
		if !isRunning(r, owner) {
			return "", r.Errorf("no node answers for %s", "没有节点响应对 %s 的读取", key)
		}
		value, err := expect.Ask(ctx, r, owner, "GET", key)
		if err != nil {
			return "", err
		}
		return value, expect.ErrorIf(r, value != want, "not the right value", "值不对")
	}
	return clusterkit.AboutOwner(view.SlotOf(key), key+" has its old value", key+" 的值与原来相同", judge).
		In(expect.GossipWithin)
}
