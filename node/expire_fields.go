package node

import (
	"fmt"

	"redislab/node/data"
	"redislab/node/store"
	"redislab/node/version"
)

// fieldExpired is the keyspace's hook for a field of a hash that was deleted because it had expired.
func (n *Node) fieldExpired(db *store.DB, key, field []byte) {
	n.beginUnit()
	if n.aof.Appends() || n.propagates() {
		n.propagateInternal(db.ID, copyArgs([][]byte{[]byte("HDEL"), key, field}))
	}
	n.keyModified(db, key)
	if n.tracking.active {
		n.tracking.prefixes.Changed(key, 0) // changed by nobody, see keyExpired
	}
	n.endUnit(nil)
}

func (n *Node) notifyExpiredFields(db *store.DB, key string, gone bool) {
	data.NotifyExpiredFields(n, db, key, gone)
}

// subexpiry returns the end of a database's line in INFO keyspace.
func (n *Node) subexpiry(db *store.DB) string {
	if !n.version.Behaves(version.Redis74) {
		return ""
	}
	return fmt.Sprintf(",subexpiry=%d", db.ExpiringHashes())
}
