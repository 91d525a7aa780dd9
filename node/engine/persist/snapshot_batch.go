package persist

import (
	"runtime"

	"redislab/node/engine/store"
	"redislab/node/redis/rdb"
)

// snapshotBatch holds what was taken out of the keyspace in one hold of the lock. It only points to strings and large collections: to compress and
// copy them takes several times as long as to find them, and can wait until the lock is free. Everything else, and what the store does not
// lend, is serialised at once. The order of the keys is kept.
type snapshotBatch struct {
	items      []snapshotItem
	serialized []byte // what was serialised at once
}

// snapshotItem is a key with its string or collection. Without a key, it stands for the part of raw that ends at rawEnd.
type snapshotItem struct {
	meta      rdb.Meta
	key, text string
	value     *store.Object
	rawEnd    int
}

// The most that is taken out of the keyspace in one hold of the lock, unless a single value is larger. No client then waits for longer than
// a fraction of a millisecond.
const (
	snapshotBatchKeys  = 256
	snapshotBatchBytes = 32 << 10
)

func (b *snapshotBatch) full() bool {
	return len(b.items) >= snapshotBatchKeys || len(b.serialized) >= snapshotBatchBytes
}

// selectDatabase writes which database the following keys belong to. sizes says how many keys a new database has, nil for one that was written
// before.
func (b *snapshotBatch) selectDatabase(f snapshotFormat, db int, sizes *[2]int) {
	b.serialized = f.selectDB(b.serialized, db, sizes)
	b.items = append(b.items, snapshotItem{rawEnd: len(b.serialized)})
}

// add adds a key. loans is nil if the batch will be written before anything changes.
func (b *snapshotBatch) add(f snapshotFormat, loans *store.Loans, meta rdb.Meta, key string, o *store.Object) {
	if text, ok := o.Lend(); ok {
		b.items = append(b.items, snapshotItem{meta: meta, key: key, text: text})
		return
	}
	if loans == nil {
		b.items = append(b.items, snapshotItem{meta: meta, key: key, value: o})
		return
	}
	if lent, ok := o.LendValue(loans); ok {
		b.items = append(b.items, snapshotItem{meta: meta, key: key, value: &lent})
		return
	}
	b.serialized = f.entry(b.serialized, meta, key, o)
	b.items = append(b.items, snapshotItem{rawEnd: len(b.serialized)})
}

// prefetch reads a few bytes of each string: see store.Dict.Prefetch.
func (b *snapshotBatch) prefetch() {
	read := 0
	for i := range b.items {
		if it := &b.items[i]; it.key != "" && it.text != "" {
			read += int(it.key[0]) + int(it.text[0]) + int(it.text[len(it.text)-1])
		}
	}
	runtime.KeepAlive(read)
}

// keysPerYield is how many keys are written before other threads may run. Writing them takes about 10 µs.
const keysPerYield = 32

// write writes the batch, and calls next often. It needs no lock.
func (b *snapshotBatch) write(f snapshotFormat, next func()) error {
	b.prefetch()
	at := 0
	for i := range b.items {
		if i%keysPerYield == keysPerYield-1 {
			next()
		}
		it := &b.items[i]
		var err error
		switch {
		case it.rawEnd > 0:
			err = f.raw(b.serialized[at:it.rawEnd])
			at = it.rawEnd
		case it.value != nil:
			err = f.value(it.meta, it.key, it.value)
		default:
			err = f.text(it.meta, it.key, it.text)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// maxRetainedBatch is the size up to which a buffer is kept for the next batch.
const maxRetainedBatch = 1 << 20

// reset empties the batch for reuse, and drops its references to values.
func (b *snapshotBatch) reset() {
	clear(b.items)
	b.items, b.serialized = b.items[:0], b.serialized[:0]
	if cap(b.items) > 4*snapshotBatchKeys {
		b.items = nil
	}
	if cap(b.serialized) > maxRetainedBatch {
		b.serialized = nil
	}
}
