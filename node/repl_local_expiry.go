package node

import (
	"redislab/node/persist"
	"redislab/node/store"
)

// replicaLocalExpiries holds the keys with an expiry that clients wrote on a writable replica. The master does not know them and will
// never delete them, so the replica has to. All other keys are left to the master.
type replicaLocalExpiries map[persist.Key]struct{}

// recordLocalWrite is called for every changed key. It recognizes writes by clients of a replica by how they look up expired keys.
func (n *Node) recordLocalWrite(db *store.DB, key []byte) {
	if n.isReplica() && n.ks.Expiry == store.ExpiryHide {
		n.replica.writtenKeys = append(n.replica.writtenKeys, persist.Key{DB: db.ID, Name: string(key)})
	}
}

// recordLocalExpiry runs at the end of a command. It adds the keys that the command wrote to localExpiry if they have an expiry.
func (n *Node) recordLocalExpiry() {
	f := &n.replica
	for _, k := range f.writtenKeys {
		if _, ok := n.ks.DB(k.DB).ExpireAt([]byte(k.Name)); !ok {
			continue
		}
		if f.localExpiry == nil {
			f.localExpiry = replicaLocalExpiries{}
		}
		f.localExpiry[k] = struct{}{}
	}
	f.writtenKeys = f.writtenKeys[:0]
}

// expireReplicaLocalKeys deletes the keys of localExpiry that have expired.
func (n *Node) expireReplicaLocalKeys() {
	if len(n.replica.localExpiry) == 0 || n.loading.active {
		return
	}
	n.ks.Expiry = store.ExpiryDelete
	for k := range n.replica.localExpiry {
		db := n.ks.DB(k.DB)
		due := db.Expired(k.Name)
		if due {
			db.Exists([]byte(k.Name)) // looking at it deletes it
		}
		if _, ok := db.ExpireAt([]byte(k.Name)); due || !ok {
			delete(n.replica.localExpiry, k)
		}
	}
	n.ks.Settle()
}
