package replication

import (
	"redislab/node/engine/persist"
	"redislab/node/engine/store"
)

// replicaLocalExpiries holds the keys with an expiry that clients wrote on a writable replica. The master does not know them and will
// never delete them, so the replica has to. All other keys are left to the master.
type replicaLocalExpiries map[persist.Key]struct{}

// RecordLocalWrite is called for every changed key. It recognizes writes by clients of a replica by how they look up expired keys.
func (rep *Shell) RecordLocalWrite(db *store.DB, key []byte) {
	if rep.IsReplica() && rep.Keys.Expiry == store.ExpiryHide {
		rep.replica.writtenKeys = append(rep.replica.writtenKeys, persist.Key{DB: db.ID, Name: string(key)})
	}
}

// RecordLocalExpiry runs at the end of a command. It adds the keys that the command wrote to localExpiry if they have an expiry.
func (rep *Shell) RecordLocalExpiry() {
	f := &rep.replica
	for _, k := range f.writtenKeys {
		if _, ok := rep.Keys.DB(k.DB).ExpireAt([]byte(k.Name)); !ok {
			continue
		}
		if f.localExpiry == nil {
			f.localExpiry = replicaLocalExpiries{}
		}
		f.localExpiry[k] = struct{}{}
	}
	f.writtenKeys = f.writtenKeys[:0]
}

// ExpireReplicaLocalKeys deletes the keys of localExpiry that have expired.
func (rep *Shell) ExpireReplicaLocalKeys() {
	if len(rep.replica.localExpiry) == 0 || rep.Disk.IsLoading() {
		return
	}
	rep.Keys.Expiry = store.ExpiryDelete
	for k := range rep.replica.localExpiry {
		db := rep.Keys.DB(k.DB)
		due := db.Expired(k.Name)
		if due {
			db.Exists([]byte(k.Name)) // looking at it deletes it
		}
		if _, ok := db.ExpireAt([]byte(k.Name)); due || !ok {
			delete(rep.replica.localExpiry, k)
		}
	}
	rep.Keys.Settle()
}

// LocalExpiries returns the number of keys that a writable replica expires itself.
func (rep *Shell) LocalExpiries() int { return len(rep.replica.localExpiry) }

// HasLocalWrites reports whether RecordLocalExpiry has anything to do.
func (rep *Shell) HasLocalWrites() bool { return len(rep.replica.writtenKeys) > 0 }
