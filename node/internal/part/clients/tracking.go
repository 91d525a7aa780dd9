package clients

import (
	"redislab/node/engine/command"
	"redislab/node/internal/part/clients/tracking"
	"redislab/node/resp"
)

// Client-side caching: clients with CLIENT TRACKING keep copies of what they read, and the node tells them when a key changes. Package
// tracking knows which clients to tell; this file decides when and how.

// trackingOptions holds the tracking options of a client.
type trackingOptions struct {
	redirectClientID uint64 // the client that gets the messages instead, 0 for none
	redirectBroken   bool   // … and had gone when there was a message

	optin, optout, noloop bool

	cachingOverride bool // CLIENT CACHING: the next command is the exception
	bcast           bool
	newPrefixes     []string // prefixes that the current command adds
	prefixes        tracking.PrefixSet
}

// trackingState is the node's part of client-side caching.
type trackingState struct {
	active          bool // false while there is nothing to do: no client tracks, no key is remembered, and no message is held
	clientCount     int  // number of clients that track
	readers         tracking.Readers
	prefixes        tracking.Prefixes
	deferred        []deferredInvalidation // messages for the client whose command is running: its reply comes first
	clientsWithHeld int                    // number of clients with messages that push has held back
	overLimitStreak int                    // how many commands in a row have found the table too large
}

// deferredInvalidation is a message that waits for the reply to the client's own command. keys is an encoded list, nil for all keys.
type deferredInvalidation struct {
	opts *trackingOptions
	keys []byte
}

func (s *trackingState) track(c *Client, opts trackingOptions) {
	if c.Tracking == nil {
		c.Tracking = &trackingOptions{}
		s.clientCount++
	}
	if opts.bcast && len(opts.newPrefixes) == 0 {
		opts.newPrefixes = []string{""}
	}
	opts.prefixes, opts.cachingOverride = c.Tracking.prefixes, c.Tracking.cachingOverride
	for _, prefix := range opts.newPrefixes {
		s.prefixes.Add(prefix, c.ID)
		opts.prefixes.Add(prefix)
	}
	opts.newPrefixes = nil
	*c.Tracking = opts
	s.active = true
}

func (s *trackingState) untrack(c *Client) {
	if c.Tracking == nil {
		return
	}
	for prefix := range c.Tracking.prefixes.All() {
		s.prefixes.Remove(prefix, c.ID)
	}
	c.Tracking = nil
	s.clientCount--
}

// RecordReads records which keys a command has read.
func (c *Client) RecordReads(spec *command.Spec, argv [][]byte) {
	s, k := &c.reg.tracking, c.Tracking
	if k.bcast || k.optin && !k.cachingOverride || k.optout && k.cachingOverride || spec.Flags&command.PubSub != 0 {
		return
	}
	keys, _ := spec.Keys(argv)
	for _, key := range keys {
		s.readers.Add(argv[key.Pos], c.ID)
	}
}

// invalidateKey reports a changed key: now to the clients that have read it, and at the end of the batch to those that track its prefix.
func (reg *Registry) invalidateKey(key []byte) {
	by := uint64(0)
	if reg.Current != nil && reg.Current.isExecuting() {
		by = reg.Current.ID
	}
	reg.tracking.prefixes.RecordChange(key, by)
	reg.invalidateReaders(key)
}

// invalidateReaders tells the clients that have read a key to forget it.
func (reg *Registry) invalidateReaders(key []byte) {
	readers := reg.tracking.readers.Take(key)
	if len(readers) == 0 {
		return
	}
	list := resp.Writer{}
	list.Array(1)
	list.Bulk(key)
	for _, id := range readers {
		c := reg.clients[id]
		if c != nil && c.Tracking != nil && !c.Tracking.bcast && !(c.Tracking.noloop && c == reg.Current) {
			reg.sendOrDeferInvalidation(c, list.Buf)
		}
	}
}

// InvalidateAll tells all clients that track to forget all keys.
func (reg *Registry) InvalidateAll() {
	if !reg.tracking.active {
		return
	}
	reg.tracking.readers = tracking.Readers{}
	for _, c := range reg.clients.sortedByID() {
		if c.Tracking != nil {
			reg.sendOrDeferInvalidation(c, nil)
		}
	}
}

// sendOrDeferInvalidation is sendInvalidation, except that the client whose command is running gets the reply first.
func (reg *Registry) sendOrDeferInvalidation(c *Client, keys []byte) {
	if c == reg.Current && c.isExecuting() {
		reg.tracking.deferred = append(reg.tracking.deferred, deferredInvalidation{c.Tracking, keys})
		return
	}
	reg.sendInvalidation(c, c.Tracking, keys)
}

// isExecuting reports whether a command of the client has passed the checks and is running.
func (c *Client) isExecuting() bool { return c.Ctx.Argv != nil }

const invalidationChannel = "__redis__:invalidate"

// sendInvalidation sends a list of keys to the client, or to the client that it redirects to. keys is encoded; nil stands for all keys.
func (reg *Registry) sendInvalidation(c *Client, opts *trackingOptions, keys []byte) {
	to := c
	if opts.redirectClientID != 0 {
		to = reg.clients[opts.redirectClientID]
	}
	if to == nil {
		opts.redirectBroken = true
		sendRedirectBroken(c, opts.redirectClientID)
		return
	}
	if to.W.Proto < 3 && (opts.redirectClientID == 0 || reg.PubSub.Count(to) == 0) {
		return // a RESP2 connection can only get replies and channel messages
	}
	if keys == nil {
		null := resp.Writer{Proto: c.W.Proto} // as in Redis: in the protocol of the client that tracks, not of the one that is told
		null.Null()
		keys = null.Buf
	}
	to.Push(func(w *resp.Writer) {
		if w.Proto >= 3 {
			w.Push(2)
			w.BulkString("invalidate")
		} else {
			w.Push(3)
			w.BulkString("message")
			w.BulkString(invalidationChannel)
		}
		w.Raw(keys)
	})
}

func sendRedirectBroken(c *Client, redirect uint64) {
	if c.W.Proto < 3 {
		return
	}
	c.Push(func(w *resp.Writer) {
		w.Push(2)
		w.BulkString("tracking-redir-broken")
		w.Int(int64(redirect))
	})
}

// TrackAfterCommand must run after each command and its reply. It sends what had to wait for the reply, and ends the effect of CLIENT CACHING.
func (reg *Registry) TrackAfterCommand(c *Client, argv [][]byte) {
	s := &reg.tracking
	c.FlushHeldPushes()
	reg.SendDeferredInvalidations(c)
	s.active = s.clientCount > 0 || s.readers.Len() > 0 || s.clientsWithHeld > 0
	if c.Tracking == nil || !c.Tracking.cachingOverride || c.Multi != nil || c.HasFlag(FlagPaused) {
		return
	}
	if spec, _ := reg.Commands.Lookup(argv); spec == nil || spec.Parent != "client" {
		c.Tracking.cachingOverride = false
	}
}

// SendDeferredInvalidations sends the invalidations that the client's own command has caused.
func (reg *Registry) SendDeferredInvalidations(c *Client) {
	own := reg.tracking.deferred
	reg.tracking.deferred = nil
	for _, news := range own {
		reg.sendInvalidation(c, news.opts, news.keys)
	}
}

// BroadcastInvalidations tells the clients that track prefixes which keys a batch of commands has changed.
func (reg *Registry) BroadcastInvalidations() {
	for _, news := range reg.tracking.prefixes.TakeInvalidations() {
		all := encodeKeyList(news.Keys, 0)
		for _, id := range news.Clients {
			c, keys := reg.clients[id], all
			if c.Tracking.noloop {
				keys = encodeKeyList(news.Keys, id)
			}
			if keys != nil {
				reg.sendInvalidation(c, c.Tracking, keys)
			}
		}
	}
}

// encodeKeyList encodes the keys that clients other than except have changed, or returns nil if there are none. If except is 0, it encodes all keys.
func encodeKeyList(changes []tracking.Change, except uint64) []byte {
	w, count := resp.Writer{}, 0
	for _, change := range changes {
		if except == 0 || change.By != except {
			count++
		}
	}
	if count == 0 {
		return nil
	}
	w.Array(count)
	for _, change := range changes {
		if except == 0 || change.By != except {
			w.BulkString(change.Key)
		}
	}
	return w.Buf
}

// TrimTrackingTable forgets keys until at most tracking-table-max-keys are left, as if they had changed. One call removes a limited number of keys;
// if that was not enough, the next call removes more.
func (reg *Registry) TrimTrackingTable() {
	s, limit := &reg.tracking, reg.Settings.MaxTrackedKeys
	if s.clientCount == 0 || limit == 0 {
		return
	}
	for range 100 * (s.overLimitStreak + 1) {
		if s.readers.Len() <= limit {
			s.overLimitStreak = 0
			return
		}
		reg.invalidateReaders([]byte(s.readers.RandomKey(reg.Rand)))
	}
	s.overLimitStreak++
}

// TrackExpiry records that nobody has changed a key, so that NOLOOP doesn't hide its expiry from the client that came across it.
func (reg *Registry) TrackExpiry(key []byte) {
	if reg.tracking.active {
		reg.tracking.prefixes.RecordChange(key, 0)
	}
}

// IsTracking reports whether TrackAfterCommand and TrimTrackingTable have anything to do.
func (reg *Registry) IsTracking() bool { return reg.tracking.active }

// TrackedKeys returns the tracking table, for its figures.
func (reg *Registry) TrackedKeys() *tracking.Readers { return &reg.tracking.readers }

// TrackedPrefixes returns the number of prefixes that clients follow with BCAST.
func (reg *Registry) TrackedPrefixes() int { return reg.tracking.prefixes.Len() }
