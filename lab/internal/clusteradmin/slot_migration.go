package clusteradmin

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/slot"
	"redislab/node/version"
)

// Migration has the steps that move slots from one master to another: Open, Migrate, AssignSlotsToTarget, and SetSlots on the other masters.
type Migration struct {
	From, To       Node
	Slots          []int
	KeysPerMigrate int  // keys in one MIGRATE; 0 means 10, as in redis-cli
	RealTime       bool // time is not simulated: speed matters, and the order of commands need not repeat
}

// AllKeys makes Migrate move all keys.
const AllKeys = -1

// migrateTimeout is the timeout of one MIGRATE, as in redis-cli.
const migrateTimeout = 60 * time.Second

// SetSlots sends CLUSTER SETSLOT to a node for each slot of the move.
func (m Migration) SetSlots(ctx context.Context, at Node, state ...any) error {
	var commands [][]any
	for _, s := range m.Slots {
		commands = append(commands, append([]any{"CLUSTER", "SETSLOT", s}, state...))
	}
	if m.RealTime && at.Version().Behaves(version.Valkey80) {
		return sideBySide(ctx, at, commands)
	}
	atOnce := max(len(commands), 1)
	if at.Version().Behaves(version.Valkey80) { // each command waits for the replicas, and a pipeline has one time limit for all
		atOnce = 8
	}
	for some := range slices.Chunk(commands, atOnce) {
		if err := Pipeline(ctx, at, some...); err != nil {
			return err
		}
	}
	return nil
}

// Open marks the slots as importing on the target and migrating on the source.
func (m Migration) Open(ctx context.Context) error {
	if err := m.SetSlots(ctx, m.To, "IMPORTING", m.From.ClusterID()); err != nil {
		return err
	}
	return m.SetSlots(ctx, m.From, "MIGRATING", m.To.ClusterID())
}

// countKeys asks the source how many keys each slot has.
func (m Migration) countKeys(ctx context.Context) ([]*redis.IntCmd, error) {
	counted := make([]*redis.IntCmd, len(m.Slots))
	_, err := m.From.Client().Pipelined(ctx, func(p redis.Pipeliner) error {
		for i, s := range m.Slots {
			counted[i] = p.ClusterCountKeysInSlot(ctx, s)
		}
		return nil
	})
	return counted, nodeError(m.From, err)
}

// Migrate moves up to count keys and returns how many it moved.
func (m Migration) Migrate(ctx context.Context, count int) (int, error) {
	counted, err := m.countKeys(ctx)
	if err != nil {
		return 0, err
	}
	moved := 0
	for i, s := range m.Slots {
		for counted[i].Val() > 0 && (count == AllKeys || moved < count) {
			size := cmp.Or(m.KeysPerMigrate, 10)
			if count != AllKeys {
				size = min(size, count-moved)
			}
			n, err := migrateKeys(ctx, m.From, m.To, s, size)
			if moved += n; err != nil {
				return moved, err
			}
			if n == 0 {
				break
			}
		}
	}
	return moved, nil
}

// migrateKeys moves up to size keys of a slot and returns how many it moved.
func migrateKeys(ctx context.Context, from, to Node, number, size int) (int, error) {
	keys, err := from.Client().ClusterGetKeysInSlot(ctx, number, size).Result()
	if err != nil || len(keys) == 0 {
		return 0, err
	}
	command := []any{"MIGRATE", to.Host(), to.Port(), "", 0, migrateTimeout.Milliseconds(), "REPLACE"}
	if p := to.Spec().Password(); p != "" {
		command = append(command, "AUTH", p)
	}
	command = append(command, "KEYS")
	for _, k := range keys {
		command = append(command, k)
	}
	if err := from.Client().Do(ctx, command...).Err(); err != nil {
		return 0, say.Errorf("MIGRATE from %s to %s: %w", "从 %s 到 %s 执行 MIGRATE：%w", from.ID(), to.ID(), err)
	}
	return len(keys), nil
}

// AssignSlotsToTarget makes the target the master of all the slots at the same moment. A master tells every node when it takes over a slot that it was
// importing. To announce all slots at once, AssignSlotsToTarget ends the import of every slot but the last before the target takes it over.
//
// Valkey takes the slots one by one. Its SETSLOT waits for the replicas, and in a transaction that makes Valkey 8.0.1 crash.
func (m Migration) AssignSlotsToTarget(ctx context.Context) error {
	if m.To.Version().Behaves(version.Valkey80) {
		return m.SetSlots(ctx, m.To, "NODE", m.To.ClusterID())
	}
	_, err := m.To.Client().TxPipelined(ctx, func(p redis.Pipeliner) error {
		for i, s := range m.Slots {
			if i < len(m.Slots)-1 {
				p.Do(ctx, "CLUSTER", "SETSLOT", s, "STABLE")
			}
			p.Do(ctx, "CLUSTER", "SETSLOT", s, "NODE", m.To.ClusterID())
		}
		return nil
	})
	return nodeError(m.To, err)
}

// SlotNumbers lists the slots in the ranges, in ascending order.
func SlotNumbers(rs []view.Slots) []int {
	var set slot.Set
	for _, r := range rs {
		set.Add(max(r.First, 0), min(r.Last, view.SlotCount-1))
	}
	var out []int
	for _, r := range set.Ranges() {
		for n := r.First; n <= r.Last; n++ {
			out = append(out, n)
		}
	}
	return out
}

// SlotRanges joins slots into ranges.
func SlotRanges(slots []int) []view.Slots {
	var set slot.Set
	for _, n := range slots {
		set.Add(n, n)
	}
	return set.Ranges()
}
