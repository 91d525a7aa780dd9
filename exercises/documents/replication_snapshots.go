package documents

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"slices"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab/view"
	"redislab/node/redis/rdb"
)

// snapshotContent is what the checks need to know of an RDB file.
type snapshotContent struct {
	ReplID      string
	Keys        []string // of database 0
	LastingKeys []string // those without a TTL
}

func decodeSnapshot(data []byte) (content snapshotContent, err error) {
	_, err = rdb.Decode(bytes.NewReader(data), rdb.Handler{
		Aux: func(name, value []byte) error {
			if string(name) == "repl-id" {
				content.ReplID = string(value)
			}
			return nil
		},
		Entry: func(e *rdb.Entry) error {
			if e.DB != 0 {
				return nil
			}
			content.Keys = append(content.Keys, string(e.Key))
			if !e.HasExpire {
				content.LastingKeys = append(content.LastingKeys, string(e.Key))
			}
			return nil
		},
	})
	return content, err
}

// savedSnapshot returns the content of a node's dump.rdb. A missing or damaged file has none.
func savedSnapshot(r *kit.Run, node string) snapshotContent {
	n, err := r.Node(node)
	if err != nil {
		return snapshotContent{}
	}
	data, _ := os.ReadFile(filepath.Join(n.Dir(), "dump.rdb"))
	content, err := decodeSnapshot(data)
	if err != nil {
		return snapshotContent{}
	}
	return content
}

// needKeysOf returns an error if the snapshot lacks a key that a node has.
func (s snapshotContent) needKeysOf(ctx context.Context, r *kit.Run, node string) error {
	keys, err := r.Lab.MustNode(node).Client().Keys(ctx, "*").Result()
	if key, isMissing := firstAbsentKey(keys, s.Keys); isMissing {
		return r.Errorf("the snapshot lacks the key %q", "快照里没有键 %q", key)
	}
	return err
}

func firstAbsentKey(wanted, present []string) (key string, isMissing bool) {
	present = slices.Sorted(slices.Values(present))
	for _, key := range wanted {
		if _, isFound := slices.BinarySearch(present, key); !isFound {
			return key, true
		}
	}
	return "", false
}

// withSnapshotAtStart returns a condition about the snapshot from which a node has started during the step.
// That is empty if the node was running already, or has loaded an AOF.
func withSnapshotAtStart(node string, judge func(context.Context, *kit.Run, snapshotContent) error) kit.Check {
	const atStart kit.Key[snapshotContent] = "snapshot-at-start"
	c := expect.Condition(func(ctx context.Context, r *kit.Run) error {
		if !expect.Holds(ctx, r, expect.Config(node, "appendonly", "no")) {
			return ctx.Err()
		}
		return judge(ctx, r, atStart.Or(r, snapshotContent{}))
	})
	c.Begin = func(_ context.Context, r *kit.Run) error {
		var content snapshotContent
		if !isRunning(r, node) {
			content = savedSnapshot(r, node)
		}
		atStart.Set(r, content)
		return nil
	}
	return c
}

// expectLoadedKeys expects a node that has started during the step to have the keys of its snapshot. Once one
// is missing, as after FLUSHALL, the step is lost.
func expectLoadedKeys(node string) kit.Check {
	const lacksKey kit.Key[bool] = "lacks-loaded-key"
	c := withSnapshotAtStart(node, func(ctx context.Context, r *kit.Run, s snapshotContent) error {
		keys, err := r.Lab.MustNode(node).Client().Keys(ctx, "*").Result()
		if err != nil {
			return err
		}
		key, isMissing := firstAbsentKey(s.LastingKeys, keys)
		lacksKey.Set(r, isMissing)
		return expect.ErrorIf(r, isMissing, "%s lacks the key %q of its snapshot", "%s 缺少它快照里的键 %q", node, key)
	})
	c.Begin = expect.Sequence(c.Begin, func(_ context.Context, r *kit.Run) error {
		lacksKey.Set(r, false)
		return nil
	})
	c.Lost = func(r *kit.Run) bool { return lacksKey.Or(r, false) }
	return c
}

// expectOnlyMissingWrites expects a replica that has started during the step to get a partial resync, if its snapshot
// has a place in the history of node-1, and the backlog holds all of that history.
func expectOnlyMissingWrites(replica string) kit.Check {
	partial := expectReconnect(replica)
	c := withSnapshotAtStart(replica, func(ctx context.Context, r *kit.Run, s snapshotContent) error {
		info, err := expect.Section(ctx, r, node1, "replication")
		if err != nil || s.ReplID != info["master_replid"] || info["repl_backlog_first_byte_offset"] != "1" {
			return err
		}
		return holdsNow(partial)(ctx, r)
	})
	c.Begin = expect.Sequence(c.Begin, partial.Begin)
	return c
}

// expectSavedByStop expects the snapshot of a master that the learner has stopped to have the keys of its replica. A
// learner may also kill the master, or switch snapshots off.
func expectSavedByStop(master, replica string) kit.Check {
	const savesVal kit.Key[bool] = "saves-at-stop"
	c := expect.Condition(func(ctx context.Context, r *kit.Run) error {
		if !savesVal.Or(r, false) || r.Lab.MustNode(master).State() != view.StateStopped {
			return nil
		}
		if _, wasStopped := expect.FirstEvent(r, expect.Kind(view.EventStopped, master)); !wasStopped {
			return nil
		}
		return savedSnapshot(r, master).needKeysOf(ctx, r, replica)
	})
	c.Begin = func(ctx context.Context, r *kit.Run) error {
		savesVal.Set(r, isRunning(r, master) && !expect.Holds(ctx, r, expect.Config(master, "save", "")))
		return expect.MarkTurn(ctx, r)
	}
	return c
}
