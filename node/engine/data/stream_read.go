package data

import (
	"math"
	"time"

	"redislab/node/engine/command"
	"redislab/node/engine/store"
	"redislab/node/engine/stream"
	"redislab/node/redis/version"
)

const (
	xreadLastEntrySince = version.Redis74 | version.Valkey80 // XREAD takes "+" for the last entry
	blockInScriptsSince = version.Redis74 | version.Valkey80 // scripts may say BLOCK, although they never wait

	historyNotDirtySince = version.Redis74 // reading pending entries again does not count as a change of the data set
)

// xreadOptions are the arguments of XREAD and XREADGROUP.
type xreadOptions struct {
	isReadGroup bool // XREADGROUP
	group       []byte
	consumer    []byte
	noAck       bool
	claim       bool
	minIdle     int64 // of CLAIM, in milliseconds
	count       int64
	block       bool
	timeout     time.Duration
	keys        [][]byte
	afterIDs    []stream.ID // undeliveredID for ">"
}

// undeliveredID stands for ">": entries that no consumer of the group has received.
var undeliveredID = stream.MaxID

// xread implements XREAD and XREADGROUP. before is nil unless the command has waited. It then has the IDs of the first run, so that
// "$" keeps its meaning.
func xread(c *command.Ctx, grouped bool, before []stream.ID) {
	opt, ids, ok := parseXreadOptions(c, grouped)
	if !ok || !opt.resolveStartIDs(c, ids, before) {
		return
	}
	mark, served := c.Defer(), 0
	for i, key := range opt.keys {
		if o := c.DB.Get(key); o != nil && opt.replyIfAvailable(c, key, streamOf(o), opt.afterIDs[i]) {
			served++
		}
	}
	c.NoPropagate = len(c.Replaced) == 0
	switch {
	case served > 0 && c.Proto >= 3:
		c.PutMap(mark, served)
	case served > 0:
		c.PutArray(mark, served)
	case opt.block && c.CanBlock:
		opt.blockClient(c)
	default:
		c.NullArray()
	}
}

func parseXreadOptions(c *command.Ctx, grouped bool) (opt xreadOptions, ids [][]byte, ok bool) {
	opt.isReadGroup, ok = grouped, true
	for i := 1; i < len(c.Argv) && ok; i++ {
		if i+1 < len(c.Argv) && isWord(c.Argv[i], "streams") {
			ids, ok = opt.parseStreams(c, c.Argv[i+1:])
			return opt, ids, ok
		}
		i, ok = opt.parseOption(c, i)
	}
	if ok {
		c.Error(command.ErrSyntax)
	}
	return opt, nil, false
}

// parseOption reads the option at argument i, and returns the index of its last argument.
func (r *xreadOptions) parseOption(c *command.Ctx, i int) (last int, ok bool) {
	switch a, more := c.Argv[i], len(c.Argv)-i-1; {
	case more >= 1 && isWord(a, "block") && c.Scripted && !c.Speaks.Offers(blockInScriptsSince):
		c.Error(command.NoBlockScripted(c.Argv[0]))
	case more >= 1 && isWord(a, "block"):
		r.block = true
		r.timeout, ok = millisArg(c, i+1)
	case more >= 1 && isWord(a, "count"):
		r.count, ok = intArg(c, i+1)
		r.count = max(r.count, 0)
	case more >= 1 && isWord(a, "claim") && r.isReadGroup && c.Speaks.Offers(command.ReadGroupClaim):
		r.claim = true
		if r.minIdle, ok = intArgWithError(c, i+1, command.ErrReadMinIdle); ok && r.minIdle < 0 {
			c.Error(command.ErrReadMinIdleNegative)
			return i, false
		}
	case more >= 1 && isWord(a, "claim") && c.Speaks.Behaves(command.ReadGroupClaim):
		c.Error(command.ErrReadClaim)
	case !r.isReadGroup && more >= 2 && isWord(a, "group"):
		c.Error(command.ErrReadGroup)
	case !r.isReadGroup && isWord(a, "noack"):
		c.Error(command.ErrReadNoAck)
	case more >= 2 && isWord(a, "group"):
		r.group, r.consumer = c.Argv[i+1], c.Argv[i+2]
		return i + 2, true
	case isWord(a, "noack"):
		r.noAck = true
		return i, true
	default:
		c.Error(command.ErrSyntax)
	}
	return i + 1, ok
}

// parseStreams splits what follows STREAMS into keys and IDs.
func (r *xreadOptions) parseStreams(c *command.Ctx, rest [][]byte) (ids [][]byte, ok bool) {
	switch odd := len(rest)%2 != 0; {
	case odd && !c.Speaks.Behaves(version.Redis72):
		c.Error(command.ErrReadUnbalanced)
	case odd && r.isReadGroup:
		c.Error(command.ErrReadGroupUnbalanced)
	case odd && c.Speaks.Behaves(version.Redis88):
		c.Error(command.ErrXReadUnbalanced88)
	case odd:
		c.Error(command.ErrXReadUnbalanced)
	case r.isReadGroup && r.group == nil:
		c.Error(command.ErrReadNoGroup)
	default:
		r.keys = rest[:len(rest)/2]
		return rest[len(rest)/2:], true
	}
	return nil, false
}

// millisArg reads a timeout in milliseconds.
func millisArg(c *command.Ctx, i int) (d time.Duration, ok bool) {
	ms, ok := intArgWithError(c, i, command.ErrTimeoutInt)
	switch {
	case !ok:
		return 0, false
	case ms < 0:
		c.Error(command.ErrTimeoutNegative)
		return 0, false
	case ms > math.MaxInt64-c.Now && isStrictSince(c, version.Redis72):
		c.Error(command.ErrTimeoutTooLong)
		return 0, false
	case ms > math.MaxInt64/int64(time.Millisecond):
		return 0, true // longer than time.Duration can express: wait forever
	}
	return time.Duration(ms) * time.Millisecond, true
}

// resolveStartIDs checks all streams and finds the IDs after which to read. It returns false if it has replied with an error.
func (r *xreadOptions) resolveStartIDs(c *command.Ctx, ids [][]byte, before []stream.ID) bool {
	r.afterIDs = make([]stream.ID, len(ids))
	for i, arg := range ids {
		o, ok := lookupRead(c, r.keys[i], store.KindStream)
		if !ok {
			return false
		}
		if r.isReadGroup && (o == nil || streamOf(o).Group(r.group) == nil) {
			c.Error(command.NoGroupReading(r.keys[i], r.group))
			return false
		}
		if before != nil && isWord(arg, "$") {
			r.afterIDs[i] = before[i]
		} else if r.afterIDs[i], ok = r.idAfter(c, arg, o); !ok {
			return false
		}
	}
	return true
}

// idAfter reads the ID for a stream, which is nil if it does not exist. ok is false if idAfter has replied with an error.
func (r *xreadOptions) idAfter(c *command.Ctx, arg []byte, o *store.Object) (id stream.ID, ok bool) {
	last, fresh, newest := isWord(arg, "$"), isWord(arg, ">"), isWord(arg, "+") && c.Speaks.Offers(xreadLastEntrySince)
	switch {
	case last && r.isReadGroup:
		c.Error(command.ErrReadDollar)
	case newest && r.isReadGroup:
		c.Error(command.ErrReadPlus)
	case fresh && !r.isReadGroup:
		c.Error(command.ErrReadGreater)
	case fresh:
		return undeliveredID, true
	case !last && !newest:
		return streamIDArg(c, arg)
	case o == nil, newest && streamOf(o).Len() == 0 && c.Speaks.Behaves(version.Valkey91|version.Redis88):
		return id, true
	case last:
		return streamOf(o).Last, true
	case c.Speaks.Behaves(version.Redis88):
		id, _ = streamOf(o).Newest().Prev()
		return id, true
	default: // as in Redis 7.4, this finds nothing if the entry with the last ID has been deleted
		if id, ok = streamOf(o).Last.Prev(); !ok {
			c.Error(command.ErrReadNoLast)
		}
	}
	return id, ok
}

// replyIfAvailable replies with the entries of one stream, and reports whether there was anything to reply.
func (r *xreadOptions) replyIfAvailable(c *command.Ctx, key []byte, s store.Stream, after stream.ID) bool {
	from, history := after, r.isReadGroup && after != undeliveredID
	var idle []stream.ID
	if r.isReadGroup && !history {
		g := s.Group(r.group)
		from = g.Last
		if r.claim {
			idle = g.Idle(c.Now, r.minIdle, r.count)
		}
	}
	if history || len(idle) > 0 || s.Len() > 0 && from.Before(s.Newest()) {
		r.replyStream(c, key, s, after, idle)
		return true
	}
	if r.isReadGroup && c.Speaks.Behaves(activeTimeSince) {
		d := r.newDelivery(c, key)
		d.finish()
	}
	return false
}

// replyStream replies with the entries of one stream. idle are the pending entries that CLAIM takes over.
func (r *xreadOptions) replyStream(c *command.Ctx, key []byte, s store.Stream, after stream.ID, idle []stream.ID) {
	if c.Proto < 3 {
		c.Array(2)
	}
	c.Bulk(key)
	from, _ := after.Next()
	if !r.isReadGroup {
		replyEntries(c, s.Range(from, stream.MaxID), r.count)
		return
	}
	d := r.newDelivery(c, key)
	defer d.finish()
	if after == undeliveredID || !c.Speaks.Behaves(historyNotDirtySince) {
		c.Dirty++
	}
	if after != undeliveredID {
		d.replyHistory(from)
		return
	}
	mark := c.Defer()
	for _, id := range idle {
		d.reclaim(id)
	}
	c.PutArray(mark, d.deliverNew(len(idle)))
	signalPending(c, key, d.g)
}
