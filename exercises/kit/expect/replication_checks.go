package expect

import (
	"context"
	"fmt"
	"time"

	"redislab/exercises/kit"
)

// Numbers reads several fields of INFO as numbers.
func Numbers(ctx context.Context, r *kit.Run, node, section string, fields ...string) ([]int64, error) {
	all := make([]int64, len(fields))
	for i, f := range fields {
		n, err := Number(ctx, r, node, section, f)
		if err != nil {
			return all, err
		}
		all[i] = n
	}
	return all, nil
}

// catchUpTimeout is far longer than replicas need. Only the lab waits for this, not a learner's check.
const catchUpTimeout = 60 * time.Second

// CaughtUp returns an action that waits until the replicas have applied everything that their master has sent.
func CaughtUp(master string, replicas ...string) Action {
	var all []Action
	for _, id := range replicas {
		all = append(all, Await(InSync(id, master).In(catchUpTimeout)))
	}
	return Sequence(all...)
}

// InSync expects a replica to have applied everything that a master has sent.
func InSync(replica, master string) kit.Check {
	return That(replica+" has caught up with "+master, replica+" 已追上 "+master, func(ctx context.Context, r *kit.Run) (string, error) {
		ofMaster, err := Section(ctx, r, master, "replication")
		if err != nil {
			return "", err
		}
		info, err := Section(ctx, r, replica, "replication")
		if err != nil {
			return "", err
		}
		sent, applied, link := ofMaster["master_repl_offset"], info["slave_repl_offset"], info["master_link_status"]
		if applied == "" {
			return "", r.Errorf("%s isn't a replica", "%s 不是从节点", replica)
		}
		seen := "slave_repl_offset:" + applied
		r.Cite(ctx, seen, r.Say("%s's offset: %s", "%s 的偏移量：%s", master, sent))
		isBehind := link != "up" || sent != applied
		return seen, ErrorIf(r, isBehind, "link %s, offset %s of %s", "连接 %s，偏移量 %s，主节点为 %s", link, applied, sent)
	}).In(SyncWithin)
}

// Syncs has a master's counters of full and partial resynchronisations.
type Syncs struct{ Full, Partial int64 }

func readSyncCounters(ctx context.Context, r *kit.Run, master string) (Syncs, error) {
	n, err := Numbers(ctx, r, master, "stats", "sync_full", "sync_partial_ok")
	return Syncs{n[0], n[1]}, err
}

func syncCountersVal(master string) kit.Key[Syncs] { return kit.Key[Syncs]("syncs:" + master) }

// StoreSyncs returns an action that stores the counters, for SyncsSince, Resynced and ReplicaResynced in the same step.
func StoreSyncs(master string) Action {
	read := func(ctx context.Context, r *kit.Run) (Syncs, error) { return readSyncCounters(ctx, r, master) }
	return Sequence(StoreBaseline(syncCountersVal(master), read), func(_ context.Context, r *kit.Run) error {
		syncsStoredAtVal(master).Set(r, lastSeq(r.Lab.Events()))
		return nil
	})
}

// SyncsSince returns how much the counters have grown since StoreSyncs.
func SyncsSince(ctx context.Context, r *kit.Run, master string) (Syncs, error) {
	before, err := Baseline(r, syncCountersVal(master))
	if err != nil {
		return Syncs{}, err
	}
	now, err := readSyncCounters(ctx, r, master)
	return Syncs{now.Full - before.Full, now.Partial - before.Partial}, err
}

// Resynced expects these numbers of full and partial resynchronisations since StoreSyncs. A number above zero may also be exceeded,
// because the learner may try twice. It counts those of all replicas and clients: for one replica, use ReplicaResynced.
func Resynced(master string, full, partial int64) kit.Check {
	name := resyncedName(master, full, partial)
	return That(name.En, name.Zh,
		func(ctx context.Context, r *kit.Run) (string, error) {
			s, err := SyncsSince(ctx, r, master)
			enough := func(got, want int64) bool { return got == want || want > 0 && got > want }
			if err == nil && !(enough(s.Full, full) && enough(s.Partial, partial)) {
				err = r.Errorf("expected %d full and %d partial", "应为全量复制 %d 次，部分复制 %d 次", full, partial)
			}
			if full == 0 && s.Full == 0 {
				return fmt.Sprintf("sync_partial_ok %+d", s.Partial), err
			}
			return fmt.Sprintf("sync_full %+d, sync_partial_ok %+d", s.Full, s.Partial), err
		}).In(SyncWithin)
}

func resyncedName(master string, full, partial int64) kit.Text {
	fulls := kit.Count(full, "full resync", "full resyncs")
	partials := kit.Count(partial, "partial resync", "partial resyncs")
	switch {
	case full == 0 && partial == 0:
		return kit.Textf("%s has served no resync", "%s 没有新增全量复制或部分复制", master)
	case full == 0:
		return kit.Textf("%s has served at least %s, and no full one", "%s 至少新增了 %s 次部分复制，没有全量复制", master, partials)
	case partial == 0:
		return kit.Textf("%s has served at least %s, and no partial one", "%s 至少新增了 %s 次全量复制，没有部分复制", master, fulls)
	}
	return kit.Textf("%s has served at least %s and %s", "%s 至少新增了 %s 次全量复制和 %s 次部分复制", master, fulls, partials)
}
