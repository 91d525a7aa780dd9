package store

import "unsafe"

// TableSizes describes the bucket arrays of all tables of keys and of expiry times.
type TableSizes struct {
	Bytes    int64 // of all arrays
	Old      int64 // bytes of those that entries are moving out of
	Resizing int64 // number of tables whose entries are moving
}

// TableSizes returns the sizes without looking at any bucket.
func (ks *Keyspace) TableSizes() (s TableSizes) {
	for _, db := range ks.dbs {
		if db == nil || db.keys == nil {
			continue
		}
		db.keys.all.addSizes(&s)
		db.expires.addSizes(&s)
		if db.keys.slots != nil {
			for _, d := range &db.keys.slots.tables {
				d.addSizes(&s)
			}
		}
	}
	return s
}

// addSizes adds the Dict's arrays to s. d may be nil.
func (d *Dict[V]) addSizes(s *TableSizes) {
	if d == nil {
		return
	}
	const bucket = int64(unsafe.Sizeof(uintptr(0)))
	s.Bytes += int64(len(d.tables[0].buckets)+len(d.tables[1].buckets)) * bucket
	if d.rehashing() {
		s.Old += int64(len(d.tables[0].buckets)) * bucket
		s.Resizing++
	}
}
