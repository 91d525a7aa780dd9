package persist

import (
	"io"

	"redislab/node/engine/data"
	"redislab/node/engine/store"
	"redislab/node/redis/rdb"
)

// An RDB file is decoded on its own goroutine, a few batches ahead of what is stored. Reading, checksums and creating objects need no lock,
// and take about half of the time.

const (
	maxBatchKeys       = 512       // keys in a batch at most
	maxBatchBytes      = 256 << 10 // of the file, about
	maxBatchesInFlight = 4         // decoded and not stored yet, the one being filled included
)

// loadBatch is a decoded part of a file, in the order of the file.
type loadBatch struct {
	auxFields                     [][2]string // from the head of the file
	libraries                     []string    // of functions
	imports                       []rdb.SlotImport
	db                            int    // database of everything below
	hasSizeHint                   bool   // the file says how many keys the database has
	keyCountHint, expiryCountHint uint64 // that many; this comes before the keys
	names                         []string
	values                        []loadedValue // of each name
	bytesRead                     int64         // bytes of the file so far
	isLast                        bool
	err                           error // how decoding ended; only in the last batch
}

type loadedValue struct {
	meta rdb.Meta
	o    store.Object
}

func (b *loadBatch) reset() {
	clear(b.names) // the keyspace owns them now
	clear(b.values)
	*b = loadBatch{auxFields: b.auxFields[:0], libraries: b.libraries[:0], names: b.names[:0], values: b.values[:0]}
}

// rdbPrefetcher is a file being decoded.
type rdbPrefetcher struct {
	limits      store.Limits
	full, empty chan *loadBatch
	quit        chan struct{}
	b           *loadBatch // being filled
}

// startRDBPrefetch starts decoding. Batches come out of full, the last one marked, and the caller puts them back into empty. The caller must
// call stop in the end.
func startRDBPrefetch(r io.Reader, h rdb.Handler, limits store.Limits) *rdbPrefetcher {
	a := &rdbPrefetcher{
		limits: limits, full: make(chan *loadBatch, maxBatchesInFlight), empty: make(chan *loadBatch, maxBatchesInFlight),
		quit: make(chan struct{}), b: new(loadBatch),
	}
	for range maxBatchesInFlight - 1 {
		a.empty <- new(loadBatch)
	}
	h.Aux, h.Function, h.Resize, h.Entry, h.Progress = a.onAuxField, a.onLibrary, a.onResize, a.onEntry, a.onProgress
	h.SlotImport = func(job rdb.SlotImport) error { a.b.imports = append(a.b.imports, job); return nil }
	go func() {
		defer close(a.full)
		err := catchPanic(func() error {
			_, err := rdb.Decode(r, h)
			return err
		})
		a.b.isLast, a.b.err = true, err
		a.full <- a.b // there is room for all of them
	}()
	return a
}

// stop ends decoding. It returns when nothing reads the file any more.
func (a *rdbPrefetcher) stop() {
	close(a.quit)
	for range a.full {
	}
}

func (a *rdbPrefetcher) onAuxField(name, value []byte) error {
	a.b.auxFields = append(a.b.auxFields, [2]string{string(name), string(value)})
	return nil
}

func (a *rdbPrefetcher) onLibrary(code []byte) error {
	a.b.libraries = append(a.b.libraries, string(code))
	return nil
}

func (a *rdbPrefetcher) onResize(db int, keys, expires uint64) error {
	if len(a.b.names) > 0 {
		if err := a.sendBatch(); err != nil {
			return err
		}
	}
	a.b.db, a.b.hasSizeHint, a.b.keyCountHint, a.b.expiryCountHint = db, true, keys, expires
	return nil
}

func (a *rdbPrefetcher) onEntry(e *rdb.Entry) error {
	o, err := data.ObjectFromRDB(&e.Value, &a.limits)
	if err != nil {
		return err
	}
	if b := a.b; len(b.names) == maxBatchKeys || e.DB != b.db && (len(b.names) > 0 || b.hasSizeHint) {
		if err := a.sendBatch(); err != nil {
			return err
		}
	}
	a.b.db = e.DB
	a.b.names = append(a.b.names, string(e.Key))
	a.b.values = append(a.b.values, loadedValue{e.Meta, o})
	return nil
}

// onProgress hands over the current batch, so that large values do not pile up.
func (a *rdbPrefetcher) onProgress(read int64) error {
	a.b.bytesRead = read
	return a.sendBatch()
}

// sendBatch sends off the current batch and takes an empty one.
func (a *rdbPrefetcher) sendBatch() error {
	a.full <- a.b
	select {
	case a.b = <-a.empty:
		a.b.reset()
		return nil
	case <-a.quit:
		a.b = new(loadBatch)
		return ErrAborted
	}
}
