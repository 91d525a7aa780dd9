package clusterio

import (
	"maps"
	"slices"
	"strconv"
	"time"

	"redislab/node/engine/command"
	"redislab/node/engine/data"
	"redislab/node/engine/persist"
	"redislab/node/engine/store"
	"redislab/node/internal/part/core"
	"redislab/node/io/host"
	"redislab/node/machine/slotsync"
	"redislab/node/redis/slot"
	"redislab/node/resp"
)

// slotExport sends the keys of some slots, and the writes to them, as commands. It needs no snapshot of the keyspace, because it goes
// slot by slot, and no command has keys in two slots:
//
//   - A write to a slot that has been sent is passed on.
//   - A write to a later slot is dropped: the keys will be sent as they are then.
//   - A write to the current slot marks its keys, which are sent again at the end of that slot.
type slotExport struct {
	job     string
	slots   *slot.Set
	current int             // slot.Count when all are sent
	unsent  []persist.Key   // keys of the current slot
	written map[string]bool // keys of the current slot that have changed since it began
	usedDBs map[int]bool    // databases in which the target has got keys
	db      int             // the target's selected database, -1 at first
	buf     []byte
	largest int // size of the largest piece so far
	timer   *host.Timer
}

// An export queues about exportPieceBytes at a time, and then lets clients in. It waits while the connection has more than exportWindowBytes.
const (
	exportPieceBytes  = 128 << 10
	exportWindowBytes = 1 << 20
	exportRetry       = 5 * time.Millisecond
	exportGap         = 100 * time.Microsecond
)

func (sh *Shell) IsExporting() bool { return len(sh.sync.exports) > 0 }

func (sh *Shell) beginSlotExport(job string, slots *slot.Set) {
	e := &slotExport{job: job, slots: slots, current: -1, db: -1, written: map[string]bool{}, usedDBs: map[int]bool{}}
	sh.sync.exports = append(sh.sync.exports, e)
	sh.continueExportAfter(e, exportGap)
}

func (sh *Shell) endSlotExport(job string) {
	s := &sh.sync
	s.links.Close(job)
	if i := slices.IndexFunc(s.exports, func(e *slotExport) bool { return e.job == job }); i >= 0 {
		s.exports[i].timer.Stop()
		s.exports = slices.Delete(s.exports, i, i+1)
	}
}

func (sh *Shell) continueExportAfter(e *slotExport, d time.Duration) {
	e.timer = sh.Host.AfterFunc(d, func() { sh.continueExport(e) })
}

// continueExport sends the next piece of the keys. With rdb-key-save-delay, a piece is one key.
func (sh *Shell) continueExport(e *slotExport) {
	if (slotSyncNode{sh}).Busy() || sh.sync.links.QueuedBytes(e.job) > exportWindowBytes {
		sh.continueExportAfter(e, exportRetry)
		return
	}
	delay := time.Duration(sh.Directives.Int("rdb-key-save-delay")) * time.Microsecond
	for e.current < slot.Count && len(e.buf) < exportPieceBytes && (delay <= 0 || len(e.buf) == 0) {
		if last := len(e.unsent) - 1; last >= 0 {
			if k := e.unsent[last]; !e.written[k.Name] {
				sh.appendExportedKey(e, k.DB, k.Name)
			}
			e.unsent = e.unsent[:last]
		} else {
			sh.exportNextSlot(e)
		}
	}
	if e.current == slot.Count {
		e.selectDB(0) // as the target assumes after the keys, see cmdSlotSync
	}
	e.largest = max(e.largest, len(e.buf))
	sh.flushExport(e)
	if e.current < slot.Count {
		sh.continueExportAfter(e, max(delay, exportGap))
		return
	}
	sh.slotSyncStep(slotsync.SnapshotSent{Job: e.job})
}

// exportNextSlot completes the current slot, and lists the keys of the next one.
func (sh *Shell) exportNextSlot(e *slotExport) {
	for _, key := range slices.Sorted(maps.Keys(e.written)) {
		for db := range sh.Keys.Databases() { // MOVE and COPY write to another database than the selected one
			if e.usedDBs[db] {
				e.selectDB(db)
				e.buf = resp.AppendCommand(e.buf, "DEL", key)
			}
			sh.appendExportedKey(e, db, key)
		}
	}
	clear(e.written)
	for e.current++; e.current < slot.Count && !e.slots.Has(e.current); {
		e.current++
	}
	if e.unsent = nil; e.current == slot.Count {
		return
	}
	sh.eachKeyInSlot(e.current, func(db *store.DB, key string) { e.unsent = append(e.unsent, persist.Key{DB: db.ID, Name: key}) })
}

// appendExportedKey appends the commands that recreate a key, if it exists. An expired key counts, because its deletion is still to come.
func (sh *Shell) appendExportedKey(e *slotExport, db int, key string) {
	was := sh.Keys.Expiry
	sh.Keys.Expiry = store.ExpiryIgnore
	if o := sh.Keys.DB(db).Peek([]byte(key)); o != nil {
		at, _ := sh.Keys.DB(db).ExpireAt([]byte(key))
		e.selectDB(db)
		e.buf = data.AppendCommands(e.buf, key, o, at)
	}
	sh.Keys.Expiry = was
}

func (e *slotExport) selectDB(db int) {
	if e.db != db {
		e.db, e.usedDBs[db] = db, true
		e.buf = resp.AppendCommand(e.buf, "SELECT", strconv.Itoa(db))
	}
}

func (sh *Shell) flushExport(e *slotExport) {
	sh.sync.links.Send(e.job, e.buf)
	if e.buf = e.buf[:0]; cap(e.buf) > 2*exportPieceBytes {
		e.buf = nil
	}
}

// FeedExports passes a propagated command to the export of its slot. Commands without a slot, MULTI and EXEC among them, are left out: the
// target shows nothing before it has everything.
func (sh *Shell) FeedExports(db int, argv [][]byte) {
	spec, outcome := sh.Commands.Lookup(argv)
	if outcome != command.Found || spec.Group == "pubsub" {
		return
	}
	refs := spec.AppendRouted(nil, argv)
	var at int
	switch {
	case len(refs) > 0:
		at = slot.Of(argv[refs[0].Pos])
	case spec.Name == "flushslot":
		at = int(core.ParseLeadingInt(argv[2]))
	default:
		return
	}
	for _, e := range sh.sync.exports {
		switch {
		case !e.slots.Has(at):
		case at < e.current, at == e.current && len(refs) == 0:
			e.selectDB(db)
			e.buf = resp.AppendCommand(e.buf, argv...)
			sh.flushExport(e)
		case at == e.current:
			for _, ref := range refs {
				e.written[string(argv[ref.Pos])] = true
			}
		}
	}
}

// largestSnapshotPiece returns how many unsent bytes of an export can be keys rather than writes.
func (sh *Shell) largestSnapshotPiece() (size int64) {
	for _, e := range sh.sync.exports {
		size = max(size, int64(e.largest+exportWindowBytes))
	}
	return size
}
