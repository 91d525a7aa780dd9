package store

import (
	"unsafe"

	"redislab/node/redis/slot"
)

// Table describes the shape of one hash table.
type Table struct {
	Size   int   // buckets
	Used   int   // entries
	Chains []int // Chains[n] is the number of buckets with n entries
}

// Filled returns the number of buckets that are not empty.
func (t Table) Filled() int { return t.Size - t.Chains[0] }

// add adds the figures of another table.
func (t *Table) add(o Table) {
	t.Size += o.Size
	t.Used += o.Used
	for length, n := range o.Chains {
		if length == len(t.Chains) {
			t.Chains = append(t.Chains, 0)
		}
		t.Chains[length] += n
	}
}

// Tables returns the shape of the table and, during a resize, that of the table that entries move to.
func (d *Dict[V]) Tables() (list []Table) {
	for i := range d.tables {
		ht := &d.tables[i]
		if i > 0 && !d.isRehashing() {
			break
		}
		t := Table{Size: len(ht.buckets), Used: ht.used, Chains: []int{0}}
		for at := range ht.buckets {
			length := 0
			for n := ht.head(at); n != nil; n = n.next {
				length++
			}
			for len(t.Chains) <= length {
				t.Chains = append(t.Chains, 0)
			}
			t.Chains[length]++
		}
		list = append(list, t)
	}
	return list
}

// Tables returns the shapes of the tables of keys and of expiry times.
func (db *DB) Tables() (keys, expires []Table) { return db.table().Tables(), db.expiryTable().Tables() }

// Tables returns the shape of the value's hash table. ok is false if the value has none.
func (o *Object) Tables() (list []Table, ok bool) {
	switch v := o.Value().(type) {
	case *Set:
		if v.dict != nil {
			return v.dict.Tables(), true
		}
	case *Hash:
		if v.dict != nil {
			return v.dict.Tables(), true
		}
	case *ZSet:
		if v.dict != nil {
			return v.dict.Tables(), true
		}
	}
	return nil, false
}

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
		db.keys.singleDict.addSizes(&s)
		db.expires.addSizes(&s)
		if db.keys.slots != nil {
			for at := range slot.Count {
				db.keys.slots.table(at).addSizes(&s)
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
	if d.isRehashing() {
		s.Old += int64(len(d.tables[0].buckets)) * bucket
		s.Resizing++
	}
}
