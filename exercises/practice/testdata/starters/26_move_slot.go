package shop

import (
	"context"
	"fmt"
	"net"
	"slices"
	"time"

	"github.com/redis/go-redis/v9"
)

// SlotMover moves slots from one master of a cluster to another.
type SlotMover struct{ source, target *redis.Client }

// OpenSlotMover takes the addresses of two different masters.
func OpenSlotMover(env Env, source, target string) *SlotMover {
	open := func(addr string) *redis.Client {
		rdb := redis.NewClient(&redis.Options{
			Addr: addr, Dialer: env.Dialer, ContextTimeoutEnabled: true,
			ReadTimeout: 15 * time.Second, // longer than MIGRATE's own timeout
		})
		env.CloseAtExit(rdb)
		return rdb
	}
	return &SlotMover{open(source), open(target)}
}

// Move moves a slot with all its keys, however many. MIGRATE blocks the source, so each one carries at most 100 keys.
// If Move returns nil, both masters name the target as the owner, and neither is still migrating or importing the slot.
// Clients that follow redirects can use each key at all times, even after Move has failed, and lose no write.
// A broken link may make Move fail at any command, or leave a key on both masters. Another call, even from a new
// SlotMover, then finishes the move. For a slot that has already moved, it returns nil.
// If a third master owns the slot, Move fails and changes nothing.
// It assumes that the source keeps another slot, and that no failover or other reshard is under way.
func (m *SlotMover) Move(ctx context.Context, slot int) error {
	sourceID, err := m.source.Do(ctx, "CLUSTER", "MYID").Text()
	if err != nil {
		return err
	}
	targetID, err := m.target.Do(ctx, "CLUSTER", "MYID").Text()
	if err != nil {
		return err
	}
	ownerID, err := m.ownerID(ctx, slot)
	if err != nil {
		return err
	}
	if ownerID != sourceID && ownerID != targetID {
		return fmt.Errorf("slot %d belongs to a third master, %s", slot, ownerID)
	}
	// In both pairs of SETSLOT, the target goes first: it must accept clients before the source sends it any.
	if ownerID == sourceID {
		if err := m.target.Do(ctx, "CLUSTER", "SETSLOT", slot, "IMPORTING", sourceID).Err(); err != nil {
			return err
		}
		if err := m.source.Do(ctx, "CLUSTER", "SETSLOT", slot, "MIGRATING", targetID).Err(); err != nil {
			return err
		}
		if err := m.moveKeys(ctx, slot); err != nil {
			return err
		}
	}
	if err := m.target.Do(ctx, "CLUSTER", "SETSLOT", slot, "NODE", targetID).Err(); err != nil {
		return err
	}
	return m.source.Do(ctx, "CLUSTER", "SETSLOT", slot, "NODE", targetID).Err()
}

func (m *SlotMover) moveKeys(ctx context.Context, slot int) error {
	host, port, err := net.SplitHostPort(m.target.Options().Addr)
	if err != nil {
		return err
	}
	keys, err := m.source.ClusterGetKeysInSlot(ctx, slot, 100).Result()
	if err != nil || len(keys) == 0 {
		return err
	}
	// If both masters have a key, clients have been using the source's copy, so that one replaces the other.
	migrate := []any{"MIGRATE", host, port, "", 0, 5000, "REPLACE", "KEYS"}
	for _, key := range keys {
		migrate = append(migrate, key)
	}
	return m.source.Do(ctx, migrate...).Err()
}

// ownerID asks the target, which is the first to know that a move has ended.
func (m *SlotMover) ownerID(ctx context.Context, slot int) (string, error) {
	shards, err := m.target.ClusterShards(ctx).Result()
	if err != nil {
		return "", err
	}
	hasSlot := func(r redis.SlotRange) bool { return int(r.Start) <= slot && slot <= int(r.End) }
	for _, shard := range shards {
		for _, n := range shard.Nodes {
			if n.Role == "master" && n.Health == "online" && slices.ContainsFunc(shard.Slots, hasSlot) {
				return n.ID, nil
			}
		}
	}
	return "", fmt.Errorf("slot %d has no owner", slot)
}
