package data

import (
	"redislab/node/engine/command"
	"redislab/node/engine/store"
	"redislab/node/engine/stream"
	"redislab/node/redis/version"
)

// propagateEntriesReadSince is the release since which XREADGROUP always propagates how many entries the group has read. Before, it does
// that only with NOACK.
const propagateEntriesReadSince = version.Redis74 | version.Valkey80

// deferredPositionSince is the release since which XREADGROUP propagates the group's new position only after the entries, and a new consumer
// last of all, unless it got an entry to acknowledge.
const deferredPositionSince = version.Redis88

// countingOf returns the rules by which the version counts the entries that a group has read.
func countingOf(c *command.Ctx) stream.Counting {
	switch {
	case c.Speaks.Behaves(version.Redis88):
		return stream.CountingOfRedis88
	case c.Speaks.Behaves(version.Valkey91):
		return stream.CountingOfValkey91
	}
	return stream.CountingOfRedis70
}

// groupDelivery is what XREADGROUP does with one stream.
type groupDelivery struct {
	opt         xreadOptions
	c           *command.Ctx
	key         []byte
	s           store.Stream
	g           *stream.Group
	consumer    *stream.Consumer
	start       stream.ID // the position of the group before the command
	unannounced bool      // the consumer is new, and finish must propagate it
}

// newDelivery finds or creates the consumer. The stream and the group must exist.
func (r *xreadOptions) newDelivery(c *command.Ctx, key []byte) groupDelivery {
	s := streamOf(c.DB.Edit(key))
	g := s.Group(r.group)
	member, made := touchConsumer(c, key, g, r.consumer)
	deferred := c.Speaks.Writes(deferredPositionSince)
	d := groupDelivery{*r, c, key, s, g, member, g.Last, made && deferred}
	if made && r.noAck && !deferred {
		d.propagateConsumer()
	}
	return d
}

func (d *groupDelivery) propagateConsumer() {
	d.c.PropagateStrings("XGROUP", "CREATECONSUMER", string(d.key), d.g.Name, d.consumer.Name)
}

// finish must be called after the last entry.
func (d *groupDelivery) finish() {
	if d.unannounced && (d.opt.noAck || d.consumer.Pending() == 0) {
		d.propagateConsumer()
	}
}

// deliverNew replies with entries that the group has not received yet. The reply has n entries already; fresh returns the new number.
func (d *groupDelivery) deliverNew(n int) int {
	before := d.g.Last
	from, more := before.Next()
	for r := d.s.Range(from, stream.MaxID); more && (d.opt.count == 0 || int64(n) < d.opt.count) && r.Next(); n++ {
		if d.opt.claim {
			replyEntryWithStats(d.c, &r, 0, 0)
		} else {
			replyEntry(d.c, &r)
		}
		countingOf(d.c).Deliver(d.g, r.ID)
		if !d.opt.noAck {
			d.assign(r.ID, 1)
		}
	}
	if d.g.Last != before && (d.opt.noAck || d.c.Speaks.Behaves(propagateEntriesReadSince)) {
		propagateGroupPosition(d.c, d.key, d.g)
	}
	return n
}

// reclaim gives a pending entry to the consumer and replies with it. The entry must exist.
func (d *groupDelivery) reclaim(id stream.ID) {
	p, r := d.g.Find(id), d.s.Range(id, id)
	r.Next()
	replyEntryWithStats(d.c, &r, p.Idle(d.c.Now), p.Count)
	d.assign(id, p.Count+1)
}

// assign makes an entry pending for the consumer, with the number of its deliveries.
func (d *groupDelivery) assign(id stream.ID, count uint64) {
	p := d.g.Assign(id, d.consumer)
	p.Time, p.Count, d.consumer.Active = d.c.Now, count, d.c.Now
	last := d.g.Last
	if d.c.Speaks.Writes(deferredPositionSince) {
		last = d.start
	}
	propagateClaim(d.c, d.key, d.g.Name, last, id.Append(nil), p)
}

// replyEntryWithStats replies with an entry in the form of CLAIM, which adds how long it was idle and how often it was delivered before.
func replyEntryWithStats(c *command.Ctx, r *stream.Range, idle int64, deliveries uint64) {
	c.Array(4)
	replyIDAndFields(c, r)
	c.Int(idle)
	c.Int(int64(deliveries))
}

// replyHistory replies with the entries that were delivered to the consumer and not acknowledged.
func (d *groupDelivery) replyHistory(from stream.ID) {
	c := d.c
	mark, n := c.Defer(), 0
	d.g.Of(d.consumer)(from, stream.MaxID, func(id stream.ID, _ *stream.Pending) bool {
		if replyEntryByID(c, d.s, id) {
			p := d.g.Assign(id, d.consumer)
			p.Time = c.Now
			p.Count++
		} else { // it was deleted
			c.Array(2)
			replyID(c, id)
			c.NullArray()
		}
		n++
		return int64(n) != d.opt.count
	})
	c.PutArray(mark, n)
}
