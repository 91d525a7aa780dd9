package data

import (
	"redislab/node/command"
	"redislab/node/store"
	"redislab/node/stream"
	"redislab/node/version"
)

// progressPropagated is the release since which XREADGROUP always propagates how many entries the group has read. Before, it does
// that only with NOACK.
const progressPropagated = version.Redis74 | version.Valkey80

// delivery is what XREADGROUP does with one stream.
type delivery struct {
	opt    readOptions
	c      *command.Ctx
	key    []byte
	s      store.Stream
	g      *stream.Group
	member *stream.Consumer
}

// join finds or creates the consumer. The stream and the group must exist.
func (r *readOptions) join(c *command.Ctx, key []byte) delivery {
	s := streamOf(c.DB.Edit(key))
	g := s.Group(r.group)
	member, made := consumer(c, key, g, r.member)
	if made && r.noAck {
		c.PropagateStrings("XGROUP", "CREATECONSUMER", string(key), g.Name, member.Name)
	}
	return delivery{*r, c, key, s, g, member}
}

// fresh replies with entries that the group has not received yet. The reply has n entries already; fresh returns the new number.
func (d *delivery) fresh(n int) int {
	before := d.g.Last
	from, more := before.Next()
	for r := d.s.Range(from, stream.MaxID); more && (d.opt.count == 0 || int64(n) < d.opt.count) && r.Next(); n++ {
		if d.opt.claim {
			entryWithPast(d.c, &r, 0, 0)
		} else {
			entry(d.c, &r)
		}
		d.g.Deliver(r.ID)
		if !d.opt.noAck {
			d.assign(r.ID, 1)
		}
	}
	if d.g.Last != before && (d.opt.noAck || d.c.Speaks.Behaves(progressPropagated)) {
		propagateGroup(d.c, d.key, d.g)
	}
	return n
}

// reclaim gives a pending entry to the consumer and replies with it. The entry must exist.
func (d *delivery) reclaim(id stream.ID) {
	p, r := d.g.Find(id), d.s.Range(id, id)
	r.Next()
	entryWithPast(d.c, &r, p.Idle(d.c.Now), p.Count)
	d.assign(id, p.Count+1)
}

// assign makes an entry pending for the consumer, with the number of its deliveries.
func (d *delivery) assign(id stream.ID, count uint64) {
	p := d.g.Assign(id, d.member)
	p.Time, p.Count, d.member.Active = d.c.Now, count, d.c.Now
	propagateClaim(d.c, d.key, d.g, id.Append(nil), p)
}

// entryWithPast replies with an entry in the form of CLAIM, which adds how long it was idle and how often it was delivered before.
func entryWithPast(c *command.Ctx, r *stream.Range, idle int64, deliveries uint64) {
	c.Array(4)
	idAndFields(c, r)
	c.Int(idle)
	c.Int(int64(deliveries))
}

// history replies with the entries that were delivered to the consumer and not acknowledged.
func (d *delivery) history(from stream.ID) {
	c := d.c
	mark, n := c.Defer(), 0
	d.g.Of(d.member)(from, stream.MaxID, func(id stream.ID, _ *stream.Pending) bool {
		if entryOf(c, d.s, id) {
			p := d.g.Assign(id, d.member)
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
