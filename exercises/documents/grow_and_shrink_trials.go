package documents

import (
	"context"
	"errors"
	"strconv"
	"time"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
)

// Each of these trials has to wait out a timer of five seconds. So they run only where time is simulated.

// tryFailoverOfLaggard asks a replica that can't catch up to fail over. Its master must pause writes, and the replica
// must wait until the attempt times out.
func tryFailoverOfLaggard(replica kit.Role) clusterTrial {
	const attemptTime = 6 * time.Second
	return func(ctx context.Context, r *kit.Run) (kit.Text, error) {
		id := replica.In(r)
		l, err := clusterkit.ReadLayout(ctx, r)
		master := l.MasterOf(id)
		if err != nil || !r.Simulated() || master == "" || l.Slots(master) == 0 {
			return noFlaw, err
		}
		key := keyOfMaster(l, master)
		send := func(node, line string) expect.Action {
			return func(ctx context.Context, r *kit.Run) error { return clusterkit.SendHidden(ctx, r, node, line) }
		}
		begin := expect.Sequence(send(id, "client pause 60000 write"), send(master, "set "+key+" before"),
			send(id, "cluster failover"))
		var flaw kit.Text
		if err = begin(ctx, r); err == nil {
			flaw, err = watchStalledFailover(ctx, r, master, id, key)
		}
		err = errors.Join(err, r.Sleep(ctx, attemptTime), send(id, "client unpause")(ctx, r))
		if err != nil || flaw != noFlaw {
			return flaw, err
		}
		return noFlaw, expect.Sequence(send(master, "del "+key), expect.CaughtUp(master, id))(ctx, r)
	}
}

// watchStalledFailover looks at a manual failover whose replica lacks the master's write to a key.
func watchStalledFailover(ctx context.Context, r *kit.Run, master, replica, key string) (kit.Text, error) {
	const reactionTime = 500 * time.Millisecond
	if err := r.Sleep(ctx, reactionTime); err != nil {
		return noFlaw, err
	}
	isPromoted, err := clusterkit.IsMaster(replica)(ctx, r)
	if err != nil || isPromoted {
		return kit.Textf("%s took over before it had caught up", "%s 还没追上就接管了", replica), err
	}
	writer, err := r.Wire(ctx, master)
	if err != nil {
		return noFlaw, err
	}
	defer func() { _ = writer.Close() }()
	if err := errors.Join(writer.Send("SET", key, "during"), r.Sleep(ctx, reactionTime)); err != nil {
		return noFlaw, err
	}
	value, err := expect.Ask(ctx, r, master, "GET", key)
	return flawIf(value != "before", "%s took a write during a manual failover", "%s 在手动故障转移期间接受了写入", master), err
}

// tryLeavingMasterAlone waits while the new master has no replica. No lender may fall below the barrier.
func tryLeavingMasterAlone(ctx context.Context, r *kit.Run) (kit.Text, error) {
	const migrationDelay = 7 * time.Second
	before, err := clusterkit.ReadLayout(ctx, r)
	if err != nil || !r.Simulated() {
		return noFlaw, err
	}
	if err := r.Sleep(ctx, migrationDelay); err != nil {
		return noFlaw, err
	}
	now, err := clusterkit.ReadLayout(ctx, r)
	if err != nil {
		return noFlaw, err
	}
	for _, master := range before.Masters() {
		left := now.Replicas(master)
		for _, lent := range runningOf(r, without(before.Replicas(master), left...)...) {
			barrier, err := expect.ConfigValue(ctx, r, lent, clusterkit.MigrationBarrierDirective)
			if least, _ := strconv.Atoi(barrier); err != nil || len(left) < least { // the setting is a number
				return kit.Textf("%s has left %s despite the migration barrier", "%s 不顾迁移屏障离开了 %s", lent, master), err
			}
		}
	}
	return noFlaw, nil
}
