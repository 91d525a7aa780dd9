package stream

// Find returns what is known about a pending entry, or nil if it is not pending. The result must not be changed, and is valid until the
// group changes. Assign returns one that may be changed.
func (g *Group) Find(id ID) *Pending { return g.pending.find(id) }

// Pending returns the number of entries that were delivered and not acknowledged.
func (g *Group) Pending() int { return g.pending.n }

// Pending returns the number of entries that were delivered to the consumer and not acknowledged.
func (c *Consumer) Pending() int { return c.pending.n }

// Ends returns the first and the last pending entry. There must be at least one.
func (g *Group) Ends() (first, last ID) {
	return g.pending.at(g.pending.first()).id, g.pending.at(g.pending.last()).id
}

// Assign gives an entry to a consumer, whoever had it before. It returns what is known about the entry. The caller may change that, except
// for the consumer.
func (g *Group) Assign(id ID, c *Consumer) *Pending {
	p, added := g.pending.insert(id, Pending{Consumer: c})
	g.assigned++
	p.order = g.assigned
	switch {
	case added:
		g.s.groupBytes += pendingOverhead
	case p.Consumer == c:
		return p
	default:
		p.Consumer.pending.delete(id)
		p.Consumer = c
	}
	c.pending.insert(id, consumerEntry{})
	return p
}

// Ack removes a pending entry, and reports whether it was pending.
func (g *Group) Ack(id ID) bool {
	at := g.pending.seek(id)
	it := g.pending.at(at)
	if it == nil || it.id != id {
		return false
	}
	it.val.Consumer.pending.delete(id)
	g.pending.remove(at)
	g.s.groupBytes -= pendingOverhead
	return true
}

// Walk calls yield for the pending entries from one ID to another until it returns false.
type Walk func(from, to ID, yield func(id ID, p *Pending) bool)

// Between is the Walk over all pending entries of a group. yield may remove or assign the entry that it is called for.
func (g *Group) Between(from, to ID, yield func(id ID, p *Pending) bool) {
	for at := g.pending.seek(from); ; {
		it := g.pending.at(at)
		if it == nil || to.Before(it.id) {
			return
		}
		id := it.id
		if !yield(id, &it.val) {
			return
		}
		if it = g.pending.at(at); it != nil && it.id == id {
			at = g.pending.next(at)
		} else {
			at = g.pending.seek(id)
		}
	}
}

// Of returns the Walk over the pending entries of one consumer. yield may assign an entry to the same consumer, but must not remove it.
func (g *Group) Of(c *Consumer) Walk {
	return func(from, to ID, yield func(id ID, p *Pending) bool) {
		for at := c.pending.seek(from); ; at = c.pending.next(at) {
			it := c.pending.at(at)
			if it == nil || to.Before(it.id) || !yield(it.id, g.pending.find(it.id)) {
				return
			}
		}
	}
}
