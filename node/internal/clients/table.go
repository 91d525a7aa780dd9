package clients

import (
	"cmp"
	"maps"
	"slices"
)

// Table holds the connected clients by ID.
type Table map[uint64]*Client

// sortedByID returns all clients in the order in which they connected.
func (t Table) sortedByID() []*Client {
	return slices.SortedFunc(maps.Values(t), func(a, b *Client) int { return cmp.Compare(a.ID, b.ID) })
}

// SortedByActivity returns all clients, those first that were active last.
func (t Table) SortedByActivity() []*Client {
	return slices.SortedFunc(maps.Values(t), func(a, b *Client) int { return cmp.Compare(b.LastActiveAt, a.LastActiveAt) })
}

// inEvictionOrder returns the clients that maxmemory-clients applies to, the largest first.
func (t Table) inEvictionOrder() (list []*Client) {
	for _, c := range t {
		if c.memoryAccount.bucket > 0 {
			list = append(list, c)
		}
	}
	slices.SortFunc(list, func(a, b *Client) int {
		return cmp.Or(cmp.Compare(b.memoryAccount.bucket, a.memoryAccount.bucket), cmp.Compare(a.memoryAccount.moveNumber, b.memoryAccount.moveNumber))
	})
	return list
}

// countOfType returns the number of clients of a type, as ClientTypeName returns it.
func (t Table) countOfType(kind string) int {
	return t.count(func(c *Client) bool { return c.ClientTypeName() == kind })
}

func (t Table) count(matches func(*Client) bool) (n int) {
	for _, c := range t {
		if matches(c) {
			n++
		}
	}
	return n
}

// Connected returns the clients, for reading.
func (reg *Registry) Connected() Table { return reg.clients }

// Unlist hides c from CLIENT LIST and INFO.
func (reg *Registry) Unlist(c *Client) { delete(reg.clients, c.ID) }
