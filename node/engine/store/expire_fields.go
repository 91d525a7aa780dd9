package store

// Passed reports whether a hash field with this expiry counts as expired under the current expiry mode. at is 0 for a field that doesn't
// expire.
func (ks *Keyspace) Passed(at int64) bool { return at != 0 && at < ks.Now && ks.Expiry != ExpiryIgnore }

// ExpiringHashes returns the number of hashes that the active expiry will look at. As in Redis, a hash whose fields have lost their
// expiry counts until then.
func (db *DB) ExpiringHashes() int { return db.hashExpiries.len() }

// ScheduleFields tells the active expiry that fields of the hash at key got an expiry.
func (db *DB) ScheduleFields(key []byte) {
	if n := db.table().Find(key); n != nil {
		db.scheduleFieldExpiry(n)
	}
}

// scheduleFieldExpiry makes the database's schedule agree with the hash in n.
func (db *DB) scheduleFieldExpiry(n *Entry[Object]) {
	switch due := n.Val.boxed().(*Hash).Due(); {
	case due == 0:
		db.unscheduleFieldExpiry(n.Key())
	case db.hashExpiries == nil:
		db.hashExpiries = new(expirySchedule)
		fallthrough
	case db.hashExpiries.get(n.Key()) != due:
		db.hashExpiries.set(n.Key(), due)
	}
}

func (db *DB) unscheduleFieldExpiry(key string) {
	if db.hashExpiries != nil {
		db.hashExpiries.remove(key)
	}
}

// rescheduleFieldExpiry moves a hash to the time at which its first field expires.
func (db *DB) rescheduleFieldExpiry(n *Entry[Object]) {
	h := n.Val.boxed().(*Hash)
	h.expiries.nextCheckAt = h.FirstExpiry()
	db.scheduleFieldExpiry(n)
}

// DeleteExpired deletes a field of the hash at key because it has expired. If that was the last field, it deletes the key too, and gone is
// true. Keyspace events are left to the caller.
func (db *DB) DeleteExpired(key, field []byte) (gone bool) {
	n := db.table().Find(key)
	h := n.Val.boxed().(*Hash)
	db.ks.beforeWrite(db, n)
	db.ks.recordEdit(db, &n.Val)
	h.Delete(field)
	if gone = h.Len() == 0; gone {
		db.Delete(key)
	}
	db.ks.Stats.ExpiredFields++
	if hook := db.ks.Hooks.FieldExpired; hook != nil {
		hook(db, key, field)
	}
	return gone
}

// ExpireFields calls DeleteExpired for up to limit expired fields of the hash at key, the earliest first. It does nothing unless the expiry
// mode is ExpiryDelete.
func (db *DB) ExpireFields(key []byte, limit int) (deleted int, gone bool) {
	if db.ks.Expiry != ExpiryDelete {
		return 0, false
	}
	n := db.table().Find(key)
	h := n.Val.boxed().(*Hash)
	if !db.ks.Passed(h.Due()) {
		return 0, false
	}
	for ; deleted < limit && db.ks.Passed(h.FirstExpiry()); deleted++ {
		if db.DeleteExpired(key, h.firstToExpire()) {
			return deleted + 1, true
		}
	}
	db.rescheduleFieldExpiry(n)
	return deleted, false
}

// fieldsPerExpiryStep is how many fields of one hash the active expiry deletes before it checks its time.
const fieldsPerExpiryStep = 1000

// ActiveExpireFields deletes expired fields of hashes without waiting for somebody to ask for them. Hashes are ordered by time, so it looks
// only at those that are due. It calls expired after it has deleted fields of a hash, and stops when within returns false.
func (ks *Keyspace) ActiveExpireFields(expired func(db *DB, key string, gone bool), within func() bool) {
	if ks.Expiry != ExpiryDelete {
		return
	}
	for _, db := range ks.dbs {
		for db.hashExpiries.len() > 0 && ks.Passed(db.hashExpiries.earliest().at) {
			if key := db.hashExpiries.earliest().name; ks.hides(key) {
				db.hashExpiries.set(key, ks.Now+hiddenFieldsDelay)
			} else if db.Exists(unsafeBytes(key)) { // the key itself may have expired
				if deleted, gone := db.ExpireFields(unsafeBytes(key), fieldsPerExpiryStep); deleted > 0 {
					expired(db, key, gone)
				}
			}
			if ks.Settle(); !within() {
				return
			}
		}
	}
}

// HasExpiringFields reports whether a field of any hash has an expiry.
func (ks *Keyspace) HasExpiringFields() bool {
	for _, db := range ks.dbs {
		for db.hashExpiries.len() > 0 {
			n := db.table().FindString(db.hashExpiries.earliest().name)
			if n.Val.boxed().(*Hash).FirstExpiry() != 0 {
				return true
			}
			db.rescheduleFieldExpiry(n) // which takes it out
		}
	}
	return false
}
