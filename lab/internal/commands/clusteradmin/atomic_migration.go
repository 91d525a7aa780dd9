package clusteradmin

import (
	"context"
	"fmt"
	"strings"

	"github.com/redis/go-redis/v9"

	"redislab/lab/say"
	admin "redislab/node/client/clusteradmin"
	"redislab/node/redis/version"
)

// CheckAtomic returns an error if the node's version can't move slots atomically. Our own node imports slots only with speaks valkey-9.1.
func CheckAtomic(n Node, realServer bool) error {
	if v := n.Version(); v.Writes(version.Valkey90) || realServer && v.Writes(version.Redis84) {
		return nil
	}
	return say.Errorf("%s has no atomic slot migration: that needs Valkey 9, a real Redis 8.4 or later, or our nodes with `speaks valkey-9.1`. Start the lab as `cluster speaks=valkey-9.1`",
		"%s 不支持原子槽迁移：需要 Valkey 9、真实的 Redis 8.4 及以上版本，或配置了 `speaks valkey-9.1` 的内置节点。请用 `cluster speaks=valkey-9.1` 启动实验环境", n.ID())
}

// AtomicMigration is a move that the servers carry out by themselves: CLUSTER MIGRATESLOTS on Valkey's source, or CLUSTER MIGRATION
// IMPORT on Redis's target.
type AtomicMigration struct {
	From, To Node
	Keys     int // that the slots had at the start

	ranges string // as Valkey lists them
	taskID string // Redis's; "" for Valkey
}

// StartAtomic starts an atomic move of the slots.
func StartAtomic(ctx context.Context, from, to Node, slots []int) (*AtomicMigration, error) {
	move := admin.Migration{From: Admin(from), To: Admin(to), Slots: slots}
	if err := move.Check(ctx); err != nil {
		return nil, err
	}
	keys, err := move.From.CountKeys(ctx, slots...)
	if err != nil {
		return nil, err
	}
	a := &AtomicMigration{From: from, To: to, Keys: keys}
	var bounds []any
	for _, r := range admin.SlotRanges(slots) {
		bounds = append(bounds, r.First, r.Last)
		a.ranges = strings.TrimSpace(fmt.Sprintf("%s %d-%d", a.ranges, r.First, r.Last))
	}
	if from.Version().IsValkey() {
		command := append(append([]any{"CLUSTER", "MIGRATESLOTS", "SLOTSRANGE"}, bounds...), "NODE", to.ClusterID())
		return a, nodeError(from, from.Do(ctx, command...).Err())
	}
	a.taskID, err = to.Do(ctx, append([]any{"CLUSTER", "MIGRATION", "IMPORT"}, bounds...)...).Text()
	return a, nodeError(to, err)
}

// Poll returns the server's word for the state of the move, or "" once the target owns the slots. It returns an error if the move has failed.
func (a *AtomicMigration) Poll(ctx context.Context) (state string, err error) {
	if a.taskID != "" {
		return a.pollRedis(ctx)
	}
	at := a.From
	job, err := findJob(ctx, at, "slot_ranges", a.ranges, "CLUSTER", "GETSLOTMIGRATIONS")
	if job == nil { // a source that lost its last slot may be a replica now, and a full sync empties the list
		at = a.To
		if job, _ = findJob(ctx, at, "slot_ranges", a.ranges, "CLUSTER", "GETSLOTMIGRATIONS"); job == nil {
			return "", lostJobError(a.From, err)
		}
	}
	switch job["state"] {
	case "success":
		return "", nil
	case "failed", "cancelled":
		return "", nodeError(at, fmt.Errorf("%s", strings.Trim(job["state"]+": "+job["message"], ": \r\n")))
	}
	return job["state"], nil
}

// pollRedis cancels an import that has failed, because Redis would try it again and again.
func (a *AtomicMigration) pollRedis(ctx context.Context) (state string, err error) {
	task, err := findJob(ctx, a.To, "id", a.taskID, "CLUSTER", "MIGRATION", "STATUS", "ID", a.taskID)
	switch task["state"] {
	case "":
		return "", lostJobError(a.To, err)
	case "completed":
		return "", nil
	case "failed", "canceled":
		a.Cancel(ctx)
		return "", nodeError(a.To, fmt.Errorf("%s: %s", task["state"], task["last_error"]))
	}
	return task["state"], nil
}

// Cancel asks the servers to give up the move. Valkey cancels all moves of the source.
func (a *AtomicMigration) Cancel(ctx context.Context) {
	if a.taskID != "" {
		_ = a.To.Do(ctx, "CLUSTER", "MIGRATION", "CANCEL", "ID", a.taskID) // the caller has a better error
	} else {
		_ = a.From.Do(ctx, "CLUSTER", "CANCELSLOTMIGRATIONS")
	}
}

func lostJobError(n Node, err error) error {
	if err != nil {
		return nodeError(n, err)
	}
	return say.Errorf("%s no longer knows of the migration", "%s 已没有这次迁移的记录", n.ID())
}

// findJob sends a command that lists migrations, the newest first, and returns the fields of the first one whose field has the value.
func findJob(ctx context.Context, n Node, field, value string, command ...any) (map[string]string, error) {
	jobs, err := n.Do(ctx, command...).Slice()
	if err == redis.Nil {
		return nil, nil
	}
	for _, job := range jobs {
		fields := map[string]string{}
		switch job := job.(type) {
		case map[any]any:
			for name, v := range job {
				fields[fmt.Sprint(name)] = fmt.Sprint(v)
			}
		case []any:
			for i := 0; i+1 < len(job); i += 2 {
				fields[fmt.Sprint(job[i])] = fmt.Sprint(job[i+1])
			}
		}
		if fields[field] == value {
			return fields, nil
		}
	}
	return nil, err
}
