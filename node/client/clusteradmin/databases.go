package clusteradmin

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"redislab/node/base/bilingual"
	"redislab/node/resp"
)

// Since Valkey 9, a slot can have keys in several databases. COUNTKEYSINSLOT, GETKEYSINSLOT, MIGRATE and DBSIZE see only the selected one,
// but a master that loses a slot deletes its keys in all of them. INFO lists the databases in use, also for users who may not run CONFIG.

// Database is a database that has keys.
type Database struct {
	Number int
	Keys   int64
}

// ParseDatabases returns the databases that a reply to INFO lists, the lowest first.
func ParseDatabases(info string) (all []Database) {
	for line := range strings.Lines(info) {
		var db Database
		if !strings.HasPrefix(line, "db") {
			continue
		}
		if _, err := fmt.Sscanf(line, "db%d:keys=%d", &db.Number, &db.Keys); err == nil && db.Keys > 0 {
			all = append(all, db)
		}
	}
	return all
}

func infoKeyspace() []string { return []string{"INFO", "keyspace"} }

// In returns the node with its commands sent to a database. Each pipeline ends in database 0 again, since the connection may be shared.
func (n Node) In(db int) Node {
	if db == 0 {
		return n
	}
	send := n.Send
	n.Send = func(ctx context.Context, commands ...[]string) ([]resp.Value, error) {
		replies, err := send(ctx, slices.Concat([][]string{{"SELECT", strconv.Itoa(db)}}, commands, [][]string{{"SELECT", "0"}})...)
		if err != nil {
			return nil, err
		}
		return replies[1 : len(replies)-1], nil
	}
	return n
}

// slotKeys is how many keys a slot has in one database.
type slotKeys struct{ slot, db, count int }

// findKeys returns where the node has keys of the slots, the lowest database first. It fails if it can't look into a database that has keys.
func (n Node) findKeys(ctx context.Context, slots []int) (found []slotKeys, err error) {
	var count [][]string
	for _, s := range slots {
		count = append(count, cluster("COUNTKEYSINSLOT", strconv.Itoa(s)))
	}
	add := func(db int, replies []resp.Value) {
		for i, s := range slots {
			if replies[i].Int > 0 {
				found = append(found, slotKeys{s, db, int(replies[i].Int)})
			}
		}
	}
	replies, err := n.Send(ctx, append(count, infoKeyspace())...)
	if err != nil {
		return nil, err
	}
	add(0, replies)
	for _, db := range ParseDatabases(replies[len(slots)].Text) {
		if db.Number == 0 {
			continue
		}
		replies, err := n.In(db.Number).Send(ctx, count...)
		if err != nil {
			return nil, databaseError{textf("%s has keys in database %d, and they can't be counted: %v",
				"%s 的 %d 号数据库里有键，但无法统计：%v", n.Name, db.Number, err), err}
		}
		add(db.Number, replies)
	}
	return found, nil
}

// CountKeys returns how many keys the node has in the slots, in all databases.
func (n Node) CountKeys(ctx context.Context, slots ...int) (keys int, err error) {
	found, err := n.findKeys(ctx, slots)
	for _, k := range found {
		keys += k.count
	}
	return keys, err
}

// SlotsWithKeys returns those of the slots in which the node has keys, in any database.
func (n Node) SlotsWithKeys(ctx context.Context, slots []int) (used []int, err error) {
	const atOnce = 2048 // a pipeline has one time limit for all its commands
	for some := range slices.Chunk(slots, atOnce) {
		found, err := n.findKeys(ctx, some)
		if err != nil {
			return nil, err
		}
		for _, k := range found {
			used = append(used, k.slot)
		}
	}
	slices.Sort(used)
	return slices.Compact(used), nil
}

// Check fails if the slots have keys in a database that the source or the target refuses. It changes nothing.
func (m Migration) Check(ctx context.Context) error {
	_, err := m.movableKeys(ctx)
	return err
}

// movableKeys is findKeys on the source, and checks that the target has those databases. A target that refuses MIGRATE's SELECT would
// still store the keys, over those of another database.
func (m Migration) movableKeys(ctx context.Context) ([]slotKeys, error) {
	found, err := m.From.findKeys(ctx, m.Slots)
	checked := 0
	for _, k := range found {
		if k.db == checked {
			continue
		}
		if _, err := m.To.In(k.db).Send(ctx); err != nil {
			return nil, databaseError{textf("slot %d has keys in database %d, which %s refuses; check its cluster-databases and ACL: %v",
				"槽 %d 在 %d 号数据库里有键，但 %s 拒绝使用该数据库，请检查它的 cluster-databases 和 ACL：%v", k.slot, k.db, m.To.Name, err), err}
		}
		checked = k.db
	}
	return found, err
}

// databaseError says that a node refused a database that has keys.
type databaseError struct {
	text bilingual.Text
	err  error
}

func (e databaseError) Error() string              { return e.text.En }
func (e databaseError) In(l bilingual.Lang) string { return e.text.In(l) }
func (e databaseError) Unwrap() error              { return e.err }
