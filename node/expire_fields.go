package node

import (
	"fmt"

	"redislab/node/data"
	"redislab/node/store"
	"redislab/node/version"
)

// onFieldExpired is the keyspace's hook for a field of a hash that was deleted because it had expired.
func (n *Node) onFieldExpired(db *store.DB, key, field []byte) {
	n.beginExecutionUnit()
	if n.aof.Appends() || n.streamsChanges() {
		n.propagateInternal(db.ID, copyArgs([][]byte{[]byte("HDEL"), key, field}))
	}
	n.onKeyModified(db, key)
	if n.tracking.active {
		n.tracking.prefixes.RecordChange(key, 0) // changed by nobody, see onKeyExpired
	}
	n.endExecutionUnit(nil)
}

func (n *Node) notifyExpiredFields(db *store.DB, key string, gone bool) {
	data.NotifyExpiredFields(n, db, key, gone)
}

// subexpiryInfoSuffix returns the end of a database's line in INFO keyspace.
func (n *Node) subexpiryInfoSuffix(db *store.DB) string {
	if !n.version.Behaves(version.Redis74) {
		return ""
	}
	return fmt.Sprintf(",subexpiry=%d", db.ExpiringHashes())
}
