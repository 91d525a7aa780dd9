package node

import (
	"cmp"
	"maps"
	"slices"
)

// clientTable holds the connected clients by ID.
type clientTable map[uint64]*client

// sortedByID returns all clients in the order in which they connected.
func (t clientTable) sortedByID() []*client {
	return slices.SortedFunc(maps.Values(t), func(a, b *client) int { return cmp.Compare(a.id, b.id) })
}

// sortedByActivity returns all clients, those first that were active last.
func (t clientTable) sortedByActivity() []*client {
	return slices.SortedFunc(maps.Values(t), func(a, b *client) int { return cmp.Compare(b.lastActiveAt, a.lastActiveAt) })
}

// inEvictionOrder returns the clients that maxmemory-clients applies to, the largest first.
func (t clientTable) inEvictionOrder() (list []*client) {
	for _, c := range t {
		if c.memoryAccount.bucket > 0 {
			list = append(list, c)
		}
	}
	slices.SortFunc(list, func(a, b *client) int {
		return cmp.Or(cmp.Compare(b.memoryAccount.bucket, a.memoryAccount.bucket), cmp.Compare(a.memoryAccount.moveNumber, b.memoryAccount.moveNumber))
	})
	return list
}

// countOfType returns the number of clients of a type, as clientTypeName returns it.
func (t clientTable) countOfType(kind string) (count int) {
	for _, c := range t {
		if c.clientTypeName() == kind {
			count++
		}
	}
	return count
}

// countBlockedWithTimeout returns the number of clients that are blocked for a limited time.
func (t clientTable) countBlockedWithTimeout() (count int) {
	for _, c := range t {
		if c.block != nil && c.block.timer != nil {
			count++
		}
	}
	return count
}

// countWatching returns the number of clients that watch keys.
func (t clientTable) countWatching() (count int) {
	for _, c := range t {
		if len(c.watchedKeys) > 0 {
			count++
		}
	}
	return count
}
