package node

import (
	"redislab/node/command"
	"redislab/node/resp"
	"redislab/node/tracking"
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

func (s *trackingState) track(c *client, opts trackingOptions) {
	if c.tracking == nil {
		c.tracking = &trackingOptions{}
		s.clientCount++
	}
	if opts.bcast && len(opts.newPrefixes) == 0 {
		opts.newPrefixes = []string{""}
	}
	opts.prefixes, opts.cachingOverride = c.tracking.prefixes, c.tracking.cachingOverride
	for _, prefix := range opts.newPrefixes {
		s.prefixes.Add(prefix, c.id)
		opts.prefixes.Add(prefix)
	}
	opts.newPrefixes = nil
	*c.tracking = opts
	s.active = true
}

func (s *trackingState) untrack(c *client) {
	if c.tracking == nil {
		return
	}
	for prefix := range c.tracking.prefixes.All() {
		s.prefixes.Remove(prefix, c.id)
	}
	c.tracking = nil
	s.clientCount--
}

// recordReads records which keys a command has read.
func (s *trackingState) recordReads(c *client, spec *command.Spec, argv [][]byte) {
	k := c.tracking
	if k.bcast || k.optin && !k.cachingOverride || k.optout && k.cachingOverride || spec.Flags&command.PubSub != 0 {
		return
	}
	keys, _ := spec.Keys(argv)
	for _, key := range keys {
		s.readers.Add(argv[key.Pos], c.id)
	}
}

// invalidateKey reports a changed key: now to the clients that have read it, and at the end of the batch to those that track its prefix.
func (n *Node) invalidateKey(key []byte) {
	by := uint64(0)
	if n.currentClient != nil && n.currentClient.isExecuting() {
		by = n.currentClient.id
	}
	n.tracking.prefixes.RecordChange(key, by)
	n.invalidateReaders(key)
}

// invalidateReaders tells the clients that have read a key to forget it.
func (n *Node) invalidateReaders(key []byte) {
	readers := n.tracking.readers.Take(key)
	if len(readers) == 0 {
		return
	}
	list := resp.Writer{}
	list.Array(1)
	list.Bulk(key)
	for _, id := range readers {
		c := n.clients[id]
		if c != nil && c.tracking != nil && !c.tracking.bcast && !(c.tracking.noloop && c == n.currentClient) {
			n.sendOrDeferInvalidation(c, list.Buf)
		}
	}
}

// invalidateAll tells all clients that track to forget all keys.
func (n *Node) invalidateAll() {
	if !n.tracking.active {
		return
	}
	n.tracking.readers = tracking.Readers{}
	for _, c := range n.clients.sortedByID() {
		if c.tracking != nil {
			n.sendOrDeferInvalidation(c, nil)
		}
	}
}

// sendOrDeferInvalidation is sendInvalidation, except that the client whose command is running gets the reply first.
func (n *Node) sendOrDeferInvalidation(c *client, keys []byte) {
	if c == n.currentClient && c.isExecuting() {
		n.tracking.deferred = append(n.tracking.deferred, deferredInvalidation{c.tracking, keys})
		return
	}
	n.sendInvalidation(c, c.tracking, keys)
}

// isExecuting reports whether a command of the client has passed the checks and is running.
func (c *client) isExecuting() bool { return c.ctx.Argv != nil }

const invalidationChannel = "__redis__:invalidate"

// sendInvalidation sends a list of keys to the client, or to the client that it redirects to. keys is encoded; nil stands for all keys.
func (n *Node) sendInvalidation(c *client, opts *trackingOptions, keys []byte) {
	to := c
	if opts.redirectClientID != 0 {
		to = n.clients[opts.redirectClientID]
	}
	if to == nil {
		opts.redirectBroken = true
		sendRedirectBroken(c, opts.redirectClientID)
		return
	}
	if to.w.Proto < 3 && (opts.redirectClientID == 0 || n.pubsub.Count(to) == 0) {
		return // a RESP2 connection can only get replies and channel messages
	}
	if keys == nil {
		null := resp.Writer{Proto: c.w.Proto} // as in Redis: in the protocol of the client that tracks, not of the one that is told
		null.Null()
		keys = null.Buf
	}
	to.push(func(w *resp.Writer) {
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

func sendRedirectBroken(c *client, redirect uint64) {
	if c.w.Proto < 3 {
		return
	}
	c.push(func(w *resp.Writer) {
		w.Push(2)
		w.BulkString("tracking-redir-broken")
		w.Int(int64(redirect))
	})
}

// trackAfterCommand must run after each command and its reply. It sends what had to wait for the reply, and ends the effect of CLIENT CACHING.
func (n *Node) trackAfterCommand(c *client, argv [][]byte) {
	s := &n.tracking
	c.flushHeldPushes()
	n.sendDeferredInvalidations(c)
	s.active = s.clientCount > 0 || s.readers.Len() > 0 || s.clientsWithHeld > 0
	if c.tracking == nil || !c.tracking.cachingOverride || c.multi != nil || c.hasFlag(flagPaused) {
		return
	}
	if spec, _ := n.commandTable.Lookup(argv); spec == nil || spec.Parent != "client" {
		c.tracking.cachingOverride = false
	}
}

// sendDeferredInvalidations sends the invalidations that the client's own command has caused.
func (n *Node) sendDeferredInvalidations(c *client) {
	own := n.tracking.deferred
	n.tracking.deferred = nil
	for _, news := range own {
		n.sendInvalidation(c, news.opts, news.keys)
	}
}

// broadcastInvalidations tells the clients that track prefixes which keys a batch of commands has changed.
func (n *Node) broadcastInvalidations() {
	for _, news := range n.tracking.prefixes.TakeInvalidations() {
		all := encodeKeyList(news.Keys, 0)
		for _, id := range news.Clients {
			c, keys := n.clients[id], all
			if c.tracking.noloop {
				keys = encodeKeyList(news.Keys, id)
			}
			if keys != nil {
				n.sendInvalidation(c, c.tracking, keys)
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

// trimTrackingTable forgets keys until at most tracking-table-max-keys are left, as if they had changed. One call removes a limited number of keys;
// if that was not enough, the next call removes more.
func (n *Node) trimTrackingTable() {
	s, limit := &n.tracking, n.settings.maxTrackedKeys
	if s.clientCount == 0 || limit == 0 {
		return
	}
	for range 100 * (s.overLimitStreak + 1) {
		if s.readers.Len() <= limit {
			s.overLimitStreak = 0
			return
		}
		n.invalidateReaders([]byte(s.readers.RandomKey(n.rand)))
	}
	s.overLimitStreak++
}
