package data

import (
	"math"

	"redislab/node/engine/command"
	"redislab/node/engine/store"
	"redislab/node/engine/stream"
	"redislab/node/resp"
)

// streamClaim is an XCLAIM or XAUTOCLAIM, which gives entries to another consumer.
type streamClaim struct {
	c            *command.Ctx
	key          []byte
	s            store.Stream
	g            *stream.Group
	consumerName []byte
	consumer     *stream.Consumer // before Redis 7.2, nil until it gets an entry

	minIdle       int64 // entries that were delivered less than this many milliseconds ago stay where they are
	deliveredAt   int64 // the new time of delivery
	deliveryCount int64 // the new number of deliveries, -1 for one more
	justID        bool
	force         bool // also claim entries that no consumer has received
}

// findGroup finds the group. If there is none, it replies with an error and returns false.
func (cl *streamClaim) findGroup(c *command.Ctx) (ok bool) {
	cl.c, cl.key, cl.consumerName = c, c.Argv[1], c.Argv[3]
	s, found, ok := lookupWriteCountedAsRead(c, cl.key)
	if !ok {
		return false
	}
	if found {
		cl.s, cl.g = s, s.Group(c.Argv[2])
	}
	if cl.g == nil {
		c.Error(command.NoKeyOrGroup(cl.key, c.Argv[2]))
	}
	return cl.g != nil
}

// begin must be called when the arguments are known to be valid.
func (cl *streamClaim) begin() {
	if cl.c.Speaks.Behaves(activeTimeSince) {
		cl.consumer, _ = touchConsumer(cl.c, cl.key, cl.g, cl.consumerName)
	}
}

// claimEntry gives an entry to the consumer and replies with it. forgotten means that the entry has been deleted and is no longer
// pending. text is the ID as it is propagated.
func (cl *streamClaim) claimEntry(id stream.ID, text []byte) (taken, forgotten bool) {
	c, g, p := cl.c, cl.g, cl.g.Find(id)
	switch {
	case !cl.s.Has(id):
		if p != nil {
			propagateClaim(c, cl.key, g.Name, g.Last, text, p)
			g.Ack(id)
			c.Dirty++
		}
		return false, p != nil
	case p == nil && !cl.force, p != nil && cl.minIdle > 0 && c.Now-p.Time < cl.minIdle:
		return false, false
	}
	if cl.consumer == nil {
		cl.consumer, _ = touchConsumer(c, cl.key, g, cl.consumerName)
	}
	isNew := p == nil
	p = g.Assign(id, cl.consumer)
	if isNew {
		p.Count = 1
	}
	p.Time, cl.consumer.Active = cl.deliveredAt, c.Now
	if cl.deliveryCount >= 0 {
		p.Count = uint64(cl.deliveryCount)
	} else if !cl.justID {
		p.Count++
	}
	if cl.justID {
		replyID(c, id)
	} else {
		replyEntryByID(c, cl.s, id)
	}
	propagateClaim(c, cl.key, g.Name, g.Last, text, p)
	signalPending(c, cl.key, g)
	c.Dirty++
	return true, false
}

func xclaim(c *command.Ctx) {
	var cl streamClaim
	if !cl.findGroup(c) {
		return
	}
	var ok bool
	if cl.minIdle, ok = intArgWithError(c, 4, command.ErrClaimMinIdle); !ok {
		return
	}
	var ids []stream.ID
	i := 5
	for ; i < len(c.Argv); i++ {
		id, ok := parseID(c.Argv[i])
		if !ok {
			break
		}
		ids = append(ids, id)
	}
	last, ok := cl.parseOptions(i)
	if !ok {
		return
	}
	cl.begin()
	moved := cl.g.Last.Before(last)
	if moved {
		cl.g.Last = last
	}
	mark, n := c.Defer(), 0
	for i, id := range ids {
		taken, forgotten := cl.claimEntry(id, c.Argv[5+i])
		if taken {
			n++
		}
		moved = moved && !taken && !forgotten // propagateClaim has propagated the last ID too
	}
	if moved {
		propagateGroupPosition(c, cl.key, cl.g)
		c.Dirty++
	}
	c.PutArray(mark, n)
	c.NoPropagate = len(c.Replaced) == 0
}

// parseOptions reads the options of XCLAIM from argument i on. last is the ID of LASTID.
func (cl *streamClaim) parseOptions(i int) (last stream.ID, ok bool) {
	c := cl.c
	number := func(text string) (n int64, ok bool) {
		i++
		return intArgWithError(c, i, text)
	}
	cl.deliveredAt, cl.deliveryCount = -1, -1
	for ok = true; i < len(c.Argv) && ok; i++ {
		switch a, more := c.Argv[i], i+1 < len(c.Argv); {
		case isWord(a, "force"):
			cl.force = true
		case isWord(a, "justid"):
			cl.justID = true
		case more && isWord(a, "idle"):
			cl.deliveredAt, ok = number(command.ErrClaimIdle)
			cl.deliveredAt = c.Now - cl.deliveredAt
		case more && isWord(a, "time"):
			cl.deliveredAt, ok = number(command.ErrClaimTime)
		case more && isWord(a, "retrycount"):
			cl.deliveryCount, ok = number(command.ErrClaimRetryCount)
		case more && isWord(a, "lastid"):
			i++
			last, ok = streamIDArg(c, c.Argv[i])
		default:
			c.Error(command.NoClaimOption(a))
			return last, false
		}
	}
	if cl.deliveredAt < 0 || cl.deliveredAt > c.Now {
		cl.deliveredAt = c.Now
	}
	return last, ok
}

// maxClaimCount is the largest COUNT of XAUTOCLAIM. autoclaimAttemptsFactor is how many entries are examined for each one requested.
const (
	maxClaimCount           = math.MaxInt64 / 16
	autoclaimAttemptsFactor = 10
)

func xautoclaim(c *command.Ctx) {
	cl := streamClaim{deliveredAt: c.Now, deliveryCount: -1}
	var ok bool
	if cl.minIdle, ok = intArgWithError(c, 4, command.ErrAutoClaimIdle); !ok {
		return
	}
	from, ok := parseRangeStartID(c, c.Argv[5])
	if !ok {
		return
	}
	count := int64(100)
	for i := 6; i < len(c.Argv); i++ {
		switch {
		case i+1 < len(c.Argv) && isWord(c.Argv[i], "count"):
			i++
			if count, ok = intArgInRange(c, i, 1, maxClaimCount, command.ErrCountPositive); !ok {
				return
			}
		case isWord(c.Argv[i], "justid"):
			cl.justID = true
		default:
			c.Error(command.ErrSyntax)
			return
		}
	}
	if cl.findGroup(c) {
		cl.begin()
		cl.claimFrom(from, count)
	}
}

// claimFrom takes up to count entries from an ID on. It replies with the ID to continue from, the entries taken and the IDs
// forgotten.
func (cl *streamClaim) claimFrom(from stream.ID, count int64) {
	c := cl.c
	attempts := count * autoclaimAttemptsFactor
	var next stream.ID // 0-0 means that there is nothing more
	var forgotten []stream.ID
	reply, entries, n := c.Writer, &resp.Writer{Proto: c.Proto}, 0
	c.Writer = entries // next precedes them in the reply, but is known only afterwards
	cl.g.Between(from, stream.MaxID, func(id stream.ID, _ *stream.Pending) bool {
		if attempts == 0 || count == 0 {
			next = id
			return false
		}
		attempts--
		taken, gone := cl.claimEntry(id, id.Append(nil))
		if taken {
			n++
		}
		if gone {
			forgotten = append(forgotten, id)
		}
		if taken || gone {
			count--
		}
		return true
	})
	c.Writer = reply
	c.Array(3)
	replyID(c, next)
	c.Array(n)
	c.Raw(entries.Buf)
	c.Array(len(forgotten))
	for _, id := range forgotten {
		replyID(c, id)
	}
	c.NoPropagate = len(c.Replaced) == 0
}
