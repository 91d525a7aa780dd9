package replkit

import (
	"context"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
)

// Position returns a node's replication ID and offset.
func Position(ctx context.Context, r *kit.Run, node string) (id string, offset int64, err error) {
	id, err = expect.Field(ctx, r, node, "replication", "master_replid")
	if err != nil {
		return "", 0, err
	}
	offset, err = expect.Number(ctx, r, node, "replication", "master_repl_offset")
	return id, offset, err
}

// FirstReplica returns what node-1 says about its first replica, the offset in it, and node-1's own offset.
func FirstReplica(ctx context.Context, r *kit.Run) (line string, offset, end int64, err error) {
	line, err = expect.Field(ctx, r, node1, "replication", "slave0")
	if err != nil {
		return "", 0, 0, err
	}
	offset, err = strconv.ParseInt(Field(line, "offset"), 10, 64)
	if err != nil {
		return line, 0, 0, err
	}
	_, end, err = Position(ctx, r, node1)
	return line, offset, end, err
}

// Field returns one value of a line of the form ip=…,port=…,offset=….
func Field(line, name string) string {
	for f := range strings.SplitSeq(line, ",") {
		if v, ok := strings.CutPrefix(f, name+"="); ok {
			return v
		}
	}
	return ""
}

// SlowLog returns a node's slow log, the latest command first. In lessons with traced it has every command.
func SlowLog(ctx context.Context, r *kit.Run, node string) ([]redis.SlowLog, error) {
	n, err := r.Node(node)
	if err != nil {
		return nil, err
	}
	logs, err := n.Client().SlowLogGet(ctx, -1).Result()
	if err != nil {
		return nil, fmt.Errorf("%s: SLOWLOG GET: %w", node, err)
	}
	return logs, nil
}

const (
	RunIDBefore  kit.Key[string] = "run-id"
	ReplIDBefore kit.Key[string] = "repl-id"
)

// StoreIDs returns an action that stores a node's run_id and replication ID.
func StoreIDs(node string) expect.Action {
	return func(ctx context.Context, r *kit.Run) error {
		run, err := expect.Field(ctx, r, node, "server", "run_id")
		if err != nil {
			return err
		}
		repl, _, err := Position(ctx, r, node)
		RunIDBefore.Set(r, run)
		ReplIDBefore.Set(r, repl)
		return err
	}
}

var IDPattern = regexp.MustCompile(`^[0-9a-f]{40}$`)

func ValidRunID(node string) kit.Check {
	return expect.That("run_id is 40 hexadecimal digits", "run_id 是 40 位十六进制数",
		func(ctx context.Context, r *kit.Run) (string, error) {
			id, err := expect.Field(ctx, r, node, "server", "run_id")
			if err == nil && !IDPattern.MatchString(id) {
				err = r.Errorf("this is not 40 hexadecimal digits", "这不是 40 位十六进制数")
			}
			return id, err
		})
}

// RunIDChanged expects a node's run_id to have changed since StoreIDs, or to be the same.
func RunIDChanged(node string, changed bool) kit.Check {
	en, zh := node+" has kept its run_id", node+" 的 run_id 没有变"
	if changed {
		en, zh = node+" has a new run_id", node+" 的 run_id 变了"
	}
	return expect.That(en, zh, func(ctx context.Context, r *kit.Run) (string, error) {
		id, err := expect.Field(ctx, r, node, "server", "run_id")
		before := RunIDBefore.Or(r, "")
		switch {
		case err != nil:
		case changed && id == before:
			err = r.Errorf("the run_id is still the same", "run_id 还没有变")
		case !changed && id != before:
			err = r.Errorf("the run_id has changed", "run_id 变了")
		}
		return r.Say("%.8s… before, %.8s… now", "之前 %.8s…，现在 %.8s…", before, id), err
	}).In(expect.SyncWithin)
}
