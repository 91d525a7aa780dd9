package store

// expireSampleSize is ACTIVE_EXPIRE_CYCLE_KEYS_PER_LOOP.
const expireSampleSize = 20

// ActiveExpire deletes expired keys without waiting for somebody to ask for them. Like Redis's expire.c, it samples each database. It stays
// with a database while more than `stale` per cent of a sample had expired, and stops when within returns false.
func (ks *Keyspace) ActiveExpire(stale int, within func() bool) {
	if ks.Expiry != ExpiryDelete {
		return
	}
	var sampled, expired int
	for _, db := range ks.dbs {
		for db.expiryTable().Len() > 0 {
			n, dead := db.expireOneSample()
			sampled, expired = sampled+n, expired+dead
			if !within() {
				ks.Stats.ExpiredTimeCapReached++
				ks.recordStaleRatio(sampled, expired)
				return
			}
			if n == 0 || dead*100/n <= stale {
				break
			}
		}
	}
	ks.recordStaleRatio(sampled, expired)
}

func (ks *Keyspace) recordStaleRatio(sampled, expired int) {
	perc := 0.0
	if sampled > 0 {
		perc = float64(expired) / float64(sampled)
	}
	ks.Stats.ExpiredStale = perc*0.05 + ks.Stats.ExpiredStale*0.95
}

// expireOneSample checks about one sample of keys with an expiry, and deletes the expired ones.
func (db *DB) expireOneSample() (sampled, dead int) {
	var due []string
	var ttl, live int64
	for buckets := 0; sampled < expireSampleSize && buckets < 20*expireSampleSize; buckets++ {
		db.expireCursor = db.expiryTable().Scan(db.expireCursor, func(n *Entry[int64]) {
			sampled++
			if db.ks.hides(n.Key()) {
				return
			}
			if db.ks.Now > n.Val {
				due = append(due, n.Key())
				return
			}
			ttl += n.Val - db.ks.Now
			live++
		})
		if db.expireCursor == 0 {
			break
		}
	}
	for _, key := range due {
		db.deleteExpired(key)
	}
	if live > 0 {
		db.updateAverageTTL(ttl / live)
	}
	return sampled, len(due)
}

// updateAverageTTL updates a running average in which the new sample counts for 2 %.
func (db *DB) updateAverageTTL(ttl int64) {
	if db.AvgTTL == 0 {
		db.AvgTTL = ttl
		return
	}
	db.AvgTTL = db.AvgTTL/50*49 + ttl/50
}
