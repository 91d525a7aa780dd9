// Package census counts the connections of each node's clients, without those of the lab and of other nodes.
//
//	table.Add("node-1", isOpen) // when the node accepts a client
//	open, total := table.Count("node-1")
package census

import (
	"context"
	"slices"
	"sync"
)

type labKey struct{}

// AsLab returns a context for a dial that has a client's name, so that faults affect it, but that the lab makes for
// itself.
func AsLab(ctx context.Context) context.Context { return context.WithValue(ctx, labKey{}, true) }

// IsLab reports whether a context comes from [AsLab].
func IsLab(ctx context.Context) bool { return ctx.Value(labKey{}) != nil }

// Dial names a TCP connection in a way that both of its ends know.
type Dial struct {
	From   string // host:port
	ToPort int
}

// Table is safe for concurrent use. Its zero value is empty.
type Table struct {
	mu        sync.Mutex
	byNode    map[string]*clients
	uncounted map[Dial]bool // not accepted yet
}

// clients are the connections of one node.
type clients struct {
	total      int
	maybeOpen  []func() bool
	openBefore int // after the last prune
}

// prune forgets the connections that have ended.
func (c *clients) prune() {
	c.maybeOpen = slices.DeleteFunc(c.maybeOpen, func(isOpen func() bool) bool { return !isOpen() })
	c.openBefore = len(c.maybeOpen)
}

// Expect records whether a dial counts. The record outlasts the connection, since a frozen node may accept it long
// after the dialling end has given up.
func (t *Table) Expect(d Dial, counts bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if counts {
		delete(t.uncounted, d)
		return
	}
	if t.uncounted == nil {
		t.uncounted = map[Dial]bool{}
	}
	t.uncounted[d] = true
}

// Take forgets a dial, and reports whether it counts. One that nobody has expected does.
func (t *Table) Take(d Dial) (counts bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	defer delete(t.uncounted, d)
	return !t.uncounted[d]
}

// Add counts a client's connection to a node. isOpen must not wait.
func (t *Table) Add(node string, isOpen func() bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.byNode == nil {
		t.byNode = map[string]*clients{}
	}
	if t.byNode[node] == nil {
		t.byNode[node] = &clients{}
	}
	c := t.byNode[node]
	if len(c.maybeOpen) > 2*c.openBefore {
		c.prune()
	}
	c.total++
	c.maybeOpen = append(c.maybeOpen, isOpen)
}

// Count returns how many connections to a node are open, and how many there have been.
func (t *Table) Count(node string) (open, total int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	c := t.byNode[node]
	if c == nil {
		return 0, 0
	}
	c.prune()
	return len(c.maybeOpen), c.total
}
