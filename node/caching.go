package node

import (
	"redislab/node/command"
	"redislab/node/resp"
	"redislab/node/tracking"
)

// Client-side caching: clients with CLIENT TRACKING keep copies of what they read, and the node tells them when a key changes. Package
// tracking knows which clients to tell; this file decides when and how.

// caching holds the tracking options of a client.
type caching struct {
	redirect uint64 // the client that gets the messages instead, 0 for none
	broken   bool   // … and had gone when there was a message

	optin, optout, noloop bool

	once     bool // CLIENT CACHING: the next command is the exception
	bcast    bool
	more     []string // prefixes that the current command adds
	prefixes tracking.Names
}

// cachingState is the node's part of client-side caching.
type cachingState struct {
	on       bool // false while there is nothing to do: no client tracks, no key is remembered, and no message is held
	clients  int  // number of clients that track
	readers  tracking.Readers
	prefixes tracking.Prefixes
	own      []ownMessage // messages for the client whose command is running: its reply comes first
	holding  int          // number of clients with messages that push has held back
	excess   int          // how many commands in a row have found the table too large
}

// ownMessage is a message that waits for the reply to the client's own command. keys is an encoded list, nil for all keys.
type ownMessage struct {
	wish *caching
	keys []byte
}

func (s *cachingState) track(c *client, wish caching) {
	if c.caching == nil {
		c.caching = &caching{}
		s.clients++
	}
	if wish.bcast && len(wish.more) == 0 {
		wish.more = []string{""}
	}
	wish.prefixes, wish.once = c.caching.prefixes, c.caching.once
	for _, prefix := range wish.more {
		s.prefixes.Add(prefix, c.id)
		wish.prefixes.Add(prefix)
	}
	wish.more = nil
	*c.caching = wish
	s.on = true
}

func (s *cachingState) untrack(c *client) {
	if c.caching == nil {
		return
	}
	for prefix := range c.caching.prefixes.All() {
		s.prefixes.Remove(prefix, c.id)
	}
	c.caching = nil
	s.clients--
}

// remember records which keys a command has read.
func (s *cachingState) remember(c *client, spec *command.Spec, argv [][]byte) {
	k := c.caching
	if k.bcast || k.optin && !k.once || k.optout && k.once || spec.Flags&command.PubSub != 0 {
		return
	}
	keys, _ := spec.Keys(argv)
	for _, key := range keys {
		s.readers.Add(argv[key.Pos], c.id)
	}
}

// invalidate reports a changed key: now to the clients that have read it, and at the end of the batch to those that track its prefix.
func (n *Node) invalidate(key []byte) {
	by := uint64(0)
	if n.current != nil && n.current.executing() {
		by = n.current.id
	}
	n.caching.prefixes.Changed(key, by)
	n.forgetReaders(key)
}

// forgetReaders tells the clients that have read a key to forget it.
func (n *Node) forgetReaders(key []byte) {
	readers := n.caching.readers.Take(key)
	if len(readers) == 0 {
		return
	}
	list := resp.Writer{}
	list.Array(1)
	list.Bulk(key)
	for _, id := range readers {
		c := n.clients[id]
		if c != nil && c.caching != nil && !c.caching.bcast && !(c.caching.noloop && c == n.current) {
			n.tellInTurn(c, list.Buf)
		}
	}
}

// forgetAll tells all clients that track to forget all keys.
func (n *Node) forgetAll() {
	if !n.caching.on {
		return
	}
	n.caching.readers = tracking.Readers{}
	for _, c := range n.clients.byID() {
		if c.caching != nil {
			n.tellInTurn(c, nil)
		}
	}
}

// tellInTurn is tell, except that the client whose command is running gets the reply first.
func (n *Node) tellInTurn(c *client, keys []byte) {
	if c == n.current && c.executing() {
		n.caching.own = append(n.caching.own, ownMessage{c.caching, keys})
		return
	}
	n.tell(c, c.caching, keys)
}

// executing reports whether a command of the client has passed the gates and is running.
func (c *client) executing() bool { return c.ctx.Argv != nil }

const invalidationChannel = "__redis__:invalidate"

// tell sends a list of keys to the client, or to the client that it redirects to. keys is encoded; nil stands for all keys.
func (n *Node) tell(c *client, wish *caching, keys []byte) {
	to := c
	if wish.redirect != 0 {
		to = n.clients[wish.redirect]
	}
	if to == nil {
		wish.broken = true
		tellBroken(c, wish.redirect)
		return
	}
	if to.w.Proto < 3 && (wish.redirect == 0 || n.hub.Count(to) == 0) {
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

func tellBroken(c *client, redirect uint64) {
	if c.w.Proto < 3 {
		return
	}
	c.push(func(w *resp.Writer) {
		w.Push(2)
		w.BulkString("tracking-redir-broken")
		w.Int(int64(redirect))
	})
}

// endCaching must run after each command and its reply. It sends what had to wait for the reply, and ends the effect of CLIENT CACHING.
func (n *Node) endCaching(c *client, argv [][]byte) {
	s := &n.caching
	c.releaseHeld()
	n.tellOwn(c)
	s.on = s.clients > 0 || s.readers.Len() > 0 || s.holding > 0
	if c.caching == nil || !c.caching.once || c.multi != nil || c.is(flagPaused) {
		return
	}
	if spec, _ := n.table.Lookup(argv); spec == nil || spec.Parent != "client" {
		c.caching.once = false
	}
}

// tellOwn sends the invalidations that the client's own command has caused.
func (n *Node) tellOwn(c *client) {
	own := n.caching.own
	n.caching.own = nil
	for _, news := range own {
		n.tell(c, news.wish, news.keys)
	}
}

// broadcast tells the clients that track prefixes which keys a batch of commands has changed.
func (n *Node) broadcast() {
	for _, news := range n.caching.prefixes.Take() {
		all := keyList(news.Keys, 0)
		for _, id := range news.Clients {
			c, keys := n.clients[id], all
			if c.caching.noloop {
				keys = keyList(news.Keys, id)
			}
			if keys != nil {
				n.tell(c, c.caching, keys)
			}
		}
	}
}

// keyList encodes the keys that clients other than but have changed, nil if there are none. With but 0 it takes all keys.
func keyList(changes []tracking.Change, but uint64) []byte {
	w, count := resp.Writer{}, 0
	for _, change := range changes {
		if but == 0 || change.By != but {
			count++
		}
	}
	if count == 0 {
		return nil
	}
	w.Array(count)
	for _, change := range changes {
		if but == 0 || change.By != but {
			w.BulkString(change.Key)
		}
	}
	return w.Buf
}

// limitReaders forgets keys until at most tracking-table-max-keys are left, as if they had changed. One call removes only so many keys;
// if that was not enough, the next call removes more.
func (n *Node) limitReaders() {
	s, limit := &n.caching, n.settings.trackedKeys
	if s.clients == 0 || limit == 0 {
		return
	}
	for range 100 * (s.excess + 1) {
		if s.readers.Len() <= limit {
			s.excess = 0
			return
		}
		n.forgetReaders([]byte(s.readers.Any(n.rand)))
	}
	s.excess++
}
