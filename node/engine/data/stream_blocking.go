package data

import (
	"math"
	"slices"
	"time"

	"redislab/node/engine/command"
	"redislab/node/engine/store"
	"redislab/node/engine/stream"
	"redislab/node/redis/version"
)

// rerunReadSince is the release since which a blocked XREAD or XREADGROUP runs again as a whole. Before, it is served from the one
// stream that became ready.
const rerunReadSince = version.Redis72

// blockClient blocks the client until one of the streams has more.
func (r *xreadOptions) blockClient(c *command.Ctx) {
	b := command.Block{Keys: make([]string, len(r.keys)), Kind: store.KindStream, Timeout: r.timeout, OnExpiry: replyNullArray}
	for i, key := range r.keys {
		b.Keys[i] = string(key)
	}
	if r.claim {
		b.Recheck = r.timeUntilClaimable(c)
	}
	if c.Speaks.Behaves(rerunReadSince) {
		b.Serve = rerunHandler(r.isReadGroup, r.afterIDs)
	} else {
		b.Serve = r.redis70Handler(b.Keys)
	}
	c.Wait(b)
}

// rerunHandler returns the Serve function that runs the command again. A consumer also does that when its stream is gone, to get the
// error. before has the IDs of the first run.
func rerunHandler(grouped bool, before []stream.ID) func(string, *store.Object) command.Handler {
	again := func(c *command.Ctx) { xread(c, grouped, before) }
	return func(_ string, o *store.Object) command.Handler {
		if grouped || o != nil && o.Kind() == store.KindStream {
			return again
		}
		return nil
	}
}

// timeUntilClaimable returns how long it takes until CLAIM can take the next pending entry, or 0 if there is none to wait for. It also asks
// the groups for a signal when that time may change.
func (r *xreadOptions) timeUntilClaimable(c *command.Ctx) time.Duration {
	var soonest int64
	for _, key := range r.keys {
		g := streamOf(c.DB.Edit(key)).Group(r.group)
		g.Awaited = true
		if left := g.UntilIdle(c.Now, r.minIdle); left > 0 && (soonest == 0 || left < soonest) {
			soonest = left
		}
	}
	return time.Duration(min(soonest, math.MaxInt64/int64(time.Millisecond))) * time.Millisecond
}

// signalPending must be called after a group got pending entries, or their times changed.
func signalPending(c *command.Ctx, key []byte, g *stream.Group) {
	if g.Awaited {
		c.DB.Grown(string(key), store.KindStream)
	}
}

// defaultCountAfterBlock is Redis 7.0's largest number of entries for a client that has waited and gave no COUNT.
const defaultCountAfterBlock = 1000

// redis70Handler returns the Serve function of Redis 7.0.
func (r *xreadOptions) redis70Handler(names []string) func(string, *store.Object) command.Handler {
	own := *r
	own.keys, own.group, own.consumer = nil, slices.Clone(r.group), slices.Clone(r.consumer)
	if own.count == 0 {
		own.count = defaultCountAfterBlock
	}
	return func(key string, o *store.Object) command.Handler {
		return own.readyReply(key, o, own.afterIDs[slices.Index(names, key)])
	}
}

// readyReply returns the function that replies to a client that has waited, nil if the client must keep waiting. As in Redis the
// newest ID counts, even if its entry has been deleted: the client then gets no entries.
func (r *xreadOptions) readyReply(key string, o *store.Object, after stream.ID) command.Handler {
	if o == nil || o.Kind() != store.KindStream {
		if r.isReadGroup {
			return func(c *command.Ctx) { c.Error(command.ErrStreamGone) }
		}
		return nil
	}
	s, last := streamOf(o), after
	if r.isReadGroup {
		g := s.Group(r.group)
		if g == nil {
			return func(c *command.Ctx) { c.Error(command.ErrGroupGone) }
		}
		last = g.Last
	}
	if !last.Before(s.Last) {
		return nil
	}
	return func(c *command.Ctx) {
		if c.Proto >= 3 {
			c.Map(1)
		} else {
			c.Array(1)
		}
		r.replyStream(c, []byte(key), s, after, nil)
		c.NoPropagate = len(c.Replaced) == 0
	}
}
