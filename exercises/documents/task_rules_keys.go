package documents

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

// A learner who loses a key can type it in again between two polls, and Redis doesn't count writes by key. So the lab
// marks its own keys with an odd time to live, of some 17 years. Snapshots, replication and MIGRATE keep that, but SET
// doesn't. A SET that copies the mark shows up in MONITOR.
const (
	markTTL      = 543_210_987 * time.Second
	maxMarkAge   = 5 * 365 * 24 * time.Hour // it runs on while a task is left
	maxClockSkew = 30 * 24 * time.Hour
)

// setMarked returns the command that writes a marked key.
func setMarked(key, value string) string {
	return fmt.Sprintf("set %s %s ex %d", key, value, int64(markTTL.Seconds()))
}

// ruleKeepMarked forbids losing or rewriting a marked key.
func ruleKeepMarked(key string) kit.Check {
	name := kit.Textf("the key %q has been neither lost nor written again", "键 %q 没有丢失过，也没有被重新写入", key)
	return ruleKeepKeys(name, []string{key}, func(*kit.Run) []string { return []string{key} })
}

// ruleKeepKeys forbids losing any of some keys, and rewriting the marked ones.
func ruleKeepKeys(name kit.Text, marked []string, keys func(*kit.Run) []string) kit.Check {
	const rewriteVal kit.Key[*atomic.Pointer[kit.Text]] = "marked-key-rewritten"
	begin := func(_ context.Context, r *kit.Run) error {
		rewrite := new(atomic.Pointer[kit.Text]) // the monitor of an earlier attempt has heard the lab write the keys
		rewriteVal.Set(r, rewrite)
		clusterkit.Monitor{Heard: func(ctx context.Context, n *lab.Node, args []string) {
			// A replica may be catching up on the lab's own write.
			if key := keySetBy(args); slices.Contains(marked, key) && isMaster(ctx, n) {
				rewrite.Store(new(rewrittenText(key, n)))
			}
		}}.Start(r)
		return nil
	}
	c := rule(name.En, name.Zh, begin, func(ctx context.Context, r *kit.Run) (kit.Text, bool) {
		proof := rewriteVal.Or(r, new(atomic.Pointer[kit.Text])).Load()
		if proof != nil {
			return *proof, true
		}
		return findLoss(ctx, r, keys(r), marked)
	})
	c.Resume = expect.Sequence(begin, c.Resume)
	probe := c.Probe
	c.Probe = func(ctx context.Context, r *kit.Run) (string, error) {
		// MONITOR's line may come after the learner's reply. That delay is real, whatever the lab's clock does.
		const monitorLag = 50 * time.Millisecond
		select {
		case <-time.After(monitorLag):
			return probe(ctx, r)
		case <-ctx.Done():
			return "", ctx.Err()
		}
	}
	return c
}

// keySetBy returns the key to which a command has certainly given a value and perhaps a time to live, or "".
func keySetBy(args []string) string {
	if len(args) < 3 || !slices.Contains([]string{"SET", "SETEX", "PSETEX"}, args[0]) {
		return ""
	}
	if args[0] == "SET" && slices.ContainsFunc(args[3:], isCondition) {
		return ""
	}
	return args[1]
}

func isCondition(option string) bool {
	return strings.EqualFold(option, "nx") || strings.EqualFold(option, "xx")
}

func rewrittenText(key string, n *lab.Node) kit.Text {
	return kit.Textf("%q has been written again on %s", "%q 在 %s 上被重新写入了", key, n.ID())
}

func isMaster(ctx context.Context, n *lab.Node) bool {
	return n.Client().InfoMap(ctx, "replication").Item("Replication", "role") == "master"
}

// findLoss looks for a key that no node has, and for a marked key that has lost its mark.
func findLoss(ctx context.Context, r *kit.Run, keys, marked []string) (proof kit.Text, isLost bool) {
	copies := readCopies(ctx, r)
	for _, key := range keys {
		// While the lab asked one node after the other, the key may have been moving. So it asks again.
		if copies.lacks(key) && readCopies(ctx, r).lacks(key) {
			return kit.Textf("no node had the key %q any more", "所有节点上都没有键 %q 了", key), true
		}
	}
	for _, key := range marked {
		for _, n := range copies.holders[key] {
			if hasRewritten(ctx, r, n, key) {
				return rewrittenText(key, n), true
			}
		}
	}
	return proof, false
}

// keyCopies says which nodes have each key.
type keyCopies struct {
	holders    map[string][]*lab.Node
	isComplete bool // all nodes have answered; a dead one may have a key on its disk
}

func (c keyCopies) lacks(key string) bool { return c.isComplete && len(c.holders[key]) == 0 }

func readCopies(ctx context.Context, r *kit.Run) keyCopies {
	copies := keyCopies{holders: map[string][]*lab.Node{}, isComplete: true}
	for _, n := range r.Lab.Nodes() {
		if n.Spec().Sentinel {
			continue
		}
		if _, ok := answering(r, n.ID()); !ok {
			copies.isComplete = false
			continue
		}
		keys, err := n.Client().Keys(ctx, "*").Result() // unlike EXISTS, it works in a cluster that is down
		copies.isComplete = copies.isComplete && err == nil
		for _, key := range keys {
			copies.holders[key] = append(copies.holders[key], n)
		}
	}
	return copies
}

// What go-redis returns instead of a TTL.
const noExpiry, noSuchKey = -1, -2

// hasRewritten reports whether a master's key lacks the mark. A move by DUMP and RESTORE drops it too, and is allowed.
func hasRewritten(ctx context.Context, r *kit.Run, n *lab.Node, key string) bool {
	wasRestored := kit.Key[bool]("restored:" + key) // a restart resets the counter that shows it
	if wasRestored.Or(r, false) || !isMaster(ctx, n) {
		return false
	}
	ttl, err := n.Client().TTL(ctx, key).Result()
	hasMark := markTTL-maxMarkAge < ttl && ttl <= markTTL+maxClockSkew // a move rounds it, and clocks differ
	if err != nil || ttl == noSuchKey || hasMark {
		return false
	}
	restores, err := n.Calls(ctx, "restore")
	if restores > 0 {
		wasRestored.Set(r, true)
	}
	return err == nil && restores == 0
}

// lastingKeys returns a master's keys that don't expire. Nobody is to blame if the others vanish.
func lastingKeys(ctx context.Context, n *lab.Node) (lasting []string, err error) {
	keys, err := n.Client().Keys(ctx, "*").Result()
	if err != nil {
		return nil, err
	}
	ttls := make([]*redis.DurationCmd, len(keys))
	_, err = n.Client().Pipelined(ctx, func(p redis.Pipeliner) error {
		for i, key := range keys {
			ttls[i] = p.TTL(ctx, key)
		}
		return nil
	})
	for i, key := range keys {
		if ttls[i].Val() == noExpiry {
			lasting = append(lasting, key)
		}
	}
	return lasting, err
}

// keptData is what a master had when the learner's turn began.
type keptData struct {
	Values  map[string]string
	Flushes int64
}

// ruleKeepValues allows a master new keys, and writes of the same value, but no change to the keys that it has.
func ruleKeepValues(master string) kit.Check {
	const before kit.Key[keptData] = "kept-data"
	begin := func(ctx context.Context, r *kit.Run) error {
		n := r.Lab.MustNode(master)
		data, err := readData(ctx, r, master)
		if err != nil {
			return err
		}
		keys, err := lastingKeys(ctx, n)
		kept := keptData{Values: map[string]string{}, Flushes: countFlushes(ctx, n)}
		for _, key := range keys {
			kept.Values[key] = data[key]
		}
		before.Set(r, kept)
		return err
	}
	find := func(ctx context.Context, r *kit.Run) (proof kit.Text, isBroken bool) {
		n, ok := answering(r, master)
		if !ok {
			return proof, false
		}
		kept := before.Or(r, keptData{})
		if countFlushes(ctx, n) > kept.Flushes {
			return kit.Textf("%s has been flushed", "%s 上的数据被清空过", master), true
		}
		now, err := readData(ctx, r, master)
		for _, key := range slices.Sorted(maps.Keys(kept.Values)) {
			if value, ok := now[key]; err == nil && (!ok || value != kept.Values[key]) {
				return kit.Textf("%q on %s has lost its value %.40q", "%[2]s 上 %[1]q 的值不再是 %.40[3]q",
					key, master, kept.Values[key]), true
			}
		}
		return findExpiring(ctx, n, kept)
	}
	name := kit.Textf("%s keeps its keys and their values", "%s 原有的键和值一直没有变", master)
	return rule(name.En, name.Zh, begin, find)
}

// findExpiring looks for a kept key that has got a time to live, and so is going to be lost.
func findExpiring(ctx context.Context, n *lab.Node, kept keptData) (proof kit.Text, isFound bool) {
	lasting, err := lastingKeys(ctx, n)
	if err != nil {
		return proof, false
	}
	slices.Sort(lasting)
	for _, key := range slices.Sorted(maps.Keys(kept.Values)) {
		_, isLasting := slices.BinarySearch(lasting, key)
		if !isLasting && n.Client().TTL(ctx, key).Val() > 0 {
			return kit.Textf("%q on %s has been set to expire", "%[2]s 上的 %[1]q 被设置了过期时间", key, n.ID()), true
		}
	}
	return proof, false
}

// countFlushes returns 0 if the node doesn't answer.
func countFlushes(ctx context.Context, n *lab.Node) (sum int64) {
	for _, command := range []string{"flushall", "flushdb"} {
		if calls, err := n.Calls(ctx, command); err == nil {
			sum += calls
		}
	}
	return sum
}
